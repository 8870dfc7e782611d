/**
 * A pass needs a steady state. A check that held is undecided if a longer run would violate it: a backlog grows, the misses of an SLO
 * continue, or a release has not finished. An SLO that has too few requests for its target gets a warning.
 */
import { valueAt } from '../../base/collections.ts';
import { durationText, instantText, s, type Micros } from '../../base/time.ts';
import { warning, type Warning } from '../../base/warning.ts';
import type { Objective } from '../../slo/metric-limit.ts';
import type { SteadyStateRules } from '../core/check-runner.ts';
import type { NodeView, RunView } from '../core/check.ts';
import { undecidedIfHeld } from '../core/not-evaluated.ts';
import { percentText } from '../core/ratio.ts';
import type { Rerun, Verdict } from '../core/verdict.ts';
import { advice, Forecaster, HORIZON, type Forecast } from './forecast.ts';
import type { SloEvidence } from '../core/slo-course.ts';
import { hiddenMisses, type ExcusedTime, type HeldSlo } from './hidden-misses.ts';
import { growsWith, requestEvidence } from './metric-evidence.ts';
import { loadPlanOf, type LoadPlan, type RolloutPlan, type SteadyStateOptions } from './options.ts';

/** The phases of a `rollout` that still has instances to replace. */
const UNFINISHED: readonly string[] = ['waiting', 'canary', 'rolling'];
const FINISHED: readonly string[] = ['baking', 'done'];
/** The time for which the advised run continues after a rollout or a peak. */
const AFTER_CHANGE = s(5);
/** The rule of three: n items without a miss show, with 95 % confidence, that fewer than 3/n miss. */
const CONFIDENT_MISSES = 3;
/** If no request can fail by chance, a sample is too small only if its error budget is below this share of a request. */
const LEAST_BUDGET_WITHOUT_CHANCE = 1 / 3;
/** The estimated number of events above which a longer run is not tried. */
const MAX_EVENTS = 1_000_000;
/** Pending work is piling up if a longer run ends with this many items more than twice as many. */
const PILED_UP = 40;
/** Begins the message of a verdict that is undecided because of a trend. */
const MET_SO_FAR = 'met so far, but';

const isAboutRelease = ({ reason }: Verdict): boolean => reason === 'unfinished-release';
const isHeld = ({ status, kind }: Verdict): boolean => status === 'held' && kind !== 'sometimes';

/** Returns what the verdict of a longer run says against a check that held. */
function doubtFrom({ pending = 0 }: Verdict, longer: Verdict, duration: Micros): string | undefined {
  const { at = 0, facts: { error } = {} } = longer.witness ?? {};
  const cause = error === undefined ? '' : `, where requests fail with ${String(error)} from ${instantText(at)}`;
  if (longer.status === 'violated')
    return `${MET_SO_FAR} violated in a longer run${cause}: ${longer.message}; ${advice(duration)} to see it`;
  if (longer.reason === 'worsening') return longer.message;
  if (longer.status === 'undecided' && longer.pending !== undefined && !isAboutRelease(longer))
    return `${MET_SO_FAR} in a run of ${durationText(duration)}, ${longer.message}`;
  return (longer.pending ?? 0) > 2 * pending + PILED_UP
    ? `${MET_SO_FAR} the pending work grows from ${pending} to ${longer.pending} in a run of ${durationText(duration)}`
    : undefined;
}

interface Sample {
  readonly check: string;
  readonly items: string;
  readonly budget: number;
  /** The number of misses that the budget must allow. */
  readonly least: number;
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
  private readonly slos: HeldSlo[] = [];
  /** The warnings about what the longer run has not covered either. */
  private readonly untested: Warning[] = [];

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

