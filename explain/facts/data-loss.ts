/** Describes data loss: an operation that was acknowledged to a client, and the event that lost it. */
import type { Micros } from '../../sim/base/time.ts';
import type { LossCause } from '../../sim/check/core/loss.ts';
import type { Verdict } from '../../sim/check/core/verdict.ts';
import type { Fault } from '../../sim/faults/core/fault.ts';
import type { Operation } from '../../sim/history/operation.ts';
import type { FaultOutcome, RunResult } from '../../sim/run/result.ts';
import { describeRequest } from '../base/operation-text.ts';
import { memoize } from '../base/memoize.ts';
import { readerOf } from './trace-reader.ts';

export interface Loss {
  readonly at: Micros;
  readonly node: string;
  /** A description of the loss, as a sentence without a full stop. */
  readonly text: string;
  /** The id of the fault that caused the loss. `text` mentions it. */
  readonly fault?: string;
  /** The trace row of the loss, or 0 if it was not recorded. */
  readonly row: number;
}

/** For each verdict that reports lost operations, returns the cause of the first loss, if it is known. */
export const lossesOf = memoize(
  (result: RunResult): ReadonlyMap<Verdict, Loss> =>
    new Map(
      result.verdicts.flatMap((verdict) => {
        const { operation = -1, by } = verdict.witness?.lost ?? {};
        const lost = result.operations[operation];
        return lost === undefined || by === undefined ? [] : [[verdict, lossOf(result, lost, by)] as const];
      }),
    ),
);

function lossOf(result: RunResult, lost: Operation, cause: LossCause): Loss {
  const { at, node } = cause;
  const among = `including ${describeRequest(lost)}`;
  if (cause.kind === 'failover') {
    const { was, became, isDiscard } = cause;
    const text = isDiscard
      ? `${node}, which is no longer ${was}, discards its unreplicated data, ${among}`
      : `${node} becomes ${became} (was ${was}) while it has unreplicated data, ${among}`;
    return { at, node, text, row: rowOf(result, isDiscard ? 'note' : 'phase', cause) };
  }
  const { successor } = cause;
  if (successor !== undefined && successor.at < at) {
    const text = `${successor.node} becomes ${successor.became} without the data that ${node} had not replicated to it, ${among}`;
    return { at: successor.at, node: successor.node, text, row: rowOf(result, 'phase', successor) };
  }
  // A wipe is both the crash and the disk fault.
  const [crash, ...others] = [...new Set(cause.faults)].flatMap(
    (id) => result.faults.find((fault) => fault.id === id) ?? [],
  );
  const named = crash === undefined ? `${node} crashes` : faultLine(crash);
  const kind = (result.schedule as readonly Fault[]).find(({ id }) => id === crash?.id)?.kind;
  const effect =
    successor === undefined
      ? `${node} loses ${lostDataText(kind, others)}`
      : `${successor.node} will take over without the data that ${node} had not replicated to it`;
  const text =
    cause.kind === 'removal'
      ? `${crash === undefined ? `After an event on ${node},` : `${named}:`} ${describeRequest(lost)} is no longer stored`
      : `${named}: ${effect}, ${among}`;
  return { at, node, text, row: rowOf(result, 'crash', cause), ...(crash === undefined ? {} : { fault: crash.id }) };
}

function lostDataText(crash: Fault['kind'] | undefined, diskFaults: readonly FaultOutcome[]): string {
  if (crash === 'destroy') return 'the data that it had not replicated';
  if (crash === 'wipe') return 'all the data on its disk';
  if (diskFaults.length === 0) return 'the data that it had not synced';
  return `the data that it had not persisted because of ${diskFaults.map(faultLine).join(' and ')}`;
}

function rowOf(
  { trace }: RunResult,
  kind: 'phase' | 'crash' | 'note',
  { at, node }: Pick<LossCause, 'at' | 'node'>,
): number {
  if (trace === undefined) return 0;
  const reader = readerOf(trace);
  for (let row = reader.firstAt(at); row > 0 && row <= reader.rows && trace.at[row - 1] === at; row++)
    if (reader.kind(row) === kind && reader.row(row).node === node) return row;
  return 0;
}

/** Returns the fault's description, prefixed with its id unless it already starts with it: `f1: partition …`. */
export const faultLine = ({ id, text }: FaultOutcome): string => (text.startsWith(id) ? text : `${id}: ${text}`);
