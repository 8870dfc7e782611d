/**
 * The in-sync members of a group with `onReplicaLoss`: the nodes among which the primary needs its write quorum, and the only ones that the
 * operator may promote. This is Patroni's `synchronous_mode`, with the operator's disk in the place of its configuration store.
 *
 * Invariant: every committed entry is on a write quorum of the members that the operator has recorded. A change takes three steps:
 *
 * 1. When the operator polls it, the primary drops silent replicas and adds those that have caught up. From then on it needs a quorum of
 *    both the old and the new members (joint consensus, Ongaro and Ousterhout 2014, §6).
 * 2. Once a quorum of the new members has everything committed before, the primary announces the change in its status.
 * 3. The operator records the change on its disk and confirms it. Only then does the primary stop waiting for the old members.
 *
 * A primary that is cut off from its replicas and from the operator therefore acknowledges nothing. It serves a read only if a write quorum
 * has answered it within the lease, and the operator lets that lease expire before it promotes another node.
 */
import type { Micros } from '../../sim/index.ts';
import { reachedBy } from './quorum-index.ts';
import type { MemberChange, ReplicaSettings, ReplicationMode } from './replica-protocol.ts';
import { NEVER_HEARD } from './replica-role.ts';
import type { InSync, Progress, ReplicaContext, ReplicaState } from './replica-state.ts';

/** Returns the number of disks that must have an update before it is acknowledged, in a group of this size. */
export function writeQuorum(mode: ReplicationMode, size: number): number {
  if (mode === 'async') return 1;
  return mode === 'semi-sync' ? Math.min(2, size) : Math.floor(size / 2) + 1;
}

export const sameMembers = (one: readonly string[], other: readonly string[]): boolean =>
  one.length === other.length && one.every((id, i) => id === other[i]);

/**
 * Returns the highest value of a field that a write quorum of these members has reached. `own` is the primary's value.
 */
function quorumValue(
  { peers }: ReplicaState,
  members: readonly string[],
  { replication }: ReplicaSettings,
  field: 'matched' | 'heardFrom',
  own: number,
): number {
  const values = members.map((id) => peers[id]?.[field] ?? own);
  return reachedBy(writeQuorum(replication, members.length), values);
}

function jointValue(state: ReplicaState, settings: ReplicaSettings, field: 'matched' | 'heardFrom', own: number) {
  const { members, change } = state.inSync as InSync;
  const value = quorumValue(state, members, settings, field, own);
  return change === undefined ? value : Math.min(value, quorumValue(state, change.members, settings, field, own));
}

/** Returns the last log index that a write quorum of the members has on disk. */
export const replicatedIndex = (state: ReplicaState, settings: ReplicaSettings): number =>
  jointValue(state, settings, 'matched', state.durable);

/**
 * Returns whether the lease was valid at `at` on the primary's monotonic clock, so that no other node can have been
 * promoted by then.
 */
export function heldLeaseAt(state: ReplicaState, at: Micros, settings: ReplicaSettings): boolean {
  const heard = jointValue(state, settings, 'heardFrom', Infinity);
  return heard !== NEVER_HEARD && heard >= at - settings.lease;
}

/** Performs steps 1 and 2 of a member change. Returns the change that the operator should record, if there is one. */
export function reviewMembers(
  state: ReplicaState,
  settings: ReplicaSettings,
  ctx: ReplicaContext,
): MemberChange | undefined {
  const inSync = state.inSync as InSync;
  // The operator may have recorded an announced change already, so it cannot be withdrawn.
  if (inSync.change?.isAnnounced !== true) {
    const members = settings.nodes.map(({ id }) => id).filter((id) => belongs(id, state, settings, ctx));
    const upTo = Math.max(state.commit, state.termStart);
    inSync.reviewed = upTo;
    if (sameMembers(members, inSync.members)) inSync.change = undefined;
    else if (!sameMembers(members, inSync.change?.members ?? []))
      inSync.change = { members, version: ++inSync.versions, upTo, isAnnounced: false };
  }
  const { change } = inSync;
  if (change === undefined) return undefined;
  change.isAnnounced ||= quorumValue(state, change.members, settings, 'matched', state.durable) >= change.upTo;
  return change.isAnnounced ? { members: [...change.members], version: change.version } : undefined;
}

function belongs(id: string, state: ReplicaState, settings: ReplicaSettings, ctx: ReplicaContext): boolean {
  if (id === ctx.self.id) return true;
  const { members, since, reviewed } = state.inSync as InSync;
  const { heardFrom, matched } = state.peers[id] as Progress;
  const now = ctx.clock.monotonic;
  // A new primary gives each member two heartbeats for its first response.
  if (heardFrom === NEVER_HEARD) return members.includes(id) && now - since < 2 * settings.heartbeat;
  return now - heardFrom < settings.replicaTimeout && (members.includes(id) || matched >= reviewed);
}

/** Performs step 3 of a member change. Ignores a confirmation that is late or duplicated. */
export function adoptMembers(state: ReplicaState, version: number, ctx: ReplicaContext): void {
  const inSync = state.inSync as InSync;
  if (inSync.change?.version !== version) return;
  inSync.members = [...inSync.change.members];
  inSync.change = undefined;
  ctx.note(`in-sync members are ${inSync.members.join(', ')}`);
  ctx.count('member-changes');
}
