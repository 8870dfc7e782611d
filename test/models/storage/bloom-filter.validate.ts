/** Validates Bloom filters against the closed-form false positive rate. */
import { describe, test } from '@jest/globals';
import { bloomFilter, falsePositiveRate, mayContain } from '../../../models/index.ts';
import { judge } from '../oracle-table.ts';

/** Measures the false positive rate. */
function falsePositives(
  bitsPerKey: number,
  hashes: number,
  seed: number,
  { many = 10_000, asked = bitsPerKey < 16 ? 100_000 : 300_000 } = {},
): number {
  const keys = Array.from({ length: many }, (_, i) => `set ${seed}/${i}`);
  const filter = bloomFilter(keys, { bitsPerKey, hashes });
  // False positives are rare, so this many lookups give a few hundred.
  let maybe = 0;
  for (let i = 0; i < asked; i++) if (mayContain(filter, `other ${seed}/${i}`)) maybe++;
  return maybe / asked;
}

describe('[K5] false positives of a Bloom filter, including the unpublished (9, 4)', () => {
  test.each([
    [8, 5, 0.02168],
    [8, 6, 0.02158],
    [10, 7, 0.008194],
    [12, 8, 0.003142],
    [16, 11, 4.587e-4],
    [20, 14, 6.714e-5],
    [9, 4, falsePositiveRate(9, 4)],
  ])('m/n = %d, k = %d', (bitsPerKey, hashes, published) => {
    const figures = Array.from({ length: 10 }, (_, seed) => falsePositives(bitsPerKey, hashes, seed));
    judge([{ name: `[K5] m/n ${bitsPerKey}, k ${hashes}`, published, figures, tolerance: 0.05 }]);
  });

  test('also for few keys with many bits', () => {
    const few = { many: 30, asked: 20_000 };
    const figures = Array.from({ length: 300 }, (_, seed) => falsePositives(16, 11, seed, few));
    // The formula assumes many keys.
    judge([{ name: '[K5] 30 keys', published: falsePositiveRate(16, 11), figures, tolerance: 0.1 }]);
  });
});
