/**
 * All models. Each topic also has its own import path, such as `orrery/models/raft`.
 *
 * @module orrery/models
 */
export * from './applications/index.ts';
export * from './backup/index.ts';
export * from './balancer/index.ts';
export * from './base/index.ts';
export * from './cache/index.ts';
export * from './cassandra/index.ts';
export * from './cdn/index.ts';
export * from './client/index.ts';
export * from './crdt/index.ts';
export * from './deployment/index.ts';
export * from './dns/index.ts';
export * from './dynamo/index.ts';
export * from './engines/index.ts';
export * from './estimates/index.ts';
export * from './event-sourcing/index.ts';
export * from './hashing/index.ts';
export * from './ids/index.ts';
export * from './isolation/index.ts';
export * from './lease/index.ts';
export * from './limiter/index.ts';
export * from './log/index.ts';
export * from './membership/index.ts';
export * from './monitoring/index.ts';
export * from './multi-primary/index.ts';
export * from './outbox/index.ts';
export * from './paxos/index.ts';
export * from './products/index.ts';
export * from './queue/index.ts';
export * from './raft/index.ts';
export * from './realtime/index.ts';
export * from './replication/index.ts';
export * from './resilience/index.ts';
export * from './server/index.ts';
export * from './session-guarantees/index.ts';
export * from './sharding/index.ts';
export * from './split-brain/index.ts';
export * from './storage/index.ts';
export * from './streaming/index.ts';
export * from './transactions/index.ts';
export * from './transport/index.ts';
export * from './versioning/index.ts';
export * from './webhooks/index.ts';
