/** Runs and counts the trials that analyse one failure, and reuses recent results. */
import { parseSchedule } from '../../faults/core/schedule.ts';
import { replayOptionsOf, reproOf } from '../../run/repro.ts';
import type { RunResult } from '../../run/result.ts';
import { run } from '../../run/run.ts';
import type { Scenario } from '../../run/scenario.ts';
import { sharedBaseline } from '../../run/shared-baseline.ts';
import { attempt, keyOf, optionsOf, type Attempt, type Trial } from './trial.ts';

/** The bounds on the results that stay in memory. */
const MOST_RESULTS = 32;
const MOST_OPERATIONS = 100_000;

/** Recent results by the key of their trial, the least recently used first. */
export type RecentRuns = Map<string, Attempt>;

/** Runs the same trial again, for example with a trace. Returns undefined if that run ends with an error. */
export type Repeat = (earlier: RunResult) => RunResult | undefined;

/** Returns the trial that repeats a run, unless a director has chosen the order of its events. */
export function trialOf(result: RunResult): Trial {
  const { operations, director: _, ...rest } = replayOptionsOf(reproOf(result));
  const { seed, params, schedule } = result;
  return {
    ...rest,
    seed,
    params,
    faults: parseSchedule(schedule),
    ...(operations && { limited: operations }),
  } as Trial;
}

export class TrialRuns {
  readonly scenario: Scenario;
  /**
   * The number of runs so far. It includes results that the analysis of another failure has left, so that it does not
   * depend on how failures are distributed to workers.
   */
  count = 0;
  private readonly counted = new Set<string>();
  private readonly recent: RecentRuns;
  private readonly repeat: Repeat | undefined;

  constructor(scenario: Scenario, recent: RecentRuns = new Map(), repeat?: Repeat) {
    this.repeat = repeat;
    this.scenario = scenario;
    this.recent = recent;
  }

  /** @throws ConfigError if the trial is invalid. */
  of(trial: Trial): Attempt {
    const key = keyOf(trial);
    const outcome = this.recent.get(key) ?? this.baselineOf(trial) ?? attempt(this.scenario, trial);
    if (!this.counted.has(key)) this.count++;
    this.counted.add(key);
    this.keep(key, outcome);
    return outcome;
  }

  /** Returns whether a new run of the trial has the same digest, verdicts and error as an earlier one. */
  repeats(trial: Trial, earlier: Attempt): boolean {
    const summaryOf = ({ result, error }: Attempt): string =>
      JSON.stringify([error, result?.digest, result?.verdicts.map(({ status }) => status)]);
    this.count++;
    const result = earlier.result && this.repeat?.(earlier.result);
    // A recorded run can differ merely because it is recorded, so only a plain run can refute the failure.
    if (result !== undefined && summaryOf(earlier) === summaryOf({ result })) return true;
    return summaryOf(earlier) === summaryOf(attempt(this.scenario, trial));
  }

  /** Remembers the outcome of a trial that has run elsewhere. */
  add(trial: Trial, outcome: Attempt): void {
    this.keep(keyOf(trial), outcome);
  }

  private baselineOf(trial: Trial): Attempt | undefined {
    if (trial.faults.length > 0 || trial.owedFrom !== undefined) return undefined;
    const baseline = sharedBaseline(this.scenario, optionsOf(trial), run);
    return baseline && { result: baseline.result };
  }

  private keep(key: string, outcome: Attempt): void {
    const { recent } = this;
    const sizeOf = ({ result }: Attempt): number => result?.operations.length ?? 0;
    recent.delete(key);
    let operations = [...recent.values()].reduce((sum, one) => sum + sizeOf(one), sizeOf(outcome));
    for (const [oldest, one] of recent) {
      if (recent.size < MOST_RESULTS && operations <= MOST_OPERATIONS) break;
      recent.delete(oldest);
      operations -= sizeOf(one);
    }
    recent.set(key, outcome);
  }
}
