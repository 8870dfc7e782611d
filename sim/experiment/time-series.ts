/** Time series of offered load, goodput and latency, aggregated over the runs of one design. */
import { NEVER, type Micros } from '../base/time.ts';
import { userRequests } from '../history/client-groups.ts';
import { latencyStart } from '../metrics/latency-start.ts';
import { Histogram } from '../metrics/histogram.ts';
import type { RunResult } from '../run/result.ts';

export interface RunTimeSeries {
  readonly bucketUs: Micros;
  /** The operations started (`offered`) and succeeded (`good`) per second, averaged over the runs. */
  readonly offered: readonly number[];
  readonly good: readonly number[];
  /** The latency percentiles of successful operations in all runs, in µs. A bucket with too few samples is null. */
  readonly p50: readonly (number | null)[];
  readonly p99: readonly (number | null)[];
  /** The time windows of the faults that had an effect in the last run. */
  readonly faults: readonly {
    readonly id: string;
    readonly text: string;
    readonly at: Micros;
    readonly until: Micros;
  }[];
  /** The end of the longest run. */
  readonly end: Micros;
}

const BUCKETS = 60;
/** The minimum number of operations in a bucket for its percentiles to be reported. */
const ENOUGH = 20;

/** Aggregates successive runs without keeping them. */
export class TimeSeriesCollector {
  private runs = 0;
  private end: Micros = 0;
  private bucketUs: Micros = 0;
  private readonly offered: number[] = [];
  private readonly good: number[] = [];
  private readonly latency: Histogram[] = [];
  private faults: RunTimeSeries['faults'] = [];

  add({ operations, engine, faults }: RunResult): void {
    this.runs++;
    this.end = Math.max(this.end, engine.reached);
    // The first run sets the bucket width, because runs of one design have similar durations.
    if (this.bucketUs === 0) this.bucketUs = Math.max(1, Math.ceil(engine.reached / BUCKETS));
    for (const one of userRequests(operations)) {
      const { completedAt, outcome } = one;
      this.count(this.offered, latencyStart(one));
      if (outcome !== 'ok' || completedAt >= NEVER) continue;
      const bucket = this.count(this.good, completedAt);
      (this.latency[bucket] ??= new Histogram()).record(Math.max(1, completedAt - latencyStart(one)));
    }
    const effective = faults.filter(({ effects }) => effects > 0);
    this.faults = effective.map(({ id, text, at, until = engine.reached }) => ({ id, text, at, until }));
  }

  toJSON(): RunTimeSeries {
    const length = Math.max(1, Math.ceil(this.end / Math.max(1, this.bucketUs)));
    const indices = Array.from({ length }, (_, i) => i);
    const perSecond = (counts: readonly number[]): number[] =>
      indices.map((i) => ((counts[i] ?? 0) * 1e6) / (this.bucketUs * Math.max(1, this.runs)));
    const quantile = (q: number): (number | null)[] =>
      indices.map((i) => ((this.latency[i]?.count ?? 0) < ENOUGH ? null : (this.latency[i] as Histogram).quantile(q)));
    const { bucketUs, faults, end } = this;
    return {
      bucketUs,
      offered: perSecond(this.offered),
      good: perSecond(this.good),
      p50: quantile(0.5),
      p99: quantile(0.99),
      faults,
      end,
    };
  }

  private count(counts: number[], at: Micros): number {
    const bucket = Math.floor(at / this.bucketUs);
    counts[bucket] = (counts[bucket] ?? 0) + 1;
    return bucket;
  }
}
