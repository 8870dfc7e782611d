/** Range checks for numbers: the accepted values and the error messages. */
import { expect, test } from '@jest/globals';
import { numberWithin, checkFraction, wholeNumber } from '../../sim/index.ts';

test('an integer must be at least 1 by default', () => {
  expect(wholeNumber(1, 'n')).toBe(1);
  expect(wholeNumber(0, 'n', { min: 0 })).toBe(0);
  expect(() => wholeNumber(0, 'n')).toThrow('n: got 0, expected an integer of at least 1');
  expect(() => wholeNumber(1.5, 'n', { max: 9 })).toThrow('n: got 1.5, expected an integer from 1 to 9');
});

test('Infinity is accepted only if max is Infinity, and the message then mentions it', () => {
  expect(wholeNumber(Infinity, 'n', { max: Infinity })).toBe(Infinity);
  expect(() => wholeNumber(Infinity, 'n')).toThrow('n: got Infinity, expected an integer of at least 1');
  expect(() => wholeNumber(NaN, 'n', { max: Infinity })).toThrow('expected an integer of at least 1, or Infinity');
});

test('the message includes a custom description', () => {
  expect(() => wholeNumber(0, 'rate', {}, 'a number of requests')).toThrow(
    'rate: got 0, expected a number of requests of at least 1',
  );
});

test.each([
  [{ above: 0 }, 0, 'a number above 0'],
  [{ above: 0, max: 1 }, 0, 'a number above 0, at most 1'],
  [{ above: 0, below: 1 }, 1, 'a number above 0 and below 1'],
  [{ min: 0.5, below: 1 }, 1, 'a number from 0.5, below 1'],
  [{ min: 0, max: 1 }, 2, 'a number from 0 to 1'],
  [{ min: 0 }, Infinity, 'a number of at least 0'],
  [{ min: 0, max: Infinity }, -1, 'a number of at least 0, or Infinity'],
])('the range %j rejects %d', (range, value, expected) => {
  expect(() => numberWithin(value, 'x', range)).toThrow(`x: got ${value}, expected ${expected}`);
});

test('a fraction must be a number from 0 to 1, not a numeric string', () => {
  expect([0, 0.5, 1].map((share) => checkFraction(share, 'x'))).toEqual([0, 0.5, 1]);
  expect(() => checkFraction(1.01, 'x')).toThrow('x: got 1.01, expected a fraction from 0 to 1');
  expect(() => checkFraction('0.5' as unknown as number, 'x')).toThrow('x: got "0.5", expected a fraction from 0 to 1');
});

test('an unknown bound is an error', () => {
  expect(() => wholeNumber(1, 'n', { least: 0 })).toThrow(/least/);
  expect(() => numberWithin(1, 'x', { most: 1 })).toThrow(/most/);
});
