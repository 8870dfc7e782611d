/**
 * Compares the changes of executions. A column is generated if it differs between repetitions of one execution, as ids,
 * times and tokens do. Of such a column, only the presence of a value counts, and for a time its distance.
 */
import type { Change, Row } from '../clients/load/service-state.ts';
import { textOf } from '../clients/sessions/template.ts';
import type { Execution } from './lab.ts';
import type { ServiceChange } from './stages.ts';
import { Deadlines, distanceInDays, isRecent, isSame, NOW, timeOf, type Dates } from './times.ts';

export type Outcome = Pick<Execution, 'changes' | 'dates'>;

/** A changed cell of an existing row, or a whole row that is new or removed. */
export interface Fact {
  readonly change: ServiceChange;
  readonly column?: string;
  /** The cells as they are compared. */
  readonly cells: ReadonlyMap<string, string>;
}

/** Returns whether to leave out a cell, or without one the whole change. */
export type Omits = (change: ServiceChange, column?: string, value?: string) => boolean;

export interface Difference {
  readonly surplus: readonly Fact[];
  readonly missing: readonly Fact[];
}

export const NOTHING: Outcome = { changes: [], dates: [0, 0] };
export const GENERATED = '(generated)';

const flattened = new WeakMap<Row, ReadonlyMap<string, unknown>>();

/** Returns the values of a row by their paths, such as `payload.orderId`. */
export function cellsOf(row: Row | undefined): ReadonlyMap<string, unknown> {
  if (row === undefined) return new Map();
  const leaves = (value: unknown, path: string): [string, unknown][] =>
    typeof value === 'object' && value !== null
      ? Object.entries(value).flatMap(([key, inner]) => leaves(inner, path === '' ? key : `${path}.${key}`))
      : [[path, value]];
  if (!flattened.has(row)) flattened.set(row, new Map(leaves(row, '')));
  return flattened.get(row) as ReadonlyMap<string, unknown>;
}

/** The items of a list, and the members of a map by id, share one column. */
const columnOf = ({ table }: ServiceChange, path: string): string =>
  `${table}.${path.replace(/(?<=\.)[^.]*\d[^.]*/g, '*')}`;

/** Returns the cells that a change has set. The key of a new item is one of them. */
export function setCells({ kind, key, before, after }: ServiceChange): [string, unknown][] {
  const now = cellsOf(after);
  if (before === undefined) return [...now, ...(kind === 'tables' || !key ? [] : [['key', key] as [string, unknown]])];
  const old = cellsOf(before);
  if (after === undefined) return key === undefined ? [...old] : [];
  const paths = [...new Set([...old.keys(), ...now.keys()])];
  return paths.filter((path) => !isSame(old.get(path), now.get(path))).map((path) => [path, now.get(path) ?? null]);
}

/** Names a table or a column as the settings do. The items of a list, and the members of a map by id, have no names. */
export const dataName = (table: string, column?: string): string =>
  column === undefined ? table : `${table}.${column.replace(/\.[^.]*\d.*/, '')}`;

export const isInTable = (name: string, table: string): boolean => `${name}.`.startsWith(`${table}.`);

export const nameOfFact = ({ change, column }: Fact): string => dataName(change.table, column);

/** Returns the amount by which a change has raised a number, or NaN. A number that is absent counts as 0. */
export function increaseOf({ before, after }: Change, column: string): number {
  const numberIn = (row: Row | undefined): number => Number(textOf(cellsOf(row).get(column) ?? 0) || NaN);
  return numberIn(after) - numberIn(before);
}

export class Comparison {
  /** The tables that get different numbers of changes in repetitions of one execution. They are left out. */
  readonly unstable = new Set<string>();
  private readonly generated = new Set<string>();
  /** The columns whose times have a random distance, as after a backoff with jitter. They are compared in days. */
  private readonly jittered = new Set<string>();
  private readonly deadlines = new Map<string, Deadlines>();
  /** The data that is not compared. */
  ignores: Omits;
  private readonly checked = new Set<ServiceChange['preparedAt']>();

  constructor(ignores: Omits) {
    this.ignores = ignores;
  }

  /** Returns true once for each preparation of the data. Its new ids show only when the references are repeated. */
  needsRepetition({ changes: [change] }: Outcome): boolean {
    const isNewData = !this.checked.has(change?.preparedAt);
    this.checked.add(change?.preparedAt);
    return isNewData;
  }

