/** The statements that a transaction can run on a table. Each row has a key and one value. */
import { ConfigError, canonicalJson, checkOptions, oneOf, wholeNumber, type OptionFields } from '../../sim/index.ts';

/** A predicate that selects rows. Set exactly one of its four fields. */
export interface RowPredicate {
  /** Matches every row. */
  readonly all?: true;
  /** Matches rows with this value. */
  readonly equals?: string | number;
  /** Matches rows whose value is a multiple of this positive number. */
  readonly divisibleBy?: number;
  /** Matches rows whose key has this non-empty prefix. */
  readonly startsWith?: string;
}

/** The lock mode of a read: `shared` is SELECT … FOR SHARE, and `exclusive` is SELECT … FOR UPDATE. */
export type RowLock = 'shared' | 'exclusive';

/** Selects one page of a read's result, in key order. */
export interface RowPage {
  /** The maximum number of rows (LIMIT). At least 1. */
  readonly most: number;
  /**
   * The number of rows to skip (OFFSET).
   * @defaultValue `0`
   */
  readonly skip?: number;
  /**
   * Selects only rows whose key is greater than this one.
   * @defaultValue No lower bound.
   */
  readonly after?: string;
}

/** Reads one row, or the rows that match a predicate. */
export interface RowRead {
  readonly op: 'read';
  /** The key of the row. Give either this or `where`. */
  readonly key?: string;
  /** The predicate that selects the rows. */
  readonly where?: RowPredicate;
  /**
   * Locks the rows until the transaction ends.
   * @defaultValue The isolation level decides.
   */
  readonly lock?: RowLock;
  /**
   * Limits the result of `where` to one page.
   * @defaultValue All matching rows.
   */
  readonly page?: RowPage;
}

/**
 * Writes one row, which need not exist yet, or the rows that match a predicate. Give exactly one of `value`, `add` and
 * `append`.
 */
export interface RowWrite {
  readonly op: 'write';
  /** The key of the row. Give either this or `where`. */
  readonly key?: string;
  /** The predicate that selects the rows. */
  readonly where?: RowPredicate;
  /** The new value. It must not be null, which stands for a missing row. */
  readonly value?: unknown;
  /** Adds to a number. A missing row counts as 0, and a value that is not a number aborts the transaction. */
  readonly add?: number;
  /** Appends to a list. A missing row counts as empty, and a value that is not a list aborts the transaction. */
  readonly append?: unknown;
  /** Makes the write a compare-and-set: it only applies if the row currently has this value. */
  readonly from?: unknown;
}

/** Inserts a row. It does nothing if the key already exists. */
export interface RowInsert {
  readonly op: 'insert';
  /** The key of the new row. */
  readonly key: string;
  /** The value of the new row. It must not be null. */
  readonly value: unknown;
}

/** Deletes one row, or the rows that match a predicate. */
export interface RowDelete {
  readonly op: 'delete';
  /** The key of the row. Give either this or `where`. */
  readonly key?: string;
  /** The predicate that selects the rows. */
  readonly where?: RowPredicate;
}

/** Any statement that a transaction can run. */
export type RowStatement = RowRead | RowWrite | RowInsert | RowDelete;

const FIELDS = {
  read: { op: true, key: true, where: true, lock: true, page: true },
  write: { op: true, key: true, where: true, value: true, add: true, append: true, from: true },
  insert: { op: true, key: 'the key of the new row', value: 'the value of the new row' },
  delete: { op: true, key: true, where: true },
} as const;

const PAGE: OptionFields<RowPage> = { most: 'the maximum number of rows', skip: true, after: true };

const PREDICATE: OptionFields<RowPredicate> = { all: true, equals: true, divisibleBy: true, startsWith: true };

/**
 * Validates a statement.
 * @throws ConfigError if a field is invalid.
 */
export function checkStatement(statement: RowStatement): void {
  oneOf(statement?.op, ['read', 'write', 'insert', 'delete'], 'statement.op');
  checkOptions(statement, FIELDS[statement.op], `statement ${statement.op}`);
  const { key } = statement;
  const where = statement.op === 'insert' ? undefined : statement.where;
  if ((key === undefined) === (where === undefined))
    throw new ConfigError(`statement ${statement.op}`, statement, 'either a key or a predicate `where`');
  if (key !== undefined && typeof key !== 'string')
    throw new ConfigError(`statement ${statement.op}.key`, key, 'a string');
  if (where !== undefined) checkPredicate(where, `statement ${statement.op}.where`);
  if (statement.op === 'read' && statement.lock !== undefined)
    oneOf(statement.lock, ['shared', 'exclusive'], 'statement read.lock');
  if (statement.op === 'read' && statement.page !== undefined) {
    checkOptions(statement.page, PAGE, 'statement read.page');
    wholeNumber(statement.page.most, 'statement read.page.most');
    wholeNumber(statement.page.skip ?? 0, 'statement read.page.skip', { min: 0 });
    if (where === undefined)
      throw new ConfigError(
        'statement read.page',
        statement.page,
        'no page, unless the statement has a predicate `where`',
      );
  }
  if (statement.op === 'insert' && statement.value === null)
    throw new ConfigError('statement insert.value', null, 'a value other than null, which stands for a missing row');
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
    throw new ConfigError(`${field}.startsWith`, startsWith, 'a non-empty key prefix');
  if (divisibleBy !== undefined && !(Number.isFinite(divisibleBy) && divisibleBy > 0))
    throw new ConfigError(`${field}.divisibleBy`, divisibleBy, 'a number above 0');
}

/** Returns whether a row matches a predicate. A null value stands for a missing row, which never matches. */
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

/** Returns one page of rows, in key order. */
export function pageOf<R extends readonly [string, unknown]>(
  rows: readonly R[],
  { most, skip = 0, after }: RowPage,
): R[] {
  const behind = after === undefined ? rows : rows.filter(([key]) => key > after);
  return behind.toSorted(([a], [b]) => (a < b ? -1 : 1)).slice(skip, skip + most);
}

/** Returns the value that a statement gives a row, or undefined if it leaves the row unchanged. */
export function newValueOf(value: unknown, statement: Exclude<RowStatement, RowRead>): unknown {
  if (statement.op === 'delete') return value === null ? undefined : null;
  if (statement.op === 'insert') return value === null ? statement.value : undefined;
  const { from, add, append } = statement;
  if (from !== undefined && canonicalJson(from) !== canonicalJson(value)) return undefined;
  if (add !== undefined) return (typeof value === 'number' ? value : 0) + add;
  if (append !== undefined) return [...(Array.isArray(value) ? (value as unknown[]) : []), append];
  return statement.value;
}

/** Returns the reason why a statement cannot be applied to a row's value, or undefined if it can. */
export function typeErrorOf(value: unknown, statement: RowStatement): string | undefined {
  if (statement.op !== 'write' || value === null) return undefined;
  if (statement.add !== undefined && typeof value !== 'number') return 'cannot add to a value that is not a number';
  if (statement.append !== undefined && !Array.isArray(value)) return 'cannot append to a value that is not a list';
  return undefined;
}

/** Returns whether the effect of a statement depends on the row's previous value. */
export const dependsOnOld = (statement: RowStatement): boolean =>
  statement.op !== 'write' || statement.value === undefined || statement.from !== undefined;
