import type { Micros } from '../../base/time.ts';
import type { UndecidedCode } from '../../base/diagnostics/undecided.ts';
import type { Warning } from '../../base/diagnostics/warning.ts';
import type { ViolationIdentity } from '../../base/violation-identity.ts';
import type { Loss } from './loss.ts';
import type { Plot } from './plot.ts';

/**
 * The outcome of a check. `held`: it was evaluated and found no violation in this run. `violated`: it found a violation
 * and has a witness. `undecided`: it could not tell.
 */
export type Status = 'held' | 'violated' | 'undecided';

/**
 * An ordering constraint between two operations, given by their ids. Typical reasons are real-time order, reads-from,
 * overwriting and session order.
 */
export interface Edge {
  readonly before: number;
  readonly after: number;
  readonly reason: string;
}

/** The valid prefix of a history: the operations that completed before the first one that cannot be linearized. */
export interface ExplainedPrefix {
  /** The number of operations in the prefix that are known to have happened. */
  readonly operations: number;
  /** The ids of the last few of those operations, in a valid sequential order. */
  readonly order: readonly number[];
}

/** Refers to calls of programs. Only the run that explains a failure knows their source lines. */
export interface CallReference {
  /** The id of the request whose handler made the calls, and perhaps that of a successful request for comparison. */
  readonly operations?: readonly number[];
  /** The machines between which the calls ran. `from` can have the port of one connection: `api:33012`. `key` selects the writes of one key. */
  readonly link?: { readonly from: string; readonly to: string; readonly key?: string };
}

/** The evidence of a violation: a counterexample that is small enough to read. */
export interface Witness {
  /** A description of the violation, with the clients, values and times involved. */
  readonly sentence: string;
  /** The time of the first event that no valid behaviour explains. */
  readonly at: Micros;
  /** @internal For a limit on a rate, the start of the interval that exceeds it. */
  readonly since?: Micros;
  /** The ids of a set of operations that is sufficient to violate the property. */
  readonly operations: readonly number[];
  /** The ids of those operations that are known to have happened. The others may have happened. */
  readonly mandatory?: readonly number[];
  readonly edges?: readonly Edge[];
  /** The valid prefix of the history, if it is valid up to some operation. */
  readonly explained?: ExplainedPrefix;
  /** The ids of the relevant trace events. */
  readonly events?: readonly number[];
  readonly facts?: Readonly<Record<string, unknown>>;
  /**
   * For a default check, the names by which known findings refer to each of its problems in the run.
   * @internal
   */
  readonly problems?: readonly (readonly string[])[];
  /** For a default check, the sentences of its other new problems in the run. */
  readonly others?: readonly string[];
  /** For a default check, a sentence with the line that declares the problem intended. */
  readonly exception?: string;
  /** The lost operations, if the violation is that acknowledged operations were lost. */
  readonly lost?: Loss;
  readonly nodes?: readonly string[];
  /** Set if the violation is in the final state. `at` is then the end of the run, and the cause can be much earlier. */
  readonly isFinalState?: true;
  /**
   * Set if a longer run, in which the nodes had time to reconnect, has the violation too.
   * @internal
   */
  readonly isConfirmedLater?: true;
  /** Identifies the bug, as a route does. A search reports one finding per subject, whichever faults expose it. */
  readonly subject?: string;
  /** Identifies the violation of a built-in invariant, so that a search does not depend on `sentence`. */
  readonly violation?: ViolationIdentity;
  readonly source?: CallReference;
  /** For an exception, the lines of the user's code on its stack, the innermost first: `store.ts:12`. */
  readonly stack?: readonly string[];
}

/** A measured value and the threshold that a check compared it with. */
export interface Measurement {
  /** The name of the metric, such as `recovery time` or `requests within 200 ms`. */
  readonly metric: string;
  /** The measured value, or null if it has none: for example, the recovery time of a system that never recovered. */
  readonly value: number | null;
  /** The check holds if `value comparison threshold` is true. */
  readonly comparison: '<=' | '>=';
  /** Set if a value equal to the threshold is a violation, so that the comparison is `<` or `>`. */
  readonly exclusive?: true;
  readonly threshold: number;
  /** The unit of `value` and `threshold`: microseconds, a fraction from 0 to 1, or a count. */
  readonly unit: 'us' | 'ratio' | 'count';
  /** The length of the windows, in µs, if the SLO applies to each. `value` is then that of the worst window. */
  readonly window?: Micros;
  /** The latency limit in µs, if `value` is the share of the requests that met it. */
  readonly within?: Micros;
}

/** The time in which faults made requests miss an SLO. */
export interface Outage {
  /** The length of the longest one, in µs. */
  readonly lengthUs: Micros;
  /** `by itself`: it did not wait for the end of a fault. `never`: it lasts when the run ends. */
  readonly end: 'by itself' | 'with the fault' | 'never';
  /** The fraction of the requests in that time that missed the SLO. */
  readonly share: number;
  /** The number of such runs in 30 days that the error budget affords, at this load. */
  readonly perMonth: number;
  /** The longest outage that the scenario accepts, in µs. */
  readonly limitUs?: Micros;
}

/** The result of one check for one run. */
export interface Verdict {
  /** The title of the check. */
  readonly check: string;
  /** The stable id of the check. The engine sets it in a result, so a check need not. */
  readonly id?: string;
  readonly kind: 'always' | 'sometimes' | 'eventually' | 'history' | 'slo';
  /** What the check verifies, whatever its title: `latency` for `latency (users)`. The default is its id. */
  readonly type?: string;
  /** The component, endpoint, client group or machine to which the check is limited: `users` for `latency (users)`. */
  readonly scope?: string;
  readonly status: Status;
  /** A stable code for why the check is undecided, such as `unfinished-release`. */
  readonly reason?: UndecidedCode;
  readonly message: string;
  /** Set if the check is undecided because the run contained nothing for it to evaluate. */
  readonly unjudged?: true;
  /** Undecided only because these clients sent, or this component received, nothing that the check is about. Such a scope does not keep other scopes from deciding the check. */
  readonly irrelevant?: true;
  /** What Orrery could not simulate, if the verdict reports a gap in the simulation. */
  readonly gap?: string;
  /** For `unreachable`: the ports on which the program listens instead, and the error of a feature that is not simulated. */
  readonly setUp?: { readonly ports?: readonly number[]; readonly refusal?: string };
  readonly witness?: Witness;
  /** The measured value and its threshold, for checks that have one. */
  readonly measured?: Measurement;
  /** For an SLO that faults have made the run miss, their outage. */
  readonly outage?: Outage;
  /** The number of accepted requests or messages that were still waiting to be processed when the run ended. They are not lost. */
  readonly pending?: number;
  /** The reasons why that work may never be done. */
  readonly risks?: readonly Warning[];
  /** The components of a YAML design that the check evaluated. */
  readonly components?: readonly string[];
  /** The separate result for each client group or component, if the check covers several. */
  readonly scopes?: readonly (Verdict & { readonly scope: string })[];
  /** The number of steps that the checker's search took, if it searched. */
  readonly steps?: number;
  /**
   * Present only if the view has `wantsPlots`.
   * @internal
   */
  readonly plot?: Plot;
}

/** Repeats the run with these parameters changed. Returns its verdicts, or none if it aborts or is not allowed. */
export type Rerun = (params: Readonly<Record<string, unknown>>) => readonly Verdict[];
