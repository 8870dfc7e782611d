/**
 * CSV as RFC 4180 has it: fields with commas, quotes or line breaks are quoted, lines end with CRLF. A text that a spreadsheet would take for a
 * formula begins with an apostrophe, which makes it a text there; numbers stay numbers.
 */
export const csvLine = (cells: readonly (string | number)[]): string => `${cells.map(cell).join(',')}\r\n`;

function cell(value: string | number): string {
  const text = typeof value === 'string' && /^[=+\-@\t\r]/u.test(value) ? `'${value}` : String(value);
  return /[",\r\n]/u.test(text) ? `"${text.replaceAll('"', '""')}"` : text;
}
