/** Selects the faults of a run that concern some of its nodes. */
import { disturbedLinks } from '../../sim/faults/core/reach.ts';
import { healedAt, recoveryFrom, type FaultSchedule } from '../../sim/faults/core/schedule.ts';
import type { Fault, RunView } from '../../sim/index.ts';

export const SPAN_FIELDS = ['faults', 'firstFaultAt', 'healedAt', 'recoveryFrom'] as const;

export type FaultSpan = Pick<RunView, (typeof SPAN_FIELDS)[number]>;

const scheduleOf = (faults: RunView['faults']): FaultSchedule =>
  faults.flatMap(({ fault }) => fault ?? []) as FaultSchedule;

/** Returns the times of the faults that affect one of these nodes, or a link between them. */
export function faultsOn(nodes: readonly { readonly id: string }[], view: RunView): FaultSpan {
  function isRelated(fault: Fault): boolean {
    const disturbs = disturbedLinks(fault, view.nodes);
    return nodes.some((from) => nodes.some((to) => disturbs(from, to)));
  }
  const faults = view.faults.filter(({ fault }) => fault === undefined || isRelated(fault));
  if (faults.length === view.faults.length) return view;
  // A shrunk run keeps the deadline of its original.
  const isPinned = view.healedAt !== healedAt(scheduleOf(view.faults), view.end);
  return {
    faults,
    firstFaultAt: faults[0]?.at,
    healedAt: isPinned ? view.healedAt : healedAt(scheduleOf(faults), view.end),
    recoveryFrom: recoveryFrom(scheduleOf(faults), view.end),
  };
}
