/** Timers with a key, such as `expire:n1`. Each key has its own timer, and all of them run the handler `expire`. */
import { SimulationError } from '../../base/errors.ts';
import type { Micros } from '../../base/time.ts';
import { NO_EVENT } from '../../kernel/event-queue.ts';
import type { Node } from '../nodes/node.ts';
import { armTimer } from './timers.ts';

const FIRST_SWEEP = 16;

export class KeyedTimers {
  /** The index of each timer in the array of all timers, by its full name. */
  readonly places = new Map<string, number>();
  private readonly node: Node;
  private readonly free: number[] = [];
  private sweepAt = FIRST_SWEEP;

  constructor(node: Node) {
    this.node = node;
  }

  set(name: string, delay: Micros, payload: unknown): void {
    const { world, index, actor } = this.node;
    const number = this.handlerOf(name);
    const data = payload === undefined ? name.slice((actor.timerNames[number] as string).length + 1) : payload;
    armTimer(world, index, this.placeOf(name), number, delay, data);
  }

  /** Returns the timer's index in the array of all timers. It is valid until the next call. */
  placeOf(name: string): number {
    let place = this.places.get(name);
    if (place !== undefined) return place;
    this.handlerOf(name);
    if (this.places.size >= this.sweepAt) this.sweep();
    place = this.free.pop() ?? this.node.world.timers.reserve(1);
    this.places.set(name, place);
    return place;
  }

  /** Frees the places of timers that are not set, so that memory stays bounded if every request has its own key. */
  private sweep(): void {
    for (const [name, place] of this.places) {
      if (this.node.world.timers.at(place) !== NO_EVENT) continue;
      this.places.delete(name);
      this.free.push(place);
    }
    this.sweepAt = FIRST_SWEEP + 2 * this.places.size;
  }

  private handlerOf(name: string): number {
    const { id, role, actor } = this.node;
    const number = actor.timerNames.indexOf(String(name).split(':', 1)[0] as string);
    if (number < 0) throw new SimulationError('timer', `${id} (${role}) has no timer ${name}`);
    return number;
  }
}

export const keyedTimersOf = (node: Node): KeyedTimers => (node.keyedTimers ??= new KeyedTimers(node));

/** Returns the index of a timer, with or without a key, in the array of all timers. */
export function timerPlace(node: Node, name: string): number {
  const number = node.actor.timerNumber(name);
  return number < 0 ? keyedTimersOf(node).placeOf(name) : node.firstTimer + number;
}
