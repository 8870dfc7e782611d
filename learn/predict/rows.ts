/** Combines runs into predicted rows, and compares a replay with the recording. */
import { maths } from '../../sim/index.ts';
import type { Design, RecordedValues } from '../../design/core/design.ts';
import { sumOf } from '../base/collections.ts';
import { ascending, mean, quantile } from '../base/statistics.ts';
import { countCollapsed, isMinority } from './collapse.ts';
import { METRICS, predictionInterval, spanning, withModelError } from './interval.ts';
import type { MeasuredRow, Measurement } from './measurement.ts';
import { mostThroughput } from './offered.ts';
import type { Metric, Metrics, PredictedRow, Range, Subject } from './prediction.ts';

interface RecordedRow {
  readonly requests: number | undefined;
  readonly metrics: Metrics;
}

/** The runs with the estimates, and those at each end of the uncertain values. */
export interface Runs {
  readonly centre: readonly Measurement[];
  readonly ends: readonly (readonly Measurement[])[];
  /** A run at a light load, if the design has retries. */
  readonly light: Measurement | undefined;
  /** The number of runs with the estimates that collapsed below saturation. */
  readonly collapsedRuns: number;
}

/** A replay agrees with the recording if it is this close, even if chance does not explain the difference. */
const TOLERANCE = 0.1;

/** A tail percentile needs a request beyond it. */
const MIN_REQUESTS: Metrics = { p50Us: 5, p95Us: 20, p99Us: 100 };

const keyOf = ({ kind, name }: Subject): string => `${kind} ${name}`;

function bySubject(runs: readonly Measurement[]): ReadonlyMap<string, readonly MeasuredRow[]> {
  const rows = runs.flatMap((run) => run.rows);
  return Map.groupBy(rows, keyOf);
}

function intervalOf(metric: Metric, rows: readonly MeasuredRow[] = [], shortness = 1): Range | undefined {
  const values = rows.flatMap(({ metrics }) => metrics[metric] ?? []);
  return values.length === 0 ? undefined : predictionInterval(metric, values, shortness);
}

function medianOf(metric: Metric, rows: readonly MeasuredRow[]): number {
  return quantile(ascending(rows.flatMap(({ metrics }) => metrics[metric] ?? [])), 0.5);
}

/** Returns the factor by which the recording had more calls than its replay, or 1. */
function extraCalls(recorded: Metrics = {}, replayed: Metrics): number {
  const callsOf = ({ throughputPerSecond = 0, errorRate = 0 }: Metrics): number =>
    throughputPerSecond / (1 - errorRate);
  const factor = callsOf(recorded) / callsOf(replayed);
  return factor > 1 && factor < Infinity ? factor : 1;
}

export const eachMetric = <T>(valueOf: (metric: Metric) => T | undefined): Metrics<T> =>
  Object.fromEntries(METRICS.map((metric) => [metric, valueOf(metric)]).filter(([, value]) => value !== undefined));

function recordedRow({ rate, requests, p50, p95, p99, errorRate }: RecordedValues = {}): RecordedRow {
  const throughputPerSecond = rate === undefined ? undefined : rate * (1 - (errorRate ?? 0));
  const all = { p50Us: p50, p95Us: p95, p99Us: p99, errorRate, throughputPerSecond, backlog: undefined };
  return { requests, metrics: eachMetric((metric) => all[metric]) };
}

function disagrees(metric: Metric, { metrics, requests }: RecordedRow, replay: readonly MeasuredRow[]): boolean {
  const recorded = metrics[metric];
  if (recorded === undefined) return false;
  const simulated = mean(replay.map((row) => row.requests));
  const count = Math.max(1, requests ?? simulated);
  const range = intervalOf(metric, replay, Math.max(1, simulated / count));
  if (range === undefined) return recorded > 0;
  // A few errors can be chance, even if no run had any.
  const rareErrors = metric === 'errorRate' ? 3 * maths.sqrt(recorded / count) : 0;
  const isClose = Math.abs(range.value - recorded) <= Math.max(TOLERANCE * recorded, rareErrors);
  return !isClose && (recorded < range.low || recorded > range.high);
}

/** `replay` has the runs of the design as written. */
export function predictedRows(
  runs: Runs,
  replay: readonly Measurement[],
  recording: Design['recorded'] = {},
): readonly PredictedRow[] {
  const ends = runs.ends.map(bySubject);
  const replays = bySubject(replay);
  const all = [runs.centre, ...runs.ends];
  const light = countCollapsed(all.flat(), runs.light) > 0 ? runs.light : undefined;
  const isTypical = isMinority(runs.collapsedRuns, runs.centre.length);
  return [...bySubject(runs.centre)].map(([key, rows]) => {
    const { name, kind } = rows[0] as MeasuredRow;
    const own = kind !== 'queue' && Object.hasOwn(recording, name) ? recordedRow(recording[name]) : undefined;
    const again = replays.get(key) ?? [];
    const replayed = eachMetric((metric) => intervalOf(metric, again)?.value);
    const predicted = eachMetric((metric) => {
      const centre = intervalOf(metric, rows);
      if (centre === undefined) return undefined;
      const range = spanning(
        centre,
        ends.flatMap((end) => intervalOf(metric, end.get(key)) ?? []),
      );
      const real = own?.metrics[metric];
      const model = replayed[metric];
      const { low, high } =
        real === undefined || model === undefined ? range : withModelError(metric, range, real, model);
      const most =
        metric === 'throughputPerSecond'
          ? mostThroughput({ name, kind }, all, light) * extraCalls(own?.metrics, replayed)
          : Infinity;
      return { value: isTypical ? medianOf(metric, rows) : range.value, low, high: Math.min(high, most) };
    });
    const requests = Math.min(own?.requests ?? Infinity, sumOf(rows, (row) => row.requests) / runs.centre.length);
    const tooFewRequests = METRICS.filter((metric) => metric in predicted && requests < (MIN_REQUESTS[metric] ?? 0));
    if (own === undefined) return { name, kind, predicted, disagrees: [], tooFewRequests };
    const different = METRICS.filter((metric) => disagrees(metric, own, again));
    return { name, kind, predicted, recorded: own.metrics, replayed, disagrees: different, tooFewRequests };
  });
}
