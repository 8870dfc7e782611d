/**
 * A histogram of integers such as latencies in microseconds, based on HdrHistogram (G. Tene). Values up to 127 are
 * exact, and above that each power of two has 64 buckets. A quantile is reported as the middle of its bucket, within
 * 1/128 (0.79 %) of the recorded value. Count, minimum, maximum, mean and standard deviation are exact. It uses at most
 * 25 kB, allocated on demand.
 */
import { AssertionError } from '../base/assert.ts';
import { ConfigError } from '../base/errors.ts';
import { sqrt } from '../base/maths.ts';
import { ExactSum } from './exact-sum.ts';

const EXACT = 128;
const PER_OCTAVE = 64;
const FIRST_OCTAVE = 7;
const LARGEST = 2 ** 52;
/** 2⁰ … 2⁵². */
const POWERS: readonly number[] = Array.from({ length: 53 }, (_, i) => Number(1n << BigInt(i)));
/** The square of a value above this is too large for `ExactSum.add`, and is added as a bigint. */
const HALF = 2 ** 26;

/** The summary statistics of a histogram. All are zero if `count` is zero. */
export interface Summary {
  readonly count: number;
  readonly mean: number;
  readonly p50: number;
  readonly p90: number;
  readonly p95: number;
  readonly p99: number;
  readonly p999: number;
  readonly max: number;
  readonly min: number;
}

/**
 * A serialised histogram. It lists only non-empty buckets, as ascending [bucket, count] pairs. The sums are exact
 * decimal strings.
 */
export interface HistogramJson {
  readonly min: number;
  readonly max: number;
  readonly sum: string;
  readonly sumOfSquares: string;
  readonly buckets: readonly (readonly [number, number])[];
}

/** An HDR-style histogram of non-negative integers, such as latencies in microseconds. */
export class Histogram {
  #count = 0;
  #min = Infinity;
  #max = 0;
  readonly #small = new Float64Array(EXACT);
  /** The buckets of each power of two, indexed by exponent − 7. */
  readonly #octaves: (Float64Array | undefined)[] = [];
  readonly #sum = new ExactSum();
  readonly #squares = new ExactSum();

  /** Records an integer from 0 to 2⁵², `count` times. `count` must be a non-negative integer. */
  record(value: number, count = 1): void {
    if (!(Number.isInteger(value) && value >= 0 && value <= LARGEST)) refuse('value', value, 'to 2^52');
    if (count === 1 && value < HALF) {
      this.#sum.add(value);
      this.#squares.add(value * value);
    } else {
      if (!(Number.isSafeInteger(count) && count >= 0)) refuse('count', count, 'on');
      if (count === 0) return;
      this.#addLarge(BigInt(value), BigInt(count));
    }
    if (value < this.#min) this.#min = value;
    if (value > this.#max) this.#max = value;
    this.#count += count;
    if (value < EXACT) this.#small[value] = (this.#small[value] as number) + count;
    else this.#recordInOctave(value, count);
  }

  get count(): number {
    return this.#count;
  }

  /** The smallest recorded value, or 0 if there is none. */
  get min(): number {
    return this.#count === 0 ? 0 : this.#min;
  }

  /** The largest recorded value, or 0 if there is none. */
  get max(): number {
    return this.#max;
  }

  /** The mean of the recorded values, or 0 if there are none. */
  get mean(): number {
    return this.#count === 0 ? 0 : Number(this.#sum.toBigInt()) / this.#count;
  }

  /** The sum of the recorded values, rounded to a double. */
  get sum(): number {
    return Number(this.#sum.toBigInt());
  }

  /**
   * Returns the cumulative count of values at or below each of the ascending `bounds`. A bucket is counted at its lower
   * edge.
   */
  countsUpTo(bounds: readonly number[]): number[] {
    const counts = bounds.map(() => 0);
    this.#eachBucket((bucket, count) => {
      const place = bounds.findIndex((bound) => lowestOf(bucket) <= bound);
      if (place >= 0) counts[place] = (counts[place] as number) + count;
      return place >= 0;
    });
    let all = 0;
    return counts.map((count) => (all += count));
  }

