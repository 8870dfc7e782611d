/**
 * Replaces the native addon of the package sqlite3. It schedules calls as the addon does: those of one statement run in
 * order, and `exec`, `close` and everything in serialized mode run alone. Each call takes a separate event.
 */
import type { AsyncResource } from 'node:async_hooks';
import type { Thread } from '../runtime/thread.ts';
import { refusal } from '../runtime/unsupported.ts';
import { Queue } from '../threads/queue.ts';
import { descriptionOf, nameOf, OPEN, primaryCodes, primaryOf, RESULT } from './codes.ts';
import { Connection, expandedSql, Statement } from './connection.ts';
import { toJavaScript, type Value } from './values.ts';
import type { Vfs } from './vfs.ts';
import { SQLITE_VERSION } from './webassembly.ts';

type Callback = (...args: unknown[]) => unknown;

/** The package adds the methods of EventEmitter to the classes. */
interface Emitter {
  emit(event: string, ...args: unknown[]): boolean;
}

/** A request of the program. */
interface Call<T = unknown> {
  readonly target: Emitter;
  readonly callback: Callback | undefined;
  readonly work: () => T;
  /** Reports success. By default, the callback gets null. */
  readonly done?: (result: T) => void;
  readonly failed?: () => void;
  /** Whether the work must not be repeated while the database is locked. */
  readonly isOnce?: boolean;
}

/** A call with the async context in which it was made. */
interface Request extends Call {
  readonly context: AsyncResource;
}

const FULL_MUTEX = 0x1_00_00;
const RETRY_MS = 10;

function toError(code: number, message: string): Error {
  const errno = primaryOf(code);
  return Object.assign(new Error(`${nameOf(errno)}: ${message}`), { errno, code: nameOf(errno) });
}

function fail({ target, callback }: Call, error: unknown): void {
  if (callback === undefined) target.emit('error', error);
  else callback.call(target, error);
}

/** Removes the last argument if it is a function. */
const popCallback = (args: unknown[]): Callback | undefined =>
  typeof args.at(-1) === 'function' ? (args.pop() as Callback) : undefined;

class Scheduler {
  connection: Connection | undefined;
  isSerialized = false;
  isTraced = false;
  private readonly thread: Thread;
  private readonly queue = new Queue<{ request: Request; isExclusive: boolean; finished: () => void }>();
  private pending = 0;
  private isLocked = false;
  private isClosed = false;

  constructor(thread: Thread) {
    this.thread = thread;
  }

  request<T>(call: Call<T>): Request {
    const Resource = this.thread.library('async_hooks')['AsyncResource'] as typeof AsyncResource;
    return { ...(call as Call), context: new Resource('sqlite3', { requireManualDestroy: true }) };
  }

  schedule<T>(call: Call<T>, isExclusive: boolean, finished = (): void => undefined): void {
    const request = this.request(call);
    if (this.isClosed) return fail(request, toError(RESULT.misuse, 'Database is closed'));
    const mustWait = this.pending > 0 && (this.isLocked || isExclusive || this.isSerialized);
    if (this.connection === undefined || mustWait)
      return void this.queue.push({ request, isExclusive: isExclusive || this.isSerialized, finished });
    this.isLocked = isExclusive;
    this.perform(request, finished);
  }

  /** Runs a request on the thread pool. The addon waits for a locked database on another thread, and this retries. */
  perform(request: Request, finished: () => void): void {
    const { target, callback, done = () => callback?.call(target, null) } = request;
    const finish = (report: () => void): void => {
      try {
        request.context.runInAsyncScope(report);
      } finally {
        request.context.emitDestroy();
        this.pending--;
        finished();
        this.resume();
      }
    };
    const attempt = (waited: number): void => {
      let result: unknown;
      try {
        result = request.work();
      } catch (error) {
        const isBusy = (Object(error) as { readonly errno?: number }).errno === RESULT.busy && request.isOnce !== true;
        if (isBusy && waited < Number(this.connection?.first('PRAGMA busy_timeout')[0]))
          return void this.thread.loop.after(1000 * RETRY_MS, () => attempt(waited + RETRY_MS));
        request.failed?.();
        return finish(() => fail(request, error));
      }
      finish(() => done(result));
    };
    this.pending++;
    this.thread.submit({ done: () => attempt(0) });
  }

  use(): Connection {
    if (this.connection === undefined) throw toError(RESULT.misuse, 'Database handle is closed');
    return this.connection;
  }

  close(): void {
    this.use().close();
    this.connection = undefined;
    this.isClosed = true;
  }

  resume(): void {
    if (this.isClosed)
      for (const { request } of this.queue.drain()) fail(request, toError(RESULT.misuse, 'Database handle is closed'));
    while (this.connection !== undefined) {
      const next = this.queue.first;
      if (next === undefined || (this.pending > 0 && (this.isLocked || next.isExclusive))) return;
      this.queue.shift();
      this.isLocked = next.isExclusive;
      this.perform(next.request, next.finished);
    }
  }
}

const schedulers = new WeakMap<object, Scheduler>();

