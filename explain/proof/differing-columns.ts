/** Reduces the lists of an SQL statement, and the rows of its result, to the columns that differ in a finding. */
import type { DifferingCell } from '../../sim/world/clients/experiment.ts';

type Span = readonly [start: number, end: number];

const ASSIGNMENTS = /^update .*? set (.*?)(?: from | where | returning |;?$)/di;
const INSERTED = /^insert into \S+ ?\((_+)\) values ?\((_+)\)(?!,)/di;
const RETURNED = /^(?:select (?:distinct )?(.*?) from |.* returning (.*?);?$)/di;
const ROW = /\((_+)\)/dg;
/** The name of a column, after its table and before an alias or an assigned value. */
const COLUMN = /^(?:"?\w+"?\.)*"?(\w+)"?(?:$|\s*=|\s+as\s)/i;

/** Overwrites quoted text and the contents of brackets with underscores, so that a pattern sees only the top level. */
function topLevel(text: string): string {
  let depth = 0;
  return text
    .replace(/'[^']*'?|"[^"]*"?/g, (quoted) => '_'.repeat(quoted.length))
    .replace(/[^]/g, (character) => {
      if (')]'.includes(character)) depth--;
      const shown = depth > 0 ? '_' : character;
      if ('(['.includes(character)) depth++;
      return shown;
    });
}

const spansOf = (match: RegExpExecArray | null): Span[] =>
  (match?.indices ?? []).slice(1).flatMap((span) => (span === undefined ? [] : [span]));

function itemsIn(text: string, span: Span): string[] {
  const list = text.slice(...span);
  return [...topLevel(list).matchAll(/[^,]+/g)].map(({ 0: item, index }) =>
    list.slice(index, index + item.length).trim(),
  );
}

const columnOf = (item: string): string => COLUMN.exec(item)?.[1] ?? '';

/** Returns the positions of the items that name a differing column of a table in the statement. */
function differingAmong(items: readonly string[], statement: string, cells: readonly DifferingCell[]): number[] {
  const columns = cells
    .filter(({ table }) => statement.toLowerCase().includes(table.replace(/^.*\./, '').toLowerCase()))
    // The fields of a JSON column follow its name.
    .flatMap(({ column }) => column?.replace(/\..*/, '').toLowerCase() ?? []);
  return [...items.keys()].filter((i) => columns.includes(columnOf(items[i] as string).toLowerCase()));
}

const only = (items: readonly string[], kept: readonly number[]): string =>
  [...kept.map((i) => items[i]), ...(kept.length < items.length ? ['…'] : [])].join(', ');

/** Turns `set a = 1, stock = 2, b = 3` into `set stock = 2, …`, and likewise the two lists of an INSERT. */
export function withDifferingColumns(statement: string, cells: readonly DifferingCell[]): string {
  const top = topLevel(statement);
  const spans = spansOf(ASSIGNMENTS.exec(top) ?? INSERTED.exec(top));
  const lists = spans.map((span) => itemsIn(statement, span));
  const kept = differingAmong(lists[0] ?? [], statement, cells);
  if (kept.length === 0 || lists.some(({ length }) => length !== lists[0]?.length)) return statement;
  return spans.reduceRight(
    (text, [start, end], i) => text.slice(0, start) + only(lists[i] as string[], kept) + text.slice(end),
    statement,
  );
}

/**
 * Turns the result `(7, 'Ada', 400)` into `(balance = 400, …)`. A result has no names, so it returns undefined unless
 * the statement lists its columns.
 */
export function differingValues(
  result: string,
  statement: string,
  cells: readonly DifferingCell[],
): string | undefined {
  const [names = []] = spansOf(RETURNED.exec(topLevel(statement))).map((span) => itemsIn(statement, span));
  const kept = differingAmong(names, statement, cells);
  const rows = [...topLevel(result).matchAll(ROW)].flatMap(spansOf).map((span) => itemsIn(result, span));
  const isMatched = rows.length > 0 && rows.every(({ length }) => length === names.length);
  if (kept.length === 0 || !isMatched || !/^(?:\(|[A-Z]+ [\d ]+: \()/.test(result)) return undefined;
  const named = rows.map((row) => row.map((value, i) => `${columnOf(names[i] as string)} = ${value}`));
  // A result that does not end with a whole row has more of them.
  return [...named.map((row) => `(${only(row, kept)})`), ...(result.endsWith(')') ? [] : ['…'])].join(', ');
}
