/**
 * Orders recorded events. The line order is used unless the timestamps decrease. In that case several clients' logs
 * were concatenated or lines were shuffled, and the line order would imply a false real-time order.
 */
import { ConfigError } from '../../base/errors.ts';
import { unitOf } from './clock.ts';
import { compareInstants, microsOf, NANOSECOND, type Instant } from './instants.ts';
import { placeOf, type RecordedEvent } from './recorded.ts';

export interface Ordered {
  readonly events: readonly RecordedEvent[];
  /** Whether the events had to be sorted by time. If so, events with the same timestamp are concurrent. */
  readonly isSorted: boolean;
}

/**
 * Returns the events in chronological order.
 * @throws ConfigError if only some events have a timestamp and the order depends on it.
 */
export function orderEvents(events: readonly RecordedEvent[], name: string): Ordered {
  const timed = events.some(({ at }) => at !== undefined) ? events : withoutGaps(events, name);
  let isBackwards = false;
  let before = timed[0]?.at;
  for (const { at, line } of timed) {
    if ((at === undefined) !== (before === undefined))
      throw new ConfigError(
        placeOf(name, line),
        at === undefined ? at : microsOf(at),
        'a timestamp on every event, or on none',
      );
    if (at !== undefined && at < (before as Instant)) isBackwards = true;
    before = at;
  }
  if (!isBackwards) return { events: timed, isSorted: false };
  // The sort is stable, so a client's events with the same timestamp keep their order.
  return { events: timed.toSorted((a, b) => compareInstants(a.at as Instant, b.at as Instant)), isSorted: true };
}

/**
 * Uses Jepsen's `time` as the timestamp if every event has one. Otherwise uses `index`, if it contradicts the line
 * order.
 */
function withoutGaps(events: readonly RecordedEvent[], name: string): readonly RecordedEvent[] {
  if (events.every(({ time }) => time !== undefined)) {
    const unit = events.some(({ isUnitless }) => isUnitless) ? unitOf(events.map(({ time }) => time as Instant)) : 1n;
    return events.map((event) => withInstant(event, (event.time as Instant) * unit));
  }
  const back = firstBackwards(
    events.filter(({ time }) => time !== undefined),
    ({ time }) => time as Instant,
  );
  if (back !== undefined)
    throw new ConfigError(
      placeOf(name, back.line),
      microsOf(back.time as Instant),
      'a timestamp on every event, because the lines are not in time order',
    );
  const isIndexed =
    new Set(events.map(({ index }) => index)).size === events.length &&
    events.every(({ index }) => index !== undefined);
  if (!isIndexed || firstBackwards(events, ({ index }) => index as number) === undefined) return events;
  return events.map((event) => withInstant(event, BigInt(event.index as number) * 1_000_000n * NANOSECOND));
}

const withInstant = (event: RecordedEvent, at: Instant | undefined): RecordedEvent =>
  at === undefined ? event : { ...event, at };

const firstBackwards = (
  events: readonly RecordedEvent[],
  of: (event: RecordedEvent) => number | bigint,
): RecordedEvent | undefined => events.find((event, i) => i > 0 && of(event) < of(events[i - 1] as RecordedEvent));
