/**
 * Derives from the measured tolerances the bounds that a scenario can assume together.
 *
 * Each kind is measured alone, but the kinds that break one check use up the same margin: half of the tolerated pause and half of
 * the tolerated delay can fail together. They therefore share it equally, after the declared assumptions have taken their part.
 */
import { sum } from '../../base/collections.ts';
import { MILD_TIMING, needsBound, type TimingBounds, type TimingKind } from '../../base/timing-kinds.ts';
import type { Tolerance } from './tolerance.ts';

/** Rounds down to a number of significant digits. */
export function rounded(amount: number, digits = 3): number {
  const whole = Math.floor(amount);
  return whole - (whole % Number('1'.padEnd(String(whole).length - digits + 1, '0')));
}

/** Returns 10 % less. */
export const below = (amount: number): number => rounded(amount * 0.9);

/** A bound is halved for each time that `halved` lists its kind. */
export function suggestedBounds(
  kinds: readonly Tolerance[],
  declared: TimingBounds,
  halved: readonly TimingKind[],
): TimingBounds {
  const entries = kinds.flatMap((one) => {
    const { kind, failed, noFailure } = one;
    if (failed === undefined || noFailure === undefined || !needsBound(one, declared)) return [];
    const sharing = kinds.filter((other) => other.failed?.check === failed.check);
    const bounded = sharing.filter((other) => !needsBound(other, declared));
    const taken = sum(bounded.map((other) => (declared[other.kind] ?? 0) / (other.failed?.amount ?? Infinity)));
    const share = Math.max(0, 1 - taken) / (sharing.length - bounded.length);
    const passed = Math.min(noFailure.amount, below(failed.amount));
    const amount = rounded((share * passed) / (1 << halved.filter((other) => other === kind).length), 2);
    return amount > MILD_TIMING[kind] ? [[kind, amount] as const] : [];
  });
  return Object.fromEntries(entries);
}
