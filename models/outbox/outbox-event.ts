/** An event in an outbox table, with the columns that Debezium's event router reads. */
import type { Rows } from '../isolation/transaction-table.ts';

/** An event in an outbox table. */
export interface OutboxEvent {
  /** The unique id of the event. Consumers use it to detect duplicates. */
  readonly id: string;
  /** The type of the aggregate that the event is about, such as `order`. */
  readonly aggregatetype: string;
  /** The id of the aggregate. The events of one aggregate are published in order. */
  readonly aggregateid: string;
  /** The event type. */
  readonly type: string;
  readonly payload: unknown;
}

/** The key prefix of the outbox rows. */
export const OUTBOX = 'outbox/';

/** Returns the outbox events among some rows, in order. */
export const eventsIn = (rows: Rows): readonly OutboxEvent[] =>
  rows.flatMap(([key, value]) => (key.startsWith(OUTBOX) && value !== null ? [value as OutboxEvent] : []));
