/** Runs the transactions of a store's clients: sessions, connections, CPU time and lock waits. A `CommitLog` makes the commits durable. */
import {
  CallError,
  checkOptions,
  compile,
  copyOf,
  parsePeriod,
  reject,
  wholeNumber,
  type Distribution,
  type Duration,
  type Flow,
  type Micros,
  type OptionFields,
  type Sampler,
} from '../../sim/internal.ts';
import type { ComponentResponse, ComponentRequest } from '../base/component-request.ts';
import { signalWithin } from '../base/wait-for-signal.ts';
import { deadlineOf, workBefore, type DeadlineOptions } from '../storage/deadline-work.ts';
import { conflictOn, isConflict, withKeyLock } from '../storage/key-locks.ts';
import { postgres, type IsolationRules } from './levels.ts';
import type { RowStatement } from './statement.ts';
import type { InTransaction, RowsResponse } from './store-protocol.ts';
import type { Session, StoreContext, TransactionalStoreState } from './store-state.ts';
import {
  TransactionTable,
  type Rows,
  type Settled,
  type StatementOutcome,
  type TableStep,
} from './transaction-table.ts';
import { readSentence } from '../base/sentences.ts';
import { OPERATION_ROW, formatRows } from '../storage/row-sentences.ts';
import { isActive } from './table-state.ts';

/** The options that all transactional stores share. */
export interface TransactionOptions extends DeadlineOptions {
  /**
   * The isolation level, such as `mysql('repeatable read')` or `twoPhaseLocking()`.
   * @defaultValue `postgres()`
   */
  readonly level?: IsolationRules;
  /**
   * The time after which an idle transaction is aborted. Must be positive.
   * @defaultValue `'5s'`
   */
  readonly idleTimeout?: Duration;
  /**
   * The CPU time of one query: a statement of a transaction, or a whole `ask`. Begin and commit take none.
   * @defaultValue No CPU time.
   */
  readonly serviceTime?: Distribution;
  /**
   * The queries that have their own CPU time, by name. An `ask` selects one with its `endpoint` field.
   * @defaultValue All queries take `serviceTime`.
   */
  readonly endpoints?: Readonly<Record<string, { readonly serviceTime?: Distribution }>>;
  /**
   * The maximum number of connections. At least 1. A transaction holds a connection from its first statement to its
   * end, and a pool keeps its idle ones. When all are taken, the next one is rejected with `too-many-connections`,
   * as in PostgreSQL.
   * @defaultValue No limit.
   */
  readonly maxConnections?: number;
}

export const TRANSACTION_OPTIONS: OptionFields<TransactionOptions> = {
  level: true,
  idleTimeout: true,
  serviceTime: true,
  endpoints: true,
  maxConnections: true,
  dropExpired: true,
};

/** The storage for commits: the node's own disk, or the disks of a replica group. */
export interface CommitLog {
  /** @throws CallError if this node cannot run a statement now. */
  admit(state: TransactionalStoreState, writes: boolean, ctx: StoreContext): void;
  /**
   * Appends the changes of a transaction.
   * @throws CallError if the disk is full.
   */
  append(state: TransactionalStoreState, rows: Rows, ctx: StoreContext): void;
  /** Waits until everything appended so far is durable, so that the commit may be acknowledged. */
  durable(writes: boolean, ctx: StoreContext, isPlainRead: boolean): Flow;
}

/** The maximum number of attempts for an auto-commit request. */
const MAX_ATTEMPTS = 20;

/** Executes the requests of a store's clients. It holds only options, no state. */
export class TransactionExecutor {
  private readonly table: TransactionTable;
  private readonly idleTimeout: Micros;
  private readonly serviceTime: Sampler | undefined;
  /** The CPU times of the endpoints that have their own. */
  readonly endpointTimes = new Map<string | undefined, Sampler>();
  private readonly maxConnections: number | undefined;
  /** Whether a statement takes CPU time or a connection. */
  private readonly isMetered: boolean;
  private readonly dropExpired: boolean;
  private readonly log: CommitLog;

