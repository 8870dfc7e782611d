/** Formats rows as aligned columns. The columns in `left` are left-aligned, and the others right-aligned. */
export function columns(rows: readonly (readonly string[])[], left: ReadonlySet<number>): string {
  const widths: number[] = [];
  for (const row of rows) row.forEach((cell, i) => (widths[i] = Math.max(widths[i] ?? 0, cell.length)));
  const aligned = (cell: string, i: number): string => {
    const width = widths[i] as number;
    return left.has(i) ? cell.padEnd(width) : cell.padStart(width);
  };
  return rows.map((row) => `${row.map(aligned).join('  ').trimEnd()}\n`).join('');
}
