/**
 * Binary search for the smallest accepted integer. It assumes a monotonic predicate, but is safe if that does not hold.
 */

export interface Halving {
  /** The maximum number of calls of the predicate. */
  readonly tries: number;
  /**
   * Candidates are multiples of this number.
   * @defaultValue `1`
   */
  readonly grain?: number;
}

/**
 * Searches from `low` to `high`, which is known to be accepted and is not tested. Returns the last number that `accept`
 * accepted, or `high`.
 */
export function smallestAccepted(
  low: number,
  high: number,
  accept: (n: number) => boolean,
  { tries, grain = 1 }: Halving,
): number {
  if (low >= high) return high;
  if (accept(low)) return low;
  let rejected = low;
  let accepted = high;
  for (let i = 1; i < tries && accepted - rejected > grain; i++) {
    const middle = whole((rejected + accepted) / 2, grain);
    if (middle <= rejected) break;
    if (accept(middle)) accepted = middle;
    else rejected = middle;
  }
  return accepted;
}

const whole = (x: number, grain: number): number => Math.max(1, Math.floor(x / grain)) * grain;
