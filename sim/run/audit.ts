/** Audits observe a run as checks do, but have no verdict. They add warnings and a ledger to its result. */
import type { Micros } from '../base/time.ts';
import type { Warning } from '../base/diagnostics/warning.ts';
import type { RunView } from '../check/core/check.ts';
import type { Verdict } from '../check/core/verdict.ts';
import type { Sample } from '../check/core/service-level.ts';
import type { RequestClass } from '../history/request-classes.ts';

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

/** A period in which new work arrived and none was done. */
export interface Stall {
  readonly from: Micros;
  /** It is `Infinity` if nothing was done until the end of the run. */
  readonly until: Micros;
  /** The amount of new work. */
  readonly waiting: number;
}

/** One class of the work that a client group's successful requests owe after their responses. */
export interface WorkProgress {
  readonly client: string;
  readonly of: RequestClass;
  stalls(): readonly Stall[];
  /** Returns the length of the longest stall, up to the end of the run. */
  longestStall(): Micros;
  /** Counts the work that was done in a period as `ok`, and the excess of new work as `failed`. */
  between(from: Micros, to: Micros): Sample;
}

/** The stale `reads` of a client group, or the `writes` that a replica lacks at the end of the run. */
export interface Staleness {
  readonly subject: string;
  readonly unit: 'reads' | 'writes';
  readonly count: number;
  readonly of: number;
  /** The longest time by which a read was out of date. */
  readonly longestUs?: Micros;
}

export interface AuditFindings {
  /** @internal */
  readonly staleness?: readonly Staleness[];
  /** @internal See `RunResult.defaults`. */
  readonly defaults?: readonly string[];
  /** A weak-point scan reads it. It is not part of the result. */
  readonly progress?: () => readonly WorkProgress[];
  /** A string is a warning with the code `custom`. */
  readonly warnings?: readonly (Warning | string)[];
  readonly ledger?: readonly LedgerRow[];
}

/** An observer of a run that adds findings to its result. */
export interface Audit {
  /** Set if it records metrics. Checks can read those, so a search runs it too. */
  readonly recordsMetrics?: true;
  /**
   * Set if it finds lost or repeated work, which a search reports too. It must not read the times of faults before the end.
   * @internal
   */
  readonly followsWork?: true;
  /** Called before the run. The returned function is called after it, with the verdicts of the checks. */
  begin(view: RunView): (verdicts: readonly Verdict[]) => AuditFindings;
}

export const runsInSearch = ({ recordsMetrics, followsWork }: Audit): boolean => recordsMetrics ?? followsWork ?? false;
