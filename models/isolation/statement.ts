/** What a transaction can ask of a table: rows with a key and one value. */
import { ConfigError, canonicalJson, checkOptions, oneOf, wholeNumber, type OptionFields } from '../../sim/index.ts';

/** Which rows: those whose value is `equals`, or a number that `divisibleBy` divides, or whose key begins with `startsWith`, or `all`. One of the four. */
export interface RowPredicate {
  /** Matches every row. */
  readonly all?: true;
  /** The value itself. */
  readonly equals?: string | number;
  /** Above 0. */
  readonly divisibleBy?: number;
  /** The beginning of the key, not empty. */
  readonly startsWith?: string;
}

/** How a read locks: `shared` as SELECT … FOR SHARE, `exclusive` as SELECT … FOR UPDATE. */
export type RowLock = 'shared' | 'exclusive';

/** Some of the rows that a read finds, in the order of their keys. */
export interface RowPage {
  /** Most rows, at least 1. */
  readonly most: number;
  /** Rows that are left out at the beginning. Default 0. */
  readonly skip?: number;
  /** Only rows with keys behind this one. Default: all. */
  readonly after?: string;
}

/** Reads one row or those that a predicate finds. */
export interface RowRead {
  readonly op: 'read';
  /** One row. Either this or `where`. */
  readonly key?: string;
  /** Rows by their value. */
  readonly where?: RowPredicate;
  /** Locks what is read until the end of the transaction. Default: as the level does. */
  readonly lock?: RowLock;
  /** With `where`: only a part of what it finds. Default: everything. */
  readonly page?: RowPage;
}

/** Changes one row, which need not exist yet, or those that a predicate finds. One of `value`, `add`, `append`. */
export interface RowWrite {
  readonly op: 'write';
  /** One row. Either this or `where`. */
  readonly key?: string;
  /** Rows by their value. */
  readonly where?: RowPredicate;
  /** The new value. Never null: a row without a value is not there. */
  readonly value?: unknown;
  /** Adds to a number; a row that is not there counts as 0. Any other value aborts the transaction. */
  readonly add?: number;
  /** Appends to a list; a row that is not there counts as empty. Any other value aborts the transaction. */
  readonly append?: unknown;
  /** Changes nothing unless the row has this value now: compare-and-set. */
  readonly from?: unknown;
}

/** Adds a row; changes nothing when there is one with its key. */
export interface RowInsert {
  readonly op: 'insert';
  /** Of the new row. */
  readonly key: string;
  /** Of the new row, not null. */
  readonly value: unknown;
}

/** Takes away one row or those that a predicate finds. */
export interface RowDelete {
  readonly op: 'delete';
  /** One row. Either this or `where`. */
  readonly key?: string;
  /** Rows by their value. */
  readonly where?: RowPredicate;
}

export type RowStatement = RowRead | RowWrite | RowInsert | RowDelete;

const FIELDS = {
  read: { op: true, key: true, where: true, lock: true, page: true },
  write: { op: true, key: true, where: true, value: true, add: true, append: true, from: true },
  insert: { op: true, key: 'the key of the new row', value: 'the value of the new row' },
  delete: { op: true, key: true, where: true },
} as const;

const PAGE: OptionFields<RowPage> = { most: 'how many rows', skip: true, after: true };

const PREDICATE: OptionFields<RowPredicate> = { all: true, equals: true, divisibleBy: true, startsWith: true };

