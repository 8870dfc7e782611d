/** The handlers that replicate the log and change the primary. They are the same whatever the log's entries mean. */
import type { Flow } from '../../sim/index.ts';
import { onAskVote, onHeartbeat, onElectionTimeout, onVoted } from './election.ts';
import { onAppend, onAppended, shipHeld } from './log-shipping.ts';
import { confirmMembers, fence, pauseWrites, polledStatus, promote } from './promotion.ts';
import type { Append, Appended, ReplicaProtocol, ReplicaSettings, Vote, VoteRequest } from './replica-protocol.ts';
import { awaitPrimary } from './replica-role.ts';
import type { ReplicaContext, ReplicaState } from './replica-state.ts';

type Payload<M extends keyof ReplicaProtocol> = Parameters<ReplicaProtocol[M]>[0];

/**
 * Returns the shared parts of a replica's actor definition. The order of the handlers determines message numbers, and
 * therefore digests.
 */
export function replicaHandlers(settings: ReplicaSettings) {
  type State = ReplicaState;
  type Ctx = ReplicaContext;
  return {
    start(state: State, ctx: Ctx): void {
      // The node may have voted just before it crashed, so it refuses to vote for one election timeout.
      state.heardAt = ctx.clock.monotonic;
      awaitPrimary(state, settings, ctx);
      if (!settings.startsAtOnce || ctx.clock.monotonic > 0) return;
      state.heardAt -= settings.electionTimeout;
      if (ctx.self.id === settings.nodes[0]?.id) ctx.setTimer('election', 0);
    },
    on: {
      append: (state: State, message: Append, ctx: Ctx) => onAppend(state, message, settings, ctx),
      appended: (state: State, message: Appended, ctx: Ctx) => onAppended(state, message, settings, ctx),
      askVote: (state: State, message: VoteRequest, ctx: Ctx) => onAskVote(state, message, settings, ctx),
      voted: (state: State, message: Vote, ctx: Ctx) => onVoted(state, message, settings, ctx),
      status: (state: State, _request: Payload<'status'>, ctx: Ctx) => polledStatus(state, settings, ctx),
    },
    flows: {
      fence: ({ term }: Payload<'fence'>, ctx: Ctx) => fence(term, settings, ctx),
      promote: (request: Payload<'promote'>, ctx: Ctx): Flow => promote(request, settings, ctx),
    },
    optionalFlows: {
      confirmMembers: (request: Payload<'confirmMembers'>, ctx: Ctx): Flow => confirmMembers(request, settings, ctx),
      pauseWrites: (request: Payload<'pauseWrites'>, ctx: Ctx): Flow => pauseWrites(request, settings, ctx),
    },
    timers: {
      election: (state: State, ctx: Ctx) => onElectionTimeout(state, settings, ctx),
      heartbeat: (state: State, ctx: Ctx) => onHeartbeat(state, settings, ctx),
      ship: (state: State, ctx: Ctx) => shipHeld(state, settings, ctx),
    },
    phase: (state: State): string => (state.broken ? 'broken' : state.role),
  };
}
