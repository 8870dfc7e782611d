/** The conditions that a primary checks, or waits for, before it responds to a client. */
import { reject, type Flow } from '../../sim/index.ts';
import { heldLeaseAt, writeQuorum } from './in-sync-members.ts';
import { reachedBy } from './quorum-index.ts';
import type { ReplicaSettings } from './replica-protocol.ts';
import { holdsLease, NEVER_HEARD, PROGRESS } from './replica-role.ts';
import type { ReplicaContext, ReplicaState } from './replica-state.ts';
import { untilSignalled } from '../base/wait-for-signal.ts';

export const otherPrimary = ({ role, primary }: ReplicaState): string => (role === 'primary' ? '' : primary);

/** Rejects the request unless this node believes that it is the primary. */
export function mustBePrimary(state: ReplicaState, settings: ReplicaSettings, ctx: ReplicaContext): void {
  const isActivePrimary =
    state.role === 'primary' && (settings.failover !== 'quorum' || holdsLease(state, settings, ctx));
  if (isActivePrimary) return;
  throw reject('not-primary', `${ctx.self.id} is not primary`, { primary: otherPrimary(state) });
}

/** Returns the write quorum of the whole group, which is the minimum in `read-only` mode. */
const fullQuorum = ({ replication, nodes }: ReplicaSettings): number => writeQuorum(replication, nodes.length);

/** Returns whether the operator has paused updates for a switchover. */
export const isPaused = ({ pausedUntil }: ReplicaState, ctx: ReplicaContext): boolean =>
  pausedUntil !== undefined && pausedUntil > ctx.clock.monotonic;

/** Rejects an update during a switchover, or while a `read-only` group has too few in-sync members. */
export function mustBeWritable(state: ReplicaState, settings: ReplicaSettings, ctx: ReplicaContext): void {
  const { inSync } = state;
  if (isPaused(state, ctx)) throw reject('read-only', `${ctx.self.id} has paused writes for a switchover`);
  if (settings.onReplicaLoss === 'read-only' && inSync !== undefined && inSync.members.length < fullQuorum(settings))
    throw reject('read-only', `${ctx.self.id} has too few synchronous replicas to accept writes`);
}

/** Waits until the update that ends at `index` may be acknowledged. */
export function untilReplicated(term: number, index: number, settings: ReplicaSettings, ctx: ReplicaContext): Flow {
  return until(ctx, settings, term, true, ({ commit, durable, peers }) => {
    if (commit < index) return false;
    const { onReplicaLoss, replication } = settings;
    if (onReplicaLoss !== 'read-only' && onReplicaLoss !== 'block') return true;
    const replicas = Object.values(peers).filter((one) => onReplicaLoss !== 'block' || one.heardFrom !== NEVER_HEARD);
    const reached = [durable, ...replicas.map(({ matched }) => matched)];
    return reachedBy(writeQuorum(replication, reached.length), reached) >= index;
  });
}

/**
 * Waits until the log is committed up to `index` and, in a group with in-sync members, until a read that arrives now cannot
 * be stale. Unless `needsCommit` is set, a commit that waits for a semi-synchronous replica does not stop the read.
 */
export function untilReadable(
  index: number,
  settings: ReplicaSettings,
  ctx: ReplicaContext,
  needsCommit = false,
): Flow {
  const arrival = ctx.clock.monotonic;
  const visible = (state: ReplicaState): number =>
    settings.semiSyncTimeout === undefined || needsCommit ? state.commit : state.durable;
  const isReadable = (state: ReplicaState): boolean =>
    visible(state) >= index && (state.inSync === undefined || heldLeaseAt(state, arrival, settings));
  return until(ctx, settings, ctx.state.term, false, isReadable);
}

/**
 * Waits until `reached` returns true. Rejects the request if the term ends or the wait times out. If `begun` is true,
 * the rejection is indefinite.
 */
export function* until(
  ctx: ReplicaContext,
  settings: ReplicaSettings,
  term: number,
  begun: boolean,
  reached: (state: ReplicaState) => boolean,
): Flow {
  const refusal = { code: 'not-replicated', what: 'gave up waiting for its replicas' };
  yield* untilSignalled({ signal: PROGRESS, maxWait: settings.maxWait, effect: begun, refusal }, ctx, (state) => {
    if (state.role !== 'primary' || state.term !== term) {
      const what = `${ctx.self.id} is no longer primary of term ${term}`;
      throw reject('not-primary', what, { primary: state.primary }, !begun);
    }
    return reached(state);
  });
}
