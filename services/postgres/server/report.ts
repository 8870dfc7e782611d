/** The texts with which reports show queries, results and lock waits. */
import { Buffer } from 'node:buffer';
import type { CallParameters } from '../../../programs/os/protocols/decoder.ts';
import { quoteLiteral } from '../../../sim/base/sql-quoting.ts';
import { truncate } from '../../../sim/base/text.ts';
import { decodeBinary } from '../engine/binary-values.ts';
import type { LockWait } from '../engine/engine.ts';
import type { Types } from '../engine/statement-types.ts';
import { Cursor, fieldsOf, typeOf } from '../engine/wire.ts';
import { selectorsOf } from '../sql/selectors.ts';
import { tokenize } from '../virtual/lexer.ts';

const MAX_VALUE = 120;
const MAX_SQL = 600;
const MAX_BOUND_SQL = 1_000;
const LONG_SELECT_LIST = /\b(select) (?:(?! from |select )[^']){200,}(?= from )/gi;
const SHOWN_ROWS = 3;

/** A statement, with its Bind message if it has one. */
export interface Bound {
  readonly sql: string;
  readonly bind?: Buffer;
  readonly types?: Types | undefined;
}

function readBind(bind: Buffer): { formats: number[]; values: (Buffer | null)[]; resultFormats: number[] } {
  const cursor = new Cursor(bind);
  const formats = (): number[] => cursor.list(() => cursor.uint16());
  cursor.string();
  cursor.string();
  return { formats: formats(), values: cursor.values(), resultFormats: formats() };
}

const isBinaryAt = (formats: readonly number[], i: number): boolean => (formats[i] ?? formats[0]) === 1;

/** `type` is given for a value in the binary format. */
function valueText(value: Buffer | null, isBinary: boolean, isWhole: boolean, type?: number): string {
  if (value === null) return 'NULL';
  const decoded = type === undefined ? undefined : decodeBinary(value, type);
  if (decoded !== undefined) return valueText(Buffer.from(decoded), false, isWhole);
  const max = isWhole ? value.length : isBinary ? MAX_VALUE / 2 : MAX_VALUE;
  const text = isBinary ? `\\x${value.toString('hex', 0, max)}` : value.toString('utf8', 0, max);
  const clipped = value.length > max ? `${text}…` : text;
  return /^-?\d+(\.\d+)?$/.test(clipped) ? clipped : quoteLiteral(clipped);
}

/** Returns the parameters as SQL literals. A malformed Bind message has none. */
function literalsOf({ bind, types }: Bound, isWhole: boolean): string[] {
  if (bind === undefined) return [];
  try {
    const { formats, values } = readBind(bind);
    return values.map((value, i) => {
      const isBinary = isBinaryAt(formats, i);
      return valueText(value, isBinary, isWhole, isBinary ? types?.parameters[i] : undefined);
    });
  } catch {
    return [];
  }
}

const lineOf = (sql: string, most: number): string => truncate(sql.replace(/\s+/g, ' ').trim(), most, most);

/** Returns the SQL on one line, followed by the parameters of a Bind message. */
export function queryText(query: Bound, isWhole = false): string {
  const values = literalsOf(query, isWhole).map((literal, i) => `$${i + 1} = ${literal}`);
  if (values.length === 0) return lineOf(query.sql, Infinity);
  // Reports clip long texts, and the values matter more than the end of the SQL.
  return `${lineOf(query.sql, isWhole ? Infinity : MAX_SQL)} [${values.join(', ')}]`;
}

/** Returns the SQL with whole values in place of its parameters. */
export const boundSql = (query: Bound): string =>
  withLiterals(
    query.sql,
    literalsOf(query, true).map((literal) => ` ${literal}`),
  );

/** Declares a statement's parameters for the call log. `name` is the name of its step. */
export function queryParameters(query: Bound, name: string): CallParameters {
  const { sql } = query;
  const literals = literalsOf(query, false);
  // Without the space, a negative value in `n-$1` would start a comment.
  const spaced = literals.map((literal) => ` ${literal}`);
  const selectors = selectorsOf(withLiterals(sql, spaced), name.startsWith('INSERT'));
  if (literals.length === 0) return { selectors };
  const whole = withLiterals(sql, literals, ' ').trim();
  // The columns that an ORM lists would displace the table and the condition.
  const brief = whole.length > MAX_BOUND_SQL ? whole.replace(LONG_SELECT_LIST, '$1 …') : whole;
  const bound = truncate(brief, MAX_BOUND_SQL);
  return { selectors, sql: { prepared: lineOf(sql, MAX_SQL), bound } };
}

/** Replaces the placeholders outside strings and comments. `space` replaces white space, except in the literals. */
function withLiterals(sql: string, literals: readonly string[], space?: string): string {
  const starts = new Set(tokenize(sql).flatMap(({ kind, start }) => (kind === 'parameter' ? start : [])));
  return sql.replace(/\$(\d+)|\s+/g, (match, number: string | undefined, at: number) => {
    if (number === undefined) return space ?? match;
    return starts.has(at) ? (literals[Number(number) - 1] ?? match) : match;
  });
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

  text(query: Bound | undefined, isWhole = false): string {
    if (this.#error !== undefined) {
      const { S, C, M } = fieldsOf(this.#error);
      return `${S} ${C}: ${M}`;
    }
    const tag = this.#tag === undefined ? 'OK' : new Cursor(this.#tag).string();
    const isBinary = (value: Buffer | null): boolean => value?.subarray(0, MAX_VALUE).some((byte) => byte < 9) === true;
    const formats = query?.bind === undefined ? [] : readBind(query.bind).resultFormats;
    const shown = (value: Buffer | null, i: number): string =>
      valueText(value, isBinary(value), isWhole, isBinaryAt(formats, i) ? query?.types?.columns[i] : undefined);
    const rows = this.#rows.map((row) => `(${new Cursor(row).values().map(shown).join(', ')})`);
    return rows.length === 0 ? tag : `${tag}: ${rows.join(', ')}${this.#rowCount > SHOWN_ROWS ? ', …' : ''}`;
  }
}

/** Returns undefined for PostgreSQL's internal waits. */
export function lockText({ type, lock }: LockWait): string | undefined {
  if (type === 'transactionid' || type === 'tuple') return 'a row lock';
  if (type === 'advisory') return 'an advisory lock';
  return type === 'relation' ? `a table lock (${lock.split(' ')[0]})` : undefined;
}
