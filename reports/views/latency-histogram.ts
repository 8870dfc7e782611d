/** Latency histograms with buckets of equal width on a logarithmic axis. */
import { appendTo } from '../../sim/base/collections.ts';
import type { Micros } from '../../sim/base/time.ts';
import { Histogram } from '../../sim/metrics/histogram.ts';
import type { Operation } from '../../sim/history/operation.ts';
import { latencyStart } from '../../sim/metrics/latency-start.ts';

export interface LatencyHistogram {
  /** The name of the operation. */
  readonly f: string;
  readonly count: number;
  /** The lower bound of the first bar, in µs. The bound doubles `octavesPerBar` times from one bar to the next. */
  readonly from: Micros;
  readonly octavesPerBar: number;
  readonly counts: readonly number[];
  readonly p50: Micros;
  readonly p95: Micros;
  readonly p99: Micros;
}

const MAX_OPERATIONS = 4;
const BARS = 40;
/** The minimum sample size. With fewer samples, a histogram adds nothing to the table. */
const FEWEST = 30;

/** Returns histograms for the most frequent operations. Only successful operations count. */
export function latencyHistograms(operations: readonly Operation[]): readonly LatencyHistogram[] {
  const byName = new Map<string, number[]>();
  for (const one of operations) {
    const { f, outcome, completedAt } = one;
    if (outcome !== 'ok') continue;
    appendTo(byName, f, Math.max(1, completedAt - latencyStart(one)));
  }
  return [...byName]
    .filter(([, took]) => took.length >= FEWEST)
    .sort((a, b) => b[1].length - a[1].length)
    .slice(0, MAX_OPERATIONS)
    .map(([f, took]) => histogramOf(f, took));
}

function histogramOf(f: string, took: readonly number[]): LatencyHistogram {
  const histogram = new Histogram();
  for (const us of took) histogram.record(us);
  const { min, max } = histogram.summary();
  const octaves = Math.max(1, Math.log2(max / min));
  const octavesPerBar = octaves / BARS;
  const counts = Array.from({ length: BARS }, () => 0);
  for (const us of took) {
    const bar = Math.min(BARS - 1, Math.floor(Math.log2(us / min) / octavesPerBar));
    counts[bar] = (counts[bar] as number) + 1;
  }
  const [p50, p95, p99] = [0.5, 0.95, 0.99].map((q) => histogram.quantile(q)) as [number, number, number];
  return { f, count: took.length, from: min, octavesPerBar, counts, p50, p95, p99 };
}
