/** Splits SQL into tokens as PostgreSQL's scanner does with `standard_conforming_strings` on, in linear time. */

export interface Token {
  /** A `word` is a keyword or a plain name, and an `identifier` is a quoted name. A `symbol` is one character. */
  readonly kind: 'word' | 'identifier' | 'string' | 'number' | 'parameter' | 'symbol';
  readonly start: number;
  readonly end: number;
}

const SPACE = /[ \t\n\r\f\v]+|--[^\n\r]*/y;
const QUOTE = /(?:[bBeEnNxX]|[uU]&)?'|(?:[uU]&)?"/y;
const DOLLAR_QUOTE = /\$(?:[A-Za-z_\x80-\uffff][\w\x80-\uffff]*)?\$/y;
const PLAIN: readonly (readonly [Token['kind'], RegExp])[] = [
  ['word', /[A-Za-z_\x80-\uffff][\w$\x80-\uffff]*/y],
  ['number', /0[xXoObB][\da-fA-F_]+|(?:\d[\d_]*(?:\.(?!\.)[\d_]*)?|(?<!\.)\.\d[\d_]*)(?:[eE][-+]?\d+)?/y],
  ['parameter', /\$\d+/y],
];

/** Returns the end of a match at `at`, or `at` if there is none. */
function skip(pattern: RegExp, sql: string, at: number): number {
  pattern.lastIndex = at;
  return pattern.test(sql) ? pattern.lastIndex : at;
}

/** Returns the tokens without white space and comments. An unterminated quote or comment extends to the end. */
export function tokenize(sql: string): Token[] {
  const tokens: Token[] = [];
  for (let at = 0; at < sql.length;) {
    const next = sql.startsWith('/*', at) ? endOfComment(sql, at) : skip(SPACE, sql, at);
    if (next > at) at = next;
    else {
      const token = tokenAt(sql, at);
      tokens.push(token);
      at = token.end;
    }
  }
  return tokens;
}

function tokenAt(sql: string, start: number): Token {
  const opened = skip(QUOTE, sql, start);
  if (opened > start) return { kind: sql[opened - 1] === '"' ? 'identifier' : 'string', start, end: scan(sql, start) };
  const tagged = skip(DOLLAR_QUOTE, sql, start);
  if (tagged > start) {
    const closing = sql.indexOf(sql.slice(start, tagged), tagged);
    return { kind: 'string', start, end: closing < 0 ? sql.length : closing + tagged - start };
  }
  for (const [kind, pattern] of PLAIN) {
    const end = skip(pattern, sql, start);
    if (end > start) return { kind, start, end };
  }
  return { kind: 'symbol', start, end: start + 1 };
}

function endOfComment(sql: string, start: number): number {
  let depth = 0;
  for (let at = start; at < sql.length; at++) {
    const change = sql.startsWith('/*', at) ? 1 : sql.startsWith('*/', at) ? -1 : 0;
    if (change === 0) continue;
    at++;
    if ((depth += change) === 0) return at + 1;
  }
  return sql.length;
}

const ESCAPES: Readonly<Record<string, string>> = { b: '\b', f: '\f', n: '\n', r: '\r', t: '\t' };

/** Returns the end of a string or identifier in quotes, and passes each character of its value to `take`. */
function scan(sql: string, start: number, take?: (character: string, at: number) => void): number {
  let at = skip(QUOTE, sql, start);
  const quote = sql[at - 1];
  const hasEscapes = sql[start] === 'e' || sql[start] === 'E';
  while (at < sql.length) {
    const character = sql.charAt(at);
    const isEscape = hasEscapes && character === '\\';
    if (isEscape || (character === quote && sql[at + 1] === quote)) {
      take?.(ESCAPES[sql.charAt(at + 1)] ?? sql.charAt(at + 1), at);
      at += 2;
    } else if (character !== quote) {
      take?.(character, at);
      at++;
    } else {
      const continued = quote === "'" ? continuation(sql, at + 1) : undefined;
      if (continued === undefined) return at + 1;
      at = continued;
    }
  }
  return sql.length;
}

/** A string continues after white space that contains a line break. Returns the position after the next quote. */
function continuation(sql: string, from: number): number | undefined {
  let at = from;
  for (let next; (next = skip(SPACE, sql, at)) > at;) at = next;
  return sql[at] === "'" && /[\n\r]/.test(sql.slice(from, at)) ? at + 1 : undefined;
}

/**
 * Returns the text of a string token, and a function that maps a position in it to one in `sql`. Numeric escapes are not
 * decoded.
 */
export function contentOf(sql: string, { start, end }: Token): { text: string; positionOf(at: number): number } {
  const tagged = skip(DOLLAR_QUOTE, sql, start);
  if (tagged > start) return { text: sql.slice(tagged, end - (tagged - start)), positionOf: (at) => tagged + at };
  const characters: string[] = [];
  const positions: number[] = [];
  scan(sql, start, (character, at) => (characters.push(character), positions.push(at)));
  return { text: characters.join(''), positionOf: (at) => positions[at] ?? end - 1 };
}
