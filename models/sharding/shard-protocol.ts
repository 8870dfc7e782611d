/** The messages that shard servers, the map service and routers exchange. */
import type { NodeRef } from '../../sim/index.ts';
import type { Command, ReplicatedKvProtocol, StoredValue } from '../replication/command.ts';
import type { ShardMap } from './sharding.ts';

/**
 * A key's value, with the sequence number of each session's last update to it, so that duplicate requests are ignored.
 */
export interface Entry {
  readonly value: StoredValue | null;
  readonly sessions: Readonly<Record<string, number>>;
}

export type Entries = Readonly<Record<string, Entry>>;

/** The shard that a request is for, and that shard's epoch according to the sender's map. */
export interface Addressed {
  readonly shard: string;
  readonly epoch: number;
}

/** A shard that is being moved, and the epoch that it will have after the move. */
export type Handover = Addressed;

export interface Copied {
  readonly entries: Entries;
  /** The server's change counter at the time of the copy. It is valid only within the incarnation `life`. */
  readonly at: number;
  readonly life: number;
}

export interface Released {
  /** The entries changed since the copy, or all entries if the server has restarted since. */
  readonly entries: Entries;
  readonly whole: boolean;
}

/**
 * The messages of a shard server. It rejects a request with `moved` if it does not own the shard in that epoch, and
 * every request with `storage-failed` after a failed fsync.
 */
export interface ShardProtocol {
  read(request: Addressed & { readonly key: string }): { readonly value: StoredValue | null };
  update(request: Addressed & { readonly command: Command }): { readonly applied: boolean };
  /** Returns all keys and values in the given shards. */
  scan(request: { readonly shards: readonly Addressed[] }): { readonly values: Readonly<Record<string, StoredValue>> };
  /** Pulls a shard from its current owner, and responds once it is durable on the receiver. */
  take(request: Handover & { readonly covers: unknown; readonly from: NodeRef<ShardProtocol> }): Record<never, never>;
  /** Returns a copy of the shard. The owner continues to serve it. */
  copy(request: Handover): Copied;
  /** Makes the owner give up the shard permanently, and returns the changes since the copy. */
  release(request: Handover & { readonly life: number; readonly since: number }): Released;
  /** Tells the new owner that the map has switched and it can serve the shard. */
  activate(request: Handover): Record<never, never>;
  /** Tells the old owner to delete a released shard. */
  drop(request: Handover): Record<never, never>;
  /** Splits a shard in two. */
  divide(
    request: Handover & { readonly into: string; readonly parts: readonly [unknown, unknown] },
  ): Record<never, never>;
}

/**
 * The messages of the map service. It responds to `move` and `split` once they are durably queued, not when they
 * finish.
 */
export interface MapProtocol {
  map(request: Record<never, never>): { readonly map: ShardMap };
  move(request: { readonly shard: string; readonly to: string }): Record<never, never>;
  split(request: { readonly shard: string; readonly at: string; readonly into: string }): Record<never, never>;
}

/** The messages of a router, which is in front of all shards. */
export interface RouterProtocol extends ReplicatedKvProtocol {
  /** Queries all shards. Each key appears once, but the result is not a point-in-time snapshot. */
  scan(request: Record<never, never>): { readonly values: Readonly<Record<string, StoredValue>> };
}
