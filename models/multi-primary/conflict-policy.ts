/** The interface of conflict policies, which decide how a multi-primary store resolves concurrent updates. */
import type { Crdt } from '../crdt/crdt.ts';
import type { Change, StoredValue, WholeWrite } from '../replication/command.ts';
import type { VersionVector } from '../versioning/version-vector.ts';

/** A client's change, with the context that the client last read if the policy needs one. */
export interface Edit {
  readonly change: Change | WholeWrite;
  readonly context?: VersionVector;
}

/** An edit with the identifiers that a client adds when sending it. */
export interface SentEdit extends Edit {
  /** The client's session. Together with `seq` it forms an idempotency key, so a duplicated message is applied once. */
  readonly session: string;
  /** The edit's sequence number, which increases within the session. */
  readonly seq: number;
}

export interface Reading {
  /** The value, or null if the key was never written. */
  readonly value: StoredValue | null;
  /** The causal context to send with a write that is based on this value. */
  readonly context?: VersionVector;
}

/**
 * A conflict resolution policy: a CRDT that accepts key-value changes. Its `apply` rejects other kinds of change with
 * `unsupported`.
 */
export type ConflictPolicy<S = unknown> = Crdt<S, Edit, Reading>;
