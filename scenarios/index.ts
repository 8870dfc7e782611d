/**
 * The registry of all bundled scenarios. Each file holds the variants of one design problem, and their names start with
 * the name of the file.
 *
 * @module orrery/scenarios
 */
import type { Scenario } from '../sim/index.ts';
import absentMetrics from './absent-metrics.ts';
import antiEntropy from './anti-entropy.ts';
import apiGatewayClockSkew from './api-gateway-clock-skew.ts';
import asymmetricPartition from './asymmetric-partition.ts';
import badRelease from './bad-release.ts';
import bankTransfer from './bank-transfer.ts';
import blockedCommit from './blocked-commit.ts';
import bloomFilter from './bloom-filter.ts';
import btreeSplit from './btree-split.ts';
import cacheEviction from './cache-eviction.ts';
import cacheRace from './cache-race.ts';
import cacheSharding from './cache-sharding.ts';
import cacheTiers from './cache-tiers.ts';
import callerId from './caller-id.ts';
import canaryColdStart from './canary-cold-start.ts';
import canary from './canary.ts';
import cap from './cap.ts';
import cardinalityExplosion from './cardinality-explosion.ts';
import cascadingFailure from './cascading-failure.ts';
import cdnColdCache from './cdn-cold-cache.ts';
import cdnOutage from './cdn-outage.ts';
import chat from './chat.ts';
import chessClock from './chess-clock.ts';
import clusterSplit from './cluster-split.ts';
import concurrentEdits from './concurrent-edits.ts';
import consistencyLevel from './consistency-level.ts';
import cqrsProjection from './cqrs-projection.ts';
import datingMatch from './dating-match.ts';
import deadBackend from './dead-backend.ts';
import deduplicationWindow from './deduplication-window.ts';
import dnsFailover from './dns-failover.ts';
import doubleCharge from './double-charge.ts';
import dualWrite from './dual-write.ts';
import engineChoice from './engine-choice.ts';
import eventHandler from './event-handler.ts';
import expiredAuthorisation from './expired-authorisation.ts';
import failoverOverload from './failover-overload.ts';
import failover from './failover.ts';
import failureDetector from './failure-detector.ts';
import flappingRegion from './flapping-region.ts';
import flashSale from './flash-sale.ts';
import gossip from './gossip.ts';
import grayFailure from './gray-failure.ts';
import healthCheck from './health-check.ts';
import hotRow from './hot-row.ts';
import kafka from './kafka.ts';
import lateEvents from './late-events.ts';
import leaseDrift from './lease-drift.ts';
import liftDispatch from './lift-dispatch.ts';
import limiterFail from './limiter-fail.ts';
import loadBalancer from './load-balancer.ts';
import loadBalancingAlgorithms from './load-balancing-algorithms.ts';
import longPolling from './long-polling.ts';
import lostCartItem from './lost-cart-item.ts';
import lostInvalidation from './lost-invalidation.ts';
import lostLogs from './lost-logs.ts';
import lostMessage from './lost-message.ts';
import lostPurge from './lost-purge.ts';
import lostSession from './lost-session.ts';
import lostUpdate from './lost-update.ts';
import lostWriteBehind from './lost-write-behind.ts';
import lsm from './lsm.ts';
import memoryLeakRollout from './memory-leak-rollout.ts';
import monitoring from './monitoring.ts';
import nodeLoss from './node-loss.ts';
import noisyAlert from './noisy-alert.ts';
import offsetCommit from './offset-commit.ts';
import optimisticConcurrency from './optimistic-concurrency.ts';
import originOutage from './origin-outage.ts';
import outOfOrderSamples from './out-of-order-samples.ts';
import overload from './overload.ts';
import oversold from './oversold.ts';
import pagination from './pagination.ts';
import partitionedCommit from './partitioned-commit.ts';
import paxos from './paxos.ts';
import paymentTimeout from './payment-timeout.ts';
import poisonMessage from './poison-message.ts';
import priorityQueue from './priority-queue.ts';
import proximitySearch from './proximity-search.ts';
import pubSub from './pub-sub.ts';
import raftLeaseClock from './raft-lease-clock.ts';
import raftMembership from './raft-membership.ts';
import raftPartition from './raft-partition.ts';
import raftVolatileVote from './raft-volatile-vote.ts';
import rangeRequest from './range-request.ts';
import rateLimitLocalCounters from './rate-limit-local-counters.ts';
import rateLimitRace from './rate-limit-race.ts';
import rateLimit from './rate-limit.ts';
import readSkew from './read-skew.ts';
import rebalance from './rebalance.ts';
import reconnectStorm from './reconnect-storm.ts';
import regionShutdown from './region-shutdown.ts';
import releaseAlert from './release-alert.ts';
import replicatedDeletion from './replicated-deletion.ts';
import retryAfter from './retry-after.ts';
import retryStorm from './retry-storm.ts';
import rollback from './rollback.ts';
import sagaChoreography from './saga-choreography.ts';
import sagaOrchestration from './saga-orchestration.ts';
import scaleUp from './scale-up.ts';
import schemaMigration from './schema-migration.ts';
import sessionGuarantees from './session-guarantees.ts';
import shadowTraffic from './shadow-traffic.ts';
import sharedCache from './shared-cache.ts';
import skewedClockUpdate from './skewed-clock-update.ts';
import slowReplica from './slow-replica.ts';
import slowWebhook from './slow-webhook.ts';
import snowflakeClockStep from './snowflake-clock-step.ts';
import snowflakeMachineId from './snowflake-machine-id.ts';
import splitBrain from './split-brain.ts';
import staleFailback from './stale-failback.ts';
import staleFlag from './stale-flag.ts';
import stalePresence from './stale-presence.ts';
import staleRead from './stale-read.ts';
import staleShardMap from './stale-shard-map.ts';
import stampede from './stampede.ts';
import streamWindow from './stream-window.ts';
import ticketServer from './ticket-server.ts';
import timeSeries from './time-series.ts';
import tornPage from './torn-page.ts';
import trafficSplit from './traffic-split.ts';
import transport from './transport.ts';
import twoPhaseCommit from './two-phase-commit.ts';
import twoTabs from './two-tabs.ts';
import unreadyRelease from './unready-release.ts';
import untestedBackup from './untested-backup.ts';
import uuid from './uuid.ts';
import virtualNodes from './virtual-nodes.ts';
import visibilityTimeout from './visibility-timeout.ts';
import walCorruption from './wal-corruption.ts';
import walFailure from './wal-failure.ts';
import wal from './wal.ts';
import wastedWork from './wasted-work.ts';
import webhook from './webhook.ts';
import writeDuringRestore from './write-during-restore.ts';
import writeSkew from './write-skew.ts';
import zombieRow from './zombie-row.ts';

