/** The state of a node of a Cassandra-style store. */
import type { Context, Micros } from '../../sim/index.ts';
import type { DynamoState } from '../dynamo/dynamo-state.ts';

export interface CassandraState extends DynamoState {
  /** The latest timestamp that this node has assigned to a write. */
  lastTimestamp: Micros;
  /** The time at which each unresponsive node stopped responding, on this node's monotonic clock. */
  downSince: Record<string, Micros>;
  /** The tombstones that all replicas have on disk. Maps each key to the string form of the version. */
  repaired: Record<string, string>;
}

export type CassandraContext = Context<CassandraState>;
