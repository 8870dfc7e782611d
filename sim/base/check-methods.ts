/**
 * Validates options that must be created by a factory. A common mistake is to pass the factory, or its name, instead of
 * its result.
 */
import { ConfigError } from './errors.ts';

/**
 * Returns `value` after checking that it is an object with the given methods.
 * @throws ConfigError for `field` if it is not.
 */
export function checkMethods<T>(
  value: T,
  functions: readonly (keyof T & string)[],
  field: string,
  expected: string,
): T {
  const has = (name: keyof T): boolean => typeof value[name] === 'function';
  if (typeof value === 'object' && value !== null && functions.every(has)) return value;
  throw new ConfigError(field, value, expected);
}
