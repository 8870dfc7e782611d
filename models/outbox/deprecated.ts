/** Deprecated aliases of renamed exports. They keep code that was written for an earlier release working. */
export {
  /** @deprecated Use `outboxService`. */
  outboxService as announcingServer,
  /** @deprecated Use `PublishMode`. */
  type PublishMode as Announcing,
  /** @deprecated Use `OutboxServiceOptions`. */
  type OutboxServiceOptions as AnnouncingServerOptions,
  /** @deprecated Use `OutboxServiceState`. */
  type OutboxServiceState as AnnouncingServerState,
} from './outbox-service.ts';
