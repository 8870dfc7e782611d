/** More customers than goods, and a provider of payments that takes its time. What differs is when the goods are set aside. */
import { always, constant, crash, eachHasOne, ms, s, slow, sometimes } from '../../sim/index.ts';
import type { Check, Fault, Micros, NodeRef, RunView, WorldBuilder } from '../../sim/index.ts';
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
import { ALL_THAT_HEALS, COMES_BACK, OVER_CONNECTIONS, STAYS_UP } from './claims.ts';
import { stockAddsUp } from './stock-adds-up.ts';

export interface FlashSale {
  readonly stock: NodeRef;
  readonly provider: NodeRef;
  readonly shop: NodeRef;
  readonly pieces: number;
}

export interface FlashSaleOptions extends Pick<CheckoutOptions, 'goods'> {
  readonly world: WorldBuilder;
  readonly duration: Micros;
  /** Orders a second. */
  readonly rate: number;
  /** What there is to sell. */
  readonly pieces: number;
}

/** Orders end so long before the run that each can come to its end, also when a restart takes up hundreds of them at once. */
const LAST_ORDER = s(11);

export function flashSale({ world, duration, rate, pieces, goods = 'reserve' }: FlashSaleOptions): FlashSale {
  const stock = world.node('stock', { actor: warehouse({ stock: pieces, expiresAfter: s(1) }) });
  const provider = world.node('provider', { actor: cardProvider({ declines: 0.05, service: constant(ms(2)) }) });
  const shop = world.node('shop', { actor: checkout({ warehouse: stock, provider, goods, deadline: ms(500) }) });
  const workload = openLoop({ rate, until: duration - LAST_ORDER });
  world.node('customers', { actor: client({ ...requestMix({ does: true }), target: shop, workload, deadline: s(3) }) });
  return { stock, provider, shop, pieces };
}

/** With the last pieces on sale payments take long, and the shop dies with orders in its hands, for longer than reservations hold. */
export const paymentsAreSlow = ({ provider, shop }: FlashSale): Fault[] => [
  slow({ node: provider, at: s(1.5), for: s(2), factor: 8 }),
  crash({ node: shop, at: s(1.8), for: s(1.2) }),
];

export const NO_OVERSELL = 'no more is sold than there was';

const stockOf = (view: RunView, { stock }: FlashSale): WarehouseState | undefined => view.state(stock);

export const flashSaleChecks = (built: FlashSale): readonly Check[] => [
  always(NO_OVERSELL, (view) => (stockOf(view, built)?.sold.size ?? 0) <= built.pieces, { roles: ['warehouse'] }),
  stockAddsUp(built.stock, built.pieces),
  eachHasOne({
    name: 'what is sold is paid, and what is paid is sold',
    cause: 'sold article',
    effect: 'payment',
    causes: (view) => stockOf(view, built)?.sold,
    effects(view) {
      const payments = view.state<CardProviderState>(built.provider)?.payments;
      return payments && [...payments].flatMap(([order, { captured }]) => (captured > 0 ? [order] : []));
    },
  }),
  sometimes('it is sold out', ({ operations }) => operations.some(({ error }) => error === 'sold-out'), {
    roles: ['client'],
  }),
];

/** Each of the three stands alone, and what is on its disk is all that there is. */
export const flashSaleNemesis = {
  profiles: ALL_THAT_HEALS,
  limits: {
    roles: { warehouse: COMES_BACK, provider: COMES_BACK, checkout: COMES_BACK, client: STAYS_UP },
    families: OVER_CONNECTIONS,
    quietBefore: s(1.2),
    quietAfter: s(9),
  },
} as const;
