/** Deprecated aliases of renamed exports. They keep code that was written for an earlier release working. */
export {
  /** @deprecated Use `messagePosition`. */
  messagePosition as placeOf,
} from './chat-delivery.ts';
export {
  /** @deprecated Use `receiptKey`. */
  receiptKey as markOf,
  /** @deprecated Use `ChatMessage`. */
  type ChatMessage as Said,
} from './chat-events.ts';
export {
  /** @deprecated Use `deliveryStatus`. */
  deliveryStatus as tickOf,
} from './chat-history.ts';