  /** The population standard deviation (divided by n, not n − 1), or 0 if there are no values. */
  get standardDeviation(): number {
    if (this.#count === 0) return 0;
    const sum = this.#sum.toBigInt();
    const n = BigInt(this.#count);
    return sqrt(Number(n * this.#squares.toBigInt() - sum * sum)) / this.#count;
  }

  /**
   * Returns quantile q (0…1) by the nearest-rank method: the middle of the bucket that holds the ⌈q·n⌉-th smallest
   * value. q = 0 gives the minimum and q = 1 the maximum. Returns 0 if the histogram is empty.
   */
  quantile(q: number): number {
    if (!(q >= 0 && q <= 1)) throw new ConfigError('q', q, 'a quantile from 0 to 1');
    // The factor compensates for a product that was rounded up: 0.07 × 100 is 7.000000000000001.
    const rank = Math.max(1, Math.ceil(q * this.#count * (1 - 2 ** -50)));
    if (rank === 1) return this.min;
    if (rank >= this.#count) return this.#max;
    let seen = 0;
    let found = this.#max;
    this.#eachBucket((bucket, count) => {
      seen += count;
      if (seen >= rank) found = middleOf(bucket);
      return seen < rank;
    });
    return Math.min(this.#max, Math.max(this.#min, found));
  }

  summary(): Summary {
    return {
      count: this.#count,
      mean: this.mean,
      p50: this.quantile(0.5),
      p90: this.quantile(0.9),
      p95: this.quantile(0.95),
      p99: this.quantile(0.99),
      p999: this.quantile(0.999),
      max: this.max,
      min: this.min,
    };
  }

  /** Adds all values of `other`, as if they had been recorded here. */
  merge(other: Histogram): void {
    // This class cannot read the private fields of a histogram from another copy of Orrery.
    const from = #count in other ? other : Histogram.fromJSON((other as Histogram).toJSON());
    if (from.#count === 0) return;
    this.#count += from.#count;
    this.#min = Math.min(this.#min, from.#min);
    this.#max = Math.max(this.#max, from.#max);
    this.#sum.addBig(from.#sum.toBigInt());
    this.#squares.addBig(from.#squares.toBigInt());
    from.#eachBucket((bucket, count) => {
      this.#addToBucket(bucket, count);
      return true;
    });
  }

  toJSON(): HistogramJson {
    const buckets: [number, number][] = [];
    this.#eachBucket((bucket, count) => {
      buckets.push([bucket, count]);
      return true;
    });
    return {
      min: this.min,
      max: this.max,
      sum: String(this.#sum.toBigInt()),
      sumOfSquares: String(this.#squares.toBigInt()),
      buckets,
    };
  }

  /**
   * Restores a histogram from the output of `toJSON`.
   * @throws ConfigError if a bucket or count is invalid.
   */
  static fromJSON(json: HistogramJson): Histogram {
    const histogram = new Histogram();
    for (const [i, [bucket, count]] of json.buckets.entries()) {
      const field = `buckets[${i}]`;
      if (!(Number.isInteger(bucket) && bucket >= 0 && bucket <= bucketOf(LARGEST))) {
        throw new ConfigError(`${field}[0]`, bucket, `a bucket from 0 to ${bucketOf(LARGEST)}`);
      }
      if (!(Number.isSafeInteger(count) && count > 0)) throw new ConfigError(`${field}[1]`, count, 'a count above 0');
      histogram.#addToBucket(bucket, count);
      histogram.#count += count;
    }
    if (histogram.#count === 0) return histogram;
    histogram.#min = json.min;
    histogram.#max = json.max;
    histogram.#sum.addBig(BigInt(json.sum));
    histogram.#squares.addBig(BigInt(json.sumOfSquares));
    return histogram;
  }

  #recordInOctave(value: number, count: number): void {
    const exponent = exponentOf(value);
    const octave = (this.#octaves[exponent - FIRST_OCTAVE] ??= this.#newOctave(exponent));
    const place =
      value < 2 ** 31
        ? (value >>> (exponent - 6)) & 63
        : Math.floor(value / (POWERS[exponent - 6] as number)) - PER_OCTAVE;
    octave[place] = (octave[place] as number) + count;
  }

  #newOctave(exponent: number): Float64Array {
    while (this.#octaves.length < exponent - FIRST_OCTAVE) this.#octaves.push(undefined);
    return new Float64Array(PER_OCTAVE);
  }

  #addToBucket(bucket: number, count: number): void {
    if (bucket < EXACT) this.#small[bucket] = (this.#small[bucket] as number) + count;
    else this.#recordInOctave(lowestOf(bucket), count);
  }

  #addLarge(value: bigint, count: bigint): void {
    this.#sum.addBig(value * count);
    this.#squares.addBig(value * value * count);
  }

  /** Visits the non-empty buckets in ascending order until `visit` returns false. */
  #eachBucket(visit: (bucket: number, count: number) => boolean): void {
    for (let i = 0; i < EXACT; i++) {
      const count = this.#small[i] as number;
      if (count > 0 && !visit(i, count)) return;
    }
    for (const [i, octave] of this.#octaves.entries()) {
      if (octave === undefined) continue;
      for (let place = 0; place < PER_OCTAVE; place++) {
        const count = octave[place] as number;
        if (count > 0 && !visit(EXACT + i * PER_OCTAVE + place, count)) return;
      }
    }
  }
}

/** Kept out of `record`, so that the message is built only on failure. */
function refuse(what: string, value: number, to: string): never {
  throw new AssertionError(`Histogram.record: ${what} ${value}, expected an integer from 0 ${to}`);
}

/** Returns ⌊log₂ value⌋ for an integer from 1 to 2⁵². */
const exponentOf = (value: number): number =>
  value < 2 ** 32 ? 31 - Math.clz32(value) : 63 - Math.clz32(value / 2 ** 32);

function bucketOf(value: number): number {
  if (value < EXACT) return value;
  const exponent = exponentOf(value);
  return (
    EXACT + (exponent - FIRST_OCTAVE) * PER_OCTAVE + Math.floor(value / (POWERS[exponent - 6] as number)) - PER_OCTAVE
  );
}

const exponentOfBucket = (bucket: number): number => FIRST_OCTAVE + Math.floor((bucket - EXACT) / PER_OCTAVE);

function lowestOf(bucket: number): number {
  if (bucket < EXACT) return bucket;
  return (PER_OCTAVE + ((bucket - EXACT) % PER_OCTAVE)) * (POWERS[exponentOfBucket(bucket) - 6] as number);
}

function middleOf(bucket: number): number {
  if (bucket < EXACT) return bucket;
  const width = POWERS[exponentOfBucket(bucket) - 6] as number;
  return lowestOf(bucket) + width / 2;
}
