/** What clients of a transactional store say to it. */
import type { ComponentProtocol } from '../base/component-request.ts';
import type { RowDelete, RowInsert, RowRead, RowWrite } from './statement.ts';
import type { Rows } from './transaction-table.ts';

/** Which transaction, and the number of the statement in it, from 1: one that the network doubles is done once. */
export interface InTransaction {
  /** As `begin` has named it. */
  readonly transaction: string;
  /** One more for each statement, the commit included. */
  readonly seq: number;
}

type Asked<S> = InTransaction & Omit<S, 'op'>;

/** What a transaction has changed. */
export interface CommitRecord {
  /** Place in the log: a gap ends what can be trusted. */
  readonly n: number;
  /** With null for a row that was taken away. */
  readonly rows: Rows;
}

export interface FollowedFrom {
  /** Number of the first commit that is wanted. */
  readonly from: number;
  /** No more commits than that. */
  readonly most: number;
  /** How long to wait for one, in µs, when there is none yet. */
  readonly wait: number;
}

/** Rows that were read or written. */
export interface RowsAnswer {
  /** With null for a row that is not there. */
  readonly rows: Rows;
}

/**
 * A statement may wait for locks. One whose transaction was aborted is rejected as `aborted`, with the rule in the detail: nothing of the
 * transaction has taken effect.
 */
export interface TransactionalStoreProtocol extends ComponentProtocol {
  /** `age`: of the first attempt, when a transaction is tried again; without it the transaction is the youngest. */
  begin(payload: { readonly age?: number }): { readonly transaction: string; readonly age: number };
  read(payload: Asked<RowRead>): RowsAnswer;
  write(payload: Asked<RowWrite>): RowsAnswer;
  insert(payload: Asked<RowInsert>): RowsAnswer;
  delete(payload: Asked<RowDelete>): RowsAnswer;
  commit(payload: InTransaction): RowsAnswer;
  abort(payload: { readonly transaction: string }): Record<never, never>;
  /** What was committed and is on disk, in its order. Refused without the option `changeFeed`. */
  changes(payload: FollowedFrom): { readonly commits: readonly CommitRecord[] };
}
