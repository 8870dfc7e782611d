/** Shrinking steps that remove, weaken and shorten faults. */
import type { Fault } from '../../faults/core/fault.ts';
import { isInstantaneous } from '../../base/instantaneous-faults.ts';
import { withoutFault } from '../../faults/core/schedule.ts';
import { ms, s, type Micros } from '../../base/time.ts';
import { smallestAccepted } from './bisect.ts';
import { ddmin } from './ddmin.ts';
import { listsMessages } from './messages.ts';
import type { ShrinkState } from './shrink-state.ts';
import { weakerThan } from './weaken.ts';

/** Removes faults by delta debugging, then tries to remove each remaining one. */
export function removeFaults(m: ShrinkState): void {
  const only = (ids: readonly string[]): Fault[] => m.trial.faults.filter(({ id }) => ids.includes(id));
  ddmin(
    m.trial.faults.map(({ id }) => id),
    (ids) => m.acceptFaults('faults', only(ids)),
  );
  dropOneByOne(m);
}

/** Tries to remove each fault, starting with the last, because later faults are more often irrelevant. */
export function dropOneByOne(m: ShrinkState): void {
  for (const { id } of m.trial.faults.toReversed()) m.acceptFaults('faults', withoutFault(m.trial.faults, id));
}

/** A fault that lists its messages is already as weak and as short as it can be. */
const adjustable = (m: ShrinkState): readonly Fault[] => m.trial.faults.filter((fault) => !listsMessages(fault));

/** Replaces each fault with its weakest form that still causes the failure. */
export function weakenFaults(m: ShrinkState, candidatesFor: typeof weakerThan = weakerThan): void {
  for (const { id } of adjustable(m)) {
    for (let fault = m.fault(id), better = true; fault !== undefined && better; fault = m.fault(id)) {
      better = candidatesFor(fault, m.nodeNames).some((weaker) => m.acceptInstead('severity', weaker));
    }
  }
}

const TRIES = 5;

/** Narrows each fault to the time window that matters, by ending it earlier and starting it later. */
export function shortenFaults(m: ShrinkState): void {
  for (const { id } of adjustable(m)) {
    shorten(m, id, endingEarlier);
    shorten(m, id, startingLater);
  }
}

/** The minimum length of a fault window. Anything shorter is a matter of event timing and not of faults. */
export const SHORTEST = ms(1);

const grainFor = (length: Micros): Micros => (length >= s(1) ? ms(10) : length >= ms(20) ? ms(1) : 1);

/** Returns a fault that lasts `length` instead of `whole`. */
export type Shortened = (fault: Fault, length: Micros, whole: Micros) => Fault;

export const endingEarlier: Shortened = (fault, length) => {
  const { stays: _, ...healing } = fault;
  return { ...healing, for: length } as Fault;
};

export const startingLater: Shortened = (fault, length, whole) =>
  ({ ...fault, at: fault.at + whole - length, ...(fault.for === undefined ? {} : { for: length }) }) as Fault;

function shorten(m: ShrinkState, id: string, shortened: Shortened): void {
  const fault = m.fault(id);
  if (fault === undefined || isInstantaneous(fault.kind)) return;
  const whole = fault.for ?? m.end - fault.at;
  if (whole <= SHORTEST) return;
  // A small move of its start would only blur which step the fault follows.
  const least = shortened === startingLater && m.isTight(fault) ? ms(20) : 0;
  const accept = (length: Micros): boolean =>
    whole - length >= least && m.acceptInstead('time', shortened(fault, length, whole));
  smallestAccepted(Math.max(SHORTEST, Math.floor(whole / 64)), whole, accept, { tries: TRIES, grain: grainFor(whole) });
}

/**
 * Rounds fault times for readability, to 1 s, 100 ms, 10 ms or 1 ms, as long as the failure remains. A start right after
 * a step is rounded down, so it stays there if the failure needs that step, and then only the length is rounded.
 */
export function roundTimes(m: ShrinkState): void {
  for (const { id } of adjustable(m)) {
    const fault = m.fault(id);
    if (fault === undefined) continue;
    if (!m.isTight(fault)) round(m, fault, (unit) => Math.round(fault.at / unit) * unit);
    else if (!round(m, fault, (unit) => Math.floor(fault.at / unit) * unit)) round(m, fault, () => fault.at);
  }
}

function round(m: ShrinkState, fault: Fault, startFor: (unit: Micros) => Micros): boolean {
  return [s(1), ms(100), ms(10), ms(1)].some((unit) => {
    const at = startFor(unit);
    const length = fault.for === undefined ? undefined : Math.max(unit, Math.round(fault.for / unit) * unit);
    if (at === fault.at && length === fault.for) return true;
    if (length !== undefined && length > 2 * (fault.for as number)) return false;
    return m.acceptInstead('time', { ...fault, at, ...(length === undefined ? {} : { for: length }) } as Fault);
  });
}
