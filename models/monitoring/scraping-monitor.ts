/**
 * A Prometheus-style monitor that scrapes metrics periodically, keeps the samples in memory and evaluates rules.
 *
 * It sees only what is present at each scrape. A spike between two scrapes is invisible, and increments between the
 * last scrape and a crash are lost. A target that does not respond in time has `up == 0`, whether it is down or
 * partitioned. A series that disappears is stale immediately, and expressions on it are empty. An error-rate alert
 * therefore stays silent when the process that counts the errors dies. Use `absent` and `up` for that case.
 *
 * A crash loses all samples and alerts, so range queries then see only new samples. Prometheus restores `for` from
 * `ALERTS_FOR_STATE`, within its outage tolerance and grace period, but this model restarts the wait. An alert can
 * therefore fire later than in Prometheus, and never fires if the monitor restarts more often than `for`.
 */
import {
  checkOptions,
  ConfigError,
  copyOf,
  defineModel,
  parsePeriod,
  s,
  checkFraction,
  wholeNumber,
  type Actor,
  type Context,
  type Duration,
  type Flow,
  type Measured,
  type Micros,
  type NodeRef,
  type OptionFields,
} from '../../sim/internal.ts';
import { attempt } from '../base/attempt.ts';
import { scrapedSamples } from './exposition.ts';
import { dropOld, hasOld, keepSample, markGone, placeOf, seriesIn, type Head, type SeriesPlace } from './head.ts';
import { alertMetrics, FIRING, markOf, QUIET, TOLERATED } from './incidents.ts';
import { ALL_WELL, type AlertProtocol } from './monitor.ts';
import { labelIn, labelsOf, NAME, type Labels } from './promql/labels.ts';
import { longestRange } from './promql/longest-range.ts';
import { updateAlerts, evaluateRule, writeSamples, type RuleState } from './rule-evaluation.ts';
import { parseAlertRules, type AlertingRule, type RecordingRule, type RuleGroup } from './rules.ts';

export interface ScrapingMonitorOptions {
  /**
   * The nodes to scrape, by job name. Any node can be scraped. Its series get the labels `job` and `instance`.
   *
   * `ctx.count('served')` becomes `served_total`, `ctx.gauge('in progress', 3)` becomes `in_progress`, and
   * `ctx.observe('latency', µs)` becomes the histogram `latency_seconds`. `cpu_seconds_total`, `cpu_servers` and
   * `cpu_queue` are built in. Counters restart at 0 with each process. A name can have labels, as in
   * `ctx.count('orders{country="de"}')`, and reports show the sum over them.
   */
  readonly jobs: Readonly<Record<string, readonly NodeRef[]>>;
  /**
   * The recording and alerting rules, as the YAML text of a Prometheus rule file.
   *
   * Expressions support selectors, `rate`, `increase`, `histogram_quantile` and `absent`; `sum`, `avg`, `min`, `max`
   * and `count`, with `by` or `without` and as `_over_time` functions; and arithmetic, comparisons, `and`, `or` and
   * `unless`, with `on` or `ignoring`. Other PromQL features are rejected by name.
   */
  readonly rules: string;
  /**
   * The scrape interval. Must be positive.
   * @defaultValue `'1s'` (Prometheus uses 1 minute).
   */
  readonly every?: Duration;
  /**
   * The scrape timeout, after which a target counts as down. It must not exceed `every`.
   * @defaultValue The value of `every`.
   */
  readonly timeout?: Duration;
  /**
   * The evaluation interval of rule groups that do not specify one.
   * @defaultValue The value of `every`.
   */
  readonly evaluatesEvery?: Duration;
  /**
   * The maximum age of a sample that counts as current.
   * @defaultValue `'5m'`
   */
  readonly lookback?: Duration;
  /**
   * The nodes to notify when an alert fires or resolves.
   * @defaultValue None.
   */
  readonly notify?: readonly NodeRef<AlertProtocol>[];
  /**
   * The interval at which notifications of a firing alert are repeated, since messages can be lost.
   * @defaultValue `'1m'`
   */
  readonly resendInterval?: Duration;
  /**
   * Series that have any of these labels are dropped at scrape time, which limits cardinality.
   * @defaultValue None.
   */
  readonly dropLabels?: readonly string[];
  /**
   * The maximum number of samples per scrape. A larger scrape fails, and none of its samples is kept.
   * @defaultValue No limit.
   */
  readonly sampleLimit?: number;
  /**
   * The number of series that fit in memory. Each label value adds series, and one too many kills the process.
   * @defaultValue No limit.
   */
  readonly maxSeries?: number;
  /**
   * The clients' error rate in one second above which the monitor's quality metrics count an incident.
   * @defaultValue `0.05`
   */
  readonly incidentThreshold?: number;
}

