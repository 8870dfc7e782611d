/**
 * Cassandra's replication strategies, which place the replicas of a key on one ring that spans all data centres.
 *
 * *SimpleStrategy* takes the first N nodes clockwise on the ring, whatever their location.
 *
 * *NetworkTopologyStrategy* walks the ring in the same way, but places a given number of replicas in each data centre
 * and spreads them over as many racks as possible. It skips a node whose rack already has a replica, as long as enough
 * other racks remain. As in Cassandra 4, a data centre may repeat a rack max(0, copies − racks) times. If it has fewer
 * nodes than replicas, every node gets one.
 */
import { ConfigError, checkOptions, wholeNumber, type OptionFields } from '../../sim/index.ts';
import type { Placement } from '../hashing/placement.ts';

/** The location of a node. */
export interface Place {
  readonly datacentre: string;
  readonly rack: string;
}

/** A rule that chooses the replicas of a key on the ring. */
export interface ReplicationStrategy {
  readonly name: string;
  /** The node locations that the strategy uses, or undefined if it ignores locations. */
  readonly places?: Readonly<Record<string, Place>>;
  /** Returns the distinct nodes that replicate `key`, in ring order. */
  replicas(ring: Placement, key: string): readonly string[];
}

/**
 * Creates Cassandra's SimpleStrategy, which places a key on the first `copies` nodes of the ring, or on all nodes of a
 * smaller ring.
 * @throws ConfigError unless `copies` is a positive integer.
 */
export function simpleStrategy(copies: number): ReplicationStrategy {
  checkCopies('simpleStrategy.copies', copies);
  return { name: 'SimpleStrategy', replicas: (ring, key) => ring.owners(key, copies) };
}

export interface NetworkTopologyOptions {
  /** The replication factor of each data centre, at least 1. */
  readonly copies: Readonly<Record<string, number>>;
  /** The data centre and rack of each node. A node that is not listed holds no replicas. */
  readonly places: Readonly<Record<string, Place>>;
}

const NETWORK_TOPOLOGY_OPTIONS: OptionFields<NetworkTopologyOptions> = {
  copies: 'the number of replicas for each data centre',
  places: 'the data centre and rack of each node',
};

/**
 * Creates Cassandra's NetworkTopologyStrategy, which places a given number of replicas in each data centre, on as many
 * racks as possible.
 * @throws ConfigError if an option is invalid.
 */
export function networkTopologyStrategy(options: NetworkTopologyOptions): ReplicationStrategy {
  checkOptions(options, NETWORK_TOPOLOGY_OPTIONS, 'networkTopologyStrategy');
  const { copies, places } = options;
  for (const [datacentre, wanted] of Object.entries(copies)) {
    checkCopies(`networkTopologyStrategy.copies.${datacentre}`, wanted);
    if (!Object.values(places).some((place) => place.datacentre === datacentre))
      throw new ConfigError('networkTopologyStrategy.copies', datacentre, 'a data centre that has a node');
  }
  return {
    name: 'NetworkTopologyStrategy',
    places,
    replicas(ring, key) {
      const walk = ring.owners(key, ring.members.length);
      const chosen = new Set(
        Object.entries(copies).flatMap(([datacentre, wanted]) =>
          withinDatacentre(
            walk.filter((node) => places[node]?.datacentre === datacentre),
            wanted,
            (node) => places[node]?.rack ?? '',
          ),
        ),
      );
      return walk.filter((node) => chosen.has(node));
    },
  };
}

function withinDatacentre(walk: readonly string[], copies: number, rackOf: (node: string) => string): string[] {
  let repeats = copies - new Set(walk.map(rackOf)).size;
  const racks = new Set<string>();
  const chosen: string[] = [];
  for (const node of walk) {
    if (chosen.length === copies) break;
    const isNew = !racks.has(rackOf(node));
    if (!isNew && repeats-- <= 0) continue;
    racks.add(rackOf(node));
    chosen.push(node);
  }
  return chosen;
}

function checkCopies(field: string, copies: number): void {
  wholeNumber(copies, field);
}
