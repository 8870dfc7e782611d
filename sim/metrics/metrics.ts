/**
 * The metrics of a run: counters, gauges, histograms, marks (states) and figures (single values). Each has a name and a
 * scope, which is a node's name or '' for the whole run.
 */
import { ConfigError } from '../base/errors.ts';
import type { Micros } from '../base/time.ts';
import type { BucketOptions } from './buckets.ts';
import { Counter } from './counter.ts';
import type { Clock, CounterJson } from './counter.ts';
import { Figure } from './figure.ts';
import type { FigureJson } from './figure.ts';
import { Gauge } from './gauge.ts';
import type { GaugeJson } from './gauge.ts';
import { Histogram } from './histogram.ts';
import type { HistogramJson, Summary } from './histogram.ts';
import { LevelSeries } from './level-series.ts';
import { Mark } from './mark.ts';
import type { MarkJson } from './mark.ts';
import { SumSeries } from './sum-series.ts';

export interface MeasureOptions {
  /**
   * Whether to also record a time series: `true`, or the bucket options. The first request wins. For a counter it can
   * be requested until the first increment, because a check may fetch the counter earlier. For a gauge it can be
   * requested only on creation.
   * @defaultValue `false`
   */
  readonly series?: boolean | BucketOptions;
}

export interface GaugeOptions extends MeasureOptions {
  /**
   * The value at which the resource is full, such as the number of servers. Reports use it to show utilisation.
   * @defaultValue None.
   */
  readonly capacity?: number;
}

interface Named {
  readonly scope: string;
  readonly name: string;
}

/** All metrics as plain data. Each list is sorted by scope and then by name, in code-unit order. */
export interface MetricsJson {
  readonly counters: readonly (Named & CounterJson)[];
  readonly gauges: readonly (Named & GaugeJson)[];
  readonly histograms: readonly (Named & { readonly summary: Summary; readonly histogram: HistogramJson })[];
  /** The marks. Absent if there are none. */
  readonly marks?: readonly (Named & MarkJson)[];
  /** The values that actors compute at the end of the run. Absent if there are none. */
  readonly figures?: readonly (Named & FigureJson)[];
}

type Measure = Counter | Gauge | Histogram | Mark | Figure;

/** The start times of the waits that have not ended. */
export interface OpenWaits {
  values(): Iterable<Micros>;
}

/** The registry of a run's metrics. */
export class Metrics {
  readonly #clock: Clock;
  readonly #scopes = new Map<string, Map<string, Measure>>();
  readonly #openWaits = new Map<Histogram, OpenWaits>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /**
   * Returns the counter with this scope and name, creating it if necessary. Keep the handle instead of looking it up
   * again.
   * @throws ConfigError if the name belongs to another kind of metric.
   */
  counter(scope: string, name: string, options: MeasureOptions = {}): Counter {
    const made = this.#find(scope, name) ?? this.#keep(scope, name, new Counter(this.#clock));
    if (!(made instanceof Counter)) throw clash(scope, name, 'a counter');
    const series = sums(options.series);
    if (series !== undefined) made.keepSeries(series);
    return made;
  }

  /**
   * Returns the gauge with this scope and name.
   * @throws ConfigError if the name belongs to another kind of metric.
   */
  gauge(scope: string, name: string, options: GaugeOptions = {}): Gauge {
    const made =
      this.#find(scope, name) ??
      this.#keep(scope, name, new Gauge(this.#clock, levels(options.series), options.capacity));
    if (made instanceof Gauge) return made;
    throw clash(scope, name, 'a gauge');
  }

  /**
   * Returns the histogram with this scope and name.
   * @throws ConfigError if the name belongs to another kind of metric.
   */
  histogram(scope: string, name: string): Histogram {
    const made = this.#find(scope, name) ?? this.#keep(scope, name, new Histogram());
    if (made instanceof Histogram) return made;
    throw clash(scope, name, 'a histogram');
  }

  /**
   * Makes `toJSON` add the waits that have not ended to a histogram, with their length so far. It replaces the earlier `waits`.
   * @internal
   */
  includeOpenWaits(scope: string, name: string, waits: OpenWaits): void {
    this.#openWaits.set(this.histogram(scope, name), waits);
  }

