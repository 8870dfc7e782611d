/** The state of a transactional store. */
import type { Context, Micros } from '../../sim/index.ts';
import type { CommitRecord } from './store-protocol.ts';
import type { IsolationState } from './table-state.ts';
import type { StatementOutcome } from './transaction-table.ts';

/** What the store knows of a client's transaction. */
export interface Session {
  /** Number of its last statement. */
  seq: number;
  /** Of that statement; undefined while it is under way. */
  outcome: StatementOutcome | undefined;
  /** When that was, on the store's monotonic clock. */
  at: Micros;
}

export interface TransactionalStoreState {
  /** Names this life of the node in the names of its transactions. */
  life: string;
  table: IsolationState;
  /** By the number of the transaction. */
  sessions: Map<number, Session>;
  /** Records in the log. */
  logged: number;
  /** The disk has failed to sync: nothing is answered until a restart. */
  broken: boolean;
  /** Commits that are on disk, and those that are on their way; only with a change feed. */
  feed?: { readonly commits: CommitRecord[]; durable: number };
  /** Transactions that hold a connection, each with whether a statement of it is using the CPU; only with `maxConnections`. */
  connections?: Map<number, boolean>;
}

export type StoreContext = Context<TransactionalStoreState>;
