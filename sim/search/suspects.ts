/** A shrinking step that guesses the necessary faults from the failing run. A run confirms each guess. */
import { isCheckNamed } from '../check/core/check-id.ts';
import type { Fault } from '../faults/core/fault.ts';
import type { FaultFamily } from '../faults/nemesis/family.ts';
import type { RunResult } from '../run/result.ts';
import { familyOf } from './families.ts';
import type { Minimiser } from './minimiser.ts';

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

/** The number of faults that are tried alone. Beyond that, delta debugging needs fewer runs. */
const SINGLES = 3;

/**
 * Tries no fault, then the likeliest ones alone, then all that had an effect and did not start after the violation.
 * `shown` is the run of the current trial.
 */
export function keepSuspects(m: Minimiser, shown: RunResult): void {
  const { at = Infinity, nodes = [] } =
    shown.verdicts.find((one) => isCheckNamed(one, m.oracle.property))?.witness ?? {};
  const outcomes = new Map(shown.faults.map((outcome) => [outcome.id, outcome]));
  const suspects = m.trial.faults.filter((fault) => fault.at <= at && outcomes.get(fault.id)?.effects !== 0);
  const weightOf = (fault: Fault): number => {
    const outcome = outcomes.get(fault.id);
    const isNamed = outcome?.nodes.some((node) => nodes.includes(node)) === true;
    return (WEIGHTS[familyOf(fault)] ?? 0) + Number(isNamed) + Number(outcome?.lostWritesOn !== undefined);
  };
  const likeliest = suspects.toSorted((a, b) => weightOf(b) - weightOf(a) || b.at - a.at).slice(0, SINGLES);
  for (const faults of [[], ...likeliest.map((fault) => [fault]), suspects]) {
    // Asking first saves the runs that would move a wrong guess to its step.
    if (m.oracle.ask({ ...m.trial, faults }) === 'same' && m.acceptFaults('faults', faults)) return;
  }
}
