/**
 * Insertion and deletion in a B+ tree (Bayer and McCreight 1972; Comer, "The ubiquitous B-tree", 1979). A page that
 * overflows is split. A page that is less than half full borrows from a sibling or merges with it. Changes are computed
 * on copies of the pages, so they apply atomically.
 */
import {
  damaged,
  EMPTY_LEAF,
  MAX_DEPTH,
  childFor,
  type Branch,
  type Leaf,
  type Page,
  type PageReader,
  type Tree,
} from './btree-pages.ts';
import type { EngineChange } from './engine.ts';
import { lowerBound } from './sorted-keys.ts';

export interface BtreeShape {
  /** The maximum number of rows in a leaf. */
  readonly leafRows: number;
  /** The maximum number of children of a branch. */
  readonly fanOut: number;
  /** Where the last leaf is split when a key is appended after all others. `end` leaves the old leaf full. */
  readonly splitLast: 'middle' | 'end';
}

/** A branch on the path from the root, with the index of the child that the path follows. */
interface PathStep {
  readonly page: number;
  readonly child: number;
}

/** Returns the minimum occupancy of a non-root page with the given capacity. */
const leastOf = (most: number): number => (most + 1) >>> 1;

const put = <T>(items: readonly T[], at: number, remove: number, ...added: readonly T[]): readonly T[] =>
  items.toSpliced(at, remove, ...added);

/** Creates a leaf. Unlike spreads of an older leaf, this gives all leaves one hidden class. */
const leafOf = (keys: Leaf['keys'], values: Leaf['values'], before: number, after: number): Leaf => ({
  kind: 'leaf',
  keys,
  values,
  before,
  after,
});

const following = ({ keys, values, after }: Leaf, before: number): Leaf => leafOf(keys, values, before, after);

export class TreeChange {
  /** The new contents of the changed pages. Null marks a freed page. */
  readonly pages = new Map<number, Page | null>();
  /** The leaves that were split, so that their upper half moved to a new page. */
  readonly splitLeaves: number[] = [];
  private readonly readOld: PageReader;
  private readonly shape: BtreeShape;
  private root: number;
  private next: number;
  private free: readonly number[];

  constructor(read: PageReader, tree: Tree, shape: BtreeShape) {
    this.readOld = read;
    this.shape = shape;
    ({ root: this.root, next: this.next, free: this.free } = tree);
  }

  get tree(): Tree {
    return { root: this.root, next: this.next, free: this.free };
  }

  make(changes: readonly EngineChange[]): this {
    for (const [key, value] of changes) {
      if (value === undefined) this.remove(key);
      else this.put(key, value);
    }
    return this;
  }

  private read(page: number): Page {
    return this.pages.get(page) ?? this.readOld(page);
  }

  /** Reads a leaf. After a torn checkpoint, the page may come from another version of the tree and be a branch. */
  private leafAt(page: number): Leaf {
    const found = this.read(page);
    if (found.kind !== 'leaf') throw damaged('a branch stands where a leaf was');
    return found;
  }

  private branchAt(page: number): Branch {
    const found = this.read(page);
    if (found.kind !== 'branch') throw damaged('a leaf stands where a branch was');
    return found;
  }

  private added(page: Page): number {
    const [reused] = this.free;
    const number = reused ?? this.next++;
    if (reused !== undefined) this.free = this.free.slice(1);
    this.pages.set(number, page);
    return number;
  }

  private drop(page: number): void {
    this.pages.set(page, null);
    this.free = [...this.free, page];
  }

  private wayTo(key: string): { readonly way: PathStep[]; readonly page: number } {
    const way: PathStep[] = [];
    let page = this.root;
    for (let at = this.read(page); at.kind === 'branch'; at = this.read(page)) {
      if (way.length === MAX_DEPTH) throw damaged('a branch leads back to itself');
      const child = childFor(at, key);
      way.push({ page, child });
      page = at.children[child] as number;
    }
    return { way, page };
  }

  private put(key: string, value: unknown): void {
    const { way, page } = this.wayTo(key);
    const leaf = this.leafAt(page);
    const at = lowerBound(leaf.keys, key);
    const old = leaf.keys[at] === key ? 1 : 0;
    const keys = old === 1 ? leaf.keys : put(leaf.keys, at, 0, key);
    const full = leafOf(keys, put(leaf.values, at, old, value), leaf.before, leaf.after);
    this.pages.set(page, full);
    if (full.keys.length <= this.shape.leafRows) return;
    this.splitLeaves.push(page);
    const isLast = leaf.after === 0 && at === leaf.keys.length;
    const half = isLast && this.shape.splitLast === 'end' ? leaf.keys.length : (full.keys.length + 1) >>> 1;
    const right = this.added(leafOf(full.keys.slice(half), full.values.slice(half), page, leaf.after));
    this.pages.set(page, leafOf(full.keys.slice(0, half), full.values.slice(0, half), leaf.before, right));
    if (leaf.after !== 0) this.pages.set(leaf.after, following(this.leafAt(leaf.after), right));
    this.grow(way, page, full.keys[half] as string, right);
  }

