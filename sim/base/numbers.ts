/** Numbers that callers give, with their bounds: whole ones, shares, and any others. */
import { ConfigError } from './errors.ts';

/** Which numbers will do. */
export interface NumberRange {
  readonly least?: number;
  /** Infinity itself will do only where `most` is Infinity: it stands for "no limit". */
  readonly most?: number;
  readonly above?: number;
  readonly below?: number;
}

/**
 * `value`, which must be a whole number in the range: at least 1 unless it says otherwise. Throws ConfigError naming `field`;
 * `what` says what is counted: `a whole number of requests`.
 */
export function wholeNumber(value: number, field: string, range: NumberRange = {}, what = 'a whole number'): number {
  const { least = 1, most = Number.MAX_VALUE } = range;
  if ((Number.isInteger(value) || value === Infinity) && value >= least && value <= most) return value;
  throw new ConfigError(field, value, `${what}${rangeText({ ...range, least })}`);
}

/** `value`, which must be a number in the range, finite unless `most` is Infinity. Throws ConfigError naming `field`. */
export function numberWithin(value: number, field: string, range: NumberRange, what = 'a number'): number {
  const { least = -Number.MAX_VALUE, most = Number.MAX_VALUE, above = -Infinity, below = Infinity } = range;
  const isNumber = typeof value === 'number';
  if (isNumber && value >= least && value <= most && value > above && (value < below || below === Infinity))
    return value;
  throw new ConfigError(field, value, `${what}${rangeText(range)}`);
}

/** `value`, which must be a share from 0 to 1. Throws ConfigError naming `field`. */
export const shareOf = (value: number, field: string): number =>
  numberWithin(value, field, { least: 0, most: 1 }, 'a share');

/** ` from 1 to 5`, ` above 0, at most 1`, ` of at least 1, or Infinity`. */
function rangeText({ least = -Infinity, most = Number.MAX_VALUE, above, below }: NumberRange): string {
  // What is beyond the whole numbers that are exact is a bound of the machine's, and tells nobody anything.
  const ends = most <= Number.MAX_SAFE_INTEGER - 1;
  const endless = most === Infinity ? ', or Infinity' : '';
  if (above !== undefined) {
    if (below !== undefined) return ` above ${above} and below ${below}`;
    return ` above ${above}${ends ? `, at most ${most}` : endless}`;
  }
  if (below !== undefined) return least === -Infinity ? ` below ${below}` : ` from ${least}, below ${below}`;
  if (least === -Infinity) return ends ? ` of at most ${most}` : endless;
  return ends ? ` from ${least} to ${most}` : ` of at least ${least}${endless}`;
}
