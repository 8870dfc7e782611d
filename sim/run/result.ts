/** The result of a run, as plain, versioned data. It is the only input of every report and of replay. */
import type { Warning, WarningReview } from '../base/diagnostics/warning.ts';
import type { LedgerRow, Staleness } from './audit.ts';
import type { SessionSummary } from './session-summary.ts';
import type { Micros } from '../base/time.ts';
import type { Verdict, Status } from '../check/core/verdict.ts';
import type { Operation } from '../history/operation.ts';
import type { ClientRecovery } from '../check/client-recovery.ts';
import type { ObservedPhase } from '../faults/inject/phase-coverage.ts';
import type { EngineStatistics } from '../kernel/engine.ts';
import type { UnsentRequests } from '../check/core/unsent-requests.ts';
import type { MetricsJson } from '../metrics/metrics.ts';
import type { OperationTally } from '../metrics/operation-tally.ts';
import type { CallLog } from '../trace/call-log.ts';
import type { ExerciseRecord } from '../trace/exercise-record.ts';
import type { RecordedRequest } from '../trace/service-requests.ts';
import type { TraceData } from '../trace/trace.ts';
import type { Freedom } from '../world/freedoms.ts';
import type { DeadConnection, Reconnect } from '../world/connections/dead-connections.ts';
import type { ChosenOrder } from '../world/directed/director.ts';
import type { ClockTurn } from '../world/nodes/node-clock.ts';
import type { PrintedLines } from '../world/recording/output.ts';
import type { StreamBackoff } from '../world/connections/stream-backoffs.ts';
import type { Traffic } from '../world/metrics/traffic.ts';
import type { OperationLimits } from '../world/clients/operation-limits.ts';
import type { RunComponent } from './components.ts';
import type { Evidence } from './evidence.ts';
import type { Lesson } from './scenario-labels.ts';
import type { Step } from './report-step.ts';
import type { ScenarioNeeds } from './scenario-needs.ts';
import type { RouteWarning } from '../check/core/default-checks.ts';
import type { ExperimentReport, ExperimentTask } from '../world/clients/experiment.ts';
import type { ExploredSequence, RequestSequence } from '../world/clients/request-sequence.ts';
import type { StateField } from '../trace/state-fields.ts';
import type { ActorWarning } from '../world/guards/actor-warning.ts';

/** The version of the result's schema. It is incremented when a field changes its meaning. */
export const RESULT_SCHEMA_VERSION = 1;

/** A scheduled fault and its effect on the run. */
export interface FaultOutcome {
  readonly id: string;
  /** A one-line description of the fault. */
  readonly text: string;
  /** The description with all node names, if `text` abbreviates them. */
  readonly whole?: string;
  /** The start. It is `NEVER` if the step of its `after` did not occur. */
  readonly at: Micros;
  /** The step that started a fault with `after`: `right after it sent “vote” to n3`. */
  readonly timing?: string;
  /** The end of the fault. It is absent if the fault is instantaneous or lasts until the end of the run. */
  readonly until?: Micros;
  /** Set if the fault never heals, and liveness is required nevertheless. */
  readonly stays?: true;
  /** The names of the nodes that the fault targets. */
  readonly nodes: readonly string[];
  /**
   * The number of deliveries, timers, reads and lifecycle events that the fault changed. 0 means that it had no effect.
   */
  readonly effects: number;
  /** Set if the scenario accepts that the fault has no effect. */
  readonly mayMiss?: true;
  /** Set by the command line if the leading violation is the same in a run without the faults that have this mark. */
  readonly unneeded?: true;
  /** The nodes on which the fault discarded writes that a program had not synced. Absent if there are none. */
  readonly lostWritesOn?: readonly string[];
  /** In a run with a trace, the rows that sent the listed messages which the fault delayed. */
  readonly lateSends?: readonly number[];
  /** The distinct roles and phases of the targets when the fault started and ended. */
  readonly struck?: readonly ObservedPhase[];
}

