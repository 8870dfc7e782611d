/**
 * Allocates Bloom filter bits to the levels of an LSM tree (Dayan, Athanassoulis and Idreos, "Monkey", SIGMOD 2017).
 * The last level holds most keys and uses most bits. An extra bit per key is much cheaper in a small level and saves as
 * many reads. The number of wasted reads is lowest when each level's false positive rate is proportional to its size.
 */
import { maths } from '../../sim/index.ts';

/** (ln 2)². A filter with b bits per key has a false positive rate of e^(−b (ln 2)²). */
const LN2_SQUARED = maths.LN2 * maths.LN2;

/**
 * Returns the optimal Bloom filter bits per key for each level, given an overall budget of `bitsPerKey`. A result of 0
 * means that the level is best left without a filter.
 */
export function optimalBitsPerKey(sizes: readonly number[], bitsPerKey: number): readonly number[] {
  const total = sizes.reduce((sum, size) => sum + size, 0);
  const bits = bitsPerKey * total;
  // Remove the filters of the largest levels until every false positive rate is below 1.
  const filtered = new Set(sizes.keys());
  for (;;) {
    const some = [...filtered].map((i) => sizes[i] as number).filter((size) => size > 0);
    const keys = some.reduce((sum, size) => sum + size, 0);
    if (keys === 0) return sizes.map(() => 0);
    // The logarithm of a level's false positive rate divided by its size. It is the same for all levels.
    const each = (-bits * LN2_SQUARED - some.reduce((sum, size) => sum + size * maths.ln(size), 0)) / keys;
    const largest = Math.max(...some);
    if (each + maths.ln(largest) < 0)
      return sizes.map((size, i) => (filtered.has(i) && size > 0 ? -(each + maths.ln(size)) / LN2_SQUARED : 0));
    filtered.delete([...filtered].find((i) => sizes[i] === largest) as number);
  }
}

/**
 * Returns the expected number of false positives in a lookup of a missing key, for `levels` runs with equal bits per
 * key.
 */
export const falsePositivesUniform = (levels: number, bitsPerKey: number): number =>
  levels * maths.exp(-bitsPerKey * LN2_SQUARED);

/**
 * Returns the expected number of false positives in a lookup of a missing key, with optimal bit allocation over many
 * levels of size ratio `ratio`.
 */
export const falsePositivesOptimal = (ratio: number, bitsPerKey: number): number =>
  (maths.pow(ratio, ratio / (ratio - 1)) / (ratio - 1)) * maths.exp(-bitsPerKey * LN2_SQUARED);
