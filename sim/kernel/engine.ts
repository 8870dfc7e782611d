/** The event loop: pop the first event by (time, sequence number), advance the clock to it, and dispatch it. */
import { SimulationError } from '../base/errors.ts';
import { instantText, type Micros } from '../base/time.ts';
import type { EventQueue } from './event-queue.ts';
import type { Limits } from './limits.ts';

/** The event counts of a run, and the virtual time that it reached. */
export interface EngineStatistics {
  readonly events: number;
  /** The virtual time reached, in µs. */
  readonly reached: Micros;
  readonly mostAtOneInstant: number;
}

/** Work that pauses between two events, and finally returns a `T`. */
export type Slices<T> = Generator<void, T, void>;

/** Runs all slices, and returns their result. */
export function finished<T>(slices: Slices<T>): T {
  for (;;) {
    const step = slices.next();
    if (step.done === true) return step.value;
  }
}

/**
 * Runs every event that is due at or before `until`, then advances the clock to `until`. Closing the queue stops it.
 * @throws SimulationError (`max-events`, `max-time` or `livelock`) if a limit is exceeded. The world is left as it was
 * at that event.
 */
export function runUntil(queue: EventQueue, until: Micros, limits: Limits, dispatch: () => void): EngineStatistics {
  return finished(slicesUntil(queue, until, limits, dispatch));
}

/** Like `runUntil`, but pauses after each event for which `isSliceOver` returns true. */
export function* slicesUntil(
  queue: EventQueue,
  until: Micros,
  limits: Limits,
  dispatch: () => void,
  isSliceOver?: () => boolean,
): Slices<EngineStatistics> {
  if (until > limits.maxTime) {
    throw new SimulationError(
      'max-time',
      `the run would last ${instantText(until)}, more than the limit of ${instantText(limits.maxTime)}`,
    );
  }
  let events = 0;
  let instant: Micros = -1;
  let atInstant = 0;
  let mostAtOneInstant = 0;
  while (!queue.isClosed && queue.popUntil(until)) {
    if (queue.now === instant) {
      if (++atInstant > limits.maxEventsAtOneInstant) {
        throw new SimulationError(
          'livelock',
          `more than ${limits.maxEventsAtOneInstant} events at one instant, ${instantText(instant)}: virtual time is not advancing`,
        );
      }
    } else {
      if (atInstant > mostAtOneInstant) mostAtOneInstant = atInstant;
      instant = queue.now;
      atInstant = 1;
    }
    if (++events > limits.maxEvents) {
      throw new SimulationError(
        'max-events',
        `more than ${limits.maxEvents} events, at ${instantText(queue.now)} of virtual time`,
      );
    }
    dispatch();
    if (isSliceOver?.() === true) yield;
  }
  if (!queue.isClosed) queue.advanceTo(until);
  return { events, reached: queue.now, mostAtOneInstant: Math.max(mostAtOneInstant, atInstant) };
}
