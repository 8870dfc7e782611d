/**
 * The metrics that a node's process records.
 *
 * All values go into the run's metrics, which survive crashes and merge the labelled series of a counter or histogram.
 * A scraper sees only the process's memory: each labelled series separately, counted since the process started, and the
 * gauges that it has set.
 */
import type { Micros } from '../../base/time.ts';
import { Counter } from '../../metrics/counter.ts';
import type { Gauge } from '../../metrics/gauge.ts';
import { Histogram } from '../../metrics/histogram.ts';
import { labelledName, type LabelledName, type MeasureLabels } from './labelled-name.ts';
import type { Node } from '../nodes/node.ts';
import { ResourceMeter } from './resource-meter.ts';

/** The upper bounds of the buckets of scraped histograms. */
const BUCKETS: readonly number[] = [
  1_000, 2_500, 5_000, 10_000, 25_000, 50_000, 100_000, 250_000, 500_000, 1_000_000, 2_500_000, 5_000_000, 10_000_000,
];

/** Gauges of work that a crash loses. They fall to 0 when the process ends. */
const VOLATILE: readonly string[] = ['threads.busy', 'threads.queue', 'concurrency.busy'];

/**
 * Metrics that the models record for the summary and the checks of a run. A scrape does not return them, so they cannot
 * change what a simulated monitor sees and does.
 */
const NOT_SCRAPED: ReadonlySet<string> = new Set([
  ...VOLATILE,
  'queue.delay',
  'queue.undelivered',
  'queue.oldestAt',
  'queue.enqueued',
  'threads.size',
  'threads.wait',
  'concurrency.size',
  'queue limit.size',
  'retry.calls',
  'retry.retries',
  'retry.conflicts',
  'autoscale.cpu',
  'autoscale.cpuTarget',
  'autoscale.load',
  'autoscale.loadTarget',
  'autoscale.max',
]);

const scraped = <T extends LabelledName>(measures: ReadonlyMap<string, T>): T[] =>
  [...measures.values()].filter(({ name }) => !NOT_SCRAPED.has(name));

type Measure = readonly [name: string, value: number, labels: MeasureLabels];

/** A scraped histogram with cumulative buckets, as in Prometheus. */
export interface MeasuredHistogram {
  readonly name: string;
  readonly labels: MeasureLabels;
  /** The cumulative count of values at or below each bound, in ascending order. */
  readonly buckets: readonly (readonly [bound: number, count: number])[];
  readonly count: number;
  readonly sum: number;
}

/** The result of scraping a process, as plain data. Metrics are in order of first use. */
export interface Measured {
  readonly counters: readonly Measure[];
  readonly gauges: readonly Measure[];
  readonly histograms: readonly MeasuredHistogram[];
}

interface Kept<T, B> extends LabelledName {
  /** The run-wide metric. */
  readonly all: T;
  /** The metric of this labelled series. Without labels it is `all`. */
  readonly own: T;
  /** The value when the process started. */
  readonly before: B;
}

interface Sums {
  readonly upTo: readonly number[];
  readonly count: number;
  readonly sum: number;
}

const NOTHING: Sums = { upTo: BUCKETS.map(() => 0), count: 0, sum: 0 };
const UNLABELLED: MeasureLabels = [];

export class Meters {
  readonly #node: Node;
  readonly #counters = new Map<string, Kept<Counter, number>>();
  readonly #gauges = new Map<string, LabelledName & { readonly gauge: Gauge }>();
  readonly #histograms = new Map<string, Kept<Histogram, Sums>>();
  #resources: Map<string, ResourceMeter> | undefined = undefined;
  #waits: Map<string, Map<number, Micros>> | undefined = undefined;
  #cpuBefore = 0;
  /** The counter that was used last, and its name. Most nodes increment the same one for each request. */
  #recent: Kept<Counter, number> | undefined = undefined;
  #recentText = '';

  constructor(node: Node) {
    this.#node = node;
  }

  count(text: string, n: number): void {
    let counter = this.#recent;
    if (counter === undefined || text !== this.#recentText) {
      this.#recent = counter = this.#counters.get(text) ?? this.#newCounter(text);
      this.#recentText = text;
    }
    counter.all.add(n);
    if (counter.own !== counter.all) counter.own.add(n);
  }

