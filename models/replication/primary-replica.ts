/**
 * Primary-replica: one node, the primary, orders all updates in a log and ships it to its replicas; it answers all reads.
 *
 * When the primary falls silent another node takes over. Four policies:
 *
 * - `naive`: a replica that has heard nothing for the election timeout makes itself primary. Silence may be the network's, and
 *   then there are two primaries that both acknowledge. When they meet again the later term wins and the other one cuts off
 *   whatever it has acknowledged on its own. This is the split brain of asynchronous replication with automatic failover.
 * - `quorum`: a new primary needs the votes of a majority, and voters stay loyal to a primary that they have heard recently; a
 *   primary that has not heard from a majority for a lease steps down, and answers reads on the strength of its lease alone.
 *   Right as long as clocks drift little and no message is older than the margin between lease and election timeout: replicas
 *   do not look at the term of what they are sent.
 * - `fenced`: in addition every append carries its term as a fencing token and replicas refuse older ones; an update is
 *   acknowledged when it is on a majority of disks in the term of its primary; a read waits until a majority has confirmed the
 *   primary after it was asked (read-index). Right whatever clocks and messages do; time matters only for progress.
 * - `operator`: no node promotes itself; somebody outside does, on a schedule or when nobody serves (failover-operator.ts). Terms fence
 *   as above, but a primary does not step down by itself, and answers reads unasked: those may be stale while it is cut off.
 *   With `onReplicaLoss` the group keeps serving without a majority, and synchronous groups never serve stale reads (in-sync-members.ts).
 *
 * `fenced` is Raft without snapshots and membership change (Ongaro and Ousterhout, "In Search of an Understandable Consensus
 * Algorithm", USENIX ATC 2014): terms, one durable vote a term, votes for logs at least as recent only, matching by index and
 * term, commitment of own-term entries by majority. Under crashes that lose unsynced writes, partitions of any shape, loss,
 * duplication, reordering, pauses and drift it stays linearizable, with f of 2f + 1 nodes down it goes on. It does not survive
 * disks that lose what they have confirmed on a majority. Updates carry (session, number) and are applied once (§8).
 */
import {
  checkOptions,
  copyOf,
  defineActor,
  reject,
  type Actor,
  type CallError,
  type Flow,
  type Sampler,
} from '../../sim/index.ts';
import type { ComponentResponse, ComponentRequest } from '../base/component-request.ts';
import { answered, type OwnOperations } from './ask-group.ts';
import type { Command, ReadReply, ReadRequest, UpdateReply } from './command.ts';
import { ownEntriesDurable } from './election.ts';
import { appendToAll, shipNew } from './log-shipping.ts';
import { servedByLeader } from './passing-on.ts';
import {
  PRIMARY_REPLICA_OPTIONS,
  replicaSettings,
  type PrimaryReplicaOptions,
  type ReplicaProtocol,
  type ReplicaSettings,
} from './replica-protocol.ts';
import { mustBePrimary, mustBeWritable, otherPrimary, until, untilReadable, untilReplicated } from './primary-waits.ts';
import { replicaHandlers } from './replica-handlers.ts';
import { freshState, recoveredState, type ReplicaContext, type ReplicaState } from './replica-state.ts';
import { appendCommand } from './replicated-log.ts';
import { takeBack } from './taken-back.ts';

/** One node of the group. All nodes are given the same actor. Throws ConfigError naming the option. */
export function primaryReplica(options: PrimaryReplicaOptions): Actor<ReplicaState, ReplicaProtocol> {
  checkOptions(options, PRIMARY_REPLICA_OPTIONS, 'primaryReplica');
  const settings = replicaSettings(options);
  const byPrimary = servedByLeader(settings.nodes, settings.patience, otherPrimary);
  const handlers = replicaHandlers(settings);
  return defineActor<ReplicaState, ReplicaProtocol>({
    ...handlers,
    role: 'replica',
    init: freshState,
    recover: recoveredState,
    flows: {
      read: (request, ctx) => byPrimary('read', request, ctx, (own) => read(own, settings, ctx)),
      update: (request, ctx) => byPrimary('update', request, ctx, (own) => update(own, settings, ctx)),
      ...handlers.flows,
    },
    // Any node can be asked: it knows who the primary is, and whoever asks need not.
    doors: {
      ask: (asked, ctx) => byPrimary('ask', { ...asked, passOn: true }, ctx, (own) => ask(own, settings, ctx)),
      takeBack: (tail, ctx) => takeBack(tail, settings, ctx),
      ...handlers.doors,
    },
  });
}