const OPTIONS: OptionFields<ScrapingMonitorOptions> = {
  jobs: 'lists of nodes, by job name',
  rules: 'rules as YAML text',
  every: true,
  timeout: true,
  evaluatesEvery: true,
  lookback: true,
  notify: true,
  resendInterval: true,
  dropLabels: true,
  sampleLimit: true,
  maxSeries: true,
  incidentThreshold: true,
};

export interface ScrapingMonitorState {
  head: Head;
  /** The series in each target's last scrape, by target index. */
  seen: Map<number, readonly SeriesPlace[]>;
  /** The state of each rule, by its position in the file. */
  rules: Map<string, RuleState>;
  /** The history of alerts firing and resolving, on the monitor's monotonic clock. */
  told: { readonly at: Micros; readonly name: string; readonly isFiring: boolean }[];
}

type MonitorContext = Context<ScrapingMonitorState>;

/**
 * Creates a Prometheus-style monitor that scrapes metrics from nodes and evaluates PromQL recording and alerting rules.
 *
 * Counters: `scrapes`, `failed scrapes`, `alerts`, `failed rules`. Gauge: `series`. It also reports the time to detect
 * and clear, missed incidents and false alarms.
 * @throws ConfigError if an option or a rule is invalid.
 */
export function scrapingMonitor(options: ScrapingMonitorOptions): Actor<ScrapingMonitorState, Record<never, never>> {
  checkOptions(options, OPTIONS, 'scrapingMonitor');
  const work = new ScrapingMonitor(options);
  const tolerated = checkFraction(options.incidentThreshold ?? TOLERATED, 'scrapingMonitor.incidentThreshold');
  return defineModel<ScrapingMonitorState, Record<never, never>>({
    role: 'monitor',
    init: () => ({ head: new Map(), seen: new Map(), rules: new Map(), told: [] }),
    start: (_state, ctx) => work.start(ctx),
    figures: (_state, end) => alertMetrics(work.alerts, tolerated, end),
    phase: (state) => firingIn(state).join(', ') || ALL_WELL,
  });
}

/** Returns the distinct names of the firing alerts. */
function firingIn({ rules }: ScrapingMonitorState): readonly string[] {
  const firing = [...rules.values()].flatMap(({ alerts }) => [...alerts.values()].filter((alert) => alert.firing));
  return [...new Set(firing.map(({ labels }) => labelIn(labels, 'alertname')))];
}

/** Names the label with the most distinct values. */
function widestLabelText(samples: readonly { readonly labels: Labels }[]): string {
  const values = new Map<string, Set<string>>();
  for (const [name, value] of samples.flatMap(({ labels }) => labels))
    values.set(name, (values.get(name) ?? new Set<string>()).add(value));
  const [widest] = [...values].toSorted(([, a], [, b]) => b.size - a.size);
  return widest === undefined ? '' : `; the label ${widest[0]} has ${widest[1].size} values`;
}

interface Target {
  readonly ref: NodeRef;
  readonly labels: Labels;
}