  /** Inserts a new page to the right of `left` in the parent branch, and splits the parent if it overflows. */
  private grow(way: PathStep[], left: number, key: string, right: number): void {
    const step = way.pop();
    if (step === undefined) {
      this.root = this.added({ kind: 'branch', keys: [key], children: [left, right] });
      return;
    }
    const branch = this.branchAt(step.page);
    const keys = put(branch.keys, step.child, 0, key);
    const children = put(branch.children, step.child + 1, 0, right);
    if (children.length <= this.shape.fanOut) {
      this.pages.set(step.page, { kind: 'branch', keys, children });
      return;
    }
    const half = (children.length + 1) >>> 1;
    const next = this.added({ kind: 'branch', keys: keys.slice(half), children: children.slice(half) });
    this.pages.set(step.page, { kind: 'branch', keys: keys.slice(0, half - 1), children: children.slice(0, half) });
    this.grow(way, step.page, keys[half - 1] as string, next);
  }

  private remove(key: string): void {
    const { way, page } = this.wayTo(key);
    const leaf = this.leafAt(page);
    const at = lowerBound(leaf.keys, key);
    if (leaf.keys[at] !== key) return;
    this.pages.set(page, { ...leaf, keys: put(leaf.keys, at, 1), values: put(leaf.values, at, 1) });
    this.shrink(way, page);
  }

  /** Rebalances a page that may be less than half full. */
  private shrink(way: PathStep[], page: number): void {
    const step = way.pop();
    const small = this.read(page);
    if (step === undefined) {
      if (small.kind === 'leaf' || small.children.length > 1) return;
      this.root = small.children[0] as number;
      this.drop(page);
      return;
    }
    const { leafRows, fanOut } = this.shape;
    if (small.kind === 'leaf' ? small.keys.length >= leastOf(leafRows) : small.children.length >= leastOf(fanOut))
      return;
    const above = this.branchAt(step.page);
    // Use the left sibling, or the right sibling if there is no left one.
    const first = Math.max(0, step.child - 1);
    const [left, right] = above.children.slice(first, first + 2) as [number, number];
    const between = above.keys[first] as string;
    const key = small.kind === 'leaf' ? this.levelLeaves(left, right) : this.levelBranches(left, right, between);
    if (key !== undefined) {
      this.pages.set(step.page, { ...above, keys: put(above.keys, first, 1, key) });
      return;
    }
    this.drop(right);
    this.pages.set(step.page, {
      ...above,
      keys: put(above.keys, first, 1),
      children: put(above.children, first + 1, 1),
    });
    this.shrink(way, step.page);
  }

  /**
   * Redistributes rows evenly between two sibling leaves, and returns the first key of the right one. Returns undefined
   * if they were merged into the left one.
   */
  private levelLeaves(left: number, right: number): string | undefined {
    const a = this.leafAt(left);
    const b = this.leafAt(right);
    const keys = [...a.keys, ...b.keys];
    const values = [...a.values, ...b.values];
    if (keys.length <= this.shape.leafRows) {
      this.pages.set(left, { ...a, keys, values, after: b.after });
      if (b.after !== 0) this.pages.set(b.after, { ...this.leafAt(b.after), before: left });
      return undefined;
    }
    const half = (keys.length + 1) >>> 1;
    this.pages.set(left, { ...a, keys: keys.slice(0, half), values: values.slice(0, half) });
    this.pages.set(right, { ...b, keys: keys.slice(half), values: values.slice(half) });
    return keys[half];
  }

  /** Redistributes or merges two sibling branches, like `levelLeaves`. `between` is their separator key. */
  private levelBranches(left: number, right: number, between: string): string | undefined {
    const a = this.branchAt(left);
    const b = this.branchAt(right);
    const keys = [...a.keys, between, ...b.keys];
    const children = [...a.children, ...b.children];
    if (children.length <= this.shape.fanOut) {
      this.pages.set(left, { kind: 'branch', keys, children });
      return undefined;
    }
    const half = (children.length + 1) >>> 1;
    this.pages.set(left, { kind: 'branch', keys: keys.slice(0, half - 1), children: children.slice(0, half) });
    this.pages.set(right, { kind: 'branch', keys: keys.slice(half), children: children.slice(half) });
    return keys[half - 1];
  }
}

/** The tree and the pages of an empty database. */
export const EMPTY_TREE: Tree = { root: 1, next: 2, free: [] };
export const FIRST_PAGES: ReadonlyMap<number, Page> = new Map([[1, EMPTY_LEAF]]);
