/** Equal time intervals starting at 0. All series on the map use the same bins. */
import type { Micros } from '../../sim/base/time.ts';

export interface Bins {
  readonly width: Micros;
  readonly count: number;
}

/** Adds up several series of counts with interval `every` into the bins. The bin width is a multiple of `every`. */
export function sumsIn({ width, count }: Bins, every: Micros, lists: readonly (readonly number[])[]): number[] {
  const sums = Array<number>(count).fill(0);
  for (const values of lists) {
    for (let i = 0; i < values.length; i++) {
      const bin = Math.min(count - 1, Math.floor((i * every) / width));
      sums[bin] = (sums[bin] as number) + (values[i] as number);
    }
  }
  return sums;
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

/** Counts the timestamps in each bin. */
export function countsIn({ width, count }: Bins, instants: readonly Micros[]): number[] {
  const counts = Array.from({ length: count }, () => 0);
  for (const at of instants) {
    const bin = Math.floor(at / width);
    if (bin < count) counts[bin] = (counts[bin] as number) + 1;
  }
  return counts;
}

/** The smoothing radius, in bins. A single bin has too few calls for a reliable error rate. */
const REACH = 1.5;

/** Returns the start and the end of the bins that `smoothedAt` averages. */
export function windowAt({ width, count }: Bins, at: Micros): readonly [Micros, Micros] {
  const middle = at / width - 0.5;
  return [Math.max(0, Math.ceil(middle - REACH)) * width, Math.min(count, Math.floor(middle + REACH) + 1) * width];
}

/** Returns the value at time `at`, as a weighted mean of nearby bins, so that it changes smoothly during playback. */
export function smoothedAt({ width }: Bins, values: readonly number[], at: Micros): number {
  const middle = at / width - 0.5;
  let sum = 0;
  let weight = 0;
  for (let i = Math.ceil(middle - REACH); i <= middle + REACH; i++) {
    const value = values[i];
    if (value === undefined) continue;
    const share = 1 - Math.abs(i - middle) / (REACH + 0.5);
    sum += share * value;
    weight += share;
  }
  return weight === 0 ? 0 : sum / weight;
}