  /**
   * `where` names the model in errors.
   * @throws ConfigError if an option is invalid.
   */
  constructor(options: TransactionOptions, log: CommitLog, where: string) {
    const { level = postgres(), idleTimeout = '5s', serviceTime, maxConnections } = options;
    this.log = log;
    this.dropExpired = options.dropExpired ?? false;
    this.table = new TransactionTable(level, `${where}.level`);
    this.idleTimeout = parsePeriod(idleTimeout, `${where}.idleTimeout`);
    this.serviceTime = serviceTime === undefined ? undefined : compile(serviceTime, `${where}.serviceTime`);
    this.maxConnections =
      maxConnections === undefined ? undefined : wholeNumber(maxConnections, `${where}.maxConnections`);
    for (const [name, given] of Object.entries(options.endpoints ?? {})) {
      const at = `${where}.endpoints.${name}`;
      const own = checkOptions(given, { serviceTime: true }, at).serviceTime;
      if (own !== undefined) this.endpointTimes.set(name, compile(own, `${at}.serviceTime`));
    }
    this.isMetered = serviceTime !== undefined || maxConnections !== undefined || this.endpointTimes.size > 0;
  }

  begin(
    state: TransactionalStoreState,
    age: number | undefined,
    ctx: StoreContext,
  ): { readonly transaction: string; readonly age: number } {
    this.log.admit(state, false, ctx);
    const id = this.table.begin(state.table, age);
    state.sessions.set(id, { seq: 0, outcome: { kind: 'done', rows: [] }, at: ctx.clock.monotonic });
    if (!ctx.timerArmed('idle')) ctx.setTimer('idle', this.idleTimeout);
    return { transaction: `${state.life}/${id}`, age: age ?? id };
  }

  /** Aborts a transaction, even one that is waiting. Does nothing if the transaction has ended. Reports show `reason`. */
  abort(state: TransactionalStoreState, transaction: string, ctx: StoreContext, reason?: string): Record<never, never> {
    const id = numberOf(state, transaction);
    if (id !== undefined && isCommitting(state, id)) return {};
    // A query that is running keeps its connection until it ends.
    if (id !== undefined && state.connections?.get(id) === false) this.release(state, id, ctx);
    if (id === undefined || !state.sessions.has(id) || !state.table.transactions.has(id)) return {};
    const { outcome, settled } = this.table.abort(state.table, id);
    const others = settled.filter(({ transaction: other }) => other !== id);
    this.settle(state, [{ transaction: id, outcome }], ctx, reason);
    this.settle(state, others, ctx);
    return {};
  }

  /** Aborts idle transactions, and discards the sessions of finished ones. */
  endIdle(state: TransactionalStoreState, ctx: StoreContext): void {
    const since = ctx.clock.monotonic - this.idleTimeout;
    for (const [id, { at, outcome }] of [...state.sessions]) {
      if (outcome === undefined || at > since || isCommitting(state, id)) continue;
      if (state.table.transactions.has(id)) this.abort(state, `${state.life}/${id}`, ctx, 'it was idle for too long');
      state.sessions.delete(id);
      if (state.connections?.get(id) === false) this.release(state, id, ctx);
    }
    if (state.sessions.size > 0) ctx.setTimer('idle', this.idleTimeout);
  }

  /** Executes a statement. It only takes service time if `isCharged` is true. */
  *execute(
    asked: InTransaction,
    statement: RowStatement,
    ctx: StoreContext,
    isCharged = true,
    deadline = Infinity,
    serviceTime = this.serviceTime,
  ): Flow<RowsResponse> {
    const id = numberOf(ctx.state, asked.transaction);
    try {
      this.admit(asked, statement.op !== 'read', ctx);
      if (isCharged && this.isMetered && id !== undefined && ctx.state.sessions.has(id))
        yield* this.run(asked, id, deadline, serviceTime, ctx);
      const own = this.step(asked, id, (state, known) => this.table.execute(state.table, known, statement), ctx);
      if (ctx.narrator && isWaiting(ctx.state, own))
        ctx.narrator.say(`makes a statement${ctx.narrator.forSender} wait for a row lock`);
      if (isWaiting(ctx.state, own)) yield* this.wait(own, ctx);
      const response = responseOf(ctx.state, own, asked);
      if (ctx.narrator && statement.op === 'read')
        for (const [key, value] of response.rows) ctx.narrator.say(readSentence(key, value, ctx));
      return response;
    } catch (error) {
      if (error instanceof CallError && error.code !== 'out-of-turn') this.disconnect(id, ctx);
      throw error;
    }
  }

