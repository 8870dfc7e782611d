/** Shrinking steps that remove faults in few runs, by guessing from the failing run. A run confirms each guess. */
import type { Micros } from '../../base/time.ts';
import { isCheckNamed } from '../../check/core/check-id.ts';
import type { Fault } from '../../faults/core/fault.ts';
import type { FaultFamily } from '../../faults/core/family.ts';
import type { RunResult } from '../../run/result.ts';
import { smallestAccepted } from './bisect.ts';
import { familyOf } from '../../faults/core/traits.ts';
import { groupsOf } from '../trials/fault-places.ts';
import { affectedNodes } from '../trials/signature.ts';
import { ddmin } from './ddmin.ts';
import { dropOneByOne, weakenFaults } from './minimise-faults.ts';
import { fewerTargets, otherKinds } from './weaken.ts';
import type { ShrinkState } from './shrink-state.ts';

/** Faults that destroy state cause more failures than those that cut connections, and those more than slowdowns. */
const WEIGHTS: Readonly<Partial<Record<FaultFamily, number>>> = {
  crash: 2,
  shutdown: 2,
  permanent: 2,
  corruption: 2,
  zone: 2,
  partition: 1,
  loss: 1,
  pause: 1,
};

/** The number of faults that are tried alone. */
const SINGLES = 3;

/**
 * Tries no fault, then the likeliest ones alone, then all that had an effect and did not start after the violation.
 * `shown` is the run of the current trial.
 */
export function keepSuspects(m: ShrinkState, shown: RunResult): void {
  const witness = shown.verdicts.find((one) => isCheckNamed(one, m.oracle.property))?.witness;
  const nodes = witness?.nodes ?? [];
  const outcomes = new Map(shown.faults.map((outcome) => [outcome.id, outcome]));
  const suspects = suspectsIn(m, shown);
  const weightOf = (fault: Fault): number => {
    const outcome = outcomes.get(fault.id);
    const isNamed = outcome?.nodes.some((node) => nodes.includes(node)) === true;
    return (WEIGHTS[familyOf(fault)] ?? 0) + Number(isNamed) + Number(outcome?.lostWritesOn !== undefined);
  };
  const likeliest = suspects.toSorted((a, b) => weightOf(b) - weightOf(a) || b.at - a.at).slice(0, SINGLES);
  if ([[], ...likeliest.map((fault) => [fault])].some((faults) => acceptAsIs(m, faults))) return;
  // The last fault of a chain can be enough if it follows its step, which the others have only shifted.
  if (!m.acceptFaults('faults', suspects.slice(-1))) acceptAsIs(m, suspects);
}

/** Returns the faults that had an effect in the run `shown`, and did not start after the violation. */
export function suspectsIn(m: ShrinkState, shown: RunResult): readonly Fault[] {
  const at = violationTime(shown, m.oracle.property);
  const idle = new Set(shown.faults.filter(({ effects }) => effects === 0).map(({ id }) => id));
  return m.trial.faults.filter((fault) => fault.at <= at && !idle.has(fault.id));
}

/**
 * Removes the last faults by bisection, which shifts no step. It then tries to keep only those that are active from one of
 * the last few starts, because a system soon forgets the earlier ones. It does nothing with at most `few` faults.
 */
export function keepLastFaults(m: ShrinkState, few: number): void {
  if (m.trial.faults.length > few && acceptAsIs(m, m.trial.faults.slice(0, -1))) cutTail(m);
  const { faults } = m.trial;
  for (let count = 2; count < faults.length && faults.length > few; count *= 2) {
    const { at } = faults.at(-count) as Fault;
    const active = faults.filter((fault) => fault.stays === true || fault.at + (fault.for ?? 0) >= at);
    if (m.acceptFaults('faults', active)) return;
  }
}

function cutTail(m: ShrinkState): void {
  const { faults } = m.trial;
  smallestAccepted(1, faults.length, (n) => acceptAsIs(m, faults.slice(0, n)), { tries: faults.length });
}

/** A loss is dated at its write, before its cause. The violation of an invariant after that is the best guess. */
export function violationTime({ verdicts }: RunResult, property: string): Micros {
  const witness = verdicts.find((one) => isCheckNamed(one, property))?.witness;
  if (witness?.lost === undefined) return witness?.at ?? Infinity;
  const times = verdicts.flatMap((one) =>
    one.kind === 'always' && one.status === 'violated' ? (one.witness?.at ?? []) : [],
  );
  return witness.lost.by?.at ?? Math.min(...times.filter((at) => at >= witness.at));
}

/** Tries the faults in one run, without moving them to their steps if they pass. */
const acceptAsIs = (m: ShrinkState, faults: readonly Fault[]): boolean =>
  faults.length < m.trial.faults.length &&
  m.oracle.ask({ ...m.trial, faults }) === 'same' &&
  m.acceptFaults('faults', faults);

/** Removes the faults that the failure does not need, and narrows the others to a component or the links between two. */
export function isolateTrigger(m: ShrinkState): void {
  ddmin(m.trial.faults, (faults) => acceptAsIs(m, faults));
  dropOneByOne(m);
  weakenFaults(m, (fault, nodes) => {
    if (fault.kind === 'correlated') return (fault.nodes.length === 1 ? otherKinds : fewerTargets)(fault, nodes);
    return groupsOf(affectedNodes(fault, m.topology.nodes)).length <= 2 ? [] : fewerTargets(fault, nodes);
  });
}

/**
 * Removes the last faults by bisection, which shifts no step, and then single ones. Delta debugging would spend several
 * runs on moving each subset to its steps.
 */
export function trimFaults(m: ShrinkState): void {
  cutTail(m);
  for (const last of m.trial.faults.toReversed())
    acceptAsIs(
      m,
      m.trial.faults.filter(({ id }) => id !== last.id),
    );
  for (let before = Infinity; m.trial.faults.length < before;) {
    before = m.trial.faults.length;
    dropOneByOne(m);
  }
}
