import type { Warning, WarningPolicy } from '../../sim/base/diagnostics/warning.ts';
import type { Divergence } from '../../sim/search/trials/determinism.ts';
import type { Finding, SearchSummary } from '../../sim/search/results/summary.ts';
import type { StepRow } from '../model/report.ts';

/** A fault search to report. */
export interface SearchEntry {
  readonly summary: SearchSummary;
  /** The findings, in the same order as in the summary. */
  readonly findings: readonly FindingEntry[];
  /**
   * The entries of `summary.experiments.warnings`.
   * @defaultValue `[]`
   */
  readonly warnings?: readonly FindingEntry[];
  /**
   * The warnings about the scenario and its set-up, which the summary does not keep.
   * @defaultValue `[]`
   */
  readonly notices?: readonly Warning[];
  /**
   * The accepted warnings, and whether the others fail the search.
   * @defaultValue Warnings are listed, and fail nothing.
   */
  readonly policy?: WarningPolicy;
  /** The command that repeats the example of each of `summary.coverage.workWarnings`. */
  readonly warningCommands?: readonly string[];
  /**
   * Whether the scenario is a Compose file, which determines where a setting goes.
   * @defaultValue `false`
   */
  readonly isCompose?: boolean;
  /** @internal Whether a test shows the report, so that its advice cannot use flags. */
  readonly isForTest?: boolean | undefined;
  /** @internal Whether the search was merged from files. No opening line has its seed then, so each finding shows its own. */
  readonly isMerged?: boolean | undefined;
  /** @internal The texts of the files in `summary.coverage.files`, as far as a report may show them. */
  readonly sources?: Readonly<Record<string, string>>;
  /** How much of the planned search ran. Absent if that is unknown. */
  readonly extent?: SearchExtent;
  /** The parameters that differ from their defaults, as the user typed them. */
  readonly changed?: Readonly<Record<string, string>>;
  /**
   * The number of failures that were not analysed because the search was stopped.
   * @defaultValue `0`
   */
  readonly unexamined?: number;
  /** The number of runs that were repeated in a fresh worker to check determinism, and those that diverged. */
  readonly determinism?: {
    readonly checked: number;
    readonly diverged: readonly { readonly index: number; readonly divergence: Divergence }[];
  };
}

export interface SearchExtent {
  /** The number of planned schedules. Absent if the search was limited only by time. */
  readonly planned?: number;
  readonly interrupted: boolean;
  /** The number of shards that are included. `of` is the total. */
  readonly shards: number;
  readonly of: number;
}

export interface FindingEntry {
  readonly finding: Finding;
  /** The shell command that replays the failure. */
  readonly replayCommand: string;
  /** The command that searches around the repro, and fails until the bug is fixed. */
  readonly retestCommand?: string | undefined;
  /** For a YAML design, the command that tries changes under the faults of the finding. */
  readonly remediesCommand?: string | undefined;
  /** The command that repeats each of the finding's `triggers`. */
  readonly triggerCommands?: readonly string[];
  /** Set if the replays for its report differed from each other. */
  readonly hasDiverged?: boolean;
  /** The number of simulations that its report took. */
  readonly runs?: number;
  /** @internal */
  readonly runsByPurpose?: NonNullable<SearchSummary['runsByPurpose']>;
  /** Whether the scenario is a YAML design, so that a regression test is shown in YAML. */
  readonly isDesign?: boolean;
  /** Whether the scenario is a Compose file, so that the regression test is a fault file. */
  readonly isCompose?: boolean;
  /** @internal Whether the scenario is one for which `--tolerances` works. */
  readonly canMeasureTolerances?: boolean;
  /** The steps that led to the violation. Programs have `evidence` instead. */
  readonly steps?: readonly StepRow[];
  /** The offending rows and the related requests to services, as printable lines with their labels. */
  readonly evidence?: readonly (readonly [label: string, text: string])[];
  /** The URL of the finding's HTML report, relative to this report. */
  readonly page?: string;
  /** The path of the finding's HTML report, relative to the working directory. */
  readonly pagePath?: string;
}
