/**
 * Leader election in Multi-Paxos. A candidate runs phase 1 for all slots at once ("Paxos made simple", §3: "a newly
 * chosen leader executes phase 1 for infinitely many instances"), then re-proposes the values that it found.
 *
 * A server first canvasses the others to see whether they have lost the leader too (a pre-vote), so ballots increase
 * only when a candidate can win. Canvassing, timeouts and stepping down affect only liveness. Safety holds even with
 * several leaders at once.
 */
import type { Flow } from '../../sim/index.ts';
import { unlessDiskFull } from '../base/unless-disk-full.ts';
import { awaitLeader } from '../replication/election-timing.ts';
import { mayPromise, reportsFrom } from './accepting.ts';
import { ballotAbove } from './ballots.ts';
import { applyChosen, askForChosen, learn } from './learning.ts';
import { heartbeatAll, proposeAt } from './leading.ts';
import type { Canvass, Canvassed, Promised, Proposal, Refused, Report } from './multi-paxos-protocol.ts';
import type { Candidacy, MultiPaxosState, PaxosContext } from './multi-paxos-state.ts';
import { becomeFollower, hasLiveLeader } from './roles.ts';
import { nodeNamed, type MultiPaxosSettings } from './settings.ts';
import { onDisk, writePromise } from './storage.ts';
import { recordSentPromise } from './sent-state.ts';

/** Handles an election timeout without contact from a leader. */
export function onElectionTimeout(state: MultiPaxosState, settings: MultiPaxosSettings, ctx: PaxosContext): void {
  awaitLeader(settings, ctx);
  // A server that has lost votes cannot be a candidate, because its own promise could omit one.
  if (state.role === 'leader' || !mayPromise(state)) return;
  state.leader = '';
  unlessDiskFull(() => {
    if (settings.canvass) canvass(state, settings, ctx);
    else stand(state, settings, ctx);
  });
}

const nextBallot = ({ seen, promised }: MultiPaxosState, { nodes }: MultiPaxosSettings, ctx: PaxosContext): number =>
  ballotAbove(
    Math.max(seen, promised),
    nodes.findIndex(({ id }) => id === ctx.self.id),
    nodes.length,
  );

function canvass(state: MultiPaxosState, settings: MultiPaxosSettings, ctx: PaxosContext): void {
  becomeFollower(state, '', settings, ctx);
  const ballot = nextBallot(state, settings, ctx);
  state.role = 'canvassing';
  state.ballot = ballot;
  state.willing = [ctx.self.id];
  ctx.note(`election timeout: canvasses for ballot ${ballot}`);
  if (settings.prepareQuorum === 1) {
    stand(state, settings, ctx);
    return;
  }
  for (const node of settings.nodes)
    if (node.id !== ctx.self.id) ctx.send(node, 'canvass', { from: ctx.self.id, ballot }, { sizeBytes: 128 });
}

export function onCanvass(
  state: MultiPaxosState,
  message: Canvass,
  settings: MultiPaxosSettings,
  ctx: PaxosContext,
): void {
  if (!mayPromise(state)) return;
  const { from, ballot } = message;
  const { promised } = state;
  const willing = ballot > promised && !hasLiveLeader(state, settings, ctx);
  ctx.send(
    nodeNamed(settings, from),
    'canvassed',
    { from: ctx.self.id, ballot, willing, promised },
    { sizeBytes: 128 },
  );
}

export function onCanvassed(
  state: MultiPaxosState,
  { from, ballot, willing, promised }: Canvassed,
  settings: MultiPaxosSettings,
  ctx: PaxosContext,
): void {
  if (state.broken !== '') return;
  state.seen = Math.max(state.seen, promised);
  if (state.role !== 'canvassing' || ballot !== state.ballot || !willing || state.willing.includes(from)) return;
  state.willing.push(from);
  if (state.willing.length >= settings.prepareQuorum) stand(state, settings, ctx);
}

/** Becomes a candidate with a new ballot, and promises that ballot itself. */
function stand(state: MultiPaxosState, settings: MultiPaxosSettings, ctx: PaxosContext): void {
  const ballot = nextBallot(state, settings, ctx);
  becomeFollower(state, '', settings, ctx);
  writePromise(state, ballot, ctx);
  state.role = 'candidate';
  state.ballot = ballot;
  state.seen = ballot;
  state.candidacy = { from: state.appliedTo + 1, promises: [], found: {} };
  ctx.note(`becomes a candidate with ballot ${ballot}`);
  awaitLeader(settings, ctx);
  ctx.spawn(campaign(ballot, settings, ctx));
}

