import { describe, expect, test } from '@jest/globals';
import { ms } from '../../sim/base/time.ts';
import { clog, connectionReset, isolate, pause, slow } from '../../sim/faults/constructors/index.ts';
import type { Fault } from '../../sim/faults/core/fault.ts';
import { Injector } from '../../sim/faults/inject/injector.ts';
import { schedule } from '../../sim/faults/core/schedule.ts';
import { defineActor, type NodeRef } from '../../sim/world/actors/actor.ts';
import { CallError } from '../../sim/world/calls/call-error.ts';
import type { NetworkOptions } from '../../sim/world/network/topology.ts';
import { drive, newWorld, runner } from '../support/bare-world.ts';

interface Till {
  charge(p: { euros: number }): number;
}

/** It takes 20 ms to charge a card. */
const till = defineActor<{ charged: number }, Till>({
  role: 'till',
  init: () => ({ charged: 0 }),
  flows: {
    *charge({ euros }, ctx) {
      yield* ctx.sleep(ms(20));
      return ctx.update((state) => (state.charged += euros));
    },
  },
});

/** A shop charges 5 euros at 100 ms over 1 ms of network, and once more when that fails. */
function shopUnder(faults: readonly Fault[], links: NetworkOptions = { transport: 'stream' }) {
  const world = newWorld();
  world.links(links);
  const to: NodeRef<Till> = world.node('till', { actor: till });
  world.node('shop', {
    actor: runner(function* (ctx, log) {
      yield* ctx.sleep(ms(100));
      for (let attempt = 0; attempt < 2; attempt++) {
        try {
          log(`${yield* ctx.call(to, 'charge', { euros: 5 })} at ${world.now}`);
          return;
        } catch (error) {
          if (!(error instanceof CallError)) throw error;
          log(`${error.code} at ${world.now}${error.definite ? ', definite' : ''}`);
        }
      }
    }),
  });
  const injector = new Injector(world, schedule(faults));
  world.start();
  injector.arm();
  drive(world, ms(1_000));
  expect(world.countInFlight()).toBe(world.network.inFlight);
  return {
    log: world.named('shop').state as string[],
    charged: (world.named('till').state as { charged: number }).charged,
    effects: injector.effects.map(({ count }) => count),
  };
}

describe('a connection reset', () => {
  test('charges a customer twice, because the till finishes the request and the shop retries', () => {
    const { log, charged, effects } = shopUnder([connectionReset({ at: '110ms', from: 'shop', to: 'till' })]);
    expect(log).toEqual(['reset at 110000', '10 at 132000']);
    expect(charged).toBe(10);
    expect(effects).toEqual([1]);
  });

  test('loses messages in flight in both directions, whichever end is named first', () => {
    const there = shopUnder([connectionReset({ at: '100.5ms', from: 'till', to: 'shop' })]);
    expect([there.log, there.charged]).toEqual([['reset at 100500', '5 at 122500'], 5]);
    const back = shopUnder([connectionReset({ at: '121.5ms' })]);
    expect([back.log, back.charged]).toEqual([['reset at 121500', '10 at 143500'], 10]);
    expect([there.effects, back.effects]).toEqual([[2], [2]]);
  });

  test('loses messages that are clogged or waiting for retransmission', () => {
    const at = '150ms';
    for (const cause of [
      clog({ at: '90ms', for: '50ms', from: 'shop' }),
      isolate({ at: '90ms', for: '50ms', node: 'till' }),
    ]) {
      const held = shopUnder([cause, connectionReset({ at: '130ms' })]);
      expect(held.log[0]).toBe('reset at 130000');
      expect(held.charged).toBe(5);
    }
    expect(shopUnder([connectionReset({ at })]).effects).toEqual([0]);
  });

  test('notifies a paused caller when it resumes, and keeps messages that a slow node has received', () => {
    const paused = shopUnder([pause({ at: '105ms', for: '50ms', node: 'shop' }), connectionReset({ at: '110ms' })]);
    expect(paused.log[0]).toBe('reset at 155000');
    const slowed = shopUnder([slow({ at: 0, node: 'till', delay: '30ms' }), connectionReset({ at: '110ms' })]);
    expect(slowed.charged).toBe(10);
  });

  test('does not affect datagrams', () => {
    const { log, effects } = shopUnder([connectionReset({ at: '110ms' })], {});
    expect([log, effects]).toEqual([['5 at 122000'], [0]]);
  });
});
