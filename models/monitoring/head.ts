/** The in-memory samples of a monitor (Prometheus' head block), as plain data. */
import type { Micros } from '../../sim/index.ts';
import { keyOf, labelIn, NAME, type Labels } from './promql/labels.ts';
import type { Samples } from './promql/sample.ts';

export interface StoredSeries {
  readonly labels: Labels;
  at: Micros[];
  /** The sample values. Null is a staleness marker. */
  values: (number | null)[];
}

/** The stored series, by metric name and then by label set. */
export type Head = Map<string, Map<string, StoredSeries>>;

/** The keys of a series in the head. */
export type SeriesPlace = readonly [metric: string, key: string];

export const placeOf = (labels: Labels): SeriesPlace => [labelIn(labels, NAME), keyOf(labels)];

/** Appends a sample. Returns false and ignores it if the series already has one at or after that time. */
export function keepSample(head: Head, labels: Labels, at: Micros, value: number): boolean {
  const [metric, key] = placeOf(labels);
  const ofMetric = head.getOrInsertComputed(metric, () => new Map());
  const series = ofMetric.get(key);
  if (series === undefined) ofMetric.set(key, { labels, at: [at], values: [value] });
  else if ((series.at.at(-1) ?? -1) >= at) return false;
  else {
    series.at.push(at);
    series.values.push(value);
  }
  return true;
}

/** Appends a staleness marker, so that the series' last sample no longer counts as current. */
export function markGone(head: Head, [metric, key]: SeriesPlace, at: Micros): void {
  const series = head.get(metric)?.get(key);
  if (series === undefined || series.values.at(-1) === null || (series.at.at(-1) ?? -1) >= at) return;
  series.at.push(at);
  series.values.push(null);
}

export const hasOld = (head: Head, oldest: Micros): boolean =>
  [...head.values()].some((ofMetric) => [...ofMetric.values()].some(({ at }) => (at[0] ?? Infinity) <= oldest));

/** Removes the samples up to `oldest`, and any series that becomes empty. */
export function dropOld(head: Head, oldest: Micros): void {
  for (const [metric, ofMetric] of head) {
    for (const [key, series] of ofMetric) {
      const first = series.at.findIndex((at) => at > oldest);
      if (first === 0) continue;
      if (first < 0) ofMetric.delete(key);
      else {
        series.at = series.at.slice(first);
        series.values = series.values.slice(first);
      }
    }
    if (ofMetric.size === 0) head.delete(metric);
  }
}

export function seriesIn(head: Head): number {
  let count = 0;
  for (const ofMetric of head.values()) count += ofMetric.size;
  return count;
}

export const samplesIn = (head: Head): Samples => ({
  *of(metric) {
    if (metric !== undefined) yield* head.get(metric)?.values() ?? [];
    else for (const ofMetric of head.values()) yield* ofMetric.values();
  },
});
