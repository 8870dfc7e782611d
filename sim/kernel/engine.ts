/**
 * The event loop: pop the first event by (time, sequence number), advance the clock to it, and dispatch it.
 *
 * Invariants:
 * 1. One event is handled at a time, and to its end. The clock stands still meanwhile, so code takes no virtual time.
 * 2. The loop pauses only between two events, and a pause changes neither their order nor the clock.
 * 3. When the loop ends, the clock shows `until` and no event is due by then, unless the queue was closed.
 */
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
  if (until > limits.maxTime) throw tooLong(until, limits);
  let events = 0;
  let instant: Micros = -1;
  let atInstant = 0;
  let mostAtOneInstant = 0;

  while (!queue.isClosed && queue.popUntil(until)) {
    // Count the event, in the run and at its instant.
    if (queue.now !== instant) {
      instant = queue.now;
      atInstant = 0;
    }
    atInstant++;
    events++;
    if (atInstant > mostAtOneInstant) mostAtOneInstant = atInstant;

    // Enforce the limits before the event has any effect.
    if (atInstant > limits.maxEventsAtOneInstant) throw livelock(instant, limits);
    if (events > limits.maxEvents) throw tooManyEvents(instant, limits);

    // Handle it, and let the caller pause.
    dispatch();
    if (isSliceOver?.() === true) yield;
  }

  if (!queue.isClosed) queue.advanceTo(until);
  return { events, reached: queue.now, mostAtOneInstant };
}

function tooLong(until: Micros, { maxTime }: Limits): SimulationError {
  const limit = instantText(maxTime);
  return new SimulationError('max-time', `the run would last ${instantText(until)}, more than the limit of ${limit}`);
}

function livelock(now: Micros, { maxEventsAtOneInstant }: Limits): SimulationError {
  const problem = `more than ${maxEventsAtOneInstant} events at one instant, ${instantText(now)}`;
  return new SimulationError('livelock', `${problem}: virtual time is not advancing`);
}

function tooManyEvents(now: Micros, { maxEvents }: Limits): SimulationError {
  return new SimulationError('max-events', `more than ${maxEvents} events, at ${instantText(now)} of virtual time`);
}
