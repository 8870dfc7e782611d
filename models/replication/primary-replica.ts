/**
 * Primary-replica replication. The primary orders all updates in a log, ships the log to its replicas, and serves all
 * reads unless `readFrom` is set (standby.ts). If it stops responding, another node takes over according to one of four failover policies:
 *
 * - `naive`: a replica promotes itself after the election timeout. If the cause is a network partition, two primaries
 *   acknowledge updates. When they reconnect, the later term wins and the other primary truncates what it had
 *   acknowledged. This is the split brain of asynchronous replication with automatic failover.
 * - `quorum`: a new primary needs a majority of votes, and nodes do not vote while they hear from a primary. A primary
 *   steps down if no majority responds within its lease. Every append carries its term as a fencing token and replicas
 *   reject older terms, so a synchronous group loses no acknowledged update. With `semi-sync`, a new primary needs the
 *   votes of all nodes but one. Reads rely on the lease alone, so they can be stale if clocks drift by more than the
 *   margin between lease and election timeout.
 * - `fenced`: like `quorum` with `sync`, but a read waits until a majority has confirmed the primary after the read
 *   arrived (read index). This is safe whatever clocks and messages do; timing affects only liveness.
 * - `operator`: nodes never promote themselves; an external operator does, on a schedule or during an outage
 *   (failover-operator.ts). Terms act as fencing tokens, but a primary does not step down by itself and serves reads
 *   without confirmation, so a partitioned primary may return stale data. With `onReplicaLoss` the group keeps serving
 *   without a majority, and synchronous groups never serve stale reads (in-sync-members.ts).
 *
 * `fenced` is Raft without snapshots and membership changes (Ongaro and Ousterhout, "In Search of an Understandable
 * Consensus Algorithm", USENIX ATC 2014): terms, one durable vote per term, votes only for up-to-date logs, log
 * matching by index and term, and majority commit of current-term entries. It stays linearizable under crashes that
 * lose unsynced writes, any partition, message loss, duplication, reordering, pauses and clock drift, and stays
 * available with f of 2f + 1 nodes down. It does not tolerate a majority of disks losing synced data. Updates carry a
 * session and a sequence number, and are applied exactly once (§8).
 */
import {
  checkOptions,
  copyOf,
  defineModel,
  reject,
  type Actor,
  type CallError,
  type Flow,
  type Micros,
  type Sampler,
} from '../../sim/internal.ts';
import type { ComponentResponse, ComponentRequest } from '../base/component-request.ts';
import { deadlineOf, workBefore } from '../storage/deadline-work.ts';
import { requireExpected, serveComponentRequest, type StoreOperations } from './component-requests.ts';
import type { Command, ReadReply, ReadRequest, UpdateReply } from './command.ts';
import { ownEntriesDurable } from './election.ts';
import { appendToAll, shipNew } from './log-shipping.ts';
import { leaderForwarder } from './forwarding.ts';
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
import { requestDispatcher } from './request-dispatch.ts';
import { readStandby } from './standby.ts';
import { adoptTail } from './tail-adoption.ts';
import { readSentence } from '../base/sentences.ts';
import { replicaVocabulary, formatChange } from './replica-wording.ts';

/**
 * Creates a node of a primary-replica key-value store with a configurable failover policy, replication mode and
 * replication lag. Use the same actor for all nodes.
 * @throws ConfigError if an option is invalid.
 */
export function primaryReplica(options: PrimaryReplicaOptions): Actor<ReplicaState, ReplicaProtocol> {
  checkOptions(options, PRIMARY_REPLICA_OPTIONS, 'primaryReplica');
  const settings = replicaSettings(options);
  const byPrimary = leaderForwarder(settings.nodes, settings.maxWait, otherPrimary);
  const handlers = replicaHandlers(settings);
  const dispatch = requestDispatcher(settings, {
    asPrimary: (asked, ctx) => ask(asked, settings, ctx),
    asReplica: (asked, ctx) => readStandby(asked, settings, ctx),
  });
  return defineModel<ReplicaState, ReplicaProtocol>({
    ...handlers,
    role: 'replica',
    vocabulary: replicaVocabulary(settings),
    init: freshState,
    recover: recoveredState,
    flows: {
      read: (request, ctx) => byPrimary('read', request, ctx, (own) => read(own, settings, ctx)),
      update: (request, ctx) => byPrimary('update', request, ctx, (own) => update(own, settings, ctx)),
      ...handlers.flows,
    },
    // Any node accepts component requests and forwards them, so callers need not know the primary.
    optionalFlows: {
      ask: dispatch,
      takeBack: (tail, ctx) => adoptTail(tail, settings, ctx),
      ...handlers.optionalFlows,
    },
  });
}

