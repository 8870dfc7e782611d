/** Finds the first event at which two runs diverge. */
import type { Micros } from '../../sim/base/time.ts';
import type { TraceData } from '../../sim/trace/trace.ts';
import { rowText } from './row-text.ts';
import { TraceReader, type TraceRow } from './trace-reader.ts';

export interface RunDifference {
  /** The diverging event in each run. Absent if that run, or its recording, had already ended. */
  readonly first?: { readonly row: number; readonly at: Micros; readonly text: string };
  readonly second?: { readonly row: number; readonly at: Micros; readonly text: string };
  /** The number of identical events before the divergence. */
  readonly same: number;
}

/** The start and end of a fault are the edit itself, not a consequence of it, so they are skipped. */
const isPlanned = ({ kind }: TraceRow): boolean => kind === 'fault-begin' || kind === 'fault-end';

/** Returns undefined if all events are identical. */
export function firstDifference(first: TraceData, second: TraceData): RunDifference | undefined {
  const a = new TraceReader(first);
  const b = new TraceReader(second);
  let i = 1;
  let j = 1;
  let same = 0;
  for (;;) {
    while (i <= a.rows && isPlanned(a.row(i))) i++;
    while (j <= b.rows && isPlanned(b.row(j))) j++;
    if (i > a.rows && j > b.rows) return undefined;
    const left = i <= a.rows ? a.row(i) : undefined;
    const right = j <= b.rows ? b.row(j) : undefined;
    if (left === undefined || right === undefined || !isSame(left, right)) {
      return {
        ...(left === undefined ? {} : { first: describe(left) }),
        ...(right === undefined ? {} : { second: describe(right) }),
        same,
      };
    }
    i++;
    j++;
    same++;
  }
}

const isSame = (a: TraceRow, b: TraceRow): boolean =>
  a.at === b.at &&
  a.kind === b.kind &&
  a.node === b.node &&
  a.peer === b.peer &&
  a.label === b.label &&
  a.detail === b.detail;

const describe = (row: TraceRow): NonNullable<RunDifference['first']> => ({
  row: row.row,
  at: row.at,
  text: rowText(row),
});
