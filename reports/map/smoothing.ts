/** Smooths the map's series over neighbouring bins. */
import type { Bins } from '../base/time-bins.ts';
import type { Micros } from '../../sim/base/time.ts';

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