  /** Learns from two repetitions of one execution. */
  learn(first: Outcome, second: Outcome): void {
    const [a = [], b = []] = [first, second].map(({ changes }) => changes.filter((one) => this.isCompared(one)));
    const counts = [a, b].map((changes) => Map.groupBy(changes, ({ table }) => table));
    for (const { table } of [...a, ...b])
      if (counts[0]?.get(table)?.length !== counts[1]?.get(table)?.length) this.unstable.add(table);
    for (const column of this.differingColumns([first, second], (_change, _path, value) => textOf(value)))
      this.generated.add(column);
    for (const column of this.differingColumns([first, second], this.textOf.bind(this))) this.jittered.add(column);
  }

  isGenerated(change: ServiceChange, path: string): boolean {
    return this.generated.has(columnOf(change, path));
  }

  private isCompared(change: ServiceChange): boolean {
    if (this.ignores(change)) return false;
    return !change.before || !change.after || setCells(change).some(([path]) => !this.ignores(change, path));
  }

  private differingColumns(outcomes: readonly Outcome[], format: Comparison['textOf']): string[] {
    const values = outcomes.map(({ changes, dates }) => {
      const cells = changes.flatMap((change) =>
        setCells(change)
          .filter(([path]) => !this.ignores(change) && !this.ignores(change, path))
          .map(([path, value]) => [columnOf(change, path), format(change, path, value, dates)]),
      );
      return Map.groupBy(cells, ([column = '']) => column);
    });
    return values
      .flatMap((one) => [...one.keys()])
      .filter((column) => new Set(values.map((one) => JSON.stringify(one.get(column)?.sort()))).size > 1);
  }

  factsOf({ changes, dates }: Outcome, omits: Omits = () => false): Fact[] {
    return changes.flatMap((change): Fact[] => {
      if (this.ignores(change) || omits(change) || this.unstable.has(change.table)) return [];
      const cells = setCells(change)
        .map(([path, value]) => [this.pathOf(change, path), this.textOf(change, path, value, dates)] as const)
        .filter(([path, text]) => !this.ignores(change, path, text) && !omits(change, path, text));
      if (change.before === undefined || change.after === undefined) return [{ change, cells: new Map(cells) }];
      return cells.map((cell) => ({ change, column: cell[0], cells: new Map([cell]) }));
    });
  }

  differenceOf(actual: Outcome, expected: Outcome, omits?: Omits): Difference {
    const left = Map.groupBy(this.factsOf(expected, omits), identityOf);
    const surplus = this.factsOf(actual, omits).filter((fact) => left.get(identityOf(fact))?.pop() === undefined);
    return { surplus, missing: [...left.values()].flat() };
  }

  matches(actual: Outcome, allowed: readonly Outcome[], omits?: Omits): boolean {
    return allowed.some((one) => sizeOf(this.differenceOf(actual, one, omits)) === 0);
  }

  /** Returns the allowed outcomes, the most similar first. */
  byDistance<T extends Outcome>(actual: Outcome, allowed: readonly T[], omits?: Omits): T[] {
    const sizes = new Map(allowed.map((one) => [one, sizeOf(this.differenceOf(actual, one, omits))]));
    return allowed.toSorted((a, b) => (sizes.get(a) as number) - (sizes.get(b) as number));
  }

  private pathOf(change: ServiceChange, path: string): string {
    const column = columnOf(change, path);
    const isById = /\.[^.]*\d/.test(path) && !/\.\d\d?(\.|$)/.test(path);
    return isById ? column.slice(change.table.length + 1) : path;
  }

  private textOf(change: ServiceChange, path: string, value: unknown, dates: Dates): string {
    const column = columnOf(change, path);
    const time = timeOf(value, dates[0]) ?? NaN;
    // A time from the preparation must not look different in the first execution and in later ones.
    if (value === null || !this.generated.has(column)) return isRecent(time, dates) ? NOW : textOf(value);
    if (Number.isNaN(time)) return GENERATED;
    if (this.jittered.has(column)) return distanceInDays(time, dates);
    const origins = [timeOf(cellsOf(change.before).get(path), dates[0]) ?? NaN, (change.preparedAt ?? NaN) / 1000];
    const deadlines = this.deadlines.get(column) ?? new Deadlines();
    this.deadlines.set(column, deadlines);
    return deadlines.textOf({ time, dates, origins });
  }
}

const sizeOf = ({ surplus, missing }: Difference): number => surplus.length + missing.length;

export const isNew = ({ change }: Fact): boolean => change.before === undefined;

function identityOf(fact: Fact): string {
  const { table, identity, after } = fact.change;
  return JSON.stringify([table, isNew(fact) ? '+' : identity, after === undefined, [...fact.cells].sort()]);
}
