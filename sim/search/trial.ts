/** One run as a search sees it: everything that decides what happens, as plain data. */
import { ConfigError, SimulationError } from '../base/errors.ts';
import type { Micros } from '../base/time.ts';
import type { Status, Verdict } from '../check/core/verdict.ts';
import { scheduleJson, type FaultSchedule } from '../faults/core/schedule.ts';
import { canonicalJson } from '../base/json.ts';
import type { RunResult } from '../run/result.ts';
import { run, type RunOptions } from '../run/run.ts';
import type { Scenario } from '../run/scenario.ts';
import type { OperationLimits } from '../world/operation-limits.ts';

export interface Trial {
  readonly seed: string;
  readonly params: Readonly<Record<string, unknown>>;
  readonly faults: FaultSchedule;
  /** Latencies at their nominal values. */
  readonly noise?: 'nominal';
  /** The run is of the streams of version 0.1.0. */
  readonly streams?: 1;
  /** Operations that clients may begin; absent: all. */
  readonly limited?: OperationLimits;
  /** Progress is owed from this instant on, µs; absent: when the last fault has healed. */
  readonly owedFrom?: Micros;
}

/**
 * The property of a run that ends by an error: a rule of the simulation broken, or an exception in an actor. Said of an error of one
 * kind, the kind follows it, so that another error is another failure.
 */
export const ENDS_WITHOUT_ERROR = 'the run ends without an error';

const LONGEST_KIND = 120;

/** What runs that end by such an error violate: which rule, or what was thrown, whatever the numbers in it. */
function brokenBy(error: Error): string {
  const { cause } = error;
  const thrown = cause instanceof Error ? `${cause.name}: ${cause.message}` : error.message;
  const isRule = error instanceof SimulationError && error.rule !== 'exception';
  const kind = isRule ? error.rule : thrown.replaceAll(/-?\d+(\.\d+)?/g, '#');
  return `${ENDS_WITHOUT_ERROR}: ${kind.slice(0, LONGEST_KIND)}`;
}

/** What became of a trial. */
export interface Attempt {
  /** Absent when the run broke. */
  readonly result?: RunResult;
  /** What broke the run, and the property that it violates so. */
  readonly error?: string;
  readonly broken?: string;
  readonly thrown?: Error;
}

/** How an error is told, such as with the line that threw it. */
export type ErrorText = (error: Error) => string;

export const optionsOf = ({ seed, params, faults, noise, streams, limited, owedFrom }: Trial): RunOptions => ({
  seed,
  params,
  faults,
  ...(noise === undefined ? {} : { noise }),
  ...(streams === undefined ? {} : { streams }),
  ...(limited === undefined ? {} : { operations: limited }),
  ...(owedFrom === undefined ? {} : { owedFrom }),
});

/** Equal for trials that are the same run. */
export const keyOf = ({ faults, ...rest }: Trial): string => canonicalJson({ ...rest, faults: scheduleJson(faults) });

/** Runs it. An error in the simulated program is an outcome; throws ConfigError when the trial itself makes no sense. */
export function attempt(
  scenario: Scenario,
  trial: Trial,
  also: Pick<RunOptions, 'redraw' | 'director' | 'owedFrom'> = {},
): Attempt {
  try {
    return { result: run(scenario, { ...optionsOf(trial), ...also }) };
  } catch (error) {
    if (error instanceof ConfigError || !(error instanceof Error)) throw error;
    return { error: error.message, broken: brokenBy(error), thrown: error };
  }
}

/**
 * Names of the checks that were violated, of those that are judged. `sometimes` is not: one run need not show everything. With
 * `safetyOnly` (nothing has to heal) neither is any form of progress.
 */
export function failuresOf({ result, broken = ENDS_WITHOUT_ERROR }: Attempt, safetyOnly: boolean): string[] {
  return result === undefined ? [broken] : judged(result, safetyOnly, 'violated');
}

/** Names of the judged checks that could not decide. */
export const undecidedIn = ({ result }: Attempt, safetyOnly: boolean): string[] =>
  result === undefined ? [] : judged(result, safetyOnly, 'undecided');

/** Those of them that had nothing to judge in this run. */
export const unjudgedIn = ({ result }: Attempt, safetyOnly: boolean): string[] =>
  result === undefined
    ? []
    : judged({ verdicts: result.verdicts.filter(({ unjudged }) => unjudged) }, safetyOnly, 'undecided');

/** Checks of this kind promise that something happens in time, and are left out where only safety is judged. */
export const isProgress = (kind: Verdict['kind']): boolean => kind === 'eventually' || kind === 'slo';

function judged({ verdicts }: Pick<RunResult, 'verdicts'>, safetyOnly: boolean, status: Status): string[] {
  return verdicts
    .filter(({ kind }) => kind !== 'sometimes' && !(safetyOnly && isProgress(kind)))
    .filter((verdict) => verdict.status === status)
    .map(({ check }) => check);
}
