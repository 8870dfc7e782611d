/** Numbers that callers give, with their bounds: whole ones, shares, and any others. */
import { ConfigError } from './errors.ts';

/** Which numbers will do. */
export interface NumberRange {
  /** The smallest allowed value. */
  readonly min?: number;
  /** @deprecated Use `min`. */
  readonly least?: number;
  /** The largest allowed value. The value Infinity, which means "no limit", is allowed only if `max` is Infinity. */
  readonly max?: number;
  /** @deprecated Use `max`. */
  readonly most?: number;
  /** An exclusive lower bound. */
  readonly above?: number;
  /** An exclusive upper bound. */
  readonly below?: number;
}

/**
 * `value`, which must be a whole number in the range: at least 1 unless it says otherwise. Throws ConfigError naming `field`;
 * `what` says what is counted: `a whole number of requests`.
 */
export function wholeNumber(value: number, field: string, range: NumberRange = {}, what = 'a whole number'): number {
  const { min = range.least ?? 1, max = range.most ?? Number.MAX_VALUE } = range;
  if ((Number.isInteger(value) || value === Infinity) && value >= min && value <= max) return value;
  throw new ConfigError(field, value, `${what}${rangeText({ ...range, min, max })}`);
}

/** `value`, which must be a number in the range, finite unless `most` is Infinity. Throws ConfigError naming `field`. */
export function numberWithin(value: number, field: string, range: NumberRange, what = 'a number'): number {
  const { min = range.least ?? -Number.MAX_VALUE, max = range.most ?? Number.MAX_VALUE } = range;
  const { above = -Infinity, below = Infinity } = range;
  const isNumber = typeof value === 'number';
  if (isNumber && value >= min && value <= max && value > above && (value < below || below === Infinity)) return value;
  throw new ConfigError(field, value, `${what}${rangeText(range)}`);
}

/** `value`, which must be a share from 0 to 1. Throws ConfigError naming `field`. */
export const shareOf = (value: number, field: string): number =>
  numberWithin(value, field, { min: 0, max: 1 }, 'a share');

/** ` from 1 to 5`, ` above 0, at most 1`, ` of at least 1, or Infinity`. */
function rangeText(range: NumberRange): string {
  const { min = range.least ?? -Infinity, max = range.most ?? Number.MAX_VALUE, above, below } = range;
  // What is beyond the whole numbers that are exact is a bound of the machine's, and tells nobody anything.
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
