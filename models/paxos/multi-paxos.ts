/**
 * Multi-Paxos: a replicated log with a stable leader, and a key-value store built on it.
 *
 * Sources: Lamport, "The part-time parliament", TOCS 1998, and "Paxos made simple", 2001, whose sections the code
 * cites; Chandra, Griesemer and Redstone, "Paxos made live: an engineering perspective", PODC 2007; Howard, Malkhi and
 * Spiegelman, "Flexible Paxos: quorum intersection revisited", OPODIS 2016. Each log slot is one Paxos instance
 * (single-decree.ts). The leader runs phase 1 once for all slots, so a command costs one round trip and 2 (n − 1)
 * messages.
 *
 * Guarantees, while a quorum for each phase is reachable: reads and updates are linearizable, and each update of a
 * session is applied exactly once. Safety requires only that promises and votes are durable before they are sent.
 * Messages may be lost, duplicated or delayed, clocks may drift freely, and there may be several leaders at once.
 * Corrupted records are detected (storage.ts), but Paxos cannot tolerate a disk that acknowledges writes and then loses
 * them.
 *
 * The acceptor is in accepting.ts. The proposer is in electing.ts (phase 1, filling gaps with no-ops) and leading.ts
 * (phase 2, retransmission, heartbeats). The learner is in learning.ts: the leader announces how far the log is chosen,
 * and a lagging server requests slots or receives a snapshot. Reads are in requests.ts.
 *
 * Simplifications: membership is fixed, a snapshot is taken in one step and sent in one message, and the leader has no
 * lease.
 */
import { checkOptions, defineModel, type Actor } from '../../sim/internal.ts';
import { unlessDiskFull } from '../base/unless-disk-full.ts';
import { leaderForwarder } from '../replication/forwarding.ts';
import { awaitLeader } from '../replication/election-timing.ts';
import { otherLeader } from '../replication/leadership.ts';
import { onAccept, onPrepare } from './accepting.ts';
import { onCanvass, onCanvassed, onElectionTimeout, onPromise, onRefused } from './electing.ts';
import { onAccepted, onAlive, onHeartbeat, onHeartbeatTimer } from './leading.ts';
import { onCatchUp, onChosen, onSnapshot } from './learning.ts';
import type { MultiPaxosProtocol } from './multi-paxos-protocol.ts';
import { freshState, type MultiPaxosState } from './multi-paxos-state.ts';
import { recoveredState } from './recovery.ts';
import { open, read, update } from './requests.ts';
import { MULTI_PAXOS_OPTIONS, multiPaxosSettings, type MultiPaxosOptions } from './settings.ts';

/**
 * Creates one server of a Multi-Paxos group, which uses leader election and a quorum for each phase to replicate a
 * key-value store. Use the same actor for all nodes.
 * @throws ConfigError if an option is invalid.
 */
export function multiPaxos(options: MultiPaxosOptions): Actor<MultiPaxosState, MultiPaxosProtocol> {
  checkOptions(options, MULTI_PAXOS_OPTIONS, 'multiPaxos');
  const settings = multiPaxosSettings(options);
  const byLeader = leaderForwarder(settings.nodes, settings.maxWait, otherLeader);
  return defineModel<MultiPaxosState, MultiPaxosProtocol>({
    role: 'replica',
    vocabulary: {
      leading: ['leader'],
      changing: ['canvassing', 'candidate'],
      rivals: options.nodes.map(({ id }) => id),
      hidden: ['roundWanted', 'sentAt', 'heardAt', 'serial', 'firstCopy'],
      times: ['heardFrom'],
    },
    init: freshState,
    recover: recoveredState,
    start(state, ctx) {
      if (state.broken === '') awaitLeader(settings, ctx);
    },
    on: {
      canvass: (state, message, ctx) => onCanvass(state, message, settings, ctx),
      canvassed: (state, message, ctx) => onCanvassed(state, message, settings, ctx),
      prepare: (state, message, ctx) => onPrepare(state, message, settings, ctx),
      promise: (state, message, ctx) => onPromise(state, message, settings, ctx),
      accept: (state, message, ctx) => onAccept(state, message, settings, ctx),
      accepted: (state, message, ctx) => onAccepted(state, message, settings, ctx),
      refused: (state, message, ctx) => onRefused(state, message, settings, ctx),
      heartbeat: (state, message, ctx) => onHeartbeat(state, message, settings, ctx),
      alive: (state, message, ctx) => onAlive(state, message, settings, ctx),
      catchUp: (state, message, ctx) => onCatchUp(state, message, settings, ctx),
      chosen: (state, message, ctx) => onChosen(state, message, settings, ctx),
      snapshot: (state, message, ctx) => onSnapshot(state, message, settings, ctx),
    },
    flows: {
      read: (request, ctx) => byLeader('read', request, ctx, (own) => read(own, settings, ctx)),
      update: (request, ctx) => byLeader('update', request, ctx, (own) => update(own, settings, ctx)),
      open: (request, ctx) => byLeader('open', request, ctx, () => open(settings, ctx)),
    },
    timers: {
      election: (state, ctx) => onElectionTimeout(state, settings, ctx),
      heartbeat: (state, ctx) => unlessDiskFull(() => onHeartbeatTimer(state, settings, ctx)),
    },
    phase: ({ broken, role }) => (broken === '' ? role : 'broken'),
  });
}
