/** Reads and prepares rows in the simulation's own databases. Their constraints and triggers apply. */
import { isReference, type Cells, type PreparedRow } from '../../../sim/base/prepared-row.ts';
import { quoteIdentifier, quoteLiteral } from '../../../sim/base/sql-quoting.ts';
import { KeyedRandom, type World } from '../../../sim/internal.ts';
import { databasesIn, type ReadableDatabase } from '../load/databases.ts';

interface Relation {
  readonly database: ReadableDatabase;
  /** Quoted, and with its schema. */
  readonly name: string;
}

const MAX_ROWS = 8;

const RELATIONS = `select jsonb_build_object('table', c.relname, 'name', format('%I.%I', n.nspname, c.relname))
  from pg_class c join pg_namespace n on n.oid = c.relnamespace
  where c.relkind in ('r', 'p') and n.nspname !~ '^(pg_|information_schema$|_?orrery)' order by n.nspname`;

/** PostgreSQL converts each JSON value to the type of its column. */
const recordOf = ({ name }: Relation, cells: Cells): string =>
  `jsonb_populate_record(null::${name}, ${quoteLiteral(JSON.stringify(cells))})`;

const columnsOf = (cells: Cells): string => Object.keys(cells).map(quoteIdentifier).join(', ');

/** Returns a condition on the row `t`. Values are compared as JSON, because some types have no equality. */
function matching(relation: Relation, cells: Cells): string {
  const isEqual = (column: string): string =>
    `to_jsonb(t.${column}) is not distinct from (select to_jsonb(w.${column}) from ${recordOf(relation, cells)} w)`;
  return Object.keys(cells).map(quoteIdentifier).map(isEqual).join(' and ') || 'true';
}

const stores = new WeakMap<World, RowStore>();

export class RowStore {
  /** The number of rows that it has inserted or changed. */
  changes = 0;
  private readonly world: World;
  private readonly random: KeyedRandom;
  private readonly relations = new Map<unknown, Relation>();

  private constructor(world: World) {
    this.world = world;
    this.random = new KeyedRandom(world.seed, 'prepared rows');
  }

  static of(world: World): RowStore {
    if (!stores.has(world)) stores.set(world, new RowStore(world));
    return stores.get(world) as RowStore;
  }

  /** Returns the first few rows that have these values. */
  select(table: string, where: Cells = {}): Cells[] {
    return this.run(
      table,
      (one) => `select to_jsonb(t.*) from ${one.name} t where ${matching(one, where)} limit ${MAX_ROWS}`,
    );
  }

  /** Returns the labels of a column whose type is an array of an enum. */
  itemLabels(table: string, column: string): unknown[] {
    const query = ({ name }: Relation): string => `select to_jsonb(e) from pg_attribute
      join pg_type y on y.oid = atttypid join pg_enum e on enumtypid = y.typelem
      where attrelid = ${quoteLiteral(name)}::regclass and attname = ${quoteLiteral(column)} order by enumsortorder`;
    return this.run(table, query).map((row) => row['enumlabel']);
  }

  /** Returns the row, or undefined if it is missing or the database rejects it. */
  prepare(row: PreparedRow): Cells | undefined {
    const where = this.resolve(row.where);
    const set = where && this.resolve(row.set ?? {});
    if (where === undefined || set === undefined) return undefined;
    const [ready] = this.select(row.table, { ...where, ...set });
    if (ready !== undefined) return ready;
    const updated = row.set && this.update(row.table, where, set);
    const rest = updated === undefined && row.insert ? this.resolve(row.insert) : undefined;
    const changed = updated ?? (rest && this.insert(row.table, { ...rest, ...where, ...set }));
    if (changed !== undefined) this.changes++;
    return changed;
  }

  private update(table: string, where: Cells, set: Cells): Cells | undefined {
    const statement = (one: Relation): string => `update ${one.name} u
      set (${columnsOf(set)}) = (select ${columnsOf(set)} from ${recordOf(one, set)})
      where (tableoid, ctid) = (select tableoid, ctid from ${one.name} t where ${matching(one, where)} limit 1)
      returning to_jsonb(u.*)`;
    return this.run(table, statement)[0];
  }

  private insert(table: string, cells: Cells): Cells | undefined {
    const columns = columnsOf(cells);
    const valuesFor = (one: Relation): string =>
      columns === ''
        ? 'default values'
        : `(${columns}) overriding system value select ${columns} from ${recordOf(one, cells)}`;
    return this.run(table, (one) => `insert into ${one.name} as t ${valuesFor(one)} returning to_jsonb(t.*)`)[0];
  }

  /** Replaces each reference with its value. */
  private resolve(cells: Cells): Cells | undefined {
    const entries = Object.entries(cells).map(
      ([name, value]) => [name, isReference(value) ? this.prepare(value)?.[value.column] : value] as const,
    );
    return entries.some(([, value]) => value === undefined) ? undefined : Object.fromEntries(entries);
  }

  private run(table: string, statement: (relation: Relation) => string): Cells[] {
    if (!this.relations.has(table))
      for (const database of databasesIn(this.world))
        for (const row of database.execute(RELATIONS, 0) ?? [])
          if (!this.relations.has(row['table']))
            this.relations.set(row['table'], { database, name: String(row['name']) });
    const relation = this.relations.get(table);
    return relation?.database.execute(statement(relation), this.random.next()) ?? [];
  }
}
