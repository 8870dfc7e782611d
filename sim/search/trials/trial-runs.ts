/** Runs and counts the trials that analyse one failure, and reuses recent results. */
import { parseSchedule } from '../../faults/core/schedule.ts';
import { countingRuns, uncounted } from '../../run/counting-runs.ts';
import { replayOptionsOf, reproOf } from '../../run/repro.ts';
import type { RunResult } from '../../run/result.ts';
import { run } from '../../run/run.ts';
import type { Scenario } from '../../run/scenario.ts';
import { sharedBaseline } from '../../run/shared-baseline.ts';
import { withWorld } from '../../run/with-world.ts';
import type { World } from '../../world/world.ts';
import { RunCounter, totalOf } from './run-counter.ts';
import { attempt, keyOf, optionsOf, type Attempt, type Trial } from './trial.ts';

/** The bounds on the results that stay in memory. */
const MAX_RESULTS = 32;
const MAX_OPERATIONS = 100_000;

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

/** Returns the outcome of a trial without faults, if the scenario shares that run. */
export function baselineOf(scenario: Scenario, trial: Trial): Attempt | undefined {
  if (trial.faults.length > 0 || trial.owedFrom !== undefined) return undefined;
  const baseline = sharedBaseline(scenario, optionsOf(trial), run);
  return baseline && { result: baseline.result };
}

/** Thrown to abandon an optional analysis. */
const OVER_LIMIT = new Error('the analysis has used up its runs');

export class TrialRuns {
  readonly scenario: Scenario;
  readonly counter = new RunCounter('confirm');
  /** The value of `count` at which shrinking ends. */
  limit = Infinity;
  private readonly complete: Scenario;
  private skippedReruns: World['skippedReruns'];
  private isLimitStrict = false;
  private readonly isShared: boolean;
  private readonly requested = new Set<string>();
  private readonly recent: RecentRuns;
  private readonly repeat: Repeat | undefined;

  /**
   * `shared` has the results that the analyses of other failures have left. Which of them are there depends on the worker,
   * so each distinct trial then counts as one run.
   */
  constructor(scenario: Scenario, shared?: RecentRuns, repeat?: Repeat) {
    this.repeat = repeat;
    this.recent = shared ?? new Map();
    this.isShared = shared !== undefined;
    this.complete = countingRuns(scenario, (events, isNested) => {
      if (!(isNested && this.isShared)) this.counter.add(events);
    });
    this.scenario = withWorld(this.complete, (world) => (world.skippedReruns = this.skippedReruns));
  }

  /** The number of simulations so far. */
  get count(): number {
    return totalOf(this.counter.counts).runs;
  }

  /** Leaves out the longer runs that test for a steady state, and those for warnings. They never add or remove a violation. */
  withoutReruns(): this {
    if (this.scenario.steadyState !== undefined) this.skippedReruns = { wasNeeded: false };
    return this;
  }

  /** Call it before a run of `scenario` that does not go through `of`. */
  checkLimit(): void {
    if (this.isLimitStrict && this.count >= this.limit) throw OVER_LIMIT;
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
    const isNew = !this.requested.has(key);
    if (isNew) this.checkLimit();
    this.requested.add(key);
    const scenario = this.isShared ? uncounted(this.scenario) : this.scenario;
    const outcome = this.recent.get(key) ?? baselineOf(scenario, trial) ?? attempt(scenario, trial);
    if (isNew && this.isShared) this.counter.add(outcome.result?.engine.events ?? 0);
    this.keep(key, outcome);
    return outcome;
  }

  /** Like `of`, for a caller that distinguishes checks that held from undecided ones. */
  confirmed(trial: Trial): Attempt {
    const { skippedReruns } = this;
    const key = keyOf(trial);
    if (skippedReruns === undefined || (!skippedReruns.wasNeeded && this.recent.has(key))) return this.of(trial);
    if (!this.requested.has(key)) this.checkLimit();
    this.requested.add(key);
    const outcome = attempt(this.complete, trial);
    this.keep(key, outcome);
    return outcome;
  }

  /** Returns whether a new run of the trial has the same digest, violations and error as an earlier one. */
  repeats(trial: Trial, earlier: Attempt): boolean {
    const summaryOf = ({ result, error }: Attempt): string =>
      JSON.stringify([error, result?.digest, result?.verdicts.map(({ status }) => status === 'violated')]);
    const result = earlier.result && this.repeat?.(earlier.result);
    if (result !== undefined) this.counter.during('confirm', () => this.counter.add(result.engine.events));
    // A recorded run can differ merely because it is recorded, so only a plain run can refute the failure.
    if (result !== undefined && summaryOf(earlier) === summaryOf({ result })) return true;
    return summaryOf(earlier) === summaryOf(this.counter.during('confirm', () => attempt(this.scenario, trial)));
  }

  /** Remembers the outcome of a trial that has run elsewhere. */
  add(trial: Trial, outcome: Attempt): void {
    this.keep(keyOf(trial), outcome);
  }

  private keep(key: string, outcome: Attempt): void {
    const { recent } = this;
    const sizeOf = ({ result }: Attempt): number => result?.operations.length ?? 0;
    recent.delete(key);
    let operations = [...recent.values()].reduce((sum, one) => sum + sizeOf(one), sizeOf(outcome));
    for (const [oldest, one] of recent) {
      if (recent.size < MAX_RESULTS && operations <= MAX_OPERATIONS) break;
      recent.delete(oldest);
      operations -= sizeOf(one);
    }
    recent.set(key, outcome);
  }
}
