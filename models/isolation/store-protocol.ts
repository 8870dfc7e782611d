/** The protocol of a transactional store. */
import type { ComponentProtocol } from '../base/component-request.ts';
import type { RowDelete, RowInsert, RowRead, RowWrite } from './statement.ts';
import type { Rows } from './transaction-table.ts';

/** Identifies a statement within a transaction, so that a duplicated message is executed once. */
export interface InTransaction {
  /** The transaction id that `begin` returned. */
  readonly transaction: string;
  /** The sequence number of the statement, counting from 1. The commit has one too. */
  readonly seq: number;
}

type Asked<S> = InTransaction & Omit<S, 'op'>;

/** The changes of one committed transaction. */
export interface CommitRecord {
  /** The record's index in the log. Recovery stops at a gap. */
  readonly n: number;
  /** The changed rows. Null marks a deleted row. */
  readonly rows: Rows;
}

export interface ChangesRequest {
  /** The index of the first commit to return. */
  readonly from: number;
  /** The maximum number of commits to return. */
  readonly most: number;
  /** The time to wait if there is no such commit yet, in µs. */
  readonly wait: number;
}

/** The response to a statement. */
export interface RowsResponse {
  /** The rows that were read or written. Null marks a missing row. */
  readonly rows: Rows;
}

/**
 * The messages of a transactional store. A statement may wait for locks. If its transaction is aborted, the statement
 * is rejected with `aborted` and the reason in `detail`, and the transaction has no effect.
 */
export interface TransactionalStoreProtocol extends ComponentProtocol {
  /**
   * Starts a transaction. A retry passes the `age` of its first attempt; without it, the transaction is the youngest.
   */
  begin(payload: { readonly age?: number }): { readonly transaction: string; readonly age: number };
  read(payload: Asked<RowRead>): RowsResponse;
  write(payload: Asked<RowWrite>): RowsResponse;
  insert(payload: Asked<RowInsert>): RowsResponse;
  delete(payload: Asked<RowDelete>): RowsResponse;
  commit(payload: InTransaction): RowsResponse;
  abort(payload: { readonly transaction: string }): Record<never, never>;
  /** Returns the durable commits in order. Rejects unless the `changeFeed` option is on. */
  changes(payload: ChangesRequest): { readonly commits: readonly CommitRecord[] };
}

/** The names of the messages in explanations. */
export const TRANSACTION_MESSAGES = {
  begin: 'start of a transaction',
  read: 'read[ of {key}]',
  write: 'write[ of {key}]',
  insert: 'insert[ of {key}]',
  delete: 'deletion[ of {key}]',
  commit: 'commit',
  abort: 'rollback',
  changes: 'read of the change feed',
};
