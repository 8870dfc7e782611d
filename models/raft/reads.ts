/**
 * Linearizable reads that bypass the log (dissertation §6.4).
 *
 * Read index: the leader notes its commit index, confirms its leadership with a heartbeat round that starts after the
 * read arrived, and responds once that index is applied. Reads that arrive during a round share the next one.
 *
 * Lease reads (§6.4.1): if a quorum has acknowledged a message sent less than one lease ago, that quorum will not vote
 * yet, so no other leader can exist. This holds *only if clock drift is bounded*: the leader's clock must not run
 * slower, nor a follower's faster, than the lease allows for.
 */
import { copyOf, reject, type Flow } from '../../sim/index.ts';
import type { ReadReply, ReadRequest } from '../replication/command.ts';
import { requireLeader } from '../replication/leadership.ts';
import { roundDone } from './responses.ts';
import type { RaftContext, RaftState } from './raft-state.ts';
import { leaseEnd } from './roles.ts';
import { nodeNamed, type RaftSettings } from './settings.ts';
import { heartbeatAll } from './replication.ts';
import { until } from './waiting.ts';
import { readSentence } from '../base/sentences.ts';

export function* read({ key }: ReadRequest, settings: RaftSettings, ctx: RaftContext): Flow<ReadReply> {
  if (ctx.state.role !== 'leader' && settings.followerReads) {
    const { index } = yield* askReadIndex(settings, ctx);
    yield* until({ term: null, effect: false }, settings, ctx, ({ appliedIndex }) => appliedIndex >= index);
  } else if (!mayTrust(ctx.state, settings, ctx)) {
    yield* readIndex(settings, ctx);
  }
  if (!settings.isEmbedded) ctx.narrator?.say(readSentence(key, ctx.state.machine.values[key], ctx));
  return { value: copyOf(ctx.state.machine.values[key] ?? null) };
}

/**
 * Requests the read index from the leader. The follower serves the read from its own state once it has applied that
 * index.
 */
function* askReadIndex(settings: RaftSettings, ctx: RaftContext): Flow<{ readonly index: number }> {
  const { leader, broken } = ctx.state;
  if (leader === '' || broken !== '') throw reject('not-leader', `${ctx.self.id} knows no leader`, { primary: '' });
  return yield* ctx.call(nodeNamed(settings, leader), 'readIndex', {}, { timeout: settings.maxWait });
}

/**
 * Returns whether the leader may serve a read without a heartbeat round. Rejects the request if this server is not the
 * leader.
 */
function mayTrust(state: RaftState, settings: RaftSettings, ctx: RaftContext): boolean {
  requireLeader(state, ctx);
  if (settings.reads === 'local') return true;
  // A leader does not know the true commit index until it has committed an entry of its own term (§6.4, step 1).
  if (state.commitIndex < state.termStart) return false;
  // Recompute the expiry, because a membership change also moves it.
  const end = leaseEnd(state, settings, ctx);
  return end !== null && ctx.clock.monotonic <= end;
}

/**
 * Returns the read index, once it is applied and a quorum has confirmed that this server was leader when the read
 * arrived.
 */
export function* readIndex(settings: RaftSettings, ctx: RaftContext): Flow<{ readonly index: number }> {
  const { term, round, index } = ctx.update((state) => {
    requireLeader(state, ctx);
    // Everything committed in earlier terms precedes the first entry of this term (§6.4, step 1).
    const needed = Math.max(state.commitIndex, state.termStart);
    if (roundDone(state, state.round, ctx)) heartbeatAll(state, settings, ctx);
    else {
      state.roundWanted = true;
      return { term: state.term, round: state.round + 1, index: needed };
    }
    return { term: state.term, round: state.round, index: needed };
  });
  yield* until(
    { term, effect: false },
    settings,
    ctx,
    (state) => state.appliedIndex >= index && roundDone(state, round, ctx),
  );
  return { index };
}
