/**
 * Go's YAML parser, which Compose uses, accepts any indentation within quotes and brackets, and a comment directly after
 * them. Adding spaces turns such text into standard YAML with the same data and the same line numbers.
 */
import { CST, Lexer } from 'yaml';

/** Each repair of indentation reads the text again. This limits the characters that are read in all. */
const MAX_WORK = 5_000_000;

interface Token {
  readonly type: CST.TokenType | null;
  readonly start: number;
  readonly end: number;
  /** The number of brackets that are open after it. */
  readonly depth: number;
}

function* tokensOf(text: string): Generator<Token> {
  let end = 0;
  let depth = 0;
  let isContent = false;
  for (const source of new Lexer().lex(text)) {
    const type: Token['type'] = isContent ? null : CST.tokenType(source);
    const start = end;
    // The lexer inserts these three markers, and `scalar` announces unquoted content.
    isContent = type === 'scalar';
    if (!isContent && type !== 'doc-mode' && type !== 'flow-error-end') end += source.length;
    if (type === 'flow-map-start' || type === 'flow-seq-start') depth++;
    if (type === 'flow-map-end' || type === 'flow-seq-end') depth--;
    yield { type, start, end, depth };
  }
}

function isCutOff({ type, start, end }: Token, text: string): boolean {
  if (type !== 'single-quoted-scalar' && type !== 'double-quoted-scalar') return type === 'flow-error-end';
  const escapes = type === 'single-quoted-scalar' ? /''/g : /\\./gs;
  const rest = text.slice(start + 1, end).replace(escapes, '');
  return !rest.endsWith(text.charAt(start));
}

/** Returns the position of the first quote or outermost bracket that is not closed. */
function firstUnclosed(text: string): number | undefined {
  let start = 0;
  for (const token of tokensOf(text)) {
    if (isCutOff(token, text)) return start;
    if (token.depth === 0) start = token.end;
  }
  return undefined;
}

/** Returns the first value of `text`, where no indentation is required. It must be closed, and end its line. */
function leadingValue(text: string): string | undefined {
  for (const token of tokensOf(text)) {
    const { end, depth } = token;
    if (isCutOff(token, text)) break;
    if (end > 0 && depth === 0) return /^[ \t]*(?:[#\n]|$)/.test(text.slice(end)) ? text.slice(0, end) : undefined;
  }
  return undefined;
}

function withIndentedValues(given: string): string {
  let text = given;
  for (let work = text.length; work <= MAX_WORK; work += text.length) {
    const start = firstUnclosed(text);
    const value = start === undefined ? undefined : leadingValue(text.slice(start));
    if (start === undefined || value === undefined) break;
    const indent = start - text.lastIndexOf('\n', start);
    const lines = value.split('\n');
    if (lines.length === 1 || lines.length * indent > MAX_WORK) break;
    text = text.slice(0, start) + lines.join(`\n${' '.repeat(indent)}`) + text.slice(start + value.length);
  }
  return text;
}

function withSpacedComments(text: string): string {
  if (text.length > MAX_WORK || !/\S#/.test(text)) return text;
  const cuts = [0];
  for (const { type, start } of tokensOf(text))
    if (type === 'comment' && /\S/.test(text.charAt(start - 1))) cuts.push(start);
  return cuts.map((cut, i) => text.slice(cut, cuts[i + 1])).join(' ');
}

/** Lines must end with LF. Any other error in the text remains for the parser to report. */
export const toStandardYaml = (text: string): string => withSpacedComments(withIndentedValues(text));
