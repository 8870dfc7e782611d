/** Fifty times as many people as usual want the same article within a second. */
import {
  always,
  count,
  eachHasOne,
  fullJitter,
  holds,
  loss,
  ms,
  s,
  sometimes,
  exactlyOnce,
  trafficSpike,
  violates,
} from '../sim/index.ts';
import type { Check, Fault, Micros, NodeRef, RunView, WorldBuilder } from '../sim/index.ts';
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
import { ALL_THAT_HEALS, COMES_BACK, STAYS_UP } from './worlds/claims.ts';
import { sharing } from './worlds/sharing.ts';

const NO_OVERSELL = 'we never sell what we do not have';
const PAID_ONCE = 'nobody pays twice, and nobody pays for nothing';
/** Orders end so long before the run that each can come to its end. */
const LAST_ORDER = s(6);

interface Sale extends FlashSaleShop {
  readonly crowd: readonly NodeRef[];
  readonly pieces: number;
}

interface World {
  readonly world: WorldBuilder;
  readonly duration: Micros;
  readonly params: { readonly rate: number; readonly pieces: number };
}

function sale({ world, duration, params }: World, own: Omit<FlashSaleShopOptions, 'pieces'>): Sale {
  const { rate, pieces } = params;
  const shop = flashSaleShop(world, { pieces, ...own });
  const until = duration - LAST_ORDER;
  const visitors = client({
    ...requestMix({ keys: ['stock'], reads: 1, people: 1_000 }),
    target: shop.gate,
    workload: openLoop({ rate: 2 * rate, until }),
  });
  const buyers = client({
    ...requestMix({ does: true, people: 1_000 }),
    target: shop.gate,
    workload: openLoop({ rate, until }),
    // Nobody looks for longer at a page that does not answer: one clicks again.
    deadline: ms(1_500),
    retry: fullJitter({ attempts: 8, base: ms(200), cap: s(1) }),
  });
  const crowd = [world.node('visitors', { actor: visitors }), world.node('buyers', { actor: buyers })];
  return { ...shop, crowd, pieces };
}

/** Some answers are lost on the way, as they are when half the town is on the phone. */
const everybodyComes = ({ crowd, gate }: Sale): Fault[] => [
  trafficSpike({ nodes: crowd, factor: 50, at: s(2), for: s(1) }),
  loss({ from: gate, to: crowd, at: s(1), for: s(3), probability: 0.1 }),
];

const stockOf = (view: RunView, built: Sale): WarehouseState | undefined => view.state(built.warehouse);

/** Whose order it is, also where a second click is a second one. */
const customerOf = (order: string): string => order.replace(/#.*/, '');

const paidOrders = (view: RunView, { cards }: Sale): readonly string[] | undefined => {
  const payments = view.state<CardProviderState>(cards)?.payments;
  return payments && [...payments].flatMap(([order, { captured }]) => (captured > 0 ? [order] : []));
};

const checks = (built: Sale): readonly Check[] => [
  always(NO_OVERSELL, (view) => (stockOf(view, built)?.sold.size ?? 0) <= built.pieces, { roles: ['warehouse'] }),
  always(
    'every piece is on the shelf, set aside, or sold',
    (view) => {
      const state = stockOf(view, built);
      return state === undefined || state.free + state.reserved.size + state.sold.size === built.pieces;
    },
    { roles: ['warehouse'] },
  ),
  exactlyOnce({
    name: PAID_ONCE,
    f: 'do',
    effects: (view) => paidOrders(view, built)?.map(customerOf),
  }),
  eachHasOne({
    name: 'who has paid gets a parcel, and nobody else',
    cause: 'payment',
    effect: 'parcel',
    causes: (view) => paidOrders(view, built),
    effects(view) {
      const sent = view.state<CourierState>(built.carrier)?.sent;
      return sent && [...sent.values()].map(({ of }) => of);
    },
  }),
  eachHasOne({
    name: 'money in the till is goods out of the door',
    cause: 'payment',
    effect: 'sold piece',
    causes: (view) => paidOrders(view, built),
    effects: (view) => stockOf(view, built)?.sold,
  }),
  sometimes('somebody buys', ({ operations }) => operations.some(({ f, outcome }) => f === 'do' && outcome === 'ok'), {
    roles: ['client'],
  }),
];

const design = sharing({
  seed: 'flash-sale',
  params: {
    rate: count(10, { min: 1, max: 1_000, doc: 'orders a second, on other days' }),
    pieces: count(300, { min: 1, max: 10_000, doc: 'what there is to sell' }),
  },
  duration: s(12),
  recovery: false,
  build: sale,
  faults: everybodyComes,
  checks,
  nemesis: {
    profiles: ALL_THAT_HEALS,
    limits: {
      roles: {
        limiter: COMES_BACK,
        'waiting-room': COMES_BACK,
        balancer: COMES_BACK,
        page: COMES_BACK,
        cache: COMES_BACK,
        checkout: COMES_BACK,
        warehouse: COMES_BACK,
        provider: COMES_BACK,
        store: COMES_BACK,
        packing: COMES_BACK,
        carrier: COMES_BACK,
        client: STAYS_UP,
      },
    },
  },
});

export default [
  // The number on the page was right a second ago. Hundreds have bought since.
  design({
    name: 'flash-sale',
    question: 'Does a shop sell more than it has when its till believes the stock that its pages show?',
    with: { stock: 'as-shown' },
    expect: violates(NO_OVERSELL),
  }),
  // Who waits for his turn clicks again, and the shop takes it for one more order.
  design({
    name: 'flash-sale-clicked-again',
    question: 'Who clicks again while the shop is slow: does he pay twice?',
    with: { oneOrder: 'request' },
    expect: violates(PAID_ONCE),
  }),
  // Pages may be out of date, the till may not: it sets a piece aside, under the order's own name, before it takes the money.
  design({
    name: 'flash-sale-reserved',
    question: 'Does a shop with reservations and a waiting room get through a sale with its books in order?',
    with: {},
    expect: holds(),
  }),
];