/**
 * The bundled scenarios, grouped by design problem. In each group, the broken variants come before the correct ones.
 */
export const scenarioGroups: readonly (readonly Scenario[])[] = [
  absentMetrics,
  antiEntropy,
  apiGatewayClockSkew,
  asymmetricPartition,
  badRelease,
  bankTransfer,
  blockedCommit,
  bloomFilter,
  btreeSplit,
  cacheEviction,
  cacheRace,
  cacheSharding,
  cacheTiers,
  callerId,
  canaryColdStart,
  [canary],
  cap,
  cardinalityExplosion,
  cascadingFailure,
  cdnColdCache,
  cdnOutage,
  chat,
  chessClock,
  clusterSplit,
  concurrentEdits,
  consistencyLevel,
  cqrsProjection,
  datingMatch,
  deadBackend,
  deduplicationWindow,
  dnsFailover,
  doubleCharge,
  dualWrite,
  [engineChoice],
  eventHandler,
  expiredAuthorisation,
  failoverOverload,
  failover,
  failureDetector,
  flappingRegion,
  flashSale,
  gossip,
  grayFailure,
  healthCheck,
  hotRow,
  kafka,
  lateEvents,
  leaseDrift,
  liftDispatch,
  limiterFail,
  loadBalancer,
  [loadBalancingAlgorithms],
  longPolling,
  lostCartItem,
  lostInvalidation,
  lostLogs,
  lostMessage,
  lostPurge,
  lostSession,
  lostUpdate,
  lostWriteBehind,
  lsm,
  memoryLeakRollout,
  monitoring,
  nodeLoss,
  noisyAlert,
  offsetCommit,
  optimisticConcurrency,
  originOutage,
  outOfOrderSamples,
  overload,
  oversold,
  pagination,
  partitionedCommit,
  paxos,
  paymentTimeout,
  poisonMessage,
  priorityQueue,
  proximitySearch,
  pubSub,
  [raftLeaseClock],
  [raftMembership],
  [raftPartition],
  [raftVolatileVote],
  rangeRequest,
  rateLimitLocalCounters,
  rateLimitRace,
  rateLimit,
  readSkew,
  rebalance,
  reconnectStorm,
  regionShutdown,
  releaseAlert,
  replicatedDeletion,
  retryAfter,
  retryStorm,
  rollback,
  sagaChoreography,
  sagaOrchestration,
  scaleUp,
  schemaMigration,
  sessionGuarantees,
  shadowTraffic,
  sharedCache,
  skewedClockUpdate,
  slowReplica,
  slowWebhook,
  snowflakeClockStep,
  snowflakeMachineId,
  splitBrain,
  staleFailback,
  staleFlag,
  stalePresence,
  staleRead,
  staleShardMap,
  stampede,
  streamWindow,
  ticketServer,
  timeSeries,
  tornPage,
  trafficSplit,
  transport,
  twoPhaseCommit,
  twoTabs,
  unreadyRelease,
  untestedBackup,
  [uuid],
  virtualNodes,
  visibilityTimeout,
  walCorruption,
  walFailure,
  wal,
  wastedWork,
  webhook,
  writeDuringRestore,
  writeSkew,
  zombieRow,
];

const byName = (a: Scenario, b: Scenario): number => (a.name < b.name ? -1 : 1);

/** The bundled scenarios, sorted by name. Those with async nodes are left out, because they need `inOwnTurn`. */
export const bundledScenarios: readonly Scenario[] = scenarioGroups.flat().sort(byName);
