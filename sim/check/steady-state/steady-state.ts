/**
 * A pass needs a steady state. A check that held is undecided if a longer run would violate it: a backlog grows, the misses of an SLO
 * continue, or a release has not finished. An SLO that has too few requests for its target gets a warning.
 */
import { valueAt } from '../../base/collections.ts';
import { instantText, s, type Micros } from '../../base/time.ts';
import type { Objective } from '../../slo/metric-limit.ts';
import type { SteadyStateRules } from '../core/check-runner.ts';
import type { NodeView, RunView } from '../core/check.ts';
import { undecidedIfHeld } from '../core/not-evaluated.ts';
import { percentText } from '../core/ratio.ts';
import type { Verdict } from '../core/verdict.ts';
import { advice, Forecaster, type Forecast } from './forecast.ts';
import type { SloEvidence } from '../core/slo-course.ts';
import { growsWith, requestEvidence } from './metric-evidence.ts';
import { loadPlanOf, type LoadPlan, type RolloutPlan, type SteadyStateOptions } from './options.ts';

/** The phases of a `rollout` that still has instances to replace. */
const UNFINISHED: readonly string[] = ['waiting', 'canary', 'rolling'];
const FINISHED: readonly string[] = ['baking', 'done'];
/** The time for which the advised run continues after a rollout. */
const AFTER_ROLLOUT = s(5);
/** The rule of three: n items without a miss show, with 95 % confidence, that fewer than 3/n miss. */
const CONFIDENT_MISSES = 3;

interface Sample {
  readonly check: string;
  readonly items: string;
  readonly budget: number;
  size: number;
}

/** Returns the last argument of a `CheckRunner`. */
export const steadyStateRules = (
  options: SteadyStateOptions | undefined,
): ((view: RunView) => SteadyStateRules) | undefined => options && ((view) => new SteadyState(view, options));

class SteadyState implements SteadyStateRules {
  private readonly view: RunView;
  private readonly plan: LoadPlan;
  /** The phase of each rollout, and the time at which it began. */
  private readonly phases = new Map<string, { readonly phase: string; readonly since: Micros }>();
  /** The client groups of one check are one sample. */
  private readonly samples = new Map<string, Sample>();

  /** @throws ConfigError if an option is invalid. */
  constructor(view: RunView, options: SteadyStateOptions) {
    this.view = view;
    this.plan = loadPlanOf(options);
  }

  get watched(): readonly string[] {
    return this.plan.rollouts.map(({ id }) => id);
  }

  handled({ id, phase, status }: NodeView): void {
    const last = this.phases.get(id)?.phase ?? '';
    // A rollout that restarts forgets that it had finished.
    if (status === 'up' && phase !== last && !(FINISHED.includes(last) && phase !== 'taking back'))
      this.phases.set(id, { phase, since: this.view.now });
  }

  judge(verdict: Verdict, evidence: SloEvidence): Verdict {
    const { course, items, budget } = evidence;
    const { check } = verdict;
    const sample = valueAt(this.samples, `${check} ${budget}`, () => ({ check, items, budget, size: 0 }));
    sample.size += course.count('started', 0, this.view.end);
    return withForecast(verdict, new Forecaster(this.view, this.plan).ofSlo(evidence));
  }

  judgeMetric(held: Verdict, objective: Objective, gauges: readonly { scope: string; name: string }[]): Verdict {
    const evidence = requestEvidence(objective, this.view);
    if (evidence !== undefined) return this.judge(held, evidence);
    const forecaster = new Forecaster(this.view, this.plan);
    const share = (held.measured?.value ?? 0) / objective.limit;
    const [forecast] = gauges
      .filter((gauge) => growsWith(objective, gauge))
      .flatMap(({ scope, name }) => forecaster.ofBacklog(scope, name, share) ?? []);
    return withForecast(held, forecast);
  }

  withRollouts(verdicts: readonly Verdict[]): readonly Verdict[] {
    const [doubt] = this.plan.rollouts.flatMap((rollout) => this.doubtAbout(rollout) ?? []);
    if (doubt === undefined) return verdicts;
    return verdicts.map((verdict) => (verdict.kind === 'sometimes' ? verdict : undecidedIfHeld(verdict, doubt)));
  }

  private doubtAbout({ id, at, perInstance, instances }: RolloutPlan): string | undefined {
    const { end } = this.view;
    const until = Math.min(end, this.plan.until);
    const { phase = 'waiting', since = 0 } = this.phases.get(id) ?? {};
    // An instance of a rollout that has given up can still become ready.
    const isPending = UNFINISHED.includes(phase) || (phase === 'stuck' && since + perInstance > until);
    if (!isPending && !(FINISHED.includes(phase) && since > until)) return undefined;
    const finish = isPending ? at + Math.max(instances * perInstance, 2 * (end - at)) : since;
    const longer = this.plan.until < end - s(2) ? ', with a later `until`' : '';
    return `the release ${id} had not finished when the load ended at ${instantText(until)}; ${advice(Math.max(finish, end) + AFTER_ROLLOUT)}${longer}`;
  }

  warnings(verdicts: readonly Verdict[]): readonly string[] {
    const held = new Set(verdicts.flatMap(({ check, status }) => (status === 'held' ? check : [])));
    return [...this.samples.values()]
      .filter(({ check, budget, size }) => held.has(check) && budget > 0 && size < Math.round(1 / budget))
      .map(
        ({ check, items, budget, size }) =>
          `${check}: ${size} ${items} are too few to test a target of ${percentText(1 - budget)}; ` +
          `raise the rate or the duration to get at least ${Math.round(CONFIDENT_MISSES / budget)}`,
      );
  }
}

const withForecast = (verdict: Verdict, forecast: Forecast | undefined): Verdict =>
  forecast === undefined
    ? verdict
    : undecidedIfHeld(
        verdict,
        `met so far, but ${forecast.reason}; ${advice(forecast.duration)} to see whether it is missed`,
      );
