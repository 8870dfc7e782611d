/**
 * A line-by-line reader for EDN, Clojure's data notation.
 *
 * It supports numbers, strings, keywords (as strings), nil, booleans, vectors, lists, sets (as lists), maps with
 * keyword or string keys, comments and discarded forms. Tags are dropped and their values kept. Ratios, integers beyond
 * 2^53 and regular expressions become strings, so that distinct values stay distinct. Clojure prints arbitrary objects
 * inside `:error` and `:exception`, so malformed atoms and maps are accepted there.
 */
import { ConfigError } from '../../base/errors.ts';
import { placeOf } from './recorded.ts';

const TOKEN =
  /[\s,]+|;.*|"(?:\\.|[^"\\])*"|#_|#\{|#<[^>]*>+|#"(?:\\.|[^"\\])*"|#[^\s,()[\]{}"]*|[()[\]{}]|\\.[^\s,()[\]{}";]*|[^\s,()[\]{}";]+/y;

const CLOSES: Readonly<Record<string, string>> = { '[': ']', '(': ')', '{': '}', '#{': '}' };

/** The maximum nesting depth of values, and the maximum length of a string. */
const DEEPEST = 64;
const LONGEST_TEXT = 1_000_000;

/** The fields of an event whose structure never affects a verdict. */
const DIAGNOSTICS: readonly unknown[] = ['error', 'exception'];

interface Frame {
  readonly opened: string;
  readonly line: number;
  readonly items: unknown[];
  /** The number of values that remain to be discarded (#_). */
  discard: number;
  /** Whether the frame is inside one of the DIAGNOSTICS. */
  readonly isLenient: boolean;
}

/**
 * Emits each top-level value as soon as it is complete. If the input is one long vector or list, it emits each item.
 */
export class EdnReader {
  private readonly name: string;
  private readonly found: (value: unknown, line: number) => void;
  private readonly frames: Frame[] = [];
  private number = 0;
  /** A string that continues on the next line. `began` is the line on which it started. */
  private unfinished = '';
  private began = 0;
  private discard = 0;

  constructor(name: string, found: (value: unknown, line: number) => void) {
    this.name = name;
    this.found = found;
  }

  line(text: string): void {
    this.number++;
    let rest = text;
    if (this.unfinished !== '') rest = `${this.unfinished}\n${text}`;
    else this.began = this.number;
    this.unfinished = '';
    TOKEN.lastIndex = 0;
    while (TOKEN.lastIndex < rest.length) {
      const at = TOKEN.lastIndex;
      const token = TOKEN.exec(rest)?.[0];
      if (token === undefined) {
        this.unfinished = rest.slice(at);
        if (this.unfinished.length > LONGEST_TEXT) throw this.error(this.began, '"', 'a closing "');
        return;
      }
      this.token(token);
      this.began = this.number;
    }
  }

  end(): void {
    if (this.unfinished !== '') throw this.error(this.began, this.unfinished, 'a closing " before the end');
    const frame = this.frames[0];
    if (frame !== undefined)
      throw this.error(frame.line, frame.opened, `a closing ${CLOSES[frame.opened]} before the end`);
    if (this.discard > 0) throw this.error(this.number, '#_', 'a value after it');
  }

  private token(token: string): void {
    const first = token[0] as string;
    if (first === ';' || first === ',' || first.trim() === '') return;
    if (token === '#_') {
      const frame = this.frames.at(-1);
      if (frame === undefined) this.discard++;
      else frame.discard++;
    } else if (Object.hasOwn(CLOSES, token)) {
      const isLenient = this.isLenient();
      if (this.frames.length === DEEPEST && !isLenient)
        throw this.error(this.number, token, `at most ${DEEPEST} levels`);
      this.frames.push({ opened: token, line: this.began, items: [], discard: 0, isLenient });
    } else if (token === ']' || token === ')' || token === '}') this.close(token);
    else if (token.startsWith('#"')) this.value(token.slice(2, -1), this.began);
    else if (first !== '#') this.value(this.atom(token, first), this.began);
    else if (/^#[#'<]/.test(token)) this.value(token.slice(token[1] === '<' ? 0 : 2), this.began);
  }

  /** Whether the next value is one of the DIAGNOSTICS, or inside one. */
  private isLenient(): boolean {
    const frame = this.frames.at(-1);
    if (frame === undefined) return false;
    const { opened, items, isLenient } = frame;
    return isLenient || (opened === '{' && items.length % 2 === 1 && DIAGNOSTICS.includes(items.at(-1)));
  }

  private close(token: string): void {
    const frame = this.frames.pop();
    if (frame === undefined || CLOSES[frame.opened] !== token) {
      const expected =
        frame === undefined
          ? 'an earlier opening bracket'
          : `${CLOSES[frame.opened]}, for the ${frame.opened} of line ${frame.line}`;
      throw this.error(this.number, token, expected);
    }
    if (frame.discard > 0) throw this.error(this.number, token, 'a value after #_');
    const isStream = this.frames.length === 0 && this.streams(frame);
    if (!isStream) this.value(frame.opened === '{' ? this.map(frame) : frame.items, frame.line);
  }

  private map({ items, line, isLenient }: Frame): unknown {
    if (items.length % 2 === 1 && isLenient) return items;
    if (items.length % 2 === 1) throw this.error(line, '{', 'a value for every key');
    const entries: [string, unknown][] = [];
    for (let i = 0; i < items.length; i += 2) entries.push([String(items[i]), items[i + 1]]);
    return Object.fromEntries(entries);
  }

  private atom(token: string, first: string): unknown {
    if (first === '"') return this.text(token);
    if (first === ':') return token.slice(1);
    if (first === '\\') return token.slice(1);
    if (token === 'nil') return null;
    if (token === 'true' || token === 'false') return token === 'true';
    if (!/^[-+]?\d/.test(token)) return token;
    if (/^[-+]?\d+\/\d+$/.test(token)) return token;
    const digits = token.replace(/[MN]$/, '');
    const number = Number(digits);
    if (Number.isNaN(number) && this.isLenient()) return token;
    if (Number.isNaN(number)) throw this.error(this.number, token, 'a number');
    return Number.isInteger(number) && !Number.isSafeInteger(number) ? digits : number;
  }

  private text(token: string): string {
    // JSON has the same escapes as EDN, but also requires them for control characters.
    const escaped = token.replaceAll(/\p{Cc}/gu, (raw) => JSON.stringify(raw).slice(1, -1));
    try {
      return JSON.parse(escaped) as string;
    } catch {
      if (this.isLenient()) return token.slice(1, -1);
      throw this.error(this.began, token, 'a string with valid escapes');
    }
  }

  private value(value: unknown, line: number): void {
    const frame = this.frames.at(-1);
    if (frame === undefined) {
      if (this.discard > 0) this.discard--;
      else this.found(value, line);
    } else if (frame.discard > 0) frame.discard--;
    else if (this.frames.length === 1 && this.streams(frame)) this.found(value, line);
    else frame.items.push(value);
  }

  private streams({ opened }: Frame): boolean {
    return this.discard === 0 && (opened === '[' || opened === '(');
  }

  private error(line: number, got: unknown, expected: string): ConfigError {
    return new ConfigError(placeOf(this.name, line), got, expected);
  }
}

/** Splits a line after its first value. If that value is incomplete, the whole line is the first part. */
export function splitFirstValue(text: string): readonly [value: string, rest: string] {
  let depth = 0;
  TOKEN.lastIndex = 0;
  for (let match = TOKEN.exec(text); match !== null; match = TOKEN.exec(text)) {
    const [token] = match;
    if (Object.hasOwn(CLOSES, token)) depth++;
    else if (/^[)\]}]$/.test(token)) depth--;
    else if (/^(?:[\s,]|#(?!["#'<]))/.test(token)) continue;
    if (depth <= 0) return [text.slice(0, TOKEN.lastIndex), text.slice(TOKEN.lastIndex).trim()];
  }
  return [text, ''];
}

/** Parses EDN and returns its top-level values, or the items of its single vector or list. */
export function readEdn(text: string, name = 'EDN'): unknown[] {
  const values: unknown[] = [];
  const reader = new EdnReader(name, (value) => values.push(value));
  for (const line of text.split('\n')) reader.line(line);
  reader.end();
  return values;
}
