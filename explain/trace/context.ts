/** The facts about a run from which all of its steps are built. */
import type { Micros } from '../../sim/base/time.ts';
import type { Verdict } from '../../sim/check/core/verdict.ts';
import type { Operation } from '../../sim/history/operation.ts';
import type { Step } from '../../sim/run/report-step.ts';
import type { RunResult } from '../../sim/run/result.ts';
import type { Freedom } from '../../sim/world/freedoms.ts';
import type { Loss } from '../facts/data-loss.ts';
import type { TraceReader } from '../facts/trace-reader.ts';

/** A step before it has its place. */
export interface Draft extends Omit<Step, 'number'> {
  /** The significance of an operation. It follows `text` and the operation's quorum. */
  readonly consequence?: string;
  /** The check's message, which follows the consequence. */
  readonly reason?: string;
}

export interface StepContext {
  readonly result: RunResult;
  readonly reader: TraceReader | undefined;
  /** The time of the failure, or the end of the run. */
  readonly until: Micros;
  readonly verdict: Verdict | undefined;
  /** For data loss, the acknowledged operation. `loss` is the cause. */
  readonly acknowledged: Operation | undefined;
  readonly loss: Loss | undefined;
  /** The point of no return, if one was found. */
  readonly decisiveAt: Micros | undefined;
  /** A freedom of the platform that the failure needs. */
  readonly freedom?: Freedom | undefined;
}

/** Returns the last row at time `at` on one of these nodes, or on any node if none is given. Returns 0 if there is none. */
export function rowOn(reader: TraceReader | undefined, at: Micros, nodes: readonly string[]): number {
  if (reader === undefined) return 0;
  let found = 0;
  for (let row = reader.firstAt(at); row > 0 && row <= reader.rows && reader.row(row).at === at; row++) {
    const { node, kind } = reader.row(row);
    if (nodes.length === 0 ? node !== '' && !kind.startsWith('fault') : nodes.includes(node)) found = row;
  }
  return found;
}
