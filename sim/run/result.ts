/** What a run leaves behind: plain, versioned data. Every report, the replay and the page read this and nothing else. */
import type { Micros } from '../base/time.ts';
import type { Verdict, Status } from '../check/core/verdict.ts';
import type { Operation } from '../history/operation.ts';
import type { ClientRecovery } from '../check/client-recovery.ts';
import type { Sighting } from '../faults/inject/phase-coverage.ts';
import type { EngineStatistics } from '../kernel/engine.ts';
import type { NeverBegun } from '../check/core/unsent-requests.ts';
import type { MetricsJson } from '../metrics/metrics.ts';
import type { TraceData } from '../trace/trace.ts';
import type { ChosenOrder } from '../world/director.ts';
import type { ClockTurn } from '../world/node-clock.ts';
import type { PrintedLines } from '../world/output.ts';
import type { Traffic } from '../world/traffic.ts';
import type { OperationLimits } from '../world/operation-limits.ts';

/** Bumped when a field changes its meaning. */
export const RESULT_SCHEMA_VERSION = 1;

export interface FaultOutcome {
  readonly id: string;
  /** One line for people. */
  readonly text: string;
  /** The same with all names, where that line has only a few of them. */
  readonly whole?: string;
  readonly at: Micros;
  /** Absent when it lasts to the end of the run or has no length. */
  readonly until?: Micros;
  /** Names of the nodes that it aims at. */
  readonly nodes: readonly string[];
  /** Deliveries, timers, reads and lifecycles that it changed. 0: the planned fault had no effect. */
  readonly effects: number;
  /** What its targets were doing when it began and when it ended, each once. */
  readonly struck?: readonly Sighting[];
}

export interface NetworkTotals {
  readonly sent: number;
  readonly duplicated: number;
  readonly delivered: number;
  readonly dropped: number;
  readonly inFlight: number;
}

export interface RunResult {
  readonly schemaVersion: typeof RESULT_SCHEMA_VERSION;
  readonly version: string;
  readonly scenario: string;
  readonly question: string;
  readonly params: Readonly<Record<string, unknown>>;
  /** Names of the parameters that are durations, in µs. */
  readonly durations?: readonly string[];
  readonly seed: string;
  /** Present when the seed became draws as in version 0.1.0. */
  readonly streams?: 1;
  /** Present when latencies were at their nominal values. */
  readonly noise?: 'nominal';
  /** Present when operations were withheld from clients: which they could begin. */
  readonly limited?: OperationLimits;
  /** Present when progress was owed from another instant on than that at which the last fault had healed, µs. */
  readonly owedFrom?: Micros;
  /** Present when a director decided what happened next: how it decided. */
  readonly order?: ChosenOrder;
  /** The schedule that ran, as `parseSchedule` reads it. */
  readonly schedule: readonly unknown[];
  readonly faults: readonly FaultOutcome[];
  readonly healedAt?: Micros;
  /** The recovery time of each client group. Absent in a run without faults or clients. */
  readonly recovery?: readonly ClientRecovery[];
  /** Set if the scenario's faults were switched off. Its `expect` is then ignored: every check that applies must hold. */
  readonly baseline?: true;
  /** Checks that have no verdict because they do not apply to a run without faults. Absent if there are none. */
  readonly notApplicable?: readonly { readonly check: string; readonly id: string }[];
  /** violated if any check is; else undecided if any is; else held. */
  readonly status: Status;
  readonly verdicts: readonly Verdict[];
  readonly expectation: {
    readonly text: string;
    readonly met: boolean;
    readonly why: string;
    /** Names of the checks that are to be violated, what the scenario demonstrates first; none when all are to hold. */
    readonly checks?: readonly string[];
  };
  readonly nodes: readonly {
    readonly id: string;
    readonly role: string;
    readonly zone: string;
    readonly region: string;
    readonly phase: string;
    readonly status: string;
    /** What it has at the end of the run, when its actor tells: open connections, files. */
    readonly inventory?: Readonly<Record<string, readonly string[]>>;
    /** How its clock went, when the run was recorded and the clock did not show true time throughout. */
    readonly clock?: readonly ClockTurn[];
  }[];
  /** What nodes were doing whenever a fault began or ended, and at the end of the run: each role and phase once. */
  readonly phases?: readonly Sighting[];
  readonly operations: readonly Operation[];
  /** Requests that were due and never begun, because their client still waited in an outage; absent when there are none. */
  readonly neverBegun?: readonly NeverBegun[];
  /** What it depends on beside the scenario's code, by name, each with its version or digest; absent when there is nothing. */
  readonly uses?: Readonly<Record<string, string>>;
  /** What the nodes' programs have printed; absent when none has. */
  readonly output?: PrintedLines;
  readonly metrics: MetricsJson;
  readonly network: NetworkTotals;
  readonly engine: EngineStatistics;
  /** Present when it was counted. */
  readonly traffic?: Traffic;
  readonly trace?: TraceData;
  readonly digest: string;
  /** What a careful reader should know before trusting the verdicts: failures that nobody handled, checks that could not be made. */
  readonly warnings: readonly string[];
}
