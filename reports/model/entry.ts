/** The input of every reporter: the result of a run, or the error that prevented it. */
import type { Remedies } from '../../sim/internal.ts';
import type { NecessityRow } from '../../sim/search/shrinking/necessity.ts';
import type { Repro } from '../../sim/run/repro.ts';
import type { RunResult } from '../../sim/run/result.ts';
import type { RegressionText } from '../base/regression-block.ts';
import type { RunSummary } from '../summary/summary-data.ts';
import type { RunWarning } from '../summary/warnings.ts';
import type { Contrast } from './contrast.ts';
import type { ReportStatus } from './report.ts';
import type { ReplayOutcome, ViolationChanges } from '../../sim/run/replay.ts';

/** The labels by which the suite index presents a scenario. */
interface ScenarioLabels {
  /**
   * The title of the scenario.
   * @defaultValue Its name.
   */
  readonly title?: string | undefined;
  /**
   * Search keywords, of which the first is the topic.
   * @defaultValue No tags.
   */
  readonly tags?: readonly string[] | undefined;
  /**
   * A key shared by the variants of one design, which the index shows side by side.
   * @defaultValue Derived from the scenario's name and seed.
   */
  readonly group?: string | undefined;
}

/** A completed run to report. */
export interface RunEntry extends ScenarioLabels {
  readonly result: RunResult;
  /** The shell command that reproduces the run. */
  readonly replayCommand: string;
  /** The wall-clock duration of the run, in milliseconds. */
  readonly elapsedMs?: number;
  /** The outcome of the run with each of its faults removed in turn, if that was computed. */
  readonly necessity?: readonly NecessityRow[];
  /** The regression test, if a search found the run. The Markdown report shows it. */
  readonly regression?: RegressionText;
  /** The repro. The Markdown report includes it, so that a reader needs no attachment. */
  readonly repro?: Repro;
  /** What the faults of a Compose project stand for under Docker. */
  readonly docker?: readonly string[];
  /** The path of the run's HTML report, relative to the index. */
  readonly page?: string;
  /** For an unexpected outcome, the same path relative to the current folder. */
  readonly pagePath?: string;
  /** The reason why the HTML report could not be written. It does not affect the status. */
  readonly reportError?: string;
  /** For a single passing run, its comparison with the scenario that it fixes. */
  readonly contrast?: Contrast;
  /** The changes of a failed YAML design under which its checks held, if `--remedies` searched for them. */
  readonly remedies?: Remedies;
  /** Describes how a repetition of the run differed from it. */
  readonly divergence?: string;
  /** If the run replays a repro, the result of their comparison, which decides the exit code. */
  readonly replay?: {
    readonly outcome: ReplayOutcome;
    readonly recordedDigest: string;
    /** The release that wrote the repro, if it is not this one and the digests differ. */
    readonly release?: string;
    /** For `another failure`, how the violated checks differ. */
    readonly checks?: ViolationChanges;
  };
  /** @internal Set if the run has passed the repro of another release, and is undecided until its neighbours are searched. */
  readonly needsNeighbours?: true;
  /**
   * The summary, if it was computed from more data than `result` retains.
   * @defaultValue `summariseRun(result)`
   */
  readonly summary?: RunSummary;
  /**
   * The warnings, if they were computed from more data than `result` retains.
   * @defaultValue `runWarnings(result)`
   */
  readonly warnings?: readonly RunWarning[];
}

/** A scenario that could not be run because of an error in it or in the simulator. It has no verdict. */
export interface BrokenEntry extends ScenarioLabels {
  readonly scenario: string;
  /** It is empty if the scenario could not be loaded. */
  readonly seed: string;
  /** The error message. */
  readonly error: string;
  /** Set if the run was still making progress at its wall-clock timeout. */
  readonly isSlow?: true;
  /**
   * The status to report.
   * @defaultValue `undecided` for a slow run, and otherwise `error`.
   */
  readonly status?: ReportStatus;
  readonly replayCommand: string;
  readonly elapsedMs?: number;
}

export type ReportEntry = RunEntry | BrokenEntry;

export const isBroken = (entry: ReportEntry): entry is BrokenEntry => 'error' in entry;

/** Returns the message of the error that has prevented or ended the run. */
export const errorOf = (entry: ReportEntry): string | undefined => (isBroken(entry) ? entry.error : entry.result.error);

/** Returns whether the run had the outcome that its scenario expects. */
export const isAsExpected = (entry: ReportEntry): boolean =>
  !isBroken(entry) &&
  entry.divergence === undefined &&
  entry.result.expectation.met &&
  entry.result.review?.failsStrict !== true;

export const nameOf = (entry: ReportEntry): string => (isBroken(entry) ? entry.scenario : entry.result.scenario);
export const seedOf = (entry: ReportEntry): string => (isBroken(entry) ? entry.seed : entry.result.seed);
