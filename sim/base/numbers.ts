/** Range checks for numeric options. */
import { ConfigError } from './errors.ts';
import { checkOptions, type OptionFields } from './options.ts';

/** The allowed range of a number. */
export interface NumberRange {
  /** The smallest allowed value. */
  readonly min?: number;
  /** The largest allowed value. The value Infinity, which means "no limit", is allowed only if `max` is Infinity. */
  readonly max?: number;
  /** An exclusive lower bound. */
  readonly above?: number;
  /** An exclusive upper bound. */
  readonly below?: number;
}

const RANGE: OptionFields<NumberRange> = { min: true, max: true, above: true, below: true };

/**
 * Returns `value` after checking that it is an integer in the range. The default minimum is 1. `what` describes the
 * value in the error message, such as `a number of requests`.
 * @throws ConfigError for `field` if the check fails.
 */
export function wholeNumber(value: number, field: string, range: NumberRange = {}, what = 'an integer'): number {
  const { min = 1, max = Number.MAX_VALUE } = checkOptions(range, RANGE, field);
  if ((Number.isInteger(value) || value === Infinity) && value >= min && value <= max) return value;
  throw new ConfigError(field, value, `${what}${rangeText({ ...range, min, max })}`);
}

/**
 * Returns `value` after checking that it is a number in the range. It must be finite unless `max` is Infinity.
 * @throws ConfigError for `field` if the check fails.
 */
export function numberWithin(value: number, field: string, range: NumberRange, what = 'a number'): number {
  const { min = -Number.MAX_VALUE, max = Number.MAX_VALUE } = checkOptions(range, RANGE, field);
  const { above = -Infinity, below = Infinity } = range;
  const isNumber = typeof value === 'number';
  if (isNumber && value >= min && value <= max && value > above && (value < below || below === Infinity)) return value;
  throw new ConfigError(field, value, `${what}${rangeText(range)}`);
}

/**
 * Returns `value` after checking that it is a fraction from 0 to 1.
 * @throws ConfigError for `field` if it is not.
 */
export const checkFraction = (value: number, field: string): number =>
  numberWithin(value, field, { min: 0, max: 1 }, 'a fraction');

/** Describes a range for an error message: ` from 1 to 5`, ` above 0, at most 1`, ` of at least 1, or Infinity`. */
function rangeText(range: NumberRange): string {
  const { min = -Infinity, max = Number.MAX_VALUE, above, below } = range;
  // A maximum at or above the largest safe integer is a machine limit, which is not worth showing.
  const ends = max <= Number.MAX_SAFE_INTEGER - 1;
  const endless = max === Infinity ? ', or Infinity' : '';
  if (above !== undefined) {
    if (below !== undefined) return ` above ${above} and below ${below}`;
    return ` above ${above}${ends ? `, at most ${max}` : endless}`;
  }
  if (below !== undefined) return min === -Infinity ? ` below ${below}` : ` from ${min}, below ${below}`;
  if (min === -Infinity) return ends ? ` of at most ${max}` : endless;
  return ends ? ` from ${min} to ${max}` : ` of at least ${min}${endless}`;
}
