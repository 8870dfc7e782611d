/**
 * Formats one CSV line according to RFC 4180. Fields with commas, quotes or line breaks are quoted, and the line ends
 * with CRLF. A string that a spreadsheet would evaluate as a formula is prefixed with an apostrophe. Numbers are
 * unchanged.
 */
export const csvLine = (cells: readonly (string | number)[]): string => `${cells.map(cell).join(',')}\r\n`;

function cell(value: string | number): string {
  const text = typeof value === 'string' && /^[=+\-@\t\r]/u.test(value) ? `'${value}` : String(value);
  return /[",\r\n]/u.test(text) ? `"${text.replaceAll('"', '""')}"` : text;
}