/** The number of resend intervals after which a receiver considers an alert resolved, as in Prometheus. */
const REPEATS = 4;

/** Implements scraping and rule evaluation. Holds configuration only, no simulation state. */
class ScrapingMonitor {
  private readonly targets: readonly Target[];
  private readonly groups: readonly RuleGroup[];
  private readonly every: Micros;
  private readonly timeout: Micros;
  private readonly evaluatesEvery: Micros;
  private readonly lookback: Micros;
  /** The retention time of samples. */
  private readonly keeps: Micros;
  private readonly tells: readonly NodeRef<AlertProtocol>[];
  private readonly tellsAgain: Micros;
  /** How long a receiver treats an alert as firing without a repeated notification. */
  private readonly lasts: Micros;
  private readonly drops: readonly string[];
  private readonly sampleLimit: number;
  private readonly memory: number;

  constructor(options: ScrapingMonitorOptions) {
    const where = 'scrapingMonitor';
    this.targets = Object.entries(options.jobs).flatMap(
      ([job, refs]) =>
      refs.map((ref) => ({ ref, labels: [['instance', ref.id], ['job', job]] as const })), // prettier-ignore
    );
    if (this.targets.length === 0) throw new ConfigError(`${where}.jobs`, options.jobs, 'at least one node');
    this.groups = parseAlertRules(options.rules, `${where}.rules`);
    this.every = parsePeriod(options.every ?? s(1), `${where}.every`);
    this.timeout = parsePeriod(options.timeout ?? this.every, `${where}.timeout`);
    if (this.timeout > this.every)
      throw new ConfigError(`${where}.timeout`, options.timeout, 'no more than the scrape interval, `every`');
    this.evaluatesEvery = parsePeriod(options.evaluatesEvery ?? this.every, `${where}.evaluatesEvery`);
    this.lookback = parsePeriod(options.lookback ?? '5m', `${where}.lookback`);
    const rules = this.groups.flatMap((group) => group.rules);
    this.keeps = Math.max(this.lookback, ...rules.map(({ expression }) => longestRange(expression)));
    this.tells = options.notify ?? [];
    this.tellsAgain = parsePeriod(options.resendInterval ?? '1m', `${where}.resendInterval`);
    const rounds = this.groups.map((group) => group.every ?? this.evaluatesEvery);
    this.lasts = REPEATS * Math.max(this.tellsAgain, ...rounds);
    this.drops = options.dropLabels ?? [];
    this.sampleLimit = wholeNumber(options.sampleLimit ?? Infinity, `${where}.sampleLimit`, { max: Infinity });
    this.memory = wholeNumber(options.maxSeries ?? Infinity, `${where}.maxSeries`, { max: Infinity });
  }

  get alerts(): readonly string[] {
    return this.groups.flatMap(({ rules }) => rules.flatMap((rule) => ('alert' in rule ? [rule.alert] : [])));
  }

  start(ctx: MonitorContext): void {
    for (const alert of this.alerts) ctx.mark(markOf(alert), QUIET);
    // Stagger the scrapes, as Prometheus does, so that the responses do not all arrive at once.
    for (const [i, target] of this.targets.entries())
      ctx.spawn(this.scrapes(i, target, Math.floor((this.every * i) / this.targets.length), ctx));
    for (const group of this.groups) ctx.spawn(this.evaluations(group, ctx));
  }

  private *scrapes(number: number, target: Target, first: Micros, ctx: MonitorContext): Flow {
    yield* ctx.sleep(first);
    for (;;) {
      const at = ctx.clock.monotonic;
      const measured = yield* this.scrape(target, ctx);
      this.keep(number, target, { at, measured }, ctx);
      yield* ctx.sleep(Math.max(1, at + this.every - ctx.clock.monotonic));
    }
  }

  private *scrape({ ref }: Target, ctx: MonitorContext): Flow<Measured | undefined> {
    return (yield* attempt(ctx.forward(ref, '/metrics', {}, { timeout: this.timeout }))) as Measured | undefined;
  }