  /** A write that a read-only primary rejects ends its transaction, which may hold locks. */
  private admit({ transaction }: InTransaction, writes: boolean, ctx: StoreContext): void {
    try {
      ctx.update((state) => this.log.admit(state, writes, ctx));
    } catch (error) {
      if (error instanceof CallError && error.code === 'read-only')
        ctx.update((state) => this.abort(state, transaction, ctx, 'the store is read-only'));
      throw error;
    }
  }

  /** Takes a connection if the transaction has none yet, and spends the service time. */
  private *run(
    { transaction }: InTransaction,
    id: number,
    deadline: Micros,
    serviceTime: Sampler | undefined,
    ctx: StoreContext,
  ): Flow {
    const { maxConnections } = this;
    if (ctx.state.connections?.has(id) !== true && this.isFull(ctx)) {
      const reason = `its connection limit of ${maxConnections} is reached`;
      ctx.update((state) => this.abort(state, transaction, ctx, reason));
      throw this.tooManyConnections(ctx);
    }
    const mark = (isRunning: boolean): void => {
      // A late duplicate of a statement takes no connection, because no commit would release it.
      if (maxConnections !== undefined && !hasCommitted(ctx.state, id))
        ctx.connections.setActive(
          ctx.update((state) => (state.connections ??= new Map()).set(id, isRunning).size),
          maxConnections,
        );
    };
    mark(true);
    try {
      if (serviceTime !== undefined) yield* workBefore(deadline, serviceTime, ctx);
    } catch (error) {
      if (error instanceof CallError && error.code === 'expired')
        ctx.update((state) => this.abort(state, transaction, ctx, 'its deadline has passed'));
      throw error;
    } finally {
      mark(false);
    }
  }

  /** A request that waits for the lock of its key holds a connection. */
  private isFull({ state, connections }: StoreContext): boolean {
    if (this.maxConnections === undefined) return false;
    return (state.connections?.size ?? 0) + (state.keyLocks?.waiting ?? 0) + connections.idle >= this.maxConnections;
  }

  private tooManyConnections(ctx: StoreContext): CallError {
    ctx.count('too-many-connections');
    return reject('too-many-connections', `all ${this.maxConnections} connections of ${ctx.self.id} are in use`);
  }

  private disconnect(id: number | undefined, ctx: StoreContext): void {
    if (id !== undefined && ctx.state.connections?.has(id) === true)
      ctx.update((state) => this.release(state, id, ctx));
  }

  private release({ connections }: TransactionalStoreState, id: number, ctx: StoreContext): void {
    connections?.delete(id);
    ctx.connections.setActive(connections?.size ?? 0, this.maxConnections ?? Infinity);
  }

  /**
   * Commits a transaction. An `update` counts as a write even if it changed no row because it repeats an
   * earlier one. A `plain read` is a generic request that takes no lock.
   */
  *commit(asked: InTransaction, ctx: StoreContext, kind?: 'update' | 'plain read'): Flow<RowsResponse> {
    const own = numberOf(ctx.state, asked.transaction);
    let writes = kind === 'update';
    let written: string | undefined;
    const append = (state: TransactionalStoreState) => (rows: Rows) => {
      this.log.append(state, rows, ctx);
      writes = true;
      written = ctx.narrator && formatRows(rows);
      if (written !== undefined) ctx.narrator?.say(`logs ${written}`);
    };
    try {
      const id = this.step(asked, own, (state, known) => this.table.commit(state.table, known, append(state)), ctx);
      if (isWaiting(ctx.state, id)) yield* this.wait(id, ctx);
      const answer = responseOf(ctx.state, id, asked);
      yield* this.log.durable(writes, ctx, kind === 'plain read');
      ctx.count('committed');
      if (written !== undefined) ctx.narrator?.say(`acknowledges ${written}${ctx.narrator.forSender}`);
      return answer;
    } finally {
      this.disconnect(own, ctx);
    }
  }

