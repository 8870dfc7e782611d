/**
 * A table for online schema changes: columns can be added, dropped and backfilled while applications use it. As in SQL,
 * using a missing column is an error. Acknowledged changes survive crashes.
 */
import { checkOptions, ConfigError, defineModel, reject, wholeNumber } from '../../sim/internal.ts';
import type { Actor, Context, OptionFields } from '../../sim/index.ts';
import { Journal } from '../storage/journal.ts';

export interface ColumnTableOptions {
  /** The names of the initial columns, at least one. */
  readonly columns: readonly string[];
}

const OPTIONS: OptionFields<ColumnTableOptions> = { columns: 'a list of columns' };

type Row = Record<string, string | number | undefined>;

export interface ColumnTableProtocol {
  /** Reads one cell, which is null if it is empty. Rejected with `no-such-column` if the column does not exist. */
  select(request: { readonly key: string; readonly column: string }): { readonly value: string | number | null };
  /** Writes all the given columns atomically. Rejected with `no-such-column` if one does not exist. */
  upsert(request: { readonly key: string; readonly values: Readonly<Record<string, string | number>> }): void;
  addColumn(request: { readonly column: string }): void;
  dropColumn(request: { readonly column: string }): void;
  /** Backfills a column from another in up to `rows` rows where they differ. Returns the number of rows left. */
  copyColumn(request: { readonly from: string; readonly to: string; readonly rows: number }): { readonly left: number };
}

export interface ColumnTableState {
  columns: string[];
  rows: Map<string, Row>;
  broken: boolean;
}

type Change =
  | { readonly kind: 'write'; readonly rows: readonly (readonly [string, Row])[] }
  | { readonly kind: 'add' | 'drop'; readonly column: string };

/**
 * Creates a durable table whose columns can be added, backfilled and dropped online, for testing schema migrations.
 * @throws ConfigError if an option is invalid.
 */
export function columnTable(options: ColumnTableOptions): Actor<ColumnTableState, ColumnTableProtocol> {
  checkOptions(options, OPTIONS, 'columnTable');
  const { columns } = options;
  if (columns.length === 0 || new Set(columns).size < columns.length)
    throw new ConfigError('columnTable.columns', columns, 'at least one column, without duplicates');
  const empty = (): ColumnTableState => ({ columns: [...columns], rows: new Map(), broken: false });
  const journal = new Journal<ColumnTableState, Change>('changes', empty, apply);
  const known = (state: ColumnTableState, column: string): void => {
    if (!state.columns.includes(column)) throw reject('no-such-column', `there is no column ${column}`);
  };
  // Include rows where the new column is already set, because an older version may have written only the old column
  // since.
  const differing = ({ rows }: ColumnTableState, from: string, to: string) =>
    [...rows].filter(([, row]) => row[from] !== undefined && row[to] !== row[from]);
  return defineModel<ColumnTableState, ColumnTableProtocol>({
    role: 'table',
    init: empty,
    recover: journal.recover,
    flows: {
      *select({ key, column }, ctx: Context<ColumnTableState>) {
        yield* journal.sync(ctx);
        known(ctx.state, column);
        return { value: ctx.state.rows.get(key)?.[column] ?? null };
      },
      upsert: ({ key, values }, ctx) =>
        journal.perform(ctx, (state) => {
          for (const column of Object.keys(values)) known(state, column);
          return { kind: 'write', rows: [[key, values]] };
        }),
      addColumn: ({ column }, ctx) =>
        journal.perform(ctx, (state) => (state.columns.includes(column) ? undefined : { kind: 'add', column })),
      dropColumn: ({ column }, ctx) =>
        journal.perform(ctx, (state) => (state.columns.includes(column) ? { kind: 'drop', column } : undefined)),
      *copyColumn({ from, to, rows }, ctx) {
        const most = wholeNumber(rows, 'copyColumn.rows');
        yield* journal.perform(ctx, (state) => {
          for (const column of [from, to]) known(state, column);
          const some = differing(state, from, to).slice(0, most);
          return { kind: 'write', rows: some.map(([key, row]) => [key, { [to]: row[from] }]) };
        });
        return { left: differing(ctx.state, from, to).length };
      },
    },
  });
}

function apply(state: ColumnTableState, change: Change): void {
  if (change.kind === 'write') {
    for (const [key, values] of change.rows) state.rows.set(key, { ...state.rows.get(key), ...values });
  } else if (change.kind === 'add') state.columns.push(change.column);
  else {
    state.columns = state.columns.filter((column) => column !== change.column);
    for (const row of state.rows.values()) delete row[change.column];
  }
}
