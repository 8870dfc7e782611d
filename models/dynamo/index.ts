/**
 * A leaderless key-value store modelled on Amazon's Dynamo, with sloppy quorums, hinted handoff and read repair. It
 * follows DeCandia et al. (2007). `dynamoNode` also has Merkle-tree anti-entropy, gossiped membership and a commit log
 * with SSTables. `ringOperator` adds and removes nodes. An acknowledged put is lost only if W nodes that stored it fail
 * permanently before the others catch up. A get is not guaranteed to see the last put.
 *
 * The store treats versions as opaque. The default policy is dotted version vectors, not the paper's vector clocks,
 * which lose one of two puts that share a context and a coordinator. A version vector covers all of an actor's updates
 * up to a number, so cells are replicated whole, and a node uses a new actor name for each key that it acquires and
 * after each boot.
 *
 * Key ranges are fixed (the paper's strategy 3). Hinted handoff also moves keys when nodes join, leave or are replaced.
 * Every version is derived from the current one, so the newest SSTable that contains a key is sufficient for a read.
 * The bundled scenarios flush the memtable after 3 or 60 records, so that crashes hit flushes and compactions. They
 * check recovery on each node, because replication would hide a node that loses data.
 *
 * Every value fits in one message, and old membership entries are never removed.
 *
 * @module orrery/models/dynamo
 */
export { ownEntries as dynamoEntries } from '../storage/cell-tables.ts';
export { dynamoNode } from './dynamo-node.ts';
export type { DynamoProtocol } from './dynamo-protocol.ts';
export type { DynamoOptions } from './dynamo-settings.ts';
export type { Entry as DynamoEntry } from '../storage/cell-state.ts';
export type { DynamoState } from './dynamo-state.ts';
export { merkleTree, treeDifference, type MerkleTree, type TreeDifference } from './merkle-tree.ts';
export { preferenceList, rangeOf, rangePlacements } from './preference-list.ts';
export { ringOperator, type RingOperatorOptions, type RingStep } from './ring-operator.ts';
