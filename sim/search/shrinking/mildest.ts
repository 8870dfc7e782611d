/**
 * Shrinking steps for an SLO failure, which look for the mildest faults that still cause it: the fewest, on the fewest
 * nodes, then the shortest, then the weakest. The load, the nodes and the network jitter stay as designed, because an
 * SLO is a statement about them.
 */
import type { Micros } from '../../base/time.ts';
import { isInstantaneous } from '../../base/instantaneous-faults.ts';
import { endingEarlier, roundTimes, SHORTEST, startingLater, weakenFaults, type Shortened } from './minimise-faults.ts';
import type { ShrinkState } from './shrink-state.ts';
import { tryOtherSeeds } from './other-seeds.ts';
import { fewerTargets, slightlyWeakerThan } from './weaken.ts';

/** A fault is short enough if this fraction of its length no longer causes the failure. */
const PRECISION = 0.9;

/** Makes one pass over the steps that follow the removal of faults. */
export function softenFaults(m: ShrinkState, isFirst: boolean): void {
  tryOtherSeeds(m);
  weakenFaults(m, fewerTargets);
  // Rounding can lengthen a fault, so it comes before the search for the shortest one.
  if (isFirst) roundTimes(m);
  for (const { id } of m.trial.faults) {
    shorten(m, id, endingEarlier);
    shorten(m, id, startingLater);
  }
  weakenFaults(m, slightlyWeakerThan);
}

const twoDigits = (length: number): Micros => Math.max(SHORTEST, Math.round(Number(length.toPrecision(2))));

/** Bisects the length of a fault on a logarithmic scale, because the threshold may be milliseconds or minutes. */
function shorten(m: ShrinkState, id: string, shortened: Shortened): void {
  const fault = m.fault(id);
  if (fault === undefined || isInstantaneous(fault.kind)) return;
  const whole = fault.for ?? m.end - fault.at;
  const accepts = (length: Micros): boolean =>
    length < whole && m.acceptInstead('time', shortened(fault, length, whole));
  // A nearly permanent fault may leave too little time to evaluate recovery, so half of it is tried too.
  let accepted = [twoDigits(PRECISION * whole), twoDigits(whole / 2)].find(accepts);
  if (accepted === undefined || accepts(SHORTEST)) return;
  for (let rejected = SHORTEST; rejected < PRECISION * accepted;) {
    const middle = twoDigits(Math.sqrt(rejected * accepted));
    if (middle <= rejected || middle >= accepted) return;
    if (accepts(middle)) accepted = middle;
    else rejected = middle;
  }
}
