/** The rows that a step of a sequence writes to the simulation's database before its request. */
import { isRecord } from './objects.ts';

/** The values of columns. A `PreparedRow` with `column` stands for that value of another row. */
export type Cells = Readonly<Record<string, unknown>>;

/** A row that must exist. Preparing it again changes nothing. */
export interface PreparedRow {
  readonly table: string;
  /** Selects the row. If several match, the first one counts. */
  readonly where: Cells;
  readonly set?: Cells;
  /** The further values with which the row is inserted if none matches. Without it, nothing is inserted. */
  readonly insert?: Cells;
  /** Whether the step's user logs in again after a change, because a token or a session may hold the old rights. */
  readonly login?: boolean;
  readonly column?: string;
}

export const isReference = (value: unknown): value is PreparedRow & { readonly column: string } =>
  isRecord(value) &&
  typeof value['table'] === 'string' &&
  typeof value['column'] === 'string' &&
  isRecord(value['where']);

function cellsText(cells: Cells): string {
  const valueText = (value: unknown): string => {
    if (isReference(value)) return `(${value.table} with ${cellsText(value.where) || 'any values'})`;
    return typeof value === 'string'
      ? value.replace(/\{\{(?:new\.)?(.*?)(?:\|.*?)?\}\}/g, '<$1>')
      : JSON.stringify(value);
  };
  return Object.entries(cells)
    .map(([name, value]) => `${name} = ${valueText(value)}`)
    .join(', ');
}

function rowTexts({ table, where, set, insert }: PreparedRow): string[] {
  const parents = Object.values({ ...where, ...set, ...insert })
    .filter(isReference)
    .flatMap(rowTexts);
  if (insert !== undefined)
    return [...parents, `inserted into ${table}: ${cellsText({ ...where, ...set, ...insert })}`];
  return set === undefined ? parents : [...parents, `set ${cellsText(set)} in ${table} where ${cellsText(where)}`];
}

const isRow = (value: unknown): value is PreparedRow => isRecord(value) && isReference({ ...value, column: '' });

function textsIn(data: unknown): string[] {
  if (typeof data !== 'object' || data === null) return [];
  const user = 'user' in data && typeof data.user === 'string' ? `, for the user ${data.user}` : '';
  return Object.entries(data).flatMap(([name, value]: [string, unknown]) => {
    if ((name === 'rows' || name === 'loginRows') && Array.isArray(value))
      return value
        .filter(isRow)
        .flatMap((row) => rowTexts(row).map((text) => (row.login === true ? text + user : text)));
    return name === 'body' ? [] : textsIn(value);
  });
}

/** Describes the rows that the sequences or the experiment of a result or a repro prepare. */
export function preparedRowTexts(run: { readonly sequences?: unknown; readonly experiment?: unknown } = {}): string[] {
  return [...new Set(textsIn([run.sequences, run.experiment]))];
}
