/** Replaces the native addon of better-sqlite3. The package's own JavaScript runs on top of it. */
import { refusal } from '../runtime/unsupported.ts';
import { nameOf } from './codes.ts';
import { Connection, expandedSql, openFlags, Statement } from './connection.ts';
import type { Column } from './layout.ts';
import { fitsInt64, toJavaScript, type Value } from './values.ts';
import type { Vfs } from './vfs.ts';

type UserFunction = (...args: unknown[]) => unknown;
type SqliteError = new (message: string, code: string) => Error;
type Mode = 'flat' | 'pluck' | 'expand' | 'raw';
/** `safeIntegers` is 0, 1, or 2 for the default of the database. */
type Definition = [name: string, arity: number, safeIntegers: number, deterministic: boolean, directOnly: boolean];
type OpenArguments = [
  path: string,
  name: string,
  memory: boolean,
  readonly: boolean,
  mustExist: boolean,
  timeout: number,
  logger: UserFunction | null,
  serialized: Buffer | null,
];

const BUSY = 'This database connection is busy executing a query';
/** Matches white space, semicolons and comments. */
const NO_SQL = /^(?:[\s;]|--[^\n]*(?:\n|$)|\/\*(?:(?!\*\/)[^])*(?:\*\/|$))*$/;

function toValue(value: unknown, invalid: string): Value {
  if (value === undefined || value === null) return null;
  if (typeof value === 'number' || typeof value === 'string') return value;
  if (ArrayBuffer.isView(value)) return new Uint8Array(value.buffer, value.byteOffset, value.byteLength);
  if (typeof value !== 'bigint') throw new TypeError(invalid);
  if (!fitsInt64(value)) throw new RangeError('The bound string, buffer, or bigint is too big');
  return value;
}

const isPlainObject = (value: unknown): value is Record<string, unknown> =>
  typeof value === 'object' && value !== null && Object.getPrototypeOf(Object.getPrototypeOf(value) ?? value) === null;

/** Assigns values and arrays to the anonymous parameters, and one object to the named ones. */
function valuesFor({ parameters }: Statement, args: readonly unknown[]): Value[] {
  const convert = (value: unknown): Value =>
    toValue(value, 'SQLite3 can only bind numbers, strings, bigints, buffers, and null');
  const [named, second] = args.filter(isPlainObject);
  if (second !== undefined) throw new TypeError('You cannot specify named parameters in two different objects');
  const anonymous = args.filter((arg) => !isPlainObject(arg)).flatMap((arg) => (Array.isArray(arg) ? [...arg] : [arg]));
  const given = anonymous.map(convert);
  const expected = parameters.filter((name) => name === null).length;
  if (given.length > expected) throw new RangeError('Too many parameter values were provided');
  if (named === undefined && expected < parameters.length) throw new TypeError('Missing named parameters');
  if (given.length < expected) throw new RangeError('Too few parameter values were provided');
  let next = 0;
  return parameters.map((parameter) => {
    if (parameter === null) return given[next++] as Value;
    const name = parameter.slice(1);
    if (!Object.hasOwn(named ?? {}, name)) throw new RangeError(`Missing named parameter "${name}"`);
    return convert(named?.[name]);
  });
}

function toggle(args: readonly unknown[]): boolean {
  if (args.length > 0 && typeof args[0] !== 'boolean') throw new TypeError('Expected first argument to be a boolean');
  return args[0] !== false;
}

function assertString(sql: unknown): void {
  if (typeof sql !== 'string') throw new TypeError('Expected first argument to be a string');
}

/** The object that the package's `Database` wraps. Programs do not see it. */
class NativeDatabase {
  readonly name: string;
  readonly memory: boolean;
  readonly readonly: boolean;
  readonly logger: UserFunction | null;
  readonly connection: Connection;
  open = true;
  /** Whether a statement is executing, which user-defined functions can observe. */
  isBusy = false;
  iterators = 0;
  safeIntegers = false;
  private isUnsafe = false;

  constructor(vfs: Vfs, Failure: SqliteError, ...args: OpenArguments) {
    const [path, name, memory, readonly, mustExist, timeout, logger, serialized] = args;
    if (serialized) throw refusal('opening a database from a Buffer', 'write it to a file and open that');
    this.name = name;
    this.memory = memory;
    this.readonly = readonly;
    this.logger = logger;
    this.connection = new Connection(vfs, {
      path,
      timeout,
      flags: openFlags(readonly, mustExist),
      foreignKeys: true,
      doubleQuotedStrings: false,
      toError: (code, message) => new Failure(message, nameOf(code)),
    });
  }

