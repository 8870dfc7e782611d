/**
 * Shrinks fault schedules by removing, shortening and weakening faults. Faults keep their ids and therefore their
 * random streams, so the remaining ones behave as before.
 */
import { canonicalJson } from '../sim/base/values/json.ts';
import { ms, type Micros } from '../sim/base/time.ts';
import { NODE, PEER, sinceFault } from '../sim/faults/core/fault-step.ts';
import type { Fault } from '../sim/faults/core/fault.ts';
import { scheduleJson, targetsOf, type FaultSchedule } from '../sim/faults/core/schedule.ts';
import { FAULT_TRAITS } from '../sim/faults/core/traits.ts';
import type { FaultStep } from '../sim/faults/kinds/step.ts';
import { allowsKinds } from '../sim/faults/nemesis/limits.ts';
import type { NemesisOf } from '../sim/run/topology-of.ts';
import { weakerThan } from '../sim/search/shrinking/weaken.ts';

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

type Times = ReadonlyMap<Micros | string, Micros>;

/**
 * Like `fewer`, for faults whose steps count from other faults. A step that counted from a removed fault counts from that
 * fault's time in `times` instead, and in a second candidate from that fault's own `since`.
 */
export function* fewerFaults(planned: FaultSchedule, times: Times = new Map()): Generator<FaultSchedule> {
  const textOf = (faults: FaultSchedule): string => canonicalJson(scheduleJson(faults));
  for (const kept of fewer(planned)) {
    const removed = planned.filter((fault) => !kept.includes(fault));
    const timed = kept.map((fault) => detached(fault, removed, times));
    const inherited = kept.map((fault) => detached(fault, removed, new Map()));
    yield timed;
    if (textOf(inherited) !== textOf(timed)) yield inherited;
  }
}

/** Returns the fault without references to the removed ones. */
function detached(fault: Fault, removed: readonly Fault[], times: Times): Fault {
  const sinceFor = (since: Micros | string, others: readonly Fault[]): Micros | string => {
    const other = others.find(({ id }) => id === sinceFault(since)?.id);
    if (other === undefined) return since;
    // A time could let the fault overlap with the one that the removed fault waited for, and exceed `maxConcurrentDown`.
    const time =
      FAULT_TRAITS[fault.kind].takesDown && FAULT_TRAITS[other.kind].takesDown ? undefined : times.get(since);
    if (time !== undefined || other.after === undefined) return time ?? other.at;
    return sinceFor(
      other.after.since ?? 0,
      others.filter((one) => one !== other),
    );
  };
  const stepFor = (step: FaultStep): FaultStep =>
    step.since === undefined ? step : { ...step, since: sinceFor(step.since, removed) };
  const { after, until } = fault;
  return { ...fault, ...(after && { after: stepFor(after) }), ...(until && { until: stepFor(until) }) } as Fault;
}

/** Halves a duration, rounding to milliseconds if it is long enough. */
const halfOf = (length: number): number =>
  length >= ms(2) ? Math.floor(length / ms(2)) * ms(1) : Math.floor(length / 2);

/** Returns the first and the second half of a fault. One that starts at a step has only a first half. */
function shorter(fault: Fault): Fault[] {
  if (fault.for === undefined) return [];
  const half = halfOf(fault.for);
  const isStaggered = fault.kind === 'correlated' && fault.stagger * (fault.nodes.length - 1) >= half;
  if (half < 1 || half >= fault.for || isStaggered) return [];
  const first = { ...fault, for: half };
  return fault.after === undefined ? [first, { ...first, at: fault.at + fault.for - half } as Fault] : [first];
}

/** Returns the forms of a fault with a duration instead of `until`, or with the first matching step instead of a later one. */
function simpler(fault: Fault): Fault[] {
  const { until, ...rest } = fault;
  const { nth = 1, ...first } = fault.after ?? {};
  const length = (until?.deadline ?? 0) - (fault.after?.deadline ?? Infinity) - (fault.after?.delay ?? 1);
  return [
    ...(length > 0 ? [{ ...rest, for: length }] : []),
    ...(nth > 1 ? [{ ...fault, after: first }] : []),
  ] as Fault[];
}

/** Returns the weaker forms of a fault, at the same steps. */
function weaker(fault: Fault, nodes: readonly string[]): Fault[] {
  const { after, until } = fault;
  // The sides of such a partition are known only in the run.
  const isUnbound = targetsOf(fault).some((name) => name === NODE || name === PEER);
  if (isUnbound && ('groups' in fault || fault.kind === 'isolate')) return [];
  return weakerThan(fault, nodes).map((one) => ({ ...one, ...(after && { after }), ...(until && { until }) }) as Fault);
}

const byBegin = (planned: FaultSchedule): FaultSchedule => planned.toSorted((x, y) => x.at - y.at);

/** Yields schedules in which one fault is simpler, shorter or weaker, and of a kind that the limits allow. */
export function* milder(planned: FaultSchedule, { topology, limits }: NemesisOf): Generator<FaultSchedule> {
  const nodes = topology.nodes.map(({ id }) => id);
  for (const [i, fault] of planned.entries()) {
    const allowed = weaker(fault, nodes).filter((one) => one.kind === fault.kind || allowsKinds(limits, [one]));
    for (const change of [...simpler(fault), ...shorter(fault), ...allowed]) yield byBegin(planned.with(i, change));
  }
}
