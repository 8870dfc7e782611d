/** The commit policies of an engine store, and its behaviour on fsync failures and write stalls. */
import { expect, test } from '@jest/globals';
import { constant, ms, s, us, type Context, type Flow, type NodeRef } from '../../../sim/index.ts';
import { crash, restart } from '../../../sim/world/nodes/lifecycle.ts';
import { World } from '../../../sim/world/world.ts';
import { engineStore, lsm, type EngineStoreOptions, type KvProtocol, type LsmState } from '../../../models/index.ts';
import { drive, runner } from '../../support/bare-world.ts';

type Body = (store: NodeRef<KvProtocol>, ctx: Context<string[]>, log: (line: string) => void) => Flow<unknown>;

const bench = (options: Partial<EngineStoreOptions<LsmState>>, body: Body): World => {
  const world = new World({ seed: 'commit' });
  world.links({ latency: constant(0) });
  const store = world.node('store', {
    actor: engineStore({ engine: lsm(), ...options }),
    disk: { fsync: constant(ms(10)), crashKeeps: 'nothing' },
  }) as NodeRef<KvProtocol>;
  world.node('app', { actor: runner((ctx, log) => body(store, ctx, log)) });
  return world;
};

const linesOf = (world: World): string[] => world.named('app').state as string[];

const powerCut = (world: World, at: number): void => {
  drive(world, at);
  crash(world, world.named('store'));
  restart(world, world.named('store'));
};

/** Puts 1, 2, … sequentially until `until`, then logs the number of acknowledged puts and the stored value. */
const counts = (until: number): Body =>
  function* (store, ctx, log) {
    let acknowledged = 0;
    while (ctx.clock.monotonic < until) {
      yield* ctx.sleep(ms(1));
      yield* ctx.call(store, 'put', { key: 'a', value: acknowledged + 1 });
      acknowledged++;
    }
    yield* ctx.sleep(s(1));
    const { value } = yield* ctx.call(store, 'get', { key: 'a' });
    log(`${acknowledged} acknowledged, ${String(value ?? 'none')} there`);
  };

test('a periodic fsync bounds the acknowledged writes that a crash loses', () => {
  const world = bench({ fsync: 'interval', every: ms(100) }, counts(ms(950)));
  powerCut(world, ms(1_000));
  drive(world, s(5));
  const [, acknowledged, there] = /(\d+) acknowledged, (\d+) there/.exec(linesOf(world)[0] as string) ?? [];
  expect(Number(there)).toBeLessThan(Number(acknowledged) + 1);
  expect(Number(acknowledged) - Number(there)).toBeLessThanOrEqual(120);
  expect(Number(there)).toBeGreaterThan(700);
});

test('without fsync a crash loses all acknowledged writes', () => {
  const world = bench({ fsync: 'never' }, counts(ms(950)));
  powerCut(world, ms(1_000));
  drive(world, s(5));
  expect(linesOf(world)[0]).toMatch(/^[89]\d\d acknowledged, none there$/);
});

/** Writes while fsync fails, and again after it works. */
const failedSync: Body = function* (store, ctx, log) {
  yield* ctx.sleep(ms(500));
  for (const value of ['during', 'after']) {
    try {
      yield* ctx.call(store, 'put', { key: value, value });
      log(`${value} ok`);
    } catch (error) {
      log(`${value} ${(error as { code: string }).code}`);
    }
    yield* ctx.sleep(ms(500));
  }
  yield* ctx.sleep(s(1));
  for (const key of ['during', 'after'])
    log(`${key} ${(yield* ctx.call(store, 'get', { key })).found ? 'there' : 'gone'}`);
};

const withFailedSync = (afterFailedSync: 'stop' | 'retry'): string[] => {
  const world = bench({ afterFailedSync }, failedSync);
  drive(world, ms(400));
  const { failing } = world.named('store').disk.faults;
  failing.push({ count: 0 });
  drive(world, ms(515));
  failing.length = 0;
  powerCut(world, ms(1_800));
  drive(world, s(6));
  return linesOf(world);
};

test('a failed fsync is final until a restart', () => {
  expect(withFailedSync('stop')).toEqual(['during fsync-failed', 'after storage-failed', 'during gone', 'after gone']);
});

test('a store that retries a failed fsync acknowledges lost writes', () => {
  expect(withFailedSync('retry')).toEqual(['during ok', 'after ok', 'during gone', 'after gone']);
});

test('a group commit waits for more writes only when enough others are waiting', () => {
  const tookWith = (siblings: number): string => {
    const world = bench({ groupDelay: ms(5), siblings }, function* (store, ctx, log) {
      yield* ctx.sleep(ms(100));
      const since = ctx.clock.monotonic;
      yield* ctx.all([1, 2, 3].map((value) => ctx.call(store, 'put', { key: `${value}`, value })));
      log(`${(ctx.clock.monotonic - since) / 1_000} ms`);
    });
    drive(world, s(1));
    return linesOf(world)[0] as string;
  };
  // Either the first two sync immediately and the third shares the next fsync, or the third waits.
  expect(tookWith(5)).toBe('20 ms');
  expect(tookWith(0)).toBe('15 ms');
});

test('writes stall when background work is slower than the write rate', () => {
  const slowest = (rowTime: number): number => {
    let most = 0;
    const world = bench(
      { engine: lsm({ memoryRows: 20, compactionTrigger: 2, ratio: 2 }), rowTime, fsync: 'never' },
      function* (store, ctx) {
        // Wait for recovery to prepare the disk.
        yield* ctx.sleep(ms(100));
        for (let n = 0; n < 400; n++) {
          const since = ctx.clock.monotonic;
          yield* ctx.call(store, 'put', { key: `${n}`, value: n });
          most = Math.max(most, ctx.clock.monotonic - since);
          yield* ctx.sleep(ms(3));
        }
      },
    );
    drive(world, s(60));
    const stalls = world.metrics.histogram('store', 'write stall');
    expect(stalls.count > 0).toBe(most > 0);
    return most;
  };
  expect(slowest(us(1))).toBe(0);
  // A flush of 20 rows takes 100 ms, and the next 20 rows arrive within 60 ms.
  expect(slowest(ms(5))).toBeGreaterThan(ms(40));
});
