import { expect, test } from '@jest/globals';
import { constant, ms, s, us, type Context, type Flow, type NodeRef } from '../../../sim/index.ts';
import { crash, restart } from '../../../sim/world/nodes/lifecycle.ts';
import { World } from '../../../sim/world/world.ts';
import {
  timeSeries,
  timeSeriesStore,
  type TimeSeriesProtocol,
  type TimeSeriesStoreOptions,
} from '../../../models/index.ts';
import { drive, runner } from '../../support/bare-world.ts';

type Store = NodeRef<TimeSeriesProtocol>;
type Body = (store: Store, ctx: Context<string[]>, log: (line: unknown) => void) => Flow<unknown>;

const bench = (options: TimeSeriesStoreOptions, body: Body, seed = 'series'): World => {
  const world = new World({ seed });
  world.links({ latency: constant(ms(1)) });
  const store = world.node('store', { actor: timeSeriesStore(options), disk: { fsync: constant(us(500)) } });
  const actor = runner((ctx, log) => body(store, ctx, (line) => log(JSON.stringify(line))));
  world.node('app', { actor });
  return world;
};

const linesOf = (world: World): unknown[] =>
  (world.named('app').state as string[]).map((line) => JSON.parse(line) as unknown);

test('accepted samples appear in ranges, increases and summaries', () => {
  const world = bench({}, function* (store, ctx, log) {
    const samples = [100, 200, 300, 400].map((time, i) => ({ series: 'open', time, value: i * 2 }));
    log(yield* ctx.call(store, 'append', { samples }));
    log(yield* ctx.call(store, 'range', { series: 'open', from: 200, before: 400 }));
    log(yield* ctx.call(store, 'increase', { series: 'open', from: 50, to: 400 }));
    log(yield* ctx.call(store, 'increase', { series: 'shut', from: 50, to: 400 }));
    log(yield* ctx.call(store, 'summaries', { series: 'open', step: 1_000 }));
  });
  drive(world, s(5));
  expect(linesOf(world)).toEqual([
    { refused: [] },
    { samples: [[200, 2], [300, 4]] }, // prettier-ignore
    { value: 6 },
    { value: null },
    { summaries: [{ from: 0, count: 4, sum: 12, min: 0, max: 6, last: 6 }] },
  ]);
});

test('the latest sample becomes stale after the lookback', () => {
  const world = bench({}, function* (store, ctx, log) {
    yield* ctx.call(store, 'append', { samples: [{ series: 'cpu', time: 1_000, value: 7 }] });
    for (const at of [999, 1_000, 300_999, 301_000]) log(yield* ctx.call(store, 'latest', { series: 'cpu', at }));
    log(yield* ctx.call(store, 'latest', { series: 'cpu', at: 1_100, lookback: 100 }));
  });
  drive(world, s(5));
  const sample = [1_000, 7];
  expect(linesOf(world)).toEqual([{ sample: null }, { sample }, { sample }, { sample: null }, { sample: null }]);
});

test('the response to a batch lists the rejected samples, and the others are stored', () => {
  const world = bench({ maxAhead: '1s', epoch: 5_000 }, function* (store, ctx, log) {
    const samples = [5_000, 4_000, 7_000, 5_001].map((time, value) => ({ series: 'cpu', time, value }));
    const { refused } = yield* ctx.call(store, 'append', { samples });
    log(refused.map(({ time, code }) => [time, code]));
    log(yield* ctx.call(store, 'range', { series: 'cpu' }));
  });
  drive(world, s(5));
  expect(linesOf(world)).toEqual([
    [[7_000, 'future-sample'], [4_000, 'late-sample']], // prettier-ignore
    { samples: [[5_000, 0], [5_001, 3]] }, // prettier-ignore
  ]);
});

test('a negative timestamp is rejected as late and does not affect other samples', () => {
  const world = bench({}, function* (store, ctx, log) {
    const samples = [-1, 0].map((time) => ({ series: 'cpu', time, value: 1 }));
    const { refused } = yield* ctx.call(store, 'append', { samples });
    log(refused.map(({ time, code, message }) => [time, code, message.includes('epoch')]));
  });
  drive(world, s(5));
  expect(linesOf(world)).toEqual([[[-1, 'late-sample', true]]]);
});

test.each(['always', 'group'] as const)('with fsync %s every accepted sample survives crashes', (fsync) => {
  const engine = timeSeries({ interval: '20ms', retention: '1h' });
  for (let seed = 1; seed <= 15; seed++) {
    const taken: number[] = [];
    const body: Body = function* (store, ctx, log) {
      for (let i = 1; i <= 60; i++) {
        const time = Math.floor(ctx.clock.monotonic / 1_000);
        try {
          yield* ctx.call(store, 'append', { samples: [{ series: 'cpu', time, value: i }] }, { timeout: ms(20) });
          taken.push(time);
        } catch {
          // The sample may or may not be stored.
        }
      }
      yield* ctx.sleep(s(1));
      log((yield* ctx.call(store, 'range', { series: 'cpu' })).samples.map(([time]) => time));
    };
    const world = bench({ engine, fsync }, body, `crash ${seed}`);
    for (const at of [ms(20) + seed * 731, ms(90) + seed * 377]) {
      drive(world, at);
      crash(world, world.named('store'));
      drive(world, at + ms(5));
      restart(world, world.named('store'));
    }
    drive(world, s(5));
    expect(taken.length).toBeGreaterThan(40);
    expect(linesOf(world)[0]).toEqual(expect.arrayContaining(taken));
  }
});

test('an invalid option is rejected with its name', () => {
  expect(() => timeSeriesStore({ fsync: 'allways' as never })).toThrow(/timeSeriesStore\.fsync.*always/s);
  expect(() => timeSeriesStore({ maxAhed: '1s' } as never)).toThrow(/maxAhed.*maxAhead/s);
});
