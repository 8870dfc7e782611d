/** Makes the statements in DO blocks, functions and procedures fail on a standby if recovery forbids them. */
import { contentOf, tokenize, type Token } from '../virtual/lexer.ts';
import { bodyOf } from './rewrite.ts';
import { forbiddenCommand, IN_RECOVERY } from './standby.ts';
import { statementsOf, type Statement } from './statements.ts';

const MENTION = /\b(?:listen|notify|lock|analyze|reindex|cluster)\b/i;
/** In PL/pgSQL, a statement follows a semicolon or one of these words. */
const OPENERS: ReadonlySet<string> = new Set(['begin', 'then', 'else', 'loop']);
/** A name before a symbol is a variable, and not a command. */
const AFTER_NAME = /^[^\w"]/;

/** Returns the command that starts at a word of a statement in a body. That of EXECUTE is the start of its first string. */
function commandAt(text: string, { tokens, words }: Statement, at: number): string | undefined {
  if (words[at] !== 'execute')
    return AFTER_NAME.test(words[at + 1] ?? '') ? undefined : forbiddenCommand(words.slice(at));
  const dynamic = tokens[words[at + 1] === 'format' ? at + 3 : at + 1];
  if (dynamic?.kind !== 'string') return undefined;
  const sql = tokens
    .slice(at)
    .flatMap((token) => (token.kind === 'string' ? contentOf(text, token).text : []))
    .join(' ');
  return forbiddenCommand(tokenize(sql).map(({ start, end }) => sql.slice(start, end).toLowerCase()));
}

/** Returns the positions in a body at which forbidden statements start, each with its command. */
function forbiddenIn(text: string, isSql: boolean): (readonly [at: number, command: string])[] {
  const code = tokenize(text).find(({ start, end }) => text.slice(start, end).toLowerCase() === 'begin')?.start ?? 0;
  return statementsOf(text).flatMap((statement) => {
    const { tokens, words } = statement;
    // A CASE expression has THEN and ELSE too. It differs from the statement by not starting one.
    let expressions = 0;
    return words.flatMap((word, at) => {
      const isStart = at === 0 || (!isSql && expressions === 0 && OPENERS.has(words[at - 1] as string));
      if (word === 'case' && !isStart) expressions++;
      else if (word === 'end' && expressions > 0) expressions--;
      // A declaration also starts with a name.
      const command =
        isStart && (isSql || (tokens[at] as Token).start > code) ? commandAt(text, statement, at) : undefined;
      return command === undefined ? [] : [[(tokens[at] as Token).start, command] as const];
    });
  });
}

/** It uses dollar quotes, which need no escapes in the body's own quotes. */
function guardOf(command: string, isSql: boolean): string {
  const literal = (text: string): string => `$orrery$${text}$orrery$`;
  const message = literal(`cannot execute ${command} during recovery`);
  const condition = `pg_catalog.current_setting(${literal(IN_RECOVERY)}, true) = ${literal('on')}`;
  const check = `IF ${condition} THEN RAISE USING errcode = ${literal('25006')}, message = ${message}; END IF;`;
  return isSql ? `DO $orrery_guard$ BEGIN ${check} END $orrery_guard$; ` : `${check} `;
}

/** A function is defined on the primary and can be called on either machine, so the guard decides when it runs. */
export function withRecoveryGuards(sql: string): string {
  if (!MENTION.test(sql)) return sql;
  let result = '';
  let from = 0;
  for (const statement of statementsOf(sql)) {
    const body = bodyOf(statement);
    if (body === undefined) continue;
    const { text, positionOf } = contentOf(sql, body.token);
    for (const [at, command] of forbiddenIn(text, body.isSql)) {
      result += sql.slice(from, positionOf(at)) + guardOf(command, body.isSql);
      from = positionOf(at);
    }
  }
  return result + sql.slice(from);
}
