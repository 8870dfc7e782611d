/**
 * Ballot numbers. Each belongs to one proposer, and any proposer can generate one above a given ballot ("Paxos made
 * simple", §2.4: "different proposers choose their numbers from disjoint sets of numbers"). Round r of proposer i out
 * of n is ballot r·n + i.
 */

/** The promised ballot of an acceptor that has not made a promise yet. */
export const NO_BALLOT = -1;

/** Returns the lowest ballot above `seen` that belongs to proposer `index` out of `nodes`. */
export const ballotAbove = (seen: number, index: number, nodes: number): number => {
  const round = Math.floor(seen / nodes);
  const ballot = round * nodes + index;
  return ballot > seen ? ballot : ballot + nodes;
};
