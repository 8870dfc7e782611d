/**
 * Shrinks fault schedules by removing, shortening and weakening faults. Faults keep their ids and therefore their
 * random streams, so the remaining ones behave as before.
 */
import { ms } from '../base/time.ts';
import type { Fault } from '../faults/core/fault.ts';
import type { FaultSchedule } from '../faults/core/schedule.ts';
import { weakerThan } from '../search/weaken.ts';

/** Yields the empty list, each half, and then the list without each single item. */
export function* fewer<T>(planned: readonly T[]): Generator<readonly T[]> {
  const { length } = planned;
  if (length === 0) return;
  yield [];
  const middle = Math.ceil(length / 2);
  if (length > 2) {
    yield planned.slice(0, middle);
    yield planned.slice(middle);
  }
  if (length > 1) for (const [i] of planned.entries()) yield planned.toSpliced(i, 1);
}

/** Halves a duration, rounding to milliseconds if it is long enough. */
const halfOf = (length: number): number =>
  length >= ms(2) ? Math.floor(length / ms(2)) * ms(1) : Math.floor(length / 2);

/** Returns the first and the second half of a fault. */
function shorter(fault: Fault): Fault[] {
  if (fault.for === undefined) return [];
  const half = halfOf(fault.for);
  const isStaggered = fault.kind === 'correlated' && fault.stagger * (fault.nodes.length - 1) >= half;
  if (half < 1 || half >= fault.for || isStaggered) return [];
  return [{ ...fault, for: half }, { ...fault, at: fault.at + fault.for - half, for: half } as Fault];
}

const byBegin = (planned: FaultSchedule): FaultSchedule => planned.toSorted((x, y) => x.at - y.at);

/** Yields schedules in which one fault is shorter or weaker. `nodes` lists all node names. */
export function* milder(planned: FaultSchedule, nodes: readonly string[]): Generator<FaultSchedule> {
  for (const [i, fault] of planned.entries()) {
    for (const change of [...shorter(fault), ...weakerThan(fault, nodes)]) yield byBegin(planned.with(i, change));
  }
}
