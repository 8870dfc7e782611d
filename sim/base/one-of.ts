/** Validates options that have a fixed set of string values. */
import { ConfigError } from './errors.ts';
import { hint } from './nearest.ts';

/**
 * Returns `value` after checking that it is one of `choices`.
 * @throws ConfigError for `field` if it is not.
 */
export function oneOf<const T extends string>(value: T, choices: readonly T[], field: string): T {
  if (choices.includes(value)) return value;
  throw new ConfigError(field, value, `one of ${choices.join(', ')}${hint(value, choices)}`);
}
