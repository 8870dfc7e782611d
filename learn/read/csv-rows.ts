/** Splits the lines of a CSV file into cells according to RFC 4180. */
import { ConfigError } from '../../sim/index.ts';
import { grouped } from '../../sim/base/text.ts';
import { MAX_VALUE_LENGTH } from './limits.ts';

const CELL = { ',': cellPattern(','), ';': cellPattern(';'), '\t': cellPattern('\t'), '|': cellPattern('|') };

export type Separator = keyof typeof CELL;
export const SEPARATORS = Object.keys(CELL) as Separator[];

/** Matches the start of a quoted cell, or a whole plain cell. */
function cellPattern(separator: string): RegExp {
  return new RegExp(` *"|[^${separator}]*`, 'y');
}

/** The cells of one row, which continues over several lines while a quote is open. */
export class CsvRow {
  readonly cells: string[] = [];
  private readonly separator: Separator;
  /** The text so far of a quoted cell that is still open. */
  private quoted: string | undefined;

  constructor(separator: Separator) {
    this.separator = separator;
  }

  /** Adds a line, and returns whether the row is complete. */
  add(line: string): boolean {
    const pattern = CELL[this.separator];
    let at = 0;
    while (at <= line.length) {
      let cell = '';
      if (this.quoted !== undefined) {
        let end = line.indexOf('"', at);
        while (end >= 0 && line[end + 1] === '"') end = line.indexOf('"', end + 2);
        this.quoted += end < 0 ? `${line.slice(at)}\n` : line.slice(at, end);
        checkRowLength(this.quoted, 'cell');
        if (end < 0) return false;
        cell = this.quoted.replaceAll('""', '"');
        this.quoted = undefined;
        const next = line.indexOf(this.separator, end);
        at = next < 0 ? line.length : next;
        cell += line.slice(end + 1, at);
      } else {
        pattern.lastIndex = at;
        cell = (pattern.exec(line) as RegExpExecArray)[0];
        at += cell.length;
        if (cell.trimStart() === '"') {
          this.quoted = '';
          continue;
        }
      }
      this.cells.push(cell.trim());
      at++;
    }
    return true;
  }
}

export function checkRowLength(text: string, field: string): void {
  if (text.length <= MAX_VALUE_LENGTH) return;
  throw new ConfigError(field, text.slice(0, 60), `a row of at most ${grouped(MAX_VALUE_LENGTH)} characters`);
}
