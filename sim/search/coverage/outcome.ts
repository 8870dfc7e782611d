/** Summarises the run of a schedule. */
import { CheckError } from '../../base/errors.ts';
import type { Micros } from '../../base/time.ts';
import { scheduleJson } from '../../faults/core/schedule.ts';
import { failuresOf, undecidedIn, unevaluatedIn, type Attempt, type Trial } from '../trials/trial.ts';
import { violationKind } from '../trials/violation-kind.ts';
import { coverageOf, NO_COVERAGE, type Coverage } from './coverage.ts';
import { reasonsOf } from './undecided-reasons.ts';
import { verdictCoverage, type Searched } from './verdict-coverage.ts';
import { workWarningsOf } from './work-warnings.ts';

/** The outcome of one schedule, as plain data. */
export interface SearchOutcome {
  readonly index: number;
  readonly seed: string;
  /** The fault schedule, in the format that `parseSchedule` reads. */
  readonly schedule: readonly Readonly<Record<string, unknown>>[];
  /**
   * `unjudged` means that a check had nothing to evaluate and all others held. `broke` means that the run ended with an
   * error.
   */
  readonly status: 'held' | 'violated' | 'undecided' | 'unjudged' | 'broke';
  /** The names of the violated checks, among those that the search evaluates. */
  readonly violated: readonly string[];
  /** The kind of violation for each of them, or '' if the check has no distinct kinds. */
  readonly ways: readonly string[];
  /** The names of the checks that were inconclusive. `unjudged` lists those that had nothing to evaluate. */
  readonly undecided: readonly string[];
  readonly unjudged: readonly string[];
  /** The message of the error that ended the run. */
  readonly error?: string;
  readonly virtualTime: Micros;
  readonly events: number;
  /** The ids of the faults that had no effect. */
  readonly ineffective: readonly string[];
  /** The run's digest, or '' if it ended with an error. */
  readonly digest: string;
  readonly operations: { readonly begun: number; readonly ok: number };
  readonly coverage: Coverage;
}

/** Converts the attempt of a trial into a search outcome. With `space`, its coverage counts the verdicts too. */
export function outcomeFrom(
  index: number,
  trial: Trial,
  outcome: Attempt,
  safetyOnly: boolean,
  space?: Searched,
): SearchOutcome {
  const { result, error, thrown } = outcome;
  if (thrown instanceof CheckError) throw thrown;
  const violated = failuresOf(outcome, safetyOnly);
  const unjudged = unevaluatedIn(outcome, safetyOnly);
  const undecided = undecidedIn(outcome, safetyOnly).filter((name) => !unjudged.includes(name));
  const operations = result?.operations ?? [];
  const open = [...undecided, ...unjudged];
  const reasons = reasonsOf(result?.verdicts.filter(({ check }) => open.includes(check)) ?? []);
  const coverage = result === undefined ? { ...NO_COVERAGE, schedules: 1 } : coverageOf(result, unjudged, trial.faults);
  const workWarnings = result === undefined ? [] : workWarningsOf(result, index);
  const routeWarnings = result?.routeWarnings?.map((one) => ({ ...one, index, seed: result.seed }));
  return {
    index,
    seed: trial.seed,
    schedule: scheduleJson(trial.faults),
    status: result === undefined ? 'broke' : statusOf({ violated, undecided, unjudged }),
    violated,
    ways: violated.map((property) => (result === undefined ? '' : violationKind(result, property))),
    undecided,
    unjudged,
    ...(error === undefined ? {} : { error }),
    virtualTime: result?.engine.reached ?? 0,
    events: result?.engine.events ?? 0,
    ineffective: result?.faults.flatMap(({ id, effects }) => (effects === 0 ? [id] : [])) ?? [],
    digest: result?.digest ?? '',
    operations: { begun: operations.length, ok: operations.filter(({ outcome: how }) => how === 'ok').length },
    coverage: {
      ...coverage,
      ...(space && verdictCoverage(trial, outcome, space, safetyOnly)),
      ...(reasons.length > 0 && { reasons }),
      ...(routeWarnings && { routeWarnings }),
      ...(workWarnings.length > 0 && { workWarnings }),
    },
  };
}

function statusOf(names: Pick<SearchOutcome, 'violated' | 'undecided' | 'unjudged'>): SearchOutcome['status'] {
  const { violated, undecided, unjudged } = names;
  if (violated.length > 0) return 'violated';
  if (undecided.length > 0) return 'undecided';
  return unjudged.length > 0 ? 'unjudged' : 'held';
}
