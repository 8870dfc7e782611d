/** The state of a transactional store. */
import type { Context, Micros } from '../../sim/index.ts';
import type { LockingState } from '../storage/key-locks.ts';
import type { CommitRecord } from './store-protocol.ts';
import type { IsolationState } from './table-state.ts';
import type { StatementOutcome } from './transaction-table.ts';

/** The store's record of a client's transaction. */
export interface Session {
  /** The sequence number of the last statement. */
  seq: number;
  /** The outcome of that statement, or undefined while it is running. */
  outcome: StatementOutcome | undefined;
  /** The time of the last activity, on the store's monotonic clock. */
  at: Micros;
}

export interface TransactionalStoreState extends LockingState {
  /** The name of this incarnation of the node, used as the prefix of transaction ids. */
  life: string;
  table: IsolationState;
  /** The sessions, by transaction number. */
  sessions: Map<number, Session>;
  /** The number of records in the log. */
  logged: number;
  /** Whether an fsync has failed. The store then rejects requests until it restarts. */
  broken: boolean;
  /** All commits, and the number of them that are durable. Only present with a change feed. */
  feed?: { readonly commits: CommitRecord[]; durable: number };
  /** Transactions that hold a connection, each with whether a statement of it is using the CPU; only with `maxConnections`. */
  connections?: Map<number, boolean>;
}

export type StoreContext = Context<TransactionalStoreState>;
