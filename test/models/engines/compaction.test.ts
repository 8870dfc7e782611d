import { describe, expect, test } from '@jest/globals';
import {
  dynamicTargets,
  falsePositivesUniform,
  falsePositivesOptimal,
  levelSpace,
  lsm,
  optimalBitsPerKey,
  staticTargets,
  type LsmOptions,
} from '../../../models/index.ts';
import { CrashingDisk } from './crashing-disk.ts';
import { driven, finish, rest } from './driven-engine.ts';

describe('[G2a] target sizes of levels', () => {
  test('static', () => {
    expect(staticTargets({ base: 10, ratio: 5, sizes: [0, 0, 0, 0] })).toEqual([10, 50, 250, 1250]);
  });

  test.each([
    [500, [undefined, undefined, undefined, undefined, 1000]],
    [1050, [undefined, undefined, undefined, 1000, 1050]],
  ])('dynamic, %d in the last level', (size, targets) => {
    expect(dynamicTargets({ base: 1000, ratio: 5, sizes: [0, 0, 0, 0, size] })).toEqual(targets);
  });

  test.each([
    [
      [0, 0, 550, 550, 1050],
      [undefined, undefined, 1000, 1005, 5025],
    ],
    [
      [0, 0, 0, 0, 5_557],
      [undefined, undefined, 1000, 1110, 5550],
    ],
  ])('dynamic targets are rounded to whole bytes, as in RocksDB: %j', (sizes, targets) => {
    expect(dynamicTargets({ base: 1000, ratio: 5, sizes })).toEqual(targets);
  });

  test('dynamic, levels 3 to 5 hold 32, 500 and 3,000 GB', () => {
    expect(dynamicTargets({ base: 10, ratio: 10, sizes: [0, 0, 32, 500, 3000] })).toEqual([
      undefined,
      10,
      30,
      300,
      3000,
    ]);
  });

  test('space amplification', () => {
    expect(levelSpace([1, 10, 100, 1000])).toBeCloseTo(1.111, 3);
    expect(levelSpace([1, 10, 100, 200])).toBeCloseTo(1.555, 3);
  });
});

/** Returns the data written, in memtables, after `flushes` flushes of distinct keys. */
function written(options: LsmOptions, flushes: number): { tables: number; runs: number[] } {
  const engine = lsm({ ...options, memoryRows: 2 });
  const host = driven(engine);
  for (let row = 0; row < 2 * flushes; row++) {
    // Spread the rows over the key space.
    engine.write(host, [[String((row * 7919) % 1_000_003), row]]);
    rest(host);
  }
  return { tables: host.state.work.written / 2, runs: host.state.levels.map(({ length }) => length) };
}

describe('[G2b] write amplification of whole-level compaction, including the unpublished T = 3', () => {
  test.each([
    [10, 100, 300, 1_200],
    [10, 1_000, 4_000, 17_500],
    [4, 100, 360, 766],
    [3, 9, 27, 45],
  ])('T = %d, %d flushes', (ratio, flushes, tiered, levelled) => {
    expect(written({ compaction: 'tiered', ratio }, flushes).tables).toBe(tiered);
    expect(written({ compaction: 'levelled', compactionTrigger: 0, ratio }, flushes).tables).toBe(levelled);
  });

  test('the run counts of a tiered tree are the digits of the flush count in base T', () => {
    expect(written({ compaction: 'tiered', ratio: 10 }, 237).runs).toEqual([7, 3, 2]);
    expect(written({ compaction: 'tiered', ratio: 4 }, 39).runs).toEqual([3, 1, 2]);
  });

  test('a lazy-levelled tree has one run in its last level, and writes less than a levelled one', () => {
    const { tables, runs } = written({ compaction: 'lazy-levelled', ratio: 4 }, 100);
    expect(runs.at(-1)).toBe(1);
    expect(tables).toBeGreaterThan(360);
    expect(tables).toBeLessThan(766);
  });
});

describe('[G2c] expected Bloom filter false positives per lookup', () => {
  test.each([
    [10, 4, 10, 0.0328, 0.0117],
    [4, 6, 5, 0.543, 0.191],
  ])('T = %d, %d levels, %d bits per key', (ratio, levels, bits, even, shared) => {
    expect(Math.abs(falsePositivesUniform(levels, bits) / even - 1)).toBeLessThan(0.05);
    expect(Math.abs(falsePositivesOptimal(ratio, bits) / shared - 1)).toBeLessThan(0.05);
  });

  test.each(['tiered', 'levelled', 'lazy-levelled'] as const)(
    'a %s tree keeps its budget after every flush',
    (compaction) => {
      const engine = lsm({ compaction, ratio: 3, memoryRows: 20, bitsPerKey: 8, filters: 'shared' });
      const host = driven(engine);
      for (let row = 1; row <= 20 * 26; row++) {
        engine.write(host, [[`key ${(row * 7919) % 10_007}`, row]]);
        rest(host);
        if (row % 20 !== 0) continue;
        const tables = host.state.levels.flat();
        const bits = tables.reduce((sum, { filter }) => sum + filter.size, 0);
        // Each filter is rounded up to a whole bit.
        expect(bits).toBeLessThanOrEqual(8 * row + tables.length);
        expect(bits).toBeGreaterThan(7.99 * row);
      }
      const perKey = host.state.levels.flat().map(({ filter, keys }) => filter.size / keys.length);
      expect(perKey[0]).toBeGreaterThan(10);
      expect(perKey.at(-1)).toBeLessThan(8);
    },
  );

  test('the optimal allocation uses as many bits as the uniform one', () => {
    for (const perKey of [0.5, 2, 10]) {
      const sizes = [3, 0, 40, 500, 6_000];
      const bits = optimalBitsPerKey(sizes, perKey).reduce((sum, each, i) => sum + each * (sizes[i] as number), 0);
      expect(bits).toBeCloseTo(perKey * 6_543, 6);
    }
  });
});

