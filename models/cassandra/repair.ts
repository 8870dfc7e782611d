/**
 * Anti-entropy repair. In one pass, a node compares Merkle trees with every other replica of its ranges and exchanges
 * the rows that differ, as in Dynamo.
 *
 * A tombstone counts as *repaired* if the node had it at the start and all other replicas then confirm that they have
 * it on disk. No replica can have missed that deletion, so the tombstone may be purged. If a replica does not take
 * part, no tombstone in its ranges is marked.
 */
import { CallError, type Flow } from '../../sim/index.ts';
import { compareWith } from '../dynamo/anti-entropy.ts';
import { othersIn } from '../dynamo/background.ts';
import { ownEntries } from '../storage/cell-tables.ts';
import { durable } from '../storage/commit-log.ts';
import { ownersOf } from '../dynamo/dynamo-state.ts';
import { attempt } from '../base/attempt.ts';
import type { CassandraProtocol, KeyedVersion } from './cassandra-protocol.ts';
import type { CassandraSettings } from './cassandra-settings.ts';
import type { CassandraContext, CassandraState } from './cassandra-state.ts';
import { textOf, type RowVersion } from './row-versions.ts';
import { deletedKeys, tombstoneOf } from './tombstones.ts';

type Request = Parameters<CassandraProtocol['holds']>[0];

/** Repairs all ranges that this node replicates. */
export function* repair(settings: CassandraSettings, ctx: CassandraContext): Flow {
  const entries = deletedKeys(ctx.self, ctx.state).size === 0 ? [] : [...ownEntries(ctx.state)];
  const tombstones = entries.flatMap(([key, { cell }]): KeyedVersion[] => {
    const version = cell as RowVersion;
    return version.value === null ? [{ key, version: textOf(version) }] : [];
  });
  const confirmed = new Map<string, readonly string[]>();
  try {
    yield* durable(settings, ctx);
    for (const peer of othersIn(ctx)) {
      if (!(yield* compareWith(peer, settings, ctx))) continue;
      const shared = tombstones.filter(({ key }) => ownersOf(key, ctx.state, settings).includes(peer));
      if (shared.length > 0) confirmed.set(peer, yield* ask(peer, shared, settings, ctx));
    }
  } catch (error) {
    if (!(error instanceof CallError)) throw error;
  }
  const versions = tombstones.filter(({ key }) =>
    ownersOf(key, ctx.state, settings).every((node) => node === ctx.self.id || confirmed.get(node)?.includes(key)),
  );
  if (versions.length === 0) return;
  ctx.update((state) => mark(state, { versions }));
  for (const peer of confirmed.keys()) ctx.send(nodeOf(peer, settings), 'repaired', { versions });
}

const nodeOf = (peer: string, { peers }: CassandraSettings) => peers[peer] as NonNullable<(typeof peers)[string]>;

/** Returns the keys of the versions that the peer has on disk, or an empty list if the call fails. */
function* ask(
  peer: string,
  versions: readonly KeyedVersion[],
  settings: CassandraSettings,
  ctx: CassandraContext,
): Flow<readonly string[]> {
  return (yield* attempt(ctx.call(nodeOf(peer, settings), 'holds', { versions }, { timeout: settings.attempt }))) ?? [];
}

/** Returns the keys for which this node has exactly the given version, after making them durable. */
export function* holds(
  { versions }: Request,
  settings: CassandraSettings,
  ctx: CassandraContext,
): Flow<readonly string[]> {
  const held = versions.filter(({ key, version }) => isHeld(ctx.state, key, version)).map(({ key }) => key);
  yield* durable(settings, ctx);
  return held;
}

/** Records that all replicas have these tombstones. */
export function mark(state: CassandraState, { versions }: Request): void {
  for (const { key, version } of versions) if (isHeld(state, key, version)) state.repaired[key] = version;
}

function isHeld(state: CassandraState, key: string, version: string): boolean {
  const tombstone = tombstoneOf(state, key);
  return tombstone !== undefined && textOf(tombstone) === version;
}
