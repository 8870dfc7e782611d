/** Reads the tables of the application's databases from PostgreSQL's catalogue, with the keys of their first rows. */
import { isRecord } from '../../../sim/base/objects.ts';
import { quoteIdentifier, quoteLiteral } from '../../../sim/base/sql-quoting.ts';
import type { ReadableDatabase } from '../load/databases.ts';
import type { Fields } from './api.ts';
import { asList, asNumber, asText } from './schema.ts';

export interface Column {
  readonly name: string;
  /** The JSON Schema of its values. */
  readonly schema: Fields;
  /** Whether an insertion must set it. */
  readonly isRequired: boolean;
  readonly isPrimary: boolean;
  readonly isUnique: boolean;
  /** Its CHECK constraint, as PostgreSQL prints it. */
  readonly check?: string;
  /** The target of its foreign key. */
  readonly parent: { readonly table: string; readonly column: string } | undefined;
}

export interface Table {
  readonly name: string;
  readonly columns: readonly Column[];
  /** The unique columns of the first rows that it had when the catalogue was read. */
  readonly seeds: readonly Fields[];
  /** Returns a few of the values that a column has now, or only those whose text is `equalTo`. */
  readonly valuesOf: (column: string, equalTo?: string) => unknown[];
}

const SEEDS_PER_TABLE = 3;
/** Their values are never read, so that they cannot appear in a request. */
const SECRET_COLUMN = /token|secret|pass|hash|api_?key/i;

/** Only constraints and indexes on a single column count. */
const COLUMNS = `
  select c.oid::regclass::text as relation, c.relname::text as "table", a.attname::text as name,
    format_type(a.atttypid, null) as type,
    a.attnotnull and not a.atthasdef and a.attidentity = '' as required,
    case when a.atttypid in (1042, 1043) and a.atttypmod > 4 then a.atttypmod - 4 end as length,
    (select json_agg(enumlabel order by enumsortorder) from pg_enum where enumtypid = a.atttypid) as labels,
    (select bool_or(indisprimary) from pg_index
      where indrelid = c.oid and indisunique and indnatts = 1 and indkey[0] = a.attnum) as "primary",
    (select min(pg_get_constraintdef(oid)) from pg_constraint
      where conrelid = c.oid and contype = 'c' and conkey = array[a.attnum]) as "check",
    (select json_build_array(p.relname, k.attname) from pg_constraint f
      join pg_class p on p.oid = f.confrelid
      join pg_attribute k on k.attrelid = f.confrelid and k.attnum = f.confkey[1]
      where f.conrelid = c.oid and f.contype = 'f' and f.conkey = array[a.attnum] order by f.conname limit 1) as parent
  from pg_class c
  join pg_namespace n on n.oid = c.relnamespace
  join pg_attribute a on a.attrelid = c.oid and a.attnum > 0 and not a.attisdropped
  where c.relkind in ('r', 'p') and not c.relispartition
    and n.nspname !~ '^(pg_|information_schema$|_?orrery)' and c.relname !~* 'migration|sequelizemeta'
  order by n.nspname, c.relname, a.attnum`;

const TYPES: readonly (readonly [RegExp, Fields])[] = [
  [/\[\]$/, { type: 'array', items: {} }],
  [/^(small|big)?int(eger)?$/, { type: 'integer' }],
  [/^(numeric|real|double|money)/, { type: 'number' }],
  [/^boolean/, { type: 'boolean' }],
  [/^json/, { type: 'object' }],
  [/^uuid/, { type: 'string', format: 'uuid' }],
  [/^timestamp/, { type: 'string', format: 'date-time' }],
  [/^date/, { type: 'string', format: 'date' }],
  [/^time/, { type: 'string', format: 'time' }],
];

/** Returns the values of a constraint such as `check (status in ('new', 'paid'))`, as PostgreSQL prints it. */
function valuesAllowedBy(check: string): string[] {
  const list = /= ANY \(+ARRAY\[(.*?)\]/.exec(check)?.[1] ?? '';
  return [...list.matchAll(/'((?:[^']|'')*)'/g)].map(([, value = '']) => value.replaceAll("''", "'"));
}

function columnOf(row: Fields): Column {
  const allowed = [...asList(row.labels), ...valuesAllowedBy(asText(row.check))];
  const maxLength = asNumber(row.length);
  const [table, column] = asList(row.parent).map(asText);
  return {
    name: asText(row.name),
    schema: {
      ...(TYPES.find(([pattern]) => pattern.test(asText(row.type)))?.[1] ?? { type: 'string' }),
      ...(allowed.length > 0 && { enum: allowed }),
      ...(maxLength !== undefined && { maxLength }),
    },
    isRequired: row.required === true,
    isPrimary: row.primary === true,
    isUnique: typeof row.primary === 'boolean',
    check: asText(row.check),
    parent: table === undefined || column === undefined ? undefined : { table, column },
  };
}

function seedQuery(relation: string, columns: readonly Column[]): string {
  const keys = columns.filter(({ name, isUnique }) => isUnique && !SECRET_COLUMN.test(name));
  const list = keys.map(({ name }) => quoteIdentifier(name)).join(', ');
  return `(select json_agg(t) from (select ${list} from ${relation} limit ${SEEDS_PER_TABLE}) t)`;
}

function valuesIn(database: ReadableDatabase, relation: string, column: string, equalTo?: string): unknown[] {
  if (SECRET_COLUMN.test(column)) return [];
  const name = quoteIdentifier(column);
  const condition = equalTo === undefined ? 'is not null' : `= ${quoteLiteral(equalTo)}`;
  const sql = `select distinct to_jsonb(${name}) as value from ${relation} where ${name}::text ${condition}`;
  return (database.query(`${sql} order by 1 limit ${SEEDS_PER_TABLE}`) ?? []).map(({ value }) => value);
}

export function tablesOf(database: ReadableDatabase): Table[] {
  const relations = Map.groupBy(database.query(COLUMNS) ?? [], (row) => asText(row.relation));
  const tables = [...relations].map(([relation, rows]) => ({
    relation,
    name: asText(rows[0]?.table),
    columns: rows.map(columnOf),
  }));
  if (tables.length === 0) return [];
  const queries = tables.map(({ relation, columns }) => seedQuery(relation, columns));
  const [row] = database.query(`select to_json(array[${queries.join(', ')}]) as seeds`) ?? [];
  return tables.map(({ name, relation, columns }, at) => ({
    name,
    columns,
    seeds: asList(asList(row?.seeds)[at]).filter(isRecord),
    valuesOf: (column, equalTo) => valuesIn(database, relation, column, equalTo),
  }));
}
