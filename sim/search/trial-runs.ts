/** Runs and counts the trials that analyse one failure, and reuses recent results. */
import type { Scenario } from '../run/scenario.ts';
import { attempt, keyOf, type Attempt, type Trial } from './trial.ts';

/** The bounds on the results that stay in memory. */
const MOST_RESULTS = 32;
const MOST_OPERATIONS = 100_000;

/** Recent results by the key of their trial, the least recently used first. */
export type RecentRuns = Map<string, Attempt>;

export class TrialRuns {
  readonly scenario: Scenario;
  /**
   * The number of runs so far. It includes results that the analysis of another failure has left, so that it does not
   * depend on how failures are distributed to workers.
   */
  count = 0;
  private readonly counted = new Set<string>();
  private readonly recent: RecentRuns;

  constructor(scenario: Scenario, recent: RecentRuns = new Map()) {
    this.scenario = scenario;
    this.recent = recent;
  }

  /** @throws ConfigError if the trial is invalid. */
  of(trial: Trial): Attempt {
    const key = keyOf(trial);
    const outcome = this.recent.get(key) ?? attempt(this.scenario, trial);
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
    return summaryOf(earlier) === summaryOf(attempt(this.scenario, trial));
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
