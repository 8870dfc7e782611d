/**
 * The interface of cache tiers, which map each key to cache servers while skipping those that the application has
 * marked as down. A tier is a pure function: applications that agree on which servers are down also agree on the
 * mapping.
 */
import type { Micros, NodeRef } from '../../sim/index.ts';
import type { CacheServerProtocol } from './cache-server.ts';

export type CacheServerRef = NodeRef<CacheServerProtocol>;

export interface CacheTier {
  readonly name: string;
  readonly servers: readonly CacheServerRef[];
  /**
   * Returns the servers that hold `key`, in the order in which to read them, or an empty list if all are down. `away`
   * contains the names of the servers that are down. `reader` spreads reads over replicas. `now` is the reader's time,
   * for a tier that is resized.
   */
  holders(key: string, away: ReadonlySet<string>, reader: number, now?: Micros): readonly CacheServerRef[];
}
