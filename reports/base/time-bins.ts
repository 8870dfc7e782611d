/** Bins requests and metrics over time, for the dashboard, the map and the charts. */
import type { Operation } from '../../sim/history/operation.ts';
import type { Micros } from '../../sim/base/time.ts';

/** Equal intervals from time 0. */
export interface Bins {
  readonly width: Micros;
  readonly count: number;
}

/** The last bin ends at `end`, so it can be narrower or wider than the others. */
export interface TimeBins extends Bins {
  readonly end: Micros;
}

/** One value for each bin, or null where nothing was measured. */
export type Series = readonly (number | null)[];

/** A metric's values in intervals of `bucketUs`. */
export interface Bucketed {
  readonly bucketUs: Micros;
  readonly values: readonly number[];
}

/** The engine's series start with this width and double it, so their intervals nest in the bins. */
const BASE_WIDTH = 10_000;
const MAX_BINS = 128;
const MIN_BINS = 24;
/** Bins are widened until they have this many requests on average, because sparser ones show mostly noise. */
const ENOUGH_REQUESTS = 40;

/** Chooses the bins for a run. `minWidth` is the resolution of the coarsest series that cannot be split. */
export function chooseBins(end: Micros, requests: number, minWidth: Micros = 0): TimeBins {
  let width = BASE_WIDTH;
  const isSparse = (): boolean => (requests * width) / end < ENOUGH_REQUESTS && end / width >= 2 * MIN_BINS;
  while (width < minWidth || end / width > MAX_BINS || isSparse()) width *= 2;
  return { width, count: Math.max(1, Math.round(end / width)), end };
}

export const binAt = ({ width, count }: Bins, at: Micros): number =>
  Math.max(0, Math.min(count - 1, Math.floor(at / width)));

export const binEnd = ({ width, count, end }: TimeBins, bin: number): Micros =>
  bin === count - 1 ? end : (bin + 1) * width;

export const binLength = (bins: TimeBins, bin: number): Micros => binEnd(bins, bin) - bin * bins.width;

export const zeros = ({ count }: Bins): number[] => Array<number>(count).fill(0);

export const midpoints = (bins: Bins): Micros[] => zeros(bins).map((_, bin) => (bin + 0.5) * bins.width);

/** Counts the times in each bin. Times after the last bin are left out. */
export function countsIn(bins: Bins, times: readonly Micros[]): number[] {
  const counts = zeros(bins);
  for (const at of times) {
    const bin = Math.floor(at / bins.width);
    if (bin < bins.count) counts[bin] = (counts[bin] as number) + 1;
  }
  return counts;
}

/** Returns the operations that completed in each bin. */
export function completedIn(bins: Bins, operations: readonly Operation[]): Operation[][] {
  const groups = zeros(bins).map((): Operation[] => []);
  for (const operation of operations) groups[Math.floor(operation.completedAt / bins.width)]?.push(operation);
  return groups;
}

/** Converts the count of each bin to a rate per second. */
export const ratesPerBin = (bins: TimeBins, counts: readonly number[]): number[] =>
  counts.map((count, bin) => (count * 1e6) / binLength(bins, bin));

/** Adds up counts. An interval that overlaps several bins is divided between them. */
export function totalsPerBin(bins: TimeBins, sources: readonly Bucketed[]): readonly number[] {
  const totals = zeros(bins);
  for (const { bucketUs, values } of sources) {
    for (const [i, value] of values.entries()) {
      const from = Math.min(i * bucketUs, bins.end - 1);
      const to = Math.min(from + bucketUs, bins.end);
      for (let bin = binAt(bins, from); bin <= binAt(bins, to - 1); bin++) {
        const overlap = Math.min(to, binEnd(bins, bin)) - Math.max(from, bin * bins.width);
        totals[bin] = (totals[bin] as number) + (value * overlap) / (to - from);
      }
    }
  }
  return totals;
}

/** Returns the time-weighted mean of the sum of some gauges in each bin. */
export function meansPerBin(bins: TimeBins, sources: readonly Bucketed[]): readonly number[] {
  const areas = sources.map(({ bucketUs, values }) => ({
    bucketUs,
    values: values.map((level, i) => level * Math.max(0, Math.min(bucketUs, bins.end - i * bucketUs))),
  }));
  return totalsPerBin(bins, areas).map((area, bin) => area / binLength(bins, bin));
}

/** Resamples a gauge with interval `every` to its mean in each bin. */
export function levelsIn({ width, count }: Bins, every: Micros, values: readonly number[]): number[] {
  return Array.from({ length: count }, (_, i) => {
    const first = Math.floor((i * width) / every);
    const last = Math.max(first + 1, Math.ceil(((i + 1) * width) / every));
    const inside = values.slice(first, last);
    const mean = inside.reduce((sum, value) => sum + value, 0) / Math.max(1, inside.length);
    return Number(mean.toPrecision(2));
  });
}

/** Rounds to three significant digits, which keeps reports small. */
export const compact = (value: number): number => Number(value.toPrecision(3));

/** Divides bin by bin. The result is null where the divisor is 0. */
export const ratios = (parts: readonly number[], wholes: readonly number[]): Series =>
  wholes.map((whole, bin) => (whole > 0 ? compact((parts[bin] ?? 0) / whole) : null));

/** Returns the greatest value, or 0 if there is none. */
export const peakOf = (series: Series = []): number =>
  series.reduce<number>((peak, value) => Math.max(peak, value ?? 0), 0);
