/** Rewrites a client's SQL so that it uses virtual time and virtual timeouts. */
import { contentOf, type Token } from '../virtual/lexer.ts';
import { virtualEdits, type Edit } from '../virtual/rewrite.ts';
import { COUNT_ROWS, spaceCheckOf } from './disk-space.ts';
import { customName, FLUSH_SETTING, isTimeout, normalTimeout, TIMEOUTS, TRACKED, type Timeout } from './settings.ts';
import { statementsOf, type Statement } from './statements.ts';

export interface Rewritten {
  readonly sql: string;
  /** Whether it may change a tracked setting. */
  readonly changesSettings: boolean;
  /** Whether each statement but the last is followed by the `PROBE_RESULTS` results of a probe. */
  readonly hasProbes: boolean;
  /** Maps a position in `sql` to one in the original text. */
  positionOf(at: number): number;
}

/** SHOW takes no snapshot, so a probe does not affect the isolation of a transaction. */
const PROBE = [...TRACKED, FLUSH_SETTING].map((name) => `;SHOW ${name}`).join('');
export const PROBE_RESULTS: number = TRACKED.length + 1;

const HAS_BODY = /^(do|create (or replace )?(function|procedure))\b/;
const NAMES = TIMEOUTS.join('|');
const MENTION = new RegExp(`${NAMES}|max_connections|synchronous_commit|(?:reset|discard)\\s+all`, 'i');
const DYNAMIC_SET = new RegExp(`(?<=\\b(?:set|reset|show|local|session)\\s{1,9}"?)(?:${NAMES})\\b`, 'gi');

/**
 * `probes` says when to reveal the settings and the progress between the statements of a simple query: always, only if
 * it may change a setting, or never. `isDiskFull` adds the checks for space.
 */
export function rewrite(original: string, probes: 'always' | 'on change' | 'never', isDiskFull = false): Rewritten {
  const changesSettings = MENTION.test(original);
  const statements = changesSettings || isDiskFull || probes === 'always' ? statementsOf(original) : [];
  const hasProbes = probes !== 'never' && statements.length > 1;
  const own = statements.flatMap((statement, i) => [
    ...(changesSettings ? settingEdits(original, statement) : []),
    ...(isDiskFull && spaceCheckOf(statement) !== undefined
      ? [insertion(statement.start, `${COUNT_ROWS};`), insertion(statement.end, `;${spaceCheckOf(statement)}`)]
      : []),
    ...(hasProbes && i < statements.length - 1 ? [insertion(statement.end, PROBE)] : []),
  ]);
  own.sort((a, b) => a.start - b.start);
  const renamed = applied(original, own);
  const times = virtualEdits(renamed);
  return {
    sql: applied(renamed, times),
    changesSettings,
    hasProbes,
    positionOf: (at) => before(own, before(times, at)),
  };
}

const insertion = (at: number, text: string): Edit => ({ start: at, end: at, text });

const applied = (sql: string, edits: readonly Edit[]): string =>
  edits.map(({ start, text }, i) => sql.slice(edits[i - 1]?.end ?? 0, start) + text).join('') +
  sql.slice(edits.at(-1)?.end ?? 0);

function before(edits: readonly Edit[], at: number): number {
  let shift = 0;
  for (const { start, end, text } of edits) {
    if (at < start + shift + text.length) return Math.min(at - shift, start);
    shift += text.length - (end - start);
  }
  return at - shift;
}

function settingEdits(sql: string, statement: Statement): Edit[] {
  const { words } = statement;
  const opening = words.slice(0, 4).join(' ');
  if (/^(set|reset|show|alter (role|user|database|system|function|procedure|routine))\b/.test(opening))
    return renames(sql, statement);
  if (!HAS_BODY.test(opening)) return [];
  const clauses = renames(sql, statement);
  const body = bodyOf(statement);
  return body === undefined ? clauses : [...clauses, ...bodyEdits(sql, body.token, body.isSql, clauses.length > 0)];
}

