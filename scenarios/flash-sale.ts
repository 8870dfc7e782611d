/** A flash sale: within a second, demand for one product rises to 50 times the normal rate. */
import {
  count,
  eachHasOne,
  fullJitter,
  holds,
  loss,
  ms,
  s,
  exactlyOnce,
  trafficSpike,
  violates,
  type Check,
  type Fault,
  type NodeRef,
  type RunView,
} from '../sim/index.ts';
import {
  requestMix,
  client,
  flashSaleShop,
  openLoop,
  type CardProviderState,
  type CourierState,
  type FlashSaleShop,
  type FlashSaleShopOptions,
  type WarehouseState,
} from '../models/index.ts';
import { CLIENT_FAULTS, healingNemesis, recoverable } from './worlds/tolerated-faults.ts';
import { defineVariants, linkFixes, type BuildContext } from './worlds/variants.ts';
import { someSuccess } from './worlds/stateful-checks.ts';
import { neverOversold, stockIsConserved } from './worlds/stock-conservation.ts';

const NO_OVERSELL = 'stock is never oversold';
const PAID_ONCE = 'each successful order is paid exactly once';
/** Orders stop this long before the end of the run, so that every order can complete. */
const LAST_ORDER = s(6);

interface Sale extends FlashSaleShop {
  readonly crowd: readonly NodeRef[];
  readonly pieces: number;
}

interface World extends BuildContext {
  readonly params: { readonly rate: number; readonly pieces: number };
}

function sale({ world, duration, params }: World, own: Omit<FlashSaleShopOptions, 'pieces'>): Sale {
  const { rate, pieces } = params;
  const shop = flashSaleShop(world, { pieces, ...own });
  const until = duration - LAST_ORDER;
  const visitors = client({
    ...requestMix({ keys: ['stock'], reads: 1, users: 1_000 }),
    target: shop.gate,
    workload: openLoop({ rate: 2 * rate, until }),
  });
  const buyers = client({
    ...requestMix({ sideEffects: true, users: 1_000 }),
    target: shop.gate,
    workload: openLoop({ rate, until }),
    // A buyer waits this long for a response before clicking again.
    timeout: ms(1_500),
    retry: fullJitter({ attempts: 8, base: ms(200), cap: s(1) }),
  });
  const crowd = [world.node('visitors', { actor: visitors }), world.node('buyers', { actor: buyers })];
  return { ...shop, crowd, pieces };
}

/** Injects the traffic spike, and the packet loss of a congested network. */
const saleSpike = ({ crowd, gate }: Sale): Fault[] => [
  trafficSpike({ nodes: crowd, factor: 50, at: s(2), for: s(1) }),
  loss({ from: gate, to: crowd, at: s(1), for: s(3), probability: 0.1 }),
];

const stockOf = (view: RunView, built: Sale): WarehouseState | undefined => view.state(built.warehouse);

/** Returns the original order, even if a second click created another one. */
const customerOf = (order: string): string => order.replace(/#.*/, '');

const paidOrders = (view: RunView, { cards }: Sale): readonly string[] | undefined => {
  const payments = view.state<CardProviderState>(cards)?.payments;
  return payments && [...payments].flatMap(([order, { captured }]) => (captured > 0 ? [order] : []));
};

const checks = (built: Sale): readonly Check[] => [
  neverOversold(built.warehouse, built.pieces, NO_OVERSELL),
  stockIsConserved(built.warehouse, built.pieces, 'every item is available, reserved or sold'),
  exactlyOnce({
    name: PAID_ONCE,
    f: 'do',
    effects: (view) => paidOrders(view, built)?.map(customerOf),
  }),
  eachHasOne({
    name: 'each payment has exactly one parcel',
    cause: 'payment',
    effect: 'parcel',
    causes: (view) => paidOrders(view, built),
    effects(view) {
      const sent = view.state<CourierState>(built.carrier)?.sent;
      return sent && [...sent.values()].map(({ of }) => of);
    },
  }),
  eachHasOne({
    name: 'each payment has exactly one sold item',
    cause: 'payment',
    effect: 'sold item',
    causes: (view) => paidOrders(view, built),
    effects: (view) => stockOf(view, built)?.sold,
  }),
  someSuccess('a purchase succeeds', 'do', { roles: ['client'] }),
];

const design = defineVariants({
  tags: ['applications', 'e-commerce', 'traffic spike', 'inventory', 'overselling', 'waiting room', 'idempotency key'],
  seed: 'flash-sale',
  params: {
    rate: count(10, { min: 1, max: 1_000, doc: 'orders per second before the sale' }),
    pieces: count(300, { min: 1, max: 10_000, doc: 'number of items in stock' }),
  },
  duration: s(12),
  recovery: false,
  build: sale,
  faults: saleSpike,
  checks,
  nemesis: healingNemesis({
    roles: {
      ...recoverable(
        'limiter',
        'waiting-room',
        'balancer',
        'page',
        'cache',
        'checkout',
        'warehouse',
        'provider',
        'store',
        'packing',
        'carrier',
      ),
      client: CLIENT_FAULTS,
    },
  }),
});

export default linkFixes([
  design({
    name: 'flash-sale',
    title: 'Flash sale with cached stock levels',
    question: 'Does a shop oversell when checkout trusts the cached stock level shown on its pages?',
    explanation:
      'Checkout trusts the cached stock level that the page showed. That level is a second old and hundreds of customers have bought since then, so the shop sells items that it no longer has.',
    fixedBy: ['flash-sale-reserved'],
    with: { stock: 'as-shown' },
    expect: violates(NO_OVERSELL),
  }),
  design({
    name: 'flash-sale-duplicate-orders',
    title: 'Flash sale with duplicate orders',
    question: 'Do customers pay twice when they click again while the shop is slow?',
    explanation:
      'The shop is slow during the sale, so a waiting customer clicks again. The shop treats the second click as a new order, and the customer pays twice.',
    fixedBy: ['flash-sale-reserved'],
    with: { oneOrder: 'request' },
    expect: violates(PAID_ONCE),
  }),
  design({
    name: 'flash-sale-reserved',
    title: 'Flash sale with reservations and a waiting room',
    question: 'Do stock, payments and shipments stay consistent in a flash sale with reservations and a waiting room?',
    explanation:
      "Pages may be stale, but checkout is not: it reserves an item under the order's idempotency key before it takes the payment.",
    expect: holds(),
  }),
]);
