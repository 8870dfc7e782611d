import { describe, expect, test } from '@jest/globals';
import { ms } from '../../sim/base/time.ts';
import { crash, destroy, isolate, pause, restart, wipe } from '../../sim/faults/constructors/index.ts';
import type { Fault } from '../../sim/faults/core/fault.ts';
import { Injector } from '../../sim/faults/inject/injector.ts';
import { schedule } from '../../sim/faults/core/schedule.ts';
import { defineActor, type NodeRef } from '../../sim/world/actors/actor.ts';
import { drive, newWorld, runner } from '../support/bare-world.ts';
import { runUnder } from './busy-world.ts';
import { statusOf } from './observable-faults.ts';

interface Replica {
  put(p: { value: string }): void;
  get(p: object): string;
}

/** Responds once the write is durable. */
const replica = defineActor<{ value: string }, Replica>({
  role: 'replica',
  init: () => ({ value: 'nothing' }),
  recover: (disk) => ({ value: disk.read<string>('value') ?? 'nothing' }),
  on: {
    put(state, { value }, ctx) {
      state.value = value;
      ctx.disk.write('value', value);
      return ctx.disk.synced(undefined);
    },
    get: ({ value }) => value,
  },
});

/** Writes to a majority without c, and later reads from a majority without a. */
function readAfter(fault: Fault): readonly string[] {
  const world = newWorld();
  const group = ['a', 'b', 'c'].map((id): NodeRef<Replica> => world.node(id, { actor: replica }));
  world.node('client', {
    actor: runner(function* (ctx, log) {
      const options = { timeout: ms(50) };
      yield* ctx.quorum(
        2,
        group.map((to) => ctx.call(to, 'put', { value: 'kept' }, options)),
      );
      log('acknowledged');
      yield* ctx.sleep(ms(900));
      const read = yield* ctx.quorum(
        2,
        group.map((to) => ctx.call(to, 'get', {}, options)),
      );
      log(read.join());
    }),
  });
  const cuts = [isolate({ node: 'c', at: 0, for: '100ms' }), isolate({ node: 'a', at: '500ms' })];
  const injector = new Injector(world, schedule([...cuts, fault]));
  world.start();
  injector.arm();
  drive(world, ms(2_000));
  return world.named('client').state as string[];
}

describe('a wipe', () => {
  test('makes a majority forget an acknowledged write, which no crash does', () => {
    const when = { node: 'b', at: '300ms', for: '100ms' };
    expect(readAfter(crash(when))).toEqual(['acknowledged', 'kept,nothing']);
    expect(readAfter(wipe(when))).toEqual(['acknowledged', 'nothing,nothing']);
  });

  test('otherwise acts like a crash: the node restarts when it ends, or after a restart fault', () => {
    const lasting = [wipe({ node: 'a', at: '100ms', for: '50ms' })];
    expect(statusOf(lasting, ms(149))).toBe('crashed');
    expect(statusOf(lasting, ms(156))).toBe('up');
    const left = [wipe({ node: 'a', at: '100ms' })];
    expect(statusOf(left, ms(300))).toBe('crashed');
    expect(statusOf([...left, restart({ node: 'a', at: '200ms' })], ms(300))).toBe('up');
  });

  test('also erases the disk of a node that is down, paused or booting', () => {
    const hit = wipe({ node: 'a', at: '152ms', for: '20ms' });
    for (const before of [
      crash({ node: 'a', at: '100ms', for: '100ms' }),
      crash({ node: 'a', at: '100ms', for: '50ms' }),
      pause({ node: 'a', at: '100ms', for: '100ms' }),
    ]) {
      const run = runUnder([before, hit]);
      expect(run.seen('a').recovered).toEqual([]);
      expect(run.counts['F2']).toBeGreaterThan(0);
    }
    expect(runUnder([crash({ node: 'a', at: '100ms', for: '100ms' })]).seen('a').recovered).not.toEqual([]);
  });

  test('has no effect on a destroyed node', () => {
    expect(
      runUnder([destroy({ node: 'a', at: '100ms' }), wipe({ node: 'a', at: '150ms', for: '10ms' })]).counts['F2'],
    ).toBe(0);
  });
});
