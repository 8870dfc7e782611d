/** Cumulative counts of recent probes and failures, which give the error rate of any window in O(log n). */
import type { Micros } from '../../sim/index.ts';
import { partitionPoint } from '../../sim/base/binary-search.ts';

/** The cumulative number of probes and failures at a point in time, as plain data. */
export interface ProbeMark {
  readonly at: Micros;
  readonly asked: number;
  readonly failed: number;
}

/** Returns the record with one more probe result, and without the entries older than `longest`. */
export function recordProbe(
  marks: readonly ProbeMark[],
  at: Micros,
  isFailed: boolean,
  longest: Micros,
): readonly ProbeMark[] {
  const last = marks.at(-1) ?? { asked: 0, failed: 0 };
  const next = { at, asked: last.asked + 1, failed: last.failed + Number(isFailed) };
  // Keep the last entry before the window, which is the baseline for the differences.
  const oldest = placeAfter(marks, at - longest) - 1;
  return [...marks.slice(Math.max(0, oldest)), next];
}

/** Returns the error rate of the probes in the last `window`, or undefined if there were none. */
export function failedShare(marks: readonly ProbeMark[], now: Micros, window: Micros): number | undefined {
  const last = marks.at(-1);
  if (last === undefined) return undefined;
  const before = marks[placeAfter(marks, now - window) - 1] ?? { asked: 0, failed: 0 };
  const asked = last.asked - before.asked;
  return asked === 0 ? undefined : (last.failed - before.failed) / asked;
}

/** Returns the index of the first entry after `instant`. */
function placeAfter(marks: readonly ProbeMark[], instant: Micros): number {
  return partitionPoint(marks, ({ at }) => at <= instant);
}
