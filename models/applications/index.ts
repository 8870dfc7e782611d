/**
 * Application building blocks: payments, shopping carts, a warehouse and a web site with sessions.
 *
 * @module orrery/models/applications
 */
export {
  cardMerchant,
  type CardMerchantOptions,
  type CardMerchantProtocol,
  type CardMerchantState,
  type OnSilence,
} from './card-merchant.ts';
export {
  cardProvider,
  type AmountRequest,
  type CardPayment,
  type CardProtocol,
  type CardProviderOptions,
  type CardProviderState,
  type SettlementFile,
  type SettlementLine,
  type SettlementProtocol,
} from './card-provider.ts';
export { checkout, type CheckoutOptions, type CheckoutState } from './checkout.ts';
export { courier, type CourierOptions, type CourierProtocol, type CourierState, type Sending } from './courier.ts';
export { emptyLedger, post, sumOfBalances, type Ledger, type LedgerEntry, type Postings } from './ledger.ts';
export { ownSessions, type OwnSessionsOptions } from './local-sessions.ts';
export {
  payments,
  type Payment,
  type PaymentsOptions,
  type PaymentsProtocol,
  type PaymentsState,
  type Receipt,
} from './payments.ts';
export { cartOf, shopper, type ShopperOptions, type ShopperState } from './shopper.ts';
export { retryUntilResponse } from '../base/retry-until-response.ts';
export { visitor, type VisitorOptions, type VisitorState } from './visitor.ts';
export { webServer, type WebProtocol, type WebServerOptions, type WebServerState } from './web-server.ts';
export {
  warehouse,
  type Ordered,
  type WarehouseOptions,
  type WarehouseProtocol,
  type WarehouseState,
} from './warehouse.ts';
export * from './deprecated.ts';
