/**
 * The metrics of a run, by name.
 *
 * - User requests (background jobs are excluded): `ok`, `fail` and `info` are fractions. `throughput` and `goodput` are
 *   responses and successful responses per second. `latency.mean`, `.p50`, `.p90`, `.p95`, `.p99` and `.max` are in µs,
 *   for successful requests, measured from their intended start. Requests that were due but never sent count as `info`,
 *   with the time that they had waited.
 * - Each client group: `<group>/availability`, `/throughput`, `/goodput` and `/latency.*`.
 * - Node metrics: `<scope>/<name>` is a counter's total, or 0 if it was never incremented. Gauges have `.mean` and
 *   `.max`. Histograms have `.mean` and `.p50` … `.max`, in their own unit. The scope `*` sums the counters and merges
 *   the histograms of all scopes.
 * - Values from an actor's `figures`: `<scope>/<name>`, or NaN if unknown.
 */
import { checkOptions, type OptionFields } from '../base/options.ts';
import type { Micros } from '../base/time.ts';
import { Histogram, type Summary } from '../metrics/histogram.ts';
import type { MetricsJson } from '../metrics/metrics.ts';
import { requestMetrics, STATISTICS, type MeasuredRun } from './request-metrics.ts';

/** The metrics of a run by name, in a fixed order. A metric without data is absent. */
export type RunMetrics = ReadonlyMap<string, number>;

/** The options of `runMetrics`. */
export interface RunMetricsOptions {
  /**
   * The end of the warm-up. Operations that were due earlier are excluded. Node metrics always cover the whole run.
   * @defaultValue `0`
   */
  readonly warmUp?: Micros;
  /**
   * Measures as an SLO does: latency and error rate are those of the worst client group, and a failed request counts as late in every percentile.
   * @defaultValue false
   */
  readonly forObjectives?: boolean;
}

const RUN_METRICS_OPTIONS: OptionFields<RunMetricsOptions> = { warmUp: true, forObjectives: true };

export { isDuration } from '../slo/metric-limit.ts';

/** Computes the metrics of a run: success rate, throughput, latency percentiles and all node metrics. */
export function runMetrics(result: MeasuredRun, options: RunMetricsOptions = {}): RunMetrics {
  checkOptions(options, RUN_METRICS_OPTIONS, 'runMetrics');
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
