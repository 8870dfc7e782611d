/** Finds the tables that a statement reads and writes, and the functions that it calls. It needs no catalog. */
import { unquoteIdentifier } from '../../../sim/base/sql-quoting.ts';
import { wordList } from '../../../sim/base/word-list.ts';
import { contentOf, type Token } from '../virtual/lexer.ts';
import { bodyOf } from './rewrite.ts';
import { statementsOf, type Statement } from './statements.ts';

export interface QualifiedName {
  readonly schema: string | undefined;
  readonly name: string;
}

export type WriteEvent = 'insert' | 'update' | 'delete' | 'truncate';

export interface Target extends QualifiedName {
  /** The keyword of the write, such as `insert`. */
  readonly command: string;
  /** The kinds of triggers that it can fire. */
  readonly events: WriteEvent[];
  /** The position in the SQL after the name. */
  readonly end: number;
}

export interface TableUses {
  readonly reads: QualifiedName[];
  readonly writes: Target[];
  readonly functions: QualifiedName[];
  /** The one of `functions` that a CALL names. */
  procedure?: QualifiedName | undefined;
  /** Includes each column that an UPDATE sets. It is undefined if any column may be set. */
  assigned: readonly string[] | undefined;
  /** Whether it reads a table other than as the target of a write. */
  hasSources: boolean;
  /** Set if the statement runs code without a name, or changes the schema. */
  isOpaque: boolean;
}

/** The statement, or its part within parentheses or brackets. */
interface Scope {
  /** The command that has begun. Without one, FROM belongs to a call such as `extract(day FROM t)`. */
  command?: string;
  /** What the next name is. */
  expected?: 'source' | 'target' | undefined;
  /** What a name after a comma is. */
  list?: 'source' | 'target' | 'query' | undefined;
  target?: Target;
  hasUsing?: boolean;
  isRecursive?: boolean;
  /** The names of WITH queries. That of the query being defined joins them after its body, at `end`. */
  readonly queries: Set<string>;
  defining?: { readonly name: string; readonly end: number };
}

const setOf = (words: string): ReadonlySet<string> => new Set(wordList(words));

const QUERIES = setOf('( select with values table insert update delete merge truncate copy declare lock call');
const OPAQUE = setOf('do execute create alter drop refresh import');
/** The words after which a statement can begin in PL/pgSQL. */
const BEFORE_STATEMENT = setOf('begin then else loop');
const AFTER_SOURCES = setOf('where group having window order limit offset fetch for union intersect except returning');
const BEFORE_OTHER_UPDATE = setOf('for key do on of or , before after');
/** The words that can precede a parenthesis without being a function or a type. */
const KEYWORDS =
  setOf(`all and any array as asymmetric between by case conflict cube distinct else escape except exists filter
  from group grouping having ilike in include insert intersect is join lateral like limit materialized not offset on only operator or
  over repeatable returning rollup row select set sets similar some symmetric then to union using value values variadic varying
  when where with zone first next if elsif return while`);

const beginsStatement = (words: readonly string[], at: number): boolean =>
  at === 0 || BEFORE_STATEMENT.has(words[at - 1] as string);

const noUses = (): TableUses => ({
  reads: [],
  writes: [],
  functions: [],
  assigned: [],
  hasSources: false,
  isOpaque: false,
});

class Reader {
  readonly #words: readonly string[];
  readonly #tokens: readonly Token[];
  readonly #uses: TableUses;
  readonly #closing = new Map<number, number>();
  readonly #scopes: Scope[] = [{ queries: new Set() }];

  constructor({ words, tokens }: Statement, uses: TableUses) {
    this.#words = words;
    this.#tokens = tokens;
    this.#uses = uses;
    const open: number[] = [];
    words.forEach((word, at) => {
      if (word === '(') open.push(at);
      else if (word === ')') this.#closing.set(open.pop() ?? -1, at);
    });
  }

