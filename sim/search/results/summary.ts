/** The result of a search, as plain, versioned data. The summaries of shards can be merged. */
import { ConfigError } from '../../base/errors.ts';
import { canonicalJson } from '../../base/values/json.ts';
import type { ViolationIdentity } from '../../base/violation-identity.ts';
import type { Outage } from '../../check/core/verdict.ts';
import type { Aftermath } from '../../run/aftermath.ts';
import type { Repro } from '../../run/repro.ts';
import type { Oracle, Suspect, UntestedSubject } from '../../world/clients/experiment.ts';
import {
  finalCoverage,
  mergeCoverage,
  neverFired,
  unexercised,
  type Coverage,
  type FaultReach,
  type UnexercisedCell,
} from '../coverage/coverage.ts';
import {
  addOccurrences,
  distinctIdentities,
  haveSameEntries,
  identityKey,
  type FindingIdentity,
  type KnownSummary,
} from '../known/known-finding.ts';
import { compareFindings, compareSeverity } from './groups.ts';
import type { Inevitability } from './inevitability.ts';
import type { Minimised } from '../shrinking/minimise.ts';
import type { TimingNeed } from '../shrinking/least-timing.ts';
import type { NecessityRow } from '../shrinking/necessity.ts';
import type { SearchRestrictions } from '../strategies/restrictions.ts';
import type { SearchStrategy } from '../strategies/strategy.ts';
import type { RegressionTest } from '../shrinking/regression.ts';
import type { FaultTarget } from '../trials/fault-places.ts';
import { addCounts, SCHEDULE_PURPOSES, totalOf, type RunCounts } from '../trials/run-counter.ts';
import type { Trial } from '../trials/trial.ts';
import type { Tolerances } from './tolerance.ts';

/** The version of the summary's schema. It is incremented when a field changes its meaning. */
export const SEARCH_SCHEMA_VERSION = 1;

type Schedule = readonly Readonly<Record<string, unknown>>[];

/** The size of a set of faults. Fewer faults are milder, then a shorter total duration, then fewer nodes. */
export interface FaultSeverity {
  readonly faults: number;
  /** The sum of their durations, in µs. A fault that never heals lasts until the end of the run. */
  readonly durationUs: number;
  /** The number of nodes that they affect. */
  readonly nodes: number;
}

/** Where the faults of a failure are. Files from before release 0.7.0 lack these fields. */
export interface FaultPlaces {
  /** The faults without their times and instance numbers: `crash on db`. */
  readonly patterns?: readonly string[];
  /** The components that they affect, each with the family of its fault. */
  readonly targets?: readonly FaultTarget[];
}

/** The mildest faults of some kinds that were found to violate an SLO. With `seed`, they repeat the violation. */
export interface Trigger extends FaultPlaces {
  /** The name of the violated check. */
  readonly property: string;
  /** The generated fault kinds, each with a component that it affects: `crash on web`. */
  readonly causes: readonly string[];
  readonly seed: string;
  readonly schedule: Schedule;
  /** A one-line description of each fault of `schedule`. */
  readonly texts: readonly string[];
  readonly severity: FaultSeverity;
}

