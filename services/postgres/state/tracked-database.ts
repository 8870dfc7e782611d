/** Follows the changes of one database, and undoes them. */
import { UnrestorableState } from '../../../programs/clients/load/service-state.ts';
import { DEFINITIONS, SEARCH_PATH, TABLES, UNWATCHED, type Table } from './catalog.ts';
import { compactionSql, orderSql, reorderSql, undoSql } from './restore-sql.ts';
import { copiesOf, countRow, sumOf, widened, type RowCounts } from './row-changes.ts';
import { seedsAmong } from './seed-rows.ts';
import {
  DDL_ENTRY,
  INSTALL,
  LOSS_ENTRY,
  MAX_MEGABYTES,
  MAX_ROWS,
  SEED_MARK,
  SHRINK_LOG,
  TAKE_ENTRIES,
  UNWATCHED_TABLES,
} from './undo-log.ts';

/**
 * Runs statements in one transaction, and returns the rows of all of them.
 * @throws UnrestorableState
 */
export type Run = (sql: string) => (string | null)[][];

/** Autovacuum is off, so a table or the log is compacted when it has at least this many dead rows. */
const MAX_DEAD_ROWS = 1_000;
const BYTES_PER_ROW = 100;
/** Rows that are written in order can still land in the free space of an earlier page. */
const REORDER_ATTEMPTS = 3;

const TOO_LARGE = `more than ${MAX_ROWS} rows or ${MAX_MEGABYTES} MB have changed`;

/** A table comes and goes with its sequences, so reports name the table. */
const isSequence = (object: string): boolean => object.startsWith('the sequence');

/** A saved state. */
interface Level {
  /** The changes between this state and the next one, or the present. */
  counts: RowCounts;
  /** The results of `orderSql`. A table that is new or has new columns gets its order at the next restore. */
  readonly orders: Map<Table, string | null>;
}

export class TrackedDatabase {
  readonly tables: Map<string, Table> = new Map();
  /** Describes the additions to the schema. They become part of all saved states. */
  readonly additions: string[] = [];
  /** The reason for which the log no longer describes the changes. */
  loss: string | undefined;
  readonly #run: Run;
  #searchPath = '';
  #definitions: ReadonlyMap<string, string>;
  readonly #unwatched: readonly (string | null)[];
  readonly #levels: Level[] = [];
  readonly #deadRows = new Map<Table, number>();
  /** The tables whose rows may have moved since the last save or restore, even if their values are the same. */
  readonly #moved = new Set<Table>();
  #deadEntries = 0;

  constructor(run: Run) {
    this.#run = run;
    run(INSTALL);
    this.#readTables();
    this.#definitions = this.#readDefinitions();
    this.#unwatched = run(UNWATCHED.sql)[0] ?? [];
  }

