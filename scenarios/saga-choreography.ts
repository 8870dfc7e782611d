/**
 * In a shop built as a choreographed saga, a refund fails, and events are duplicated, delayed or handled out of order.
 */
import { constant, crash, exponential, holds, linkDelay, loss, ms, s, violates } from '../sim/index.ts';
import {
  choreographedShop,
  choreographedShopChecks,
  choreographedShopNemesis,
  LEFT_THE_STOCK,
  PAID_IS_SHIPPED,
  type Shortcut,
} from './worlds/choreographed-shop.ts';
import { RECOVERABLE_FAULTS } from './worlds/tolerated-faults.ts';
import { IN_ORDER, orderTracking, notifiedInOrder } from './worlds/order-tracking.ts';
import { defineVariants, linkFixes } from './worlds/variants.ts';

const { profiles, limits } = choreographedShopNemesis;

const design = defineVariants({
  tags: [
    'event-driven systems',
    'saga',
    'choreography',
    'compensation',
    'idempotency key',
    'ordering',
    'e-commerce',
    'event-driven shop',
  ],
  seed: 'muddled-order',
  duration: s(14),
  recovery: ms(500),
  build({ world, duration }, { inOrder = true, ...own }: { readonly shortcut?: Shortcut; readonly inOrder?: boolean }) {
    // Some payments take longer than a reservation lasts.
    const shop = choreographedShop({
      world,
      duration,
      rate: 2.2,
      steady: true,
      pieces: 100,
      concurrency: 200,
      paying: { service: exponential({ mean: ms(50) }), servers: 1_000 },
      expiresAfter: ms(150),
      ...own,
    });
    // The payment provider is remote, so a few requests to it are lost.
    world.links({ pairs: shop.services.map((from) => ({ from, to: shop.cards, loss: 0.02 })) });
    return { ...shop, phones: orderTracking(world, shop.orders, inOrder) };
  },
  faults: ({ cards, carrier, phones }) => [
    // A payment arrives after its reservation has expired, and the provider is down when the refund is due.
    crash({ node: 'billing', at: s(0.5), for: s(1.2) }),
    crash({ node: 'warehousing', at: s(1.5), for: s(1) }),
    crash({ node: 'billing', at: s(2.4), for: ms(400) }),
    crash({ node: cards, at: s(2.4), for: s(1) }),
    // The shipping service crashes after the carrier has accepted its parcels.
    linkDelay({ from: carrier, to: 'shipping', at: s(3.5), for: s(3.3), extra: constant(s(1)) }),
    crash({ node: 'shipping', at: s(6.7), for: ms(100) }),
    // The tracking service restarts to a backlog of events, and has to resend some of its notifications.
    crash({ node: 'tracking', at: s(0.5), for: s(4) }),
    loss({ from: 'tracking', to: phones, at: s(4.5), for: s(2.3), probability: 0.5 }),
  ],
  checks: (built) => [...choreographedShopChecks(built), notifiedInOrder(built.orders, built.phones)],
  nemesis: {
    profiles,
    limits: {
      roles: { ...limits.roles, tracking: RECOVERABLE_FAULTS, phones: RECOVERABLE_FAULTS },
      quietBefore: s(2.5),
      quietAfter: s(7.5),
    },
  },
});

export default linkFixes([
  design({
    name: 'saga-choreography-failed-compensation',
    title: 'Saga compensation tried only once',
    question: 'Is every order shipped or refunded when a failed refund is not retried?',
    explanation:
      'A refund is due while the payment provider is down, and the billing service tries it only once. The event stream records the order as refunded, but the provider still has the money.',
    fixedBy: ['saga-choreography-correct'],
    with: { shortcut: 'refund-tried-once' },
    expect: violates(PAID_IS_SHIPPED),
  }),
  design({
    name: 'saga-choreography-duplicate-event',
    title: 'Saga step that is not idempotent',
    question: 'Is each order shipped once when the shipping service creates a parcel for every delivery of the event?',
    explanation:
      'The shipping service crashes after the carrier has accepted its parcels, so the most recent events are delivered again. It creates a parcel for each delivery, and ships those orders twice.',
    fixedBy: ['saga-choreography-correct'],
    with: { shortcut: 'parcel-for-each-delivery' },
    expect: violates(PAID_IS_SHIPPED, { also: [LEFT_THE_STOCK] }),
  }),
  design({
    name: 'saga-choreography-expired-reservation',
    title: 'Saga that trusts an expired reservation',
    question:
      'Is the stock correct when an order is packed even though its payment arrived after the reservation expired?',
    explanation:
      'A payment arrives after its reservation has expired, and the order is packed anyway. The item is already back in the stock, so it can be sold to another customer too.',
    fixedBy: ['saga-choreography-correct'],
    with: { shortcut: 'reservation-trusted' },
    expect: violates(LEFT_THE_STOCK),
  }),
  design({
    name: 'saga-choreography-out-of-order',
    title: 'Saga events handled out of order',
    question: 'Do customers see the latest state of an order when its events are handled concurrently?',
    explanation:
      "The tracking service handles the events of one order concurrently, and an early notification is resent after a later one. The customer's last notification for a shipped order says that it has only been received.",
    fixedBy: ['saga-choreography-correct'],
    with: { inOrder: false },
    expect: violates(IN_ORDER),
  }),
  design({
    name: 'saga-choreography-correct',
    title: 'Correct choreographed saga',
    question:
      'Does every order end correctly with retried refunds, idempotent shipping, expiry checks and per-stream ordering?',
    explanation:
      'Refunds are retried until they succeed, and shipping uses an idempotency key. A payment whose reservation has expired is refunded, and the events of one order are handled in sequence.',
    expect: holds(),
  }),
]);
