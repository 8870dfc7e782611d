/** Predicts whether an SLO that held would be missed if the run continued as it ended. */
import { durationText, s, type Micros } from '../../base/time.ts';
import type { RunView } from '../core/check.ts';
import type { Verdict } from '../core/verdict.ts';
import { percentText } from '../core/ratio.ts';
import { overloadText, perSecondText } from './backlog-growth.ts';
import {
  backlogTrend,
  isBacklogGauge,
  isRising,
  meanBetween,
  type BacklogPeriod,
  type BacklogTrend,
} from './backlog-trend.ts';
import type { LoadPlan } from './options.ts';
import type { BacklogSeries, SloEvidence } from '../core/slo-course.ts';

/** Why a longer run would miss an objective, and the length of a run that shows it. */
export interface Forecast {
  readonly reason: string;
  readonly duration: Micros;
  /** Set if arrivals exceed capacity, so that a longer run would tell nothing new. */
  readonly isOverload?: true;
}

/** Clients stop a second before the end. A load that ends earlier than this is meant to be finite. */
const LONGEST_PAUSE = s(2);
/**
 * A backlog that has merely not settled counts if it would reach the limit in a run this many times as long.
 * @internal
 */
export const HORIZON = 4;
/** A shorter share of the run after the last change shows no trend by itself. */
const LEAST_PERIOD = 1 / 8;
/** The standard deviations by which the final misses must exceed the budget. */
const SIGNIFICANCE = 3;
/** The misses have stopped if this many were expected since the last one. */
const STOPPED = 6;
/** Fewer waiting items can be those of a few long jobs. */
const LEAST_WAITING = 10;
/** With a shorter mean queue, the consumers are mostly idle. */
const LEAST_CONTENTION = 0.1;
/** Extrapolations are rough, so the advised run is longer by this factor. */
const MARGIN = 1.25;

/** A planned change after this share of the load has had little time to take effect. */
const LATE = 3 / 4;
/** The load begins by this time. */
const WARM_UP = s(1);
/** A backlog is worth a longer run if it ends this many items above this multiple of its earlier size. */
const SUSPECT_RISE = 2;
const SUSPECT_FACTOR = 1.25;
/** At this utilisation, a short run cannot tell a queue that is long by chance from one that grows. */
const SATURATED = 0.95;

export const advice = (duration: Micros): string =>
  `run for at least ${durationText(s(Math.ceil(Number((duration / s(1)).toPrecision(2)))))}`;

/** Returns whether the load is meant to end before the run does. */
const isFiniteLoad = ({ until }: LoadPlan, end: Micros): boolean => end - until > LONGEST_PAUSE + end / 32;

export class Forecaster {
  private readonly view: RunView;
  private readonly plan: LoadPlan;
  /** The time of the last change, including the start or the end of a fault. */
  private readonly from: Micros;
  private readonly until: Micros;
  private readonly continues: boolean;

  /** Create it when the run has ended. `faults` are those that concern the checked component. */
  constructor(view: RunView, plan: LoadPlan, faults: RunView['faults'] = view.faults) {
    const { end } = view;
    this.view = view;
    this.plan = plan;
    this.from = faults.reduce((last, { at, until }) => Math.max(last, until < end ? until : at), plan.from);
    this.until = Math.min(end, plan.until);
    this.continues = !isFiniteLoad(plan, end) && this.from < this.until;
  }

  ofSlo(evidence: SloEvidence): Forecast | undefined {
    const { waiting } = evidence;
    return (
      this.growingWait(evidence) ??
      this.continuingMisses(evidence) ??
      (waiting === undefined
        ? this.fillingQueue()
        : (this.slowDrain(evidence, waiting) ?? this.risingRedeliveries(evidence)))
    );
  }

