/** Audits observe a run as checks do, but have no verdict. They add warnings and a ledger to its result. */
import type { RunView } from '../check/core/check.ts';
import type { Verdict } from '../check/core/verdict.ts';

/** What acknowledged requests owe to one component, and what became of it. The six states add up to `acknowledged`. */
export interface LedgerRow {
  readonly component: string;
  readonly unit: 'writes' | 'messages' | 'effects';
  readonly acknowledged: number;
  /** Done exactly once. */
  readonly done: number;
  /** Done several times. */
  readonly repeated: number;
  /** Held in a dead-letter queue. */
  readonly deadLettered: number;
  /** Still on its way. */
  readonly pending: number;
  /** Pending, done or lost: a component that could hold it is down at the end of the run. */
  readonly unknown: number;
  readonly lost: number;
  /** The number lost for each cause, largest first. */
  readonly losses: readonly { readonly cause: string; readonly count: number }[];
  /** The optional calls on the way to the component that failed. They owe nothing, so `acknowledged` omits them. */
  readonly optionalLost: number;
}

export interface AuditFindings {
  readonly warnings?: readonly string[];
  readonly ledger?: readonly LedgerRow[];
}

/** An observer of a run that adds findings to its result. */
export interface Audit {
  /** Set if it records metrics. Checks can read those, so a search runs it too. */
  readonly recordsMetrics?: true;
  /** Called before the run. The returned function is called after it, with the verdicts of the checks. */
  begin(view: RunView): (verdicts: readonly Verdict[]) => AuditFindings;
}
