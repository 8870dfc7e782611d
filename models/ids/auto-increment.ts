/**
 * Auto-increment columns on several primaries, like MySQL's `auto_increment_increment` and `auto_increment_offset`.
 * Primary i of k issues i, i + k, i + 2k, … IDs are unique without any coordination. In return, k can never change, and
 * IDs from different primaries are not ordered by time.
 */
import { wholeNumber, type OptionFields } from '../../sim/index.ts';

export interface IncrementOptions {
  /**
   * The step between IDs, which is the number of primaries (k ≥ 1).
   * @defaultValue `1`
   */
  readonly increment?: number;
  /**
   * The position of this primary, from 1 to `increment`.
   * @defaultValue `1`
   */
  readonly offset?: number;
}

export const INCREMENT_OPTIONS: OptionFields<IncrementOptions> = { increment: true, offset: true };

/**
 * Returns the increment and offset with defaults applied.
 * @throws ConfigError if either is out of range.
 */
export function checkedIncrement(options: IncrementOptions, field: string): Required<IncrementOptions> {
  const { increment = 1, offset = 1 } = options;
  wholeNumber(increment, `${field}.increment`, { max: Number.MAX_SAFE_INTEGER });
  wholeNumber(offset, `${field}.offset`, { max: increment });
  return { increment, offset };
}

/** Returns the smallest number in the sequence that is greater than `last`. */
export function nextInSequence(last: number, { increment, offset }: Required<IncrementOptions>): number {
  if (last < offset) return offset;
  return offset + (Math.floor((last - offset) / increment) + 1) * increment;
}
