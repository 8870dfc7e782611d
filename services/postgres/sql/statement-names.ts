/** Names SQL by its commands and tables, without values: `INSERT INTO orders`, `SELECT FROM stock FOR UPDATE`. */
import { tokenize } from '../virtual/lexer.ts';
import { listed } from '../../../programs/os/protocols/decoder.ts';
import { statementsOf } from './statements.ts';
import { tableUses } from './table-uses.ts';

/** A name as SQL writes it, with its schema and without quotes. */
const NAME = String.raw`"?([^ ();,.?]+?)"?(?: \. "?([^ ();,.?]+?)"?)?(?= |$)`;

const PHRASES: ReadonlyMap<string, string> = new Map([
  ['insert', 'INSERT INTO'],
  ['update', 'UPDATE'],
  ['delete', 'DELETE FROM'],
  ['merge', 'MERGE INTO'],
]);
const SOURCE = new RegExp(` from (?:only )?${NAME}`);
const DEFINITION = new RegExp(
  String.raw`^(create|alter|drop) (?:or replace |unique |temp |temporary |unlogged |materialized )*(\w+) ` +
    String.raw`(?:concurrently )?(?:if (?:not )?exists )?${NAME}`,
);
const SYNONYMS: ReadonlyMap<string, string> = new Map([
  ['start', 'begin'],
  ['end', 'commit'],
  ['abort', 'rollback'],
]);

/** Partitions and temporary tables have numbers in their names. */
const tableOf = (first = '', second?: string): string => (second ?? first).replace(/\d{2,}/g, '*');

export interface SqlName {
  readonly name: string;
  /** The first column that an UPDATE sets. */
  readonly column?: string | undefined;
  readonly isChange: boolean;
}

/** Returns each statement as its tokens, separated by spaces. Words are in lower case, and values are `?`. */
export function statementsIn(sql: string): string[] {
  const words = tokenize(sql).map(({ kind, start, end }) => {
    const text = sql.slice(start, end);
    if (kind === 'identifier') return text.replace(/[ ();,.?]/g, '_');
    return kind === 'word' ? text.toLowerCase() : kind === 'symbol' ? text : '?';
  });
  return words
    .join(' ')
    .split(';')
    .flatMap((statement) => statement.trim() || []);
}

function selectName(statement: string): string {
  // Subqueries and calls such as `extract(epoch from t)` count only if the query itself reads no table.
  let depth = 0;
  const outer = statement.split(' ').filter((word) => (word === ')' ? depth-- : word === '(' ? ++depth : depth) === 0);
  const source = SOURCE.exec(outer.join(' ')) ?? SOURCE.exec(statement);
  if (source === null) return `SELECT${/ (\w+) \(/.exec(statement)?.[1]?.replace(/.+/, ' $&()') ?? ''}`;
  const lock = / for (update|share|no key update|key share)\b/.exec(statement)?.[0] ?? '';
  return `SELECT FROM ${tableOf(source[1], source[2])}${lock.toUpperCase()}`;
}

function statementName(statement: string): SqlName {
  const [first = ''] = /[a-z]+/.exec(statement) ?? [];
  const changes = /^(with|insert|update|delete|merge)$/.test(first) ? changesIn(statement) : [];
  if (changes.length > 0) return { ...(changes[0] as SqlName), name: listed(changes.map(({ name }) => name)) };
  if (first === 'select' || first === 'with') return { name: selectName(statement), isChange: false };
  const [, verb, kind, schema, object] = DEFINITION.exec(statement) ?? [];
  if (verb !== undefined)
    return { name: `${`${verb} ${kind}`.toUpperCase()} ${tableOf(schema, object)}`, isChange: true };
  const name = /^rollback .*\bto\b/.test(statement) ? 'rollback to' : (SYNONYMS.get(first) ?? first);
  return { name: name.toUpperCase(), isChange: false };
}

/** Takes a result of `statementsIn`. */
export const changesIn = (statement: string): SqlName[] =>
  statementsOf(statement)
    .flatMap((parsed) => tableUses(statement, parsed).writes)
    .filter(({ command }) => PHRASES.has(command))
    .map(({ command, name, end }) => ({
      name: `${PHRASES.get(command)} ${tableOf(name)}`,
      column: command === 'update' ? / set "?([^ "()]+)/.exec(statement.slice(end))?.[1] : undefined,
      isChange: true,
    }));

export function sqlName(sql: string): SqlName {
  const names = statementsIn(sql).map(statementName);
  const all = names.map(({ name }) => name);
  return {
    name: listed(all, '; ') || 'empty query',
    column: names[0]?.column,
    isChange: names.some(({ isChange }) => isChange),
  };
}
