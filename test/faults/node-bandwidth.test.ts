import { describe, expect, test } from '@jest/globals';
import { ms, s } from '../../sim/base/time.ts';
import { bandwidth, nodeBandwidth } from '../../sim/faults/constructors/index.ts';
import type { Fault } from '../../sim/faults/core/fault.ts';
import { Injector } from '../../sim/faults/inject/injector.ts';
import { schedule } from '../../sim/faults/core/schedule.ts';
import { defineActor } from '../../sim/world/actors/actor.ts';
import { drive, newWorld, runner } from '../support/bare-world.ts';

interface Peer {
  take(p: object): void;
}

/**
 * A primary sends 1 MB to a new replica, and then immediately 100 bytes to its follower. Returns the arrival times in
 * ms.
 */
function arrivals(faults: readonly Fault[], direction: 'out' | 'in' = 'out'): Record<string, number> {
  const at: Record<string, number> = {};
  const world = newWorld();
  const peer = (name: string) =>
    defineActor<object, Peer>({
      role: 'peer',
      init: () => ({}),
      on: { take: () => void (at[name] = world.now / 1_000) },
    });
  const [replica, follower] = ['replica', 'follower'].map((id) => world.node(id, { actor: peer(id) }));
  const sizes = [1_000_000, 100];
  if (direction === 'out') {
    world.node('primary', {
      actor: runner(function* (ctx) {
        yield* ctx.sleep(ms(10));
        for (const [i, to] of [replica, follower].entries())
          if (to) ctx.send(to, 'take', {}, { sizeBytes: sizes[i] as number });
      }),
    });
  } else {
    for (const [i, sizeBytes] of sizes.entries()) {
      world.node(`sender${i}`, {
        actor: runner(function* (ctx) {
          yield* ctx.sleep(ms(10 + i));
          if (replica) ctx.send(replica, 'take', {}, { sizeBytes });
        }),
      });
    }
  }
  const injector = new Injector(world, schedule(faults));
  world.start();
  injector.arm();
  drive(world, s(10));
  return at;
}

describe('the bandwidth of a node', () => {
  const bytesPerSecond = 1_000_000;

  test('is shared by its links, so a transfer to one replica delays messages to the other', () => {
    expect(arrivals([bandwidth({ at: 0, bytesPerSecond })])).toEqual({ replica: 1_011, follower: 11.1 });
    expect(arrivals([nodeBandwidth({ at: 0, node: 'primary', bytesPerSecond })])).toEqual({
      replica: 1_011,
      follower: 1_011.1,
    });
  });

  test('also limits incoming traffic, and affects no other node', () => {
    expect(arrivals([nodeBandwidth({ at: 0, node: 'replica', bytesPerSecond })], 'in')).toEqual({ replica: 1_011.1 });
    expect(arrivals([nodeBandwidth({ at: 0, node: 'follower', bytesPerSecond })])).toEqual({
      replica: 11,
      follower: 11.1,
    });
  });
});
