/** Chooses the faults that a finding offers as a regression test, and verifies them by a run. */
import { canonicalJson } from '../base/json.ts';
import { scheduleJson, type FaultSchedule } from '../faults/core/schedule.ts';
import { isStatedByStep } from '../run/resolve-steps.ts';
import type { Scenario } from '../run/scenario.ts';
import type { Form } from './anchors.ts';
import { FaultBounds } from './fault-bounds.ts';
import type { NecessityOptions } from './necessity.ts';
import { answerOf } from './oracle.ts';
import type { Timing } from './timing.ts';
import type { TrialRuns } from './trial-runs.ts';
import { undecidedIn, type Trial } from './trial.ts';

/** Faults that a run has shown to violate the check of a finding. */
export interface RegressionTest {
  /** The faults, in the format that `parseSchedule` reads. */
  readonly faults: readonly Readonly<Record<string, unknown>>[];
  /** The seed of that run, if it is not the scenario's own. */
  readonly seed?: string;
  /** The parameters of that run that differ from those of the search. */
  readonly params?: Readonly<Record<string, unknown>>;
}

type Setting = Omit<RegressionTest, 'faults'>;

interface Failure {
  /** The trial as the search generated it. */
  readonly drawn: Trial;
  readonly shrunk: Trial;
  readonly timing: Timing | undefined;
  /** Whether to save runs by trying only the finding's seed, and fewer forms. */
  readonly isQuick: boolean;
}

export class RegressionTests {
  private readonly runs: TrialRuns;
  private readonly scenario: Scenario;
  private readonly evaluation: NecessityOptions;
  private isUndecided = false;

  constructor(runs: TrialRuns, evaluation: NecessityOptions) {
    this.runs = runs;
    this.scenario = runs.scenario;
    this.evaluation = evaluation;
  }

  /**
   * Returns the best faults that fail in the scenario as a user would run it: with all its operations and its jitter,
   * and if possible with its own seed and the search's parameters. Otherwise it returns the reason why there are none.
   */
  find(failure: Failure, stop: () => boolean): RegressionTest | string {
    const { drawn, shrunk } = failure;
    const bounds = new FaultBounds(this.scenario, shrunk);
    const tried = new Set<string>();
    for (const [faults, setting] of this.candidates(failure, bounds)) {
      const test = { faults: scheduleJson(faults), ...setting };
      const key = canonicalJson(test);
      if (tried.has(key)) continue;
      tried.add(key);
      if (stop()) return 'the search ended before it had verified one';
      const trial = {
        seed: setting.seed ?? this.scenario.seed,
        params: { ...drawn.params, ...setting.params },
        faults,
      };
      const isTimed = !faults.some(isStatedByStep);
      if (!isTimed) this.runs.count++;
      const resolved = isTimed ? trial : bounds.resolve(trial, shrunk.faults);
      if (resolved !== undefined && this.fails(resolved)) return test;
    }
    return this.isUndecided
      ? 'its faults leave another check undecided, so the run would not pass after a fix'
      : 'its faults fail in this way only with the reduced workload of the repro';
  }

  /** Steps survive changes in timing, so they come first. Shrunk instants can depend on the reduced workload. */
  private *candidates(
    { drawn, shrunk, timing, isQuick }: Failure,
    bounds: FaultBounds,
  ): Generator<[FaultSchedule, Setting]> {
    const seedOf = ({ seed }: Trial): Setting => (seed === this.scenario.seed ? {} : { seed });
    const params = Object.entries(shrunk.params).filter(
      ([name, value]) => value !== drawn.params[name] && typeof value === 'number',
    );
    const settings: readonly Setting[] = [
      ...(isQuick ? [] : [{}]),
      seedOf(shrunk),
      ...(params.length === 0 ? [] : [{ seed: shrunk.seed, params: Object.fromEntries(params) }]),
    ];
    const forms: readonly Form[] = isQuick ? ['first', 'role', 'exact'] : ['first', 'cause', 'role', 'exact'];
    for (const faults of timing?.forms(bounds.earliest, forms) ?? [])
      for (const setting of settings) yield [faults, setting];
    for (const setting of settings) yield [shrunk.faults, setting];
    yield [drawn.faults.filter(({ id }) => shrunk.faults.some((fault) => fault.id === id)), seedOf(drawn)];
    yield [drawn.faults, seedOf(drawn)];
  }

  /** No other check may be undecided, because the run would then not pass after a fix. */
  private fails(trial: Trial): boolean {
    const { property, safetyOnly = false, way } = this.evaluation;
    const outcome = this.runs.of(trial);
    if (answerOf(outcome, property, safetyOnly, way) !== 'same') return false;
    const isDecided = undecidedIn(outcome, safetyOnly).length === 0;
    this.isUndecided ||= !isDecided;
    return isDecided;
  }
}
