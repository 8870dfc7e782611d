/** Reports the events that components schedule too late, such as a release after the end of the run. */
import { durationText, type Micros } from '../../sim/index.ts';
import type { Design } from '../core/design.ts';
import type { Component, ScheduledEvent } from '../framework/component-type.ts';
import { pathTo, type Inconsistency } from '../framework/validation.ts';
import { withType } from '../language/component-types.ts';
import { DURATION } from '../language/top-level.ts';
import { WARM_UP } from '../framework/site.ts';

const eventsOf = (component: Component): readonly ScheduledEvent[] => component.type.schedule?.(component) ?? [];

function lateEvent(
  component: Component,
  { field, at, label }: ScheduledEvent,
  limit: string,
  time: Micros,
): Inconsistency {
  const fact = `${label} at ${durationText(at)} comes too late, because ${limit} at ${durationText(time)}`;
  return { path: pathTo(component, field), message: `${fact}; use an earlier time or a longer \`duration\`` };
}

/** A parameter may shorten the run that the file describes. The events that it cuts off only cause warnings. */
export function scheduleErrors(effective: Design, written: Design): readonly Inconsistency[] {
  const variant = written.variants.find(({ section, field }) => section === 'document' && field === DURATION.key);
  const end = Math.max(effective.run, written.run, ...((variant?.values ?? []) as readonly Micros[]));
  return effective.components.map(withType).flatMap((component) =>
    eventsOf(component)
      .filter(({ at, isRequired }) => isRequired === true && at >= end)
      .map((event) => lateEvent(component, event, 'the run ends', effective.run)),
  );
}

const NO_TIME_FOR_REQUESTS =
  'has no time to send requests, because clients start at 1s and by default stop 1s before the end; use a `duration` above 2s';

/** Warns about clients that stop as they start, and about the first event of each component that no request can meet. */
export function scheduleWarnings(components: readonly Component[], end: Micros): readonly Inconsistency[] {
  const stopOf = (one: Component): Micros | undefined => one.type.clients?.stopsAt(one, end);
  // Workers and consumers keep making calls after the clients have stopped.
  const stops = components.flatMap((one) => stopOf(one) ?? (one.type.consumes || one.type.buffers ? end : []));
  const lastStop = stops.length === 0 ? end : Math.max(...stops);
  return components.flatMap((component) => {
    const stop = Math.min(end, stopOf(component) ?? lastStop);
    if (stopOf(component) !== undefined && stop <= WARM_UP + 1)
      return [{ path: pathTo(component), message: NO_TIME_FOR_REQUESTS, isWarning: true }];
    const event = eventsOf(component).find(({ at }) => at >= stop);
    if (event === undefined) return [];
    const [limit, time] = event.at >= end ? ['the run ends', end] : ['the requests stop', stop];
    return [{ ...lateEvent(component, event, limit, time), isWarning: true }];
  });
}
