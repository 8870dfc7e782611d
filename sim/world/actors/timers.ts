/** Timers and timeouts on a node's local clock. A rate change reschedules them, and a frozen clock stops them. */
import type { Micros } from '../../base/time.ts';
import { NEVER } from '../../base/time.ts';
import { NO_EVENT, type EventHandle } from '../../kernel/event-queue.ts';
import { credit } from '../effect.ts';
import { EventKind } from '../event-kind.ts';
import type { Node } from '../nodes/node.ts';
import { SKEWED } from '../nodes/node-columns.ts';
import type { Op } from '../flows/op.ts';
import type { World } from '../world.ts';

/** The due time at which timers are parked while the clock is frozen. */
const FROZEN_AT: Micros = NEVER - 1;

/** The event handles of all nodes' timers in one array, so that resetting a timer needs no per-node memory access. */
export class ArmedTimers {
  private handles = new Float64Array(256);
  private used = 0;

  /** Reserves `count` entries and returns the index of the first. */
  reserve(count: number): number {
    const first = this.used;
    this.used += count;
    if (this.used > this.handles.length) {
      const old = this.handles;
      this.handles = new Float64Array(Math.max(this.used, old.length * 2));
      this.handles.set(old);
    }
    return first;
  }

  /** Returns a timer's handle, or NO_EVENT if it is not set. */
  at(place: number): EventHandle {
    return this.handles[place] as number;
  }

  set(place: number, handle: EventHandle): void {
    this.handles[place] = handle;
  }
}

const dueAfter = (world: World, node: Node, local: Micros): Micros => {
  const rate = node.timerRate;
  if (rate === 1) return world.now + local;
  if (rate === 0) {
    credit(node.clock.monotonicEffects);
    return FROZEN_AT;
  }
  return Math.min(FROZEN_AT, world.now + node.clock.trueDelay(local));
};

/** The code of a wake event that follows the node's clock. Code 0 follows true time (CPU, disk). */
const LOCAL_ALARM = 1;

/** Whether an event is a timer, a sleep or a timeout. `code` is its field `a`. */
export const isLocalTimer = (kind: number, code: number): boolean =>
  kind === EventKind.timer || (kind === EventKind.wake && code === LOCAL_ALARM);

export function alarm(world: World, node: Node, local: Micros, op: Op<unknown>): EventHandle {
  const due = dueAfter(world, node, local);
  const handle = world.queue.push(due, EventKind.wake, node.index, LOCAL_ALARM, 0, 0, op);
  if (due === FROZEN_AT) node.frozen.set(handle, local);
  return handle;
}

/** Sets timer `number` of node `index`. `place` is its index in the array of all timers. */
export function armTimer(
  world: World,
  index: number,
  place: number,
  number: number,
  delay: Micros,
  payload: unknown,
): void {
  const { queue, timers } = world;
  const before = timers.at(place);
  const isSkewed = ((world.columns.marks[index] as number) & SKEWED) !== 0;
  const due = isSkewed ? dueAfter(world, world.nodes[index] as Node, delay) : queue.now + delay;
  const handle =
    before !== NO_EVENT && queue.isPending(before)
      ? queue.rearm(before, due, payload)
      : queue.push(due, EventKind.timer, index, number, place, 0, payload);
  if (due === FROZEN_AT) (world.nodes[index] as Node).frozen.set(handle, delay);
  timers.set(place, handle);
}

export function cancelTimer(world: World, place: number): void {
  const handle = world.timers.at(place);
  if (handle !== NO_EVENT) world.queue.cancel(handle);
  world.timers.set(place, NO_EVENT);
}

/** Reschedules all of a node's timers so that their remaining time elapses at the new rate. */
export function retimeNode(world: World, node: Node, oldRate: number, newRate: number): void {
  const { queue, now } = world;
  const armed: {
    handle: EventHandle;
    at: Micros;
    kind: number;
    a: number;
    b: number;
    c: number;
    payload: unknown;
    cause: number;
  }[] = [];
  queue.forEachPending((handle, at, kind, index, a, b, c, payload) => {
    if (index !== node.index) return;
    if (isLocalTimer(kind, a)) {
      armed.push({ handle, at, kind, a, b, c, payload, cause: 0 });
    }
  });
  // Sort by due time, so that events that remain simultaneous keep their order.
  // Handles can differ between a pilot run and its rerun, so storms avoid them. Stored repros of other runs depend on them.
  const rankOf = world.conditions.isStorm ? (handle: EventHandle): number => queue.sequenceOf(handle) : Number;
  armed.sort((x, y) => x.at - y.at || rankOf(x.handle) - rankOf(y.handle));
  for (const event of armed) {
    const left =
      oldRate === 0 ? (node.frozen.get(event.handle) ?? 0) : Math.max(0, Math.round((event.at - now) * oldRate));
    node.frozen.delete(event.handle);
    queue.cancel(event.handle);
    const due = newRate === 0 ? FROZEN_AT : Math.min(FROZEN_AT, now + Math.ceil(left / newRate));
    const handle = queue.push(due, event.kind, node.index, event.a, event.b, event.c, event.payload);
    if (due === FROZEN_AT) node.frozen.set(handle, left);
    if (event.kind === EventKind.timer) world.timers.set(event.b, handle);
    else (event.payload as Op<unknown>).alarmMoved(handle);
  }
  for (const effect of node.clock.monotonicEffects) effect.count += armed.length;
}

/**
 * Cancels the timers of a crashed node. The timeouts of its operations are ignored because its incarnation has changed.
 */
export function disarmAll(world: World, node: Node): void {
  for (let number = 0; number < node.actor.timerNames.length; number++) cancelTimer(world, node.firstTimer + number);
  for (const place of node.keyedTimers?.places.values() ?? []) cancelTimer(world, place);
  node.frozen.clear();
}
