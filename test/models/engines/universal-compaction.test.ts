import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { lsm } from '../../../models/index.ts';
import { nextUniversalMerge, universalSettings } from '../../../models/engines/universal-compaction.ts';
import { driven, rest } from './driven-engine.ts';

/** Returns the sizes of the runs, newest first, after each flush of one row. */
function runsAfterEach(flushes, options) {
  const engine = lsm({ compaction: 'universal', memoryRows: 1, ...options });
  const host = driven(engine);
  return Array.from({ length: flushes }, (_, row) => {
    engine.write(host, [[String(row), row]]);
    rest(host);
    return host.state.levels[0].map(({ keys }) => keys.length).join(' ');
  });
}

test("runs grow as in the example of RocksDB's wiki, Universal Compaction", () => {
  const runs = runsAfterEach(27, {
    compactionTrigger: 5,
    universal: { sizeRatio: 0, maxSizeAmplificationPercent: 1e6 },
  });
  expect([5, 9, 12, 14, 15, 16, 20, 26, 27].map((flushes) => runs[flushes - 1])).toEqual([
    '5',
    '4 5',
    '3 4 5',
    '2 3 4 5',
    '1 2 3 4 5',
    '16',
    '4 16',
    '1 2 3 4 16',
    '11 16',
  ]);
});

test.each([
  ['two runs that differ by 1 %', [100, 101, 1_000, 10_000], 2],
  ['no runs that differ by 2 %', [100, 102, 1_000, 10_000], undefined],
  ['all runs when the newer ones are twice the oldest', [10, 40, 150, 100], 4],
  ['not all when they are less', [10, 40, 149, 100], 2],
])('[G2d] universal compaction by default merges %s', (_, sizes, runs) => {
  expect(nextUniversalMerge(sizes, 4, universalSettings())?.runs).toBe(runs);
});

test('the number of runs never stays above the compaction trigger', async () => {
  const law = fc.property(
    fc.integer({ min: 1, max: 6 }),
    fc.integer({ min: 2, max: 9 }),
    (compactionTrigger, minMergeWidth) => {
      const counts = runsAfterEach(40, { compactionTrigger, universal: { minMergeWidth } }).map(
        (runs) => runs.split(' ').length,
      );
      expect(Math.max(...counts)).toBeLessThanOrEqual(compactionTrigger);
    },
  );
  await fc.assert(law, { seed: 21, numRuns: 20 });
});

test.each([
  { compaction: 'universal', stopFrom: 4 },
  { compaction: 'tiered', ratio: 40 },
])('%j is rejected, because writes would stall before a compaction is due', (options) =>
  expect(() => lsm(options)).toThrow('lsm.stopFrom'),
);