  /** Stores the result of a scrape. All samples get the time at which the scrape started. */
  private keep(
    number: number,
    { labels }: Target,
    { at, measured }: { readonly at: Micros; readonly measured: Measured | undefined },
    ctx: MonitorContext,
  ): void {
    const reported = measured === undefined ? [] : scrapedSamples(measured, labels);
    const all = reported.filter((sample) => !sample.labels.some(([name]) => this.drops.includes(name)));
    const isUp = measured !== undefined && all.length <= this.sampleLimit;
    const samples = isUp ? all : [];
    const own = (name: string, value: number) => ({ labels: labelsOf([...labels, [NAME, name]]), value });
    const duration = (ctx.clock.monotonic - at) / 1_000_000;
    const aboutIt = [
      own('up', Number(isUp)),
      own('scrape_duration_seconds', duration),
      own('scrape_samples_scraped', reported.length),
    ];
    const series = ctx.update((state) => {
      const places = samples.map((sample) => placeOf(sample.labels));
      const keys = new Set(places.map(([, key]) => key));
      for (const place of state.seen.get(number) ?? []) if (!keys.has(place[1])) markGone(state.head, place, at);
      for (const sample of [...samples, ...aboutIt]) keepSample(state.head, sample.labels, at, sample.value);
      state.seen.set(number, places);
      return seriesIn(state.head);
    });
    ctx.count(isUp ? 'scrapes' : 'failed scrapes');
    ctx.gauge('series', series);
    if (series > this.memory)
      ctx.exit(`out of memory: ${series} series exceed the limit of ${this.memory}${widestLabelText(samples)}`);
  }

  private *evaluations(group: RuleGroup, ctx: MonitorContext): Flow {
    const every = group.every ?? this.evaluatesEvery;
    for (;;) {
      yield* ctx.sleep(every);
      const at = ctx.clock.monotonic;
      // Each rule sees the results of the earlier rules in its group.
      for (const [i, rule] of group.rules.entries()) this.evaluate(`${group.name}/${i}`, rule, at, ctx);
      // Prune only occasionally, because it visits every series.
      if (hasOld(ctx.state.head, at - 1.25 * this.keeps)) ctx.update(({ head }) => dropOld(head, at - this.keeps));
    }
  }

  private evaluate(place: string, rule: RecordingRule | AlertingRule, at: Micros, ctx: MonitorContext): void {
    const { samples, problem } = evaluateRule(rule, ctx.state.head, at, this.lookback);
    if (problem !== undefined) {
      ctx.count('failed rules');
      ctx.note(`${place}: ${problem}`);
      return;
    }
    const news = ctx.update((state) => {
      let own = state.rules.get(place);
      if (own === undefined) {
        state.rules.set(place, { alerts: new Map(), written: [] });
        own = state.rules.get(place) as RuleState;
      }
      const { head } = state;
      if ('record' in rule) {
        if (samples.length === 0 && own.written.length > 0)
          ctx.note(`${rule.record} has no value any more, so no comparison with it is true`);
        writeSamples(own, head, samples, at);
        return [];
      }
      const all = updateAlerts(rule, own, { samples, at, head, tellsAgain: this.tellsAgain });
      for (const { isFiring, isNew } of all) if (isNew) state.told.push({ at, name: rule.alert, isFiring });
      return copyOf(all);
    });
    if ('alert' in rule) ctx.mark(markOf(rule.alert), firingIn(ctx.state).includes(rule.alert) ? FIRING : QUIET);
    for (const { labels, isFiring, isNew } of news) {
      if (isFiring && isNew) ctx.count('alerts');
      const lasts = isFiring ? { lasts: this.lasts } : {};
      const reported = { name: labelIn(labels, 'alertname'), isFiring, labels: Object.fromEntries(labels), ...lasts };
      for (const one of this.tells) ctx.send(one, 'alert', reported);
    }
  }
}
