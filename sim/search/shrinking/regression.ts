/** Chooses the faults that a finding offers as a regression test, and verifies them by a run. */
import { canonicalJson } from '../../base/values/json.ts';
import { conditionsOf, withExtension } from '../../base/run-seed.ts';
import { applicableChecks, skippedBySeed } from '../../check/core/applicability.ts';
import type { Verdict } from '../../check/core/verdict.ts';
import { scheduleJson, type FaultSchedule } from '../../faults/core/schedule.ts';
import { isStatedByStep } from '../../run/resolve-steps.ts';
import type { Scenario } from '../../run/scenario.ts';
import { nemesisOf } from '../../run/topology-of.ts';
import type { Form } from './anchors.ts';
import { FaultBounds } from './fault-bounds.ts';
import { shrink } from './minimise.ts';
import type { NecessityOptions } from './necessity.ts';
import { answerOf } from '../trials/oracle.ts';
import { Timing } from './timing.ts';
import type { TrialRuns } from '../trials/trial-runs.ts';
import { undecidedIn, type Trial } from '../trials/trial.ts';

/** Faults that a run has shown to violate the check of a finding. */
export interface RegressionTest {
  /** The faults, in the format that `parseSchedule` reads. */
  readonly faults: readonly Readonly<Record<string, unknown>>[];
  /** The seed of that run, if it is not the scenario's own. */
  readonly seed?: string;
  /** The parameters of that run that differ from those of the search. */
  readonly params?: Readonly<Record<string, unknown>>;
  /** Set if these are not the finding's shrunk faults: the reason why those cannot be the test. */
  readonly differsBecause?: string;
}

type Setting = Pick<RegressionTest, 'seed' | 'params'>;
type Candidate = readonly [faults: FaultSchedule, setting: Setting];

interface Failure {
  /** The trial as the search generated it. */
  readonly drawn: Trial;
  readonly shrunk: Trial;
  /** The parameters of the search, if a storm has lowered its load. */
  readonly fullLoad?: Trial['params'] | undefined;
  readonly timing: Timing | undefined;
  /** Whether to save runs by trying only the finding's seed, and fewer forms. */
  readonly isQuick: boolean;
  /** The number of runs that shrinking was allowed. */
  readonly budget: number;
}

/** The share of the budget for shrinking again. Without the load, the nodes and the jitter, there is less to try. */
const SECOND_SHARE = 1 / 3;
const STOPPED = 'the search ended before it had verified one';
const UNDECIDED = 'leave another check undecided, so the run would not pass after a fix';
const NEEDS_STORM_LOAD = "its faults need the repro's lower rate, which pasted faults cannot set";
const SKIPS_CHECK = 'need a seed that would switch off another check';

export class RegressionTests {
  private readonly runs: TrialRuns;
  private readonly scenario: Scenario;
  private readonly evaluation: NecessityOptions;
  /** The reason why the last faults that violated the check were rejected. */
  private flaw: string | undefined;

  constructor(runs: TrialRuns, evaluation: NecessityOptions) {
    this.runs = runs;
    this.scenario = runs.scenario;
    this.evaluation = evaluation;
  }

  /**
   * Returns the smallest faults that fail in the scenario as a user would run it: with all its operations and its jitter,
   * and if possible with its own seed and the search's parameters. Otherwise it returns the reason why there are none.
   */
  find(failure: Failure, stop: () => boolean): RegressionTest | string {
    const test = this.firstFailing(failure, stop);
    if (test !== undefined) return test;
    if (stop()) return STOPPED;
    if (failure.fullLoad !== undefined) return NEEDS_STORM_LOAD;
    // Shrinking again would keep the seed.
    if (this.flawOf(failure.shrunk) === SKIPS_CHECK) return `its faults ${SKIPS_CHECK}`;
    const obstacle = this.obstacleOf(failure.shrunk);
    for (const shrunk of this.shrinkAgain(failure, stop)) {
      if (stop()) return STOPPED;
      if (!this.fails(shrunk)) continue;
      const timing = failure.timing && new Timing(this.scenario, shrunk, this.evaluation, this.runs);
      // A verified test is worth the few runs that state it by steps.
      const other = this.firstFailing({ ...failure, shrunk, timing }, () => false);
      if (other !== undefined) return { ...other, differsBecause: `the shrunk faults ${obstacle}` };
    }
    return `its faults ${this.flaw ?? obstacle}`;
  }

