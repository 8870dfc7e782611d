/** Finds the column that each value of a statement is stored in or compared with. */
import type { ColumnValue } from '../../../programs/os/base/logged-statement.ts';
import { unquoteIdentifier } from '../../../sim/base/sql-quoting.ts';
import { contentOf } from '../virtual/lexer.ts';
import { statementsOf } from './statements.ts';

/** These may stand between a column and its value, as in `lower(name) = lower('a')` or `id = any('{1}')`. */
const BEFORE_VALUE = /^(\(|any|lower|upper|trim|cast)$/;
const EQUALS = /^(=|in|i?like)$/;
const ARITHMETIC = /^[-+<>!]$/;

/** Returns each table under its name and under its alias. */
function tablesIn(words: readonly string[]): Map<string, string> {
  const tables = new Map<string, string>();
  for (const [at, word] of words.entries()) {
    if (!/^(from|join|into|update)$/.test(word) || (words[at + 1] ?? '(') === '(') continue;
    const end = words[at + 2] === '.' ? at + 3 : at + 1;
    const name = unquoteIdentifier(words[end]);
    tables.set(name, name).set(unquoteIdentifier(words[words[end + 1] === 'as' ? end + 2 : end + 1]), name);
  }
  return tables;
}

/** Maps the position of each word in the first row of an INSERT to the position of its column. */
function insertedColumns(words: readonly string[]): Map<number, number> {
  const columns = new Map<number, number>();
  for (const [start, word] of words.entries()) {
    if (word !== 'values' || words[start - 1] !== ')') continue;
    let column = words.lastIndexOf('(', start) + 1;
    for (let at = start + 2, depth = 1; depth > 0 && at < words.length; at++) {
      depth += /^[([]$/.test(words[at]!) ? 1 : /^[)\]]$/.test(words[at]!) ? -1 : 0;
      if (words[at] === ',' && depth === 1) column += 2;
      else columns.set(at, column);
    }
  }
  return columns;
}

/** `sql` has values in place of its parameters. */
export function columnValuesIn(sql: string): ColumnValue[] {
  return statementsOf(sql).flatMap(({ tokens, words }) => {
    const tables = tablesIn(words);
    const inserted = insertedColumns(words);
    return tokens.flatMap((token, at): ColumnValue | [] => {
      if (token.kind !== 'string' && token.kind !== 'number') return [];
      let operator = at - 1;
      while (BEFORE_VALUE.test(words[operator] ?? '')) operator--;
      // Each character of an operator such as `>=` is a word.
      if (ARITHMETIC.test(words[operator - 1] ?? '')) operator--;
      const isEquality = EQUALS.test(words[operator] ?? '');
      const isOperand = isEquality || ARITHMETIC.test(words[operator] ?? '');
      const place = isOperand ? operator - (words[operator - 1] === ')' ? 2 : 1) : inserted.get(at);
      if (place === undefined) return [];
      const owner = words[place - 1] === '.' ? tables.get(unquoteIdentifier(words[place - 2])) : undefined;
      const text = token.kind === 'string' ? contentOf(sql, token).text : words[at]!;
      return {
        tables: owner === undefined ? [...new Set(tables.values())] : [owner],
        column: unquoteIdentifier(words[place]),
        value: words[operator + 1] === 'any' ? text.replace(/^\{"?|"?[,}].*/g, '') : text,
        isCondition: isEquality && words.lastIndexOf('where', at) > words.lastIndexOf('set', at),
      };
    });
  });
}
