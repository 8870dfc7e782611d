import { expect, test } from '@jest/globals';
import { checkOptions, ConfigError, renamedTo } from '../../sim/index.ts';

const OPTIONS = { timeout: 'a duration', deadline: renamedTo('timeout'), retries: true };
const check = (options) => checkOptions(options, OPTIONS, 'call');

test('a deprecated name supplies the required option that replaces it, and the input is not modified', () => {
  expect(check(Object.freeze({ deadline: '1s', retries: 2 }))).toEqual({ timeout: '1s', retries: 2 });
});

test('options with current names are returned without a copy', () => {
  const options = { timeout: '1s' };
  expect(check(options)).toBe(options);
});

test('an option given under both names is rejected', () => {
  expect(() => check({ deadline: '1s', timeout: '2s' })).toThrow(ConfigError);
});

test('the error for an unknown option lists only current names', () => {
  expect(() => check({ timeout: '1s', zzz: 1 })).toThrow(/^(?!.*deadline).*timeout/s);
});
