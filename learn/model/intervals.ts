/** The time that calls cover. */
import type { Micros } from '../../sim/index.ts';
import { sumOf } from '../base/collections.ts';
import { endOf, startOf, type Call } from '../traces/request.ts';

export type Interval = [from: Micros, to: Micros];

const intervalOf = (call: Call): Interval => [startOf(call), endOf(call)];

/** Returns the covered intervals, in order and without overlaps. */
export function unionOf(intervals: readonly Interval[]): Interval[] {
  const union: Interval[] = [];
  for (const [from, to] of intervals.toSorted((a, b) => a[0] - b[0])) {
    const last = union.at(-1);
    if (last !== undefined && from <= last[1]) last[1] = Math.max(last[1], to);
    else if (to > from) union.push([from, to]);
  }
  return union;
}

export const coveredTime = (calls: readonly Call[]): Micros =>
  sumOf(unionOf(calls.map(intervalOf)), ([from, to]) => to - from);

/** Returns the largest number of calls in progress at a time. */
export function peakOverlap(calls: readonly Call[]): number {
  const ends = Float64Array.from(calls, endOf).sort();
  let ended = 0;
  let peak = 1;
  for (const [i, start] of Float64Array.from(calls, startOf).sort().entries()) {
    while ((ends[ended] ?? Infinity) <= start) ended++;
    peak = Math.max(peak, i + 1 - ended);
  }
  return peak;
}