  /**
   * Executes a statement at most once, and returns the number of its transaction. The outcome appears in the session.
   * @throws CallError if the transaction has no session, or the statement is out of turn.
   */
  private step(
    { transaction, seq }: InTransaction,
    id: number | undefined,
    act: (state: TransactionalStoreState, id: number) => TableStep,
    ctx: StoreContext,
  ): number {
    ctx.update((state) => this.log.admit(state, false, ctx));
    // The outcome is indefinite: the transaction may have committed before a crash, or before its session was
    // discarded.
    if (id === undefined || !ctx.state.sessions.has(id))
      throw reject('no-such-transaction', transaction, undefined, false);
    ctx.update((state) => {
      const session = state.sessions.get(id) as Session;
      if (seq === session.seq) return;
      if (seq !== session.seq + 1 || session.outcome === undefined)
        throw reject('out-of-turn', `statement ${seq} of ${transaction} came after ${session.seq}`);
      const { outcome, settled } = act(state, id);
      session.seq = seq;
      session.at = ctx.clock.monotonic;
      session.outcome = undefined;
      this.settle(state, settled, ctx);
      if (outcome.kind === 'waits') ctx.count('waits');
      else conclude(session, outcome, ctx);
    });
    return id;
  }

  private *wait(id: number, ctx: StoreContext): Flow {
    const { deadlocks, looksAfter, lockTimeout } = this.table.rules;
    const isOpen = (): boolean => isWaiting(ctx.state, id);
    const begun = ctx.clock.monotonic;
    const look = (): void => ctx.update((state) => this.settle(state, this.table.breakDeadlock(state.table, id), ctx));
    // A statement may advance and then wait for another transaction. The table only detects that itself when
    // `looksAfter` is 0.
    const looksAgain = deadlocks === 'graph' && looksAfter > 0;
    if (deadlocks === 'graph' && !looksAgain && isOpen()) look();
    while (isOpen()) {
      const left = begun + lockTimeout - ctx.clock.monotonic;
      if (left <= 0) {
        ctx.update((state) => this.settle(state, this.table.abort(state.table, id, 'waited too long').settled, ctx));
        continue;
      }
      yield* signalWithin(`settled ${id}`, Math.min(left, looksAgain ? looksAfter : LONGEST_WAIT), ctx);
      if (looksAgain && isOpen()) look();
    }
  }

  private settle(
    state: TransactionalStoreState,
    settled: readonly Settled[],
    ctx: StoreContext,
    reason?: string,
  ): void {
    for (const { transaction, outcome } of settled) {
      const session = state.sessions.get(transaction);
      if (session === undefined) continue;
      conclude(session, outcome, ctx, reason);
      ctx.signal(`settled ${transaction}`);
    }
  }

  *ask(asked: ComponentRequest, ctx: StoreContext): Flow<ComponentResponse> {
    if (ctx.state.keyLocks !== undefined && asked.lock === undefined && this.isFull(ctx))
      throw this.tooManyConnections(ctx);
    return yield* withKeyLock(asked, () => this.autoCommit(asked, ctx), ctx);
  }

  /**
   * Runs a generic request as its own transaction, and retries it if it is aborted. The idempotency key is inserted as
   * a row in the same transaction.
   */
  private *autoCommit(asked: ComponentRequest, ctx: StoreContext): Flow<ComponentResponse> {
    const { op, operation = '', key = operation, value = operation } = asked;
    const deadline = deadlineOf(asked, this.dropExpired, ctx);
    const time = this.endpointTimes.get(asked.endpoint);
    const by = ctx.self.id;
    const name = OPERATION_ROW + operation;
    for (let attempt = 1, age: number | undefined; ; attempt++) {
      const begun = ctx.update((state) => this.begin(state, age, ctx));
      age = begun.age;
      // The holder of a lock has its connection already.
      if (asked.lock !== undefined)
        ctx.update((state) => void state.connections?.set(numberOf(state, begun.transaction) as number, false));
      let seq = 0;
      const next = (): InTransaction => ({ transaction: begun.transaction, seq: ++seq });
      try {
        if (op === 'read') {
          const { rows } = yield* this.execute(next(), { op: 'read', key }, ctx, true, deadline, time);
          yield* this.commit(next(), ctx, asked.lockFor === undefined ? 'plain read' : undefined);
          return { by, value: rows[0]?.[1] ?? null };
        }
        const isNew =
          operation === '' ||
          (yield* this.execute(next(), { op: 'insert', key: name, value: true }, ctx, true, deadline, time)).rows
            .length > 0;
        if (isNew) yield* this.execute(next(), { op: 'write', key, value }, ctx, operation === '', deadline, time);
        else ctx.narrator?.say(`ignores the repeated request ${operation}`);
        // The write has locked the row, so its committed version cannot change any more.
        if (isNew && isConflict(asked, ctx.state.table.rows.get(key)?.at(-1)?.value)) {
          ctx.update((state) => this.abort(state, begun.transaction, ctx, 'the row has changed since it was read'));
          throw conflictOn(key, ctx);
        }
        yield* this.commit(next(), ctx, 'update');
        return { by };
      } catch (error) {
        if (!(error instanceof CallError) || error.code !== 'aborted' || attempt === MAX_ATTEMPTS) throw error;
      }
    }
  }
}

