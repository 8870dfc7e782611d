/** The pages of a B+ tree, and functions that read them. Pages are immutable: a change replaces the page. */
import { reject, type CallError } from '../../sim/index.ts';
import type { EngineRow, EngineValue, ScanRange } from './engine.ts';
import { lowerBound } from './sorted-keys.ts';

/** A leaf page with rows in key order. `before` and `after` are the page numbers of its siblings, or 0 for none. */
export interface Leaf {
  readonly kind: 'leaf';
  readonly keys: readonly string[];
  readonly values: readonly EngineValue[];
  readonly before: number;
  readonly after: number;
}

/** A branch page. Child i holds the keys from `keys[i - 1]` (inclusive) to `keys[i]` (exclusive). */
export interface Branch {
  readonly kind: 'branch';
  readonly keys: readonly string[];
  readonly children: readonly number[];
}

/** A page of the tree, as plain data. */
export type Page = Leaf | Branch;

/** The metadata of a tree. */
export interface Tree {
  /** The number of the root page. */
  readonly root: number;
  /** The lowest page number that has never been used. */
  readonly next: number;
  /** The page numbers that are free for reuse. */
  readonly free: readonly number[];
}

/**
 * Returns the page with the given number.
 * @throws CallError `page-damaged` if the page cannot be read.
 */
export type PageReader = (page: number) => Page;

/** The root page of an empty tree. */
export const EMPTY_LEAF: Leaf = { kind: 'leaf', keys: [], values: [], before: 0, after: 0 };

/** Returns the index of the child whose range contains the key. */
export const childFor = ({ keys }: Branch, key: string): number => lowerBound(keys, key, true);

/** A depth that no valid tree reaches. It detects cycles in a corrupt tree. */
export const MAX_DEPTH = 64;

/** Creates the error for a corrupt tree. */
export const damaged = (what: string): CallError => reject('page-damaged', `the tree is damaged: ${what}`);

/** Returns the leaf whose range contains the key, or the last leaf if the key is undefined. */
export function leafFor(read: PageReader, root: number, key: string | undefined): Leaf {
  let page = read(root);
  for (let level = 0; page.kind === 'branch'; level++) {
    if (level === MAX_DEPTH) throw damaged('a branch leads back to itself');
    const child = key === undefined ? page.children.length - 1 : childFor(page, key);
    page = read(page.children[child] as number);
  }
  return page;
}

/** Iterates over a leaf and its successors, or its predecessors if `backwards` is true. */
export function* leavesFrom(read: PageReader, first: Leaf, backwards = false): Iterable<Leaf> {
  const met = new Set<number>();
  for (let leaf = first; ;) {
    yield leaf;
    const next = backwards ? leaf.before : leaf.after;
    if (next === 0) return;
    const page = read(next);
    if (page.kind !== 'leaf' || met.has(next)) throw damaged('leaves lead to what is no neighbour');
    met.add(next);
    leaf = page;
  }
}

/** Returns the rows in a range by following the links between leaves. */
export function rowsWithin(read: PageReader, root: number, range: ScanRange = {}): readonly EngineRow[] {
  const { from = '', before, backwards = false, most = Infinity } = range;
  const rows: EngineRow[] = [];
  for (const { keys, values } of leavesFrom(read, leafFor(read, root, backwards ? before : from), backwards)) {
    const first = lowerBound(keys, from);
    const end = before === undefined ? keys.length : lowerBound(keys, before);
    const found = keys.slice(first, end).map((key, i): EngineRow => [key, values[first + i]]);
    rows.push(...(backwards ? found.reverse() : found));
    if (rows.length >= most || (backwards ? first > 0 : end < keys.length)) break;
  }
  return rows.slice(0, most);
}