function databaseClass(thread: Thread, vfs: () => Vfs): unknown {
  return class Database extends DatabaseMethods {
    constructor(path: string, ...args: unknown[]) {
      if (typeof path !== 'string') throw new TypeError('String expected');
      const scheduler = new Scheduler(thread);
      super(scheduler);
      const callback = popCallback(args);
      const flags = typeof args[0] === 'number' ? args[0] : OPEN.readWrite | OPEN.create | FULL_MUTEX;
      Object.assign(this, { filename: path, mode: flags });
      const options = { path, flags, toError, timeout: 1000, foreignKeys: false, doubleQuotedStrings: true };
      const work = (): Connection => (scheduler.connection = new Connection(vfs(), options));
      const done = (): void => {
        callback?.call(this, null);
        this.emit('open');
      };
      scheduler.perform(scheduler.request({ target: this, callback, work, done }), () => undefined);
    }
  };
}

class DatabaseMethods implements Emitter {
  declare emit: Emitter['emit'];
  readonly #scheduler: Scheduler;

  constructor(scheduler: Scheduler) {
    schedulers.set(this, (this.#scheduler = scheduler));
  }

  get open(): boolean {
    return this.#scheduler.connection !== undefined;
  }

  close(callback?: Callback): this {
    const done = (): void => {
      callback?.call(this, null);
      this.emit('close');
    };
    this.#scheduler.schedule({ target: this, callback, work: () => this.#scheduler.close(), done }, true);
    return this;
  }

  exec(sql: string, callback?: Callback): this {
    if (typeof sql !== 'string') throw new TypeError('Argument 0 must be a string');
    const work = (): void => this.#scheduler.use().exec(sql);
    this.#scheduler.schedule({ target: this, callback, work, isOnce: /;\s*\S/.test(sql) }, true);
    return this;
  }

  wait(callback?: Callback): this {
    this.#scheduler.schedule({ target: this, callback, work: () => undefined }, true);
    return this;
  }

  serialize(callback?: Callback): this {
    return this.#inMode(true, callback);
  }

  parallelize(callback?: Callback): this {
    return this.#inMode(false, callback);
  }

  configure(option: string, value: unknown): this {
    const scheduler = this.#scheduler;
    const work = (): void => scheduler.use().exec(`PRAGMA busy_timeout = ${Number(value)}`);
    if (option === 'busyTimeout') scheduler.schedule({ target: this, callback: undefined, work }, false);
    else if (option === 'trace') scheduler.isTraced = Boolean(value);
    else if (value !== false) throw refusal(`the option ${option} of sqlite3`, "use the 'trace' event or a trigger");
    return this;
  }

  /** A query finishes within one event, so there is never one to interrupt. */
  interrupt(): this {
    return this;
  }

  loadExtension(): never {
    throw refusal('a native SQLite extension', 'compute its functions in the program');
  }

  #inMode(isSerialized: boolean, callback: Callback | undefined): this {
    const scheduler = this.#scheduler;
    const before = scheduler.isSerialized;
    scheduler.isSerialized = isSerialized;
    if (callback !== undefined) {
      callback.call(this);
      scheduler.isSerialized = before;
    }
    scheduler.resume();
    return this;
  }
}

function toValue(value: unknown): Value | undefined {
  if (value === undefined || value === null || typeof value === 'string') return value;
  if (typeof value === 'boolean' || (typeof value === 'number' && (value | 0) === value)) return BigInt(value);
  if (typeof value === 'number' || value instanceof Date) return Number(value);
  if (value instanceof Uint8Array) return new Uint8Array(value);
  return typeof value === 'object' ? String(value) : undefined;
}

/** Values by their position from 1, or by their name. */
type Bindings = readonly (readonly [key: number | string, value: Value | undefined])[];

function bindingsOf(args: readonly unknown[]): Bindings {
  const [first] = args;
  const isValue = [Date, RegExp, Uint8Array].some((type) => first instanceof type) || typeof first !== 'object';
  if (isValue || first === null || Array.isArray(first))
    return Array.from(Array.isArray(first) ? first : args, (value, i) => [i + 1, toValue(value)]);
  return Object.entries(first).map(([key, value]) => [/^\d+$/.test(key) ? Number(key) : key, toValue(value)]);
}

class StatementMethods implements Emitter {
  declare emit: Emitter['emit'];
  readonly sql: string;
  readonly #database: Emitter;
  readonly #scheduler: Scheduler;
  readonly #queue = new Queue<Request>();
  #statement: Statement | undefined;
  #values: (Value | undefined)[] = [];
  #state: 'waiting' | 'ready' | 'failed' | 'finalized' = 'waiting';
  #isExhausted = false;

