/** The optional background work that Dynamo and Cassandra nodes share, and the handlers that it needs. */
import type { Actor, Flow, Micros } from '../../sim/index.ts';
import { attempt } from '../base/attempt.ts';
import { resetIndexes } from '../storage/cell-index.ts';
import { othersIn } from './background.ts';
import type { MaintenanceProtocol } from './dynamo-protocol.ts';
import type { DynamoSettings } from './dynamo-settings.ts';
import { requireServing, spendServiceTime, type DynamoContext, type DynamoState } from './dynamo-state.ts';
import { keepAll } from './hinted-handoff.ts';
import { recentCells, syncPeriodically } from './periodic-sync.ts';
import { callPeer } from './reachability.ts';
import { followPlan, resizingFlows } from './resizing.ts';

export const maintenanceFlows = (
  settings: DynamoSettings,
): NonNullable<Actor<DynamoState, MaintenanceProtocol>['optionalFlows']> => ({
  ...resizingFlows(settings),
  *load({ cells }, ctx) {
    requireServing(ctx.state);
    yield* keepAll(cells, settings, ctx);
  },
  *recent(request, ctx) {
    const cells = recentCells(request, settings, ctx);
    yield* spendServiceTime(settings, ctx);
    return cells;
  },
});

export function startMaintenance(settings: DynamoSettings, ctx: DynamoContext): void {
  const { resizing, syncEvery, heartbeatEvery } = settings;
  resetIndexes(ctx.self);
  if (resizing !== undefined) ctx.spawn(followPlan(settings, ctx));
  if (syncEvery !== undefined) ctx.spawn(syncPeriodically(syncEvery, settings, ctx));
  if (heartbeatEvery !== undefined) ctx.spawn(probeSuspects(heartbeatEvery, settings, ctx));
}

/** An empty batch serves as the heartbeat, because it costs the receiver no service time. */
function* probeSuspects(every: Micros, settings: DynamoSettings, ctx: DynamoContext): Flow {
  for (;;) {
    yield* ctx.sleep(every);
    for (const node of othersIn(ctx).filter((one) => ctx.state.suspected[one] !== undefined))
      ctx.spawn(attempt(callPeer(node, 'load', { cells: [] }, settings, ctx)));
  }
}
