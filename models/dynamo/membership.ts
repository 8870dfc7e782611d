/**
 * Each node's view of ring membership (Dynamo, section 4.8). An operator tells one node that another node joins or
 * leaves permanently. That node logs the change, and every node periodically reconciles its membership history with a
 * random peer. A later change to a member supersedes an earlier one, and concurrent changes are resolved in the same
 * way on all nodes.
 *
 * An outage does not change membership: each node tracks reachability separately (reachability.ts).
 */
import { byName } from '../../sim/index.ts';
export type MemberStatus = 'in' | 'out';

export interface Member {
  readonly status: MemberStatus;
  /** The number of changes to this member so far. */
  readonly version: number;
}

/** The membership history, keyed by node name. */
export type Members = Readonly<Record<string, Member>>;

export const initialMembers = (nodes: readonly string[]): Members =>
  byName(Object.fromEntries(nodes.map((node) => [node, { status: 'in' as const, version: 1 }])));

/** Applies an operator's change. Returns the same object if the node already has that status. */
export function changeMember(members: Members, node: string, status: MemberStatus): Members {
  const known = members[node];
  if (known?.status === status) return members;
  return byName({ ...members, [node]: { status, version: (known?.version ?? 0) + 1 } });
}

/** Merges two membership histories. Returns `mine` itself if `theirs` has nothing newer. */
export function reconcileMembers(mine: Members, theirs: Members): Members {
  const newer = Object.entries(theirs).filter(([node, member]) => supersedes(member, mine[node]));
  if (newer.length === 0) return mine;
  return {
    ...mine,
    ...byName(Object.fromEntries(newer.map(([node, { status, version }]) => [node, { status, version }]))),
  };
}

const supersedes = (a: Member, b: Member | undefined): boolean =>
  b === undefined || a.version > b.version || (a.version === b.version && a.status > b.status);

/** Returns the sorted names of the ring's members as one string, which identifies the ring. */
export const ringOf = (members: Members): string =>
  Object.keys(members)
    .filter((node) => members[node]?.status === 'in')
    .toSorted()
    .join(' ');
