/** Validates storage engines against published figures, and tests their crash property on many sequences. */
import { describe, test } from '@jest/globals';
import { bloomFilter, mayContain, optimalBitsPerKey } from '../../../models/index.ts';
import { judge } from '../oracle-table.ts';
import { crashLaw } from './crash-property.ts';
import { ALL_ENGINES } from './engines.ts';

/** Returns the false positives per lookup of a missing key, with one filter per level. */
function falseReads(sizes: readonly number[], bits: readonly number[], seed: number): number {
  const filters = sizes.map((size, level) => {
    const keys = Array.from({ length: size }, (_, i) => `${seed}/${level}/${i}`);
    return bloomFilter(keys, { bitsPerKey: bits[level] as number });
  });
  const asked = 20_000;
  let maybe = 0;
  for (let i = 0; i < asked; i++) for (const filter of filters) if (mayContain(filter, `none ${seed}/${i}`)) maybe++;
  return maybe / asked;
}

describe('[G2c] false positives per lookup of a missing key, 10 seeds of 20,000 keys', () => {
  test.each([
    [10, 4, 10, 0.0328, 0.0117],
    [4, 6, 5, 0.543, 0.191],
  ])('T = %d, %d levels, %d bits per key', (ratio, levels, perKey, even, shared) => {
    const sizes = Array.from({ length: levels }, (_, i) => 20 * ratio ** i);
    const seeds = Array.from({ length: 10 }, (_, seed) => seed);
    const same = sizes.map(() => perKey);
    const best = optimalBitsPerKey(sizes, perKey);
    judge([
      {
        name: `[G2c] T ${ratio}, even`,
        published: even,
        tolerance: 0.05,
        figures: seeds.map((seed) => falseReads(sizes, same, seed)),
      },
      {
        name: `[G2c] T ${ratio}, shared`,
        published: shared,
        tolerance: 0.05,
        figures: seeds.map((seed) => falseReads(sizes, best, seed)),
      },
    ]);
  });
});

describe('[G1] a crash at any write leaves a prefix that includes all durable writes, 1,000 sequences', () => {
  test.each(ALL_ENGINES)('%s', (_name, engine) => crashLaw(engine, 1_000));
});
