/** Deprecated aliases of renamed exports. They keep code that was written for an earlier release working. */
export {
  /** @deprecated Use `outboxService`. */
  outboxService as announcingServer,
} from './outbox-service.ts';
export type {
  /** @deprecated Use `PublishMode`. */
  PublishMode as Announcing,
} from './outbox-service.ts';
export type {
  /** @deprecated Use `OutboxServiceOptions`. */
  OutboxServiceOptions as AnnouncingServerOptions,
} from './outbox-service.ts';
export type {
  /** @deprecated Use `OutboxServiceState`. */
  OutboxServiceState as AnnouncingServerState,
} from './outbox-service.ts';
