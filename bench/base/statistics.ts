/** Summarises repeated measurements by their median and range. */

export interface Spread {
  readonly median: number;
  readonly min: number;
  readonly max: number;
}

/**
 * Returns the median.
 * @throws RangeError if there are no values.
 */
export function median(values: readonly number[]): number {
  if (values.length === 0) throw new RangeError('the median of no values');
  const sorted = values.toSorted((a, b) => a - b);
  const middle = sorted.length >> 1;
  const upper = sorted[middle] as number;
  return sorted.length % 2 === 1 ? upper : ((sorted[middle - 1] as number) + upper) / 2;
}

/**
 * Returns the median and range.
 * @throws RangeError if there are no values.
 */
export const spreadOf = (values: readonly number[]): Spread => ({
  median: median(values),
  min: Math.min(...values),
  max: Math.max(...values),
});

/** Combines two series round by round, so that a disturbance of a whole round cancels out of a ratio. */
export function perRound(
  xs: readonly number[],
  ys: readonly number[],
  combine: (x: number, y: number) => number,
): number[] {
  if (xs.length !== ys.length) throw new RangeError(`${xs.length} rounds of one and ${ys.length} of the other`);
  return xs.map((x, i) => combine(x, ys[i] as number));
}

export const geometricMean = (values: readonly number[]): number =>
  Math.exp(values.reduce((sum, value) => sum + Math.log(value), 0) / values.length);
