/**
 * Rewrites the parts of PostgreSQL's grammar that read the host's clock or random numbers. Each keyword becomes a call of
 * a function with the same name, so result columns keep their names. Whether a literal such as `'now'` is a time or text
 * depends on its type, so the input functions in install.ts handle those.
 */
import { contentOf, tokenize, type Token } from './lexer.ts';

export interface Edit {
  readonly start: number;
  readonly end: number;
  readonly text: string;
}

const CANDIDATE = /current_(?:time|date)|localtime|tablesample/i;
const CLOCK_KEYWORD = /^(?:(?:current_|local)time(?:stamp)?|current_date)$/;
const STATEMENT =
  /^[\s(]*(?:select\s|insert\s+into\s|update\s+\S+\s+(?:\S+\s+){0,2}set\s|delete\s+from\s|merge\s+into\s|with\s+\S+\s+as\b|(?:create|alter)\s+(?:table|view|or)\s|(?:where|and)\s+\S+\s*[<=>])/i;

/** Code in strings that are nested more deeply is left alone. */
const MAX_DEPTH = 8;

interface Source {
  readonly sql: string;
  readonly tokens: readonly Token[];
  /** The words in lower case and the symbols. Other tokens are empty. */
  readonly words: readonly string[];
  /** The index of the matching parenthesis, for each parenthesis. */
  readonly partners: ReadonlyMap<number, number>;
}

function sourceOf(sql: string): Source {
  const tokens = tokenize(sql);
  const words = tokens.map(({ kind, start, end }) =>
    kind === 'word' || kind === 'symbol' ? sql.slice(start, end).toLowerCase() : '',
  );
  const partners = new Map<number, number>();
  const open: number[] = [];
  words.forEach((word, i) => {
    if (word === '(') open.push(i);
    const partner = word === ')' ? open.pop() : undefined;
    if (partner !== undefined) partners.set(i, partner).set(partner, i);
  });
  return { sql, tokens, words, partners };
}

/** Returns edits that are sorted and do not overlap. Their texts are valid inside any kind of string. */
export const virtualEdits = (sql: string): Edit[] => editsOf(sql, 0).sort((a, b) => a.start - b.start);

function editsOf(sql: string, depth: number): Edit[] {
  if (depth > MAX_DEPTH || !CANDIDATE.test(sql)) return [];
  const source = sourceOf(sql);
  const { tokens, words, partners } = source;
  const code = codeStrings(source, depth > 0);
  return tokens.flatMap((token, i): Edit | Edit[] => {
    const word = words[i] ?? '';
    if (code.has(i)) {
      const { text, positionOf } = contentOf(sql, token);
      return editsOf(text, depth + 1).map((edit) => ({
        start: positionOf(edit.start),
        end: positionOf(edit.end),
        text: edit.text,
      }));
    }
    if (isLabel(source, i)) return [];
    if (CLOCK_KEYWORD.test(word))
      return { start: token.start, end: token.end, text: `pg_catalog."${word}"${words[i + 1] === '(' ? '' : '()'}` };
    const closing = word === 'tablesample' ? partners.get(i + (words[i + 2] === '.' ? 4 : 2)) : undefined;
    if (closing === undefined || words[closing] !== ')' || words[closing + 1] === 'repeatable') return [];
    const { start, end } = tokens[closing] as Token;
    return { start, end, text: ') REPEATABLE (pg_catalog.random())' };
  });
}

/** Whether a keyword is used as a name: after a dot or AS, or as a column label directly after a value. */
function isLabel({ tokens, words, partners }: Source, i: number): boolean {
  const before = words[i - 1];
  if (before === '.' || before === 'as') return true;
  if (words[i] === 'tablesample' || tokens[i - 1] === undefined) return false;
  if (before === ')') return !['on', 'operator'].includes(words[(partners.get(i - 1) ?? 0) - 1] ?? '');
  return before === '' || before === ']';
}

/** Returns the indexes of the strings that contain SQL: bodies of functions and DO blocks, and their dynamic SQL. */
function codeStrings({ sql, tokens, words }: Source, isBody: boolean): Set<number> {
  const found = new Set<number>();
  const hasDynamicSql = isBody && words.includes('execute');
  let bodies: number[] = [];
  let isRoutine = false;
  let isSql = true;
  let isDynamic = false;
  for (let i = 0; i <= tokens.length; i++) {
    const token = tokens[i];
    const word = words[i];
    const before = words[i - 1];
    if (token === undefined || word === ';') {
      if (isSql) for (const body of bodies) found.add(body);
      bodies = [];
      isRoutine = false;
      isSql = true;
      isDynamic = false;
    } else if (word === 'function' || word === 'procedure') {
      isRoutine ||= before === 'create' || before === 'replace';
      isDynamic = false;
    } else if (word === 'execute') isDynamic = isBody;
    else if (word === 'using' || word === 'loop') isDynamic = false;
    else if (before === 'language' && (isRoutine || bodies.length > 0 || words[i - 2] === 'do')) {
      // A parameter or a column can also have the name `language`.
      if (/^["']?(?:c|internal|pl(?!pgsql)\w+)["']?$/i.test(sql.slice(token.start, token.end))) isSql = false;
    } else if (token.kind === 'string') {
      const isBlock = before === 'do' || (words[i - 2] === 'language' && words[i - 3] === 'do');
      if (isBlock || (isRoutine && before === 'as')) bodies.push(i);
      // Further arguments of format() and the argument of quote_literal() are data.
      else if (
        isDynamic ? before !== ',' && words[i - 2] !== 'quote_literal' : hasDynamicSql && isStatement(sql, token)
      )
        found.add(i);
    }
  }
  return found;
}

const isStatement = (sql: string, token: Token): boolean => STATEMENT.test(contentOf(sql, token).text.slice(0, 200));

const HOST_STATISTICS =
  /^pg_stat(?:io)?_(?:(?:all|user|sys)_\w+|database|bgwriter|checkpointer|wal|io|slru|archiver|statements|file)$/;

/** These views also have the names and OIDs of relations, which do not depend on the host. */
const RELATION_STATISTICS = /_(?:tables|indexes|sequences)$/;
const COUNTER =
  /^(?:(?:seq|idx)_(?:scan|tup_\w+)|n_\w*(?:tup|since)\w*|last_\w+_scan|\w*(?:vacuum|analyze)(?:_count|_time)?|\w*blks_(?:read|hit))$/;
const AFTER_TABLE =
  /^(?:\W?|where|on|using|join|inner|left|right|full|cross|group|order|limit|union|except|intersect)$/;

/** Whether a query may read a counter of the view at `at`: by its name, with `*`, or as part of a whole row. */
function readsCounters(names: readonly string[], at: number): boolean {
  const start = names[at - 1] === '.' ? at - 2 : at;
  const next = names[at + 1] === 'as' ? at + 2 : at + 1;
  const end = AFTER_TABLE.test(names[next] ?? '') ? at : next;
  if (names[start - 1] === 'table' || names[end + 1] === '(' || names.includes('natural')) return true;
  return names.some((name, i) => {
    if (name === '*') return /^(?:select|distinct|all|returning|[,)])$/.test(names[i - 1] ?? '');
    if (name !== names[end] || i === end) return COUNTER.test(name);
    return names[i + 1] === '.' ? names[i + 2] === '*' : !/^(?:from|join|as)$/.test(names[i - 1] ?? '');
  });
}

/** The functions and views that show the host's files, installation or memory. */
const HOST_OBJECT =
  /\b(?:pg_(?:read_(?:binary_)?file|ls_\w*dir|config|current_wal_\w*lsn|control_(?:system|checkpoint)|(?:get_)?backend_memory_contexts)|lo_(?:im|ex)port)\b/i;

/** Returns the reason for a gap if the result of `sql` would show the host's timing or files, and otherwise undefined. */
export function hostDependence(sql: string): string | undefined {
  if (!/pg_stat|explain|copy/i.test(sql) && !HOST_OBJECT.test(sql)) return undefined;
  const { tokens, words, partners } = sourceOf(sql);
  const names = tokens.map(({ kind, start, end }, i) =>
    kind === 'identifier' ? sql.slice(start + 1, end - 1) : (words[i] as string),
  );
  const view = names.find(
    (name, i) =>
      HOST_STATISTICS.test(name) &&
      names[i + 1] !== '.' &&
      (!RELATION_STATISTICS.test(name) || readsCounters(names, i)),
  );
  if (view !== undefined) return `${view} depends on the host's clock. Turn off the code that reads it`;
  const isUsed = (i: number): boolean =>
    words[i + 1] === '(' || /^(?:from|join|table)$/.test(words[i - 1] ?? '') || words[i - 2] === 'pg_catalog';
  const object = words.find((word, i) => HOST_OBJECT.test(word) && isUsed(i));
  if (object !== undefined) return `${object} depends on the host. Turn off the code that uses it`;
  const copies = words.flatMap((word, i) =>
    word === 'copy' && (words[i - 1] ?? ';') === ';' ? (partners.get(i + 1) ?? i) : [],
  );
  if (
    copies.some((start) =>
      /^(?:program)?$/.test(words[words.findIndex((word, i) => i > start && /^(?:from|to)$/.test(word)) + 1] ?? ';'),
    )
  )
    return 'COPY with a file or a program uses the host. Use STDIN or STDOUT';
  if (words[0] !== 'explain') return undefined;
  const options = words.slice(1, (partners.get(1) ?? 1) + 1).join(' ');
  const isOff = (name: string): boolean => new RegExp(`${name} (?:off|false)`).test(options);
  if (!/analy[sz]e/.test(options) || isOff('analy[sz]e') || (isOff('timing') && isOff('summary'))) return undefined;
  return "EXPLAIN ANALYZE measures the host's time. Add the options TIMING OFF and SUMMARY OFF";
}