  constructor(database: Emitter, sql: string, callback?: Callback) {
    const scheduler = schedulers.get(database);
    if (scheduler === undefined) throw new TypeError('Database object expected');
    if (typeof sql !== 'string') throw new TypeError('SQL query expected');
    this.sql = sql;
    this.#database = database;
    this.#scheduler = scheduler;
    const work = (): Statement => (this.#statement = new Statement(scheduler.use(), sql));
    const failed = (): void => void (this.#state = 'failed');
    scheduler.schedule({ target: this, callback, work, failed }, false, () => this.#resume());
  }

  bind(...args: unknown[]): this {
    return this.#call(args, () => undefined);
  }

  reset(callback?: Callback): this {
    return this.#call([callback ?? []], (statement) => {
      this.#isExhausted = false;
      statement.reset();
    });
  }

  run(...args: unknown[]): this {
    const work = (statement: Statement): object => {
      this.#start(statement).step();
      statement.reset();
      const { lastInsertRowid, changes } = this.#scheduler.use();
      return { lastID: Number(lastInsertRowid), changes };
    };
    return this.#call(args, work, (result, callback) => callback?.call(Object.assign(this, result), null));
  }

  /** Without new values, it returns the row after the previous one. */
  get(...args: unknown[]): this {
    const work = (statement: Statement): object | undefined => {
      if (!statement.isRunning && !this.#isExhausted) this.#start(statement);
      this.#isExhausted = !statement.step();
      return this.#isExhausted ? undefined : rowOf(statement);
    };
    return this.#call(args, work, (row, callback) => callback?.call(this, null, ...(row === undefined ? [] : [row])));
  }

  all(...args: unknown[]): this {
    return this.#call(
      args,
      (statement) => this.#rows(statement),
      (rows, callback) => callback?.call(this, null, rows),
    );
  }

  each(...args: unknown[]): this {
    const completed = typeof args.at(-2) === 'function' ? popCallback(args) : undefined;
    const done = (rows: readonly object[], callback: Callback | undefined): void => {
      for (const row of rows) callback?.call(this, null, row);
      completed?.call(this, null, rows.length);
    };
    return this.#call(args, (statement) => this.#rows(statement), done);
  }

  finalize(callback?: Callback): Emitter {
    const work = (statement: Statement): void => {
      this.#state = 'finalized';
      statement.free();
    };
    this.#call([callback ?? []], work, () => callback?.call(this));
    return this.#database;
  }

  #call<T>(
    args: unknown[],
    perform: (statement: Statement) => T,
    report = (_: T, callback: Callback | undefined): unknown => callback?.call(this, null),
  ): this {
    const callback = popCallback(args);
    const bindings = bindingsOf(args);
    const work = (): T => {
      const statement = this.#statement as Statement;
      if (this.#state === 'finalized') throw toError(RESULT.misuse, 'Statement is already finalized');
      this.#scheduler.use();
      if (bindings.length > 0) this.#bind(statement, bindings);
      return perform(statement);
    };
    this.#queue.push(this.#scheduler.request({ target: this, callback, work, done: (got) => report(got, callback) }));
    if (this.#state !== 'waiting') this.#resume();
    return this;
  }

  /** Starts the next call. The calls on a statement that could not be prepared are dropped, as in the addon. */
  #resume(): void {
    if (this.#state === 'failed') return void this.#queue.drain();
    const next = this.#queue.shift();
    if (this.#state !== 'finalized') this.#state = next === undefined ? 'ready' : 'waiting';
    if (next !== undefined) this.#scheduler.perform(next, () => this.#resume());
  }

  #bind(statement: Statement, bindings: Bindings): void {
    statement.reset();
    this.#isExhausted = false;
    this.#values = [];
    for (const [key, value] of bindings.filter(([, given]) => given !== undefined)) {
      const i = typeof key === 'number' ? key - 1 : statement.parameters.indexOf(key);
      if (i < 0 || i >= statement.parameters.length) throw toError(RESULT.range, descriptionOf(RESULT.range));
      this.#values[i] = value;
    }
  }

  #start(statement: Statement): Statement {
    if (this.#scheduler.isTraced) this.#database.emit('trace', expandedSql(this.sql, statement, this.#values));
    statement.start(this.#values);
    return statement;
  }

  #rows(statement: Statement): object[] {
    const rows = [];
    for (this.#start(statement); statement.step();) rows.push(rowOf(statement));
    return rows;
  }
}

function rowOf(statement: Statement): object {
  const values = statement.row();
  return Object.fromEntries(statement.names.map((name, i) => [name, toJavaScript(values[i] ?? null)]));
}

/** The package changes the prototypes of the classes, so each thread gets its own. */
export function sqlite3Addon(thread: Thread, vfs: () => Vfs): object {
  return {
    Database: databaseClass(thread, vfs),
    // Sequelize recognises a statement by the name of its class.
    Statement: Object.defineProperty(class extends StatementMethods {}, 'name', { value: 'Statement' }),
    Backup: function () {
      throw refusal('the backup of sqlite3', "run VACUUM INTO 'file'");
    },
    ...primaryCodes(),
    OPEN_READONLY: OPEN.readOnly,
    OPEN_READWRITE: OPEN.readWrite,
    OPEN_CREATE: OPEN.create,
    OPEN_URI: OPEN.uri,
    OPEN_FULLMUTEX: FULL_MUTEX,
    OPEN_SHAREDCACHE: 0x2_00_00,
    OPEN_PRIVATECACHE: 0x4_00_00,
    VERSION: SQLITE_VERSION,
  };
}