function* read({ key }: ReadRequest, settings: ReplicaSettings, ctx: ReplicaContext): Flow<ReadReply> {
  if (settings.service !== undefined) yield* serve(settings.service, settings, ctx);
  if (settings.failover === 'fenced') yield* confirmed(settings, ctx);
  else if (settings.tracksMembers) {
    mustBePrimary(ctx.state, settings, ctx);
    yield* untilReadable(ctx.state.termStart, settings, ctx);
  } else trusted(ctx.state, settings, ctx);
  return { value: copyOf(ctx.state.store.values[key] ?? null) };
}

/** Answers from its own state, unasked: right only while nobody else is primary. */
function trusted(state: ReplicaState, settings: ReplicaSettings, ctx: ReplicaContext): void {
  mustBePrimary(state, settings, ctx);
  const catchingUp = settings.failover !== 'naive' && state.commit < state.termStart;
  if (catchingUp) throw reject('not-ready', `${ctx.self.id} is catching up`);
}

/** Read-index: waits until a majority has confirmed, after the read began, that this is still the primary (thesis, §6.4). */
function* confirmed(settings: ReplicaSettings, ctx: ReplicaContext): Flow {
  const { term, round, index } = ctx.update((state) => {
    mustBePrimary(state, settings, ctx);
    appendToAll(state, settings, ctx);
    return { term: state.term, round: state.round, index: Math.max(state.commit, state.termStart) };
  });
  yield* until(ctx, settings, term, false, (state) => {
    const confirming = 1 + Object.values(state.peers).filter((peer) => peer.round >= round).length;
    return confirming >= settings.majority && state.commit >= index;
  });
}

/** Appends, ships, and answers once the entry is committed. */
function* update(command: Command, settings: ReplicaSettings, ctx: ReplicaContext): Flow<UpdateReply> {
  if (settings.service !== undefined) yield* serve(settings.service, settings, ctx);
  const entry = ctx.update((state) => {
    mustBePrimary(state, settings, ctx);
    mustBeWritable(state, settings, ctx);
    if (isApplied(state, command)) return undefined;
    const index = appendCommand(state, command, ctx);
    shipNew(state, index, settings, ctx);
    return { term: state.term, index };
  });
  if (entry !== undefined) {
    yield* ownEntriesDurable(entry.term, entry.index, settings, ctx);
    yield* untilReplicated(entry.term, entry.index, settings, ctx);
  } else if (settings.onReplicaLoss === 'read-only') {
    // The first attempt may have been committed on fewer disks than an acknowledgement requires.
    yield* untilReplicated(ctx.state.term, ctx.state.commit, settings, ctx);
  }
  return ctx.update((state) => {
    state.acknowledged++;
    const last = state.store.sessions[command.session];
    if (last !== undefined && last.seq > command.seq) throw overtaken(command, last.seq);
    return { applied: last === undefined || last.applied };
  });
}

/** Whether the update has been applied before. Refuses one that another of its session has overtaken. */
function isApplied({ store }: ReplicaState, command: Command): boolean {
  const { session, seq, operation } = command;
  if (operation !== undefined) return store.operations?.has(operation) === true;
  const last = store.sessions[session]?.seq ?? 0;
  if (last > seq) throw overtaken(command, last);
  return last === seq;
}

/** A session is for one request at a time: nobody knows whether this one was applied before the later one, or never. */
const overtaken = ({ session, seq }: Command, last: number): CallError =>
  reject('superseded', `session ${session} has gone on from ${seq} to ${last}`, undefined, false);

/** Work for whoever is primary; the others refuse before it. */
function* serve(service: Sampler, settings: ReplicaSettings, ctx: ReplicaContext): Flow {
  mustBePrimary(ctx.state, settings, ctx);
  yield* ctx.work(service.sample(ctx.random));
}

function ask(asked: ComponentRequest, settings: ReplicaSettings, ctx: ReplicaContext): Flow<ComponentResponse> {
  const own: OwnOperations = {
    read: (request) => read(request, settings, ctx),
    update: (command) => update(command, settings, ctx),
  };
  return answered(asked, own, ctx);
}
