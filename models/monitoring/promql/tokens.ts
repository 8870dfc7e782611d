/** The PromQL tokeniser. */
import { ConfigError } from '../../../sim/index.ts';

export interface Token {
  readonly kind: 'number' | 'duration' | 'name' | 'string' | 'sign' | 'end';
  /** The source text, or the unquoted value of a string literal. */
  readonly text: string;
  /** The offset in the source. */
  readonly at: number;
}

const BLANK = /(?:\s+|#[^\n]*)*/y;
const FORMS = [
  ['duration', /(?:\d+(?:ms|[smhdwy]))+(?![\w.])/y],
  ['number', /(?:0[xX][\da-fA-F]+|(?:\d+\.?\d*|\.\d+)(?:[eE][+-]?\d+)?)(?![\w.])/y],
  ['name', /[a-zA-Z_:][\w:]*/y],
  ['string', /"(?:[^"\\\n]|\\.)*"|'(?:[^'\\\n]|\\.)*'|`[^`]*`/y],
  ['sign', /==|!=|=~|!~|<=|>=|[-+*/%^=<>(){}[\],:@]/y],
] as const;

const ESCAPES: Readonly<Record<string, string>> = { n: '\n', t: '\t', r: '\r', a: '\x07', b: '\b', f: '\f', v: '\v' };
const ESCAPE = /\\(?:x([\da-fA-F]{2})|u([\da-fA-F]{4})|U([\da-fA-F]{8})|([0-7]{3})|(.))/gs;

/** Formats a position for errors, such as `rules.expr:2:7`. */
export function placeIn(source: string, at: number, where: string): string {
  const lines = source.slice(0, at).split('\n');
  return `${where}:${lines.length}:${(lines.at(-1) ?? '').length + 1}`;
}

/**
 * Splits an expression into tokens, the last of which is `end`.
 * @throws ConfigError if the text has an invalid token.
 */
export function tokensOf(source: string, where: string): readonly Token[] {
  const tokens: Token[] = [];
  let at = 0;
  const matched = (form: RegExp): string | undefined => {
    form.lastIndex = at;
    return form.exec(source)?.[0];
  };
  for (;;) {
    at += matched(BLANK)?.length ?? 0;
    if (at === source.length) return [...tokens, { kind: 'end', text: 'the end', at }];
    const refuse = (expected: string): never => {
      throw new ConfigError(placeIn(source, at, where), source.slice(at, at + 20), expected);
    };
    const start = at;
    for (const [kind, form] of FORMS) {
      const text = matched(form);
      if (text === undefined) continue;
      tokens.push({ kind, text: kind === 'string' ? unquoted(text, refuse) : text, at });
      at += text.length;
      break;
    }
    if (at === start) refuse('a PromQL expression');
  }
}

/** Unquotes a string literal by the rules of Go, which PromQL follows. */
function unquoted(quoted: string, refuse: (expected: string) => never): string {
  const text = quoted.slice(1, -1);
  if (quoted.startsWith('`')) return text;
  return text.replaceAll(ESCAPE, (escape, ...parts: (string | undefined)[]) => {
    const [byte, short, long, octal, letter] = parts;
    const code = byte ?? short ?? long;
    if (code !== undefined || octal !== undefined) {
      const point = code === undefined ? Number.parseInt(octal as string, 8) : Number.parseInt(code, 16);
      return point <= 0x10_ffff ? String.fromCodePoint(point) : refuse(`a character instead of ${escape}`);
    }
    if (letter === undefined || letter === '\\' || letter === quoted[0]) return letter ?? '';
    return ESCAPES[letter] ?? refuse(`a string without ${escape}: a backslash is written \\\\`);
  });
}
