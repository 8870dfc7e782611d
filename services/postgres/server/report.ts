/** The texts with which reports show queries, results and lock waits. */
import type { LockWait } from '../engine/engine.ts';
import { Cursor, fieldsOf, typeOf } from '../engine/wire.ts';

const MAX_VALUE = 120;
const SHOWN_ROWS = 3;

function valueText(value: Buffer | null, isBinary: boolean, isWhole: boolean): string {
  if (value === null) return 'NULL';
  const max = isWhole ? value.length : isBinary ? MAX_VALUE / 2 : MAX_VALUE;
  const text = isBinary ? `\\x${value.toString('hex', 0, max)}` : value.toString('utf8', 0, max);
  const clipped = value.length > max ? `${text}…` : text;
  return /^-?\d+(\.\d+)?$/.test(clipped) ? clipped : `'${clipped.replaceAll("'", "''")}'`;
}

/** Returns the SQL on one line, followed by the parameters of a Bind message. */
export function queryText(sql: string, bind: Buffer | undefined, isWhole = false): string {
  const line = sql.replace(/\s+/g, ' ').trim();
  if (bind === undefined) return line;
  try {
    const cursor = new Cursor(bind);
    cursor.string();
    cursor.string();
    const formats = cursor.list(() => cursor.uint16());
    const values = cursor
      .values()
      .map((value, i) => `$${i + 1} = ${valueText(value, (formats[i] ?? formats[0]) === 1, isWhole)}`);
    // Reports clip long texts, and the values matter more than the end of the SQL.
    return values.length === 0
      ? line
      : `${!isWhole && line.length > 600 ? `${line.slice(0, 600)}…` : line} [${values.join(', ')}]`;
  } catch {
    return line;
  }
}

/** Collects the messages of a response that a report shows. */
export class Outcome {
  readonly #rows: Buffer[] = [];
  #tag: Buffer | undefined;
  #rowCount = 0;
  #error: Buffer | undefined;

  get isError(): boolean {
    return this.#error !== undefined;
  }

  add(one: Buffer): void {
    const type = typeOf(one);
    if (type === 'E') this.#error = one;
    else if (type === 'C') this.#tag = one;
    else if (type === 'D' && this.#rowCount++ < SHOWN_ROWS) this.#rows.push(one);
  }

  text(isWhole = false): string {
    if (this.#error !== undefined) {
      const { S, C, M } = fieldsOf(this.#error);
      return `${S} ${C}: ${M}`;
    }
    const tag = this.#tag === undefined ? 'OK' : new Cursor(this.#tag).string();
    const isBinary = (value: Buffer | null): boolean => value?.subarray(0, MAX_VALUE).some((byte) => byte < 9) === true;
    const rows = this.#rows.map(
      (row) =>
        `(${new Cursor(row)
          .values()
          .map((value) => valueText(value, isBinary(value), isWhole))
          .join(', ')})`,
    );
    return rows.length === 0 ? tag : `${tag}: ${rows.join(', ')}${this.#rowCount > SHOWN_ROWS ? ', …' : ''}`;
  }
}

export function waitText({ type, lock }: LockWait): string {
  if (type === 'transactionid' || type === 'tuple') return 'a row lock';
  if (type === 'advisory') return 'an advisory lock';
  return type === 'relation' ? `a table lock (${lock.split(' ')[0]})` : lock;
}
