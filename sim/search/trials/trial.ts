/** All inputs of one run of a search, as plain data. */
import { ConfigError } from '../../base/errors.ts';
import type { Micros } from '../../base/time.ts';
import type { Status, Verdict } from '../../check/core/verdict.ts';
import { scheduleJson, type FaultSchedule } from '../../faults/core/schedule.ts';
import { canonicalJson } from '../../base/values/json.ts';
import type { RunResult } from '../../run/result.ts';
import { uncounted } from '../../run/counting-runs.ts';
import { LastingStateError, watchLastingState } from '../../run/lasting-state.ts';
import { run } from '../../run/run.ts';
import type { RunOptions } from '../../run/run-options.ts';
import type { Scenario } from '../../run/scenario.ts';
import type { OperationLimits } from '../../world/clients/operation-limits.ts';
import { brokenCheck, ENDS_WITHOUT_ERROR } from '../../run/aborted-run.ts';

export { ENDS_WITHOUT_ERROR };

/** The seed, parameters and faults that determine one run. */
export interface Trial {
  readonly seed: string;
  readonly params: Readonly<Record<string, unknown>>;
  readonly faults: FaultSchedule;
  /** Set if network latencies are fixed at their means. */
  readonly noise?: 'nominal';
  /** The request sequences that the load replays. If absent, the scenario chooses them by the seed. */
  readonly sequences?: NonNullable<RunOptions['sequences']>;
  /** The experiment that the load performs. */
  readonly experiment?: NonNullable<RunOptions['experiment']>;
  /** The limits on client operations, if any. */
  readonly limited?: OperationLimits;
  /** The time from which liveness is required, in µs. If absent, it is the time at which the last fault heals. */
  readonly owedFrom?: Micros;
}

/** The result of running a trial, or the error that ended it. */
export interface Attempt {
  /** The result. Absent if the run ended with an error. */
  readonly result?: RunResult;
  /** The error's message. `broken` is the name of the check that it violates. */
  readonly error?: string;
  readonly broken?: string;
  readonly thrown?: Error;
}

/** Formats an error for a finding, for example with the source line that threw it. */
export type ErrorText = (error: Error) => string;

export const optionsOf = ({
  seed,
  params,
  faults,
  noise,
  sequences,
  experiment,
  limited,
  owedFrom,
}: Trial): RunOptions => ({
  seed,
  params,
  faults,
  ...(noise === undefined ? {} : { noise }),
  ...(sequences && { sequences }),
  ...(experiment && { experiment }),
  ...(limited === undefined ? {} : { operations: limited }),
  ...(owedFrom === undefined ? {} : { owedFrom }),
});

/** Returns a key that is equal for identical trials. */
export const keyOf = ({ faults, ...rest }: Trial): string => canonicalJson({ ...rest, faults: scheduleJson(faults) });

/**
 * Runs a trial. An error in the simulated program is returned as an outcome.
 * @throws ConfigError if the trial itself is invalid.
 */
export function attempt(
  scenario: Scenario,
  trial: Trial,
  also: Pick<RunOptions, 'redraw' | 'director' | 'owedFrom'> = {},
): Attempt {
  try {
    return { result: run(scenario, { ...optionsOf(trial), ...also }) };
  } catch (error) {
    if (error instanceof ConfigError || error instanceof LastingStateError || !(error instanceof Error)) throw error;
    return { error: error.message, broken: brokenCheck(error), thrown: error };
  }
}

/** Makes the first run of async nodes one that looks for lasting state. Pilots and directed runs cannot. */
export function checkLastingState(scenario: Scenario, { seed, params }: Omit<Trial, 'faults'>): void {
  if (watchLastingState(scenario)) attempt(uncounted(scenario), { seed, params, faults: [] });
}

/**
 * Returns the names of the violated checks. `sometimes` checks are ignored, because one run need not cover everything.
 * With `safetyOnly`, liveness checks are ignored too.
 */
export function failuresOf({ result, broken = ENDS_WITHOUT_ERROR }: Attempt, safetyOnly: boolean): string[] {
  return result === undefined ? [broken] : checksWithStatus(result, safetyOnly, 'violated');
}

/** Returns the names of the evaluated checks that were undecided. */
export const undecidedIn = ({ result }: Attempt, safetyOnly: boolean): string[] =>
  result === undefined ? [] : checksWithStatus(result, safetyOnly, 'undecided');

/** Returns the names of the undecided checks that had nothing to evaluate. */
export const unevaluatedIn = ({ result }: Attempt, safetyOnly: boolean): string[] =>
  result === undefined
    ? []
    : checksWithStatus({ verdicts: result.verdicts.filter(({ unjudged }) => unjudged) }, safetyOnly, 'undecided');

/** Returns true for liveness and SLO checks, which are skipped when only safety is checked. */
export const isProgress = (kind: Verdict['kind']): boolean => kind === 'eventually' || kind === 'slo';

function checksWithStatus({ verdicts }: Pick<RunResult, 'verdicts'>, safetyOnly: boolean, status: Status): string[] {
  return verdicts
    .filter(({ kind }) => kind !== 'sometimes' && !(safetyOnly && isProgress(kind)))
    .filter((verdict) => verdict.status === status)
    .map(({ check }) => check);
}
