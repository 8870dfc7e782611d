/** Looks up the metrics of a run by node and name, and sums their time series over an interval. */
import { sum } from '../../sim/base/collections.ts';
import { Histogram } from '../../sim/metrics/histogram.ts';
import type { MetricsJson } from '../../sim/metrics/metrics.ts';
import type { LatencySummary, TimeSpan } from './summary-data.ts';

export type NamedGauge = MetricsJson['gauges'][number];

type ByNode<T> = ReadonlyMap<string, ReadonlyMap<string, T>>;

function byNode<T extends { readonly scope: string; readonly name: string }>(metrics: readonly T[]): ByNode<T> {
  const nodes = new Map<string, Map<string, T>>();
  for (const metric of metrics)
    nodes.set(metric.scope, (nodes.get(metric.scope) ?? new Map<string, T>()).set(metric.name, metric));
  return nodes;
}

export class NodeMetrics {
  readonly #counters: ByNode<MetricsJson['counters'][number]>;
  readonly #gauges: ByNode<NamedGauge>;
  readonly #histograms: ByNode<MetricsJson['histograms'][number]>;

  constructor({ counters, gauges, histograms }: MetricsJson) {
    this.#counters = byNode(counters);
    this.#gauges = byNode(gauges);
    this.#histograms = byNode(histograms);
  }

  /** Returns the sum of the named counters over the nodes. */
  total(nodes: readonly string[], ...names: readonly string[]): number {
    return sum(nodes.flatMap((node) => names.map((name) => this.counter(node, name)?.value ?? 0)));
  }

  counter(node: string, name: string): MetricsJson['counters'][number] | undefined {
    return this.#counters.get(node)?.get(name);
  }

  counterNames(node: string): readonly string[] {
    return [...(this.#counters.get(node)?.keys() ?? [])];
  }

  gauge(node: string, name: string): NamedGauge | undefined {
    return this.#gauges.get(node)?.get(name);
  }

  gauges(node: string): readonly NamedGauge[] {
    return [...(this.#gauges.get(node)?.values() ?? [])];
  }

  /** Returns a new histogram with the values of all the nodes. */
  histogram(nodes: readonly string[], name: string): Histogram {
    const merged = new Histogram();
    for (const node of nodes) {
      const own = this.#histograms.get(node)?.get(name);
      if (own !== undefined) merged.merge(Histogram.fromJSON(own.histogram));
    }
    return merged;
  }

  /** Returns the attempts per call of the nodes' retried calls, or undefined if they count none. */
  attemptsPerCall(nodes: readonly string[]): number | undefined {
    const byClients = this.total(nodes, 'attempts') - this.total(nodes, 'retries');
    // A call that repeats an update after a conflict is not a new one.
    const byPolicies = this.total(nodes, 'retry.calls') - this.total(nodes, 'retry.conflicts');
    const calls = [byClients, byPolicies, this.total(nodes, 'forwarded')].find((count) => count > 0);
    return calls && 1 + this.total(nodes, 'retries', 'retried', 'retry.retries', 'retry.conflicts') / calls;
  }
}

/** `Math.max(...values)` overflows the stack in a run with very many nodes. Returns 0 for an empty list. */
export const greatest = (values: readonly number[]): number => values.reduce((all, value) => Math.max(all, value), 0);

export const perSecond = (count: number, { fromUs, toUs }: TimeSpan): number =>
  toUs > fromUs ? (count * 1e6) / (toUs - fromUs) : 0;

export function latencySummary(histogram: Histogram): LatencySummary | undefined {
  if (histogram.count === 0) return undefined;
  const { mean, p50, p95, p99, max } = histogram.summary();
  return { meanUs: mean, p50Us: p50, p95Us: p95, p99Us: p99, maxUs: max };
}

/**
 * Returns the part of a bucketed series that falls into `span`, in a run that ended at `end`.
 *
 * Load often starts or stops inside a bucket, so a bucket on the edge of the span is not prorated. Its outer part is assumed to
 * have the rate of the next bucket further out, and is subtracted.
 */
export function amountDuring(amounts: readonly number[], bucketUs: number, span: TimeSpan, end: number): number {
  const width = (i: number): number => Math.min(bucketUs, end - i * bucketUs);
  const rate = (i: number): number => (width(i) > 0 ? (amounts[i] ?? 0) / width(i) : 0);
  let total = 0;
  for (let i = Math.floor(span.fromUs / bucketUs); i < amounts.length && i * bucketUs < span.toUs; i++) {
    const before = Math.max(0, span.fromUs - i * bucketUs);
    const after = Math.max(0, i * bucketUs + width(i) - span.toUs);
    const outside = before * rate(Math.max(0, i - 1)) + after * rate(width(i + 1) > 0 ? i + 1 : i);
    total += Math.max(0, (amounts[i] ?? 0) - outside);
  }
  return total;
}

/** Returns the time-weighted mean of a gauge during `span`. */
export function meanDuring({ series, mean }: NamedGauge, span: TimeSpan, end: number): number {
  if (series === undefined || span.toUs <= span.fromUs) return mean;
  const { bucketUs, values } = series;
  const areas = values.map((level, i) => level * Math.min(bucketUs, end - i * bucketUs));
  return amountDuring(areas, bucketUs, span, end) / (span.toUs - span.fromUs);
}
