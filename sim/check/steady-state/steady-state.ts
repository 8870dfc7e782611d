/**
 * A pass needs a steady state. A check that held is undecided if a longer run would violate it: a backlog grows, the misses of an SLO
 * continue, or a release has not finished. An SLO that has too few requests for its target gets a longer run too.
 */
import { diagnostic } from '../../base/diagnostics/diagnostic.ts';
import { durationText, instantText, s, type Micros } from '../../base/time.ts';
import { exceptionFor, type Exceptions } from '../../base/diagnostics/exceptions.ts';
import type { Warning } from '../../base/diagnostics/warning.ts';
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
const MAX_EVENTS = 3_000_000;
/** Pending work is piling up if a longer run ends with this many items more than twice as many. */
const PILED_UP = 40;
/** Begins the message of a verdict that is undecided because of a trend. */
const MET_SO_FAR = 'met so far, but';

const isAboutRelease = ({ reason }: Verdict): boolean => reason === 'unfinished-release';
const isShortRun = ({ type }: Verdict): boolean => type === 'short-run';
const isViolated = ({ status }: Verdict): boolean => status === 'violated';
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

/**
 * Returns the last argument of a `CheckRunner`. `exceptions` is given only for a run that reports gaps: one with the faults
 * that the scenario states, or with none. The faults that a search generates may leave any backlog.
 */
export const steadyStateRules = (
  options: SteadyStateOptions | undefined,
  exceptions?: Exceptions,
): ((view: RunView) => SteadyStateRules) | undefined =>
  options && ((view) => new SteadyState(view, options, exceptions));

interface LongerRun {
  readonly duration: Micros;
  /** Empty if the run is too large, or may not be repeated. */
  readonly verdicts: readonly Verdict[];
}

class SteadyState implements SteadyStateRules {
  private readonly view: RunView;
  private readonly plan: LoadPlan;
  private readonly exceptions: Exceptions | undefined;
  /** The phase of each rollout, and the time at which it began. */
  private readonly phases = new Map<string, { readonly phase: string; readonly since: Micros }>();
  /** The client groups of one check are one sample. */
  private readonly samples = new Map<string, Sample>();
  private readonly slos: HeldSlo[] = [];
  /** What the longer run has not covered either. */
  private readonly untested: Warning[] = [];
  private events = 0;
  private rerun: Rerun | undefined;
  private longer: LongerRun | undefined;

  /** @throws ConfigError if an option is invalid. */
  constructor(view: RunView, options: SteadyStateOptions, exceptions: Exceptions | undefined) {
    this.view = view;
    this.plan = loadPlanOf(options);
    this.exceptions = exceptions;
  }

  get maxOutage(): Micros | undefined {
    return this.plan.maxOutage;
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
    const sample = this.samples.getOrInsertComputed(`${check} ${budget}`, () => ({
      check,
      items,
      budget,
      least,
      size: 0,
    }));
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
    this.events = events;
    this.rerun = rerun;
    const all = verdicts.some(isHeld) ? this.afterLongerRun(verdicts) : verdicts;
    return this.exceptions === undefined ? all : all.map(asOpenDoubt);
  }

