/** Splits SQL text into statements. */
import { tokenize, type Token } from '../virtual/lexer.ts';

export interface Statement {
  readonly start: number;
  /** The position after its last token, before the semicolon. */
  readonly end: number;
  readonly tokens: readonly Token[];
  /** The text of each token. Words are in lower case. */
  readonly words: readonly string[];
}

/** Semicolons in parentheses (CREATE RULE) and in BEGIN ATOMIC do not end a statement. Empty statements are left out. */
export function statementsOf(sql: string): Statement[] {
  const statements: Statement[] = [];
  let tokens: Token[] = [];
  let words: string[] = [];
  let parentheses = 0;
  let blocks = 0;
  const finish = (): void => {
    const first = tokens[0];
    const last = tokens.at(-1);
    if (first !== undefined && last !== undefined)
      statements.push({ start: first.start, end: last.end, tokens, words });
    tokens = [];
    words = [];
  };
  for (const token of tokenize(sql)) {
    const text = sql.slice(token.start, token.end);
    const word = token.kind === 'word' ? text.toLowerCase() : text;
    if (word === '(') parentheses++;
    else if (word === ')') parentheses--;
    else if ((word === 'atomic' && words.at(-1) === 'begin') || (word === 'case' && blocks > 0)) blocks++;
    else if (word === 'end' && blocks > 0) blocks--;
    if (word === ';' && parentheses <= 0 && blocks === 0) finish();
    else {
      tokens.push(token);
      words.push(word);
    }
  }
  finish();
  return statements;
}
