/** Events, and what is said to the store that keeps them. */
import type { Micros } from '../../sim/index.ts';
import type { ComponentProtocol } from '../base/component-request.ts';
import type { ExpectedVersion } from './expected-version.ts';
import type { Personal } from './sealed.ts';

/** What has happened, as its writer tells it. */
export interface NewEvent {
  /** The same for ever: by it the store knows a repeat. */
  readonly id: string;
  /** What kind of thing has happened: `ordered`. */
  readonly type: string;
  readonly data?: unknown;
  /** Of the form of its data, from 0, which is the default. */
  readonly revision?: number;
  /** What it tells of a person, who can be forgotten. */
  readonly personal?: Personal;
}

export interface StoredEvent extends NewEvent {
  /** Of what it tells: `cart-7`. */
  readonly stream: string;
  /** Place in its stream, from 0. */
  readonly version: number;
  /** Place in the global order, from 1. Some numbers stay without an event. */
  readonly position: number;
  /** When it got its number, on the store's clock. */
  readonly at: Micros;
}

/** The type of events that somebody has asked for by `ask`. */
export const ASKED = 'asked';

/** The last event of an append. */
export interface Appended {
  readonly version: number;
  readonly position: number;
  /** All of it had been stored before. */
  readonly isRepeated: boolean;
}

/** What is asked by `ask` is an event `asked`, under the operation's name, in the stream of its key; a read gives what the last of those told. */
export interface EventStoreProtocol extends ComponentProtocol {
  /** All events or none. Refused with `wrong-version` and the version in `detail`, -1 for no stream. `expected` is `any` unless given. */
  append(payload: {
    readonly stream: string;
    readonly expected?: ExpectedVersion;
    readonly events: readonly NewEvent[];
  }): Appended;
  /** Events of one stream from version `from` on (default 0). */
  read(payload: { readonly stream: string; readonly from?: number }): { readonly events: readonly StoredEvent[] };
  /**
   * At most `most` events in the global order: those behind `after`, and those that have come to stand at `gaps`. Waits for so long when there are
   * none.
   */
  follow(payload: {
    readonly after: number;
    readonly gaps?: readonly number[];
    readonly most: number;
    readonly wait: Micros;
  }): { readonly events: readonly StoredEvent[] };
}
