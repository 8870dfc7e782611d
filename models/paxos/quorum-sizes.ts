/**
 * Flexible quorums (Howard, Malkhi and Spiegelman, "Flexible Paxos: Quorum Intersection Revisited", OPODIS 2016). Only
 * quorums of different phases must intersect. A smaller phase 2 quorum makes every commit cheaper, but a new leader
 * then needs more promises.
 */
import { ConfigError, wholeNumber, type OptionFields } from '../../sim/index.ts';

export interface QuorumOptions {
  /**
   * The phase 1 quorum: the number of promises that a proposer needs.
   * @defaultValue A majority.
   */
  readonly prepareQuorum?: number;
  /**
   * The phase 2 quorum: the number of acceptors needed to choose a value.
   * @defaultValue A majority.
   */
  readonly acceptQuorum?: number;
}

export const QUORUM_OPTIONS: OptionFields<QuorumOptions> = { prepareQuorum: true, acceptQuorum: true };

export interface QuorumSizes {
  readonly prepareQuorum: number;
  readonly acceptQuorum: number;
}

/**
 * Returns both quorum sizes, with defaults applied.
 * @throws ConfigError unless every phase 1 quorum intersects every phase 2 quorum.
 */
export function quorumSizes(nodes: number, options: QuorumOptions, where: string): QuorumSizes {
  if (nodes === 0) throw new ConfigError(`${where}.nodes`, nodes, 'at least one node');
  const majority = Math.floor(nodes / 2) + 1;
  const sizes = {
    prepareQuorum: options.prepareQuorum ?? majority,
    acceptQuorum: options.acceptQuorum ?? majority,
  };
  for (const [field, size] of Object.entries(sizes)) {
    wholeNumber(size, `${where}.${field}`, { max: nodes }, 'an integer number of nodes');
  }
  const { prepareQuorum, acceptQuorum } = sizes;
  if (prepareQuorum + acceptQuorum <= nodes) {
    const least = nodes - acceptQuorum + 1;
    throw new ConfigError(
      `${where}.prepareQuorum`,
      prepareQuorum,
      `at least ${least}, to intersect every accept quorum of ${acceptQuorum} out of ${nodes}`,
    );
  }
  return sizes;
}
