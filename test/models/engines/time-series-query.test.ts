import { describe, expect, test } from '@jest/globals';
import { counterIncrease, counterRate, downsample, type Sample } from '../../../models/index.ts';

const MINUTE = 60_000;

/** Returns samples five minutes apart, starting at time 0. */
const each5 = (...values: readonly number[]): readonly Sample[] => values.map((value, i) => [i * 5 * MINUTE, value]);
const rising = (from: number): readonly Sample[] => each5(...Array.from({ length: 11 }, (_, i) => from + i * 10));

describe('[J1b] the increase of a counter', () => {
  const window = { from: -50 * MINUTE, to: 50 * MINUTE };

  test.each([
    [0, 100],
    [10, 105],
    [1, 101],
  ])('starting at %d: %d', (from, grown) => {
    expect(counterIncrease(rising(from), window)).toBeCloseTo(grown, 9);
  });

  test('a counter reset restarts from 0', () => {
    expect(counterIncrease(each5(0, 1, 2, 3, 2, 3, 4), { from: 0, to: 30 * MINUTE })).toBeCloseTo(7, 9);
  });
});

test('adjacent windows count no increase twice', () => {
  const samples = each5(...Array.from({ length: 13 }, (_, i) => 1_000 + i));
  const windows = [0, 20, 40].map((from) => ({ from: from * MINUTE, to: (from + 20) * MINUTE }));
  const grown = windows.map((window) => counterIncrease(samples, window) ?? NaN);
  expect(grown).toEqual([4, 4, 4]);
});

test('the rate is the increase per second', () => {
  expect(counterRate(rising(0), { from: 0, to: 10 * MINUTE })).toBeCloseTo(20 / 600, 9);
});

test('a single sample gives no increase', () => {
  expect(counterIncrease(each5(3), { from: -1, to: MINUTE })).toBeUndefined();
  expect(counterRate([], { from: 0, to: MINUTE })).toBeUndefined();
  expect(() => counterIncrease([], { from: 5, to: 5 })).toThrow(/counterIncrease\.to.*above 5/s);
});

test('downsampling returns one summary per non-empty step', () => {
  const samples: readonly Sample[] = [
    [10, 4],
    [99, -2],
    [100, 7],
    [350, 1],
  ];
  expect(downsample(samples, 100)).toEqual([
    { from: 0, count: 2, sum: 2, min: -2, max: 4, last: -2 },
    { from: 100, count: 1, sum: 7, min: 7, max: 7, last: 7 },
    { from: 300, count: 1, sum: 1, min: 1, max: 1, last: 1 },
  ]);
  expect(() => downsample(samples, 0)).toThrow(/downsampled\.step/);
});
