/** Formats the tables and paragraphs of experiments. A column is as wide as its widest cell. */
import { wrap } from '../base/wrap.ts';
import { DEFAULT_WIDTH, MIN_TEXT_WIDTH } from '../summary/widths.ts';

/** The first `left` columns are left-aligned and the rest are right-aligned. */
export function textTable(header: readonly string[], rows: readonly (readonly string[])[], left: number): string {
  const all = [header, ...rows];
  const widths = header.map((_, i) => Math.max(...all.map((row) => [...(row[i] ?? '')].length)));
  const line = (row: readonly string[]): string =>
    row
      .map((cell, i) => {
        const pad = ' '.repeat((widths[i] ?? 0) - [...cell].length);
        return i < left ? cell + pad : pad + cell;
      })
      .join('  ')
      .trimEnd();
  return all.map(line).join('\n');
}

/** Like `textTable`, but wraps the longest cells until the table fits the default width. */
export function wrappedTable(header: readonly string[], rows: readonly (readonly string[])[], left: number): string {
  for (let limit = DEFAULT_WIDTH; ; limit--) {
    const lines = rows.flatMap((row) => {
      const cells = row.map((cell, i) => (i === 0 ? [cell] : wrap(cell, limit)));
      const height = Math.max(...cells.map(({ length }) => length));
      return Array.from({ length: height }, (_, i) => cells.map((cell) => cell[i] ?? ''));
    });
    const table = textTable(header, lines, left);
    if (limit === MIN_TEXT_WIDTH || table.split('\n').every(({ length }) => length <= DEFAULT_WIDTH)) return table;
  }
}

export const paragraph = (text: string): string => wrap(text, DEFAULT_WIDTH).join('\n');
