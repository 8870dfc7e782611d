/**
 * Executes statements under the rules of an isolation level. These are pure functions over plain state, with no clock
 * or network.
 *
 * A statement either completes, waits for a lock, or aborts its transaction. Waiting statements are retried in arrival
 * order whenever a transaction ends. Their outcomes appear in the `settled` list of the step that unblocked them.
 *
 * Not modelled: indexes (a scan waits for every row that another transaction has locked for writing), savepoints, and
 * InnoDB's rollback of only the statement, not the transaction, after a lock timeout.
 */
import { assert } from '../../sim/index.ts';
import { appendTo } from '../../sim/base/collections.ts';
import { dependenciesOf, atRiskFrom, noteCommit } from './dependencies.ts';
import { checkedRules, type IsolationRules } from './levels.ts';
import { blockersOf, cycleFrom, release, take, weightOf, writerOf } from './row-locks.ts';
import { committedKeys, indexCommit, keysForPage } from './key-index.ts';
import { checkStatement, dependsOnOld, newValueOf, pageOf, satisfies, typeErrorOf } from './statement.ts';
import type { RowPredicate, RowRead, RowStatement } from './statement.ts';
import { committedValue, isActive, ownOr } from './table-state.ts';
import type { IsolationState, LockRequest, RowVersion, TransactionRecord } from './table-state.ts';

/** A list of rows, each as its key and value. */
export type Rows = readonly (readonly [key: string, value: unknown])[];

/** The outcome of a statement or a commit. */
export type StatementOutcome =
  /** The statement completed. `rows` holds the values read or the new values written, with null for a missing row. */
  | { readonly kind: 'done'; readonly rows: Rows }
  /** The statement is blocked by the transactions with these numbers. */
  | { readonly kind: 'waits'; readonly behind: readonly number[] }
  /** The transaction was aborted for this reason, and has no effect. */
  | { readonly kind: 'aborted'; readonly why: string };

/** The outcome of a statement that had been waiting. */
export interface Settled {
  /** The number of the transaction. */
  readonly transaction: number;
  /** The final outcome of the statement. It is never `waits`. */
  readonly outcome: StatementOutcome;
}

/** The result of one call to a `TransactionTable`. */
export interface TableStep {
  /** The outcome of the call itself. */
  readonly outcome: StatementOutcome;
  /** The waiting statements that the call unblocked or aborted, in order. */
  readonly settled: readonly Settled[];
}

const NOTHING: StatementOutcome = { kind: 'done', rows: [] };
const UNKNOWN: StatementOutcome = { kind: 'aborted', why: 'no such transaction' };
const aborted = (why: string): StatementOutcome => ({ kind: 'aborted', why });

/**
 * The concurrency control of a table: MVCC, locks and validation. It applies isolation rules to an `IsolationState` and
 * has no state of its own.
 */
export class TransactionTable {
  readonly rules: IsolationRules;
  /** Whether the level needs read sets, for validation or SSI. */
  private readonly remembersReads: boolean;

  /** @throws ConfigError for `field` if `rules` are not isolation rules. */
  constructor(rules: IsolationRules, field = 'level') {
    this.rules = checkedRules(rules, field);
    this.remembersReads = rules.watchesDependencies || !rules.writeLocks;
  }

  /** Starts a transaction and returns its number. For a retry, `age` is the number of the first attempt. */
  begin(state: IsolationState, age?: number): number {
    const id = ++state.begun;
    state.transactions.set(id, {
      id,
      age: age ?? id,
      statementAt: state.commits,
      writes: new Map(),
      locked: [],
      ranges: [],
      read: new Map(),
      readBy: [],
      before: [],
      after: [],
      // Adding these later, in any order, would give the records dozens of hidden classes.
      snapshot: undefined,
      firstAfter: undefined,
      waiting: undefined,
      aborted: undefined,
      committed: undefined,
    });
    return id;
  }