describe('age-based compaction', () => {
  /** Writes one full memtable (two rows) at each of the given times. */
  const tablesAt = (options: LsmOptions, instants: readonly number[]) => {
    const engine = lsm({ ...options, memoryRows: 2, ratio: 3 });
    let now = 0;
    const host = driven(engine, new CrashingDisk(), () => now);
    instants.forEach((at, i) => {
      now = at;
      for (const row of [2 * i, 2 * i + 1]) engine.write(host, [[String(100 + row), row]]);
      rest(host);
    });
    return {
      tables: host.state.levels.flat().map(({ keys }) => keys.length),
      rows: engine.scan(host).map(([, value]) => value),
      written: host.state.work.written,
      pressure: engine.pressure(host.state),
    };
  };

  test('the tables of a window are merged when it ends, and never again', () => {
    const compaction = 'time-window';
    expect(tablesAt({ compaction, window: 10 }, [1, 2]).tables).toEqual([2, 2]);
    // `ratio` tables of similar size are merged before the window ends.
    expect(tablesAt({ compaction, window: 10 }, [1, 2, 3, 4]).tables).toEqual([2, 6]);
    expect(tablesAt({ compaction, window: 10 }, [1, 2, 11, 21, 31, 32, 41])).toMatchObject({
      tables: [2, 4, 2, 2, 4],
      written: 14 + 4 + 4,
    });
  });

  test('the number of windows does not throttle writes', () => {
    const { tables, pressure } = tablesAt(
      { compaction: 'time-window', window: 10, compactionTrigger: 1, slowFrom: 2, stopFrom: 3 },
      Array.from({ length: 50 }, (_, i) => 10 * i),
    );
    expect([tables.length, pressure]).toEqual([50, 'none']);
  });

  test('a clock that jumps backwards does not reopen an older window', () => {
    expect(tablesAt({ compaction: 'time-window', window: 10 }, [25, 5, 26, 31]).tables).toEqual([2, 6]);
  });

  test('expired windows are dropped whole', () => {
    const instants = [1, 2, 11, 21, 31];
    expect(tablesAt({ compaction: 'time-window', window: 10, keepWindows: 2 }, instants).rows).toEqual([6, 7, 8, 9]);
  });

  test('FIFO compaction writes each row once and keeps the newest rows that fit', () => {
    const { rows, written, tables } = tablesAt({ compaction: 'fifo', keepRows: 7 }, [1, 2, 3, 4, 5, 6]);
    expect([rows, written, tables]).toEqual([[6, 7, 8, 9, 10, 11], 12, [2, 2, 2]]);
  });
});

test("a deleted row stays invisible at every step of its tombstone's flush", () => {
  const engine = lsm({ memoryRows: 1 });
  const host = driven(engine);
  engine.write(host, [['a', 1]]);
  rest(host);
  engine.write(host, [['a', undefined]]);
  const read = Array.from(engine.due(host) ?? [], () => engine.get(host, 'a'));
  expect(new Set(read)).toEqual(new Set([undefined]));
});

describe("[G2d] the defaults are RocksDB's, counted in tables", () => {
  test('the fourth table in level 0 starts a merge', () => {
    expect([3, 4].map((flushes) => written({}, flushes).runs)).toEqual([[3], [0, 1]]);
  });

  test('each level holds ten times as much as the one before', () => {
    const depths = [9, 10, 99, 100].map((flushes) => written({ compactionTrigger: 0 }, flushes).runs.length - 1);
    expect(depths).toEqual([1, 2, 2, 3]);
  });

  test.each([
    ['by default', 20, 36, {}],
    ['as in LevelDB', 8, 12, { slowFrom: 8, stopFrom: 12 }],
  ])('%s %d tables throttle writes, and %d stall them', (_, slow, stop, options) => {
    const engine = lsm({ memoryRows: 1, ...options });
    const host = driven(engine);
    // Flushes take priority over compactions, and only flushes run here.
    const pressures = Array.from({ length: stop }, (_, row) => {
      engine.write(host, [[String(row), row]]);
      finish(host, engine.due(host)!);
      return engine.pressure(host.state);
    });
    expect([pressures.indexOf('slow') + 1, pressures.indexOf('stop') + 1]).toEqual([slow, stop]);
  });
});

test('overwritten rows take less space with dynamic targets', () => {
  const mostSpace = (targets: 'static' | 'dynamic'): number => {
    const engine = lsm({ memoryRows: 2, ratio: 4, compactionTrigger: 0, targets });
    const host = driven(engine);
    const spaces = Array.from({ length: 600 }, (_, row) => {
      engine.write(host, [[String(row % 140), row]]);
      rest(host);
      return engine.figures(host).spaceAmplification;
    });
    return Math.max(...spaces);
  };
  expect(mostSpace('static')).toBeGreaterThan(1.8);
  // 1 + 1/4 + 1/16 + …
  expect(mostSpace('dynamic')).toBeLessThan(4 / 3);
});

test.each(['targets', 'dropsTables', 'dropsTombstones'])(
  "an unknown value for %s is rejected with the option's name",
  (option) => {
    expect(() => lsm({ [option]: 'soon' })).toThrow(`lsm.${option}`);
  },
);
