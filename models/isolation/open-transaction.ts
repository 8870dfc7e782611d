/** The client side of a transaction: a sequence of statements followed by a commit. */
import { CallError, checkOptions, copyOf, reject } from '../../sim/internal.ts';
import type { Context, Flow, Micros, NodeRef, Op, OptionFields } from '../../sim/index.ts';
import type { RowLock, RowPredicate, RowStatement } from './statement.ts';
import type { RowsResponse, TransactionalStoreProtocol } from './store-protocol.ts';
import type { Rows } from './transaction-table.ts';

type ClientContext = Pick<Context, 'call' | 'send'>;

/**
 * The outcome of a transaction. `fail` means that it definitely had no effect, and `info` that it may have committed.
 */
export type TransactionEnd<T> =
  | { readonly outcome: 'ok'; readonly result: T }
  | { readonly outcome: 'fail' | 'info'; readonly why: string; readonly isAborted: boolean };

/**
 * The handle through which code runs statements in a transaction. Every statement throws a CallError once the
 * transaction has ended.
 */
export class OpenTransaction {
  private readonly ctx: ClientContext;
  private readonly store: NodeRef<TransactionalStoreProtocol>;
  private readonly timeout: Micros;
  private readonly name: string;
  private seq = 0;

  constructor(ctx: ClientContext, store: NodeRef<TransactionalStoreProtocol>, timeout: Micros, name: string) {
    this.ctx = ctx;
    this.store = store;
    this.timeout = timeout;
    this.name = name;
  }

  /**
   * Returns the value of a row, or null if the row does not exist. `lock` makes it a SELECT … FOR UPDATE or FOR SHARE.
   */
  *read(key: string, lock?: RowLock): Flow<unknown> {
    const { rows } = yield* this.call('read', lock === undefined ? { key } : { key, lock });
    return rows[0]?.[1] ?? null;
  }

  /** Returns the rows that match a predicate. */
  *find(where: RowPredicate, lock?: RowLock): Flow<Rows> {
    return (yield* this.call('read', lock === undefined ? { where } : { where, lock })).rows;
  }

  /** Sets a row's value. */
  *write(key: string, value: unknown): Flow {
    yield* this.call('write', { key, value });
  }

  /** Executes any statement, and returns the rows that it read or wrote. */
  *execute({ op, ...asked }: RowStatement): Flow<Rows> {
    return (yield* this.call(op, asked)).rows;
  }

  private call(op: RowStatement['op'], asked: object): Op<RowsResponse> {
    const payload = { transaction: this.name, seq: ++this.seq, ...asked };
    return this.ctx.call(this.store, op, payload as never, { timeout: this.timeout });
  }

  /** Aborts the transaction so that the client retries it. */
  again(why: string): never {
    this.ctx.send(this.store, 'abort', { transaction: this.name });
    throw reject('aborted', why, { why });
  }

  /** Commits all writes atomically. */
  *commit(): Flow {
    const payload = { transaction: this.name, seq: ++this.seq };
    yield* this.ctx.call(this.store, 'commit', payload, { timeout: this.timeout });
  }
}

export interface TransactOptions {
  /** The timeout for each statement, in microseconds. */
  readonly timeout: Micros;
  /**
   * The age returned by an earlier attempt, so that a retry keeps its priority.
   * @defaultValue The transaction is the youngest.
   */
  readonly age?: number;
}

const TRANSACT_OPTIONS: OptionFields<TransactOptions> = {
  timeout: 'a duration in microseconds',
  age: true,
};

/** Runs one attempt of a transaction and returns its outcome. Pass the returned `age` to the next attempt. */
export function* transact<T>(
  ctx: ClientContext,
  store: NodeRef<TransactionalStoreProtocol>,
  work: (transaction: OpenTransaction) => Flow<T>,
  options: TransactOptions,
): Flow<TransactionEnd<T> & { readonly age?: number }> {
  checkOptions(options, TRANSACT_OPTIONS, 'transact');
  const { timeout, age } = options;
  let begun: { readonly transaction: string; readonly age: number } | undefined;
  let isCommitting = false;
  try {
    begun = yield* ctx.call(store, 'begin', age === undefined ? {} : { age }, { timeout });
    const transaction = new OpenTransaction(ctx, store, timeout, begun.transaction);
    const result = yield* work(transaction);
    isCommitting = true;
    yield* transaction.commit();
    return { outcome: 'ok', result: copyOf(result), age: begun.age };
  } catch (error) {
    if (!(error instanceof CallError)) throw error;
    const isAborted = error.code === 'aborted';
    if (begun !== undefined && !isAborted) ctx.send(store, 'abort', { transaction: begun.transaction });
    const { why = error.code } = (error.detail ?? {}) as { readonly why?: string };
    // Only this client can commit the transaction, so a failure before the commit is definite.
    const outcome = isCommitting && !error.definite ? 'info' : 'fail';
    return { outcome, why, isAborted, ...(begun === undefined ? {} : { age: begun.age }) };
  }
}

export interface CommittedOptions {
  /** The timeout for each statement, in microseconds. */
  readonly timeout: Micros;
  /**
   * The maximum number of attempts if the store aborts the transaction. At least 1.
   * @defaultValue `1`
   */
  readonly attempts?: number;
}

const COMMITTED_OPTIONS: OptionFields<CommittedOptions> = {
  timeout: 'a duration in microseconds',
  attempts: true,
};

/**
 * Runs a transaction, retries it if it is aborted, and returns the result of `work` once it has committed.
 *
 * @throws CallError `not-committed` otherwise. The error is definite if the transaction certainly had no effect.
 */
export function* committed<T>(
  ctx: ClientContext,
  store: NodeRef<TransactionalStoreProtocol>,
  work: (transaction: OpenTransaction) => Flow<T>,
  options: CommittedOptions,
): Flow<T> {
  checkOptions(options, COMMITTED_OPTIONS, 'committed');
  return yield* retryAborted(store.id, (attempt) => transact(ctx, store, work, attempt), options);
}

/** Retries an attempt that the store aborts. `store` is the name to use in the error. */
export function* retryAborted<T>(
  store: string,
  once: (options: TransactOptions) => Flow<TransactionEnd<T> & { readonly age?: number }>,
  options: CommittedOptions,
): Flow<T> {
  checkOptions(options, COMMITTED_OPTIONS, 'committed');
  const { timeout, attempts = 1 } = options;
  for (let attempt = 1, age: number | undefined; ; attempt++) {
    const end = yield* once(age === undefined ? { timeout } : { timeout, age });
    if (end.outcome === 'ok') return end.result;
    if (!end.isAborted || attempt >= attempts)
      throw reject('not-committed', `${store}: ${end.why}`, undefined, end.outcome === 'fail');
    age = end.age;
  }
}
