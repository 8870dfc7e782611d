import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import alea from 'seedrandom/lib/alea.js';
import { generatorFor, keysFor } from '../../sim/random/seed-key.ts';

test('the keys are the first two values of the generator for that seed and name @slow', async () => {
  await fc.assert(
    fc.property(fc.string({ unit: 'binary' }), fc.string({ unit: 'binary' }), (seed, name) => {
      const draw = generatorFor(seed, name);
      expect(keysFor(seed, name)).toEqual({ key0: draw.int32(), key1: draw.int32() });
    }),
    { numRuns: 500 },
  );
});

/** Returns the normalised deviation from uniform counts, which is about 0 ± 1 for uniform samples. */
function surplus(counts: readonly number[]): number {
  const mean = counts.reduce((sum, count) => sum + count) / counts.length;
  const chiSquare = counts.reduce((sum, count) => sum + (count - mean) ** 2 / mean, 0);
  return (chiSquare - (counts.length - 1)) / Math.sqrt(2 * (counts.length - 1));
}

const CELLS = 64;
const cellOf = (x: number): number => Math.floor((((x % 1) + 1) % 1) * CELLS);

/** Typical numbered names, which differ in only one position. */
const FAMILIES: Readonly<Record<string, (i: number) => string>> = {
  'a number at the end': (i) => `node/n${i}`,
  'a number of two digits': (i) => `node/raft-1${i}`,
  'a letter at the end': (i) => `node/${String.fromCharCode(97 + i)}`,
  'a number in the middle': (i) => `workload/c${i}/gaps`,
  'a pair': (i) => `fault/F1/n${i}→n${i + 1}`,
};

describe('similar names have independent random values', () => {
  test.each(Object.entries(FAMILIES))('%s @slow', (_, name) => {
    const second = new Array<number>(CELLS).fill(0);
    const third = new Array<number>(CELLS).fill(0);
    const pairs = new Array<number>(CELLS).fill(0);
    for (let seed = 0; seed < 20_000; seed++) {
      const [a = 0, b = 0, c = 0] = [1, 2, 3].map((i) => generatorFor(String(seed), name(i))());
      second[cellOf(b - a)]! += 1;
      third[cellOf(a - 2 * b + c)]! += 1;
      pairs[Math.floor(a * 8) * 8 + Math.floor(b * 8)]! += 1;
    }
    for (const counts of [second, third, pairs]) expect(Math.abs(surplus(counts))).toBeLessThan(5);
  });
});

test('a generator is that of seedrandom for the seed and the name', () => {
  expect(generatorFor('7', 'node/n1')()).toBe(alea('1:7/node/n1//')());
});
