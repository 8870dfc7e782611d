import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { decodeSamples, encodeSamples, type Sample } from '../../../models/index.ts';

/** Converts a time of day to seconds. */
const at = (hours: number, minutes: number, seconds: number): number => (hours * 60 + minutes) * 60 + seconds;

const START = at(2, 0, 0);

/** Samples a minute apart. */
const everyMinute = (count: number, valueAt: (i: number) => number): readonly Sample[] =>
  Array.from({ length: count }, (_, i) => [START + i * 60, valueAt(i)]);

describe('[G4a] the size of a chunk in bits', () => {
  test("the paper's example: 142 for the first sample, then 10, then 15", () => {
    const samples: readonly Sample[] = [
      [at(2, 1, 2), 12],
      [at(2, 2, 2), 12],
      [at(2, 3, 2), 24],
    ];
    const bits = [1, 2, 3].map((count) => encodeSamples(START, samples.slice(0, count)).bits);
    expect(bits).toEqual([142, 152, 167]);
  });

  test.each([
    ['a constant', () => 12, 388],
    ['0, 1, 2, …', (i: number) => i, 1_333],
  ])('120 samples of %s', (_name, valueAt, bits) => {
    expect(encodeSamples(START, everyMinute(120, valueAt)).bits).toBe(bits);
  });

  test.each([
    [0, 1],
    [-63, 9],
    [64, 9],
    [-64, 12],
    [65, 12],
    [-255, 12],
    [256, 12],
    [-256, 16],
    [257, 16],
    [-2_047, 16],
    [2_048, 16],
    [-2_048, 36],
    [2_049, 36],
  ])('a delta-of-delta of %d takes %d bits', (difference, bits) => {
    const samples: readonly Sample[] = [
      [5_000, 1],
      [10_000 + difference, 1],
    ];
    expect(encodeSamples(0, samples).bits).toBe(142 + bits + 1);
    expect(decodeSamples(encodeSamples(0, samples))).toEqual(samples);
  });
});

/** Generates doubles from random bits, so that all exponents are equally likely. */
const ANY_DOUBLE = fc.oneof(
  fc.constantFrom(NaN, Infinity, -Infinity, 0, -0, Number.MIN_VALUE, Number.MAX_VALUE, 1, -1),
  fc.double(),
  fc.integer({ min: -1_000, max: 1_000 }),
);
const STEP = fc.oneof(fc.constant(60), fc.integer({ min: 1, max: 5_000 }), fc.integer({ min: 1, max: 2 ** 31 }));

test('encoding and decoding round-trips any doubles', async () => {
  await fc.assert(
    fc.property(
      fc.integer({ min: 0, max: 2 ** 52 }),
      fc.nat(2 ** 14 - 1),
      fc.array(fc.tuple(STEP, ANY_DOUBLE), { maxLength: 60, size: 'max' }),
      (start, first, steps) => {
        let time = start + first;
        const samples = steps.map(([step, value], i): Sample => [(time += i === 0 ? 0 : step), value]);
        // `toEqual` distinguishes -0 from 0, and treats NaN as equal to itself.
        expect(decodeSamples(encodeSamples(start, samples))).toEqual(samples);
      },
    ),
    { numRuns: 500 },
  );
});

test.each([
  ['a time before the start', [[99, 1]], /samples\[0\].*99.*from 100 to 16483/],
  ['a first time too far behind it', [[100 + 2 ** 14, 1]], /samples\[0\]/],
  ['a time that is not whole', [[100.5, 1]], /samples\[0\].*100\.5/],
  ['the same time twice', [[100, 1], [100, 2]], /samples\[1\].*from 101/], // prettier-ignore
])('%s is rejected', (_name, samples, message) => {
  expect(() => encodeSamples(100, samples as unknown as Sample[])).toThrow(message);
});
