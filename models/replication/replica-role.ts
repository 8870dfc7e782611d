/** A replica's role transitions and election timer. */
import type { Flow, Micros } from '../../sim/index.ts';
import { syncOrStop } from '../base/sync-or-stop.ts';
import type { ReplicaSettings } from './replica-protocol.ts';
import { enterTerm, type ReplicaContext, type ReplicaState } from './replica-state.ts';
import { termAt } from './replicated-log.ts';

/** The signal that wakes requests waiting for the commit index to advance or for this node to stop being primary. */
export const PROGRESS = 'progress';

/** Means "never in this incarnation". It is earlier than any monotonic clock reading. */
export const NEVER_HEARD = -1;

/**
 * Returns the election timeout. With naive or operator failover, or before the first term, it grows with the node's
 * rank, so that the first live node takes over before the second (like VRRP's skew time, RFC 5798 §6.1). Otherwise it
 * is random, so that split votes are rare.
 */
function electionDelay(
  term: number,
  { failover, electionTimeout, nodes }: ReplicaSettings,
  ctx: ReplicaContext,
): Micros {
  if (failover !== 'naive' && failover !== 'operator' && term > 0)
    return electionTimeout + ctx.random.int(electionTimeout);
  const rank = nodes.findIndex((node) => node.id === ctx.self.id);
  return electionTimeout + Math.floor((rank * electionTimeout) / 4);
}

/** Resets the election timer. */
export const awaitPrimary = ({ term }: ReplicaState, settings: ReplicaSettings, ctx: ReplicaContext): void =>
  ctx.setTimer('election', electionDelay(term, settings, ctx));

/** Becomes a replica of `primary` ('' if unknown) in the current term. */
export function becomeReplica(
  state: ReplicaState,
  primary: string,
  settings: ReplicaSettings,
  ctx: ReplicaContext,
): void {
  if (state.role !== 'replica') {
    ctx.note(
      `no longer ${state.role} in term ${state.term}: ${primary === '' ? 'no primary known' : `follows ${primary}`}`,
    );
    ctx.cancelTimer('heartbeat');
    ctx.signal(PROGRESS);
    state.role = 'replica';
    state.votes = [];
    state.trial = false;
    state.peers = {};
  }
  state.primary = primary;
  awaitPrimary(state, settings, ctx);
}

/** Enters a later term as a replica, whatever the node's current role. */
export function followTerm(state: ReplicaState, term: number, settings: ReplicaSettings, ctx: ReplicaContext): void {
  enterTerm(state, term, '', ctx);
  becomeReplica(state, '', settings, ctx);
}

/** Waits until all writes are on disk. If the fsync fails, the node stops participating. */
export function* onDisk(settings: ReplicaSettings, ctx: ReplicaContext): Flow {
  const { term, votedFor, log } = ctx.state;
  const index = log.length;
  const lastTerm = termAt(log, index);
  yield* syncOrStop(ctx, (state) => {
    becomeReplica(state, '', settings, ctx);
    ctx.cancelTimer('election');
    state.broken = true;
  });
  ctx.update(({ synced, log: now }) => {
    if (term > synced.term || (term === synced.term && votedFor !== '')) {
      synced.term = term;
      synced.votedFor = votedFor;
    }
    // Advance the synced index, unless the entry was truncated during the fsync.
    if (index > synced.index && index <= now.length && termAt(now, index) === lastTerm) synced.index = index;
  });
}

/** Returns whether a majority, including this node, has responded to appends sent within the lease period. */
export function holdsLease(state: ReplicaState, settings: ReplicaSettings, ctx: ReplicaContext): boolean {
  const since = ctx.clock.monotonic - settings.lease;
  let answering = 1;
  for (const peer of Object.values(state.peers))
    if (peer.heardFrom !== NEVER_HEARD && peer.heardFrom >= since) answering++;
  return answering >= settings.majority;
}