  /**
   * Executes one statement.
   * @throws ConfigError if the statement is malformed.
   */
  execute(state: IsolationState, id: number, statement: RowStatement): TableStep {
    checkStatement(statement);
    const settled: Settled[] = [];
    const txn = state.transactions.get(id);
    if (txn === undefined || !isActive(txn)) return { outcome: this.outcomeOf(state, txn), settled };
    txn.statementAt = state.commits;
    if (this.rules.snapshotAt === 'first statement') txn.snapshot ??= state.commits;
    assert(txn.waiting === undefined, 'a waiting transaction cannot run another statement');
    const outcome = this.attempt(state, txn, statement, settled);
    this.resume(state, settled);
    return { outcome: this.nowOf(id, outcome, settled), settled };
  }

  /**
   * Commits a transaction, after which its number is invalid. A `done` outcome lists its writes. `log` is called with
   * the writes before they are applied; if it throws, nothing changes.
   */
  commit(state: IsolationState, id: number, log?: (rows: Rows) => void): TableStep {
    const settled: Settled[] = [];
    const txn = state.transactions.get(id);
    if (txn === undefined || !isActive(txn)) return { outcome: this.outcomeOf(state, txn), settled };
    const outcome = this.end(state, txn, settled, log);
    this.resume(state, settled);
    return { outcome, settled };
  }

  /** Rolls back a transaction, whether or not it is waiting. */
  abort(state: IsolationState, id: number, why = 'asked for'): TableStep {
    const settled: Settled[] = [];
    const txn = state.transactions.get(id);
    if (txn === undefined || !isActive(txn)) return { outcome: this.outcomeOf(state, txn), settled };
    this.undo(state, txn, why, settled);
    state.transactions.delete(id);
    this.resume(state, settled);
    return { outcome: aborted(why), settled };
  }

  /** Runs deadlock detection from a transaction, and aborts one victim in each cycle. */
  breakDeadlock(state: IsolationState, id: number): readonly Settled[] {
    const settled: Settled[] = [];
    if (this.rules.deadlocks === 'graph') this.breakCycles(state, id, settled);
    return settled;
  }

  private breakCycles(state: IsolationState, id: number, settled: Settled[]): void {
    for (let cycle = cycleFrom(state, id); cycle !== undefined; cycle = cycleFrom(state, id)) {
      this.undo(state, this.victimOf(state, cycle), 'deadlock', settled);
      this.resume(state, settled);
    }
  }

  private victimOf(state: IsolationState, cycle: readonly number[]): TransactionRecord {
    const members = cycle.map((id) => state.transactions.get(id) as TransactionRecord);
    const [finder] = members as [TransactionRecord];
    if (this.rules.victim === 'finder') return finder;
    const cost = (txn: TransactionRecord): number =>
      this.rules.victim === 'lowest weight' ? weightOf(state, txn) : txn.writes.size;
    return members.reduce((least, txn) => (cost(txn) < cost(least) ? txn : least), finder);
  }

  /** Returns the outcome for a transaction that is no longer active, and discards its record. */
  private outcomeOf(state: IsolationState, txn: TransactionRecord | undefined): StatementOutcome {
    if (txn?.aborted === undefined) return UNKNOWN;
    state.transactions.delete(txn.id);
    return aborted(txn.aborted);
  }

  /**
   * Returns the current outcome of a statement. Its wait may have ended in the same step, because its blocker was
   * aborted.
   */
  private nowOf(id: number, outcome: StatementOutcome, settled: Settled[]): StatementOutcome {
    const at = settled.findIndex(({ transaction }) => transaction === id);
    return at < 0 ? outcome : (settled.splice(at, 1)[0] as Settled).outcome;
  }

  private attempt(
    state: IsolationState,
    txn: TransactionRecord,
    statement: RowStatement,
    settled: Settled[],
  ): StatementOutcome {
    const done = this.perform(state, txn, statement);
    if (typeof done === 'string') {
      this.undo(state, txn, done, undefined);
      state.transactions.delete(txn.id);
      return aborted(done);
    }
    if (!('mode' in done)) {
      if (!this.rules.watchesDependencies) return done;
      for (const other of dependenciesOf(state, txn))
        this.undo(state, other, 'could close a cycle', other.id === txn.id ? undefined : settled);
      return txn.aborted === undefined ? done : this.outcomeOf(state, txn);
    }
    return this.wait(state, txn, statement, done, settled);
  }

