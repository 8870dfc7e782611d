/**
 * Membership changes by joint consensus (paper §6), with new servers catching up as learners first (dissertation
 * §4.2.1).
 *
 * First, new servers become learners, which receive the log but do not count towards quorums. When they have nearly
 * caught up, the leader appends C(old,new). Any server with that entry in its log then needs a majority of both sets.
 * Once it is committed, the current leader appends C(new) (leading.ts). A leader that is not in C(new) steps down when
 * C(new) is committed.
 *
 * Only one change runs at a time, because two changes could otherwise overlap undetected. No change starts before the
 * leader has committed an entry of its own term. Joint consensus does not strictly need that second rule, but
 * single-server changes do (the bug found in 2015).
 */
import { reject, type Flow } from '../../sim/index.ts';
import { requireLeader } from '../replication/leadership.ts';
import { isJoint, membersOf } from './configuration.ts';
import { appendConfiguration } from './leading.ts';
import { lastIndex } from './raft-log.ts';
import type { Reconfiguration } from './raft-protocol.ts';
import { configurationOf, type RaftContext, type RaftState } from './raft-state.ts';
import type { RaftSettings } from './settings.ts';
import { until, type Begun } from './waiting.ts';

/** Changes the membership and waits until C(new) is committed. */
export function* reconfigure(
  { voters, learners = [] }: Reconfiguration,
  settings: RaftSettings,
  ctx: RaftContext,
): Flow<{ readonly index: number }> {
  checkNames([...voters, ...learners], voters, settings);
  const { term } = ctx.state;
  const newcomers = ctx.update((state) => admit(state, voters, settings, ctx));
  const begun = { term, effect: true };
  yield* until(begun, settings, ctx, isSettled);
  yield* until(begun, settings, ctx, (state) => newcomers.every((id) => isNear(state, id, settings)));
  const isDone = ctx.update((state) => {
    mustBeFree(state, ctx);
    const { voters: before, learners: learning } = configurationOf(state);
    if (same(before, voters) && same(learning, learners)) return true;
    const joint = {
      kind: 'configuration',
      voters: [...voters],
      outgoing: [...before],
      learners: [...learners],
    } as const;
    appendConfiguration(state, joint, settings, ctx);
    return false;
  });
  if (!isDone) yield* settled(begun, settings, ctx);
  return { index: configurationOf(ctx.state).index };
}

/**
 * Adds the requested voters that are not yet members as learners. Returns all servers that are about to become voters.
 */
function admit(
  state: RaftState,
  voters: readonly string[],
  settings: RaftSettings,
  ctx: RaftContext,
): readonly string[] {
  mustBeFree(state, ctx);
  const configuration = configurationOf(state);
  const members = membersOf(configuration);
  const nonMembers = voters.filter((id) => !members.includes(id));
  if (nonMembers.length > 0) {
    const learners = [...configuration.learners, ...nonMembers];
    const content = { kind: 'configuration', voters: [...configuration.voters], outgoing: [], learners } as const;
    appendConfiguration(state, content, settings, ctx);
  }
  return voters.filter((id) => id !== ctx.self.id && !configuration.voters.includes(id));
}

/** Rejects the request if a membership change is in progress or its outcome is unknown. */
function mustBeFree(state: RaftState, ctx: RaftContext): void {
  requireLeader(state, ctx);
  if (state.commitIndex >= state.termStart && isSettled(state)) return;
  throw reject('change-in-progress', `${ctx.self.id} has another change to finish`, undefined, true);
}

const isSettled = (state: RaftState): boolean => {
  const configuration = configurationOf(state);
  return !isJoint(configuration) && configuration.index <= state.commitIndex;
};

/** Returns whether a server is less than one append batch behind, so that it will not delay commits. */
const isNear = (state: RaftState, id: string, { batch }: RaftSettings): boolean =>
  (state.peers[id]?.matched ?? 0) + batch > lastIndex(state.log);

/**
 * Waits until C(new) is committed. A leader that removes itself steps down at that moment, so this does not require
 * leadership.
 */
function* settled({ term, effect }: Begun, settings: RaftSettings, ctx: RaftContext): Flow {
  yield* until({ term: null, effect }, settings, ctx, (state) => isSettled(state) || state.term !== term);
  if (!isSettled(ctx.state)) throw reject('not-leader', `${ctx.self.id} is no longer leader`, { primary: '' }, !effect);
}

const same = (a: readonly string[], b: readonly string[]): boolean =>
  a.length === b.length && a.every((id) => b.includes(id));

function checkNames(names: readonly string[], voters: readonly string[], { nodes }: RaftSettings): void {
  const unknown = names.find((id, i) => !nodes.has(id) || names.indexOf(id) !== i);
  if (voters.length > 0 && unknown === undefined) return;
  throw reject('bad-configuration', `voters and learners must be distinct nodes of the group: ${names.join(' ')}`);
}
