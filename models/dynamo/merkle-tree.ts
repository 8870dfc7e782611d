/**
 * Merkle trees (R. Merkle, 1987) over the keys of one range, for anti-entropy (Dynamo, section 4.7). A leaf hashes its
 * keys and their versions, and a parent hashes its children. If the roots are equal, the replicas agree. Otherwise the
 * comparison descends where hashes differ. Finding one differing leaf at depth d takes 2d + 1 comparisons: the root,
 * and two children per level.
 *
 * Nodes are numbered as in a heap: the root is 1, the children of i are 2i and 2i + 1, and the leaves are 2^d … 2^(d+1)
 * − 1. Empty subtrees have the hash 0 and are not stored. Hashes have 32 bits, and a collision hides a difference until
 * the next write.
 */
import { murmur3 } from '../hashing/murmur3.ts';

/** A Merkle tree over a set of keys and their versions. */
export interface MerkleTree {
  readonly depth: number;
  /** The hashes, keyed by node number. A missing entry means an empty subtree, whose hash is 0. */
  readonly hashes: ReadonlyMap<number, number>;
}

export const ROOT = 1;

/** Returns the number of the leaf that contains a key. */
export const leafOf = (key: string, depth: number): number => (1 << depth) + (murmur3(key) % (1 << depth));

/**
 * The leaves of a tree whose keys change. A leaf is the XOR of one hash for each key, so a change takes constant time.
 * Its hashes are not comparable with those of `merkleTree`, unless both trees are empty.
 */
export class MerkleLeaves {
  private readonly depth: number;
  private readonly byKey = new Map<string, number>();
  private readonly leaves = new Map<number, number>();
  private built: MerkleTree | undefined;

  constructor(depth: number) {
    this.depth = depth;
  }

  get isEmpty(): boolean {
    return this.byKey.size === 0;
  }

  /** The current tree, which later changes leave as it is. */
  get tree(): MerkleTree {
    return (this.built ??= treeAbove(this.leaves, this.depth));
  }

  /** Sets the version of a key, or removes the key if the version is undefined. */
  set(key: string, version: string | undefined): void {
    const leaf = leafOf(key, this.depth);
    const hash = version === undefined ? 0 : murmur3(`${key} ${version}`);
    const combined = ((this.leaves.get(leaf) ?? 0) ^ (this.byKey.get(key) ?? 0) ^ hash) >>> 0;
    if (version === undefined) this.byKey.delete(key);
    else this.byKey.set(key, hash);
    if (combined === 0) this.leaves.delete(leaf);
    else this.leaves.set(leaf, combined);
    this.built = undefined;
  }
}

/** Builds a Merkle tree. `entries` lists each key once, with a string that identifies its version. */
export function merkleTree(entries: readonly (readonly [key: string, version: string])[], depth: number): MerkleTree {
  const leaves = new Map<number, number>();
  for (const [key, version] of entries.toSorted(([a], [b]) => (a < b ? -1 : 1))) {
    const leaf = leafOf(key, depth);
    leaves.set(leaf, murmur3(`${leaves.get(leaf) ?? 0} ${key} ${version}`));
  }
  return treeAbove(leaves, depth);
}

function treeAbove(leaves: ReadonlyMap<number, number>, depth: number): MerkleTree {
  const hashes = new Map(leaves);
  let level = new Set(leaves.keys());
  for (let height = 0; height < depth; height++) {
    const parents = new Set([...level].map((node) => node >> 1));
    for (const node of parents)
      hashes.set(node, murmur3(`${hashes.get(2 * node) ?? 0} ${hashes.get(2 * node + 1) ?? 0}`));
    level = parents;
  }
  return { depth, hashes };
}

export const hashAt = ({ hashes }: MerkleTree, node: number): number => hashes.get(node) ?? 0;

/** The leaves in which two Merkle trees differ, and the cost of finding them. */
export interface TreeDifference {
  readonly leaves: readonly number[];
  /** The number of tree nodes whose hashes were compared. */
  readonly compared: number;
}

/**
 * Finds the leaves in which `tree` differs from a remote tree of the same depth, given that their roots differ. For
 * each level it yields the node numbers to compare, and the caller passes back the remote hashes.
 */
export function* differingLeaves(tree: MerkleTree): Generator<readonly number[], readonly number[], readonly number[]> {
  let nodes: readonly number[] = [ROOT];
  for (let level = 0; level < tree.depth && nodes.length > 0; level++) {
    const children = nodes.flatMap((node) => [2 * node, 2 * node + 1]);
    const theirs = yield children;
    nodes = children.filter((node, i) => hashAt(tree, node) !== theirs[i]);
  }
  return nodes;
}

/** Compares two local Merkle trees of the same depth and returns the leaves that differ. */
export function treeDifference(a: MerkleTree, b: MerkleTree): TreeDifference {
  let compared = 1;
  if (hashAt(a, ROOT) === hashAt(b, ROOT)) return { leaves: [], compared };
  const walk = differingLeaves(a);
  let step = walk.next();
  for (; step.done !== true; step = walk.next(step.value.map((node) => hashAt(b, node)))) compared += step.value.length;
  return { leaves: step.value, compared };
}
