/** The models and checks that a document is made of. Builders take them from here, so that they can be written down instead of made. */
import {
  answeredInTime,
  fixedBackoff,
  forClients,
  forEachClient,
  forEachScope,
  fullJitter,
  goodputReturns,
  lastWritesKept,
  linearizable,
  noAcknowledgedWriteLost,
  register,
} from '../../sim/index.ts';
import { cardMerchant } from '../applications/card-merchant.ts';
import { cardProvider } from '../applications/card-provider.ts';
import { courier } from '../applications/courier.ts';
import { ownSessions } from '../applications/own-sessions.ts';
import { payments } from '../applications/payments.ts';
import { warehouse } from '../applications/warehouse.ts';
import { consistentHash } from '../balancer/consistent-hash.ts';
import { leastConnections } from '../balancer/least-connections.ts';
import { loadBalancer } from '../balancer/load-balancer.ts';
import { randomBackend } from '../balancer/random-backend.ts';
import { requestKey } from '../balancer/request-key.ts';
import { roundRobin } from '../balancer/round-robin.ts';
import { cacheServer } from '../cache/cache-server.ts';
import { lru } from '../cache/lru.ts';
import { singleCache } from '../cache/single-cache.ts';
import { cdnCache } from '../cdn/cdn-cache.ts';
import { asks } from '../client/asks.ts';
import { client } from '../client/client.ts';
import { steps } from '../client/rate-shape.ts';
import { openLoop } from '../client/workload.ts';
import { rollout } from '../deployment/rollout.ts';
import { versionedServer } from '../deployment/versioned-server.ts';
import { btree } from '../engines/btree.ts';
import { engineStore } from '../engines/engine-store.ts';
import { lsm } from '../engines/lsm.ts';
import { eventStore } from '../event-sourcing/event-store.ts';
import { latestValues } from '../event-sourcing/latest-values.ts';
import { reactor } from '../event-sourcing/reactor.ts';
import { postgres } from '../isolation/levels.ts';
import { pageReader } from '../isolation/page-reader.ts';
import { replicatedDatabase } from '../isolation/replicated-database.ts';
import { rowsShownOnce } from '../isolation/rows-shown-once.ts';
import { transactionalStore } from '../isolation/transactional-store.ts';
import { lockServer } from '../lease/lock-server.ts';
import { limiter } from '../limiter/limiter.ts';
import { tokenBucket } from '../limiter/token-bucket.ts';
import { groupCoordinator } from '../log/group-coordinator.ts';
import { logBroker } from '../log/log-broker.ts';
import { logController } from '../log/log-controller.ts';
import { logProcessor } from '../log/log-processor.ts';
import { logPublisher } from '../log/log-publisher.ts';
import { transactionCoordinator } from '../log/transaction-coordinator.ts';
import { failingAlert } from '../monitoring/alert.ts';
import { monitor } from '../monitoring/monitor.ts';
import { announcingServer } from '../outbox/announcing-server.ts';
import { inboxWorker } from '../outbox/inbox-worker.ts';
import { outboxRelay } from '../outbox/outbox-relay.ts';
import { queueWorker } from '../queue/queue-worker.ts';
import { workQueue } from '../queue/work-queue.ts';
import { failoverOperator } from '../replication/failover-operator.ts';
import { primaryReplica } from '../replication/primary-replica.ts';
import { circuitBreaker } from '../resilience/circuit-breaker.ts';
import { consecutiveFailures } from '../resilience/consecutive-failures.ts';
import { nextAddress } from '../resilience/next-address.ts';
import { retryAround } from '../resilience/retry-around.ts';
import { serverNode } from '../server/server.ts';
import { kvStore } from '../storage/kv-store.ts';
import { checkpointCoordinator } from '../streaming/checkpoint-coordinator.ts';
import { eventSource } from '../streaming/event-source.ts';
import { resultSink } from '../streaming/result-sink.ts';
import { windowWorker } from '../streaming/window-worker.ts';
import { sessionWindows, slidingWindows, tumblingWindows } from '../streaming/windowing.ts';
import { windowsAddUp } from '../streaming/windows-add-up.ts';
import { webhookReceiver } from '../webhooks/webhook-receiver.ts';
import { webhookSender } from '../webhooks/webhook-sender.ts';
import { restingOn } from './composed-checks.ts';
import { effectsOnce, messagesKept } from './delivery-checks.ts';
import { noLateWriter } from './no-late-writer.ts';
import { queueDelay } from './queue-delay-check.ts';
import {
  charges,
  engineValues,
  heardEvents,
  inboxEffects,
  loggedAnswers,
  replicatedWrites,
  storedRows,
  storedValues,
  streamedEvents,
  thingsSent,
} from './readings.ts';
import { withinScope } from './request-scope.ts';

/** Those that the door `orrery` offers; the others are behind `orrery/models`. */
export const ENGINE = {
  answeredInTime,
  fixedBackoff,
  forClients,
  forEachClient,
  forEachScope,
  fullJitter,
  goodputReturns,
  lastWritesKept,
  linearizable,
  noAcknowledgedWriteLost,
  register,
};

export const MODELS = {
  ...ENGINE,
  announcingServer,
  asks,
  btree,
  cacheServer,
  cardMerchant,
  cardProvider,
  cdnCache,
  charges,
  checkpointCoordinator,
  circuitBreaker,
  client,
  consecutiveFailures,
  consistentHash,
  courier,
  effectsOnce,
  engineStore,
  engineValues,
  eventSource,
  eventStore,
  failingAlert,
  failoverOperator,
  groupCoordinator,
  heardEvents,
  inboxEffects,
  inboxWorker,
  kvStore,
  latestValues,
  leastConnections,
  limiter,
  loadBalancer,
  lockServer,
  logBroker,
  logController,
  loggedAnswers,
  logProcessor,
  logPublisher,
  lru,
  lsm,
  messagesKept,
  monitor,
  nextAddress,
  noLateWriter,
  openLoop,
  outboxRelay,
  ownSessions,
  pageReader,
  payments,
  postgres,
  primaryReplica,
  queueDelay,
  queueWorker,
  randomBackend,
  reactor,
  replicatedDatabase,
  replicatedWrites,
  requestKey,
  restingOn,
  resultSink,
  retryAround,
  rollout,
  roundRobin,
  rowsShownOnce,
  serverNode,
  sessionWindows,
  singleCache,
  slidingWindows,
  steps,
  storedRows,
  storedValues,
  streamedEvents,
  thingsSent,
  tokenBucket,
  transactionalStore,
  transactionCoordinator,
  tumblingWindows,
  versionedServer,
  warehouse,
  webhookReceiver,
  webhookSender,
  windowsAddUp,
  windowWorker,
  withinScope,
  workQueue,
};

export type Models = typeof MODELS;
