/** A producer's send queue and sequence numbers for each partition. */
import { REMEMBERED_SEQUENCES } from './producer-sequences.ts';
import type { LogMessage, ProducerStamp } from './log-record.ts';

/** A queued message and its delivery deadline, on the producer's monotonic clock. */
export interface QueuedSend {
  readonly id: string;
  readonly key: string;
  readonly expires: number;
}

export interface Lane {
  /** The messages that have not been sent yet. */
  waiting: QueuedSend[];
  /** The indices of the messages in flight, oldest first. */
  underWay: number[];
  /** The number of messages taken from the queue so far. */
  taken: number;
  /** For idempotence, the current producer id for this partition. `sequence` is its next sequence number. */
  producerId: string;
  sequence: number;
  /**
   * Whether a message has failed, which leaves a sequence gap. The producer then takes a new id once nothing is in
   * flight.
   */
  renewing: boolean;
  renewals: number;
}

export const newLane = (session: string): Lane => ({
  waiting: [],
  underWay: [],
  taken: 0,
  producerId: `${session}/0`,
  sequence: 0,
  renewing: false,
  renewals: 0,
});

/**
 * The maximum span from the oldest to the newest message in flight. The leader remembers no more sequence numbers than
 * this.
 */
export const MAX_IN_FLIGHT = REMEMBERED_SEQUENCES;

/**
 * Starts over with a new producer id (KIP-360). This is needed when the leader reports a sequence gap although nothing
 * else is in flight, which means that it lost an acknowledged message.
 */
export function startOver(lane: Lane, session: string): ProducerStamp {
  renew(lane, session);
  return { producerId: lane.producerId, sequence: lane.sequence++ };
}

function renew(lane: Lane, session: string): void {
  lane.producerId = `${session}/${++lane.renewals}`;
  lane.sequence = 0;
  lane.renewing = false;
}

export interface Taken {
  readonly order: number;
  readonly expires: number;
  readonly message: LogMessage;
}

/**
 * Takes the next message and marks it as in flight, or returns undefined if none may be sent. It drops expired
 * messages, which were never sent.
 */
export function takeNext(lane: Lane, session: string, idempotent: boolean, now: number): Taken | undefined {
  while ((lane.waiting[0]?.expires ?? Infinity) <= now) lane.waiting.shift();
  if (lane.renewing) {
    if (lane.underWay.length > 0) return undefined;
    renew(lane, session);
  }
  const [oldest = lane.taken] = lane.underWay;
  // The leader could no longer deduplicate the oldest message in flight.
  if (idempotent && lane.taken - oldest >= MAX_IN_FLIGHT) return undefined;
  const next = lane.waiting.shift();
  if (next === undefined) return undefined;
  const order = lane.taken++;
  lane.underWay.push(order);
  const { id, key, expires } = next;
  const { producerId } = lane;
  const stamp = idempotent ? { producerId, sequence: lane.sequence++ } : null;
  return { order, expires, message: { id, key, body: null, stamp } };
}

/** Marks a message as no longer in flight, because it was acknowledged or has failed. */
export function settle(lane: Lane, order: number): void {
  lane.underWay = lane.underWay.filter((other) => other !== order);
}
