/** Builds a row that satisfies a lookup and the schema. Its foreign keys refer to existing rows where possible. */
import type { Cells, PreparedRow } from '../../../sim/base/prepared-row.ts';
import { snakeCase } from '../../../sim/base/text.ts';
import type { Column, Table } from '../openapi/catalogue.ts';
import type { Keys } from '../openapi/keys.ts';
import { normalise, referredKind } from '../openapi/names.ts';
import type { Entity, Pool } from '../openapi/pool.ts';
import type { Binding } from '../openapi/references.ts';
import { asList, asNumber } from '../openapi/schema.ts';
import type { Lookup } from './lookups.ts';
import type { RowStore } from './row-store.ts';

/** The row of a user's account. */
export interface AccountRow {
  readonly table: Table;
  /** Selects it by the user's address or name. */
  readonly where: Cells;
  readonly cells: Cells;
}

export interface RowContext {
  readonly store: RowStore;
  readonly keys: Keys;
  readonly pool: Pool;
  readonly account: AccountRow | undefined;
  /** The resources that the request refers to. */
  readonly used: readonly Entity[];
  /** In milliseconds since 1970. */
  readonly date: number;
  /** Returns a new value with the shape of a sample. */
  readonly generate: (sample: string) => string;
}

const MAX_DEPTH = 4;
const DAY_MS = 86_400_000;
/** Small enough for a rating, and large enough for a stock. */
const AMOUNT = 5;
/** A generated key is far above those that a sequence will reach. */
const SAMPLES = { key: '700000', uuid: '1b9e3c1a-5d2f-4c7e-9a10-3f6b8d2e4c51', word: 'mnopqrstuv' };

/** Returns the target of a foreign key. Without a constraint, a name such as `team_id` shows it. */
export function targetOf({ name, parent }: Column, keys: Keys): { table: Table; column: string } | undefined {
  const table = parent ? keys.tables.find((one) => one.name === parent.table) : keys.tableOf(referredKind(name) || '-');
  const column = parent?.column ?? table?.columns.find(({ isPrimary }) => isPrimary)?.name;
  return table === undefined || column === undefined ? undefined : { table, column };
}

export const keyOf = ({ fields }: Entity, column: string): unknown => fields.get(normalise(column)) ?? fields.get('id');

export class RowBuilder {
  /** The resources that its rows refer to. */
  readonly bindings: Binding[] = [];
  /** The values that it has generated. */
  readonly samples: string[] = [];
  refersToUser = false;
  private readonly context: RowContext;

  constructor(context: RowContext) {
    this.context = context;
  }

  /** Returns the conditions of a lookup, with references in place of the keys of the user and of known resources. */
  conditionsOf({ table, conditions }: Pick<Lookup, 'table' | 'conditions'>): Cells {
    const columns = table.columns.filter(({ name }) => Object.hasOwn(conditions, name));
    return Object.fromEntries(columns.map((one) => [one.name, this.conditionOn(one, conditions[one.name] as string)]));
  }

  /** Returns a row with generated values in its primary key and in `columns`, by which requests can refer to it. */
  resource(table: Table, columns: readonly string[], given: Cells): PreparedRow {
    const keys = table.columns.filter(
      ({ name, isPrimary, parent }) => !parent && (isPrimary || columns.includes(name)),
    );
    const where = Object.fromEntries(keys.map((one) => [one.name, this.valueFor({ ...one, isUnique: true }, 0)]));
    return { table: table.name, where, insert: { ...given, ...this.row(table, { ...given, ...where }).insert } };
  }

  /** Returns a row with these values, and with others for the columns that need one. */
  row(table: Table, where: Cells, depth = 0): PreparedRow {
    const cells = table.columns.flatMap((column, at) => {
      if (Object.hasOwn(where, column.name)) return [];
      const parent = this.parentFor(table, column, depth);
      const value = parent ?? (column.isRequired ? this.valueFor(column, at) : undefined);
      return value === undefined ? [] : [[column.name, value] as const];
    });
    return { table: table.name, where, insert: Object.fromEntries(cells) };
  }

  private conditionOn(column: Column, value: string): unknown {
    const { keys, account, pool, used } = this.context;
    const target = targetOf(column, keys);
    if (target === undefined) return value;
    if (target.table === account?.table && String(account.cells[target.column]) === value)
      return this.user(target.column);
    const known = [...keys.rowsOf(target.table, pool), ...used];
    const entity = known.find((one) => String(keyOf(one, target.column)) === value);
    return entity === undefined ? value : this.bind(column, entity, target.column);
  }

  /** Many ORMs leave foreign keys optional, so the owner and the request's own resources are set even then. */
  private parentFor(own: Table, column: Column, depth: number): unknown {
    const { keys, account, pool, used, store } = this.context;
    const target = targetOf(column, keys);
    if (target === undefined || target.table === own || depth > MAX_DEPTH) return undefined;
    const { table } = target;
    const isFirst = column === own.columns.find((one) => targetOf(one, keys)?.table === table);
    if (table === account?.table && isFirst) return this.user(target.column);
    const known = table === account?.table ? [] : keys.rowsOf(table, pool);
    const exists = (one: Entity): boolean =>
      store.select(table.name, { [target.column]: keyOf(one, target.column) }).length > 0;
    const entity =
      used.find((one) => keys.tableOf(one.kind) === table || known.includes(one)) ??
      known.findLast((one) => one.origin === 'created' && column.isRequired && exists(one));
    if (entity !== undefined && isFirst) return this.bind(column, entity, target.column);
    if (!column.isRequired) return undefined;
    if (table.seeds.length > 0 && !column.isUnique) return { table: table.name, where: {}, column: target.column };
    const { insert = {} } = this.row(table, {}, depth + 1);
    // The row is selected by all its values, so that the rows of different users get different parents.
    return { table: table.name, where: insert, insert: {}, column: target.column };
  }

  private user(column: string): PreparedRow {
    const { table, where } = this.context.account as AccountRow;
    this.refersToUser = true;
    return { table: table.name, where, column };
  }

  private bind({ name }: Column, entity: Entity, column: string): unknown {
    const value = keyOf(entity, column);
    this.bindings.push({ name, value, entity });
    return value;
  }

  /** Times are in the future and rise with the column's `position`, so that nothing has expired and periods are valid. */
  private valueFor({ name, schema, isUnique }: Column, position: number): unknown {
    const { type, format, enum: allowed, maxLength } = schema;
    const time = new Date(this.context.date + (30 + position) * DAY_MS).toISOString();
    if (allowed !== undefined) return asList(allowed)[0];
    if (type === 'integer' || type === 'number') return isUnique ? Number(this.generate(SAMPLES.key)) : AMOUNT;
    if (type !== 'string') return type === 'boolean' ? false : type === 'array' ? [] : {};
    if (format === 'time') return `${Math.min(8 + position, 23)}:00`;
    if (format === 'date' || format === 'date-time') return time.slice(0, 10);
    const length = asNumber(maxLength) ?? Infinity;
    if (format === 'uuid' || (referredKind(name) !== undefined && length >= 36)) return this.generate(SAMPLES.uuid);
    const word = this.generate(SAMPLES.word.slice(0, length));
    return snakeCase(name).endsWith('email') ? `${word}@example.com` : word;
  }

  private generate(sample: string): string {
    const value = this.context.generate(sample);
    this.samples.push(value);
    return value;
  }
}
