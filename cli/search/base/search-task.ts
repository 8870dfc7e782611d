/** The messages between the main thread and the search workers. They are plain data, so that they can cross threads. */
import type {
  Finding,
  OrderRules,
  OrderSummary,
  Repro,
  ReproSource,
  RunResult,
  SearchOutcome,
  SearchStrategy,
} from '../../../sim/index.ts';
import type { Input } from '../../../programs/setup/inputs.ts';
import type { FirstRun } from '../../compose/next-step.ts';
import type { ExperimentOutcome, ExperimentRequest } from '../../../sim/search/results/experiment-log.ts';
import { identityOf, type FindingIdentity, type KnownSummary } from '../../../sim/search/known/known-finding.ts';
import type { TriagedOutcome } from '../../../sim/search/known/triage.ts';
import type { Investigated } from '../../../sim/search/results/investigate.ts';
import type { InvestigationRequest } from '../../../sim/search/tasks.ts';
import type { BisectionRequest, TimingFailure } from '../../../sim/search/results/timing-failure.ts';
import type { AimRequest } from '../../../sim/search/results/aimed-timing.ts';
import type { SearchTiming, Stress } from '../../../sim/search/strategies/stressed-timing.ts';
import type { RunCounts } from '../../../sim/search/trials/run-counter.ts';
import type { StrategyChoice } from '../../../harness/pages/file-names.ts';
import type { LoadedScenario } from '../../../harness/load/loaded-scenario.ts';
import type { RequestSequence } from '../../../sim/world/clients/request-sequence.ts';
import type { KeptFinding } from '../../../harness/search/result-files.ts';
import type { ReportTarget } from '../../../harness/search/finding-report.ts';
import type { Observed } from '../../../harness/search/run-observer.ts';

/** A fault schedule, in the format that `parseSchedule` reads. */
export type ScheduleJson = SearchOutcome['schedule'];

/** The settings shared by all tasks of a search. */
export interface SearchSetting {
  /** The name of the scenario. */
  readonly scenario: string;
  /** The bundle and path of the user's file. It is absent for a bundled scenario. */
  readonly source?: { readonly bundle: string; readonly file: string };
  /**
   * The folder that error locations are relative to.
   * @defaultValue The working directory.
   */
  readonly base?: string;
  readonly seed: string;
  readonly params: Readonly<Record<string, unknown>>;
  /** The names of one or more profiles, which take turns (see MixedSearch). */
  readonly profiles: readonly string[];
  readonly strategy: SearchStrategy;
  /** The repros around which to search. */
  readonly repros?: readonly Repro[] | undefined;
  /** Whether every outcome needs its digest. Hashing takes time, so by default only a sample has one. */
  readonly needsDigests?: boolean | undefined;
  /** The request sequences of which each schedule replays some. */
  readonly sequences?: readonly RequestSequence[] | undefined;
  /** The scenario's known findings. */
  readonly known?: readonly FindingIdentity[] | undefined;
  /** A shared integer that holds the stop level (see Stop). */
  readonly stop: SharedArrayBuffer;
}

/** Returns the settings of a scenario's workers. Those of a fault search are in `fields`. */
export const settingOf = (
  { scenario, bundle, file }: LoadedScenario,
  fields: Pick<SearchSetting, 'seed' | 'params'> & Partial<SearchSetting>,
): SearchSetting => ({
  scenario: scenario.name,
  ...(bundle !== undefined && file !== undefined && { source: { bundle, file } }),
  profiles: [],
  strategy: 'random',
  stop: new SharedArrayBuffer(4),
  ...fields,
});

/** Returns the setting for known findings. It omits their reasons, which do not affect any run. */
export const knownSetting = (known: KnownSummary | undefined): Pick<SearchSetting, 'known'> =>
  known?.entries.length ? { known: known.entries.map(identityOf) } : {};

/** The stop levels of a search. Each level includes the lower ones. */
export const Stop = {
  nothing: 0,
  /** No new schedule starts, but failures already found are still shrunk. */
  schedules: 1,
  everything: 2,
} as const;

