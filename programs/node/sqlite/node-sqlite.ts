/** Implements `node:sqlite`, whose real version is native and writes to the host's disk. */
import { isAnyArrayBuffer } from 'node:util/types';
import { fileURLToPath } from '../../os/base/file-urls.ts';
import { refusal } from '../runtime/unsupported.ts';
import { descriptionOf, OPEN } from './codes.ts';
import { Connection, expandedSql, openFlags, Statement, type FunctionOptions } from './connection.ts';
import { fitsInt64, type Value } from './values.ts';
import type { Vfs } from './vfs.ts';

type UserFunction = (...args: unknown[]) => unknown;
type Path = string | Uint8Array | URL;
type Flags<Name extends string> = Partial<Record<Name, boolean>>;
type StatementOptions = Flags<'readBigInts' | 'returnArrays' | `allow${'Bare' | 'Unknown'}NamedParameters`>;
type DatabaseOptions = StatementOptions &
  Flags<'open' | 'readOnly' | 'enableForeignKeyConstraints' | 'enableDoubleQuotedStringLiterals'> & {
    readonly timeout?: number;
  };
type DefinitionOptions = Flags<'deterministic' | 'directOnly' | 'useBigIntArguments' | 'varargs'>;
type AggregateOptions = DefinitionOptions & { start: unknown; step: UserFunction; result?: UserFunction };

const withCode = (error: Error, code: string): Error => Object.assign(error, { code });
const invalidState = (message: string): Error => withCode(new Error(message), 'ERR_INVALID_STATE');
const invalidType = (message: string): Error => withCode(new TypeError(message), 'ERR_INVALID_ARG_TYPE');
const toError = (errcode: number, message: string): Error =>
  Object.assign(new Error(message), { code: 'ERR_SQLITE_ERROR', errcode, errstr: descriptionOf(errcode) });

function checked<T>(name: string, value: T, type: 'string' | 'boolean' | 'function'): T {
  if (typeof value !== type) throw invalidType(`The "${name}" argument must be a ${type}.`);
  return value;
}

function pathOf(path: Path): string {
  if (typeof path === 'string') return path;
  if (path instanceof Uint8Array) return Buffer.from(path).toString();
  if (path instanceof URL) return path.search === '' ? fileURLToPath(path) : path.href;
  throw invalidType('The "path" argument must be a string, Uint8Array, or URL without null bytes.');
}

function toValue(value: unknown, invalid: () => Error): Value {
  if (value === null || typeof value === 'number' || typeof value === 'string') return value;
  if (ArrayBuffer.isView(value)) return new Uint8Array(value.buffer, value.byteOffset, value.byteLength);
  if (typeof value !== 'bigint') throw invalid();
  if (fitsInt64(value)) return value;
  throw withCode(new TypeError('BigInt value is too large to bind.'), 'ERR_INVALID_ARG_VALUE');
}

const toResult = (value: unknown): Value =>
  toValue(value ?? null, () => toError(1, 'Returned JavaScript value cannot be converted to a SQLite value'));

function fromValue(value: Value, asBigInt = false): unknown {
  if (typeof value !== 'bigint' || asBigInt) return value;
  if (Number.isSafeInteger(Number(value))) return Number(value);
  const message = `Value is too large to be represented as a JavaScript number: ${value}`;
  throw withCode(new RangeError(message), 'ERR_OUT_OF_RANGE');
}

const withoutPrototype = (entries: readonly (readonly [string, unknown])[]): object =>
  Object.setPrototypeOf(Object.fromEntries(entries), null) as object;

/** Converts the types that Node can bind, but SQLite lacks. */
function toParameter(value: unknown): unknown {
  if (typeof value === 'boolean') return BigInt(value);
  return isAnyArrayBuffer(value) ? new Uint8Array(value) : (value ?? null);
}

/** An object with named parameters can come first. The other arguments fill the remaining parameters. */
function valuesFor(statement: Statement, args: readonly unknown[], options: StatementOptions): (Value | undefined)[] {
  const { parameters } = statement;
  const values: (Value | undefined)[] = [];
  const set = (i: number, value: unknown): void => {
    values[i] = toValue(toParameter(value), () =>
      invalidType(`Provided value cannot be bound to SQLite parameter ${i + 1}.`),
    );
  };
  const first = toParameter(args[0]);
  const hasNamed = typeof first === 'object' && first !== null && !ArrayBuffer.isView(first);
  for (const [key, value] of Object.entries(hasNamed ? first : {})) {
    let i = parameters.indexOf(key);
    if (i < 0 && options.allowBareNamedParameters !== false) i = parameters.findIndex((name) => name?.slice(1) === key);
    if (i >= 0) set(i, value);
    else if (options.allowUnknownNamedParameters !== true) throw invalidState(`Unknown named parameter '${key}'`);
  }
  let next = 0;
  for (const value of args.slice(Number(hasNamed))) {
    while (/^[^?]/.test(parameters[next] ?? '')) next++;
    set(next++, value);
  }
  return values;
}

