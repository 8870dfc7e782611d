/** In a shop of services that react to events a refund fails, and events come twice, late, or are handled out of their order. */
import { constant, crash, exponential, holds, linkDelay, loss, ms, s, violates } from '../sim/index.ts';
import {
  choreographedShop,
  choreographedShopChecks,
  choreographedShopNemesis,
  LEFT_THE_STOCK,
  PAID_IS_SHIPPED,
  type Shortcut,
} from './worlds/choreographed-shop.ts';
import { COMES_BACK } from './worlds/claims.ts';
import { IN_ORDER, orderTracking, toldInOrder } from './worlds/order-tracking.ts';
import { sharing } from './worlds/sharing.ts';

const { profiles, limits } = choreographedShopNemesis;

const design = sharing({
  seed: 'muddled-order',
  duration: s(14),
  recovery: ms(500),
  build({ world, duration }, { inOrder = true, ...own }: { readonly shortcut?: Shortcut; readonly inOrder?: boolean }) {
    // Some payments take longer than a reservation holds.
    const shop = choreographedShop({
      world,
      duration,
      rate: 2.2,
      steady: true,
      pieces: 100,
      atOnce: 200,
      paying: { service: exponential({ mean: ms(50) }), servers: 1_000 },
      expiresAfter: ms(150),
      ...own,
    });
    // The provider is far away: now and then a request does not get there.
    world.links({ pairs: shop.services.map((from) => ({ from, to: shop.cards, loss: 0.02 })) });
    return { ...shop, phones: orderTracking(world, shop.orders, inOrder) };
  },
  faults: ({ cards, carrier, phones }) => [
    // Money comes after its reservation is over, and the provider is away when it is to be given back.
    crash({ node: 'billing', at: s(0.5), for: s(1.2) }),
    crash({ node: 'warehousing', at: s(1.5), for: s(1) }),
    crash({ node: 'billing', at: s(2.4), for: ms(400) }),
    crash({ node: cards, at: s(2.4), for: s(1) }),
    // Shipping dies with parcels that the carrier has taken.
    linkDelay({ from: carrier, to: 'shipping', at: s(3.5), for: s(3.3), extra: constant(s(1)) }),
    crash({ node: 'shipping', at: s(6.7), for: ms(100) }),
    // Tracking finds many events at once, and some of its messages have to be sent again.
    crash({ node: 'tracking', at: s(0.5), for: s(4) }),
    loss({ from: 'tracking', to: phones, at: s(4.5), for: s(2.3), probability: 0.5 }),
  ],
  checks: (built) => [...choreographedShopChecks(built), toldInOrder(built.orders, built.phones)],
  nemesis: {
    profiles,
    limits: {
      roles: { ...limits.roles, tracking: COMES_BACK, phones: COMES_BACK },
      quietBefore: s(2.5),
      quietAfter: s(7.5),
    },
  },
});

export default [
  // The stream says that the order was paid back, and the provider has kept the money.
  design({
    name: 'muddled-order',
    question: 'Does each order end shipped or paid back when a refund is tried once?',
    with: { shortcut: 'refund-tried-once' },
    expect: violates(PAID_IS_SHIPPED),
  }),
  // After a crash the last events come again.
  design({
    name: 'muddled-order-duplicate',
    question: 'Is each order shipped once when shipping makes a new parcel whenever it hears of the order?',
    with: { shortcut: 'parcel-for-each-delivery' },
    expect: violates(PAID_IS_SHIPPED, { also: [LEFT_THE_STOCK] }),
  }),
  // The piece is free again, and will be sold to somebody else.
  design({
    name: 'muddled-order-late',
    question: 'Is the stock right when an order is packed however late its payment comes?',
    with: { shortcut: 'reservation-trusted' },
    expect: violates(LEFT_THE_STOCK),
  }),
  // The last word on an order that is shipped is that it has been received.
  design({
    name: 'muddled-order-overtaken',
    question: 'Do customers see the latest state of an order when its events are handled side by side?',
    with: { inOrder: false },
    expect: violates(IN_ORDER),
  }),
  design({
    name: 'muddled-order-careful',
    question:
      'Does each order end well when services insist on refunds, name parcels after events, heed expiry, and keep the order of each stream?',
    with: {},
    expect: holds(),
  }),
];
