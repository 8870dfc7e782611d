import { ConfigError, checkOptions, type OptionFields } from '../../sim/index.ts';
import type { SplitBrainResolver } from './resolver.ts';

export interface StaticQuorumOptions {
  /** The number of members that a side needs. It must be more than half of `of`. */
  readonly size: number;
  /** The total number of nodes that can ever be members. */
  readonly of: number;
}

const STATIC_QUORUM_OPTIONS: OptionFields<StaticQuorumOptions> = {
  size: 'an integer number of members',
  of: 'an integer number of members',
};

/**
 * Creates a split brain resolver with a fixed quorum: a side survives if it has at least `size` members, whatever the
 * size of the current view.
 * @throws ConfigError if two disjoint sides could both reach the quorum.
 */
export function staticQuorum(options: StaticQuorumOptions): SplitBrainResolver {
  checkOptions(options, STATIC_QUORUM_OPTIONS, 'staticQuorum');
  const { size, of } = options;
  if (!Number.isSafeInteger(size) || 2 * size <= of || size > of) {
    throw new ConfigError(
      'staticQuorum.size',
      size,
      `an integer above ${of / 2} and at most ${of}, so that only one side can reach the quorum`,
    );
  }
  return { name: 'static-quorum', survives: ({ side }) => side.length >= size };
}
