/**
 * A replicated store modelled on Apache Cassandra, with tunable consistency levels, read repair and hinted handoff. It
 * follows Lakshman and Malik (2010) and Cassandra 4. `cassandraNode` reuses the parts of the Dynamo-style store, and
 * adds replication strategies, consistency levels, last-write-wins rows, tombstones, repair, local secondary indexes
 * and materialised views. `rowClient` generates a workload.
 *
 * A read sees the last write if the read and write levels overlap and timestamps increase in write order. Under random
 * faults, a deleted row stays deleted if only repaired tombstones are purged, unless message delays or clock skew
 * exceed gc_grace. Failure detection by gossip, digest reads and lightweight transactions are not modelled, and a row
 * has one column.
 *
 * @module orrery/models/cassandra
 */
export { cassandraNode } from './cassandra-node.ts';
export type { CassandraProtocol, FoundRow, RowFind, ViewRead } from './cassandra-protocol.ts';
export type { CassandraOptions, RowView } from './cassandra-settings.ts';
export type { ConsistencyLevel } from './consistency-level.ts';
export { networkTopologyStrategy, simpleStrategy, type ReplicationStrategy } from './replication-strategy.ts';
export { rowClient, type RowClientOptions, type RowClientState } from './row-client.ts';
export { rowVersions, type RowCell, type RowVersion } from './row-versions.ts';
