/**
 * Builds the data series for the charts: latency percentiles, rates and queue lengths over virtual time.
 *
 * A percentile of a few samples is mostly noise, so a bucket has percentiles only if it contains at least
 * ENOUGH_OPERATIONS operations. The operations of sparser buckets are plotted as individual points.
 */
import { ratesPerBin, countsIn, completedIn, midpoints, type Bins } from '../base/time-bins.ts';
import { clientNodeOf, userRequests } from '../../sim/history/client-groups.ts';
import { NEVER, type Micros } from '../../sim/base/time.ts';
import { Histogram } from '../../sim/metrics/histogram.ts';
import type { Operation } from '../../sim/history/operation.ts';
import type { MetricsJson } from '../../sim/metrics/metrics.ts';
import type { RunResult } from '../../sim/run/result.ts';
import { latencyStart } from '../../sim/metrics/latency-start.ts';
import { type CountSeries, countSeries } from './count-series.ts';
import { type LatencyHistogram, latencyHistograms } from './latency-histogram.ts';
import { niceWidth } from '../base/nice-width.ts';
import { isQueue } from '../../explain/facts/queue-gauge.ts';

/** The minimum number of operations in a bucket for its percentiles to be plotted. */
const ENOUGH_OPERATIONS = 200;
const MAX_BUCKETS = 120;
const FEWEST_BUCKETS = 8;
const MAX_POINTS = 4_000;
const MAX_QUEUES = 6;

type Column = readonly (number | null)[];

export interface LatencySeries {
  readonly bucketUs: Micros;
  /** The midpoint of each bucket. */
  readonly at: readonly Micros[];
  /** Latency in µs, or null where the bucket has too few operations. */
  readonly p50: Column;
  readonly p95: Column;
  readonly p99: Column;
  readonly max: Column;
  /** The completion time and latency of each operation in a sparse bucket. */
  readonly points: readonly (readonly [Micros, Micros])[];
  /** The number of points that were dropped to stay within the drawing limit. */
  readonly pointsOmitted: number;
  /** The times at which operations timed out. */
  readonly timeouts: readonly Micros[];
}

export interface RateSeries {
  readonly bucketUs: Micros;
  readonly at: readonly Micros[];
  /** Operations per second. */
  readonly offered: readonly number[];
  readonly good: readonly number[];
  readonly failed: readonly number[];
}

export interface LevelLine {
  readonly name: string;
  readonly bucketUs: Micros;
  /** The maximum value in each bucket, or the mean for a utilisation. */
  readonly values: readonly number[];
}

/** A chart of gauges that have the same unit. */
export interface LevelChart {
  readonly title: string;
  /** The unit shown on the y axis. */
  readonly unit: string;
  /** True if the values are fractions of a capacity, from 0 to 1. */
  readonly share: boolean;
  readonly series: readonly LevelLine[];
  readonly omitted: number;
}

export interface LatencyRow {
  readonly f: string;
  readonly ok: number;
  readonly fail: number;
  readonly info: number;
  /** Latency of the successful operations, in µs. */
  readonly p50: Micros;
  readonly p95: Micros;
  readonly p99: Micros;
  readonly max: Micros;
}

export interface Charts {
  readonly latency: LatencySeries;
  readonly rate: RateSeries;
  readonly levels: readonly LevelChart[];
  readonly counts?: CountSeries;
  readonly histograms: readonly LatencyHistogram[];
}

/** With `requests: false`, the latency and rate series are empty, because a dashboard shows them instead. */
export function chartsOf(result: RunResult, options = { requests: true }): Charts {
  const end = Math.max(1, result.engine.reached);
  const requests = options.requests ? userRequests(result.operations) : [];
  const counts = countSeries(result.metrics, end);
  return {
    latency: latencyOf(requests, end),
    rate: rateOf(requests, end),
    levels: levelsOf(result),
    ...(counts === undefined ? {} : { counts }),
    histograms: latencyHistograms(result.operations),
  };
}

const succeeded = (operations: readonly Operation[]): Operation[] => operations.filter((op) => op.outcome === 'ok');

const binsThrough = (end: Micros, width: Micros): Bins => ({ width, count: Math.ceil((end + 1) / width) });

/**
 * Returns the narrowest bucket width at which most operations fall into dense buckets. If that would leave too few
 * buckets, returns a narrow width anyway.
 */
function latencyWidth(operations: readonly Operation[], end: Micros): Micros {
  const times = operations.map((op) => op.completedAt);
  for (let width = niceWidth(end / MAX_BUCKETS); end / width >= FEWEST_BUCKETS; width = niceWidth(width + 1)) {
    const counts = countsIn(binsThrough(end, width), times);
    const thick = counts.filter((count) => count >= ENOUGH_OPERATIONS).reduce((sum, count) => sum + count, 0);
    if (operations.length > 0 && thick >= operations.length * 0.8) return width;
  }
  return niceWidth(end / 24);
}

