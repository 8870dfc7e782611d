/** Runs and counts the trials that analyse one failure, and reuses recent results. */
import { parseSchedule } from '../../faults/core/schedule.ts';
import { countingRuns } from '../../run/counting-runs.ts';
import { replayOptionsOf, reproOf } from '../../run/repro.ts';
import type { RunResult } from '../../run/result.ts';
import { run } from '../../run/run.ts';
import type { Scenario } from '../../run/scenario.ts';
import { sharedBaseline } from '../../run/shared-baseline.ts';
import type { World } from '../../world/world.ts';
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

/** Thrown to abandon an optional analysis. */
const OVER_LIMIT = new Error('the analysis has used up its runs');

export class TrialRuns {
  readonly scenario: Scenario;
  /** The value of `count` at which shrinking ends. */
  limit = Infinity;
  private readonly complete: Scenario;
  private skippedReruns: World['skippedReruns'];
  private isLimitStrict = false;
  private simulated = 0;
  private requested = 0;
  private readonly isShared: boolean;
  private readonly counted = new Set<string>();
  private readonly recent: RecentRuns;
  private readonly repeat: Repeat | undefined;

  /** `shared` has the results that the analyses of other failures have left. */
  constructor(scenario: Scenario, shared?: RecentRuns, repeat?: Repeat) {
    this.repeat = repeat;
    this.complete = countingRuns(scenario, () => this.simulated++);
    this.scenario = {
      ...this.complete,
      build: (context) => {
        (context.world as World).skippedReruns = this.skippedReruns;
        return this.complete.build(context);
      },
    };
    this.recent = shared ?? new Map();
    this.isShared = shared !== undefined;
  }

  /**
   * The number of simulations so far. With shared results, that would depend on how failures are distributed to workers,
   * so each distinct trial then counts as one.
   */
  get count(): number {
    return this.isShared ? this.requested : this.simulated;
  }

  /** Leaves out the longer runs that test for a steady state, and those for warnings. They never add or remove a violation. */
  withoutReruns(): this {
    if (this.scenario.steadyState !== undefined) this.skippedReruns = { wasNeeded: false };
    return this;
  }

  /** Notes runs of `scenario` that the caller makes itself. */
  noteRuns(count: number): void {
    if (this.isLimitStrict && this.count >= this.limit) throw OVER_LIMIT;
    this.requested += count;
  }

  /** Returns the result of `analyse`, or undefined if it needs another run after `count` has reached `limit`. */
  within<T>(limit: number, analyse: () => T): T | undefined {
    const before = this.limit;
    this.limit = limit;
    this.isLimitStrict = true;
    try {
      return analyse();
    } catch (error) {
      if (error === OVER_LIMIT) return undefined;
      throw error;
    } finally {
      this.limit = before;
      this.isLimitStrict = false;
    }
  }

  /** @throws ConfigError if the trial is invalid. */
  of(trial: Trial): Attempt {
    const key = keyOf(trial);
    if (!this.counted.has(key)) this.noteRuns(1);
    this.counted.add(key);
    const outcome = this.recent.get(key) ?? this.baselineOf(trial) ?? attempt(this.scenario, trial);
    this.keep(key, outcome);
    return outcome;
  }

  /** Like `of`, for a caller that distinguishes checks that held from undecided ones. */
  confirmed(trial: Trial): Attempt {
    const { skippedReruns } = this;
    const key = keyOf(trial);
    if (skippedReruns === undefined || (!skippedReruns.wasNeeded && this.recent.has(key))) return this.of(trial);
    if (!this.counted.has(key)) this.noteRuns(1);
    this.counted.add(key);
    const outcome = attempt(this.complete, trial);
    this.keep(key, outcome);
    return outcome;
  }

  /** Returns whether a new run of the trial has the same digest, violations and error as an earlier one. */
  repeats(trial: Trial, earlier: Attempt): boolean {
    const summaryOf = ({ result, error }: Attempt): string =>
      JSON.stringify([error, result?.digest, result?.verdicts.map(({ status }) => status === 'violated')]);
    this.requested++;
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