  /** An expression of PL/pgSQL is a SELECT without that word, which `command` supplies. */
  read(command?: 'select'): void {
    if (command !== undefined) (this.#scopes[0] as Scope).command = command;
    for (let at = 0; at < this.#words.length;) at = this.#readAt(at);
  }

  /** Returns the position of the next unread token. */
  #readAt(at: number): number {
    const scopes = this.#scopes;
    const scope = scopes.at(-1) as Scope;
    const word = this.#words[at] as string;
    if (scope.defining !== undefined && at > scope.defining.end) {
      scope.queries.add(scope.defining.name);
      delete scope.defining;
    }
    if (scope.target?.events.includes('update')) this.#noteAssignment(at);
    if (word === '(' || word === '[') {
      // Parentheses in place of a table hold a join or a subquery.
      const inner = scope.expected === 'source' ? 'source' : undefined;
      scopes.push({ queries: new Set(), expected: inner, list: inner });
      scope.expected = undefined;
    } else if (word === ')' || word === ']') scopes.length = Math.max(1, scopes.length - 1);
    else if (word === ',') scope.expected = scope.list === 'query' ? undefined : scope.list;
    else if (this.#isName(at) && !this.#readKeyword(at, scope)) return this.#readName(at, scope);
    return at + 1;
  }

  #noteAssignment(at: number): void {
    const { [at - 1]: before, [at]: word, [at + 1]: next } = this.#words;
    const uses = this.#uses;
    if (before !== 'set' && before !== ',') return;
    if (word === '(') uses.assigned = undefined;
    else if (next === '=') uses.assigned &&= [...uses.assigned, unquoteIdentifier(word)];
  }

  #eventsOf(command: string): WriteEvent[] {
    if (command === 'merge')
      return (['insert', 'update', 'delete'] as const).filter((one) => this.#words.includes(one));
    return [command === 'copy' ? 'insert' : (command as WriteEvent)];
  }

  /** Returns whether the word is a keyword here. */
  #readKeyword(at: number, scope: Scope): boolean {
    const { [at - 1]: before = '', [at]: word = '', [at + 1]: next = '' } = this.#words;
    const begin = (expected?: Scope['expected'], list?: Scope['list']): true => {
      Object.assign(scope, { command: word, expected, list });
      return true;
    };
    if (before === '.' || (before === 'as' && scope.command === 'select')) return false;
    if (word === 'select' || (word === 'values' && next === '(')) return begin();
    if ((word === 'insert' || word === 'merge') && next === 'into') return begin('target');
    if (word === 'delete' && next === 'from') return begin('target');
    if (word === 'update' && !BEFORE_OTHER_UPDATE.has(before) && next !== 'set' && this.#isName(at + 1))
      return begin('target');
    if (word === 'update' && before === 'do') scope.target?.events.push('update');
    if (word === 'truncate' && beginsStatement(this.#words, at)) return begin('target', 'target');
    if (at === 0 && word === 'lock') return begin('source', 'source');
    if (at === 0 && word === 'copy') return begin(next === '(' ? undefined : this.#isCopyIn() ? 'target' : 'source');
    if (scope.expected !== undefined && /^(only|lateral|into|from|table)$/.test(word)) return true;
    if (word === 'rows' && next === 'from') return true;
    if (word === 'table') return begin('source');
    if (word === 'with' && this.#bodyOfQuery(next === 'recursive' ? at + 2 : at + 1) !== undefined)
      Object.assign(scope, { expected: undefined, list: 'query', isRecursive: next === 'recursive' });
    else if (word === 'recursive' && before === 'with') return true;
    else if (this.#opensSources(word, before, scope)) {
      scope.hasUsing ||= word === 'using';
      scope.expected = scope.list = 'source';
    } else if (word === 'conflict' && before === 'on') {
      if (scope.target !== undefined) this.#uses.reads.push(scope.target);
      scope.list = undefined;
    } else if (AFTER_SOURCES.has(word) || (word === 'set' && scope.command !== 'select')) scope.list = undefined;
    else return scope.expected === undefined && KEYWORDS.has(word);
    return true;
  }

  #opensSources(word: string, before: string, { command, hasUsing, list }: Scope): boolean {
    if (word === 'from') return before !== 'distinct' && (command === 'select' || command === 'update');
    if (word === 'using') return hasUsing !== true && (command === 'delete' || command === 'merge');
    return word === 'join' && list === 'source';
  }

  #readName(start: number, scope: Scope): number {
    const words = this.#words;
    let at = start;
    while (words[at + 1] === '.' && this.#isName(at + 2)) at += 2;
    const found = {
      schema: at > start ? unquoteIdentifier(words[at - 2]) : undefined,
      name: unquoteIdentifier(words[at]),
    };
    const { expected } = scope;
    const body = scope.list === 'query' ? this.#bodyOfQuery(at) : undefined;
    scope.expected = undefined;
    if (body !== undefined) {
      if (scope.isRecursive === true) scope.queries.add(found.name);
      else scope.defining = { name: found.name, end: this.#closing.get(body) ?? body };
      return body;
    }
    if (expected === 'target') {
      const { command = '' } = scope;
      scope.target = { ...found, command, events: this.#eventsOf(command), end: (this.#tokens[at] as Token).end };
      this.#uses.writes.push(scope.target);
      if (/^(update|delete|merge)$/.test(command)) this.#uses.reads.push(found);
    } else if (words[at + 1] === '(' && scope.command !== 'copy') {
      if (expected === 'source' || !this.#isAliasOrType(start)) this.#uses.functions.push(found);
    } else if (expected === 'source') {
      const isQuery = found.schema === undefined && this.#scopes.some(({ queries }) => queries.has(found.name));
      if (!isQuery) this.#uses.reads.push(found);
      this.#uses.hasSources ||= !isQuery;
    }
    return at + 1;
  }

  /** Returns the position of the body, if a WITH query is defined at `at`. */
  #bodyOfQuery(at: number): number | undefined {
    const words = this.#words;
    let next = (this.#closing.get(at + 1) ?? at) + 1;
    if (!this.#isName(at) || words[next] !== 'as') return undefined;
    do next++;
    while (words[next] === 'not' || words[next] === 'materialized');
    return words[next] === '(' ? next : undefined;
  }

  /** Recognises `AS t(a)`, `(…) t(a)`, `WITH ORDINALITY t(a)`, `TABLESAMPLE system(1)` and `::numeric(9)`. */
  #isAliasOrType(at: number): boolean {
    const { [at - 2]: earlier, [at - 1]: before = '' } = this.#words;
    if (before === ')') return this.#scopes.at(-1)?.list === 'source' || this.#scopes.at(-1)?.command !== 'select';
    return /^(as|ordinality|tablesample)$/.test(before) || (before === ':' && earlier === ':');
  }

  #isCopyIn(): boolean {
    return this.#words.find((word) => word === 'from' || word === 'to') === 'from';
  }

  #isName(at: number): boolean {
    const kind = this.#tokens[at]?.kind;
    return kind === 'word' || kind === 'identifier';
  }
}

/** Reads an expression, or the body of a function in SQL or PL/pgSQL. The reads can include names of variables. */
export function bodyUses(body: string): TableUses {
  const uses = noUses();
  for (const statement of statementsOf(body)) {
    const { words } = statement;
    new Reader(statement, uses).read('select');
    uses.isOpaque ||= words.some(
      (word, at) => word === 'execute' || ((OPAQUE.has(word) || word === 'copy') && beginsStatement(words, at)),
    );
  }
  return uses;
}

/** `sql` is the text in which the statement was found. */
export function tableUses(sql: string, statement: Statement): TableUses {
  const { words } = statement;
  const [first = ''] = words;
  const uses: TableUses = { ...noUses(), isOpaque: OPAQUE.has(first) };
  const isAnalysed = first === 'explain' && words.some((word) => /^analy[sz]e$/.test(word));
  // Sequelize inserts through a temporary function if it expects a conflict.
  const body = first === 'do' || words.slice(0, 5).includes('pg_temp') ? bodyOf(statement) : undefined;
  if (body !== undefined)
    for (const inner of statementsOf(contentOf(sql, body.token).text)) new Reader(inner, uses).read();
  else if (QUERIES.has(first) || isAnalysed) new Reader(statement, uses).read();
  if (first === 'call') uses.procedure = uses.functions[0];
  return uses;
}