  /** Blocks a statement, or aborts a transaction if wait-die or wound-wait requires it. */
  private wait(
    state: IsolationState,
    txn: TransactionRecord,
    statement: RowStatement,
    wish: LockRequest,
    settled: Settled[],
  ): StatementOutcome {
    const behind = blockersOf(state, txn, wish);
    const { deadlocks } = this.rules;
    const ageOf = (id: number): number => state.transactions.get(id)?.age ?? 0;
    if (deadlocks === 'wait-die' && behind.some((id) => ageOf(id) < txn.age)) {
      this.undo(state, txn, deadlocks, undefined);
      state.transactions.delete(txn.id);
      return aborted(deadlocks);
    }
    if (deadlocks === 'wound-wait') {
      const younger = behind.filter((id) => ageOf(id) > txn.age);
      for (const id of younger) this.undo(state, state.transactions.get(id) as TransactionRecord, deadlocks, settled);
      if (younger.length > 0) return this.attempt(state, txn, statement, settled);
    }
    txn.waiting = { statement, wish };
    if (!state.waiting.includes(txn.id)) state.waiting.push(txn.id);
    return { kind: 'waits', behind };
  }

  /** Retries the waiting statements in arrival order, until none can make progress. */
  private resume(state: IsolationState, settled: Settled[]): void {
    const moved: number[] = [];
    for (let at = 0; at < state.waiting.length;) {
      const txn = state.transactions.get(state.waiting[at] as number) as TransactionRecord;
      const { statement, wish } = txn.waiting as NonNullable<TransactionRecord['waiting']>;
      const before = state.waiting.length;
      const held = txn.locked.length;
      const outcome = this.attempt(state, txn, statement, settled);
      if (outcome.kind !== 'waits') {
        this.stopWaiting(state, txn);
        settled.push({ transaction: txn.id, outcome });
      } else if (txn.waiting?.wish.key !== wish.key || txn.locked.length > held) moved.push(txn.id);
      // A transaction that left the queue may have blocked earlier ones, so start again.
      at = state.waiting.length < before ? 0 : at + 1;
    }
    // A scan that advanced now waits for another transaction, which can close a cycle just as a new statement can.
    if (this.rules.deadlocks === 'graph' && this.rules.looksAfter === 0)
      for (const id of moved) this.breakCycles(state, id, settled);
  }

  private stopWaiting(state: IsolationState, txn: TransactionRecord): void {
    txn.waiting = undefined;
    const at = state.waiting.indexOf(txn.id);
    if (at >= 0) state.waiting.splice(at, 1);
  }

  /**
   * Aborts a transaction. Pass `settled` if another transaction caused the abort: a waiting victim is notified there,
   * and any other at its next request.
   */
  private undo(state: IsolationState, txn: TransactionRecord, why: string, settled: Settled[] | undefined): void {
    if (txn.aborted !== undefined) return;
    const waited = txn.waiting !== undefined;
    txn.aborted = why;
    txn.writes.clear();
    release(state, txn);
    this.stopWaiting(state, txn);
    forget(state, []);
    if (!waited || settled === undefined) return;
    settled.push({ transaction: txn.id, outcome: aborted(why) });
    state.transactions.delete(txn.id);
  }

  /** Tries a statement. Returns its result, the lock that it must wait for, or the reason to abort the transaction. */
  private perform(state: IsolationState, txn: TransactionRecord, statement: RowStatement): Performed {
    if (statement.op === 'read') return this.read(state, txn, statement);
    const where = statement.op === 'insert' ? undefined : statement.where;
    const keys = where === undefined ? [statement.key as string] : this.found(state, txn, where);
    const written: [string, unknown][] = [];
    for (const key of keys) {
      const next = (value: unknown): unknown => newValueOf(value, statement);
      const lacking = this.lockToWrite(state, txn, key, next);
      if (lacking !== undefined) return lacking;
    }
    for (const key of keys) {
      const now = ownOr(txn, key, () => this.base(state, txn, key));
      if (where !== undefined && !satisfies(key, now, where)) continue;
      const value = newValueOf(now, statement);
      if (this.remembersReads && dependsOnOld(statement)) txn.read.set(key, true);
      if (value === undefined) continue;
      const typeError = typeErrorOf(now, statement);
      if (typeError !== undefined) return typeError;
      txn.writes.set(key, value);
      written.push([key, value]);
    }
    if (where !== undefined) this.noteRange(txn, where, true);
    return { kind: 'done', rows: written };
  }

