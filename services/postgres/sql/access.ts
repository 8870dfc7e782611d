/** Declares the tables that the queries of a session read and write. */
import type { Access } from '../../../programs/os/protocols/decoder.ts';
import { isBuiltIn } from './built-ins.ts';
import { statementsOf } from './statements.ts';
import { tableUses, type QualifiedName, type TableUses } from './table-uses.ts';

/** The tables of a statement, by their names in `Change.table`. */
interface Resolved extends Pick<Required<Access>, 'reads' | 'writes' | 'isOpaque'> {
  /** Whether it runs stored code that may read a table, such as a function or a trigger. */
  readonly hasIndirectReads: boolean;
}

/** What is known about the names in a database. */
export interface Names {
  resolve(uses: TableUses): Resolved;
}

/** Assumes that the relation is a table, and that the search path is the default. */
export function tablesByName({ schema = 'public', name }: QualifiedName): string[] {
  if (/^(pg_|information_schema$)/.test(schema === 'public' ? name : schema)) return [];
  return [schema === 'public' ? name : `${schema}.${name}`];
}

const mayUseData = ({ schema, name }: QualifiedName): boolean =>
  schema !== 'pg_catalog' && (schema !== undefined || !isBuiltIn(name));

export const WITHOUT_CATALOG: Names = {
  resolve({ reads, writes, functions, procedure }) {
    const isOpaque = procedure !== undefined || functions.some(mayUseData);
    return {
      reads: reads.flatMap(tablesByName),
      writes: writes.flatMap(tablesByName),
      isOpaque,
      hasIndirectReads: isOpaque,
    };
  },
};

function checksBeforeWriting({ hasSources, writes: targets }: TableUses, resolved: Resolved): boolean {
  if (resolved.writes.length === 0 && !resolved.isOpaque) return false;
  // An UPDATE that finds no row locks nothing, and another write of the statement can depend on that.
  const isConditional = targets.length > 1 || targets[0]?.command === 'merge';
  return resolved.hasIndirectReads || (resolved.reads.length > 0 && (hasSources || isConditional));
}

interface Parsed extends Readonly<TableUses> {
  readonly control: 'begin' | 'commit' | 'rollback' | 'savepoint' | 'rollback to' | undefined;
  /** The name of a savepoint, or `chain` if the next transaction begins at once. */
  readonly lastWord: string;
}

function controlOf(words: readonly string[]): Parsed['control'] {
  const [first, second] = words;
  if (first === 'begin' || first === 'start') return 'begin';
  if (first === 'commit' || first === 'end' || (first === 'prepare' && second === 'transaction')) return 'commit';
  if (first === 'rollback' || first === 'abort') return words.includes('to') ? 'rollback to' : 'rollback';
  return first === 'savepoint' ? first : undefined;
}

const MAX_CACHED_CHARACTERS = 4_000_000;
const cache = new Map<string, readonly Parsed[]>();
let cachedCharacters = 0;

function parse(sql: string): readonly Parsed[] {
  const known = cache.get(sql);
  if (known !== undefined) return known;
  const parsed = statementsOf(sql).map((statement): Parsed => {
    const { words } = statement;
    const lastWord = words.at(-2) === 'no' ? '' : (words.at(-1) as string).replaceAll('"', '');
    return { ...tableUses(sql, statement), control: controlOf(words), lastWord };
  });
  if ((cachedCharacters += sql.length) > MAX_CACHED_CHARACTERS) {
    cache.clear();
    cachedCharacters = sql.length;
  }
  cache.set(sql, parsed);
  return parsed;
}

/** The effect of some statements. */
type Writes = Pick<Required<Access>, 'writes' | 'isOpaque'>;

interface Transaction extends Writes {
  readonly hasFailed: boolean;
  /** The latest savepoint, with the transaction as it was before it. */
  readonly savepoint?: { readonly name: string; readonly before: Transaction };
}

const EMPTY: Transaction = { writes: [], isOpaque: false, hasFailed: false };

const joined = (a: Writes, b: Writes): Writes => ({
  writes: [...new Set([...a.writes, ...b.writes])],
  isOpaque: a.isOpaque || b.isOpaque,
});

function rolledBack(open: Transaction, name: string): Transaction {
  let { savepoint } = open;
  while (savepoint !== undefined && savepoint.name !== name) savepoint = savepoint.before.savepoint;
  return savepoint === undefined ? { ...open, hasFailed: true } : { ...savepoint.before, savepoint };
}

interface Evaluated {
  readonly access: Access;
  /** The transaction that is open afterwards. */
  readonly open: Transaction | undefined;
}

function evaluate(sql: string, before: Transaction | undefined, names: Names): Evaluated {
  const reads = new Set<string>();
  let checksFirst = false;
  let open = before;
  let committed: Writes = EMPTY;
  let pending: Writes = EMPTY;
  for (const { control, lastWord, ...uses } of parse(sql)) {
    const resolved = names.resolve(uses);
    for (const table of resolved.reads) reads.add(table);
    checksFirst ||= checksBeforeWriting(uses, resolved);
    const own = { writes: resolved.writes, isOpaque: uses.isOpaque || resolved.isOpaque };
    if (control === 'begin') open ??= EMPTY;
    else if (open === undefined) committed = joined(committed, own);
    else if (control === 'savepoint') open = { ...open, savepoint: { name: lastWord, before: open } };
    else if (control === 'rollback to') open = rolledBack(open, lastWord);
    else if (control === undefined) {
      open = { ...open, ...joined(open, own) };
      pending = joined(pending, own);
    } else {
      if (control === 'commit' && !open.hasFailed) committed = joined(committed, open);
      open = lastWord === 'chain' ? EMPTY : undefined;
      pending = EMPTY;
    }
  }
  const { writes, isOpaque } = joined(committed, pending);
  const isPending = open !== undefined && committed.writes.length === 0 && !committed.isOpaque;
  return {
    open,
    access: {
      reads: [...reads],
      writes,
      ...(isPending && { isPending }),
      ...(isOpaque && { isOpaque }),
      ...(checksFirst && { checksFirst }),
    },
  };
}

/** A query, and the one before it. Nothing is parsed until an access is requested. */
interface Link {
  readonly sql: string;
  previous: Link | undefined;
  hasFailed?: true;
  evaluated?: Evaluated;
}

/** Follows the transactions of one session. */
export class SessionAccess {
  readonly #names: () => Names;
  #last: Link | undefined;

  constructor(names: () => Names) {
    this.#names = names;
  }

  /** Takes note of the next query, and returns a function that computes its access. */
  add(sql: string): () => Access {
    const link = (this.#last = { sql, previous: this.#last });
    return () => this.#evaluate(link).access;
  }

  /** Takes the status of a ReadyForQuery that follows the last query. */
  ready(status: string): void {
    if (status === 'I') this.#last = undefined;
    else if (status === 'E' && this.#last !== undefined) this.#last.hasFailed = true;
  }

  #evaluate(last: Link): Evaluated {
    const links: Link[] = [];
    for (let link: Link | undefined = last; link && link.evaluated === undefined; link = link.previous)
      links.push(link);
    for (const link of links.reverse()) {
      const open = link.previous?.evaluated?.open;
      const before = open && link.previous?.hasFailed ? { ...open, hasFailed: true } : open;
      link.evaluated = evaluate(link.sql, before, this.#names());
      link.previous = undefined;
    }
    return last.evaluated as Evaluated;
  }
}