  private afterLongerRun(verdicts: readonly Verdict[]): readonly Verdict[] {
    const { durationParam, rollouts, peakAt } = this.plan;
    const [release] = rollouts.flatMap((rollout) => this.doubtAbout(rollout) ?? []);
    const mayLengthen = this.rerun !== undefined && durationParam !== undefined;
    const isSuspect = mayLengthen && new Forecaster(this.view, this.plan).isSuspect(this.slos, verdicts);
    const small = this.smallSamples(verdicts).filter((sample) => !this.isExcepted(tooFew(sample)));
    const lengths = small.map((sample) => this.durationFor(sample));
    if (release !== undefined) lengths.push(release.duration);
    if (peakAt !== undefined) lengths.push(peakAt + AFTER_CHANGE);
    const { duration, verdicts: longer } =
      isSuspect || lengths.length > 0 ? this.longerRun(lengths, small.length > 0) : NO_RUN;
    const addGap = (subject: string, message: string): number =>
      this.untested.push(diagnostic('short-run', subject, message));
    if (release !== undefined && longer.some(isAboutRelease)) addGap(release.id, release.reason);
    if (peakAt !== undefined && longer.length === 0)
      addGap('peak', `the load peaks at ${durationText(peakAt)}, after the end; ${advice(peakAt + AFTER_CHANGE)}`);
    else if (isSuspect && release === undefined && longer.length === 0 && verdicts.every(isHeld))
      addGap(
        'steady state',
        `the system may still be changing at the end, and the run is too large to be repeated for longer; try \`-p ${durationParam}=${durationText(duration)}\` once, or lower the load`,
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

  lasting(gaps: readonly Warning[], verdicts: readonly Verdict[]): readonly Warning[] {
    if (this.exceptions === undefined || verdicts.some(isViolated)) return [];
    const excepted = gaps.filter((gap) => this.isExcepted(gap));
    if (excepted.length === gaps.length) return gaps;
    const { verdicts: longer } = this.longerRun([], false);
    const hasDrained = longer.length > 0 && longer.every((one) => one.status === 'held' || isShortRun(one));
    return hasDrained ? excepted : gaps;
  }

  private isExcepted(gap: Warning): boolean {
    return this.exceptions !== undefined && exceptionFor(this.exceptions, gap) !== undefined;
  }

  /** Repeats the run once, for at least `HORIZON` times as long and for each of `lengths`. A finite load grows only for `moreItems`. */
  private longerRun(lengths: readonly Micros[], moreItems: boolean): LongerRun {
    if (this.longer !== undefined) return this.longer;
    const { durationParam, untilParams, until, window } = this.plan;
    const { end } = this.view;
    const duration = end + window * Math.ceil((Math.max(HORIZON * end, ...lengths) - end) / window);
    const mayRun = durationParam !== undefined && duration <= this.longestRun + window;
    const ends = moreItems ? untilParams.map((name) => [name, durationText(until + duration - end)]) : [];
    const verdicts = mayRun
      ? (this.rerun?.({ ...Object.fromEntries(ends), [durationParam]: durationText(duration) }) ?? [])
      : [];
    return (this.longer = { duration, verdicts });
  }

  private get longestRun(): Micros {
    return (Math.min(this.view.end, this.plan.until) * MAX_EVENTS) / Math.max(1, this.events);
  }

  /** Returns the samples of the SLOs that held on so few items that their budget is less than one of them. */
  private smallSamples(verdicts: readonly Verdict[]): readonly Sample[] {
    if (this.exceptions === undefined || verdicts.some(isViolated)) return [];
    const held = new Set(verdicts.filter(isHeld).map(({ check }) => check));
    return [...this.samples.values()].filter(
      ({ check, budget, size, least }) =>
        held.has(check) && size > 0 && size < Math.round(least / budget) && budget > 0,
    );
  }

  /** Returns the length of a run that has enough items for confidence, or as many as a run may have. */
  private durationFor({ budget, size, least }: Sample): Micros {
    const wanted = (CONFIDENT_MISSES * least) / budget;
    return Math.min(this.longestRun, this.view.end + this.plan.until * (wanted / size - 1));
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
    const { from, ramps, cycle } = this.plan;
    const isConstant = this.view.faults.length === 0 && from <= s(1) && !ramps && cycle === undefined;
    return [...this.gaps(verdicts), ...hiddenMisses(this.slos, verdicts, this.excusedTimes(), isConstant)];
  }

  /** A measurement makes no longer runs, so it says nothing about what one would cover. */
  private gaps(verdicts: readonly Verdict[]): readonly Warning[] {
    const isMeasurement = this.rerun === undefined && this.plan.durationParam !== undefined;
    if (this.exceptions === undefined || isMeasurement || verdicts.some(isViolated)) return [];
    const { verdicts: longer } = this.longer ?? NO_RUN;
    const stillTooFew = this.smallSamples(verdicts)
      .map(tooFew)
      .filter((gap) => {
        const remains = longer.some((one) => isShortRun(one) && one.scope === gap.subject);
        return remains || longer.length === 0 || this.isExcepted(gap);
      });
    return [...this.untested, ...stillTooFew];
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

/** The other schedules of a search cannot answer a trend that the scenario has by itself. */
function asOpenDoubt(verdict: Verdict): Verdict {
  const { unjudged: _, ...open } = verdict;
  return verdict.reason === 'worsening' ? open : verdict;
}

const NO_RUN: LongerRun = { duration: 0, verdicts: [] };

const tooFew = ({ check, items, budget, size }: Sample): Warning =>
  diagnostic(
    'short-run',
    check,
    `${size} ${items} are too few to test a target of ${percentText(1 - budget)}; ` +
      `raise the rate or the duration to get at least ${Math.round(CONFIDENT_MISSES / budget)}`,
  );

const withForecast = (verdict: Verdict, forecast: Forecast | undefined): Verdict =>
  forecast === undefined
    ? verdict
    : undecidedIfHeld(
        verdict,
        'worsening',
        `${MET_SO_FAR} ${forecast.reason}${forecast.isOverload ? '' : `; ${advice(forecast.duration)} to see whether it is missed`}`,
      );