export type SearchTask =
  /** Runs these schedules in order, or fewer if the search stops or has no more. */
  | ({ readonly kind: 'schedules' } & Batch)
  | ({ readonly kind: 'investigate' } & InvestigationRequest)
  | ({ readonly kind: 'bisect'; readonly timing: Stress } & BisectionRequest)
  | ({ readonly kind: 'aim'; readonly timing: Stress } & AimRequest)
  /** Finds the nodes that read their wall clock. */
  | { readonly kind: 'wall readers' }
  /** Runs this schedule with tracing. Its faults are generated unless they are given. */
  | { readonly kind: 'record'; readonly index: number; readonly schedule?: ScheduleJson | undefined }
  | { readonly kind: 'experiment'; readonly request: ExperimentRequest }
  /** Runs the scenario without faults. `time` is the search's time limit, in milliseconds. */
  | { readonly kind: 'baseline'; readonly time: number }
  /** Only builds the scenario's world. */
  | { readonly kind: 'build' }
  /** Forgets the scenario, so that the next task can belong to another search. */
  | { readonly kind: 'reset' }
  | ({ readonly kind: 'report' } & ReportRequest)
  | ({ readonly kind: 'orders' } & OrderRequest);

export interface Reset {
  /** False if the scenario has changed the thread. */
  readonly isReusable: boolean;
}

/** A request to write the report of a finding. */
export interface ReportRequest {
  readonly finding: KeptFinding;
  readonly where: Omit<ReportTarget, 'one'>;
  readonly source: Omit<LoadedScenario, 'scenario'>;
}

export interface Batch {
  readonly indices: readonly number[];
  /** Whether this reruns schedules whose results were lost. If so, the stop flag is ignored. */
  readonly again?: boolean;
  /** Replaces the scenario's assumptions in a measurement of tolerances. */
  readonly timing?: SearchTiming | undefined;
  /** Set if the search ends at its first failure, so that the rest of the batch need not run. */
  readonly bail?: { readonly secondary: readonly string[] } | undefined;
}

export type BatchOptions = Pick<Batch, 'timing' | 'bail'>;

/** `failure` is absent if it has not occurred again. */
export interface Bisected {
  readonly failure: TimingFailure | undefined;
}

export interface WallReaders {
  readonly nodes: readonly string[];
}

/** News from an investigation in progress. */
export interface InvestigationNote {
  /** The smallest example so far. */
  readonly best?: Finding;
  /** The number of runs so far. */
  readonly runs?: number;
}

export interface InvestigationListener {
  /** Whether the failure is reported before it is shrunk. */
  readonly isReported: boolean;
  readonly note: (note: InvestigationNote) => void;
}

export interface Schedules extends Observed {
  readonly outcomes: readonly TriagedOutcome[];
  /** The wall-clock time, in milliseconds. */
  readonly took: number;
}

export interface Investigation extends Observed, Investigated {
  /** False if the search stopped before the investigation started. One without shrinking always starts. */
  readonly begun: boolean;
}

/** The result of one run of the experiments. */
export interface Experimented extends Observed {
  readonly outcome: ExperimentOutcome;
}

/** A request to run a whole order search. The profiles and the strategy in the settings are ignored. */
export interface OrderRequest {
  readonly strategy: StrategyChoice;
  readonly rules: OrderRules;
  /** Faults that replace the scenario's own, in the form that `parseSchedule` reads. */
  readonly faults?: readonly unknown[];
  /** Whether to evaluate liveness checks too. */
  readonly liveness: boolean;
  readonly minimiseRuns: number;
  readonly bail: boolean;
  /** ORDER_COUNTERS shared doubles for progress output: runs, virtual time in µs, and violated checks. */
  readonly counters: SharedArrayBuffer;
  readonly keep: OrderReproTarget;
}

/** The location where the worker writes each finding's repro as soon as it is found. */
export interface OrderReproTarget {
  /** The path of a repro, without its number and extension. */
  readonly path: string;
  /** The scenario's source, as stored in a repro. */
  readonly source: ReproSource;
}

export const ORDER_COUNTERS = 3;

export interface OrderResult {
  readonly summary: OrderSummary;
  /** The total virtual time of all runs except those for shrinking, in µs. */
  readonly virtualTime: number;
  readonly events: number;
}

/** A traced run, or the error that it threw, with its faults and the simulations that it took. */
export type Recording = { readonly schedule: ScheduleJson; readonly runs?: RunCounts } & (
  | {
      readonly result: RunResult;
      /** The host APIs that the scenario's programs accessed. */
      readonly reached: readonly string[];
    }
  | { readonly error: string }
);

/** Returned instead of any result if the scenario or the settings are invalid in this worker. */
export interface WorkerError {
  readonly refused: string;
  /** Set if the reason is that two runs differ. */
  readonly diverged?: true;
}

/** The outcome of a run without faults. `run` is absent if it ended with an error. */
export type Baseline = Observed & {
  readonly run?: FirstRun;
  readonly inputs?: readonly Input[];
  /** Whether the time limit has ended the exploration early. */
  readonly isCutShort?: boolean;
};
