/**
 * How available a system is whose parts fail independently of each other. Where they share something (a zone, a version, a switch) the product is too good:
 * `measuredAvailability` says what such a system really has.
 */
import { checkOptions, numberWithin, checkFraction, wholeNumber, type OptionFields } from '../../sim/index.ts';
import { YEAR } from './quantities.ts';

/** Of parts that are all needed. */
export const serialAvailability = (shares: readonly number[]): number =>
  shares.reduce((product, share, i) => product * checkFraction(share, `serialAvailability[${i}]`), 1);

export interface RedundantOptions {
  /** Of one of them. */
  readonly share: number;
  readonly count: number;
  /** How many have to be up. Default 1. */
  readonly needed?: number;
}

const REDUNDANT_OPTIONS: OptionFields<RedundantOptions> = {
  share: 'a share from 0 to 1',
  count: 'how many there are',
  needed: true,
};

/** Of several alike, so many of which are needed: the binomial law. */
export function redundantAvailability(options: RedundantOptions): number {
  checkOptions(options, REDUNDANT_OPTIONS, 'redundantAvailability');
  const { share, count, needed = 1 } = options;
  checkFraction(share, 'redundantAvailability.share');
  wholeNumber(count, 'redundantAvailability.count', { most: 1_000 });
  wholeNumber(needed, 'redundantAvailability.needed', { most: count });
  return enoughOf(
    Array.from({ length: count }, () => share),
    needed,
  );
}

/** That `needed` of them are up, each as often as its share says. */
export function enoughOf(shares: readonly number[], needed: number): number {
  // Chances that so many are up, one part after the other: no powers that vanish, no factorials that overflow.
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
  // Rounding can make it a hair more than all.
  return Math.min(1, enough);
}

export interface RepairedOptions {
  /** From one failure to the next, in any unit. */
  readonly mtbf: number;
  /** Until it is repaired, detection and failover included, in the same unit. */
  readonly mttr: number;
}

const REPAIRED_OPTIONS: OptionFields<RepairedOptions> = {
  mtbf: 'the mean time between failures',
  mttr: 'the mean time to repair',
};

/** Of a part that fails and is repaired. */
export function repaired(options: RepairedOptions): number {
  checkOptions(options, REPAIRED_OPTIONS, 'repaired');
  const { mtbf, mttr } = options;
  numberWithin(mtbf, 'repaired.mtbf', { above: 0 });
  numberWithin(mttr, 'repaired.mttr', { least: 0 });
  return mtbf / (mtbf + mttr);
}

/** Seconds that it is away in a year of 365 days. */
export const downtimeAYear = (share: number): number => (1 - checkFraction(share, 'downtimeAYear')) * YEAR;