/** A violation with one of its triggers, represented by its smallest example. */
export interface Finding extends FaultPlaces {
  /** The name of the violated check. */
  readonly property: string;
  /** The kind of violation, if the check distinguishes kinds. */
  readonly way?: string;
  /** The kind of violation as fields. Absent in files of 0.5.0, and if the failure could not be rerun. */
  readonly violation?: ViolationIdentity;
  /** The class by which reports order failures. Absent for experiments, and in files from before release 0.7.0. */
  readonly impact?: 'safety' | 'outage' | 'slo';
  /** Set if the check is about the time after the faults, and one of the repro's faults never heals. */
  readonly neverHeals?: true;
  /** The defaults of a design on which the failure can depend. See `RunResult.defaults`. */
  readonly defaults?: readonly string[];
  /** The skew, drift, pause or delay that the repro needs. Absent if it needs none, or if that was not tested. */
  readonly timing?: readonly TimingNeed[];
  /** The other checks that the repro violates. Absent if there are none. */
  readonly alsoViolates?: readonly Pick<Finding, 'property' | 'way' | 'message'>[];
  /** A key that is equal for duplicates of the same failure. */
  readonly signature: string;
  /** A one-sentence description of the violation in the shrunk run. */
  readonly message: string;
  /** The time of the violation, in µs. Absent if the run ended with an error. */
  readonly at?: number;
  /**
   * Set if an experiment has found it: its kind, its cause and route, and the positions of its batch and of the difference
   * in that batch. It has no schedule, so `count` and `index` are 0.
   */
  readonly experiment?: {
    readonly oracle: Oracle;
    readonly cause: string;
    readonly route: string;
    readonly batch: number;
    readonly suspect: number;
    /** The class of the bug, such as `lost update`. Files of 0.5.0 lack it. */
    readonly diagnosis?: string;
    /** The other routes in which the same code causes a difference. */
    readonly otherRoutes?: readonly string[];
    /** If a known finding has the same cause, the differing data that it does not accept. */
    readonly newData?: readonly string[];
  };
  /**
   * The number of schedules with this failure. If it needs no fault, that includes all later schedules with the same
   * violation, although some of them may need their faults.
   */
  readonly count: number;
  /** The index of the schedule that the example comes from. `seed` is the seed of that run. */
  readonly index: number;
  readonly seed: string;
  /** The schedule as it was generated. `schedule` is the shrunk version. */
  readonly drawn: Schedule;
  readonly schedule: Schedule;
  /** Set if a reactive schedule ended its worker's process, and its faults were lost. Both schedules are then empty. */
  readonly faultsUnknown?: true;
  /** The kinds and target roles of the generated faults that remain after shrinking. */
  readonly causes: readonly string[];
  /** The seed and parameters of the shrunk run, if it ends with an error. */
  readonly broken?: Pick<Trial, 'seed' | 'params'>;
  readonly minimising: Pick<Minimised, 'runs' | 'steps' | 'ended'> & {
    /** The maximum number of runs for shrinking: 0 if it was turned off. Absent before release 0.4.0. */
    readonly budget?: number;
    /** Set if shrinking only removed faults, and left their times and the load as generated. */
    readonly onlyRemoves?: true;
    /** Set if the search only found out which faults trigger it, because another finding is the example of its group. */
    readonly isTriggerOnly?: true;
    /** The number of client operations before and after shrinking, if it has reduced the load. */
    readonly load?: { readonly from: number; readonly to: number };
    /** The parameters with which a storm has lowered the load, if the example needs them. */
    readonly stormLoad?: Readonly<Record<string, unknown>>;
  };
  readonly necessity: readonly NecessityRow[];
  /** The faults as a test that a run has verified. They are stated by steps if their timing matters. */
  readonly regression?: RegressionTest;
  /** The reason why `regression` is absent. */
  readonly noRegression?: string;
  readonly inevitability?: Inevitability;
  /** The verified repro of the shrunk run. Absent if it ends with an error other than an actor's exception. */
  readonly repro?: Repro;
  /** Whether and when goodput recovered from the shrunk faults, at full load. Only scenarios with SLOs have it. */
  readonly recovery?: Aftermath;
  /**
   * For a missed SLO, the outage. `faultUs` is the length of the fault, if it was lengthened for this measurement.
   * `recoveryUs` is the deadline of the scenario's recovery check.
   */
  readonly outage?: Outage & { readonly faultUs?: number; readonly recoveryUs?: number };
  /** Set if the violated check measures recovery itself, so that `message` has the time. */
  readonly measuresRecovery?: true;
  /** The size of the shrunk faults. Only the failure of an SLO has it. */
  readonly severity?: FaultSeverity;
  /** Set if the faults of an SLO failure affect a client, which no design can prevent from missing its SLO. */
  readonly affectsClients?: true;
  /** The node without redundancy that the faults hit. The finding then stands for all SLO failures that it causes. */
  readonly singlePointOfFailure?: string;
  /** All checks and fault kinds that the failure of an SLO stands for, including this example, mildest first. */
  readonly triggers?: readonly Trigger[];
  /** The entries that accept it as a known finding. Absent if its analysis was interrupted. */
  readonly identities?: readonly FindingIdentity[];
}

