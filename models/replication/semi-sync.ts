/**
 * MySQL's semi-synchronous replication. A commit waits for one replica, but only until a timeout. The primary then
 * acknowledges commits alone, until a replica has caught up. No other node knows of that, so a failover can lose them.
 *
 * Simplified: the timeout counts from the last acknowledgement of a replica, or from the commit if that is later.
 */
import type { Micros } from '../../sim/index.ts';
import type { ReplicaContext, ReplicaState } from './replica-state.ts';

/** Returns the last log index that the primary may commit. Call it whenever an update or a replica makes progress. */
export function semiSyncIndex(state: ReplicaState, timeout: Micros, ctx: ReplicaContext): number {
  const now = ctx.clock.monotonic;
  const wait = (state.semiSync ??= { acknowledged: 0, waitsSince: undefined, isOff: false });
  const replicated = Math.max(0, ...Object.values(state.peers).map(({ matched }) => matched));
  if (replicated > wait.acknowledged) wait.waitsSince = undefined;
  wait.acknowledged = replicated;
  if (wait.isOff && replicated >= state.commit) {
    wait.isOff = false;
    ctx.note('a replica has caught up: replicates semi-synchronously again');
  }
  // The entry that starts a term is no commit of a client, so it waits for no replica.
  const index = Math.max(replicated, state.termStart);
  if (wait.isOff || index >= state.durable) return state.durable;
  wait.waitsSince ??= now;
  if (now - wait.waitsSince < timeout) return index;
  wait.isOff = true;
  wait.waitsSince = undefined;
  ctx.note('no replica has acknowledged in time: continues asynchronously');
  return state.durable;
}
