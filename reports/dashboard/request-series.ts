/** Rate, errors and duration of requests over time, from the operation history, traffic statistics or counters. */
import {
  binAt,
  compact,
  ratesPerBin,
  totalsPerBin,
  zeros,
  type Bucketed,
  type Series,
  type TimeBins,
} from '../base/time-bins.ts';
import { sum } from '../../sim/base/collections.ts';
import type { Micros } from '../../sim/base/time.ts';
import type { Operation } from '../../sim/history/operation.ts';
import { Histogram } from '../../sim/metrics/histogram.ts';
import { latencyStart } from '../../sim/metrics/latency-start.ts';
import type { LinkLatency } from '../../sim/world/metrics/traffic-latency.ts';

/** Latencies in µs, in the bin in which the requests ended. */
export interface LatencySeries {
  /** The percentiles of the successful requests. */
  readonly p50: Series;
  readonly p95: Series;
  readonly p99: Series;
  /** The median time after which requests failed. */
  readonly failed: Series;
  /** The longest wait of the requests that started in the bin and had no response when the run ended. */
  readonly unanswered?: Series;
}

export interface RequestSeries {
  /** Requests per second, by their intended start. */
  readonly offered: Series;
  /** Requests per second, by their completion. */
  readonly successful: Series;
  /** The share of the requests that ended in the bin and did not succeed. */
  readonly errorRate: Series;
  /** Absent if the run only counted requests. */
  readonly latency?: LatencySeries;
  /** The counts for the whole run. */
  readonly totals: { readonly offered: number; readonly successful: number; readonly failed: number };
}

type Counts<T> = Readonly<Record<keyof RequestSeries['totals'], T>>;

/**
 * Once the load has stopped, only slow requests are left to end, so a few timeouts would read as a complete outage.
 * Those bins are pooled with earlier ones until they have half the usual number of requests.
 */
function errorRates({ offered, successful, failed }: Counts<readonly number[]>): Series {
  const lastLoaded = offered.findLastIndex((count) => count > 0);
  const usual = sum(offered) / offered.filter((count) => count > 0).length;
  return failed.map((count, bin) => {
    let errors = count;
    let ended = count + (successful[bin] ?? 0);
    if (count === 0) return ended === 0 ? null : 0;
    for (let i = bin - 1; bin >= lastLoaded && i >= 0 && ended < usual / 2; i--) {
      errors += failed[i] ?? 0;
      ended += (failed[i] ?? 0) + (successful[i] ?? 0);
    }
    return compact(errors / ended);
  });
}

function fromCounts(bins: TimeBins, { offered, successful, failed }: Counts<readonly number[]>): RequestSeries {
  const perSecond = (counts: readonly number[]): Series => ratesPerBin(bins, counts).map(compact);
  const total = (counts: readonly number[]): number => Math.round(sum(counts));
  return {
    offered: perSecond(offered),
    successful: perSecond(successful),
    errorRate: errorRates({ offered, successful, failed }),
    totals: { offered: total(offered), successful: total(successful), failed: total(failed) },
  };
}

/** Builds the series from counters, which have no latencies. */
export const countedRequests = (bins: TimeBins, counters: Counts<readonly Bucketed[]>): RequestSeries =>
  fromCounts(bins, {
    offered: totalsPerBin(bins, counters.offered),
    successful: totalsPerBin(bins, counters.successful),
    failed: totalsPerBin(bins, counters.failed),
  });

/** Collects requests with their latencies. */
export class Collector {
  readonly #bins: TimeBins;
  readonly #offered: number[];
  readonly #unanswered: number[];
  readonly #successful: (Histogram | undefined)[] = [];
  readonly #failed: (Histogram | undefined)[] = [];

  constructor(bins: TimeBins) {
    this.#bins = bins;
    this.#offered = zeros(bins);
    this.#unanswered = zeros(bins);
  }

  start(at: Micros, count = 1): void {
    const bin = binAt(this.#bins, at);
    this.#offered[bin] = (this.#offered[bin] as number) + count;
  }

  end(at: Micros, isOk: boolean, latency: Micros, count = 1): void {
    const histograms = isOk ? this.#successful : this.#failed;
    (histograms[binAt(this.#bins, at)] ??= new Histogram()).record(Math.max(0, latency), count);
  }

  /** Requests that started just before the end are simply in flight, and are ignored. */
  neverEnd(startedAt: Micros): void {
    const { end, width } = this.#bins;
    const bin = binAt(this.#bins, startedAt);
    if (end - startedAt > width) this.#unanswered[bin] = Math.max(this.#unanswered[bin] as number, end - startedAt);
  }

  series(): RequestSeries {
    const offered = this.#offered;
    const counts = (histograms: readonly (Histogram | undefined)[]): readonly number[] =>
      offered.map((_, bin) => histograms[bin]?.count ?? 0);
    const quantiles = (histograms: readonly (Histogram | undefined)[], q: number): Series =>
      offered.map((_, bin) => (histograms[bin] === undefined ? null : compact(histograms[bin].quantile(q))));
    const unanswered = this.#unanswered.map((wait) => (wait > 0 ? compact(wait) : null));
    return {
      ...fromCounts(this.#bins, { offered, successful: counts(this.#successful), failed: counts(this.#failed) }),
      latency: {
        p50: quantiles(this.#successful, 0.5),
        p95: quantiles(this.#successful, 0.95),
        p99: quantiles(this.#successful, 0.99),
        failed: quantiles(this.#failed, 0.5),
        ...(unanswered.some((wait) => wait !== null) ? { unanswered } : {}),
      },
    };
  }
}

/** Builds the series from operations. `unsent` has the due times of requests that never left their client. */
export function recordedRequests(
  bins: TimeBins,
  lists: readonly (readonly Operation[])[],
  unsent: readonly Micros[] = [],
): RequestSeries {
  const collector = new Collector(bins);
  for (const operations of lists) {
    for (const operation of operations) {
      const { outcome, completedAt } = operation;
      const start = latencyStart(operation);
      collector.start(start);
      if (outcome === 'pending') collector.neverEnd(start);
      else collector.end(completedAt, outcome === 'ok', completedAt - start);
    }
  }
  for (const due of unsent) {
    collector.start(due);
    collector.neverEnd(due);
  }
  return collector.series();
}

/** Builds the series from the call durations of some links, which have intervals of `every`. */
export function timedCalls(bins: TimeBins, links: readonly LinkLatency[], every: Micros): RequestSeries {
  const collector = new Collector(bins);
  for (const { started, succeeded, failed } of links) {
    for (const [i, count] of started.entries()) {
      collector.start(i * every, count);
      for (const [duration, calls] of succeeded[i] ?? []) collector.end(i * every, true, duration, calls);
      for (const [duration, calls] of failed[i] ?? []) collector.end(i * every, false, duration, calls);
    }
  }
  return collector.series();
}
