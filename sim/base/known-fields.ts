/** Detects misspelt option names. */
import { ConfigError } from './errors.ts';
import { hint } from './nearest.ts';

/**
 * Throws ConfigError for the first field of `value` that is not in `known`. The error's field name starts with `where`.
 */
export function rejectUnknownFields(value: object, known: readonly string[], where: string): void {
  for (const [field, given] of Object.entries(value)) {
    if (!known.includes(field)) {
      throw new ConfigError(`${where}.${field}`, given, `one of the fields ${known.join(', ')}${hint(field, known)}`);
    }
  }
}
