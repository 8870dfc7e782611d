/**
 * A failover of 30 s never happens under the faults of a 10 s run, so a search would miss the writes that it loses. Such a
 * failure is stretched until it outlasts the wait, and the run is extended by the same time.
 */
import type { Micros } from '../../base/time.ts';
import type { FaultFamily } from '../../faults/core/family.ts';
import type { Fault } from '../../faults/core/fault.ts';
import { schedule, type FaultSchedule } from '../../faults/core/schedule.ts';
import { familyOf } from '../../faults/core/traits.ts';
import { timingBoundsOf } from '../../faults/nemesis/limits.ts';
import { isWithin } from '../../faults/nemesis/timing-bounds.ts';
import { AFTER_WAIT, type NemesisTopology } from '../../faults/nemesis/topology.ts';
import type { NemesisOf } from '../../run/topology-of.ts';
import { affectedNodes, componentOf } from '../trials/signature.ts';

const SILENCING: readonly FaultFamily[] = ['crash', 'pause', 'partition', 'zone'];
/** The usual faults outlast a wait below this share of the run. */
const SHORT_SHARE = 1 / 4;

export interface Stretched {
  readonly faults: FaultSchedule;
  /** The time that was inserted. */
  readonly by: Micros;
}

const isSilencing = (fault: Fault): boolean =>
  SILENCING.includes(familyOf(fault)) && (fault.for !== undefined || fault.stays === true);

/** Returns the longest wait for a node that the fault silences, or 0 if no wait is too long for the run. */
function waitFor(fault: Fault, { nodes, end, waits = {} }: NemesisTopology): Micros {
  if (!isSilencing(fault)) return 0;
  const owners = affectedNodes(fault, nodes).map((node) => componentOf(node).split('.')[0] as string);
  const longest = Math.max(0, ...owners.map((name) => (Object.hasOwn(waits, name) ? (waits[name] as Micros) : 0)));
  return longest > SHORT_SHARE * end ? longest : 0;
}

/** Inserts time at the start of the first fault that has a long wait. Returns undefined if there is none. */
export function stretched(given: FaultSchedule, { topology, limits }: NemesisOf): Stretched | undefined {
  const first = given.find((fault) => waitFor(fault, topology) > 0);
  if (first === undefined) return undefined;
  const by = waitFor(first, topology) + AFTER_WAIT;
  const faults = schedule(
    given.map((fault) => {
      if (fault.at > first.at) return { ...fault, at: fault.at + by };
      const isActive = fault.for !== undefined && fault.at + fault.for > first.at;
      return isActive && isSilencing(fault) ? ({ ...fault, for: (fault.for as Micros) + by } as Fault) : fault;
    }),
  );
  return isWithin(faults, timingBoundsOf(limits)) ? { faults, by } : undefined;
}
