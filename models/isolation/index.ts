/**
 * Database transactions with the isolation levels of PostgreSQL, MySQL and SQL Server: MVCC snapshots, serializable
 * snapshot isolation, two-phase locking and optimistic concurrency control.
 *
 * `transactionalStore` is a single-node database, and `replicatedDatabase` adds replicas and failover.
 * `transactionClient` runs workloads, `pageReader` paginates a list while it changes, and `playSchedule` runs a
 * hand-written interleaving of statements. Deadlocks are handled by a wait-for graph, timeouts, wait-die or wound-wait.
 * The models follow Eswaran et al. 1976, Rosenkrantz et al. 1978, Kung and Robinson 1981, Berenson et al. 1995, Cahill
 * et al. 2008, and Ports and Grittner 2012.
 *
 * Each level prevents the anomalies that it prevents in the real database, and shows those that it allows. Committed
 * transactions survive crashes.
 *
 * Not modelled: indexes, savepoints, deferrable transactions, `SKIP LOCKED`, `NOWAIT` and log truncation. Predicates
 * are locked directly, not as index ranges.
 *
 * @module orrery/models/isolation
 */
export {
  mysql,
  optimisticValidation,
  postgres,
  sqlServer,
  twoPhaseLocking,
  type DeadlockRule,
  type IsolationRules,
  type MysqlLevel,
  type PostgresLevel,
  type SqlServerLevel,
  type TwoPhaseLockingOptions,
} from './levels.ts';
export { pageReader, type PageReaderOptions, type PageReaderState, type Paging } from './page-reader.ts';
export { isDeadlocked } from './row-locks.ts';
export { playSchedule, type PlayedSchedule, type PlayedStatement } from './schedule.ts';
export type {
  RowDelete,
  RowInsert,
  RowLock,
  RowPage,
  RowPredicate,
  RowRead,
  RowStatement,
  RowWrite,
} from './statement.ts';
export { isolationState, type IsolationState } from './table-state.ts';
export {
  TransactionTable,
  type Rows,
  type Settled,
  type StatementOutcome,
  type TableStep,
} from './transaction-table.ts';
export type { InTransaction, RowsResponse, TransactionalStoreProtocol } from './store-protocol.ts';
export {
  transactionalStore,
  type TransactionalStoreOptions,
  type TransactionalStoreState,
} from './transactional-store.ts';
export type { DatabaseClientState, DatabaseNodes } from './database-client.ts';
export {
  replicatedDatabase,
  rowsAfter,
  type ReplicatedDatabaseOptions,
  type ReplicatedDatabaseProtocol,
  type ReplicatedDatabaseState,
} from './replicated-database.ts';
export type { TransactionOptions } from './transaction-executor.ts';
export {
  committed,
  transact,
  type CommittedOptions,
  type OpenTransaction,
  type TransactionEnd,
  type TransactOptions,
} from './open-transaction.ts';
export {
  transactionClient,
  type NextTransaction,
  type TransactionClientOptions,
  type TransactionClientState,
  type TransactionWork,
} from './transaction-client.ts';
export {
  increments,
  listTransactions,
  transfers,
  type IncrementBy,
  type ListTransactionsOptions,
  type TransfersOptions,
} from './transaction-workloads.ts';
export { rowsShownOnce, type RowsShownOnceOptions } from './rows-shown-once.ts';