function* read(
  { key }: ReadRequest,
  settings: ReplicaSettings,
  ctx: ReplicaContext,
  deadline = Infinity,
): Flow<ReadReply> {
  if (settings.service !== undefined) yield* serve(settings.service, deadline, settings, ctx);
  if (settings.failover === 'fenced') yield* confirmed(settings, ctx);
  else if (settings.tracksMembers) {
    mustBePrimary(ctx.state, settings, ctx);
    yield* untilReadable(ctx.state.termStart, settings, ctx);
  } else trusted(ctx.state, settings, ctx);
  ctx.narrator?.say(readSentence(key, ctx.state.store.values[key], ctx));
  return { value: copyOf(ctx.state.store.values[key] ?? null) };
}

/**
 * Allows a read from local state without confirming leadership. This is correct only while there is no other primary.
 */
function trusted(state: ReplicaState, settings: ReplicaSettings, ctx: ReplicaContext): void {
  mustBePrimary(state, settings, ctx);
  const catchingUp = settings.failover !== 'naive' && state.commit < state.termStart;
  if (catchingUp) throw reject('not-ready', `${ctx.self.id} is catching up`);
}

/**
 * Read index: waits until a majority has confirmed, after the read began, that this node is still the primary (Ongaro's
 * thesis, §6.4).
 */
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

/** Appends an update to the log, ships it, and responds once it is committed. */
function* update(
  command: Command,
  settings: ReplicaSettings,
  ctx: ReplicaContext,
  deadline = Infinity,
): Flow<UpdateReply> {
  if (settings.service !== undefined) yield* serve(settings.service, deadline, settings, ctx);
  const entry = ctx.update((state) => {
    mustBePrimary(state, settings, ctx);
    mustBeWritable(state, settings, ctx);
    if (isApplied(state, command)) return undefined;
    if (command.expected !== undefined) {
      const pending = state.log.slice(state.commit).flatMap((one) => one.command ?? []);
      requireExpected(command, state.store, pending, ctx);
    }
    const index = appendCommand(state, command, ctx);
    if (settings.replication !== 'async')
      ctx.narrator?.say(`logs ${formatChange(command)} and sends it to its replicas`);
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
    if (command.token !== undefined && !isApplied(state, command))
      throw reject('stale-token', `token ${command.token} is below ${state.store.tokens?.get(command.key)}`);
    state.acknowledged++;
    const last = state.store.sessions[command.session];
    if (last !== undefined && last.seq > command.seq) throw overtaken(command, last.seq);
    return { applied: last === undefined || last.applied };
  });
}

/**
 * Returns whether the update has already been applied. Rejects it if a later update of the same session has been
 * applied.
 */
function isApplied({ store }: ReplicaState, command: Command): boolean {
  const { session, seq, operation } = command;
  if (operation !== undefined) return store.operations?.has(operation) === true;
  const last = store.sessions[session]?.seq ?? 0;
  if (last > seq) throw overtaken(command, last);
  return last === seq;
}

/**
 * Returns the error for an update that a later one of its session has superseded. It is indefinite, because a session
 * remembers only its last update.
 */
const overtaken = ({ session, seq }: Command, last: number): CallError =>
  reject('superseded', `update ${seq} of session ${session} was superseded by update ${last}`, undefined, false);

/** Spends the service time on the primary. Other nodes reject the request first, at no cost. */
function* serve(service: Sampler, deadline: Micros, settings: ReplicaSettings, ctx: ReplicaContext): Flow {
  mustBePrimary(ctx.state, settings, ctx);
  yield* workBefore(deadline, service, ctx);
}

function ask(asked: ComponentRequest, settings: ReplicaSettings, ctx: ReplicaContext): Flow<ComponentResponse> {
  const deadline = deadlineOf(asked, settings.dropExpired, ctx);
  const token = settings.fencing ? asked.token : undefined;
  const own: StoreOperations = {
    read: (request) => read(request, settings, ctx, deadline),
    update: (command) => update(token === undefined ? command : { ...command, token }, settings, ctx, deadline),
  };
  return serveComponentRequest(asked, own, ctx);
}
