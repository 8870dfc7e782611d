/** Formats a text table in which each column is as wide as its widest cell. */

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