/** The connections that are open. */
const live = new WeakSet<Connection>();

function refuseCounters(): never {
  throw refusal('the counters of a SQLite statement', 'profile the query outside the simulation');
}

class StatementSync {
  readonly #connection: Connection;
  readonly #statement: Statement;
  readonly #sql: string;
  readonly #options: StatementOptions;
  #values: readonly (Value | undefined)[] = [];
  #isClosed = false;

  static {
    Object.assign(this.prototype, {
      close(this: StatementSync): void {
        this.#assertLive();
        this.#close();
      },
      [Symbol.dispose](this: StatementSync): void {
        this.#close();
      },
      stat: refuseCounters,
      resetStats: refuseCounters,
    });
  }

  constructor(connection: Connection, sql: string, options: StatementOptions) {
    if (!live.has(connection)) throw withCode(new TypeError('Illegal constructor'), 'ERR_ILLEGAL_CONSTRUCTOR');
    this.#connection = connection;
    this.#statement = new Statement(connection, sql);
    this.#sql = sql.slice(0, sql.length - this.#statement.rest.length);
    this.#options = options;
  }

  get sourceSQL(): string {
    return this.#sql;
  }

  get expandedSQL(): string {
    return expandedSql(this.#sql, this.#statement, this.#values);
  }

  run(...args: unknown[]): object {
    const statement = this.#start(args);
    statement.step();
    statement.reset();
    const { changes, lastInsertRowid } = this.#connection;
    const convert = this.#options.readBigInts === true ? BigInt : Number;
    return { changes: convert(changes), lastInsertRowid: convert(lastInsertRowid) };
  }

  get(...args: unknown[]): unknown {
    const [row] = this.iterate(...args);
    return row;
  }

  all(...args: unknown[]): unknown[] {
    return [...this.iterate(...args)];
  }

  iterate(...args: unknown[]): Generator {
    this.#start(args);
    return this.#rows(this.#values);
  }

  columns(): object[] {
    this.#assertLive();
    return this.#statement
      .columns()
      .map(({ column, database, name, table, type }) =>
        withoutPrototype(Object.entries({ column, database, name, table, type })),
      );
  }

  setReadBigInts(enabled: boolean): void {
    this.#options.readBigInts = checked('readBigInts', enabled, 'boolean');
  }

  setReturnArrays(enabled: boolean): void {
    this.#options.returnArrays = checked('returnArrays', enabled, 'boolean');
  }

  setAllowBareNamedParameters(enabled: boolean): void {
    this.#options.allowBareNamedParameters = checked('allowBareNamedParameters', enabled, 'boolean');
  }

  setAllowUnknownNamedParameters(enabled: boolean): void {
    this.#options.allowUnknownNamedParameters = checked('enabled', enabled, 'boolean');
  }

  #close(): void {
    if (live.has(this.#connection)) this.#statement.reset();
    this.#isClosed = true;
  }

  #assertLive(): void {
    if (this.#isClosed || !live.has(this.#connection)) throw invalidState('statement has been finalized');
  }

  #start(args: readonly unknown[]): Statement {
    this.#assertLive();
    this.#values = valuesFor(this.#statement, args, this.#options);
    this.#statement.start(this.#values);
    return this.#statement;
  }

  /** Each execution has its own array of values, which therefore identifies it. */
  *#rows(execution: object): Generator {
    const statement = this.#statement;
    const { readBigInts, returnArrays } = this.#options;
    try {
      for (;;) {
        this.#assertLive();
        if (this.#values !== execution) throw invalidState('iterator was invalidated');
        if (!statement.step()) return;
        const row = statement.row().map((value) => fromValue(value, readBigInts));
        yield returnArrays === true ? row : withoutPrototype(statement.names.map((name, i) => [name, row[i]]));
      }
    } finally {
      if (this.#values === execution) statement.reset();
    }
  }
}

const definitionOf = (name: string, options: DefinitionOptions, arity: number): FunctionOptions => ({
  name: checked('name', name, 'string'),
  arity: options.varargs === true ? -1 : arity,
  deterministic: options.deterministic === true,
  directOnly: options.directOnly === true,
});

class Database {
  readonly #connect: () => Connection;
  readonly #options: DatabaseOptions;
  #connection: Connection | undefined;

  constructor(vfs: () => Vfs, given: Path, options: DatabaseOptions = {}) {
    const path = pathOf(given);
    this.#options = options;
    this.#connect = () =>
      new Connection(vfs(), {
        path,
        toError,
        flags: openFlags(options.readOnly === true) | OPEN.uri,
        timeout: Number(options.timeout ?? 0),
        foreignKeys: options.enableForeignKeyConstraints !== false,
        doubleQuotedStrings: options.enableDoubleQuotedStringLiterals === true,
      });
    if (options.open !== false) this.open();
  }

  static async backup(source: Database, path: Path, options: { readonly source?: string } = {}): Promise<number> {
    return source.#use().backUp(options.source ?? 'main', pathOf(path));
  }

  get isOpen(): boolean {
    return this.#connection !== undefined;
  }

  get isTransaction(): boolean {
    return this.#use().inTransaction;
  }

  open(): void {
    if (this.isOpen) throw invalidState('database is already open');
    live.add((this.#connection = this.#connect()));
  }

  close(): void {
    const connection = this.#use();
    this.#connection = undefined;
    live.delete(connection);
    connection.close();
  }

  [Symbol.dispose](): void {
    if (this.isOpen) this.close();
  }

  exec(sql: string): void {
    this.#use().exec(checked('sql', sql, 'string'));
  }

  prepare(sql: string, options?: StatementOptions): StatementSync {
    return new StatementSync(this.#use(), checked('sql', sql, 'string'), { ...this.#options, ...options });
  }

  location(schema = 'main'): unknown {
    return this.#use().first('SELECT file FROM pragma_database_list WHERE name = ?', schema)[0] || null;
  }

  function(name: string, ...args: [UserFunction] | [DefinitionOptions, UserFunction]): void {
    const [options, call] = args.length === 1 ? [{}, args[0]] : args;
    const definition = definitionOf(name, options, checked('function', call, 'function').length);
    this.#use().defineFunction(definition, (values) =>
      toResult(call(...values.map((value) => fromValue(value, options.useBigIntArguments)))),
    );
  }

  aggregate(name: string, options: AggregateOptions): void {
    const { start, step, result, useBigIntArguments } = options;
    const definition = definitionOf(name, options, Math.max(0, checked('options.step', step, 'function').length - 1));
    this.#use().defineAggregate(definition, {
      start: () => (typeof start === 'function' ? (start as UserFunction)() : start),
      step: (state, values) => step(state, ...values.map((value) => fromValue(value, useBigIntArguments))),
      result: (state) => toResult(result === undefined ? state : result(state)),
    });
  }

  /** The store prepares each query again, which only takes longer. */
  createTagStore(capacity = 1000): object {
    const tags = (['run', 'get', 'all', 'iterate'] as const).map((method) => [
      method,
      (parts: readonly string[], ...values: unknown[]) => this.prepare(parts.join('?'))[method](...values),
    ]);
    return { ...Object.fromEntries(tags), db: this, capacity, size: 0, clear: () => undefined };
  }

  #use(): Connection {
    if (this.#connection === undefined) throw invalidState('database is not open');
    return this.#connection;
  }
}

const SESSIONS = 'record the changes with triggers';
const REFUSED_METHODS = {
  createSession: SESSIONS,
  applyChangeset: SESSIONS,
  loadExtension: 'define its functions in JavaScript',
  serialize: 'call backup() and read the file',
  deserialize: 'write the data to a file and open that',
  setAuthorizer: 'open the database with readOnly, or check the SQL in JavaScript',
  enableDefensive: 'do not call it in the simulation',
  enableLoadExtension: 'define the functions of the extension in JavaScript',
};

export function nodeSqlite(vfs: () => Vfs): object {
  class DatabaseSync extends Database {
    constructor(path: Path, options?: DatabaseOptions) {
      super(vfs, path, options);
    }
  }
  for (const [name, instead] of Object.entries(REFUSED_METHODS)) {
    const value = (): never => {
      throw refusal(`DatabaseSync.${name}`, instead);
    };
    Object.defineProperty(DatabaseSync.prototype, name, { value, writable: true, configurable: true });
  }
  const constants = { SQLITE_CHANGESET_OMIT: 0, SQLITE_CHANGESET_REPLACE: 1, SQLITE_CHANGESET_ABORT: 2 };
  return { DatabaseSync, StatementSync, constants, backup: Database.backup };
}