  /** The committed value that a write starts from. */
  private base(state: IsolationState, txn: TransactionRecord, key: string): unknown {
    return committedValue(state, key, this.rules.writeLocks ? Infinity : txn.snapshot);
  }

  private lockToWrite(
    state: IsolationState,
    txn: TransactionRecord,
    key: string,
    next: (value: unknown) => unknown,
  ): LockRequest | string | undefined {
    if (!this.rules.writeLocks) return undefined;
    const becomes = this.rules.predicateLocks ? next(ownOr(txn, key, () => committedValue(state, key))) : undefined;
    const wish: LockRequest = { key, mode: 'exclusive', ...(becomes === undefined ? {} : { becomes }) };
    if (blockersOf(state, txn, wish).length > 0) return wish;
    if (this.isStale(state, txn, key)) return 'changed since the snapshot';
    take(state, txn, wish);
    return undefined;
  }

  /** Returns whether the row has changed since the snapshot, under the first-updater-wins rule. */
  private isStale(state: IsolationState, txn: TransactionRecord, key: string): boolean {
    const last = state.rows.get(key)?.at(-1);
    return this.rules.onChanged === 'abort' && last !== undefined && last.at > (txn.snapshot ?? Infinity);
  }

  /** Returns the keys that a write with a predicate must lock. */
  private found(state: IsolationState, txn: TransactionRecord, where: RowPredicate): string[] {
    const { writesFind, writeLocks, reads } = this.rules;
    const at = reads === 'snapshot' ? txn.snapshot : txn.statementAt;
    return keysOf(state, txn).filter((key) => {
      if (writesFind === 'latest' && writerOf(state, key, txn.id) !== undefined) return writeLocks;
      const value = committedValue(state, key, writesFind === 'latest' ? Infinity : at);
      return satisfies(
        key,
        ownOr(txn, key, () => value),
        where,
      );
    });
  }

  private read(state: IsolationState, txn: TransactionRecord, statement: RowRead): Performed {
    const { key, where, lock, page } = statement;
    const { readLocks, reads } = this.rules;
    const mode = this.rules.writeLocks ? (lock ?? (readLocks === 'none' ? undefined : 'shared')) : undefined;
    if (mode === undefined && reads === 'snapshot') txn.snapshot ??= state.commits;
    // Under first-updater-wins, a locking read also uses the snapshot, and aborts if one of its rows has changed since.
    const seesLatest = mode !== undefined && this.rules.onChanged === 'proceed';
    const seen = (name: string): unknown => {
      if (txn.writes.has(name)) return txn.writes.get(name);
      return seesLatest ? committedValue(state, name) : this.visible(state, txn, name);
    };
    const keeps = lock !== undefined || readLocks === 'transaction';
    const rows: [string, unknown][] = [];
    // A locking read visits every row, because it may have to wait for any of them.
    const prefix = mode === undefined ? (where?.startsWith ?? '') : '';
    const paged =
      page && where && mode === undefined
        ? keysForPage(state, prefix, page, (name) => satisfies(name, seen(name), where))
        : undefined;
    for (const name of key === undefined ? keysOf(state, txn, prefix, paged) : [key]) {
      if (mode !== undefined) {
        const wish: LockRequest = { key: name, mode };
        const isMeant = where === undefined || satisfies(name, seen(name), where);
        // A scan must wait for an uncommitted write before it can tell whether the row matches.
        if ((isMeant || writerOf(state, name, txn.id) !== undefined) && blockersOf(state, txn, wish).length > 0)
          return wish;
        if (isMeant && lock !== undefined && this.isStale(state, txn, name)) return 'changed since the snapshot';
        if (isMeant && keeps && (this.rules.predicateLocks || seen(name) !== null)) take(state, txn, wish);
      }
      const value = seen(name);
      if (where === undefined || satisfies(name, value, where)) rows.push([name, value]);
    }
    if (where !== undefined) this.noteRange(txn, where, mode !== undefined && keeps);
    else if (this.remembersReads) txn.read.set(key as string, true);
    return { kind: 'done', rows: page === undefined ? rows : pageOf(rows, page) };
  }

