/** A transaction as its client holds it: statements one after another, then the end. */
import { CallError, checkOptions, copyOf, reject } from '../../sim/index.ts';
import type { Context, Flow, Micros, NodeRef, OptionFields } from '../../sim/index.ts';
import type { RowLock, RowPredicate, RowStatement } from './statement.ts';
import type { RowsAnswer, TransactionalStoreProtocol } from './store-protocol.ts';
import type { Rows } from './transaction-table.ts';

type ClientContext = Pick<Context, 'call' | 'send'>;

/** How a transaction ended: `fail`, it certainly has no effect; `info`, it may have been committed. */
export type TransactionEnd<T> =
  | { readonly outcome: 'ok'; readonly result: T }
  | { readonly outcome: 'fail' | 'info'; readonly why: string; readonly isAborted: boolean };

/** What a transaction offers to the code inside it. Each statement fails with CallError when the transaction is over. */
export class OpenTransaction {
  private readonly ctx: ClientContext;
  private readonly store: NodeRef<TransactionalStoreProtocol>;
  private readonly deadline: Micros;
  private readonly name: string;
  private seq = 0;

  constructor(ctx: ClientContext, store: NodeRef<TransactionalStoreProtocol>, deadline: Micros, name: string) {
    this.ctx = ctx;
    this.store = store;
    this.deadline = deadline;
    this.name = name;
  }

  /** The value of a row, null when there is none. `lock` as SELECT … FOR UPDATE or FOR SHARE. */
  *read(key: string, lock?: RowLock): Flow<unknown> {
    const rows = yield* this.execute({ op: 'read', key, ...(lock === undefined ? {} : { lock }) });
    return rows[0]?.[1] ?? null;
  }

  /** The rows that a predicate finds. */
  *find(where: RowPredicate, lock?: RowLock): Flow<Rows> {
    return yield* this.execute({ op: 'read', where, ...(lock === undefined ? {} : { lock }) });
  }

  /** Sets a row's value. */
  *write(key: string, value: unknown): Flow {
    yield* this.execute({ op: 'write', key, value });
  }

  /** Any statement. Returns what was read or written. */
  *execute({ op, ...asked }: RowStatement): Flow<Rows> {
    const payload = { transaction: this.name, seq: ++this.seq, ...asked };
    const answer = yield* this.ctx.call(this.store, op, payload as never, { deadline: this.deadline });
    return (answer as RowsAnswer).rows;
  }

  /** Gives the transaction up, for its client to try it again. */
  again(why: string): never {
    this.ctx.send(this.store, 'abort', { transaction: this.name });
    throw reject('aborted', why, { why });
  }

  /** What has been written takes effect, all of it or nothing. */
  *commit(): Flow {
    const payload = { transaction: this.name, seq: ++this.seq };
    yield* this.ctx.call(this.store, 'commit', payload, { deadline: this.deadline });
  }
}

export interface TransactOptions {
  /** Of each statement. */
  readonly deadline: Micros;
  /** That of an attempt before. Default: it begins now. */
  readonly age?: number;
}

const TRANSACT_OPTIONS: OptionFields<TransactOptions> = { deadline: 'a duration in microseconds', age: true };

/** One attempt. `age` is kept for the next one. */
export function* transact<T>(
  ctx: ClientContext,
  store: NodeRef<TransactionalStoreProtocol>,
  work: (transaction: OpenTransaction) => Flow<T>,
  options: TransactOptions,
): Flow<TransactionEnd<T> & { readonly age?: number }> {
  checkOptions(options, TRANSACT_OPTIONS, 'transact');
  const { deadline, age } = options;
  let begun: { readonly transaction: string; readonly age: number } | undefined;
  let isCommitting = false;
  try {
    begun = yield* ctx.call(store, 'begin', age === undefined ? {} : { age }, { deadline });
    const transaction = new OpenTransaction(ctx, store, deadline, begun.transaction);
    const result = yield* work(transaction);
    isCommitting = true;
    yield* transaction.commit();
    return { outcome: 'ok', result: copyOf(result), age: begun.age };
  } catch (error) {
    if (!(error instanceof CallError)) throw error;
    const isAborted = error.code === 'aborted';
    if (begun !== undefined && !isAborted) ctx.send(store, 'abort', { transaction: begun.transaction });
    const { why = error.code } = (error.detail ?? {}) as { readonly why?: string };
    // Nobody but this client commits it: what failed earlier has no effect.
    const outcome = isCommitting && !error.definite ? 'info' : 'fail';
    return { outcome, why, isAborted, ...(begun === undefined ? {} : { age: begun.age }) };
  }
}

export interface CommittedOptions {
  /** Of each statement. */
  readonly deadline: Micros;
  /** How often it is tried when the store aborts it, at least 1. Default 1. */
  readonly attempts?: number;
}

const COMMITTED_OPTIONS: OptionFields<CommittedOptions> = { deadline: 'a duration in microseconds', attempts: true };

/** What `work` returns, once it is committed. Otherwise fails as `not-committed`, definitely if it certainly has no effect. */
export function* committed<T>(
  ctx: ClientContext,
  store: NodeRef<TransactionalStoreProtocol>,
  work: (transaction: OpenTransaction) => Flow<T>,
  options: CommittedOptions,
): Flow<T> {
  checkOptions(options, COMMITTED_OPTIONS, 'committed');
  return yield* retryAborted(store.id, (attempt) => transact(ctx, store, work, attempt), options);
}

/** Repeats an attempt that the store aborts. `store` names it in the failure. */
export function* retryAborted<T>(
  store: string,
  once: (options: TransactOptions) => Flow<TransactionEnd<T> & { readonly age?: number }>,
  { deadline, attempts = 1 }: CommittedOptions,
): Flow<T> {
  for (let attempt = 1, age: number | undefined; ; attempt++) {
    const end = yield* once(age === undefined ? { deadline } : { deadline, age });
    if (end.outcome === 'ok') return end.result;
    if (!end.isAborted || attempt >= attempts)
      throw reject('not-committed', `${store}: ${end.why}`, undefined, end.outcome === 'fail');
    age = end.age;
  }
}