  #newCounter(text: string): Kept<Counter, number> {
    const { id, world } = this.#node;
    const { name, labels } = labelledName(text) ?? { name: text, labels: UNLABELLED };
    const all = world.metrics.counter(id, name, { series: true });
    const own = labels.length === 0 ? all : new Counter(world);
    const counter = { name, labels, all, own, before: own.value };
    this.#counters.set(text, counter);
    return counter;
  }

  gauge(text: string, level: number): void {
    let kept = this.#gauges.get(text);
    if (kept === undefined) {
      const series = VOLATILE.includes(text) || !NOT_SCRAPED.has(text);
      const gauge = this.#node.world.metrics.gauge(this.#node.id, text, { series });
      this.#gauges.set(text, (kept = { ...(labelledName(text) ?? { name: text, labels: UNLABELLED }), gauge }));
    }
    kept.gauge.set(level);
  }

  observe(text: string, value: number): void {
    const histogram = this.#histograms.get(text) ?? this.#newHistogram(text);
    histogram.all.record(value);
    if (histogram.own !== histogram.all) histogram.own.record(value);
  }

  #newHistogram(text: string): Kept<Histogram, Sums> {
    const { name, labels } = labelledName(text) ?? { name: text, labels: UNLABELLED };
    const all = this.#node.world.metrics.histogram(this.#node.id, name);
    const own = labels.length === 0 ? all : new Histogram();
    const histogram = { name, labels, all, own, before: own.count === 0 ? NOTHING : sumsOf(own) };
    this.#histograms.set(text, histogram);
    return histogram;
  }

  resource(name: string, capacity: number): ResourceMeter {
    const resources = (this.#resources ??= new Map<string, ResourceMeter>());
    let meter = resources.get(name);
    if (meter === undefined)
      resources.set(name, (meter = new ResourceMeter(this.#node.world.metrics, this.#node.id, name, capacity)));
    return meter;
  }

  beginWait(histogram: string, ticket: number): () => void {
    const { id, world } = this.#node;
    const all = (this.#waits ??= new Map<string, Map<number, Micros>>());
    const waits = all.get(histogram) ?? new Map<number, Micros>();
    if (!all.has(histogram)) world.metrics.includeOpenWaits(id, histogram, waits);
    all.set(histogram, waits.set(ticket, world.now));
    return () => void waits.delete(ticket);
  }

  /** Resets the in-memory metrics of a process that has ended. */
  forget(): void {
    for (const name of VOLATILE) this.#gauges.get(name)?.gauge.set(0);
    for (const meter of this.#resources?.values() ?? []) meter.reset();
    for (const waits of this.#waits?.values() ?? []) waits.clear();
    this.#counters.clear();
    this.#recent = undefined;
    this.#gauges.clear();
    this.#histograms.clear();
    this.#cpuBefore = this.#node.used.cpu?.busyTime ?? 0;
  }

  get measured(): Measured {
    const { cpu } = this.#node.used;
    const worked = ((cpu?.busyTime ?? 0) - this.#cpuBefore) / 1_000_000;
    const ofCpu = (...measures: readonly (readonly [string, number | undefined])[]): readonly Measure[] =>
      cpu === undefined ? [] : measures.map(([name, value = 0]) => [name, value, UNLABELLED]);
    return {
      counters: [
        ...ofCpu(['cpu.seconds', worked]),
        ...scraped(this.#counters).map((one): Measure => [one.name, one.own.value - one.before, one.labels]),
      ],
      gauges: [
        ...ofCpu(['cpu.servers', cpu?.servers], ['cpu.queue', cpu?.queued]),
        ...scraped(this.#gauges).map(({ name, gauge, labels }): Measure => [name, gauge.value, labels]),
      ],
      histograms: scraped(this.#histograms).map(({ name, labels, own, before }) => {
        const { upTo, count, sum } = sumsOf(own);
        const buckets = BUCKETS.map((bound, i) => [bound, (upTo[i] as number) - (before.upTo[i] as number)] as const);
        return { name, labels, buckets, count: count - before.count, sum: sum - before.sum };
      }),
    };
  }
}

const sumsOf = (histogram: Histogram): Sums => ({
  upTo: histogram.countsUpTo(BUCKETS),
  count: histogram.count,
  sum: histogram.sum,
});
