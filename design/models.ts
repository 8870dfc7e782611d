/** The models and checks that a document is made of. Builders take them from here, so that they can be written down instead of made. */
import {
  latencySlo,
  fixedBackoff,
  forClients,
  forEachClient,
  forEachScope,
  fullJitter,
  goodputRecovers,
  lastWritesKept,
  linearizable,
  noAcknowledgedWriteLost,
  register,
} from '../sim/index.ts';
import { cardMerchant } from '../models/applications/card-merchant.ts';
import { cardProvider } from '../models/applications/card-provider.ts';
import { courier } from '../models/applications/courier.ts';
import { localSessions } from '../models/applications/local-sessions.ts';
import { payments } from '../models/applications/payments.ts';
import { warehouse } from '../models/applications/warehouse.ts';
import { consistentHash } from '../models/balancer/consistent-hash.ts';
import { leastConnections } from '../models/balancer/least-connections.ts';
import { loadBalancer } from '../models/balancer/load-balancer.ts';
import { randomBackend } from '../models/balancer/random-backend.ts';
import { requestKey } from '../models/balancer/request-key.ts';
import { roundRobin } from '../models/balancer/round-robin.ts';
import { cacheServer } from '../models/cache/cache-server.ts';
import { lru } from '../models/cache/lru.ts';
import { singleCache } from '../models/cache/single-cache.ts';
import { cdnCache } from '../models/cdn/cdn-cache.ts';
import { requestMix } from '../models/client/request-mix.ts';
import { client } from '../models/client/client.ts';
import { steps } from '../models/client/rate-shape.ts';
import { openLoop } from '../models/client/workload.ts';
import { rollout } from '../models/deployment/rollout.ts';
import { versionedServer } from '../models/deployment/versioned-server.ts';
import { btree } from '../models/engines/btree.ts';
import { engineStore } from '../models/engines/engine-store.ts';
import { lsm } from '../models/engines/lsm.ts';
import { eventStore } from '../models/event-sourcing/event-store.ts';
import { latestValues } from '../models/event-sourcing/latest-values.ts';
import { reactor } from '../models/event-sourcing/reactor.ts';
import { postgres } from '../models/isolation/levels.ts';
import { pageReader } from '../models/isolation/page-reader.ts';
import { replicatedDatabase } from '../models/isolation/replicated-database.ts';
import { rowsShownOnce } from '../models/isolation/rows-shown-once.ts';
import { transactionalStore } from '../models/isolation/transactional-store.ts';
import { lockServer } from '../models/lease/lock-server.ts';
import { limiter } from '../models/limiter/limiter.ts';
import { tokenBucket } from '../models/limiter/token-bucket.ts';
import { groupCoordinator } from '../models/log/group-coordinator.ts';
import { logBroker } from '../models/log/log-broker.ts';
import { logController } from '../models/log/log-controller.ts';
import { logProcessor } from '../models/log/log-processor.ts';
import { logPublisher } from '../models/log/log-publisher.ts';
import { transactionCoordinator } from '../models/log/transaction-coordinator.ts';
import { failingAlert } from '../models/monitoring/alert.ts';
import { monitor } from '../models/monitoring/monitor.ts';
import { outboxService } from '../models/outbox/outbox-service.ts';
import { inboxWorker } from '../models/outbox/inbox-worker.ts';
import { outboxRelay } from '../models/outbox/outbox-relay.ts';
import { queueWorker } from '../models/queue/queue-worker.ts';
import { workQueue } from '../models/queue/work-queue.ts';
import { failoverOperator } from '../models/replication/failover-operator.ts';
import { primaryReplica } from '../models/replication/primary-replica.ts';
import { circuitBreaker } from '../models/resilience/circuit-breaker.ts';
import { consecutiveFailures } from '../models/resilience/consecutive-failures.ts';
import { nextAddress } from '../models/resilience/next-address.ts';
import { retryPolicy } from '../models/resilience/retry-policy.ts';
import { serverNode } from '../models/server/server.ts';
import { kvStore } from '../models/storage/kv-store.ts';
import { checkpointCoordinator } from '../models/streaming/checkpoint-coordinator.ts';
import { eventSource } from '../models/streaming/event-source.ts';
import { resultSink } from '../models/streaming/result-sink.ts';
import { windowWorker } from '../models/streaming/window-worker.ts';
import { sessionWindows, slidingWindows, tumblingWindows } from '../models/streaming/windowing.ts';
import { windowsAddUp } from '../models/streaming/windows-add-up.ts';
import { webhookReceiver } from '../models/webhooks/webhook-receiver.ts';
import { webhookSender } from '../models/webhooks/webhook-sender.ts';
import { withPrecondition } from './checks/composed-checks.ts';
import { exactlyOnceEffects, noMessageLost } from './checks/delivery-checks.ts';
import { noStaleLockWrites } from './checks/stale-lock-writes.ts';
import { queueDelay } from './checks/queue-delay.ts';
import {
  charges,
  engineValues,
  receivedWebhooks,
  inboxEffects,
  processorOutputs,
  replicatedWrites,
  storedRows,
  storedValues,
  streamedEvents,
  courierDeliveries,
} from './checks/state-readers.ts';
import { withinScope } from './checks/request-scope.ts';

/** Those that the door `orrery` offers; the others are behind `orrery/models`. */
export const ENGINE = {
  latencySlo,
  fixedBackoff,
  forClients,
  forEachClient,
  forEachScope,
  fullJitter,
  goodputRecovers,
  lastWritesKept,
  linearizable,
  noAcknowledgedWriteLost,
  register,
};

export const MODELS = {
  ...ENGINE,
  outboxService,
  requestMix,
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
  exactlyOnceEffects,
  engineStore,
  engineValues,
  eventSource,
  eventStore,
  failingAlert,
  failoverOperator,
  groupCoordinator,
  receivedWebhooks,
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
  processorOutputs,
  logProcessor,
  logPublisher,
  lru,
  lsm,
  noMessageLost,
  monitor,
  nextAddress,
  noStaleLockWrites,
  openLoop,
  outboxRelay,
  localSessions,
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
  withPrecondition,
  resultSink,
  retryPolicy,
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
  courierDeliveries,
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
