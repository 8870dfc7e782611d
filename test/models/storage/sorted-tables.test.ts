/** SSTables and Bloom filters. */
import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { ConfigError } from '../../../sim/index.ts';
import {
  optimalHashCount,
  bloomFilter,
  lookUp,
  mayContain,
  mergedRows,
  runToMerge,
  sortedTable,
  valueIn,
} from '../../../models/index.ts';

const key = fc.stringMatching(/^[a-f]{1,2}$/);
const rows = fc.dictionary(key, fc.option(fc.nat(9)), { maxKeys: 12 });
const tableOf = (row: Record<string, number | null>, serial = 1) => sortedTable(serial, Object.entries(row));

describe('a Bloom filter', () => {
  test('has no false negatives', async () => {
    await fc.assert(
      fc.property(fc.array(fc.string()), fc.integer({ min: 1, max: 20 }), (keys, bitsPerKey) => {
        const filter = bloomFilter(keys, { bitsPerKey });
        expect(keys.every((one) => mayContain(filter, one))).toBe(true);
      }),
    );
  });

  test('matches no key when it is empty', () => {
    expect(mayContain(bloomFilter([]), 'a')).toBe(false);
  });

  test.each([
    [8, 6],
    [10, 7],
    [16, 11],
    [0.1, 1],
  ])('with %d bits per key is optimal with %d hashes', (bitsPerKey, hashes) => {
    expect(optimalHashCount(bitsPerKey)).toBe(hashes);
  });

  test.each([{ bitsPerKey: 0 }, { bitsPerKey: NaN }, { hashes: 0 }, { hashes: 1.5 }])('rejects %j', (options) => {
    expect(() => bloomFilter(['a'], options)).toThrow(ConfigError);
  });
});

describe('an SSTable', () => {
  test('contains exactly the rows that it was built from', async () => {
    await fc.assert(
      fc.property(rows, key, (row, asked) => {
        expect(valueIn(tableOf(row), asked)).toBe(Object.hasOwn(row, asked) ? row[asked] : undefined);
      }),
    );
  });

  test('shadows older tables, and merging them gives the same result', async () => {
    await fc.assert(
      fc.property(fc.array(rows, { maxLength: 5 }), key, (all, asked) => {
        const tables = all.map((row, i) => tableOf(row, i));
        const newest = all.find((row) => Object.hasOwn(row, asked))?.[asked];
        expect(lookUp(tables, asked).value).toBe(newest);
        expect(mergedRows(tables, false).get(asked)).toBe(newest);
        // A tombstone in the oldest table has nothing left to hide.
        expect(mergedRows(tables, true).get(asked)).toBe(newest ?? undefined);
      }),
    );
  });

  test('is only read if its filter matches, and a lookup stops at the first hit', () => {
    const tables = [tableOf({ a: 1 }), tableOf({ b: 2 }), tableOf({ a: 3, b: 3 })];
    expect(lookUp(tables, 'a')).toEqual({ value: 1, read: 1 });
    expect(lookUp(tables, 'b')).toEqual({ value: 2, read: 1 });
  });
});

test('three tables are rarely read for a missing key', () => {
  const tables = [1, 2, 3].map((serial) =>
    sortedTable(
      serial,
      Array.from({ length: 500 }, (_, i) => [`${serial}/${i}`, i] as const),
    ),
  );
  const reads = Array.from({ length: 2_000 }, (_, i) => lookUp(tables, `absent ${i}`).read);
  expect(reads.reduce((sum, read) => sum + read, 0) / 2_000).toBeLessThan(3 * 0.012);
});

describe('size-tiered compaction', () => {
  test.each([
    [[20, 20, 20], 4, undefined],
    [[20, 18, 25, 20], 4, { from: 0, to: 4 }],
    [[20, 20, 90, 85, 88], 3, { from: 2, to: 5 }],
    [[20, 90, 20, 90], 2, undefined],
    [[0, 0, 0], 3, { from: 0, to: 3 }],
    [[5, 5, 200, 200], 2, { from: 0, to: 2 }],
  ])('for tables with %j rows and fan-in %d, picks %j', (sizes, fanIn, run) => {
    expect(runToMerge(sizes, fanIn)).toEqual(run);
  });

  test('bounds the number of tables by the number of tiers', async () => {
    await fc.assert(
      fc.property(fc.integer({ min: 2, max: 6 }), fc.integer({ min: 1, max: 400 }), (fanIn, flushes) => {
        let sizes: number[] = [];
        for (let i = 0; i < flushes; i++) {
          sizes = [10, ...sizes];
          for (let run = runToMerge(sizes, fanIn); run; run = runToMerge(sizes, fanIn)) {
            const merged = sizes.slice(run.from, run.to).reduce((sum, size) => sum + size, 0);
            sizes.splice(run.from, run.to - run.from, merged);
          }
        }
        const tiers = Math.ceil(Math.log(flushes) / Math.log(Math.max(2, fanIn / 2))) + 1;
        expect(sizes.length).toBeLessThanOrEqual(fanIn * tiers);
      }),
    );
  });
});