/** The results of the experiments that precede the schedules of `orrery search`, other than their findings. */
export interface ExperimentSummary {
  /** The number of executions from a saved state. */
  readonly executions: number;
  /** All routes that are known to write. Absent if the survey could not list them, and in files of 0.5.0. */
  readonly writes?: readonly string[];
  /** The numbers of writes other than sign-up and login. Absent if none is known, and in files from before 0.8.0. */
  readonly businessWrites?: { readonly tested: number; readonly total: number };
  /** Set if the experiments were to test writes, and have tested fewer than half of the business writes or met a gap. */
  readonly isUndecided?: true;
  /** The routes whose executions were compared. */
  readonly tested: readonly string[];
  /**
   * For each check that the experiments were to evaluate, the number of routes that they have tested and of the
   * differences that they have confirmed, including accepted ones. Files from before release 0.7.0 lack it.
   */
  readonly checks?: Readonly<Record<string, { readonly routes: number; readonly differences: number }>>;
  /** The routes, services and tables that got no verdict. `oracle` is set if that concerns only one kind of experiment. */
  readonly untested: readonly (UntestedSubject & { readonly oracle?: Oracle })[];
  /** The differences that are probably harmless, with the values for the setting `ignore` that hide them. */
  readonly harmless: readonly (Pick<Suspect, 'code' | 'route' | 'message' | 'ignore'> & {
    readonly subject?: string;
  })[];
  /** The confirmed differences that do not fail the search, because orrery.known.yaml accepts their routes. */
  readonly warnings: readonly Finding[];
}

