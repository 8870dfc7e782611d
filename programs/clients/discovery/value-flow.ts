/** Follows the values of a request into the columns of its SQL statements. Generated words are unique, so equality is enough. */
import { isRecord } from '../../../sim/base/objects.ts';
import type { ColumnValue, LoggedStatement } from '../../os/base/logged-statement.ts';
import { ITEM } from '../observation/base/observation.ts';
import type { RequestData } from '../openapi/api.ts';
import type { Column, Table } from '../openapi/catalogue.ts';
import { normalise, referredKind } from '../openapi/names.ts';
import { nameOf } from './schemas.ts';

export interface Flow {
  /** Starts with `path`, `query`, `header` or `body`. */
  readonly path: readonly string[];
  readonly value: string | number;
  readonly table: Table;
  readonly column: Column;
  /** Whether the value had to be in the column or in the target of its foreign key, and the statement found nothing. */
  readonly isMiss: boolean;
}

export type Leaf = Pick<Flow, 'path' | 'value'>;

/** A shorter value may be in a statement by chance. */
export const DISTINCT_LENGTH = 5;

export function leavesOf(data: unknown, path: readonly string[]): Leaf[] {
  if (typeof data === 'string' || typeof data === 'number') return [{ path, value: data }];
  if (Array.isArray(data)) return leavesOf(data[0], [...path, ITEM]);
  if (!isRecord(data) || 'toJSON' in data) return [];
  return Object.entries(data).flatMap(([name, one]) => leavesOf(one, [...path, name]));
}

function sourceOf(
  { value, column, isCondition }: ColumnValue,
  table: Table,
  leaves: readonly Leaf[],
): Leaf | undefined {
  const equal = leaves.filter((one) => String(one.value).toLowerCase() === value.toLowerCase());
  const named = equal.find(({ path }) => normalise(nameOf(path)) === normalise(column));
  const [only] = equal;
  if (named !== undefined || only === undefined || equal.length > 1) return named;
  const own = table.columns.find(({ name }) => name === column);
  // The caller's id is in many statements, and may equal a quantity.
  const isKey = own?.isPrimary === true || own?.parent !== undefined || referredKind(column) !== undefined;
  const isLikely = isCondition && (!isKey || referredKind(nameOf(only.path)) !== undefined);
  return value.length >= DISTINCT_LENGTH || isLikely ? only : undefined;
}

export function flowsOf(sent: RequestData, statements: readonly LoggedStatement[], tables: readonly Table[]): Flow[] {
  const leaves = leavesOf(sent, []);
  const uses = statements.map((statement) => ({ statement, values: statement.columnValues() }));
  // An earlier statement without rows is usually a check that a new value is not taken.
  const last = uses.findLast(({ values }) => values.length > 0)?.statement;
  return uses.flatMap(({ statement, values }) =>
    values.flatMap((use): Flow | [] => {
      const isUsed = ({ name }: Column): boolean => name === use.column;
      const table = use.tables
        .flatMap((name) => tables.filter((one) => one.name === name))
        .find(({ columns }) => columns.some(isUsed));
      const leaf = table && sourceOf(use, table, leaves);
      if (table === undefined || leaf === undefined) return [];
      const column = table.columns.find(isUsed) as Column;
      const isEmpty = statement === last && (!statement.hasRows || statement.hasBadData);
      return { ...leaf, table, column, isMiss: isEmpty && (use.isCondition || column.parent !== undefined) };
    }),
  );
}
