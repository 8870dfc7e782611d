/**
 * The transactional outbox and inbox patterns, which give exactly-once processing between a database and a queue.
 *
 * `outboxService` stores each request and its event in one transaction. `outboxRelay` publishes the events, by polling
 * the table or by change data capture (CDC). `inboxWorker` applies one effect per event. The outbox columns follow
 * Debezium, and the deduplication window follows Amazon SQS.
 *
 * There is no event without its commit and no commit without its event. Each event takes effect once, as long as the
 * inbox keeps its id. An event that the queue rejects blocks all later ones. Not modelled: event schemas, and effects
 * outside the database.
 *
 * @module orrery/models/outbox
 */
export {
  outboxService,
  type PublishMode,
  type OutboxServiceOptions,
  type OutboxServiceState,
} from './outbox-service.ts';
export { inboxWorker, type InboxWorkerOptions, type InboxWorkerState } from './inbox-worker.ts';
export type { OutboxEvent } from './outbox-event.ts';
export { outboxRelay, type OutboxRelayOptions, type OutboxRelayState } from './outbox-relay.ts';
