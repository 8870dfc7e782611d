/**
 * A run in figures, by name. Of every run, from its user requests (background jobs are left out): `ok`, `fail`, `info` (shares), `throughput` and `goodput`
 * (operations answered and answered ok, a second), `latency.mean`, `.p50`, `.p90`, `.p95`, `.p99`, `.max` (µs, operations that ended
 * ok, from when the client meant to begin). Requests that were due and never begun count as `info`, and with the time that they had waited.
 * Of each client group: `<group>/availability`, `/throughput`, `/goodput` and `/latency.*`. Of its measurements: `<scope>/<name>` (a counter's total), `.mean` and `.max` (gauges),
 * `.mean`, `.p50` … `.max` (histograms, in their own unit); `*` in the place of the scope takes all scopes together: sums of counters,
 * merged histograms. A counter that never counted in a run is 0 there. What actors give as figures: `<scope>/<name>`, NaN where it cannot be known.
 */
import { checkOptions, type OptionFields } from '../base/options.ts';
import type { Micros } from '../base/time.ts';
import { Histogram, type Summary } from '../metrics/histogram.ts';
import type { MetricsJson } from '../metrics/metrics.ts';
import type { RunResult } from '../run/result.ts';
import { requestMetrics, STATISTICS } from './request-metrics.ts';

/** Figures by name, in a fixed order. A figure that a run has no data for is absent. */
export type Figures = ReadonlyMap<string, number>;

export interface FigureOptions {
  /** Operations meant to begin before this instant are left out. Default 0. Measurements of nodes always cover the whole run. */
  readonly warmUp?: Micros;
  /**
   * Measures as an SLO does: latency and error rate are those of the worst client group, and a failed request counts as late in every percentile.
   * @defaultValue false
   */
  readonly forObjectives?: boolean;
}

const FIGURE_OPTIONS: OptionFields<FigureOptions> = { warmUp: true, forObjectives: true };

/** Figures that are durations in µs. */
export const isDuration = (name: string): boolean => /(^|\/)latency\./.test(name);

export function figuresOf(result: RunResult, options: FigureOptions = {}): Figures {
  checkOptions(options, FIGURE_OPTIONS, 'figuresOf');
  const { warmUp = 0, forObjectives = false } = options;
  const ofRequests = requestMetrics(result, { warmUp, forObjectives });
  const figures = new Map(ofRequests);
  ofMeasures(result.metrics, figures);
  // A client's own latency histogram ignores the warm-up and unsent requests.
  for (const [name, value] of ofRequests) figures.set(name, value);
  return figures;
}

function ofMeasures(measures: MetricsJson, figures: Map<string, number>): void {
  const { counters, gauges, histograms, figures: given = [] } = measures;
  const totals = new Map<string, number>();
  for (const { scope, name, value } of counters) {
    figures.set(`${scope}/${name}`, value);
    totals.set(name, (totals.get(name) ?? 0) + value);
  }
  for (const [name, total] of totals) figures.set(`*/${name}`, total);
  for (const { scope, name, mean, max } of gauges) {
    figures.set(`${scope}/${name}.mean`, mean);
    figures.set(`${scope}/${name}.max`, max);
  }
  for (const { scope, name, value } of given) figures.set(`${scope}/${name}`, value ?? NaN);
  const merged = new Map<string, Histogram>();
  for (const { scope, name, summary, histogram } of histograms) {
    setSummary(`${scope}/${name}`, summary, figures);
    const all = merged.get(name) ?? new Histogram();
    all.merge(Histogram.fromJSON(histogram));
    merged.set(name, all);
  }
  for (const [name, all] of merged) setSummary(`*/${name}`, all.summary(), figures);
}

function setSummary(name: string, summary: Summary, figures: Map<string, number>): void {
  for (const statistic of STATISTICS) figures.set(`${name}.${statistic}`, summary[statistic]);
}