  get inTransaction(): boolean {
    return this.open && this.connection.inTransaction;
  }

  /** Throws unless the connection is free. It cannot write while an iterator is open. */
  assertReady(writes = false): void {
    if (!this.open) throw new TypeError('The database connection is not open');
    if (this.isBusy || (writes && this.iterators > 0 && !this.isUnsafe)) throw new TypeError(BUSY);
  }

  busyWith<T>(work: () => T): T {
    this.isBusy = true;
    try {
      return work();
    } finally {
      this.isBusy = false;
    }
  }

  prepare(sql: string, database: object, isPragma: boolean): PreparedStatement {
    assertString(sql);
    this.assertReady(isPragma);
    const statement = new Statement(this.connection, sql);
    if (statement.isEmpty) throw new RangeError('The supplied SQL string contains no statements');
    if (!NO_SQL.test(statement.rest)) throw new RangeError('The supplied SQL string contains more than one statement');
    return new PreparedStatement(this, statement, { database, source: sql, reader: statement.returnsRows || isPragma });
  }

  exec(sql: string): void {
    assertString(sql);
    this.assertReady(true);
    this.busyWith(() => {
      this.logger?.(sql);
      this.connection.exec(sql);
    });
  }

  close(): void {
    if (!this.open) return;
    this.assertReady(true);
    this.open = false;
    this.connection.close();
  }

  defaultSafeIntegers(...args: unknown[]): void {
    this.safeIntegers = toggle(args);
  }

  unsafeMode(...args: unknown[]): void {
    this.isUnsafe = toggle(args);
  }

  function(call: UserFunction, ...definition: Definition): void {
    const { options, toArguments, toResult } = this.conversionsFor(...definition);
    this.connection.defineFunction(options, (args) => toResult(call(...toArguments(args))));
  }

  aggregate(start: unknown, step: UserFunction, _: unknown, result: UserFunction | null, ...rest: Definition): void {
    const { options, toArguments, toResult } = this.conversionsFor(...rest);
    this.connection.defineAggregate(options, {
      start: () => (typeof start === 'function' ? (start as UserFunction)() : start),
      step(state, args) {
        const next = step(state, ...toArguments(args));
        return next === undefined ? state : next;
      },
      result: (state) => toResult(result === null ? state : result(state)),
    });
  }

  backup(_: object, schema: string, path: string): object {
    this.assertReady();
    const transfer = (): object => {
      this.assertReady();
      return { totalPages: this.connection.backUp(schema, path), remainingPages: 0 };
    };
    return { transfer, close: () => undefined };
  }

  serialize(): never {
    throw refusal('serializing a database', 'call backup() and read the file');
  }

  table(): never {
    throw refusal('a virtual table in JavaScript', 'insert its rows into a temporary table');
  }

  loadExtension(): never {
    throw refusal('a native SQLite extension', 'define its functions in JavaScript');
  }

  private conversionsFor(...[name, arity, safeIntegers, deterministic, directOnly]: Definition) {
    this.assertReady(true);
    const asBigInt = safeIntegers === 2 ? this.safeIntegers : safeIntegers === 1;
    return {
      options: { name, arity, deterministic, directOnly },
      toArguments: (args: Value[]): unknown[] => args.map((value) => toJavaScript(value, asBigInt)),
      toResult: (value: unknown): Value => toValue(value, `User-defined function ${name}() returned an invalid value`),
    };
  }
}

class PreparedStatement {
  declare readonly source: string;
  declare readonly reader: boolean;
  readonly #owner: NativeDatabase;
  readonly #statement: Statement;
  #mode: Mode = 'flat';
  #safeIntegers: boolean;
  #bound: Value[] | undefined;
  #isIterating = false;

  constructor(owner: NativeDatabase, statement: Statement, properties: object) {
    this.#owner = owner;
    this.#statement = statement;
    this.#safeIntegers = owner.safeIntegers;
    Object.assign(this, properties, { readonly: statement.isReadOnly });
  }

  get busy(): boolean {
    return this.#isIterating;
  }