/** Sends phase 1a once the candidate's own promise is durable. Otherwise a crash could make it reuse the ballot. */
function* campaign(ballot: number, settings: MultiPaxosSettings, ctx: PaxosContext): Flow {
  yield* onDisk(settings, ctx);
  ctx.update((state) => {
    const { candidacy } = state;
    if (state.role !== 'candidate' || state.ballot !== ballot || candidacy === null) return;
    recordSentPromise(state, ballot);
    const message = { from: ctx.self.id, ballot, slot: candidacy.from };
    for (const node of settings.nodes)
      if (node.id !== ctx.self.id) ctx.send(node, 'prepare', message, { sizeBytes: 128 });
    count(state, candidacy, ctx.self.id, reportsFrom(state, candidacy.from), settings, ctx);
  });
}

/** Handles a phase 1b (promise) message. */
export function onPromise(
  state: MultiPaxosState,
  message: Promised,
  settings: MultiPaxosSettings,
  ctx: PaxosContext,
): void {
  const { candidacy } = state;
  const { from, ballot, reports, compactedTo } = message;
  if (state.role !== 'candidate' || ballot !== state.ballot || candidacy === null) return;
  if (candidacy.promises.includes(from)) return;
  if (compactedTo >= candidacy.from) {
    // The acceptor can no longer report the values of compacted slots, so the candidate must learn them first.
    ctx.note(`is missing slots that ${from} has compacted: catches up first`);
    becomeFollower(state, '', settings, ctx);
    askForChosen(state, from, settings, ctx);
    return;
  }
  count(state, candidacy, from, reports, settings, ctx);
}

function count(
  state: MultiPaxosState,
  candidacy: Candidacy,
  from: string,
  reports: readonly Report[],
  settings: MultiPaxosSettings,
  ctx: PaxosContext,
): void {
  candidacy.promises.push(from);
  for (const report of reports) {
    const known = candidacy.found[report.slot];
    // P2c: use the value of the highest-numbered proposal that any acceptor has accepted (§2.2).
    if (known === undefined || (!known.chosen && (report.chosen || report.ballot > known.ballot)))
      candidacy.found[report.slot] = report;
  }
  if (candidacy.promises.length >= settings.prepareQuorum) takeOver(state, candidacy, settings, ctx);
}

/** Becomes leader after a quorum has promised, and re-proposes the slots that earlier leaders may have started (§3). */
function takeOver(state: MultiPaxosState, { found }: Candidacy, settings: MultiPaxosSettings, ctx: PaxosContext): void {
  const { ballot } = state;
  let top = state.appliedTo;
  for (const report of Object.values(found)) {
    top = Math.max(top, report.slot);
    if (report.chosen) learn(state, report.slot, report.content, ctx);
  }
  applyChosen(state, settings, ctx);
  const proposals: Proposal[] = [];
  for (let slot = state.appliedTo + 1; slot <= top; slot++) {
    const report = found[slot];
    // Gaps are filled with no-ops (§3).
    if (report?.chosen !== true) proposals.push({ slot, content: report?.content ?? { kind: 'none' } });
  }
  state.role = 'leader';
  state.leader = ctx.self.id;
  state.candidacy = null;
  state.nextSlot = top + 1;
  state.barrier = top;
  state.round = 0;
  state.roundWanted = false;
  state.leaderSince = ctx.clock.monotonic;
  state.pending = {};
  state.peers = {};
  for (const { id } of settings.nodes) if (id !== ctx.self.id) state.peers[id] = { round: 0, heardFrom: null };
  ctx.cancelTimer('election');
  ctx.setTimer('heartbeat', settings.heartbeat);
  ctx.count('elections');
  ctx.note(`becomes leader in ballot ${ballot}; re-proposes ${proposals.length} slots up to ${top}`);
  proposeAt(state, proposals, settings, ctx);
  heartbeatAll(state, settings, ctx);
}

/** Handles a rejection, and steps down if an acceptor has promised a higher ballot than this server's. */
export function onRefused(
  state: MultiPaxosState,
  { ballot, promised }: Refused,
  settings: MultiPaxosSettings,
  ctx: PaxosContext,
): void {
  if (state.broken !== '') return;
  state.seen = Math.max(state.seen, promised);
  if (state.role !== 'follower' && state.role !== 'canvassing' && ballot === state.ballot && promised > ballot)
    becomeFollower(state, '', settings, ctx);
}