  /** Reads the log. Call it before each of the other methods. */
  update(): void {
    if (this.loss !== undefined) return;
    const [unwatched = [], ...entries] = this.#run(`${UNWATCHED.sql};${TAKE_ENTRIES}`);
    const hasDdl = entries.some(([relation]) => relation === DDL_ENTRY);
    if (hasDdl) this.#checkDefinitions();
    const seeds = seedsAmong(entries);
    const seeded = new Set<string>();
    const counts = this.#levels.at(-1)?.counts ?? (new Map() as RowCounts);
    for (const entry of entries) {
      const [relation, removed, added] = entry;
      if (relation === null) this.loss ??= TOO_LARGE;
      else if (relation === LOSS_ENTRY) this.loss ??= removed as string;
      const table = this.tables.get(relation as string);
      if (table === undefined) continue;
      if (seeds.has(entry)) seeded.add(table.name);
      else if (typeof added === 'string') countRow(counts, table, hasDdl ? widened(table, added) : added, 1);
      if (typeof removed === 'string' && removed !== SEED_MARK) {
        countRow(counts, table, hasDdl ? widened(table, removed) : removed, -1);
        this.#moved.add(table);
      }
      this.#addDeadRows(table, 1);
    }
    for (const name of seeded) this.additions.push(`the first rows of ${name} count as initial data (rule seed-rows)`);
    if ([...counts.values()].reduce((sum, { size }) => sum + size, 0) > 2 * MAX_ROWS) this.loss ??= TOO_LARGE;
    const changed = UNWATCHED.objects.find((_, i) => unwatched[i] !== this.#unwatched[i]);
    if (changed !== undefined) this.loss ??= `${changed} has changed`;
    // Transactions that roll back also leave dead entries, whose number is unknown.
    this.#deadEntries += entries.length + 1;
    if (this.#deadEntries >= MAX_DEAD_ROWS && this.#attempt(SHRINK_LOG) !== undefined) this.#deadEntries = 0;
  }

  /** Adds a level. The first one has the number 0. */
  save(): void {
    const last = this.#levels.at(-1);
    const orders = new Map(last?.orders);
    for (const table of [...(last?.counts.keys() ?? []), ...this.#moved]) orders.delete(table);
    this.#completeOrders(orders);
    this.#levels.push({ counts: new Map(), orders });
    this.#moved.clear();
  }

  /** Removes the levels from a number on. Their changes remain. */
  forget(level: number): void {
    const kept = this.#levels[level - 1];
    if (kept !== undefined) kept.counts = this.changesSince(level - 1);
    this.#levels.splice(level);
  }

  changesSince(level: number): RowCounts {
    return sumOf(this.#levels.slice(level).map(({ counts }) => counts));
  }

  /** Returns to a level, and removes the later ones. */
  restore(level: number): void {
    const saved = this.#levels[level] as Level;
    const counts = this.changesSince(level);
    if (counts.size > 0) this.#run(undoSql(counts, this.#searchPath));
    saved.counts = new Map();
    for (const [table, rows] of counts) if (copiesOf(rows, -1).length > 0) this.#moved.add(table);
    for (const { orders } of this.#levels.splice(level + 1))
      for (const [table, order] of orders)
        if (!counts.has(table) && order !== saved.orders.get(table)) this.#moved.add(table);
    for (const table of this.#moved) this.#reorder(table, saved.orders.get(table) ?? null);
    this.#moved.clear();
    this.#completeOrders(saved.orders);
    for (const [table, dead] of this.#deadRows)
      if (dead >= Math.max(MAX_DEAD_ROWS, table.bytes / BYTES_PER_ROW)) this.#compact(table);
  }

  #completeOrders(orders: Level['orders']): void {
    const tables = [...this.tables.values()].filter((table) => !orders.has(table));
    const read = tables.length === 0 ? [] : this.#run(tables.map(orderSql).join(';'));
    tables.forEach((table, i) => orders.set(table, read[i]?.[0] ?? null));
  }

  /** A known table keeps its object, which is a key in the levels. */
  #readTables(): void {
    for (const [json] of this.#run(TABLES)) {
      const table = JSON.parse(json as string) as Table;
      const known = this.tables.get(table.oid) ?? table;
      const isWider = known.columns.length < table.columns.length;
      this.tables.set(table.oid, Object.assign(known, table));
      if (isWider) this.#widen(known);
    }
    this.#searchPath = this.#run(SEARCH_PATH)[0]?.[0] as string;
  }

  #widen(table: Table): void {
    for (const { counts, orders } of this.#levels) {
      const rows = counts.get(table) ?? [];
      counts.delete(table);
      orders.delete(table);
      for (const [text, copies] of rows) countRow(counts, table, widened(table, text), copies);
    }
  }

  #readDefinitions(): Map<string, string> {
    return new Map(this.#run(DEFINITIONS) as [string, string][]);
  }

  #checkDefinitions(): void {
    const before = this.#definitions;
    // The entry is gone, so a query that fails must not leave the change unnoticed.
    this.loss = 'DDL has run';
    const now = this.#readDefinitions();
    const lost = [...before].filter(([object, parts]) =>
      parts.split(',').some((part) => !now.get(object)?.includes(part)),
    );
    const [object] = lost.find(([one]) => !isSequence(one)) ?? lost[0] ?? [];
    if (object !== undefined) {
      this.loss = now.has(object) ? `${object} has changed` : `${object} was dropped`;
      return;
    }
    const extended = [...now.keys()].filter((one) => before.get(one) !== now.get(one) && !isSequence(one));
    if (extended.length > 0) this.#readTables();
    this.additions.push(...extended.map((one) => `${one} was ${before.has(one) ? 'extended' : 'created'}`));
    this.#definitions = now;
    const [unwatched] = this.#run(UNWATCHED_TABLES).flat();
    this.loss = unwatched ? `the triggers of the table ${unwatched} have changed` : undefined;
  }

  #reorder(table: Table, order: string | null): void {
    if (order === null || !order.includes(',')) return;
    for (let attempt = 0; attempt < REORDER_ATTEMPTS; attempt++) {
      const rows = this.#attempt(reorderSql(table, order, this.#searchPath));
      this.#addDeadRows(table, order.split(',').length);
      if (rows === undefined || rows[0]?.[0] === order) return;
      if (attempt > 0) this.#compact(table);
    }
  }

  #compact(table: Table): void {
    for (const sql of compactionSql(table, this.#searchPath)) this.#attempt(sql);
    this.#deadRows.delete(table);
  }

  #addDeadRows(table: Table, count: number): void {
    this.#deadRows.set(table, (this.#deadRows.get(table) ?? 0) + count);
  }

  /** Runs statements that the data does not depend on. An open transaction can prevent them. */
  #attempt(sql: string): ReturnType<Run> | undefined {
    try {
      return this.#run(sql);
    } catch (error) {
      if (error instanceof UnrestorableState) return undefined;
      throw error;
    }
  }
}
