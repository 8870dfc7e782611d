/**
 * The time axis of a bounded time series: equal-width buckets from time 0. When time passes the last bucket, adjacent
 * buckets are merged and the width doubles. A series of n buckets therefore covers the run with between n/2 and n of
 * them.
 */
import { wholeNumber } from '../base/numbers.ts';
import { ConfigError } from '../base/errors.ts';
import { ms } from '../base/time.ts';
import type { Micros } from '../base/time.ts';

export interface BucketOptions {
  /**
   * The initial bucket width, at least 1 µs. It doubles whenever the run outgrows the series.
   * @defaultValue 10 ms.
   */
  readonly bucket?: Micros;
  /**
   * The maximum number of buckets, an even number of at least 2.
   * @defaultValue `512`
   */
  readonly max?: number;
}

export class Buckets {
  readonly max: number;
  /** The current bucket width. */
  width: Micros;

  constructor(options: BucketOptions = {}) {
    const { bucket = ms(10), max = 512 } = options;
    wholeNumber(bucket, 'bucket', {}, 'an integer number of µs');
    if (!(Number.isInteger(max) && max >= 2 && max % 2 === 0))
      throw new ConfigError('max', max, 'an even number of at least 2');
    this.width = bucket;
    this.max = max;
  }

  /** Returns the index of the bucket that contains `at`. If it is `max` or more, the series must be halved first. */
  indexOf(at: Micros): number {
    return Math.floor(at / this.width);
  }
}

/** Merges adjacent pairs of `values` in place. An unpaired last value is merged with 0. */
export function halve(values: number[], merge: (a: number, b: number) => number): void {
  const half = Math.ceil(values.length / 2);
  for (let i = 0; i < half; i++) values[i] = merge(values[2 * i] as number, values[2 * i + 1] ?? 0);
  values.length = half;
}
