/**
 * Availability formulas for components that fail independently. If components share a zone, a version or a switch, the
 * formulas are too optimistic. `measuredAvailability` simulates such a system.
 */
import { checkOptions, numberWithin, checkFraction, wholeNumber, type OptionFields } from '../../sim/index.ts';
import { YEAR } from './quantities.ts';

/** Returns the availability of components in series, which must all be up: the product of their availabilities. */
export const serialAvailability = (shares: readonly number[]): number =>
  shares.reduce((product, share, i) => product * checkFraction(share, `serialAvailability[${i}]`), 1);

export interface RedundantOptions {
  /** The availability of one instance, from 0 to 1. */
  readonly share: number;
  /** The number of instances, at most 1,000. */
  readonly count: number;
  /**
   * The number of instances that must be up.
   * @defaultValue `1`
   */
  readonly needed?: number;
}

const REDUNDANT_OPTIONS: OptionFields<RedundantOptions> = {
  share: 'an availability from 0 to 1',
  count: 'the number of instances',
  needed: true,
};

/**
 * Returns the probability that at least `needed` of `count` identical instances are up (k-of-n redundancy), from the
 * binomial distribution.
 */
export function redundantAvailability(options: RedundantOptions): number {
  checkOptions(options, REDUNDANT_OPTIONS, 'redundantAvailability');
  const { share, count, needed = 1 } = options;
  checkFraction(share, 'redundantAvailability.share');
  wholeNumber(count, 'redundantAvailability.count', { max: 1_000 });
  wholeNumber(needed, 'redundantAvailability.needed', { max: count });
  return probabilityAtLeast(
    Array.from({ length: count }, () => share),
    needed,
  );
}

/** Returns the probability that at least `needed` instances are up, given the availability of each. */
export function probabilityAtLeast(shares: readonly number[], needed: number): number {
  // up[k] is the probability that k instances are up. Adding one instance at a time avoids powers that underflow and
  // factorials that overflow.
  let up = [1];
  for (const share of shares) {
    const next = Array.from({ length: up.length + 1 }, () => 0);
    for (const [k, chance] of up.entries()) {
      next[k] = (next[k] as number) + chance * (1 - share);
      next[k + 1] = (next[k + 1] as number) + chance * share;
    }
    up = next;
  }
  const enough = up.slice(needed).reduce((sum, chance) => sum + chance, 0);
  // Rounding errors can push the sum slightly above 1.
  return Math.min(1, enough);
}

export interface RepairedOptions {
  /** The mean time between failures, in any unit. */
  readonly mtbf: number;
  /** The mean time to repair, including detection and failover, in the same unit as `mtbf`. */
  readonly mttr: number;
}

const REPAIRED_OPTIONS: OptionFields<RepairedOptions> = {
  mtbf: 'the mean time between failures',
  mttr: 'the mean time to repair',
};

/** Returns the steady-state availability of a repairable component: MTBF / (MTBF + MTTR). */
export function repaired(options: RepairedOptions): number {
  checkOptions(options, REPAIRED_OPTIONS, 'repaired');
  const { mtbf, mttr } = options;
  numberWithin(mtbf, 'repaired.mtbf', { above: 0 });
  numberWithin(mttr, 'repaired.mttr', { min: 0 });
  return mtbf / (mtbf + mttr);
}

/** Returns the downtime in seconds per year of 365 days for an availability from 0 to 1. */
export const downtimePerYear = (share: number): number => (1 - checkFraction(share, 'downtimePerYear')) * YEAR;
