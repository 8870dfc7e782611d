/**
 * Raft: a replicated log with an elected leader, and a key-value store built on it.
 *
 * Sources: Ongaro and Ousterhout, "In Search of an Understandable Consensus Algorithm", USENIX ATC 2014 (extended
 * version, cited as "paper"), and Ongaro, "Consensus: Bridging Theory and Practice", Stanford 2014 ("dissertation").
 * Each file covers one concern, and the code cites the section behind each rule.
 *
 * Guarantees, with up to f of 2f + 1 voters down: reads and updates are linearizable, and each update of a session is
 * applied exactly once. Safety requires only durable terms, votes and log entries. Message loss, pauses and clock skew
 * cause only delay. Lease reads are the exception, because they require bounded clock drift. Corrupted records are
 * detected (storage.ts), but Raft cannot tolerate a disk that acknowledges writes and then loses them.
 *
 * Elections use randomised timeouts, pre-vote and check-quorum (election.ts). Replication pipelines appends, resolves
 * conflicts one term at a time and commits only entries of the current term (replication.ts, responses.ts,
 * following.ts, leading.ts). Snapshots are sent in chunks (applying.ts, installing.ts). Membership changes use joint
 * consensus and learners (membership.ts). See also reads.ts for read-index and lease reads, requests.ts for sessions,
 * and transfer.ts for leadership transfer.
 *
 * Simplifications: each server compacts its log independently, a snapshot is one string taken in one step, and all
 * servers know the initial configuration.
 */
import { checkOptions, defineModel, type Actor, type Flow } from '../../sim/internal.ts';
import type { ComponentResponse, ComponentRequest } from '../base/component-request.ts';
import { serveComponentRequest, type StoreOperations } from '../replication/component-requests.ts';
import { unlessDiskFull } from '../base/unless-disk-full.ts';
import { leaderForwarder } from '../replication/forwarding.ts';
import { awaitLeader } from '../replication/election-timing.ts';
import { otherLeader } from '../replication/leadership.ts';
import { onAppended, onInstalled } from './responses.ts';
import { onElectionTimeout, onHeartbeat, onRequestVote, onTimeoutNow, onVote } from './election.ts';
import { onAppend } from './following.ts';
import { onInstall } from './installing.ts';
import { reconfigure } from './membership.ts';
import type { RaftProtocol } from './raft-protocol.ts';
import { freshState, type RaftContext, type RaftState } from './raft-state.ts';
import { read, readIndex } from './reads.ts';
import { recoveredState } from './recovery.ts';
import { open, update } from './requests.ts';
import { RAFT_OPTIONS, raftSettings, type RaftOptions, type RaftSettings } from './settings.ts';
import { transfer } from './transfer.ts';

function* ask(asked: ComponentRequest, settings: RaftSettings, ctx: RaftContext): Flow<ComponentResponse> {
  const own: StoreOperations = {
    read: (request) => read(request, settings, ctx),
    update: (command) => update(command, settings, ctx),
  };
  if (settings.service !== undefined) yield* ctx.work(settings.service.sample(ctx.random));
  return yield* serveComponentRequest(asked, own, ctx);
}

/**
 * Creates one server of a Raft group, which uses leader election and a majority quorum to replicate a key-value store.
 * Use the same actor for all nodes.
 * @throws ConfigError if an option is invalid.
 */
export function raft(given: RaftOptions): Actor<RaftState, RaftProtocol> {
  return raftServer(given, false);
}

/** Creates a Raft server. An embedded one stores the data of another model. */
export function raftServer(options: RaftOptions, isEmbedded: boolean): Actor<RaftState, RaftProtocol> {
  checkOptions(options, RAFT_OPTIONS, 'raft');
  const settings = { ...raftSettings(options), isEmbedded };
  const byLeader = leaderForwarder([...settings.nodes.values()], settings.maxWait, otherLeader);
  return defineModel<RaftState, RaftProtocol>({
    role: 'replica',
    vocabulary: {
      leading: ['leader'],
      changing: ['precandidate', 'candidate'],
      rivals: options.nodes.map(({ id }) => id),
      hidden: ['round', 'roundWanted', 'sentAt', 'heardAt', 'serial', 'firstCopy', 'countedBy'],
      times: ['heardFrom'],
      messages: {
        append: 'replication message',
        appended: 'replication acknowledgement',
        requestVote: 'vote request',
        vote: 'vote',
        install: 'snapshot',
      },
    },
    init: () => freshState(settings),
    recover: (disk, ctx) => recoveredState(disk, settings, ctx),
    start(state, ctx) {
      if (state.broken !== '') return;
      if (state.term === 0 && ctx.self.id === options.firstCandidate) ctx.setTimer('election', 0);
      else awaitLeader(settings, ctx);
    },
    on: {
      requestVote: (state, message, ctx) => onRequestVote(state, message, settings, ctx),
      vote: (state, message, ctx) => onVote(state, message, settings, ctx),
      append: (state, message, ctx) => onAppend(state, message, settings, ctx),
      appended: (state, message, ctx) => onAppended(state, message, settings, ctx),
      install: (state, message, ctx) => onInstall(state, message, settings, ctx),
      installed: (state, message, ctx) => onInstalled(state, message, settings, ctx),
      timeoutNow: (state, message, ctx) => onTimeoutNow(state, message, settings, ctx),
    },
    flows: {
      read: (request, ctx) =>
        settings.followerReads
          ? read(request, settings, ctx)
          : byLeader('read', request, ctx, (own) => read(own, settings, ctx)),
      update: (request, ctx) => byLeader('update', request, ctx, (own) => update(own, settings, ctx)),
      open: (request, ctx) => byLeader('open', request, ctx, () => open(settings, ctx)),
      readIndex: (_request, ctx) => readIndex(settings, ctx),
      reconfigure: (request, ctx) => reconfigure(request, settings, ctx),
      transfer: (request, ctx) => transfer(request, settings, ctx),
    },
    // Any server forwards the request to the leader, so callers need not know which one leads.
    optionalFlows: {
      ask: (asked, ctx) => byLeader('ask', { ...asked, passOn: true }, ctx, (own) => ask(own, settings, ctx)),
    },
    timers: {
      election: (state, ctx) => onElectionTimeout(state, settings, ctx),
      heartbeat: (state, ctx) => unlessDiskFull(() => onHeartbeat(state, settings, ctx)),
    },
    phase: ({ broken, role }) => (broken === '' ? role : 'broken'),
  });
}
