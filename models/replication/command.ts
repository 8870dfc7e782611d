/** The requests and responses of a replicated key-value store. */
import type { Forwardable } from './forwarding.ts';

/** The value of a register or counter, or the elements of a set. */
export type StoredValue = string | number | readonly (string | number)[];

/** A change as it is stored in the replicated log, with the identifiers used for deduplication. */
export type Command = Change & {
  /** The client's session. Together with `seq` it identifies the update, so a retry is applied only once. */
  readonly session: string;
  /** The update's sequence number, which increases within the session. */
  readonly seq: number;
  /** An idempotency key. If it is set, it identifies the update instead of `session` and `seq`. */
  readonly operation?: string;
  /** A fencing token. The update is not applied if the key has had one with a higher token. It requires `operation`. */
  readonly token?: number;
  /** The leader rejects the update with `conflict`, and does not log it, unless its key has this value. */
  readonly expected?: unknown;
};

/** An update that a client can request. */
export type Change =
  | { readonly f: 'write'; readonly key: string; readonly value: string | number }
  /** Adds an element to the set stored under `key`. */
  | { readonly f: 'add'; readonly key: string; readonly value: string | number }
  /** Removes an element from the set stored under `key`, if it is present. */
  | { readonly f: 'remove'; readonly key: string; readonly value: string | number }
  /** Adds `by`, which may be negative, to the number stored under `key`. A missing key counts as 0. */
  | { readonly f: 'increment'; readonly key: string; readonly by: number }
  /** Compare-and-set: stores `to` if the current value is `from`, and otherwise changes nothing. */
  | { readonly f: 'cas'; readonly key: string; readonly from: string | number | null; readonly to: string | number };

/** A write that replaces a key's whole value, for example with a set that the client has modified locally. */
export interface WholeWrite {
  readonly f: 'write';
  readonly key: string;
  readonly value: StoredValue;
}

export interface ReadRequest {
  readonly key: string;
}

export interface ReadReply {
  /** The value, or null if the key has never been written. */
  readonly value: StoredValue | null;
}

export interface UpdateReply {
  /** Whether the update took effect. It is false only if a compare-and-set found a different value. */
  readonly applied: boolean;
}

/**
 * The requests that a client can send to a replica. A node that is not the primary rejects them with `not-primary` and
 * the detail `{ primary: string }`, which is '' if the primary is unknown.
 */
export interface ReplicatedKvProtocol {
  read(request: ReadRequest & Forwardable): ReadReply;
  update(command: Command & Forwardable): UpdateReply;
}
