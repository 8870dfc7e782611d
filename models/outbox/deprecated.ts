/** Deprecated aliases of renamed exports. They keep code that was written for an earlier release working. */
export {
  /** @deprecated Use `outboxService`. */
  outboxService as announcingServer,
} from './outbox-service.ts';
