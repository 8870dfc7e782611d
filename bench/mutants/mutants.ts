/** All mutants. */
import { APPLICATION_MUTANTS } from './application-mutants.ts';
import { BACKUP_MUTANTS } from './backup-mutants.ts';
import { CASSANDRA_MUTANTS } from './cassandra-mutants.ts';
import { CDN_MUTANTS } from './cdn-mutants.ts';
import { COMMIT_MUTANTS } from './commit-mutants.ts';
import { DNS_MUTANTS } from './dns-mutants.ts';
import { DYNAMO_MUTANTS } from './dynamo-mutants.ts';
import { ENGINE_MUTANTS } from './engine-mutants.ts';
import { EVENT_MUTANTS } from './event-mutants.ts';
import { ID_MUTANTS } from './id-mutants.ts';
import { FAILOVER_MUTANTS } from './failover-mutants.ts';
import { ISOLATION_MUTANTS } from './isolation-mutants.ts';
import { LEASE_MUTANTS } from './lease-mutants.ts';
import { MONITORING_MUTANTS } from './monitoring-mutants.ts';
import { MULTI_PRIMARY_MUTANTS } from './multi-primary-mutants.ts';
import { MEMBERSHIP_MUTANTS } from './membership-mutants.ts';
import type { Mutant } from './mutant.ts';
import { PAXOS_MUTANTS } from './paxos-mutants.ts';
import { QUEUE_MUTANTS } from './queue-mutants.ts';
import { QUORUM_MUTANTS } from './quorum-mutants.ts';
import { REALTIME_MUTANTS } from './realtime-mutants.ts';
import { RELEASE_MUTANTS } from './release-mutants.ts';
import { REPLICATION_MUTANTS } from './replication-mutants.ts';
import { RETRY_MUTANTS } from './retry-mutants.ts';
import { SESSION_MUTANTS } from './session-mutants.ts';
import { SHARDING_MUTANTS } from './sharding-mutants.ts';
import { SPLIT_BRAIN_MUTANTS } from './split-brain-mutants.ts';
import { STREAMING_MUTANTS } from './streaming-mutants.ts';
import { TIME_SERIES_MUTANTS } from './time-series-mutants.ts';
import { TRANSPORT_MUTANTS } from './transport-mutants.ts';

export const MUTANTS: readonly Mutant[] = [
  ...REPLICATION_MUTANTS,
  ...QUORUM_MUTANTS,
  ...LEASE_MUTANTS,
  ...MEMBERSHIP_MUTANTS,
  ...QUEUE_MUTANTS,
  ...PAXOS_MUTANTS,
  ...RETRY_MUTANTS,
  ...MULTI_PRIMARY_MUTANTS,
  ...FAILOVER_MUTANTS,
  ...SESSION_MUTANTS,
  ...COMMIT_MUTANTS,
  ...ID_MUTANTS,
  ...DYNAMO_MUTANTS,
  ...CASSANDRA_MUTANTS,
  ...SHARDING_MUTANTS,
  ...SPLIT_BRAIN_MUTANTS,
  ...TRANSPORT_MUTANTS,
  ...ISOLATION_MUTANTS,
  ...ENGINE_MUTANTS,
  ...BACKUP_MUTANTS,
  ...TIME_SERIES_MUTANTS,
  ...APPLICATION_MUTANTS,
  ...STREAMING_MUTANTS,
  ...EVENT_MUTANTS,
  ...CDN_MUTANTS,
  ...DNS_MUTANTS,
  ...REALTIME_MUTANTS,
  ...RELEASE_MUTANTS,
  ...MONITORING_MUTANTS,
];

/** A search must find each mutant within this many schedules. */
export const WITHIN = 1_000;