  private noteRange(txn: TransactionRecord, where: RowPredicate, locks: boolean): void {
    if (this.remembersReads) txn.readBy.push({ ...where });
    if (locks && this.rules.predicateLocks) txn.ranges.push({ ...where });
  }

  /** Returns the value that a non-locking read sees, apart from the transaction's own writes. */
  private visible(state: IsolationState, txn: TransactionRecord, key: string): unknown {
    const { reads } = this.rules;
    const writer = reads === 'latest' ? writerOf(state, key, txn.id) : undefined;
    if (writer !== undefined) return writer.writes.get(key);
    return committedValue(state, key, reads === 'snapshot' ? txn.snapshot : Infinity);
  }

  private end(
    state: IsolationState,
    txn: TransactionRecord,
    settled: Settled[],
    log: ((rows: Rows) => void) | undefined,
  ): StatementOutcome {
    if (!this.rules.writeLocks && !isStillValid(state, txn)) {
      this.undo(state, txn, 'what it has read was changed', undefined);
      state.transactions.delete(txn.id);
      return aborted('what it has read was changed');
    }
    const rows = [...txn.writes];
    if (rows.length > 0) log?.(rows);
    if (this.rules.watchesDependencies)
      for (const middle of atRiskFrom(state, txn)) this.undo(state, middle, 'could close a cycle', settled);
    const at = ++state.commits;
    for (const [key, value] of rows) appendTo(state.rows, key, { value, at, by: txn.id });
    release(state, txn);
    txn.committed = at;
    if (this.rules.watchesDependencies) noteCommit(state, txn, at);
    else state.transactions.delete(txn.id);
    const keys = rows.map(([key]) => key);
    forget(state, keys);
    indexCommit(state, keys);
    return rows.length === 0 ? NOTHING : { kind: 'done', rows };
  }
}

type Performed = { readonly kind: 'done'; readonly rows: Rows } | LockRequest | string;

/** Returns the `committed` keys, and those of the uncommitted inserts that start with `prefix`, in a stable order. */
function keysOf(
  state: IsolationState,
  txn: TransactionRecord,
  prefix = '',
  committed = committedKeys(state, prefix),
): string[] {
  const written = new Set(txn.writes.keys());
  for (const other of state.transactions.values())
    if (isActive(other)) for (const key of other.writes.keys()) written.add(key);
  const keys = [...committed];
  for (const key of written) if (!state.rows.has(key) && key.startsWith(prefix)) keys.push(key);
  return keys;
}

/** Validates an optimistic transaction: returns true if no later commit has changed the data that it read. */
function isStillValid(state: IsolationState, txn: TransactionRecord): boolean {
  const { snapshot = Infinity, read, readBy } = txn;
  const isNew = ({ at }: RowVersion): boolean => at > snapshot;
  for (const key of read.keys()) if (state.rows.get(key)?.some(isNew) === true) return false;
  if (readBy.length === 0) return true;
  for (const [key, versions] of state.rows) {
    if (!versions.some(isNew)) continue;
    const values = [committedValue(state, key, snapshot), ...versions.filter(isNew).map(({ value }) => value)];
    if (readBy.some((where) => values.some((value) => satisfies(key, value, where)))) return false;
  }
  return true;
}

/** Garbage-collects the row versions and finished transactions that no active transaction can see. */
function forget(state: IsolationState, keys: readonly string[]): void {
  let oldest = state.commits;
  for (const txn of state.transactions.values())
    if (isActive(txn)) oldest = Math.min(oldest, txn.snapshot ?? state.commits, txn.statementAt);
  for (const [id, txn] of state.transactions)
    if (txn.committed !== undefined && txn.committed <= oldest) state.transactions.delete(id);
  for (const key of keys) {
    const versions = state.rows.get(key) as RowVersion[];
    const first = versions.findLastIndex(({ at }) => at <= oldest);
    if (first > 0) versions.splice(0, first);
    if (versions.length === 1 && versions[0]?.value === null && versions[0].at <= oldest) state.rows.delete(key);
  }
}
