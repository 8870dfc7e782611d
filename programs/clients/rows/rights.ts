/** Lists the changes of rows that may give a user more rights. Only a trial shows whether one does. */
import type { Cells, PreparedRow } from '../../../sim/base/prepared-row.ts';
import { snakeCase } from '../../../sim/base/text.ts';
import type { Column, Table } from '../openapi/catalogue.ts';
import { stem } from '../openapi/names.ts';
import { asList } from '../openapi/schema.ts';
import { RowBuilder, targetOf, type AccountRow, type RowContext } from './row-builder.ts';
import { PRIVILEGED, wordsFor } from './source-words.ts';

export interface RightsContext extends RowContext {
  /** The text of the project's own code. */
  readonly source: string;
}

export interface RowChange {
  readonly row: PreparedRow;
  /** The column or the table that it is about. Changes with the same subject exclude each other. */
  readonly subject: string;
  readonly samples: readonly string[];
}

/** Returns the other values to try in a column that has `value`, or undefined if the rule is not for that column. */
type Rule = (column: Column, value: unknown, table: Table, context: RightsContext) => readonly unknown[] | undefined;

const MAX_WORDS = 5;
const WORD = /^[A-Za-z][A-Za-z_ -]{0,29}$/;

const isPrivileged = ({ row }: RowChange): boolean => PRIVILEGED.test(JSON.stringify(row.set ?? row.table));

const privilegedFirst = <T>(list: readonly T[], textOf: (one: T) => string): T[] =>
  list.toSorted((a, b) => Number(PRIVILEGED.test(textOf(b))) - Number(PRIVILEGED.test(textOf(a))));

/** Returns words from the code in the same case as `known`. Names of columns are among its literals too. */
function wordsLike(known: string | undefined, name: string, { source, keys }: RightsContext): string[] {
  const caseOf = (word: string): string => `${/^[A-Z]/.test(word)} ${/[a-z]/.test(word)}`;
  const names = new Set(keys.tables.flatMap(({ columns }) => columns.map((one) => snakeCase(one.name))));
  const words = wordsFor(source, stem(snakeCase(name).split('_').at(-1) as string), known).filter(
    (word) => !names.has(snakeCase(word)) && word !== known && caseOf(word) === caseOf(known ?? word),
  );
  return privilegedFirst(words, String).slice(0, MAX_WORDS);
}

/** Refers to each row of a table such as `roles`, and to new rows with the names that the code has. */
const parentRows: Rule = (column, value, own, context) => {
  const target = targetOf(column, context.keys);
  if (target === undefined || target.table === own) return target && [];
  const { table } = target;
  const label = table.columns.find(
    ({ schema, name }) => schema['type'] === 'string' && schema['format'] === undefined && !/id$/i.test(name),
  );
  const name = label?.name ?? target.column;
  const rows = context.store.select(table.name);
  const seeded = table.seeds.length === 0 ? [] : rows.filter((row) => row[target.column] !== value);
  if (seeded.length > 1 || label === undefined)
    return seeded.map((row) => ({ table: table.name, where: { [name]: row[name] }, column: target.column }));
  const words = label.schema['enum'] ?? wordsLike(rows[0]?.[name] as string | undefined, table.name, context);
  const names = new Set([...seeded.map((row) => row[name]), ...asList(words)]);
  return [...names].map((one) => ({ ...new RowBuilder(context).row(table, { [name]: one }), column: target.column }));
};

const listItems: Rule = ({ name, schema }, value, table, context) => {
  if (schema['type'] !== 'array' && !Array.isArray(value)) return undefined;
  const items = asList(value);
  const labels = context.store.itemLabels(table.name, name);
  const words = labels.length > 0 ? labels : wordsLike(items[0] as string | undefined, name, context);
  return words.filter((word) => !items.includes(word)).map((word) => [...items, word]);
};

const allowedValues: Rule = ({ schema }, value) =>
  (schema['enum'] as unknown[] | undefined)?.filter((one) => one !== value);

const otherFlag: Rule = ({ schema }, value) => (schema['type'] === 'boolean' ? [value !== true] : undefined);

/** A time such as `approved_at` often stands for a flag. */
const missingTime: Rule = ({ schema }, value, _table, { date }) =>
  schema['format'] === 'date-time' && value === null ? [new Date(date).toISOString().slice(0, 10)] : undefined;