/** The result of a fault search: counts, findings and coverage. */
export interface SearchSummary {
  readonly schemaVersion: typeof SEARCH_SCHEMA_VERSION;
  /** The engine's version. */
  readonly version: string;
  readonly scenario: string;
  readonly question: string;
  readonly seed: string;
  readonly profile: string;
  /** How the schedules were generated. Summaries from before release 0.3.0 do not have it, which means `random`. */
  readonly strategy?: SearchStrategy;
  /** The repros of `--from`, which have then replaced the profiles and the strategy. */
  readonly from?: readonly string[];
  /** Those repros that are from another release, if no failure has recurred. With the same code, that leaves the search undecided. */
  readonly oldRepros?: readonly { readonly path: string; readonly release: string; readonly hasSameCode: boolean }[];
  readonly params: Readonly<Record<string, unknown>>;
  /** The number of schedules that were run. The following fields count them by status. */
  readonly schedules: number;
  readonly held: number;
  readonly violated: number;
  readonly undecided: number;
  /** The number of schedules in which a check had nothing to evaluate and all others held. */
  readonly unjudged: number;
  readonly broke: number;
  /** The total virtual time of all schedules, in µs. */
  readonly virtualTime: number;
  readonly events: number;
  /** The number of simulations beyond one for each schedule: those that confirm, shrink, identify and report failures. */
  readonly extraRuns: number;
  /** The part of `extraRuns` that decided or verified the verdicts of schedules. Search files from before release 0.7.0 do not have it. */
  readonly scheduleReruns?: number;
  /** All simulations and their events, by purpose. They add up to `schedules + extraRuns`. Search files from before release 0.8.0 do not have it. */
  readonly runsByPurpose?: RunCounts;
  /** Set if the search has ended before its default number of schedules, because it had failed and found nothing new. */
  readonly stoppedEarly?: true;
  /** Set if the default search of a design has ended before its number of schedules, at its limit of events. */
  readonly reachedEventLimit?: true;
  /** The schedules after the last new kind of failure, and their events. Only a failed search that may stop early has it. */
  readonly sinceNewFailure?: { readonly schedules: number; readonly events: number };
  /**
   * One finding for each violation and trigger. Those of experiments come first, then those from which the system does not recover, then those of
   * checks other than SLOs, in order of schedule index, then SLO failures, mildest first, and last single points of failure.
   */
  readonly findings: readonly Finding[];
  /** The accepted findings, which are not in `findings`. `violated` and `broke` count only schedules with other ones. */
  readonly known?: KnownSummary;
  /** Absent if the search had no experiments to run. */
  readonly experiments?: ExperimentSummary;
  /** The result of `--tolerances`. The findings are then the examples of its failing amounts. */
  readonly tolerances?: Tolerances;
  /** The indices of failing schedules that did not fail again, which indicates non-determinism. */
  readonly notReproduced: readonly number[];
  readonly coverage: Coverage;
  /** For each role, the fault families that could target it. */
  readonly reach: FaultReach;
  /** For each role whose nodes all declare a component, those components. Search files from before release 0.5.0 do not have it. */
  readonly components?: Readonly<Record<string, readonly string[]>>;
  /** For each component, the fault families that could target it. Search files from before release 0.7.0 do not have it. */
  readonly componentReach?: FaultReach;
  /** The nodes of each entry of `componentReach` that is only the common part of their names: `c1–c3` for `c`. */
  readonly componentLabels?: Readonly<Record<string, string>>;
  /** The profiles and faults that the scenario excludes. Search files from before release 0.3.0 do not have it. */
  readonly restrictions?: SearchRestrictions;
  /** @internal Set in the search file of an exercise, to which no fault applies. */
  readonly isExercise?: true;
  readonly gaps: {
    readonly cells: readonly UnexercisedCell[];
    /** The `sometimes` checks that never held. */
    readonly sometimes: readonly string[];
  };
}

export const strategyOf = ({ strategy = 'random' }: Pick<SearchSummary, 'strategy'>): SearchStrategy => strategy;

export const gapsOf = (coverage: Coverage, reach: FaultReach): SearchSummary['gaps'] => ({
  cells: unexercised(coverage, reach),
  sometimes: neverFired(coverage),
});

/** Returns the runs of a summary. One from before release 0.8.0 has only their totals. */
export const runsOf = ({ runsByPurpose, schedules, events, extraRuns, scheduleReruns = 0 }: SearchSummary): RunCounts =>
  runsByPurpose ?? {
    schedule: { runs: schedules, events },
    decide: { runs: scheduleReruns, events: 0 },
    unrecorded: { runs: extraRuns - scheduleReruns, events: 0 },
  };

/** Returns the fields of a summary that count these runs. */
export function runFields(...all: RunCounts[]): Pick<SearchSummary, 'extraRuns' | 'scheduleReruns' | 'runsByPurpose'> {
  const runsByPurpose = addCounts(all);
  const further = (counts: RunCounts): number => totalOf(counts).runs - (counts.schedule?.runs ?? 0);
  return {
    extraRuns: further(runsByPurpose),
    scheduleReruns: further(addCounts(all, SCHEDULE_PURPOSES)),
    runsByPurpose,
  };
}

/**
 * Merges the summaries of two disjoint shards of a search.
 * @throws ConfigError if they belong to different searches.
 */
