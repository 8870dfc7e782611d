/** Long-polls an event store for new events, on behalf of projections and reactors. */
import { ms, type Context, type Flow, type Micros, type NodeRef } from '../../sim/index.ts';
import { dropOldGaps, type SubscriptionPosition } from './subscription-position.ts';
import type { EventStoreProtocol, StoredEvent } from './stored-event.ts';

export interface Following<S> {
  readonly store: NodeRef<EventStoreProtocol>;
  /** Returns the subscriber's checkpoint. */
  readonly followedOf: (state: S) => SubscriptionPosition;
  readonly most: number;
  /** The time for which a gap is requested before it is dropped. */
  readonly gapTimeout: Micros;
  /** The request timeout, in addition to the long-poll time. */
  readonly timeout: Micros;
}

/** The long-poll time: how long the store waits for an event before it returns none. */
const WAIT = ms(500);

/**
 * Fetches the next events.
 * @throws CallError if the store does not respond.
 */
export function* nextEvents<S>(
  { store, followedOf, most, gapTimeout, timeout }: Following<S>,
  ctx: Context<S>,
): Flow<readonly StoredEvent[]> {
  const since = ctx.clock.wall - gapTimeout;
  if (followedOf(ctx.state).gaps.size > 0) ctx.update((state) => dropOldGaps(followedOf(state), since));
  const { position: after, gaps } = followedOf(ctx.state);
  const request = { after, gaps: [...gaps.keys()], most, wait: WAIT };
  return (yield* ctx.call(store, 'follow', request, { timeout: WAIT + timeout })).events;
}

/** Waits until the first event is `lag` old, and returns the first events that are. The next request returns the others again. */
export function* afterLag<S>(
  events: readonly StoredEvent[],
  lag: Micros,
  ctx: Context<S>,
): Flow<readonly StoredEvent[]> {
  const age = ctx.clock.wall - (events[0] as StoredEvent).at;
  if (age < lag) yield* ctx.sleep(lag - Math.max(0, age));
  // This clock is behind that of the store, so the ages are unknown.
  if (age < 0) return events;
  const firstYoung = events.findIndex(({ at }, i) => i > 0 && ctx.clock.wall - at < lag);
  return firstYoung < 0 ? events : events.slice(0, firstYoung);
}
