import { AssertionError } from '../base/assert.ts';
import type { Micros } from '../base/time.ts';
import { Buckets, halve } from './buckets.ts';
import type { BucketOptions } from './buckets.ts';

export interface LevelSeriesJson {
  readonly mode: 'level';
  readonly bucketUs: number;
  /** The time-weighted mean of each bucket. The last bucket covers only the elapsed time. */
  readonly values: readonly number[];
  /** The maximum in each bucket, however briefly it lasted. */
  readonly max: readonly number[];
}

/** The time series of a gauge, such as a queue length or a number of connections. It is 0 until it is first set. */
export class LevelSeries {
  readonly #buckets: Buckets;
  /** The integral over each bucket, in level × µs. */
  readonly #areas: number[] = [];
  readonly #max: number[] = [];
  #level = 0;
  /** The areas include all time before this instant. */
  #since: Micros = 0;
  /**
   * The index, end time, area and maximum of the open bucket, which is the one that `set` changed last. They are written
   * to the arrays when it is closed. `#end` is 0 if no bucket is open.
   */
  #current = 0;
  #end: Micros = 0;
  #area = 0;
  #peak = 0;

  constructor(options?: BucketOptions) {
    this.#buckets = new Buckets(options);
  }

  /** Sets the level from time `at`. Time must not go backwards, and the level must not be negative. */
  set(at: Micros, level: number): void {
    if (!(level >= 0)) throw new AssertionError(`LevelSeries.set: level ${level}, expected at least 0`);
    if (!(at < this.#end && at >= this.#since)) this.#open(at);
    else if (at > this.#since) this.#area += this.#level * (at - this.#since);
    this.#since = at;
    this.#level = level;
    if (level > this.#peak) this.#peak = level;
  }

  /** Returns the series up to `at`, which is taken as the current time. */
  toJSON(at: Micros): LevelSeriesJson {
    this.#advance(at);
    const { width } = this.#buckets;
    const values = this.#areas.map((area, i) => {
      const length = Math.min(width, at - i * width);
      return length > 0 ? area / length : this.#level;
    });
    return { mode: 'level', bucketUs: width, values, max: this.#max.slice() };
  }

  /** Opens the bucket that contains `at`. */
  #open(at: Micros): void {
    this.#advance(at);
    this.#current = this.#buckets.indexOf(at);
    this.#end = (this.#current + 1) * this.#buckets.width;
    this.#extendTo(this.#current);
    this.#area = this.#areas[this.#current] as number;
    this.#peak = this.#max[this.#current] as number;
  }

  /** Closes the open bucket, and adds the time up to `at` to the arrays. */
  #advance(at: Micros): void {
    if (!(at >= this.#since)) throw new AssertionError(`LevelSeries: time went back from ${this.#since} to ${at} us`);
    if (this.#end > 0) {
      this.#areas[this.#current] = this.#area;
      this.#max[this.#current] = this.#peak;
      this.#end = 0;
    }
    const buckets = this.#buckets;
    while (buckets.indexOf(at) >= buckets.max) {
      halve(this.#areas, (a, b) => a + b);
      halve(this.#max, Math.max);
      buckets.width *= 2;
    }
    while (this.#since < at) {
      const index = buckets.indexOf(this.#since);
      const until = Math.min(at, (index + 1) * buckets.width);
      this.#extendTo(index);
      this.#areas[index] = (this.#areas[index] as number) + this.#level * (until - this.#since);
      if (this.#level > (this.#max[index] as number)) this.#max[index] = this.#level;
      this.#since = until;
    }
  }

  #extendTo(index: number): void {
    while (this.#areas.length <= index) {
      this.#areas.push(0);
      this.#max.push(0);
    }
  }
}
