/**
 * Asks processes every so often what they measure, keeps that for a while, and raises alerts by rules, as Prometheus does.
 *
 * It sees of each process only what was there when it looked: what has come and gone between two looks is unseen, and what was counted between the last look and a crash is
 * lost. Who does not answer in time is `up == 0`, whether it is down or merely cut off from here. What is no longer told counts as gone at once, and an expression about it is
 * then neither true nor false but empty: an alert on errors stays silent when whoever made them has died. `absent` and `up` are for that.
 *
 * A crash forgets all samples and alerts. Unlike Prometheus, it does not restore `for` from `ALERTS_FOR_STATE`: the wait starts again.
 */
import {
  CallError,
  checkOptions,
  ConfigError,
  copyOf,
  defineActor,
  parsePeriod,
  s,
  shareOf,
  wholeNumber,
  type Actor,
  type Context,
  type Duration,
  type Flow,
  type Measured,
  type Micros,
  type NodeRef,
  type OptionFields,
} from '../../sim/index.ts';
import { exposed } from './exposition.ts';
import { dropOld, hasOld, keepSample, markGone, placeOf, seriesIn, type Head, type SeriesPlace } from './head.ts';
import { alarmFigures, FIRING, markOf, QUIET, TOLERATED } from './incidents.ts';
import { ALL_WELL, type AlertProtocol } from './monitor.ts';
import { labelIn, labelsOf, NAME, type Labels } from './promql/labels.ts';
import { longestRange } from './promql/longest-range.ts';
import { alerted, resultOf, written, type RuleState } from './rule-evaluation.ts';
import { parseAlertRules, type AlertingRule, type RecordingRule, type RuleGroup } from './rules.ts';

export interface ScrapingMonitorOptions {
  /** Whom it asks, by the name of the job that they do: any nodes. Their series have the labels `job` and `instance`. */
  readonly jobs: Readonly<Record<string, readonly NodeRef[]>>;
  /** Recording and alerting rules as YAML, in the form of Prometheus' rule files. */
  readonly rules: string;
  /** Between two looks at a process, above 0. Default 1 s (Prometheus: 1 minute). */
  readonly every?: Duration;
  /** Who has not answered after this time counts as down; not longer than `every`. Default: as long. */
  readonly timeout?: Duration;
  /** Between two evaluations of a group of rules that does not say it itself. Default: as `every`. */
  readonly evaluatesEvery?: Duration;
  /** How old a sample may be to count as the present one. Default 5 minutes. */
  readonly lookback?: Duration;
  /** Told when an alert begins to fire, and when it ends. Default: nobody. */
  readonly tells?: readonly NodeRef<AlertProtocol>[];
  /** They are told again while it fires, since a message may be lost. Default 1 minute. */
  readonly tellsAgain?: Duration;
  /** Labels that no series is kept with: a process may tell more by them than anybody needs. Default none. */
  readonly drops?: readonly string[];
  /** Samples that one look may bring; with more it counts as failed, and nothing of it is kept. Default: no limit. */
  readonly sampleLimit?: number;
  /** Series that fit into its memory: with one more the process is killed. Default: no limit. */
  readonly memory?: number;
  /** Share of a second's requests that may fail before its figures take it for an incident. Default 0.05. */
  readonly tolerates?: number;
}

const OPTIONS: OptionFields<ScrapingMonitorOptions> = {
  jobs: 'lists of nodes by the name of their job',
  rules: 'rules as YAML text',
  every: true,
  timeout: true,
  evaluatesEvery: true,
  lookback: true,
  tells: true,
  tellsAgain: true,
  drops: true,
  sampleLimit: true,
  memory: true,
  tolerates: true,
};

export interface ScrapingMonitorState {
  head: Head;
  /** What each target has told last, by its number. */
  seen: Map<number, readonly SeriesPlace[]>;
  /** By the place of the rule in the file. */
  rules: Map<string, RuleState>;
  /** Who was woken when, on its monotonic clock. */
  told: { readonly at: Micros; readonly name: string; readonly isFiring: boolean }[];
}

type MonitorContext = Context<ScrapingMonitorState>;

/** The actor. Counters: scrapes, failed scrapes, alerts, failed rules. Gauge: series. Figures: what its alerts were worth. Throws ConfigError. */
export function scrapingMonitor(options: ScrapingMonitorOptions): Actor<ScrapingMonitorState, Record<never, never>> {
  checkOptions(options, OPTIONS, 'scrapingMonitor');
  const work = new ScrapingMonitor(options);
  const tolerated = shareOf(options.tolerates ?? TOLERATED, 'scrapingMonitor.tolerates');
  return defineActor<ScrapingMonitorState, Record<never, never>>({
    role: 'monitor',
    init: () => ({ head: new Map(), seen: new Map(), rules: new Map(), told: [] }),
    start: (_state, ctx) => work.start(ctx),
    figures: (_state, end) => alarmFigures(work.alerts, tolerated, end),
    phase: (state) => firingIn(state).join(', ') || ALL_WELL,
  });
}

/** The names of alerts that fire, each once. */
function firingIn({ rules }: ScrapingMonitorState): readonly string[] {
  const firing = [...rules.values()].flatMap(({ alerts }) => [...alerts.values()].filter((alert) => alert.firing));
  return [...new Set(firing.map(({ labels }) => labelIn(labels, 'alertname')))];
}

