/** Decides for how long a run continues after its end, to see whether its pending operations end. */
import { hours, type Micros } from '../base/time.ts';
import { SleepOp } from '../world/calls/call.ts';
import { EventKind } from '../world/event-kind.ts';
import { pause, resume } from '../world/nodes/lifecycle.ts';
import type { Node } from '../world/nodes/node.ts';
import type { World } from '../world/world.ts';

/**
 * After `within`, an extension continues while it is cheap: up to a multiple of the run's events, or `leastEvents`. The larger
 * multiple applies while a timer is pending that the operation may be waiting for.
 */
const BUDGET = { leastEvents: 1_000, multiple: 4, multipleForTimer: 30, longest: hours(24) } as const;
/** An interval is a long timer too, so the number of skips needs a limit. */
const MAX_SKIPS = 3;

/** A pending event other than a message. */
interface Timer {
  readonly node: number;
  readonly at: Micros;
  readonly sequence: number;
  /** It is 0 unless the node's code has set the timer. */
  readonly length: Micros;
}

export function timersIn({ queue }: World): readonly Timer[] {
  const timers: Timer[] = [];
  queue.forEachPending((handle, at, kind, node, _a, _b, _c, payload) => {
    const length = payload instanceof SleepOp ? payload.delay : 0;
    if (kind > EventKind.response) timers.push({ node, at, sequence: queue.sequenceOf(handle), length });
  });
  return timers;
}

export interface Waiting {
  readonly node: Node;
  /** The events with a higher sequence number were scheduled after the operation began. */
  readonly before: number;
}

const lastOf = (timers: readonly Timer[]): Micros => timers.reduce((last, { at }) => Math.max(last, at), 0);

/** Create it at the usual end of a run. */
export class Extension {
  /** Set once the operations have had all their time. */
  isOver = false;
  private readonly world: World;
  private readonly end: Micros;
  private readonly events: number;
  /** The time that an operation gets after the end of the run, and after a timer. */
  private readonly within: Micros;
  private readonly lastTimer: Micros;
  private until: Micros;
  private skips = 0;

  constructor(world: World, oldest: Waiting, until: Micros) {
    this.world = world;
    this.end = world.now;
    this.events = world.dispatched;
    this.within = until - world.now;
    this.lastTimer = lastOf(timersIn(world).filter(({ sequence }) => sequence > oldest.before));
    this.until = until;
  }

  continues(waiting: readonly Waiting[]): boolean {
    this.isOver = this.world.now >= this.until && !this.isCheap() && !this.skipsToTimer(waiting);
    return !this.isOver;
  }

  private isCheap(): boolean {
    const { world, events } = this;
    const multiple = world.now < this.lastTimer + this.within ? BUDGET.multipleForTimer : BUDGET.multiple;
    const budget = Math.max(BUDGET.leastEvents, multiple * events);
    return world.queue.size > 0 && world.dispatched - events < budget && world.now < this.end + BUDGET.longest;
  }

  /** Pauses all nodes until a long timer for which an operation may be waiting, so that the time until then costs no events. */
  private skipsToTimer(waiting: readonly Waiting[]): boolean {
    const { world, end, within } = this;
    const isLong = ({ at, length }: Timer): boolean => length >= within || (length > 0 && at - length <= end);
    const mayBeAwaited = (timer: Timer): boolean =>
      waiting.some(({ node, before }) => timer.node === node.index && timer.sequence > before);
    const due = lastOf(timersIn(world).filter((timer) => isLong(timer) && mayBeAwaited(timer)));
    if (due === 0 || this.skips++ >= MAX_SKIPS) return false;
    const effect = { id: 'extension', count: 0 };
    for (const node of world.nodes) pause(world, node, effect);
    world.at(due, { fire: () => world.nodes.forEach((node) => resume(world, node, effect)) });
    this.until = due + within;
    return true;
  }
}