/** Returns the string with the code of a DO block, a function or a procedure, if it is SQL or PL/pgSQL. */
export function bodyOf({ tokens, words }: Statement): { readonly token: Token; readonly isSql: boolean } | undefined {
  if (!HAS_BODY.test(words.slice(0, 4).join(' '))) return undefined;
  const token = tokens.find(
    ({ kind }, i) => kind === 'string' && (words[0] === 'do' ? words[i - 1] !== 'language' : words[i - 1] === 'as'),
  );
  const language = words.includes('language')
    ? words[words.lastIndexOf('language') + 1]?.replace(/['"]/g, '')
    : 'plpgsql';
  return token && (language === 'sql' || language === 'plpgsql') ? { token, isSql: language === 'sql' } : undefined;
}

/** Returns the positions of the tokens that name a setting after SET, RESET or SHOW. */
function settingNames({ words }: Statement): { readonly at: number; readonly name: string }[] {
  const end = words.findIndex((word) => word === 'update' || word === 'atomic');
  return words.slice(0, end < 0 ? undefined : end).flatMap((word, at) => {
    const name = word.replaceAll('"', '').toLowerCase();
    const previous = words[at - 1] ?? '';
    const isSetting = isTimeout(name)
      ? /^(set|local|session|reset|show)$/.test(previous)
      : name === 'max_connections' && previous === 'show';
    return isSetting ? [{ at, name }] : [];
  });
}

/** A statement with an invalid value stays as it is, so that PostgreSQL rejects it. */
function renames(sql: string, statement: Statement): Edit[] {
  const { tokens, words } = statement;
  return settingNames(statement).flatMap(({ at, name }) => {
    const rename = { ...(tokens[at] as Token), text: customName(name) };
    const value = tokens[at + 2];
    if (value === undefined || !/^(to|=)$/.test(words[at + 1] ?? '') || words[at + 2] === 'default') return [rename];
    const text = value.kind === 'string' ? contentOf(sql, value).text : (words[at + 2] as string).replaceAll('"', '');
    const normal = normalTimeout(name as Timeout, text);
    return normal === undefined ? [] : [rename, { ...value, text: `'${normal}'` }];
  });
}

/** Makes a function report its settings after it has changed them, because the server cannot probe a blocked backend. */
function bodyEdits(sql: string, body: Token, isSql: boolean, hasClause: boolean): Edit[] {
  const { text, positionOf } = contentOf(sql, body);
  const report = `${isSql ? 'SELECT' : 'PERFORM'} pg_catalog.orrery_report()`;
  const statements = statementsOf(text);
  const edits: Edit[] = statements.flatMap(({ tokens, words }) =>
    tokens.flatMap(({ kind, start }, i) => {
      const word = words[i] as string;
      if (kind !== 'string' || !/^(\w?'|\$\w*\$)\s*((re)?set|alter\s+(role|user|database))\b/i.test(word)) return [];
      return [...word.matchAll(DYNAMIC_SET)].map((found) => renameAt(start + found.index, found[0]));
    }),
  );
  const isDynamic = edits.length > 0;
  for (const statement of statements) {
    const names = settingNames(statement);
    for (const { at, name } of names) edits.push({ ...(statement.tokens[at] as Token), text: customName(name) });
    const sets = names.length > 0 && !statement.words.includes('show');
    if (sets || (isDynamic && statement.words.includes('execute'))) edits.push(insertion(statement.end, `;${report}`));
  }
  const [begin] = statements.flatMap(({ tokens, words }) => tokens[words.indexOf('begin')] ?? []);
  if (hasClause) edits.push(insertion(isSql ? 0 : (begin?.end ?? 0), ` ${report};`));
  return edits.map((edit) => ({ start: positionOf(edit.start), end: positionOf(edit.end), text: edit.text }));
}

const renameAt = (start: number, name: string): Edit => ({ start, end: start + name.length, text: customName(name) });
