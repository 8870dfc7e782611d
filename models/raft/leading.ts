/**
 * The leader's log. The leader only appends (Leader Append-Only, paper §5.3), and commits entries that are durable on a
 * quorum (§5.3, §5.4.2).
 */
import type { Flow } from '../../sim/index.ts';
import { unlessDiskFull } from '../base/unless-disk-full.ts';
import { commitTo } from './applying.ts';
import { isJoint, isVoter, reachedByQuorum } from './configuration.ts';
import { lastIndex, lastTerm, termAt, type Content } from './raft-log.ts';
import { configurationOf, type RaftContext, type RaftState } from './raft-state.ts';
import { becomeFollower } from './roles.ts';
import { nodeNamed, type RaftSettings } from './settings.ts';
import { updatePeers, shipAll } from './replication.ts';
import { onDisk, writeEntry } from './storage.ts';

/**
 * Appends an entry in the current term and returns its index. The leader writes to its disk in parallel with the
 * followers (dissertation §10.2.1).
 * @throws CallError if the disk is full.
 */
export function appendAsLeader(state: RaftState, content: Content, settings: RaftSettings, ctx: RaftContext): number {
  const index = lastIndex(state.log) + 1;
  writeEntry(state, { index, term: state.term, before: lastTerm(state.log), content }, ctx);
  ctx.spawn(ownEntriesDurable(state.term, settings, ctx));
  return index;
}

/** Counts the leader's own copy towards the quorum once it is durable. */
function* ownEntriesDurable(term: number, settings: RaftSettings, ctx: RaftContext): Flow {
  yield* onDisk(settings, ctx);
  ctx.update((state) => {
    if (state.role === 'leader' && state.term === term) advanceCommit(state, settings, ctx);
  });
}

/** Advances the commit index to the highest entry that a quorum has stored. */
export function advanceCommit(state: RaftState, settings: RaftSettings, ctx: RaftContext): void {
  const reached = (id: string): number =>
    id === ctx.self.id ? state.durable.lastIndex : (state.peers[id]?.matched ?? 0);
  const configuration = configurationOf(state);
  const index = Math.min(reachedByQuorum(configuration, reached), lastIndex(state.log));
  if (index <= state.commitIndex) return;
  // Only entries of the current term are committed by counting replicas. Earlier ones are committed with them (paper
  // §5.4.2, figure 8).
  if (termAt(state.log, index) !== state.term) return;
  state.countedBy = configuration.index;
  commitTo(state, index, settings, ctx);
  unlessDiskFull(() => finishChange(state, settings, ctx));
}

/**
 * Takes the next step of a membership change once the previous one is committed, even if another leader started it
 * (paper §6).
 */
function finishChange(state: RaftState, settings: RaftSettings, ctx: RaftContext): void {
  const configuration = configurationOf(state);
  const { index, voters, learners } = configuration;
  if (index > state.commitIndex) return;
  if (isJoint(configuration)) {
    // C(old,new) is committed, so C(new) can now make decisions alone.
    const next = { kind: 'configuration', voters: [...voters], outgoing: [], learners: [...learners] } as const;
    appendConfiguration(state, next, settings, ctx);
  } else if (!isVoter(configuration, ctx.self.id)) {
    // A leader that is not in C(new) keeps leading until C(new) is committed, then steps down (paper §6).
    ctx.note('is no longer a member: steps down');
    const successor = voters.find((id) => state.peers[id]?.matched === lastIndex(state.log));
    if (successor !== undefined)
      ctx.send(nodeNamed(settings, successor), 'timeoutNow', { from: ctx.self.id, term: state.term });
    becomeFollower(state, '', settings, ctx);
  }
}

/**
 * Appends a configuration, which takes effect immediately.
 * @throws CallError if the disk is full.
 */
export function appendConfiguration(
  state: RaftState,
  content: Content & { readonly kind: 'configuration' },
  settings: RaftSettings,
  ctx: RaftContext,
): number {
  const index = appendAsLeader(state, content, settings, ctx);
  const { voters, outgoing, learners } = content;
  const from = outgoing.length === 0 ? '' : `, from ${outgoing.join(' ')}`;
  const others = learners.length === 0 ? '' : `, learners ${learners.join(' ')}`;
  ctx.note(`configuration ${index}: voters ${voters.join(' ')}${from}${others}`);
  updatePeers(state, ctx);
  shipAll(state, settings, ctx);
  return index;
}
