/** Cluster configurations and their quorums (paper §6: joint consensus). */
import { reachedBy } from '../replication/quorum-index.ts';

/**
 * The membership of a Raft group, as recorded in a log entry. A server uses the latest configuration in its log, even
 * if it is not committed.
 */
export interface Configuration {
  /** The index of the log entry that introduced it, or 0 for the initial configuration. */
  readonly index: number;
  readonly voters: readonly string[];
  /** The old voters during joint consensus, when a majority of both sets is needed. Otherwise it is empty. */
  readonly outgoing: readonly string[];
  /** Non-voting members that receive the log, such as new servers that are catching up (dissertation §4.2.1). */
  readonly learners: readonly string[];
}

/** Returns whether this is a joint configuration, with both old and new voters. */
export const isJoint = ({ outgoing }: Configuration): boolean => outgoing.length > 0;

export const isVoter = ({ voters, outgoing }: Configuration, id: string): boolean =>
  voters.includes(id) || outgoing.includes(id);

/** Returns all members that receive the log, without duplicates. */
export function membersOf({ voters, outgoing, learners }: Configuration): readonly string[] {
  if (outgoing.length === 0 && learners.length === 0) return voters;
  return [...new Set([...voters, ...outgoing, ...learners])];
}

function majority(voters: readonly string[], agrees: (id: string) => boolean): boolean {
  let agreeing = 0;
  for (const id of voters) if (agrees(id)) agreeing++;
  return 2 * agreeing > voters.length;
}

/**
 * Returns whether the agreeing members form a quorum: a majority of the voters and, during joint consensus, of the old
 * voters too.
 */
export const isQuorum = ({ voters, outgoing }: Configuration, agrees: (id: string) => boolean): boolean =>
  majority(voters, agrees) && (outgoing.length === 0 || majority(outgoing, agrees));

/** Returns the highest index that a quorum has reached. */
export function reachedByQuorum({ voters, outgoing }: Configuration, reached: (id: string) => number): number {
  const index = reachedByMajority(voters, reached);
  return outgoing.length === 0 ? index : Math.min(index, reachedByMajority(outgoing, reached));
}

const reachedByMajority = (voters: readonly string[], reached: (id: string) => number): number =>
  reachedBy(Math.floor(voters.length / 2) + 1, voters.map(reached));
