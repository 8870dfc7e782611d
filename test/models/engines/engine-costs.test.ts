/** The amplification and stall metrics that every run with an engine store reports. */
import { expect, test } from '@jest/globals';
import {
  btree,
  engineStore,
  lsm,
  type EngineState,
  type KvProtocol,
  type StorageEngine,
} from '../../../models/index.ts';
import {
  constant,
  crash,
  defineScenario,
  diskSlow,
  holds,
  ms,
  run,
  s,
  sometimes,
  us,
  type Fault,
  type Flow,
  type Context,
  type NodeRef,
} from '../../../sim/index.ts';
import { runner } from '../../support/bare-world.ts';

type Body = (store: NodeRef<KvProtocol>, ctx: Context<string[]>) => Flow<unknown>;

/** Returns the store's metrics by name after a run in which `body` is its only client. */
function costs(
  engine: unknown,
  body: Body,
  faults: readonly Fault[] = [],
  options: Partial<EngineStoreOptions<EngineState>> = {},
): ReadonlyMap<string, number | null> {
  const scenario = defineScenario({
    name: 'costs',
    question: 'What does the engine cost?',
    duration: s(30),
    recovery: false,
    build({ world }) {
      const store = world.node('store', {
        actor: engineStore({ engine: engine as StorageEngine<EngineState>, ...options }),
        disk: { fsync: constant(us(500)) },
      }) as NodeRef<KvProtocol>;
      world.node('app', { actor: runner((ctx) => body(store, ctx)) });
      return { store };
    },
    faults: () => faults,
    checks: () => [sometimes('true', () => true)],
    expect: holds(),
  });
  const { figures = [] } = run(scenario, { seed: 'costs' }).metrics;
  return new Map(figures.filter(({ scope }) => scope === 'store').map(({ name, value }) => [name, value]));
}

const keyOf = (row: number): string => String((row * 7919) % 1_000_003);

/** Writes 100 memtables of 2 distinct rows each, then reads every row. */
const putsThenGets: Body = function* (store, ctx) {
  for (let row = 0; row < 200; row++) {
    // Pause so that no request is in flight during the crash.
    yield* ctx.sleep(row === 100 ? s(3) : ms(50));
    yield* ctx.call(store, 'put', { key: keyOf(row), value: row });
  }
  for (let row = 0; row < 200; row++) yield* ctx.call(store, 'get', { key: keyOf(row) });
};

test.each([
  ['tiered', 3.6],
  ['levelled', 7.66],
] as const)('[G2b] a %s tree writes each row %d times, also across crashes', (compaction, each) => {
  const engine = lsm({ compaction, ratio: 4, memoryRows: 2, compactionTrigger: 0, cacheBlocks: 0 });
  for (const faults of [[], [crash({ node: 'store', at: s(6), for: ms(100) })]]) {
    const figures = costs(engine, putsThenGets, faults);
    expect(figures.get('write amplification')).toBe(each);
    expect(figures.get('space amplification')).toBe(1);
    // One table has the key, and the filters of the others give occasional false positives.
    expect(figures.get('read amplification')).toBeGreaterThanOrEqual(1);
    expect(figures.get('read amplification')).toBeLessThan(1.1);
    expect(figures.get('seconds of write stall')).toBe(0);
  }
});

test("rows in the memtable do not push an LSM tree's space amplification below 1", () => {
  for (const memoryRows of [150, 1_000])
    expect(costs(lsm({ memoryRows }), putsThenGets).get('space amplification')).toBe(1);
});

test("an engine's name is rejected in place of an engine", () => {
  expect(() => engineStore({ engine: 'lsm' })).toThrow('engineStore.engine: got "lsm", expected a storage engine');
});

test('a B+ tree reads no cached page from disk, and leaves pages half full', () => {
  const figures = costs(btree({ leafRows: 4, checkpointAfter: 10 }), putsThenGets);
  expect(figures.get('read amplification')).toBe(0);
  expect(figures.get('write amplification')).toBeGreaterThan(1);
  expect(figures.get('space amplification')).toBeGreaterThan(1.2);
  expect(figures.get('space amplification')).toBeLessThan(2);
});

test('write stalls are reported in seconds', () => {
  const body: Body = function* (store, ctx) {
    for (let row = 0; row < 60; row++) {
      ctx.spawn(putting(store, ctx, row));
      yield* ctx.sleep(ms(100));
    }
  };
  const slow = diskSlow({ node: 'store', at: s(1), for: s(4), factor: 1_000 });
  const engine = lsm({ memoryRows: 2 });
  expect(costs(engine, body).get('seconds of write stall')).toBe(0);
  // A flush takes 2 s, and about twenty writes arrive meanwhile.
  const stalled = costs(engine, body, [slow]).get('seconds of write stall');
  expect(stalled).toBeGreaterThan(5);
  expect(stalled).toBeLessThan(60);
});

test('a read takes time for each uncached block and none for cached ones', () => {
  const times: number[] = [];
  const body: Body = function* (store, ctx) {
    for (let row = 0; row < 64; row++) yield* ctx.call(store, 'put', { key: `${100 + row}`, value: row });
    yield* ctx.sleep(s(1));
    for (const key of ['100', '101', '163', '100', '163']) {
      const before = ctx.clock.monotonic;
      yield* ctx.call(store, 'get', { key });
      times.push(Math.floor((ctx.clock.monotonic - before) / ms(100)));
    }
  };
  const engine = lsm({ memoryRows: 64, compactionTrigger: 0, blockRows: 32, cacheBlocks: 1 });
  const figures = costs(engine, body, [], { readTime: ms(100) });
  expect(times).toEqual([1, 0, 1, 1, 1]);
  expect(figures.get('read amplification')).toBe(0.8);
});

function* putting(store: NodeRef<KvProtocol>, ctx: Context<string[]>, row: number): Flow {
  yield* ctx.call(store, 'put', { key: keyOf(row), value: row }, { timeout: s(60) });
}
