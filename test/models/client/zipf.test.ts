import { expect, test } from '@jest/globals';
import { CumulativeWeights } from '../../../models/client/cumulative-weights.ts';
import { zipf } from '../../../models/client/zipf.ts';
import { maths } from '../../../sim/index.ts';

/** The sum of i^−α for i = 1…n by the Euler–Maclaurin formula, with 1,000 exact terms. */
function harmonic(n: number, alpha: number): number {
  const exact = Math.min(n, 1_000);
  let sum = 0;
  for (let i = 1; i <= exact; i++) sum += i ** -alpha;
  const integral = alpha === 1 ? Math.log(n / exact) : (n ** (1 - alpha) - exact ** (1 - alpha)) / (1 - alpha);
  return sum + integral + (n ** -alpha - exact ** -alpha) / 2;
}

test.each([0, 0.9, 1, 1.2])('a billion keys with exponent %d follow the distribution function', (alpha) => {
  const law = zipf(1e9, alpha);
  const total = harmonic(1e9, alpha);
  const sampleAt = (u: number): number => law.sample({ next: () => u });
  expect(law.probability(0) * total).toBeCloseTo(1, 6);
  for (const u of [0.1, 0.5, 0.9, 0.99]) {
    const rank = sampleAt(u) + 1;
    expect(harmonic(rank, alpha) / total).toBeGreaterThan(u - 1e-6);
    expect((harmonic(rank, alpha) - rank ** -alpha) / total).toBeLessThan(u + 1e-6);
  }
  expect([sampleAt(0), sampleAt(1 - 2 ** -53)]).toEqual([0, 1e9 - 1]);
});

test.each([0, 0.5, 0.99, 1.3, 4])('the sums for α = %d are exactly those of a plain loop @slow', (alpha) => {
  const count = 200_003;
  const weights = new CumulativeWeights(count, alpha);
  let sum = 0;
  const sums = Array.from({ length: count }, (_, i) => (sum += maths.pow(i + 1, -alpha)));
  for (let i = count - 1; i >= 0; i -= 9_973) {
    expect(weights.at(i)).toBe(sums[i]);
    const value = sums[i] * (1 - 1e-12);
    expect(weights.firstAbove(value)).toBe(sums.findIndex((one) => one > value));
  }
});

test('a distribution does not depend on those that were created before it', () => {
  const samplesOf = (alpha) => [0.1, 0.6, 0.99].map((u) => zipf(20_000, alpha).sample({ next: () => u }));
  const alphas = Array.from({ length: 10 }, (_, i) => i / 8);
  const first = alphas.map(samplesOf);
  expect(new Set(first.map(String)).size).toBe(10);
  expect(alphas.toReversed().map(samplesOf)).toEqual(first.toReversed());
});