  judge(verdict: Verdict, evidence: SloEvidence, faults?: RunView['faults']): Verdict {
    const { course, items, budget } = evidence;
    const { check } = verdict;
    const least = this.plan.failsByChance || evidence.within !== undefined ? 1 : LEAST_BUDGET_WITHOUT_CHANCE;
    const sample = valueAt(this.samples, `${check} ${budget}`, () => ({ check, items, budget, least, size: 0 }));
    this.slos.push({ ...evidence, verdict });
    sample.size += course.count('started', 0, this.view.end);
    return withForecast(verdict, new Forecaster(this.view, this.plan, faults).ofSlo(evidence));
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

  confirmed(verdicts: readonly Verdict[], events: number, rerun: Rerun | undefined): readonly Verdict[] {
    if (!verdicts.some(isHeld)) return verdicts;
    const { durationParam, rollouts, window, peakAt } = this.plan;
    const { end } = this.view;
    const [release] = rollouts.flatMap((rollout) => this.doubtAbout(rollout) ?? []);
    const needed = Math.max(HORIZON * end, release?.duration ?? 0, (peakAt ?? 0) + AFTER_CHANGE);
    const duration = end + window * Math.ceil((needed - end) / window);
    const isWanted =
      rerun !== undefined &&
      durationParam !== undefined &&
      (release !== undefined ||
        peakAt !== undefined ||
        new Forecaster(this.view, this.plan).isSuspect(this.slos, verdicts));
    const fits = (events * duration) / end <= MAX_EVENTS;
    const longer = isWanted && fits ? rerun({ [durationParam]: durationText(duration) }) : [];
    const warn = (subject: string, message: string): number =>
      this.untested.push(warning('short-run', subject, message));
    if (release !== undefined && longer.some(isAboutRelease)) warn(release.id, release.reason);
    if (peakAt !== undefined && longer.length === 0)
      warn('peak', `the load peaks at ${durationText(peakAt)}, after the end; ${advice(peakAt + AFTER_CHANGE)}`);
    else if (
      isWanted &&
      release === undefined &&
      longer.length === 0 &&
      verdicts.every(({ status }) => status === 'held')
    )
      warn(
        'steady state',
        `the system may still be changing at the end, and the run is too large to be repeated for longer; try \`-p ${durationParam}=${durationText(duration)}\` once and accept this warning, or lower the load`,
      );
    return verdicts.map((verdict) => {
      if (!isHeld(verdict)) return verdict;
      const other = longer.find(({ check }) => check === verdict.check);
      const doubt = other && doubtFrom(verdict, other, duration);
      const message = other === undefined || doubt !== undefined ? (release?.reason ?? doubt) : undefined;
      if (message === undefined) return verdict;
      if (release !== undefined) return undecidedIfHeld(verdict, 'unfinished-release', message);
      return { ...undecidedIfHeld(verdict, 'worsening', message), ...(other?.risks && { risks: other.risks }) };
    });
  }

  private doubtAbout({
    id,
    at,
    perInstance,
    instances,
  }: RolloutPlan): (Forecast & { readonly id: string }) | undefined {
    const { end } = this.view;
    const until = Math.min(end, this.plan.until);
    const { phase = 'waiting', since = 0 } = this.phases.get(id) ?? {};
    // An instance of a rollout that has given up can still become ready.
    const isPending = UNFINISHED.includes(phase) || (phase === 'stuck' && since + perInstance > until);
    if (!isPending && !(FINISHED.includes(phase) && since > until)) return undefined;
    const finish = isPending ? at + Math.max(instances * perInstance, 2 * (end - at)) : since;
    const longer = this.plan.until < end - s(2) ? ', with a later `until`' : '';
    const duration = Math.max(finish, end) + AFTER_CHANGE;
    const reason = `the release ${id} had not finished when the load ended at ${instantText(until)}`;
    return { id, reason: `${reason}; ${advice(duration)}${longer}`, duration };
  }

  warnings(verdicts: readonly Verdict[]): readonly Warning[] {
    const held = new Set(verdicts.flatMap(({ check, status }) => (status === 'held' ? check : [])));
    const tooFew = [...this.samples.values()]
      .filter(({ check, budget, size, least }) => held.has(check) && budget > 0 && size < Math.round(least / budget))
      .map(({ check, items, budget, size }) =>
        warning(
          'short-run',
          check,
          `${check}: ${size} ${items} are too few to test a target of ${percentText(1 - budget)}; ` +
            `raise the rate or the duration to get at least ${Math.round(CONFIDENT_MISSES / budget)}`,
        ),
      );
    const { from, ramps, cycle } = this.plan;
    const isConstant = this.view.faults.length === 0 && from <= s(1) && !ramps && cycle === undefined;
    return [...this.untested, ...tooFew, ...hiddenMisses(this.slos, verdicts, this.excusedTimes(), isConstant)];
  }

  /** A fault also affects the requests that are in progress when it begins. Recovery from one that never heals counts from its start. */
  private excusedTimes(): readonly ExcusedTime[] {
    const { recovery, disturbances, timeout } = this.plan;
    if (recovery === undefined) return [];
    const { faults, end } = this.view;
    return [
      ...faults.map(({ at, until }) => ({ at, until: until < end ? until : at })),
      ...disturbances.map(({ at, until, id = '' }) => ({ at, until: this.phases.get(id)?.since ?? until })),
    ].map(({ at, until }) => ({ at: at - Math.min(timeout, recovery), until: until + recovery }));
  }
}

const withForecast = (verdict: Verdict, forecast: Forecast | undefined): Verdict =>
  forecast === undefined
    ? verdict
    : undecidedIfHeld(
        verdict,
        'worsening',
        `${MET_SO_FAR} ${forecast.reason}${forecast.isOverload ? '' : `; ${advice(forecast.duration)} to see whether it is missed`}`,
      );