const LONGEST_WAIT: Micros = 30_000_000;

/** Returns the number of a transaction, or undefined if it was not started by this incarnation of the store. */
function numberOf({ life }: TransactionalStoreState, transaction: string): number | undefined {
  const isOwn = transaction[life.length] === '/' && transaction.startsWith(life);
  return isOwn ? Number(transaction.slice(life.length + 1)) : undefined;
}

/** Stores the outcome of a session's statement. It shares its values with the table, which never modifies one. */
function conclude(session: Session, outcome: StatementOutcome, ctx: StoreContext, reason?: string): void {
  session.outcome = outcome;
  session.at = ctx.clock.monotonic;
  if (outcome.kind === 'aborted') ctx.narrator?.say(`aborts a transaction (${reason ?? outcome.why})`);
  if (outcome.kind === 'aborted') ctx.count('aborted');
  if (outcome.kind === 'aborted' && outcome.why === 'deadlock') ctx.count('deadlocks');
}

function isWaiting({ sessions }: TransactionalStoreState, id: number): boolean {
  const session = sessions.get(id);
  return session !== undefined && session.outcome === undefined;
}

function hasCommitted({ sessions, table }: TransactionalStoreState, id: number): boolean {
  const record = table.transactions.get(id);
  return sessions.get(id)?.outcome?.kind === 'done' && (record === undefined || !isActive(record));
}

/** A commit that waits for the disk or for replicas keeps its connection, even if its client has gone. */
const isCommitting = (state: TransactionalStoreState, id: number): boolean =>
  state.connections?.has(id) === true && hasCommitted(state, id);

/**
 * Returns the rows of a session's last statement.
 * @throws CallError `aborted` if the statement has not completed.
 */
function responseOf({ sessions }: TransactionalStoreState, id: number, { transaction }: InTransaction): RowsResponse {
  const outcome = sessions.get(id)?.outcome;
  if (outcome?.kind === 'done') return { rows: copyOf(outcome.rows) };
  const why = outcome?.kind === 'aborted' ? outcome.why : 'given up';
  throw reject('aborted', `${transaction}: ${why}`, { why });
}

/** Fields of an actor's definition. The order of the handlers determines message numbers, and so digests. */
export function transactionHandlers(manager: TransactionExecutor) {
  type State = TransactionalStoreState;
  const statement =
    <O extends RowStatement['op']>(op: O) =>
    ({ transaction, seq, ...asked }: InTransaction & object, ctx: StoreContext): Flow<RowsResponse> =>
      manager.execute({ transaction, seq }, { op, ...asked } as unknown as RowStatement, ctx);
  return {
    on: {
      begin: (state: State, { age }: { readonly age?: number }, ctx: StoreContext) => manager.begin(state, age, ctx),
      abort: (state: State, { transaction }: { readonly transaction: string }, ctx: StoreContext) =>
        manager.abort(state, transaction, ctx),
    },
    flows: {
      read: statement('read'),
      write: statement('write'),
      insert: statement('insert'),
      delete: statement('delete'),
      commit: (asked: InTransaction, ctx: StoreContext) => manager.commit(asked, ctx),
    },
    timers: { idle: (state: State, ctx: StoreContext) => manager.endIdle(state, ctx) },
  };
}