/** Throws ConfigError naming the field, unless the statement can be done. */
export function checkStatement(statement: RowStatement): void {
  oneOf(statement?.op, ['read', 'write', 'insert', 'delete'], 'statement.op');
  checkOptions(statement, FIELDS[statement.op], `statement ${statement.op}`);
  const { key } = statement;
  const where = statement.op === 'insert' ? undefined : statement.where;
  if ((key === undefined) === (where === undefined))
    throw new ConfigError(`statement ${statement.op}`, statement, 'either a key or a predicate `where`');
  if (key !== undefined && typeof key !== 'string')
    throw new ConfigError(`statement ${statement.op}.key`, key, 'a text');
  if (where !== undefined) checkPredicate(where, `statement ${statement.op}.where`);
  if (statement.op === 'read' && statement.lock !== undefined)
    oneOf(statement.lock, ['shared', 'exclusive'], 'statement read.lock');
  if (statement.op === 'read' && statement.page !== undefined) {
    checkOptions(statement.page, PAGE, 'statement read.page');
    wholeNumber(statement.page.most, 'statement read.page.most');
    wholeNumber(statement.page.skip ?? 0, 'statement read.page.skip', { least: 0 });
    if (where === undefined)
      throw new ConfigError('statement read.page', statement.page, 'a predicate `where` beside it');
  }
  if (statement.op === 'insert' && statement.value === null)
    throw new ConfigError('statement insert.value', null, 'a value: a row without one is not there');
  if (statement.op === 'write') checkChange(statement);
}

function checkChange(statement: RowWrite): void {
  const given = [statement.value, statement.add, statement.append].filter((change) => change !== undefined);
  if (given.length !== 1 || given[0] === null)
    throw new ConfigError('statement write', statement, 'one of value, add and append, not null');
  if (statement.add !== undefined && !Number.isFinite(statement.add))
    throw new ConfigError('statement write.add', statement.add, 'a number');
}

function checkPredicate(where: RowPredicate, field: string): void {
  checkOptions(where, PREDICATE, field);
  const { all, equals, divisibleBy, startsWith } = where;
  if (all !== undefined && all !== true) throw new ConfigError(`${field}.all`, all, 'true');
  if ([all, equals, divisibleBy, startsWith].filter((one) => one !== undefined).length !== 1)
    throw new ConfigError(field, where, 'one of equals, divisibleBy and startsWith, or all');
  if (startsWith !== undefined && (typeof startsWith !== 'string' || startsWith === ''))
    throw new ConfigError(`${field}.startsWith`, startsWith, 'the beginning of a key');
  if (divisibleBy !== undefined && !(Number.isFinite(divisibleBy) && divisibleBy > 0))
    throw new ConfigError(`${field}.divisibleBy`, divisibleBy, 'a number above 0');
}

/** Whether the row with this key is meant when it has this value; null: there is no row. */
export function satisfies(
  key: string,
  value: unknown,
  { all, equals, divisibleBy, startsWith }: RowPredicate,
): boolean {
  if (value === null) return false;
  if (all === true) return true;
  if (startsWith !== undefined) return key.startsWith(startsWith);
  return divisibleBy === undefined ? value === equals : typeof value === 'number' && value % divisibleBy === 0;
}

/** The rows of a page, in the order of their keys. */
export function pageOf<R extends readonly [string, unknown]>(
  rows: readonly R[],
  { most, skip = 0, after }: RowPage,
): R[] {
  const behind = after === undefined ? rows : rows.filter(([key]) => key > after);
  return behind.toSorted(([a], [b]) => (a < b ? -1 : 1)).slice(skip, skip + most);
}

/** What a statement makes of a value; undefined: it leaves the row alone. */
export function madeOf(value: unknown, statement: Exclude<RowStatement, RowRead>): unknown {
  if (statement.op === 'delete') return value === null ? undefined : null;
  if (statement.op === 'insert') return value === null ? statement.value : undefined;
  const { from, add, append } = statement;
  if (from !== undefined && canonicalJson(from) !== canonicalJson(value)) return undefined;
  if (add !== undefined) return (typeof value === 'number' ? value : 0) + add;
  if (append !== undefined) return [...(Array.isArray(value) ? (value as unknown[]) : []), append];
  return statement.value;
}

/** Why a statement cannot be applied to a row's value; undefined if it can. */
export function typeErrorOf(value: unknown, statement: RowStatement): string | undefined {
  if (statement.op !== 'write' || value === null) return undefined;
  if (statement.add !== undefined && typeof value !== 'number') return 'cannot add to a value that is not a number';
  if (statement.append !== undefined && !Array.isArray(value)) return 'cannot append to a value that is not a list';
  return undefined;
}

/** Whether what a statement does follows from what was there. */
export const dependsOnOld = (statement: RowStatement): boolean =>
  statement.op !== 'write' || statement.value === undefined || statement.from !== undefined;