  run(...args: unknown[]): object {
    const { connection } = this.#owner;
    const total = (): Value | undefined => connection.first('SELECT total_changes()')[0];
    // After any other statement, SQLite still reports the changes of the last INSERT, UPDATE or DELETE.
    const isCounted = /^\s*(insert|update|delete|replace)\b/i.test(this.source);
    this.#start(args, true);
    const before = isCounted || this.#statement.isReadOnly ? undefined : total();
    this.#owner.busyWith(() => {
      this.#statement.step();
      this.#statement.reset();
    });
    const changes = isCounted || (before !== undefined && total() !== before) ? connection.changes : 0;
    return { changes, lastInsertRowid: toJavaScript(connection.lastInsertRowid, this.#safeIntegers) };
  }

  get(...args: unknown[]): unknown {
    this.#startQuery(args);
    return this.#owner.busyWith(() => {
      const row = this.#statement.step() ? this.#row() : undefined;
      this.#statement.reset();
      return row;
    });
  }

  all(...args: unknown[]): unknown[] {
    this.#startQuery(args);
    return this.#owner.busyWith(() => {
      const rows = [];
      while (this.#statement.step()) rows.push(this.#row());
      return rows;
    });
  }

  iterate(...args: unknown[]): IterableIterator<unknown> {
    this.#startQuery(args);
    const owner = this.#owner;
    let isOpen = true;
    this.#isIterating = true;
    owner.iterators++;
    const finish = (): IteratorResult<unknown> => {
      if (isOpen) {
        isOpen = this.#isIterating = false;
        owner.iterators--;
        this.#statement.reset();
      }
      return { value: undefined, done: true };
    };
    const next = (): IteratorResult<unknown> => {
      if (owner.isBusy) throw new TypeError(BUSY);
      try {
        return isOpen && owner.busyWith(() => this.#statement.step()) ? { value: this.#row(), done: false } : finish();
      } catch (error) {
        finish();
        throw error;
      }
    };
    const iterator: IterableIterator<unknown> = { next, return: finish, [Symbol.iterator]: () => iterator };
    return Object.assign(iterator, { statement: this });
  }

  bind(...args: unknown[]): this {
    if (this.#bound !== undefined)
      throw new TypeError('The bind() method can only be invoked once per statement object');
    this.#assertReady(false);
    this.#bound = valuesFor(this.#statement, args);
    return this;
  }

  pluck(...args: unknown[]): this {
    return this.#setMode('pluck', args);
  }

  expand(...args: unknown[]): this {
    return this.#setMode('expand', args);
  }

  raw(...args: unknown[]): this {
    return this.#setMode('raw', args);
  }

  safeIntegers(...args: unknown[]): this {
    this.#safeIntegers = toggle(args);
    return this;
  }

  columns(): Column[] {
    if (!this.reader) throw new TypeError('The columns() method is only for statements that return data');
    this.#owner.assertReady();
    return this.#statement.columns();
  }

  #setMode(mode: Mode, args: readonly unknown[]): this {
    if (!this.reader) throw new TypeError(`The ${mode}() method is only for statements that return data`);
    if (toggle(args)) this.#mode = mode;
    else if (this.#mode === mode) this.#mode = 'flat';
    return this;
  }

  #assertReady(writes: boolean): void {
    this.#owner.assertReady(writes);
    if (this.#isIterating) throw new TypeError('This statement is busy executing a query');
  }

  #start(args: readonly unknown[], writes: boolean): void {
    this.#assertReady(writes);
    if (this.#bound !== undefined && args.length > 0)
      throw new TypeError('This statement already has bound parameters');
    const values = this.#bound ?? valuesFor(this.#statement, args);
    this.#owner.logger?.(expandedSql(this.source, this.#statement, values));
    this.#statement.start(values);
  }

  #startQuery(args: readonly unknown[]): void {
    if (!this.reader) throw new TypeError('This statement does not return data. Use run() instead');
    this.#start(args, !this.#statement.isReadOnly);
  }

  #row(): unknown {
    const values = this.#statement.row().map((value) => toJavaScript(value, this.#safeIntegers));
    if (this.#mode === 'raw') return values;
    if (this.#mode === 'pluck') return values[0];
    if (this.#mode === 'flat') return Object.fromEntries(this.#statement.names.map((name, i) => [name, values[i]]));
    const tables = new Map<string, Record<string, unknown>>();
    for (const [i, { name, table }] of this.#statement.columns().entries())
      tables.set(table ?? '$', { ...tables.get(table ?? '$'), [name]: values[i] });
    return Object.fromEntries(tables);
  }
}

export function betterSqlite3Addon(vfs: () => Vfs): object {
  let Failure: SqliteError;
  class Database extends NativeDatabase {
    constructor(...args: OpenArguments) {
      super(vfs(), Failure, ...args);
    }
  }
  return { Database, setErrorConstructor: (given: SqliteError) => void (Failure = given) };
}
