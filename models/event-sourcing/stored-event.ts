/** Event types and the protocol of the event store. */
import type { Micros } from '../../sim/index.ts';
import type { ComponentProtocol } from '../base/component-request.ts';
import type { ExpectedVersion } from './expected-version.ts';
import type { Personal } from './encryption.ts';

/** An event as a writer submits it. */
export interface NewEvent {
  /** The unique id of the event. Retries must reuse it, because the store uses it to detect duplicates. */
  readonly id: string;
  /** The event type, such as `ordered`. */
  readonly type: string;
  readonly data?: unknown;
  /**
   * The schema version of `data`, counting from 0.
   * @defaultValue `0`
   */
  readonly revision?: number;
  /** Encrypted personal data, which can be erased by deleting its key. */
  readonly personal?: Personal;
}

/** An event as the store returns it. */
export interface StoredEvent extends NewEvent {
  /** The stream of the event, such as `cart-7`. */
  readonly stream: string;
  /** The index of the event in its stream, counting from 0. */
  readonly version: number;
  /** The position in the global order, counting from 1. Some positions never get an event. */
  readonly position: number;
  /** The time at which the event got its position, on the store's clock. */
  readonly at: Micros;
}

/** The type of the events that generic `ask` requests create. */
export const ASKED = 'asked';

/** The result of an append: the version and position of its last event. */
export interface Appended {
  readonly version: number;
  readonly position: number;
  /** Whether the append was a duplicate, so that nothing new was stored. */
  readonly isRepeated: boolean;
}

/**
 * The messages of an event store. A generic `ask` write appends an `asked` event to the stream named by its key, with
 * the idempotency key as the event id. An `ask` read returns the data of the last such event.
 */
export interface EventStoreProtocol extends ComponentProtocol {
  /**
   * Appends events atomically. `expected` defaults to `any`. On a conflict it rejects with `wrong-version`, and
   * `detail` holds the current version (-1 if the stream does not exist).
   */
  append(payload: {
    readonly stream: string;
    readonly expected?: ExpectedVersion;
    readonly events: readonly NewEvent[];
  }): Appended;
  /** Returns the events of one stream, starting at version `from` (by default 0). */
  read(payload: { readonly stream: string; readonly from?: number }): { readonly events: readonly StoredEvent[] };
  /**
   * Returns up to `most` events in global order: those that have filled `gaps`, and those after position `after`. If
   * there are none, it waits up to `wait`.
   */
  follow(payload: {
    readonly after: number;
    readonly gaps?: readonly number[];
    readonly most: number;
    readonly wait: Micros;
  }): { readonly events: readonly StoredEvent[] };
}