  /** Returns true if the end of the load gives a reason to try a longer run: a lasting fault, a late change, a backlog, a saturated resource, or an SLO that is being missed. */
  isSuspect(slos: readonly SloEvidence[], verdicts: readonly Verdict[]): boolean {
    const { until, view } = this;
    if (isFiniteLoad(this.plan, view.end)) return false;
    if (view.healedAt === undefined || verdicts.some(({ pending = 0 }) => pending >= LEAST_WAITING)) return true;
    if (this.plan.drifts || this.plan.from > Math.max(WARM_UP, LATE * until)) return true;
    const start = Math.min(this.plan.from, WARM_UP);
    const after = (share: number): Micros => start + share * (until - start);
    const lastEighth = after(7 / 8);
    const isMissing = ({ course, budget }: SloEvidence): boolean =>
      course.count('missed', lastEighth, until) > Math.max(1, budget * course.count('started', lastEighth, until));
    const hasRisen = (series: BacklogSeries): boolean =>
      meanBetween(series, lastEighth, until) >
      SUSPECT_RISE + SUSPECT_FACTOR * meanBetween(series, after(1 / 4), after(1 / 2));
    const { gauges } = view.metrics.toJSON();
    const isSaturated = gauges.some(
      ({ name, series, capacity = Infinity }) =>
        name.endsWith('.busy') && series && meanBetween(series, after(1 / 2), until) > SATURATED * capacity,
    );
    const backlogs = gauges.flatMap(({ name, series }) => (isBacklogGauge(name) ? (series ?? []) : []));
    return (
      isSaturated || slos.some(isMissing) || [...backlogs, ...slos.map(({ course }) => course.backlog)].some(hasRisen)
    );
  }

  /** Predicts a metric that is proportional to a backlog of a node, and has used `share` of its limit. */
  ofBacklog(node: string, gauge: string, share: number): Forecast | undefined {
    const trend = this.trendOfGauge(node, gauge);
    const at = this.from + (this.until - this.from) / share;
    if (trend === undefined || !this.counts(trend, at)) return undefined;
    return this.ofGrowth(`the backlog of ${node} grows`, trend, at);
  }

  private trend(backlog: Pick<BacklogPeriod, 'series' | 'arrivals'>, warmUp = 0): BacklogTrend | undefined {
    const { until } = this;
    const from = this.from + warmUp;
    if (!this.continues || from >= until) return undefined;
    const period = { ...backlog, from, until, ramps: this.plan.ramps, cycle: this.plan.cycle };
    if (until - from >= LEAST_PERIOD * this.view.end) return backlogTrend(period);
    // A late fault or step must not hide an overload that outlasts it.
    return isRising(period) ? backlogTrend({ ...period, from: until / 2 }) : undefined;
  }

  private trendOfGauge(node: string, gauge: string): BacklogTrend | undefined {
    const { metrics, end } = this.view;
    const { series } = metrics.findGauge(node, gauge)?.toJSON() ?? {};
    const rate = Math.max(1, metrics.largestCount(node)) / end;
    return series && this.trend({ series, arrivals: (from, to) => rate * (to - from) });
  }

  private ofGrowth(fact: string, { isCertain, growth, rate }: BacklogTrend, at: Micros, advice?: string): Forecast {
    const duration = this.runUntil(at);
    if (!isCertain) return { reason: `${fact} by ${perSecondText(growth)}`, duration };
    const arrived = Math.max(growth, rate * s(1));
    return { reason: `${fact}: ${overloadText(arrived, arrived - growth, advice)}`, duration, isOverload: true };
  }

  private counts({ isCertain }: BacklogTrend, at: Micros): boolean {
    return isCertain || at <= HORIZON * this.view.end;
  }

  private runUntil(at: Micros): Micros {
    const { end } = this.view;
    return MARGIN * (Number.isFinite(at) ? Math.max(at, end) : HORIZON * end);
  }

  private growingWait({
    course,
    items,
    budget,
    within = Infinity,
    waiting,
    overloadAdvice,
  }: SloEvidence): Forecast | undefined {
    const arrivals = (from: Micros, to: Micros): number => course.count('started', from, to);
    // Without any queueing, the number in flight rises for as long as one item takes.
    const trend = this.trend({ series: course.backlog, arrivals }, course.shortest);
    if (trend === undefined) return undefined;
    const { timeout } = this.plan;
    const limit = waiting === undefined && trend.wait < timeout ? Math.min(within, timeout) : within;
    // From then on every item is late, which uses up the budget.
    const at = trend.reaches(limit) / (1 - budget);
    if (!this.counts(trend, at)) return undefined;
    const from = (this.from + this.until) / 2;
    const rateOf = (what: 'started' | 'ended'): number =>
      (course.count(what, from, this.until) * s(1)) / (this.until - from);
    const rates = { rate: rateOf('started') / s(1), growth: rateOf('started') - rateOf('ended') };
    return this.ofGrowth(
      `the backlog of ${items} grows`,
      rates.growth > 0 ? { ...trend, ...rates } : trend,
      at,
      overloadAdvice,
    );
  }

