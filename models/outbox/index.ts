/**
 * Effects once: a transactional outbox and what sends it, and workers with an inbox.
 *
 * @module orrery/models/outbox
 */
export {
  outboxService,
  type Announcing,
  type AnnouncingServerOptions,
  type AnnouncingServerState,
} from './outbox-service.ts';
export { inboxWorker, type InboxWorkerOptions, type InboxWorkerState } from './inbox-worker.ts';
export type { OutboxEvent } from './outbox-event.ts';
export { outboxRelay, type OutboxRelayOptions, type OutboxRelayState } from './outbox-relay.ts';
export * from './deprecated.ts';