/** The message counts of a run. */
export interface NetworkTotals {
  readonly sent: number;
  readonly duplicated: number;
  readonly delivered: number;
  readonly dropped: number;
  readonly inFlight: number;
}

/** The result of a run: verdicts, operation history, metrics and digest. */
export interface RunResult extends Lesson {
  readonly schemaVersion: typeof RESULT_SCHEMA_VERSION;
  readonly version: string;
  readonly scenario: string;
  readonly question: string;
  /** The scenario's `needs`, if it declares any. */
  readonly needs?: ScenarioNeeds;
  readonly params: Readonly<Record<string, unknown>>;
  /** The names of the parameters that are durations, in µs. */
  readonly durations?: readonly string[];
  readonly seed: string;
  /** The request sequences that the load replayed, if the run is a schedule of a search that has explored. */
  readonly sequences?: readonly RequestSequence[];
  /** The experiment that the load performed, if the run proves a finding of one. */
  readonly experiment?: ExperimentTask;
  /** @internal The result of a survey or a batch of experiments. */
  readonly experimented?: ExperimentReport;
  /** @internal The sequences that the load has found, if the run only explored. */
  readonly explored?: readonly ExploredSequence[];
  /** Set if the seed has varied the timing of programs, as on a busy machine. */
  readonly hasVariedTiming?: true;
  /** Present if network latencies were fixed at their means. */
  readonly noise?: 'nominal';
  /** The limits on client operations, if any. */
  readonly limited?: OperationLimits;
  /** @internal Set if an operation that these limits skip may have had an effect. */
  readonly hasLeakedOperation?: true;
  /** The time from which liveness was required, in µs, if it is not the time at which the last fault healed. */
  readonly owedFrom?: Micros;
  /** The event order that a director chose, if there was one. */
  readonly order?: ChosenOrder;
  /** The fault schedule, in the format that `parseSchedule` reads. */
  readonly schedule: readonly unknown[];
  readonly faults: readonly FaultOutcome[];
  readonly healedAt?: Micros;
  /** @internal In a run with a violation, the stream that resumed last among those that waited at `healedAt`. */
  readonly backoff?: StreamBackoff;
  /** @internal The connections that a silent crash has ended. */
  readonly deadConnections?: readonly DeadConnection[];
  /** @internal The freedoms of the platform that a violated run has taken. */
  readonly freedoms?: readonly Freedom[];
  /** @internal The last close or reconnect of each WebSocket and event stream. */
  readonly reconnects?: readonly Reconnect[];
  /** @internal Set if a keep-alive probe or a time-out is due at this time, after the run, on a connection that is still open. */
  readonly connectionsDueAt?: Micros;
  /** The recovery time of each client group. Absent in a run without faults or clients. */
  readonly recovery?: readonly ClientRecovery[];
  /** Set if the scenario's faults were switched off. Its `expect` is then ignored: every check that applies must hold. */
  readonly baseline?: true;
  /** Checks that have no verdict because they do not apply to a run without faults, to a storm or to faults at these times or, if `idle`, because their component took no traffic. `unmet` marks a program's `sometimes` assertion that was never true. `unobserved` is the reason why a check of an exercise had nothing to evaluate. Absent if there are none. */
  readonly notApplicable?: readonly {
    readonly check: string;
    readonly id: string;
    readonly idle?: boolean;
    readonly unmet?: true;
    readonly unobserved?: string;
  }[];
  /** `violated` if any check is violated, otherwise `undecided` if any is undecided, otherwise `held`. */
  readonly status: Status;
  /** The message of the actor's exception that has ended the run. Only reports and `replay` have such a result: `run` throws. */
  readonly error?: string;
  readonly verdicts: readonly Verdict[];
  readonly expectation: {
    readonly text: string;
    readonly met: boolean;
    readonly why: string;
    /** The checks that are expected to be violated, the main one first. It is empty if all are expected to hold. */
    readonly checks?: readonly string[];
    /** The further checks that may be violated, if there are any. */
    readonly allowed?: readonly string[];
  };
  readonly nodes: readonly {
    readonly id: string;
    readonly role: string;
    readonly zone: string;
    readonly region: string;
    readonly phase: string;
    readonly status: string;
    /** The name of the service, such as `db`, to which the machine belongs. `role` is then the product. */
    readonly service?: string;
    /** Set for a node of `asyncNodes`. */
    readonly isAsync?: true;
    /** The node's resources at the end of the run, such as open connections and files, if its actor reports them. */
    readonly inventory?: Readonly<Record<string, readonly string[]>>;
    /** The changes of the node's clock, if the run was recorded and the clock ever differed from true time. */
    readonly clock?: readonly ClockTurn[];
  }[];
  /** The components and client groups, each with its type, instances and endpoints. Absent in results stored before 0.4.0. */
  readonly components?: readonly RunComponent[];
  /** The distinct roles and phases that nodes had when any fault started or ended, and at the end of the run. */
  readonly phases?: readonly ObservedPhase[];
  /** The history. It is empty if a run with `history: 'auto'` has dropped it. */
  readonly operations: readonly Operation[];
  /** The totals of each node's operations. Present only if the run has dropped its history. */
  readonly tallies?: readonly OperationTally[];
  /**
   * The operations that witnesses name, and all failed ones that started before `failuresUntil`. Present only if the run has dropped its
   * history.
   */
  readonly excerpt?: { readonly operations: readonly Operation[]; readonly failuresUntil: Micros };
  /**
   * The requests that were due but never sent, because their client was still waiting during an outage. Absent if there
   * are none.
   */
  readonly neverBegun?: readonly UnsentRequests[];
  /** The run's inputs other than the scenario's code, each with its version or digest. Absent if there are none. */
  readonly uses?: Readonly<Record<string, string>>;
  /** The output that the nodes' programs printed. Absent if there is none. */
  readonly output?: PrintedLines;
  /**
   * The commands and queries that services handled, in the order of their start, and the number that were dropped to bound
   * the size. Absent unless the run was recorded and had some.
   */
  readonly serviceRequests?: { readonly requests: readonly RecordedRequest[]; readonly omitted: number };
  /** The operations that each load generator with sessions reached. */
  readonly sessions?: readonly SessionSummary[];
  /** @internal The choices and events of an exercise. */
  readonly exercise?: ExerciseRecord;
  /** The steps that explain a violation. The command line adds them from a recorded run; otherwise use `stepsOf`. */
  readonly steps?: readonly Step[];
  /** The violated check with which reports lead. The command line sets it in the report of a search's finding. */
  readonly leadingCheck?: string;
  /** The events that explain the violation in a run of programs. The command line adds them. */
  readonly evidence?: Evidence;
  /** The calls and exits of programs, with their causes and source lines. The command line adds it to a run that has failed. */
  readonly callLog?: CallLog;
  readonly metrics: MetricsJson;
  readonly network: NetworkTotals;
  readonly engine: EngineStatistics;
  /** The traffic counts per link, if they were enabled. */
  readonly traffic?: Traffic;
  readonly trace?: TraceData;
  readonly digest: string;
  /** What became of the writes, messages and effects that acknowledged requests owe, by component. */
  readonly ledger?: readonly LedgerRow[];
  /** The stale reads and lagging replicas of a design. Absent if there are none. */
  readonly staleness?: readonly Staleness[];
  /** The timeouts and failover times that a violated design leaves at their defaults, and that wait for a component with a fault. */
  readonly defaults?: readonly string[];
  /** All warnings of the run, after `--strict` and the accepted ones. The command line adds it. */
  readonly review?: WarningReview;
  /** The advice, and the violations and gaps that the project accepts. Each has a stable `code`. */
  readonly diagnostics: readonly Warning[];
  /** The accepted mistakes and gaps in the code of actors. Absent if there are none. */
  readonly actorWarnings?: readonly ActorWarning[];
  /** @internal The values that the digest has read from the final state. Only a test of determinism asks for them. */
  readonly finalFields?: readonly StateField[];
  /** The problems of routes that orrery.known.yaml accepts, one per kind and route. */
  readonly routeWarnings?: readonly RouteWarning[];
}
