/** Finds the rows that the statements of a request have looked for. */
import type { LoggedStatement } from '../../os/base/logged-statement.ts';
import type { Table } from '../openapi/catalogue.ts';

export interface Lookup {
  readonly table: Table;
  /** The values that the statement has required, by column. */
  readonly conditions: Readonly<Record<string, string>>;
  readonly isEmpty: boolean;
}

const SOURCE = /\b(?:from|join|update)\s+(?:"?\w+"?\.)?"?(\w+)/gi;
/** These return a row even if nothing matches. */
const AGGREGATE = /^\s*select\s+(count|exists)\b/i;

/** Returns the tables that a statement reads. */
export const tablesReadBy = ({ sql }: LoggedStatement, tables: readonly Table[]): Table[] =>
  [...sql.matchAll(SOURCE)].flatMap(
    ([, name = '']) => tables.find((one) => [name, name.toLowerCase()].includes(one.name)) ?? [],
  );

/** Returns a lookup for the first table of each statement, and for each further table that has a condition. */
export function lookupsIn(statements: readonly LoggedStatement[], tables: readonly Table[]): Lookup[] {
  return statements.flatMap((statement) => {
    const values = statement.columnValues().filter(({ isCondition }) => isCondition);
    const isEmpty = !statement.hasRows || statement.hasBadData || AGGREGATE.test(statement.sql);
    return [...new Set(tablesReadBy(statement, tables))].flatMap((table, at) => {
      const own = values.filter(
        (one) => one.tables.includes(table.name) && table.columns.some(({ name }) => name === one.column),
      );
      const conditions = Object.fromEntries(own.map(({ column, value }) => [column, value]));
      return at === 0 || own.length > 0 ? { table, conditions, isEmpty } : [];
    });
  });
}

/** Whether a lookup has at least the conditions of an earlier one. */
export const repeatsLookup = (later: Lookup, { table, conditions }: Lookup): boolean =>
  later.table === table && Object.entries(conditions).every(([name, value]) => later.conditions[name] === value);

export const insertsInto = ({ changes }: LoggedStatement, { name }: Table): boolean =>
  changes.some((one) => one.startsWith('INSERT') && one.split(/[ .]/).at(-1)?.toLowerCase() === name.toLowerCase());
