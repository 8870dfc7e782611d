/** The services of a shop react to each other's events. One crashes while it is processing orders. */
import { count, holds, s, violates } from '../sim/index.ts';
import {
  choreographedShop,
  choreographedShopChecks,
  choreographedShopNemesis,
  PAID_IS_SHIPPED,
  serviceCrashes,
  NOTIFIED_ONCE,
  type ChoreographedShopOptions,
} from './worlds/choreographed-shop.ts';
import { defineVariants, linkFixes } from './worlds/variants.ts';

const design = defineVariants({
  tags: ['event-driven systems', 'choreography', 'saga', 'at-most-once', 'idempotency key'],
  seed: 'forgotten-order',
  params: {
    rate: count(40, { min: 1, max: 1_000, doc: 'orders per second' }),
    pieces: count(150, { min: 1, max: 10_000, doc: 'number of items in stock' }),
  },
  duration: s(12),
  recovery: s(2),
  build: ({ world, params, duration }, own: Pick<ChoreographedShopOptions, 'checkpoint'>) =>
    choreographedShop({ world, duration, ...params, ...own }),
  faults: serviceCrashes,
  checks: choreographedShopChecks,
  nemesis: choreographedShopNemesis,
});

export default linkFixes([
  design({
    name: 'event-handler-at-most-once',
    title: 'Event marked as processed too early',
    question: 'Does every order complete when services mark an event as processed before they act on it?',
    explanation:
      'A service marks an event as processed, and crashes before it acts on it. The event is not delivered again, so the order never completes.',
    fixedBy: ['event-handler-idempotent'],
    with: { checkpoint: 'first' },
    expect: violates(NOTIFIED_ONCE, { also: [PAID_IS_SHIPPED] }),
  }),
  design({
    name: 'event-handler-idempotent',
    title: 'Idempotent event handlers',
    question: 'Is every order shipped or refunded when services act before marking an event, and use idempotency keys?',
    explanation:
      'A service acts first and marks the event afterwards, so an event is delivered again after a crash. The repeated work has the same idempotency key, and takes effect only once.',
    expect: holds(),
  }),
]);