  /**
   * Returns the mark with this scope and name.
   * @throws ConfigError if the name belongs to another kind of metric.
   */
  mark(scope: string, name: string): Mark {
    const made = this.#find(scope, name) ?? this.#keep(scope, name, new Mark(this.#clock));
    if (made instanceof Mark) return made;
    throw clash(scope, name, 'a mark');
  }

  /**
   * Returns the figure with this scope and name.
   * @throws ConfigError if the name belongs to another kind of metric.
   */
  figure(scope: string, name: string): Figure {
    const made = this.#find(scope, name) ?? this.#keep(scope, name, new Figure());
    if (made instanceof Figure) return made;
    throw clash(scope, name, 'a figure');
  }

  /**
   * Returns a gauge without creating it.
   * @internal
   */
  findGauge(scope: string, name: string): Gauge | undefined {
    const measure = this.#find(scope, name);
    return measure instanceof Gauge ? measure : undefined;
  }

  /** @internal */
  findCounter(scope: string, name: string): Counter | undefined {
    const measure = this.#find(scope, name);
    return measure instanceof Counter ? measure : undefined;
  }

  /**
   * Returns the value of a counter, without creating it.
   * @internal
   */
  total(scope: string, name: string): number {
    return this.findCounter(scope, name)?.value ?? 0;
  }

  /**
   * Returns the highest value among the counters of a scope, which approximates the number of its requests.
   * @internal
   */
  largestCount(scope: string): number {
    const measures = [...(this.#scopes.get(scope)?.values() ?? [])];
    return measures.reduce((most: number, one) => (one instanceof Counter ? Math.max(most, one.value) : most), 0);
  }

  toJSON(): MetricsJson {
    const counters: (Named & CounterJson)[] = [];
    const gauges: (Named & GaugeJson)[] = [];
    const histograms: MetricsJson['histograms'][number][] = [];
    const marks: (Named & MarkJson)[] = [];
    const figures: (Named & FigureJson)[] = [];
    for (const scope of [...this.#scopes.keys()].sort(byCodeUnit)) {
      const measures = this.#scopes.get(scope) as Map<string, Measure>;
      for (const name of [...measures.keys()].sort(byCodeUnit)) {
        const measure = measures.get(name) as Measure;
        if (measure instanceof Counter) counters.push({ scope, name, ...measure.toJSON() });
        else if (measure instanceof Gauge) gauges.push({ scope, name, ...measure.toJSON() });
        else if (measure instanceof Mark) marks.push({ scope, name, ...measure.toJSON() });
        else if (measure instanceof Figure) figures.push({ scope, name, ...measure.toJSON() });
        else {
          const all = this.#withOpenWaits(measure);
          if (all !== undefined) histograms.push({ scope, name, summary: all.summary(), histogram: all.toJSON() });
        }
      }
    }
    return {
      counters,
      gauges,
      histograms,
      ...(marks.length === 0 ? {} : { marks }),
      ...(figures.length === 0 ? {} : { figures }),
    };
  }

  /** Returns undefined for a histogram of waits in which nothing has waited. */
  #withOpenWaits(ended: Histogram): Histogram | undefined {
    const waits = this.#openWaits.get(ended);
    if (waits === undefined) return ended;
    const all = new Histogram();
    all.merge(ended);
    for (const since of waits.values()) all.record(Math.max(0, Math.round(this.#clock.now - since)));
    return all.count === 0 ? undefined : all;
  }

  #find(scope: string, name: string): Measure | undefined {
    return this.#scopes.get(scope)?.get(name);
  }

  #keep(scope: string, name: string, measure: Measure): Measure {
    let measures = this.#scopes.get(scope);
    if (measures === undefined) {
      measures = new Map();
      this.#scopes.set(scope, measures);
    }
    measures.set(name, measure);
    return measure;
  }
}

const byCodeUnit = (a: string, b: string): number => (a < b ? -1 : a > b ? 1 : 0);

function sums(series: MeasureOptions['series']): SumSeries | undefined {
  if (series === undefined || series === false) return undefined;
  return new SumSeries(series === true ? {} : series);
}

function levels(series: MeasureOptions['series']): LevelSeries | undefined {
  if (series === undefined || series === false) return undefined;
  return new LevelSeries(series === true ? {} : series);
}

const clash = (scope: string, name: string, expected: string): ConfigError =>
  new ConfigError(
    'metric',
    scope === '' ? name : `${scope}: ${name}`,
    `${expected}; the name is taken by another kind of metric`,
  );