  /** A healthy start can hide that the system ends in a state that misses the objective. */
  private continuingMisses({ course, items, budget }: SloEvidence): Forecast | undefined {
    const { until } = this;
    if (!this.continues || this.plan.cycle !== undefined) return undefined;
    const from = Math.max(this.from, (3 * until) / 4);
    const middle = (from + until) / 2;
    const shareIn = (start: Micros, to: Micros): number =>
      course.count('missed', start, to) / Math.max(1, course.count('started', start, to));
    const started = course.count('started', from, until);
    const allowed = budget * started;
    const share = shareIn(from, until);
    const persists =
      Math.min(shareIn(from, middle), shareIn(middle, until)) > budget &&
      share * started > allowed + SIGNIFICANCE * Math.sqrt(Math.max(1, allowed)) &&
      share * course.count('started', course.lastMissAt, until) < STOPPED;
    if (!persists) return undefined;
    const spare = budget * course.count('started', 0, until) - course.count('missed', 0, until);
    const at = until + ((spare / (share - budget)) * (until - from)) / started;
    const reason = `${percentText(Number(share.toPrecision(2)))} of the last ${started} ${items} missed the objective`;
    return { reason, duration: this.runUntil(at) };
  }

  private fillingQueue(): Forecast | undefined {
    for (const node of this.plan.boundedQueues) {
      const { capacity = 0, max = 0 } = this.view.metrics.findGauge(node, 'queue limit.busy')?.toJSON() ?? {};
      const trend = max < capacity ? this.trendOfGauge(node, 'queue limit.busy') : undefined;
      if (trend === undefined) continue;
      const at = trend.reaches(capacity / trend.rate);
      if (this.counts(trend, at))
        return this.ofGrowth(`the backlog of ${node} grows towards its limit of ${capacity}`, trend, at);
    }
    return undefined;
  }

  /** Messages that fail again and again accumulate, and take more and more of the consumers' time from new ones. */
  private risingRedeliveries({ course, redeliveries }: SloEvidence): Forecast | undefined {
    const { from, until } = this;
    if (!this.continues || redeliveries === undefined) return undefined;
    const quarter = (until - from) / 4;
    const perMessage = (to: Micros): number =>
      redeliveries.count('started', to - quarter, to) / Math.max(1, course.count('started', to - quarter, to));
    const last = perMessage(until);
    const rises =
      redeliveries.count('started', until - quarter, until) >= LEAST_WAITING &&
      last > Math.max(1 / 2, 1.5 * perMessage(until - 2 * quarter)) &&
      meanBetween(course.backlog, until - quarter, until) >= LEAST_CONTENTION;
    const reason = `redeliveries keep rising, to ${Number(last.toPrecision(2))} for each new message`;
    return rises ? { reason, duration: this.runUntil(Infinity) } : undefined;
  }

  /** The items that wait at the end are not overdue yet, but they will be unless the queue drains faster than it has lately. */
  private slowDrain({ course, items, budget, within = Infinity }: SloEvidence, waiting: number): Forecast | undefined {
    const { end } = this.view;
    const step = end / 32;
    const steps = Array.from({ length: 8 }, (_, i) => end - i * step);
    const fastest = Math.max(...steps.map((to) => course.count('ended', to - step, to))) / step;
    const late = waiting - fastest * Math.max(0, MARGIN * within - (end - this.until));
    if (late < Math.max(LEAST_WAITING, budget * course.count('started', 0, end))) return undefined;
    const reason = `${waiting} ${items} still wait, and do not drain within ${durationText(within)}`;
    return { reason, duration: this.runUntil(this.until + within) };
  }
}