function latencyOf(operations: readonly Operation[], end: Micros): LatencySeries {
  const ok = succeeded(operations);
  const bucketUs = latencyWidth(ok, end);
  const bins = binsThrough(end, bucketUs);
  const buckets = completedIn(bins, ok);
  const quantiles = buckets.map((bucket) => (bucket.length < ENOUGH_OPERATIONS ? undefined : histogramOf(bucket)));
  const column = (q: number): Column => quantiles.map((histogram) => histogram?.quantile(q) ?? null);
  const thin = buckets.filter((bucket) => bucket.length < ENOUGH_OPERATIONS).flat();
  const every = Math.ceil(thin.length / MAX_POINTS);
  const points = thin.filter((_, i) => i % every === 0);
  const gaveUp = operations.filter((op) => op.outcome === 'info' && op.completedAt < NEVER);
  return {
    bucketUs,
    at: midpoints(bins),
    p50: column(0.5),
    p95: column(0.95),
    p99: column(0.99),
    max: column(1),
    points: points.map((op) => [op.completedAt, Math.max(1, op.completedAt - latencyStart(op))] as const),
    pointsOmitted: thin.length - points.length,
    timeouts: gaveUp.slice(0, MAX_POINTS).map((op) => op.completedAt),
  };
}

function histogramOf(operations: readonly Operation[]): Histogram {
  const histogram = new Histogram();
  for (const op of operations) histogram.record(Math.max(1, op.completedAt - latencyStart(op)));
  return histogram;
}

function rateOf(operations: readonly Operation[], end: Micros): RateSeries {
  const bucketUs = niceWidth(end / 100);
  // A very short last bucket would turn a single operation into a spike, so it joins the one before.
  const bins = { width: bucketUs, count: Math.max(1, Math.ceil(end / bucketUs - 0.1)), end };
  const clamp = (at: Micros): Micros => Math.min(at, (bins.count - 1) * bucketUs);
  const per = (times: readonly Micros[]): number[] => ratesPerBin(bins, countsIn(bins, times.map(clamp)));
  const completed = operations.filter((op) => op.completedAt < NEVER);
  return {
    bucketUs,
    at: midpoints(bins),
    offered: per(operations.map(latencyStart)),
    good: per(succeeded(completed).map((op) => op.completedAt)),
    failed: per(completed.filter((op) => op.outcome !== 'ok').map((op) => op.completedAt)),
  };
}

type Gauge = MetricsJson['gauges'][number];

/** Charts the gauges with the highest values. Gauges that stayed at zero are omitted. */
function levelsOf({ metrics }: RunResult): readonly LevelChart[] {
  const moved = metrics.gauges.filter((gauge) => gauge.series !== undefined && gauge.max > 0);
  const kindOf = ({ name, capacity = Infinity }: Gauge): string =>
    isQueue(name) ? 'queue' : capacity < Infinity ? 'share' : /busy/i.test(name) ? 'busy' : 'other';
  const of = (kind: string): readonly Gauge[] => moved.filter((gauge) => kindOf(gauge) === kind);
  return [
    levelChart('Queues', 'waiting', of('queue')),
    levelChart('Utilisation', 'fraction of servers busy', of('share'), true),
    levelChart('Busy', 'in progress', of('busy')),
    levelChart('Other gauges', 'level', of('other')),
  ].filter((chart) => chart.series.length > 0);
}

function levelChart(title: string, unit: string, gauges: readonly Gauge[], share = false): LevelChart {
  const height = ({ max, mean, capacity = 1 }: Gauge): number => (share ? mean / capacity : max);
  const ranked = gauges.toSorted((a, b) => height(b) - height(a));
  const series = ranked.slice(0, MAX_QUEUES).map((gauge) => levelLine(gauge, share));
  return { title, unit, share, series, omitted: ranked.length - series.length };
}

/** The maximum number of buckets that a chart can show distinctly. */
const MAX_LEVELS = 256;

function levelLine({ scope, name, capacity = 1, series }: Gauge, share: boolean): LevelLine {
  const { bucketUs = 1, values = [], max = [] } = series ?? {};
  const levels = share ? values.map((level) => level / capacity) : max;
  const merged = Math.max(1, Math.ceil(levels.length / MAX_LEVELS));
  const merge = (part: readonly number[]): number =>
    share ? part.reduce((sum, level) => sum + level, 0) / part.length : Math.max(...part);
  const shown = Array.from({ length: Math.ceil(levels.length / merged) }, (_, i) =>
    Number(merge(levels.slice(i * merged, (i + 1) * merged)).toPrecision(3)),
  );
  const what = share ? name.replace(/[._-]?busy$/, '') : name;
  return { name: [scope, what].filter((part) => part !== '').join(' '), bucketUs: bucketUs * merged, values: shown };
}

/** Returns latency statistics for each operation name over the whole run. */
export function latencyTable(operations: readonly Operation[]): readonly LatencyRow[] {
  const names = [...new Set(operations.map((op) => op.f))].sort();
  return names.map((f) => {
    const all = operations.filter((op) => op.f === f);
    const histogram = histogramOf(succeeded(all));
    return {
      f,
      ok: succeeded(all).length,
      fail: all.filter((op) => op.outcome === 'fail').length,
      info: all.filter((op) => op.outcome === 'info' || op.outcome === 'pending').length,
      p50: histogram.quantile(0.5),
      p95: histogram.quantile(0.95),
      p99: histogram.quantile(0.99),
      max: histogram.quantile(1),
    };
  });
}

/** Counts the client sessions and the nodes that they run on. */
export const sessionCount = (operations: readonly Operation[]): { clients: number; hosts: number } => {
  const clients = new Set(operations.map((op) => op.client));
  return { clients: clients.size, hosts: new Set(operations.map(clientNodeOf)).size };
};
