/**
 * Hinted handoff and key transfer: sends the cells that a node holds for other nodes to their owners.
 *
 * *Hints* (Dynamo, section 4.6) are cells stored for an unreachable owner. They are sent when the owner is reachable
 * again, and deleted once it acknowledges them.
 *
 * *Stray cells* are on nodes that stopped owning them after a membership change. A stray cell, or a hint for a node
 * that has left the ring, is sent to all current owners and deleted once they all have it. No other key transfer
 * exists: a joining node receives its ranges from their former owners, and a leaving node hands off all its data.
 */
import { CallError, copyOf, type Flow } from '../../sim/index.ts';
import { entryOf, handedOver, keepDurably, OWN, ownEntries } from '../storage/cell-tables.ts';
import type { DynamoSettings } from './dynamo-settings.ts';
import { ownersOf, type DynamoContext } from './dynamo-state.ts';
import { callPeer } from './reachability.ts';

/** Runs one round of hinted handoff, which tries once to deliver each hint and stray cell. */
export function* handOff(settings: DynamoSettings, ctx: DynamoContext): Flow {
  for (const owner of Object.keys(ctx.state.hints)) {
    const left = ctx.state.members[owner]?.status !== 'in';
    for (const key of Object.keys(ctx.state.hints[owner] ?? {})) {
      const to = left ? ownersOf(key, ctx.state, settings) : [owner];
      // If the owner did not accept this hint, skip its other hints in this round.
      if (!(yield* handOver(owner, key, to, settings, ctx)) && !left) break;
    }
  }
  for (const key of ownEntries(ctx.state).keys()) {
    const owners = ownersOf(key, ctx.state, settings);
    if (!owners.includes(ctx.self.id)) yield* handOver(OWN, key, owners, settings, ctx);
  }
}

/** Sends a cell to every node in `to`, and deletes it once they all have it. Returns false if one of them fails. */
function* handOver(
  owner: string,
  key: string,
  to: readonly string[],
  settings: DynamoSettings,
  ctx: DynamoContext,
): Flow<boolean> {
  const entry = entryOf(ctx.state, owner, key);
  if (entry === undefined) return true;
  const { record } = entry;
  const request = { key, cell: copyOf(entry.cell) };
  try {
    for (const node of to) {
      // A fallback node that has become an owner stores the cell as its own.
      if (node === ctx.self.id) yield* keepDurably(OWN, request, settings, ctx);
      else yield* callPeer(node, 'store', request, settings, ctx, 2 * settings.attempt);
    }
    ctx.update((state) => handedOver(state, owner, key, record, settings, ctx));
    return true;
  } catch (error) {
    if (!(error instanceof CallError)) throw error;
    return false;
  }
}
