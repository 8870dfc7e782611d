/** Deprecated aliases of renamed exports. They keep code that was written for an earlier release working. */
export {
  /** @deprecated Use `retryUntilResponse`. */
  retryUntilResponse as untilAnswered,
} from '../base/retry-until-response.ts';
export {
  /** @deprecated Use `localSessions`. */
  localSessions as ownSessions,
  /** @deprecated Use `LocalSessionsOptions`. */
  type LocalSessionsOptions as OwnSessionsOptions,
} from './local-sessions.ts';
export type {
  /** @deprecated Use `Shipment`. */
  Shipment as Sending,
} from './courier.ts';
export type {
  /** @deprecated Use `OrderRequest`. */
  OrderRequest as Ordered,
} from './warehouse.ts';
export {
  /** @deprecated Use `postEntry`. */
  postEntry as post,
} from './ledger.ts';
export type {
  /** @deprecated Use `OnTimeout`. */
  OnTimeout as OnSilence,
} from './card-merchant.ts';
export {
  /** @deprecated Use `mergeCarts`. */
  mergeCarts as cartOf,
} from './shopper.ts';
