/**
 * Application building blocks: a payment API with idempotency keys, a card provider and a merchant with a double-entry
 * ledger, a warehouse with reservations, stock counters with row locks, a checkout, a courier for parcels and email, shopping carts, and web servers
 * with sessions.
 *
 * Payments follow Stripe's API and the IETF draft "The Idempotency-Key HTTP Header Field". Carts follow Dynamo
 * (DeCandia et al. 2007). A payment with an idempotency key takes effect at most once, even across crashes if the keys
 * are durable. The ledger balances at every instant.
 *
 * Idempotency keys expire after `keepFor`. Fees, currencies and partial shipments are not modelled, and items are never
 * removed from a cart.
 * @module orrery/models/applications
 */
export {
  cardMerchant,
  type CardMerchantOptions,
  type CardMerchantProtocol,
  type CardMerchantState,
  type OnTimeout,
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
export { courier, type CourierOptions, type CourierProtocol, type CourierState, type Shipment } from './courier.ts';
export { emptyLedger, postEntry, sumOfBalances, type Ledger, type LedgerEntry, type Postings } from './ledger.ts';
export { localSessions, type LocalSessionsOptions } from './local-sessions.ts';
export {
  payments,
  type Payment,
  type PaymentsOptions,
  type PaymentsProtocol,
  type PaymentsState,
  type Receipt,
} from './payments.ts';
export { mergeCarts, shopper, type ShopperOptions, type ShopperState } from './shopper.ts';
export { retryUntilResponse } from '../base/retry-until-response.ts';
export {
  stockTable,
  type StockSale,
  type StockTableOptions,
  type StockTableProtocol,
  type StockTableState,
} from './stock-table.ts';
export { visitor, type VisitorOptions, type VisitorState } from './visitor.ts';
export { webServer, type WebProtocol, type WebServerOptions, type WebServerState } from './web-server.ts';
export {
  warehouse,
  type OrderRequest,
  type WarehouseOptions,
  type WarehouseProtocol,
  type WarehouseState,
} from './warehouse.ts';
