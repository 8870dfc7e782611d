/**
 * A sale with more customers than items and a slow payment provider. Variants differ in whether items are reserved
 * before payment.
 */
import { constant, crash, eachHasOne, ms, s, slow } from '../../sim/index.ts';
import type { Check, Fault, NodeRef, RunView } from '../../sim/index.ts';
import {
  requestMix,
  cardProvider,
  checkout,
  client,
  openLoop,
  warehouse,
  type CardProviderState,
  type CheckoutOptions,
  type WarehouseState,
} from '../../models/index.ts';
import { EXCEPT_BANDWIDTH, CLIENT_FAULTS, healingNemesis, recoverable } from './tolerated-faults.ts';
import { neverOversold, stockIsConserved } from './stock-conservation.ts';
import { someOperation } from './stateful-checks.ts';
import type { BuildContext } from './variants.ts';

export interface FlashSale {
  readonly stock: NodeRef;
  readonly provider: NodeRef;
  readonly shop: NodeRef;
  readonly pieces: number;
}

export interface FlashSaleOptions extends Pick<CheckoutOptions, 'goods'>, BuildContext {
  /** The number of orders per second. */
  readonly rate: number;
  /** The number of items in stock. */
  readonly pieces: number;
}

/**
 * Orders stop this long before the end of the run, so that all can complete even if a restart resumes hundreds at once.
 */
const LAST_ORDER = s(11);

export function flashSale({ world, duration, rate, pieces, goods = 'reserve' }: FlashSaleOptions): FlashSale {
  const stock = world.node('stock', { actor: warehouse({ stock: pieces, expiresAfter: s(1) }) });
  const provider = world.node('provider', { actor: cardProvider({ declines: 0.05, serviceTime: constant(ms(2)) }) });
  const shop = world.node('shop', { actor: checkout({ warehouse: stock, provider, goods, timeout: ms(500) }) });
  const workload = openLoop({ rate, until: duration - LAST_ORDER });
  world.node('customers', {
    actor: client({ ...requestMix({ sideEffects: true }), target: shop, workload, timeout: s(3) }),
  });
  return { stock, provider, shop, pieces };
}

/**
 * Slows payments while the last items are on sale, and crashes the shop with orders in progress for longer than
 * reservations last.
 */
export const paymentsAreSlow = ({ provider, shop }: FlashSale): Fault[] => [
  slow({ node: provider, at: s(1.5), for: s(2), factor: 8 }),
  crash({ node: shop, at: s(1.8), for: s(1.2) }),
];

export const NO_OVERSELL = 'sales never exceed the initial stock';

const stockOf = (view: RunView, { stock }: FlashSale): WarehouseState | undefined => view.state(stock);

export const flashSaleChecks = (built: FlashSale): readonly Check[] => [
  neverOversold(built.stock, built.pieces, NO_OVERSELL),
  stockIsConserved(built.stock, built.pieces),
  eachHasOne({
    name: 'each sold item has exactly one payment',
    cause: 'sold item',
    effect: 'payment',
    causes: (view) => stockOf(view, built)?.sold,
    effects(view) {
      const payments = view.state<CardProviderState>(built.provider)?.payments;
      return payments && [...payments].flatMap(([order, { captured }]) => (captured > 0 ? [order] : []));
    },
  }),
  someOperation('the stock sells out', ({ error }) => error === 'sold-out', {
    roles: ['client'],
  }),
];

/** None of the three services is replicated, so each must restart with its disk. */
export const flashSaleNemesis = healingNemesis({
  roles: { ...recoverable('warehouse', 'provider', 'checkout'), client: CLIENT_FAULTS },
  families: EXCEPT_BANDWIDTH,
  quietBefore: s(1.2),
  quietAfter: s(9),
});
