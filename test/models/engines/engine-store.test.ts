import { describe, expect, test } from '@jest/globals';
import { constant, ms, s, us, type Context, type Flow, type NodeRef } from '../../../sim/index.ts';
import { crash, restart } from '../../../sim/world/nodes/lifecycle.ts';
import { World } from '../../../sim/world/world.ts';
import {
  engineStore,
  type ComponentProtocol,
  type EngineState,
  type EngineStoreOptions,
  type EngineStoreState,
  type KvProtocol,
  type ScanProtocol,
  type ScanRange,
} from '../../../models/index.ts';
import { drive, runner } from '../../support/bare-world.ts';
import { ENGINES } from './engines.ts';

type Store = NodeRef<KvProtocol & ComponentProtocol & ScanProtocol>;
type Body = (store: Store, ctx: Context<string[]>, log: (line: unknown) => void) => Flow<unknown>;

const bench = (options: EngineStoreOptions<EngineState>, body: Body, seed = 'engine'): World => {
  const world = new World({ seed });
  world.links({ latency: constant(ms(1)) });
  const store = world.node<EngineStoreState, KvProtocol & ComponentProtocol & ScanProtocol>('store', {
    actor: engineStore(options),
    disk: { fsync: constant(us(500)) },
  });
  const actor = runner((ctx, log) => body(store, ctx, (line) => log(JSON.stringify(line))));
  world.node('app', { actor });
  return world;
};

const linesOf = (world: World): unknown[] =>
  (world.named('app').state as string[]).map((line) => JSON.parse(line) as unknown);

describe.each(ENGINES)('%s', (_name, engine) => {
  test('get, put, cas, add and remove', () => {
    const world = bench({ engine }, function* (store, ctx, log) {
      log(yield* ctx.call(store, 'get', { key: 'a' }));
      log(yield* ctx.call(store, 'cas', { key: 'a', from: null, to: [1] }));
      log(yield* ctx.call(store, 'cas', { key: 'a', from: [2], to: [3] }));
      log(yield* ctx.call(store, 'cas', { key: 'a', from: [1], to: 5 }));
      log(yield* ctx.call(store, 'add', { key: 'a', by: 2 }));
      log(yield* ctx.call(store, 'add', { key: 'n', by: -1 }));
      log(yield* ctx.call(store, 'put', { key: 'b', value: null }));
      log(yield* ctx.call(store, 'get', { key: 'b' }));
      log(yield* ctx.call(store, 'remove', { key: 'a' }));
      log(yield* ctx.call(store, 'get', { key: 'a' }));
    });
    drive(world, s(5));
    expect(linesOf(world)).toEqual([
      { found: false },
      { swapped: true },
      { swapped: false },
      { swapped: true },
      { value: 7 },
      { value: -1 },
      {},
      { found: true, value: null },
      {},
      { found: false },
    ]);
  });

  test('a range deletion affects no other rows and survives a crash', () => {
    const world = bench({ engine }, function* (store, ctx, log) {
      yield* ctx.call(store, 'ask', { op: 'write', key: 'b', value: 'b', operation: 'first', token: 1 });
      for (const key of ['a', 'b', 'c', 'd']) yield* ctx.call(store, 'put', { key, value: key });
      yield* ctx.call(store, 'removeRange', { from: 'b', before: 'd' });
      log((yield* ctx.call(store, 'scan', {})).rows);
      yield* ctx.sleep(s(2));
      log((yield* ctx.call(store, 'scan', {})).rows);
      yield* ctx.call(store, 'removeRange', {});
      log((yield* ctx.call(store, 'scan', {})).rows);
    });
    drive(world, s(1));
    crash(world, world.named('store'));
    drive(world, ms(1_100));
    restart(world, world.named('store'));
    drive(world, s(5));
    const left = ['a', 'd'].map((key) => [key, key]);
    expect(linesOf(world)).toEqual([left, left, []]);
  });

  test('a scan returns only user rows, in order', () => {
    const world = bench({ engine }, function* (store, ctx, log) {
      for (const key of ['b', '', 'l', 'a', 'c', 'é']) yield* ctx.call(store, 'put', { key, value: key });
      yield* ctx.call(store, 'ask', { op: 'write', key: 'd', value: 'd', operation: 'first', token: 1 });
      yield* ctx.call(store, 'remove', { key: 'c' });
      const keysOf = function* (range: ScanRange): Flow<string[]> {
        return (yield* ctx.call(store, 'scan', range)).rows.map(([key, value]) => (key === value ? key : 'wrong'));
      };
      log(yield* keysOf({}));
      log(yield* keysOf({ from: 'b', before: 'l' }));
      log(yield* keysOf({ backwards: true, most: 2 }));
    });
    drive(world, s(5));
    expect(linesOf(world)).toEqual([
      ['', 'a', 'b', 'd', 'l', 'é'],
      ['b', 'd'],
      ['é', 'l'],
    ]);
  });

  test.each(['always', 'group'] as const)('with fsync %s every acknowledged write survives crashes @slow', (fsync) => {
    for (let seed = 1; seed <= 15; seed++) {
      const sent = new Map<string, number>();
      const acknowledged = new Map<string, number>();
      const body: Body = function* (store, ctx, log) {
        for (let value = 1; value <= 60; value++) {
          const key = `k${value % 5}`;
          sent.set(key, value);
          try {
            yield* ctx.call(store, 'put', { key, value }, { timeout: ms(20) });
            acknowledged.set(key, value);
          } catch {
            // The write may or may not have taken effect.
          }
        }
        yield* ctx.sleep(s(1));
        for (const key of acknowledged.keys()) {
          const { value } = yield* ctx.call(store, 'get', { key });
          log([key, value]);
        }
      };
      const world = bench({ engine, fsync }, body, `crash ${seed}`);
      for (const at of [ms(20) + seed * 731, ms(90) + seed * 377]) {
        drive(world, at);
        crash(world, world.named('store'));
        drive(world, at + ms(5));
        restart(world, world.named('store'));
      }
      drive(world, s(5));
      const held = linesOf(world) as [string, number][];
      expect(held).toHaveLength(5);
      for (const [key, value] of held) {
        expect(value).toBeGreaterThanOrEqual(acknowledged.get(key) as number);
        expect(value).toBeLessThanOrEqual(sent.get(key) as number);
      }
    }
  });

  test('recognises an idempotency key after a crash, and does not overwrite later writes', () => {
    const world = bench({ engine }, function* (store, ctx, log) {
      yield* ctx.call(store, 'ask', { op: 'write', key: 'a', value: 1, operation: 'first' });
      yield* ctx.call(store, 'ask', { op: 'write', key: 'a', value: 2, operation: 'second' });
      yield* ctx.sleep(s(1));
      yield* ctx.call(store, 'ask', { op: 'write', key: 'a', value: 1, operation: 'first' });
      log(yield* ctx.call(store, 'ask', { op: 'read', key: 'a' }));
    });
    drive(world, ms(500));
    crash(world, world.named('store'));
    drive(world, ms(600));
    restart(world, world.named('store'));
    drive(world, s(5));
    expect(linesOf(world)).toEqual([{ by: 'store', value: 2 }]);
  });
});

test('an invalid option is rejected with its name', () => {
  const [, engine] = ENGINES[0] as (typeof ENGINES)[number];
  expect(() => engineStore({ engine, fsync: 'allways' as never })).toThrow(/engineStore\.fsync.*always/s);
  expect(() => engineStore({ engine, sync: 'always' } as never)).toThrow(/sync/);
  expect(() => engineStore({} as never)).toThrow(/engine/);
});
