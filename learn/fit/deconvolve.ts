/**
 * Reshapes two durations so that their sum has a recorded distribution when a simulation samples them independently.
 * Each round pairs them at random, and scales each pair to the recorded total of the same rank. The means are kept.
 */
import { RandomStream } from '../../sim/index.ts';
import { ascending, mean, type Samples } from '../base/statistics.ts';

const POINTS = 2_000;
const ROUNDS = 40;

/** Returns at most `POINTS` ascending values, each the mean of an equal part of the samples. */
function condensed(samples: Samples): Float64Array {
  const sorted = ascending(samples);
  const length = Math.min(POINTS, sorted.length);
  const bound = (i: number): number => Math.floor((i * sorted.length) / length);
  return Float64Array.from({ length }, (_, i) => Math.max(0, mean(sorted.subarray(bound(i), bound(i + 1)))));
}

function withMean(values: Float64Array, wanted: number): Float64Array {
  const factor = wanted / (mean(values) || 1);
  return values.map((value) => value * factor);
}

/** `first` and `second` are the two parts of the same recorded durations. */
export function deconvolve(first: readonly number[], second: readonly number[]): [number[], number[]] {
  const totals = condensed(first.map((time, i) => time + (second[i] as number)));
  const means = [Math.max(0, mean(first)), Math.max(0, mean(second))] as const;
  const random = new RandomStream('learn', 'pairs');
  let a = condensed(first);
  let b = condensed(second);
  for (let round = 0; round < ROUNDS; round++) {
    for (let i = b.length - 1; i > 0; i--) {
      const other = random.int(i + 1);
      [b[i], b[other]] = [b[other] as number, b[i] as number];
    }
    const sums = a.map((time, i) => time + (b[i] as number));
    const order = Uint32Array.from(sums.keys()).sort((i, j) => (sums[i] as number) - (sums[j] as number));
    for (const [rank, i] of order.entries()) {
      const factor = (totals[rank] as number) / ((sums[i] as number) || 1);
      a[i] = (a[i] as number) * factor;
      b[i] = (b[i] as number) * factor;
    }
    [a, b] = [withMean(a, means[0]), withMean(b, means[1])];
  }
  return [[...a], [...b]];
}
