/** Distinguishes a scenario's own faults from others, since its expectation and its explanation describe only those. */
import { canonicalJson } from '../base/values/json.ts';
import type { Fault } from '../faults/core/fault.ts';
import { schedule, type FaultSchedule } from '../faults/core/schedule.ts';
import { isStatedByStep } from './resolve-steps.ts';
import type { RunOptions } from './run-options.ts';
import type { Scenario } from './scenario.ts';

/** A repro has the instant of a fault that its scenario states by a step. A smaller world may have no own faults at all. */
function areOwnFaults(planned: FaultSchedule, ownFaults: () => readonly Fault[]): boolean {
  let own: FaultSchedule;
  try {
    own = schedule(ownFaults());
  } catch {
    return false;
  }
  const isPlanned = (fault: Fault): boolean =>
    planned.some((one) =>
      isStatedByStep(fault)
        ? one.id === fault.id && one.kind === fault.kind
        : canonicalJson(one) === canonicalJson(fault),
    );
  return own.length === planned.length && own.every(isPlanned);
}

/** A baseline is the run without faults of a scenario that has some. */
export const originOf = (
  planned: FaultSchedule,
  { faults, baseline }: { readonly faults?: readonly Fault[] | undefined; readonly baseline?: boolean | undefined },
  ownFaults: () => readonly Fault[],
): { readonly isBaseline: boolean; readonly hasOwnFaults: () => boolean } => ({
  isBaseline: faults?.length === 0 && (baseline ?? ownFaults().length > 0),
  hasOwnFaults: () => faults === undefined || areOwnFaults(planned, ownFaults),
});

/** Returns whether the user has chosen the faults of a run, and not a search, a property, a measurement or a rerun. */
export function hasListedFaults({ seed }: Scenario, options: RunOptions, hasOwnFaults: () => boolean): boolean {
  const { reruns, experiment, director, operations, faults, listsFaults = false } = options;
  if (reruns === false || (experiment ?? director ?? operations) !== undefined) return false;
  return listsFaults || ((faults === undefined || options.seed === seed) && hasOwnFaults());
}