interface Target {
  readonly ref: NodeRef;
  readonly labels: Labels;
}

/** Times that somebody may miss an alert that is told again, until it counts as over: as many as Prometheus has it. */
const REPEATS = 4;

/** Holds options only. */
class ScrapingMonitor {
  private readonly targets: readonly Target[];
  private readonly groups: readonly RuleGroup[];
  private readonly every: Micros;
  private readonly timeout: Micros;
  private readonly evaluatesEvery: Micros;
  private readonly lookback: Micros;
  /** How long samples are needed. */
  private readonly keeps: Micros;
  private readonly tells: readonly NodeRef<AlertProtocol>[];
  private readonly tellsAgain: Micros;
  /** How long others are to believe an alert that is not told again. */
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
      throw new ConfigError(`${where}.timeout`, options.timeout, 'no more than the time between two looks, `every`');
    this.evaluatesEvery = parsePeriod(options.evaluatesEvery ?? this.every, `${where}.evaluatesEvery`);
    this.lookback = parsePeriod(options.lookback ?? '5m', `${where}.lookback`);
    const rules = this.groups.flatMap((group) => group.rules);
    this.keeps = Math.max(this.lookback, ...rules.map(({ expression }) => longestRange(expression)));
    this.tells = options.tells ?? [];
    this.tellsAgain = parsePeriod(options.tellsAgain ?? '1m', `${where}.tellsAgain`);
    const rounds = this.groups.map((group) => group.every ?? this.evaluatesEvery);
    this.lasts = REPEATS * Math.max(this.tellsAgain, ...rounds);
    this.drops = options.drops ?? [];
    this.sampleLimit = wholeNumber(options.sampleLimit ?? Infinity, `${where}.sampleLimit`, { most: Infinity });
    this.memory = wholeNumber(options.memory ?? Infinity, `${where}.memory`, { most: Infinity });
  }

  get alerts(): readonly string[] {
    return this.groups.flatMap(({ rules }) => rules.flatMap((rule) => ('alert' in rule ? [rule.alert] : [])));
  }

  start(ctx: MonitorContext): void {
    for (const alert of this.alerts) ctx.mark(markOf(alert), QUIET);
    // Spread, as Prometheus does, so that not all answers come at once.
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
    try {
      return (yield* ctx.forward(ref, '/metrics', {}, { deadline: this.timeout })) as Measured;
    } catch (error) {
      if (!(error instanceof CallError)) throw error;
      return undefined;
    }
  }

  /** All samples have the time at which the look began. */
  private keep(
    number: number,
    { labels }: Target,
    { at, measured }: { readonly at: Micros; readonly measured: Measured | undefined },
    ctx: MonitorContext,
  ): void {
    const told = measured === undefined ? [] : exposed(measured, labels);
    const all = told.filter((sample) => !sample.labels.some(([name]) => this.drops.includes(name)));
    const isUp = measured !== undefined && all.length <= this.sampleLimit;
    const samples = isUp ? all : [];
    const own = (name: string, value: number) => ({ labels: labelsOf([...labels, [NAME, name]]), value });
    const duration = (ctx.clock.monotonic - at) / 1_000_000;
    const aboutIt = [
      own('up', Number(isUp)),
      own('scrape_duration_seconds', duration),
      own('scrape_samples_scraped', told.length),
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
    if (series > this.memory) ctx.exit(`out of memory: ${series} series, and there is room for ${this.memory}`);
  }

  private *evaluations(group: RuleGroup, ctx: MonitorContext): Flow {
    const every = group.every ?? this.evaluatesEvery;
    for (;;) {
      yield* ctx.sleep(every);
      const at = ctx.clock.monotonic;
      // Each sees what those before it have written.
      for (const [i, rule] of group.rules.entries()) this.evaluate(`${group.name}/${i}`, rule, at, ctx);
      // Not each time, since it takes a look at every series.
      if (hasOld(ctx.state.head, at - 1.25 * this.keeps)) ctx.update(({ head }) => dropOld(head, at - this.keeps));
    }
  }

  private evaluate(place: string, rule: RecordingRule | AlertingRule, at: Micros, ctx: MonitorContext): void {
    const { samples, problem } = resultOf(rule, ctx.state.head, at, this.lookback);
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
        written(own, head, samples, at);
        return [];
      }
      const all = alerted(rule, own, { samples, at, head, tellsAgain: this.tellsAgain });
      for (const { isFiring, isNew } of all) if (isNew) state.told.push({ at, name: rule.alert, isFiring });
      return copyOf(all);
    });
    if ('alert' in rule) ctx.mark(markOf(rule.alert), firingIn(ctx.state).includes(rule.alert) ? FIRING : QUIET);
    for (const { labels, isFiring, isNew } of news) {
      if (isFiring && isNew) ctx.count('alerts');
      const lasts = isFiring ? { lasts: this.lasts } : {};
      const told = { name: labelIn(labels, 'alertname'), isFiring, labels: Object.fromEntries(labels), ...lasts };
      for (const one of this.tells) ctx.send(one, 'alert', told);
    }
  }
}