  private firstFailing(failure: Failure, stop: () => boolean): RegressionTest | undefined {
    const { drawn, shrunk, fullLoad } = failure;
    const bounds = new FaultBounds(this.scenario, shrunk);
    const tried = new Set<string>();
    for (const [faults, setting] of this.candidates(failure, bounds)) {
      const test = { faults: scheduleJson(faults), ...setting };
      const key = canonicalJson(test);
      if (tried.has(key)) continue;
      tried.add(key);
      if (stop()) return undefined;
      const trial = {
        seed: setting.seed ?? this.scenario.seed,
        params: { ...(fullLoad ?? drawn.params), ...setting.params },
        faults,
      };
      const isTimed = !faults.some(isStatedByStep);
      if (!isTimed) this.runs.checkLimit();
      const resolved = isTimed ? trial : bounds.resolve(trial, shrunk.faults);
      if (resolved !== undefined && this.fails(resolved)) return test;
    }
    return undefined;
  }

  /** Returns why the faults of a shrunk trial are no test, as the end of a sentence about them. */
  private obstacleOf(shrunk: Trial): string {
    const { limited, noise, ...plain } = shrunk;
    if (this.violates(plain)) return this.flawOf(plain) ?? UNDECIDED;
    const needsLoad = limited !== undefined && (noise === undefined || !this.violates({ ...plain, noise }));
    const needsLatencies = noise !== undefined && !(needsLoad && this.violates({ ...plain, limited }));
    const needs = [...(needsLoad ? ['reduced load'] : []), ...(needsLatencies ? ['fixed network latencies'] : [])];
    return `need the repro's ${needs.join(' and ')}, which pasted faults cannot set`;
  }

  /** Shrinks the generated faults again, changing only what a test can state. Returns each stage, the smallest first. */
  private shrinkAgain({ drawn, shrunk, isQuick, budget }: Failure, stop: () => boolean): readonly Trial[] {
    const remaining = { ...drawn, faults: drawn.faults.filter(({ id }) => shrunk.faults.some((one) => one.id === id)) };
    const stages = new Set([drawn]);
    shrink(this.runs, this.violates(remaining) ? remaining : drawn, {
      ...this.evaluation,
      stop,
      // Half of the remaining runs are kept for verifying the test.
      budget: Math.floor(Math.min(budget * SECOND_SHARE, (this.runs.limit - this.runs.count) / 2)),
      onlyRemoves: isQuick,
      fixed: ['operations', 'nodes', 'noise'],
      progress: ({ trial }) => stages.add(trial),
    });
    return [...stages].toReversed();
  }

  /** Steps survive changes in timing, so they come first. */
  private *candidates({ drawn, shrunk, timing, isQuick }: Failure, bounds: FaultBounds): Generator<Candidate> {
    const params = Object.entries(shrunk.params).filter(
      ([name, value]) => value !== drawn.params[name] && typeof value === 'number',
    );
    // Without the extension, late faults would leave no time for recovery, and the test would fail after a fix too.
    const { extension } = conditionsOf(shrunk.seed);
    const own = extension === undefined ? {} : { seed: withExtension(this.scenario.seed, extension) };
    const settings: readonly Setting[] = [
      ...(isQuick ? [] : [own]),
      shrunk.seed === this.scenario.seed ? {} : { seed: shrunk.seed },
      ...(params.length === 0 ? [] : [{ seed: shrunk.seed, params: Object.fromEntries(params) }]),
    ];
    const forms: readonly Form[] = isQuick ? ['first', 'role', 'exact'] : ['first', 'cause', 'role', 'exact'];
    for (const faults of timing?.forms(bounds.earliest, forms) ?? [])
      for (const setting of settings) yield [faults, setting];
    for (const setting of settings) yield [shrunk.faults, setting];
  }

  private violates(trial: Trial): boolean {
    const { property, safetyOnly = false, way } = this.evaluation;
    return answerOf(this.runs.of(trial), property, safetyOnly, way) === 'same';
  }

  private flawOf(trial: Trial): string | undefined {
    const attempt = this.runs.confirmed(trial);
    if (attempt.result !== undefined && this.skipsCheck(trial, attempt.result.verdicts)) return SKIPS_CHECK;
    return undecidedIn(attempt, this.evaluation.safetyOnly ?? false).length > 0 ? UNDECIDED : undefined;
  }

  private skipsCheck({ seed, params, faults }: Trial, verdicts: readonly Verdict[]): boolean {
    const conditions = conditionsOf(seed);
    if (!conditions.isStorm && conditions.extension === undefined) return false;
    const { checks } = nemesisOf(this.scenario, params).requirements();
    return skippedBySeed(applicableChecks(checks, faults.length > 0), verdicts, conditions).length > 0;
  }

  private fails(trial: Trial): boolean {
    if (!this.violates(trial)) return false;
    const flaw = this.flawOf(trial);
    this.flaw = flaw ?? this.flaw;
    return flaw === undefined;
  }
}
