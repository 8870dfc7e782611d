/** Sums the entries of the undo log, and presents the result as changes of rows. */
import type { Change, Row } from '../../../programs/clients/load/service-state.ts';
import { quoteLiteral } from '../../../sim/base/sql-quoting.ts';
import { jsonValue } from '../handle/values.ts';
import type { Table } from './catalog.ts';

/** For each table and the text of each row, the number of copies that were added. It is negative for removed rows. */
export type RowCounts = Map<Table, Map<string, number>>;

export function countRow(counts: RowCounts, table: Table, text: string, copies: number): void {
  const rows = counts.get(table) ?? new Map<string, number>();
  const sum = (rows.get(text) ?? 0) + copies;
  if (sum === 0) rows.delete(text);
  else rows.set(text, sum);
  if (rows.size === 0) counts.delete(table);
  else counts.set(table, rows);
}

export function sumOf(all: readonly RowCounts[]): RowCounts {
  const sum: RowCounts = new Map();
  for (const counts of all)
    for (const [table, rows] of counts) for (const [text, copies] of rows) countRow(sum, table, text, copies);
  return sum;
}

/** Lists each copy of the added rows for the sign 1, and of the removed rows for -1. */
export const copiesOf = (rows: ReadonlyMap<string, number>, sign: 1 | -1): string[] =>
  [...rows].flatMap(([text, copies]) => Array.from({ length: Math.max(0, copies * sign) }, () => text));

/** Splits the text of a record, such as `(1,"a ""b""",)`. An empty field is null. */
function fieldsOf(text: string): (string | null)[] {
  const fields: (string | null)[] = [];
  for (let start = 1, at = 1, isQuoted = false; at < text.length; at++) {
    if (text[at] === '"') isQuoted = !isQuoted;
    if (isQuoted || (text[at] !== ',' && at < text.length - 1)) continue;
    const field = text.slice(start, at);
    fields.push(field.startsWith('"') ? field.slice(1, -1).replace(/(["\\])\1/g, '$1') : field || null);
    start = at + 1;
  }
  return fields;
}

/** Appends the columns that were added after the text of a row was logged. */
export function widened({ columns }: Table, text: string): string {
  const added = columns.slice(fieldsOf(text).length).map(({ initial }) => `,${initial.slice(1, -1)}`);
  return `${text.slice(0, -1)}${added.join('')})`;
}

function rowOf({ columns }: Table, text: string): Row {
  const fields = fieldsOf(text);
  return Object.fromEntries(
    columns.map(({ name, type, isArray }, i) => [name, jsonValue(fields[i] ?? null, type, isArray)]),
  );
}

function keyOf({ key }: Table, row: Row): string | undefined {
  const shown = (value: unknown): string => (typeof value === 'string' ? quoteLiteral(value) : JSON.stringify(value));
  return key.map(({ name }) => `${name} = ${shown(row[name])}`).join(', ') || undefined;
}

/** A removed and an added row with the same key are one change. The tables are in the order of their creation. */
export function changesOf(counts: RowCounts, nameOf: (table: Table) => string): Change[] {
  const changes: { -readonly [K in keyof Change]: Change[K] }[] = [];
  const byKey = new Map<string, (typeof changes)[number]>();
  const tables = [...counts].sort(([a], [b]) => Number(a.oid) - Number(b.oid));
  for (const side of ['before', 'after'] as const)
    for (const [table, rows] of tables)
      for (const text of copiesOf(rows, side === 'before' ? -1 : 1)) {
        const row = rowOf(table, text);
        const key = keyOf(table, row);
        const identity = `${table.name}\0${key}`;
        // Partitions can have their own keys, so one key can occur twice.
        const known = key === undefined ? undefined : byKey.get(identity);
        if (known !== undefined && known[side] === undefined) known[side] = row;
        else {
          const change = { table: nameOf(table), ...(key !== undefined && { key }), [side]: row };
          changes.push(change);
          byKey.set(identity, change);
        }
      }
  // Texts such as 1.0 and 1.00 have the same value.
  return changes.filter(({ before, after }) => JSON.stringify(before) !== JSON.stringify(after));
}
