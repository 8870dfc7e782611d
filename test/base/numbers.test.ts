/** Numbers that callers give: which are taken, and what is said of the others. */
import { expect, test } from '@jest/globals';
import { numberWithin, checkFraction, wholeNumber } from '../../sim/index.ts';

test('a whole number is at least 1 unless its range says otherwise', () => {
  expect(wholeNumber(1, 'n')).toBe(1);
  expect(wholeNumber(0, 'n', { least: 0 })).toBe(0);
  expect(() => wholeNumber(0, 'n')).toThrow('n: got 0, expected a whole number of at least 1');
  expect(() => wholeNumber(1.5, 'n', { most: 9 })).toThrow('n: got 1.5, expected a whole number from 1 to 9');
});

test('Infinity is a whole number only where there need not be a limit, and then the message says so', () => {
  expect(wholeNumber(Infinity, 'n', { most: Infinity })).toBe(Infinity);
  expect(() => wholeNumber(Infinity, 'n')).toThrow('n: got Infinity, expected a whole number of at least 1');
  expect(() => wholeNumber(NaN, 'n', { most: Infinity })).toThrow('expected a whole number of at least 1, or Infinity');
});

test('what is counted is part of the message', () => {
  expect(() => wholeNumber(0, 'rate', {}, 'a whole number of requests')).toThrow(
    'rate: got 0, expected a whole number of requests of at least 1',
  );
});

test.each([
  [{ above: 0 }, 0, 'a number above 0'],
  [{ above: 0, most: 1 }, 0, 'a number above 0, at most 1'],
  [{ above: 0, below: 1 }, 1, 'a number above 0 and below 1'],
  [{ least: 0.5, below: 1 }, 1, 'a number from 0.5, below 1'],
  [{ least: 0, most: 1 }, 2, 'a number from 0 to 1'],
  [{ least: 0 }, Infinity, 'a number of at least 0'],
  [{ least: 0, most: Infinity }, -1, 'a number of at least 0, or Infinity'],
])('a number within %j is not %d', (range, value, expected) => {
  expect(() => numberWithin(value, 'x', range)).toThrow(`x: got ${value}, expected ${expected}`);
});

test('a share is from 0 to 1, and no text that looks like one', () => {
  expect([0, 0.5, 1].map((share) => checkFraction(share, 'x'))).toEqual([0, 0.5, 1]);
  expect(() => checkFraction(1.01, 'x')).toThrow('x: got 1.01, expected a share from 0 to 1');
  expect(() => checkFraction('0.5' as unknown as number, 'x')).toThrow('x: got "0.5", expected a share from 0 to 1');
});
