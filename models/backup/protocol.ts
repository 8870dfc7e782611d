/** The messages between the stores, the backup server and the recovery proxy. */
import type { Micros } from '../../sim/index.ts';
import type { KvProtocol, KvValue } from '../storage/kv-protocol.ts';

/** A change of one key in a store's log. An absent value means that the key was deleted. */
export interface Change {
  readonly position: number;
  /** The time of the change, on the store's wall clock. */
  readonly at: Micros;
  readonly key: string;
  readonly value?: KvValue;
}

export type Row = readonly [key: string, value: KvValue];

/**
 * A position in a store's log. Each store that becomes active starts a new *timeline*, whose positions are higher than
 * all earlier ones. This keeps its changes distinct from concurrent changes of the store that it replaced.
 */
export interface Point {
  readonly timeline: number;
  readonly position: number;
}

/** A snapshot of the whole table at one log position. */
export interface TableCopy extends Point {
  readonly at: Micros;
  readonly rows: readonly Row[];
}

/** The messages that read the active store for backup or replication. They return only durable data. */
export interface SourceProtocol {
  copy(request: Record<never, never>): TableCopy;
  /** Returns the changes after a position. Rejects with `log-gone` if the store no longer has all of them. */
  changes(after: Point): readonly Change[];
}

/** Selects the state to restore. An empty target selects the latest state. */
export interface Target {
  /** Restores the state at this time. */
  readonly to?: Micros;
  /** Skips the deletions that happened in this time range. */
  readonly undo?: { readonly from: Micros; readonly to: Micros };
}

/** The backup server's response to a restore request. */
export interface Restorable extends Point {
  /** The full backup to start from. If absent, the changes continue from the caller's position. */
  readonly copy?: TableCopy;
  readonly changes: readonly Change[];
}

export interface RestoreRequest extends Target {
  /** The position that the caller already has. */
  readonly after?: Point;
  /** The position that the restore must reach. The backup server fetches any changes that it lacks. */
  readonly until?: number;
}

/** The messages of a backup server. */
export interface ArchiveProtocol {
  /** Returns the data for a restore. Rejects with `nothing-to-restore` if no backup can provide it. */
  restorable(request: RestoreRequest): Restorable;
}

export type KvMessage = Exclude<keyof KvProtocol, 'health'>;

export interface StandbyProtocol {
  /** Restores the target state on this store, and returns the position reached. */
  restore(request: Omit<RestoreRequest, 'after'>): Point;
  /** Promotes this store to the active one, on a new timeline. */
  adopt(order: { readonly timeline: number }): Record<never, never>;
}

/** The messages of a protected store. */
export interface ProtectedStoreProtocol extends SourceProtocol, StandbyProtocol {
  /** Executes a client request. Rejects unless this store is active on the given timeline. */
  perform(request: { readonly timeline: number; readonly message: KvMessage; readonly payload: unknown }): {
    readonly reply: unknown;
    /** The log position of the change, if the request made one. */
    readonly position?: number;
  };
  /** Permanently stops accepting client requests on this timeline, and returns the last log position. */
  drain(order: { readonly timeline: number }): { readonly position: number };
  /** A health check that also names the active store and the store being restored ('' for none). */
  health(news: { readonly serving: string; readonly timeline: number; readonly next: string }): {
    readonly ready: boolean;
  };
}

/** The number of log positions reserved for each timeline. */
const TIMELINE_POSITIONS = 1e9;

export const firstPosition = (timeline: number): number => timeline * TIMELINE_POSITIONS;
