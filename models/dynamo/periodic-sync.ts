/**
 * Cassandra's periodic commit log. A replica acknowledges a write from the page cache, so a power loss takes the writes
 * since the last sync. No hints exist for those, so only a repair brings them back.
 */
import { copyOf, type Flow, type Micros } from '../../sim/index.ts';
import { attempt } from '../base/attempt.ts';
import { recoverLog } from '../base/recover-log.ts';
import { unlessDiskFull } from '../base/unless-disk-full.ts';
import { ownEntries } from '../storage/cell-tables.ts';
import { synced } from '../storage/commit-log.ts';
import { othersIn } from './background.ts';
import type { DynamoProtocol, KeyedCell } from './dynamo-protocol.ts';
import type { DynamoSettings } from './dynamo-settings.ts';
import { nodeNamed, ownersOf, type DynamoContext } from './dynamo-state.ts';
import type { Written } from './generic-requests.ts';
import { keepAll } from './hinted-handoff.ts';

/** The log of the wall-clock times at which syncs began. */
const SYNCS = 'syncs';

export function* syncPeriodically(every: Micros, settings: DynamoSettings, ctx: DynamoContext): Flow {
  const last = recoverLog<Micros>(SYNCS, ctx.disk, ctx).at(-1);
  if (last !== undefined && settings.repairAfterCrash)
    for (const peer of othersIn(ctx)) ctx.spawn(attempt(repairFrom(peer, last - settings.maxWait, settings, ctx)));
  while (!ctx.state.broken) {
    unlessDiskFull(() => ctx.disk.append(SYNCS, ctx.clock.wall));
    yield* synced(settings, ctx);
    yield* ctx.sleep(every);
  }
}

function* repairFrom(peer: string, since: Micros, settings: DynamoSettings, ctx: DynamoContext): Flow {
  const request = { node: ctx.self.id, since };
  const cells = yield* ctx.call(nodeNamed(peer, settings), 'recent', request, { timeout: settings.maxWait });
  yield* keepAll(cells, { ...settings, fsync: 'always' }, ctx);
}

/** Returns the cells that a node may have lost. The writes that it missed while it was down are left to hints. */
export function recentCells(
  { node, since }: Parameters<DynamoProtocol['recent']>[0],
  settings: DynamoSettings,
  { state, clock }: DynamoContext,
): readonly KeyedCell[] {
  const downtime = clock.monotonic - (state.downSince?.[node] ?? clock.monotonic);
  const isRecent = ({ at }: Written): boolean => at >= since && at <= clock.wall - downtime;
  return [...ownEntries(state)]
    .filter(([, { cell }]) => (settings.versioning.read(cell).values as readonly Written[]).some(isRecent))
    .filter(([key]) => ownersOf(key, state, settings).includes(node))
    .map(([key, { cell }]) => ({ key, cell: copyOf(cell) }));
}
