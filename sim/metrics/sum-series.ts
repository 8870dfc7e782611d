import type { Micros } from '../base/time.ts';
import { Buckets, halve } from './buckets.ts';
import type { BucketOptions } from './buckets.ts';

export interface SumSeriesJson {
  readonly mode: 'sum';
  readonly bucketUs: number;
  /** The total of each bucket, from time 0. Buckets after the last one are 0. */
  readonly values: readonly number[];
}

/**
 * The time series of a counter, such as requests, bytes or drops. Memory is bounded by lowering the resolution, and
 * totals stay exact.
 */
export class SumSeries {
  readonly #buckets: Buckets;
  readonly #values: number[] = [];
  #current = 0;
  /** The total of the current bucket, which is written to `#values` only when it is needed there. */
  #total = 0;
  #start = 0;
  #end = 0;

  constructor(options?: BucketOptions) {
    this.#buckets = new Buckets(options);
  }

  /** Adds `amount` at instant `at`. */
  add(at: Micros, amount: number): void {
    if (at >= this.#end || at < this.#start) this.#moveTo(at);
    this.#total += amount;
  }

  toJSON(): SumSeriesJson {
    this.#flush();
    return { mode: 'sum', bucketUs: this.#buckets.width, values: this.#values.slice() };
  }

  #flush(): void {
    if (this.#values.length > 0) this.#values[this.#current] = this.#total;
  }

  #moveTo(at: Micros): void {
    this.#flush();
    const buckets = this.#buckets;
    while (buckets.indexOf(at) >= buckets.max) {
      halve(this.#values, (a, b) => a + b);
      buckets.width *= 2;
    }
    this.#current = buckets.indexOf(at);
    this.#start = this.#current * buckets.width;
    this.#end = this.#start + buckets.width;
    while (this.#values.length <= this.#current) this.#values.push(0);
    this.#total = this.#values[this.#current] as number;
  }
}
