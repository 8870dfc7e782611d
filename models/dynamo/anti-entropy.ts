/**
 * Anti-entropy (Dynamo, section 4.7). A node compares Merkle trees with a peer for each range that both own, and
 * exchanges the keys in the leaves that differ. This repairs what hinted handoff and read repair miss: a replica whose
 * hints were lost with a fallback node, or one that restarted with an empty disk.
 */
import { CallError, copyOf, type Actor, type Flow } from '../../sim/index.ts';
import { ownEntries } from '../storage/cell-tables.ts';
import type { DynamoProtocol, KeyedCell } from './dynamo-protocol.ts';
import type { DynamoSettings } from './dynamo-settings.ts';
import { nodeNamed, requireServing, type DynamoContext, type DynamoState } from './dynamo-state.ts';
import { keepAll } from './hinted-handoff.ts';
import { differingLeaves, hashAt, leafOf, merkleTree, ROOT, type MerkleTree } from './merkle-tree.ts';
import { rangeOf } from './preference-list.ts';
import { rangesHeld } from './range-index.ts';
import { callPeer } from './reachability.ts';
import { formatCell } from './dynamo-wording.ts';

/** Returns the Merkle tree of this node's own cells in a range. */
const treeOf = (state: DynamoState, range: number, settings: DynamoSettings, { self }: DynamoContext): MerkleTree =>
  rangesHeld(self, state, settings).get(range)?.tree ?? merkleTree([], settings.treeDepth);

/** Returns the cells in the given leaves of a range's tree. */
const cellsUnder = (
  state: DynamoState,
  range: number,
  leaves: readonly number[],
  { ranges, treeDepth }: DynamoSettings,
): readonly KeyedCell[] =>
  [...ownEntries(state)]
    .filter(([key]) => rangeOf(key, ranges) === range && leaves.includes(leafOf(key, treeDepth)))
    .map(([key, { cell }]) => ({ key, cell: copyOf(cell) }));

type ComparingStep = 'roots' | 'hashes' | 'leaves';

/** Returns the handlers for a peer's Merkle tree requests. */
export const comparingSteps = (
  settings: DynamoSettings,
): Pick<Required<NonNullable<Actor<DynamoState, Pick<DynamoProtocol, ComparingStep>>['on']>>, ComparingStep> => ({
  roots(state, { roots }, ctx) {
    requireServing(state);
    return roots
      .filter(({ range, hash }) => hashAt(treeOf(state, range, settings, ctx), ROOT) !== hash)
      .map(({ range }) => range);
  },
  hashes(state, { range, nodes }, ctx) {
    requireServing(state);
    const tree = treeOf(state, range, settings, ctx);
    return nodes.map((node) => hashAt(tree, node));
  },
  leaves(state, { range, leaves }) {
    requireServing(state);
    return cellsUnder(state, range, leaves, settings);
  },
});

/** Runs anti-entropy with one peer. Returns false if it did not finish; a later round then does the rest. */
export function* compareWith(peer: string, settings: DynamoSettings, ctx: DynamoContext): Flow<boolean> {
  const shared = sharedRanges(peer, settings, ctx);
  if (shared.length === 0) return true;
  try {
    const roots = shared.map((range) => ({ range, hash: hashAt(treeOf(ctx.state, range, settings, ctx), ROOT) }));
    const ranges = yield* callPeer(peer, 'roots', { roots }, settings, ctx);
    for (const range of ranges) yield* exchange(peer, range, settings, ctx);
    return true;
  } catch (error) {
    if (!(error instanceof CallError)) throw error;
    return false;
  }
}

/** Returns the ranges that both this node and the peer own. */
function sharedRanges(peer: string, settings: DynamoSettings, ctx: DynamoContext): readonly number[] {
  const { lists } = settings.placementOf(ctx.state.ring);
  return lists.flatMap((list, range) => {
    const owners = list.slice(0, settings.replicas);
    return owners.includes(peer) && owners.includes(ctx.self.id) ? [range] : [];
  });
}

/** Finds the differing leaves of a range level by level, then synchronises their keys in both directions. */
function* exchange(peer: string, range: number, settings: DynamoSettings, ctx: DynamoContext): Flow {
  const walk = differingLeaves(treeOf(ctx.state, range, settings, ctx));
  let step = walk.next();
  while (step.done !== true) {
    const nodes: readonly number[] = step.value;
    const theirs = yield* callPeer(peer, 'hashes', { range, nodes }, settings, ctx);
    ctx.count('tree nodes compared', nodes.length);
    step = walk.next(theirs);
  }
  const leaves = step.value;
  if (leaves.length === 0) return;
  const theirs = yield* callPeer(peer, 'leaves', { range, leaves }, settings, ctx);
  yield* keepAll(theirs, settings, ctx);
  yield* send(peer, cellsUnder(ctx.state, range, leaves, settings), theirs, settings, ctx);
}

/** Sends the cells that differ from the peer's. */
function* send(
  peer: string,
  mine: readonly KeyedCell[],
  theirs: readonly KeyedCell[],
  settings: DynamoSettings,
  ctx: DynamoContext,
): Flow {
  const { versioning } = settings;
  const byKey = new Map(theirs.map(({ key, cell }) => [key, cell]));
  for (const { key, cell } of mine) {
    const known = byKey.get(key) ?? versioning.empty;
    if (versioning.compare(known, cell) === 'equal') continue;
    ctx.count('cells repaired');
    ctx.narrator?.say(`sends ${key} = ${formatCell(cell, settings)} to ${peer}, whose copy differs (anti-entropy)`);
    yield* ctx.call(nodeNamed(peer, settings), 'store', { key, cell }, { timeout: 2 * settings.attempt });
  }
}