/** Only a number that the code compares with something can be a level. */
const otherLevels: Rule = ({ name, schema }, value, _table, context) =>
  schema['type'] === 'integer' && isCompared(name, context) ? [1, 2, 0, 3].filter((one) => one !== value) : undefined;

const otherWords: Rule = ({ name, schema }, value, table, context) => {
  if (schema['type'] !== 'string' || schema['format'] !== undefined) return undefined;
  const known = typeof value === 'string' ? value : undefined;
  // A name or a city is free text: the code neither compares it nor has its value.
  const isInCode = known !== undefined && WORD.test(known) && new RegExp(`['"]${known}['"]`).test(context.source);
  if (!WORD.test(known ?? 'none') || !(isInCode || isCompared(name, context))) return undefined;
  const stored = table.valuesOf(name).filter((one) => one !== value && context.source.includes(String(one)));
  return [...new Set([...stored, ...wordsLike(known, name, context)])];
};

function isCompared(name: string, { source }: RightsContext): boolean {
  const field = String.raw`\.${snakeCase(name).replaceAll('_', '_?')}`;
  return new RegExp(
    String.raw`${field} *([!=]==?|[<>]=?) *(?![= ]|undefined|null)|includes\([\w.?]*${field}\)`,
    'i',
  ).test(source);
}

/** The rules whose values are most likely rights come first. The first one that applies to a column counts. */
const RULES: readonly Rule[] = [parentRows, listItems, allowedValues, otherWords, otherFlag, missingTime, otherLevels];

/** Returns the changes of one column of a row. */
export function changesOf({ table, where, cells }: AccountRow, context: RightsContext): RowChange[] {
  const open = new Set(table.columns.filter(({ name, isUnique }) => !isUnique && !Object.hasOwn(where, name)));
  const changes = RULES.flatMap((rule) =>
    [...open].flatMap((column) => {
      const values = rule(column, cells[column.name], table, context);
      if (values !== undefined) open.delete(column);
      const rows = (values ?? []).map((value) => ({ table: table.name, where, set: { [column.name]: value } }));
      return rows.map((row) => ({ row, subject: column.name, samples: [] }));
    }),
  );
  return privilegedFirst(changes, ({ row }) => JSON.stringify(row.set));
}

/**
 * Returns the changes that give an account a privileged role and every item of its other lists. A route may need both a
 * role and a permission, and deny the lack of either in the same words.
 */
export function widestRights(changes: readonly RowChange[]): RowChange[] {
  const role = changes.find(isPrivileged);
  const additions = changes.filter(
    ({ row, subject }) => subject !== role?.subject && Array.isArray(row.set?.[subject]),
  );
  const lists = [...Map.groupBy(additions, ({ subject }) => subject)].map(([subject, group]) => {
    const items = new Set(group.flatMap(({ row }) => asList(row.set?.[subject])));
    const first = group[0] as RowChange;
    return { ...first, row: { ...first.row, set: { [subject]: [...items] } } };
  });
  return role === undefined || lists.length === 0 ? lists : [role, ...lists];
}

/** Returns new rows of a table such as `user_roles`, which gives an account a role. */
function grantsIn(table: Table, account: AccountRow, context: RightsContext): RowChange[] {
  const owner = table.columns.find((one) => targetOf(one, context.keys)?.table === account.table);
  if (owner === undefined || table === account.table) return [];
  const column = targetOf(owner, context.keys)?.column as string;
  const where: Cells = { [owner.name]: { table: account.table.name, where: account.where, column } };
  const [cells] = context.store.select(table.name, { [owner.name]: account.cells[column] });
  const changes = changesOf({ table, where, cells: cells ?? {} }, context).map(({ row }) => row.set);
  return [...(cells === undefined ? [undefined] : []), ...changes].map((set) => {
    const builder = new RowBuilder(context);
    const { insert = {} } = builder.row(table, { ...where, ...set });
    return {
      row: { table: table.name, where, ...(set && { set }), insert },
      subject: table.name,
      samples: builder.samples,
    };
  });
}

/** `read` are the tables that the login and the denied requests have read. */
export function promotionsOf(account: AccountRow, read: readonly Table[], context: RightsContext): RowChange[] {
  const all = [...changesOf(account, context), ...read.flatMap((table) => grantsIn(table, account, context))];
  const best = all.find(isPrivileged);
  // The column or table that has a privileged value probably has the other roles too.
  return all.toSorted((a, b) => Number(b.subject === best?.subject) - Number(a.subject === best?.subject));
}
