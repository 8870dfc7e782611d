/**
 * Hinted handoff and key transfer: sends the cells that a node holds for other nodes to their owners.
 *
 * *Hints* (Dynamo, section 4.6) are cells stored for an unreachable owner. They are sent when the owner is reachable
 * again, and deleted once it acknowledges them.
 *
 * *Stray cells* are on nodes that stopped owning them after a membership change. A stray cell, or a hint for a node
 * that has left the ring, is sent to all current owners and deleted once they all have it. Without bootstrap
 * (resizing.ts), this is how a joining node receives its ranges and a leaving node hands off its data.
 */
import { byName, CallError, copyOf, type Flow } from '../../sim/index.ts';
import { unlessDiskFull } from '../base/unless-disk-full.ts';
import { entryOf, handedOver, keep, keepDurably, OWN, ownEntries } from '../storage/cell-tables.ts';
import { durable } from '../storage/commit-log.ts';
import type { KeyedCell } from './dynamo-protocol.ts';
import type { DynamoSettings } from './dynamo-settings.ts';
import { ownersOf, type DynamoContext } from './dynamo-state.ts';
import { rangesHeld } from './range-index.ts';
import { callPeer } from './reachability.ts';
import { pendingOwnersOf } from './ring-plan.ts';

/** Stores a hint for `node` on the coordinator, unless the hint window has passed. Returns whether it was stored. */
export function hint(node: string, { key, cell }: KeyedCell, settings: DynamoSettings, ctx: DynamoContext): boolean {
  const now = ctx.clock.monotonic;
  let isKept = false;
  // If the disk is full, the hint is dropped and only repair can update the replica.
  unlessDiskFull(() =>
    ctx.update((state) => {
      state.downSince ??= byName();
      const since = (state.downSince[node] ??= now);
      if (now - since >= settings.hintWindow) return;
      keep(state, node, key, cell, settings, ctx);
      isKept = true;
    }),
  );
  ctx.narrator?.say(`keeps ${isKept ? 'a' : 'no'} hint of ${key} for ${node}, which has not confirmed the write`);
  return isKept;
}

/** Merges cells into this node's own, and waits until they are durable. */
export function* keepAll(cells: readonly KeyedCell[], settings: DynamoSettings, ctx: DynamoContext): Flow<void> {
  ctx.update((state) => {
    for (const { key, cell } of cells) keep(state, OWN, key, cell, settings, ctx);
  });
  yield* durable(settings, ctx);
}

/** Runs one round of hinted handoff, which tries once to deliver each hint and stray cell. */
export function* handOff(settings: DynamoSettings, ctx: DynamoContext): Flow {
  const writersOf = (key: string): readonly string[] => [
    ...new Set([...ownersOf(key, ctx.state, settings), ...pendingOwnersOf(key, ctx.state, settings)]),
  ];
  for (const owner of Object.keys(ctx.state.hints)) {
    const left = ctx.state.members[owner]?.status !== 'in';
    const keys = Object.keys(ctx.state.hints[owner] ?? {});
    for (const batch of batchesOf(keys, left ? writersOf : () => [owner], settings.handOffBatch)) {
      // If the owner did not accept these hints, skip its other hints in this round.
      if (!(yield* handOver(owner, batch, settings, ctx)) && !left) break;
    }
  }
  const { lists } = settings.placementOf(ctx.state.ring);
  const isOwned = (range: number): boolean => (lists[range] ?? []).slice(0, settings.replicas).includes(ctx.self.id);
  if ([...rangesHeld(ctx.self, ctx.state, settings).keys()].every(isOwned)) return;
  const own = [...ownEntries(ctx.state).keys()];
  for (const batch of batchesOf(own, writersOf, settings.handOffBatch))
    if (!batch.to.includes(ctx.self.id)) yield* handOver(OWN, batch, settings, ctx);
}

interface Batch {
  readonly keys: readonly string[];
  readonly to: readonly string[];
}

/** Groups keys by their receivers. It is lazy, because the ring can change during a round. */
function* batchesOf(
  keys: readonly string[],
  receiversOf: (key: string) => readonly string[],
  size: number,
): Iterable<Batch> {
  const labelOf = (key: string): string => receiversOf(key).toSorted().join();
  for (let first = 0; first < keys.length; first += size)
    for (const [label, group] of Map.groupBy(keys.slice(first, first + size), labelOf)) {
      const same = group.filter((key) => labelOf(key) === label);
      if (same[0] !== undefined) yield { keys: same, to: receiversOf(same[0]) };
    }
}

/** Sends cells to every receiver, and deletes them once all have them. Returns false if one of the receivers fails. */
function* handOver(owner: string, { keys, to }: Batch, settings: DynamoSettings, ctx: DynamoContext): Flow<boolean> {
  const step = ctx.state.plan?.step;
  if (owner === OWN && settings.streamingTime > 0) yield* ctx.sleep(Math.round(keys.length * settings.streamingTime));
  const entries = keys.flatMap((key) => {
    const entry = entryOf(ctx.state, owner, key);
    return entry === undefined ? [] : { key, record: entry.record, cell: copyOf(entry.cell) };
  });
  if (entries.length === 0) return true;
  const cells = entries.map(({ key, cell }) => ({ key, cell }));
  const forget = (): void =>
    ctx.update((state) => entries.forEach(({ key, record }) => handedOver(state, owner, key, record, settings, ctx)));
  try {
    for (const node of to) yield* deliver(node, cells, settings, ctx);
    if (ctx.narrator)
      for (const { key } of cells)
        ctx.narrator.say(`has handed ${owner === OWN ? key : `its hint of ${key}`} to ${to.join(', ')}`);
    // After another change to the ring, this node may own the keys again.
    if (ctx.state.plan?.step === step) forget();
    return true;
  } catch (error) {
    if (!(error instanceof CallError)) throw error;
    return false;
  }
}

function* deliver(node: string, cells: readonly KeyedCell[], settings: DynamoSettings, ctx: DynamoContext): Flow {
  const timeout = 2 * settings.attempt;
  // A fallback node that has become an owner stores the cells as its own.
  if (node === ctx.self.id) for (const one of cells) yield* keepDurably(OWN, one, settings, ctx);
  else if (cells.length === 1) yield* callPeer(node, 'store', cells[0] as KeyedCell, settings, ctx, timeout);
  else yield* callPeer(node, 'load', { cells }, settings, ctx, timeout);
}
