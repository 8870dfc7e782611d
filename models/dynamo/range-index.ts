/** Keeps the Merkle trees of a node's ranges up to date, at a cost that depends on its recent writes and not on its size. */
import { cellIndex } from '../storage/cell-index.ts';
import type { DynamoSettings } from './dynamo-settings.ts';
import { MerkleLeaves } from './merkle-tree.ts';
import { rangeOf } from './preference-list.ts';

/** Returns the leaves of each range in which a node has cells of its own. */
export const rangesHeld = cellIndex<Map<number, MerkleLeaves>, DynamoSettings>(
  () => new Map(),
  (held, key, entry, { ranges, treeDepth, versioning }) => {
    const range = rangeOf(key, ranges);
    const leaves = held.getOrInsertComputed(range, () => new MerkleLeaves(treeDepth));
    leaves.set(key, entry && versioning.textOf(entry.cell));
    if (leaves.isEmpty) held.delete(range);
  },
);
