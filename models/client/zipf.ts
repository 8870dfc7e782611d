/**
 * Zipf popularity: the key of rank i (1 is the most popular) is requested with probability i^−α / Σ j^−α. Web objects
 * have α between about 0.6 and 0.9 (L. Breslau et al., INFOCOM 1999).
 *
 * Sampling inverts the exact distribution function by a search in its cumulative sums, with deterministic
 * maths and no approximation for any α. Above ten million keys, the sums cover only the most popular ones. The weight
 * of each further key is the integral of x^−α from i − ½ to i + ½, with a relative error below 10^−8.
 */
import { maths, numberWithin, wholeNumber, type RandomSource } from '../../sim/index.ts';
import { CumulativeWeights } from './cumulative-weights.ts';

export interface Zipf {
  readonly count: number;
  /** Returns the probability of the key with index `i`, from 0 to count − 1. */
  probability(i: number): number;
  /** Samples an index from 0 (the most popular) to count − 1, using one random number. */
  sample(source: RandomSource): number;
}

const MAX_COUNT = 1e12;
const MAX_EXACT = 1e7;
/** The number of keys with exact sums when there are more than `MAX_EXACT`. */
const HEAD = 65_536;

/**
 * Creates a Zipf distribution over `count` keys (1 to 10^12) with the exponent `alpha` (0 to 10, where 0 is uniform).
 * @throws ConfigError if an argument is out of range.
 */
export function zipf(count: number, alpha: number): Zipf {
  wholeNumber(count, 'zipf.count', { max: MAX_COUNT });
  numberWithin(alpha, 'zipf.alpha', { min: 0, max: 10 }, 'an exponent');
  const tabled = count > MAX_EXACT ? HEAD : count;
  const sums = new CumulativeWeights(tabled, alpha);
  const head = sums.at(tabled - 1);
  const tail = tailOf(tabled + 0.5, alpha);
  const sum = tabled === count ? head : head + tail.weightUpTo(count + 0.5);
  const at = (i: number): number => sums.at(i);
  return {
    count,
    probability: (i) => (i >= tabled ? maths.pow(i + 1, -alpha) : i === 0 ? at(0) : at(i) - at(i - 1)) / sum,
    sample(source) {
      const u = source.next() * sum;
      if (u >= head && tabled < count) return Math.min(count, Math.round(tail.rankAt(u - head))) - 1;
      return sums.firstAbove(u);
    },
  };
}

/** Returns the integral of x^−α starting at `from`, and its inverse. */
function tailOf(from: number, alpha: number): { weightUpTo(rank: number): number; rankAt(weight: number): number } {
  const rise = 1 - alpha;
  // Near α = 1, the general formula loses all precision through cancellation.
  if (Math.abs(rise) < 1e-8)
    return { weightUpTo: (rank) => maths.ln(rank / from), rankAt: (weight) => from * maths.exp(weight) };
  const base = maths.pow(from, rise);
  return {
    weightUpTo: (rank) => (maths.pow(rank, rise) - base) / rise,
    rankAt: (weight) => maths.pow(Math.max(0, base + weight * rise), 1 / rise),
  };
}