export function mergeSummaries(a: SearchSummary, b: SearchSummary): SearchSummary {
  for (const field of ['schemaVersion', 'version', 'scenario', 'seed', 'profile', 'params'] as const) {
    if (canonicalJson(a[field]) !== canonicalJson(b[field])) {
      throw new ConfigError(
        `summary.${field}`,
        b[field],
        `the same value as in the other summary, ${canonicalJson(a[field])}`,
      );
    }
  }
  if (strategyOf(a) !== strategyOf(b)) {
    const expected = `"${strategyOf(a)}", as in the other summary; run all shards with the same strategy`;
    throw new ConfigError('summary.strategy', strategyOf(b), expected);
  }
  if (!haveSameEntries(a.known, b.known)) {
    const expected = 'the entries of the other summary; run all shards with the same known findings';
    throw new ConfigError('summary.known', b.known?.entries ?? [], expected);
  }
  const failures = a.violated + a.broke + b.violated + b.broke;
  const coverage = finalCoverage(mergeCoverage(a.coverage, b.coverage), failures);
  return {
    ...a,
    ...(a.known && { known: addOccurrences(a.known, b.known) }),
    schedules: a.schedules + b.schedules,
    held: a.held + b.held,
    violated: a.violated + b.violated,
    undecided: a.undecided + b.undecided,
    unjudged: a.unjudged + b.unjudged,
    broke: a.broke + b.broke,
    virtualTime: a.virtualTime + b.virtualTime,
    events: a.events + b.events,
    ...runFields(runsOf(a), runsOf(b)),
    findings: groupFindings([...a.findings, ...b.findings]),
    notReproduced: [...a.notReproduced, ...b.notReproduced].sort((x, y) => x - y),
    coverage,
    gaps: gapsOf(coverage, a.reach),
  };
}

/**
 * Merges findings that have the same signature or that the same entry accepts, keeping the smallest example and adding
 * the counts. The result is in the order of `SearchSummary.findings`.
 */
export function groupFindings(findings: readonly Finding[]): readonly Finding[] {
  let groups: { readonly keys: readonly string[]; readonly finding: Finding }[] = [];
  for (const finding of findings) {
    const keys = groupKeysOf(finding);
    const alike = groups.filter((group) => group.keys.some((key) => keys.includes(key)));
    groups = groups.filter((group) => !alike.includes(group));
    groups.push({
      keys: [...new Set([...keys, ...alike.flatMap((group) => group.keys)])],
      finding: alike.reduce((sum, group) => joinFindings(group.finding, sum), finding),
    });
  }
  return groups
    .map(({ finding }) => finding)
    .sort(
      (x, y) =>
        rankOf(x) - rankOf(y) || compareSeverity(x, y) || x.index - y.index || (x.signature < y.signature ? -1 : 1),
    );
}

/**
 * Returns the keys of a finding. Findings that share one are duplicates. The failure of an SLO can stand for several
 * checks, and one entry for several sites of an experiment, so only their signatures group those.
 */
export const groupKeysOf = ({ signature, identities = [], triggers, experiment }: Finding): string[] => [
  signature,
  ...(triggers === undefined && experiment === undefined ? identities.map(identityKey) : []),
];

/** Merges two duplicates. */
function joinFindings(a: Finding, b: Finding): Finding {
  const smaller = compareFindings(b, a) < 0 ? b : a;
  const identities = distinctIdentities([...(a.identities ?? []), ...(b.identities ?? [])]);
  return {
    ...smaller,
    ...(identities.length > 0 && { identities }),
    count: a.count + b.count,
    ...(smaller.triggers && { triggers: mergedTriggers([...(a.triggers ?? []), ...(b.triggers ?? [])]) }),
  };
}

function rankOf({ recovery, severity, singlePointOfFailure }: Finding): number {
  if (recovery?.status === 'not recovered') return severity === undefined ? 1 : 0;
  if (severity === undefined) return 2;
  return singlePointOfFailure === undefined ? 3 : 4;
}

/** Keeps the mildest trigger for each check and set of causes. */
function mergedTriggers(triggers: readonly Trigger[]): readonly Trigger[] {
  const sorted = triggers.toSorted((a, b) => compareSeverity(a, b) || (canonicalJson(a) < canonicalJson(b) ? -1 : 1));
  const keys = sorted.map(({ property, causes }) => canonicalJson([property, causes]));
  return sorted.filter((_, i) => keys.indexOf(keys[i] as string) === i);
}
