/**
 * The dual-write problem: a shop writes an order to its database and publishes an event for billing, and crashes
 * between the two.
 */
import { choice, count, flag, holds, s, violates } from '../sim/index.ts';
import {
  BILLED_ONCE,
  billedOrders,
  billedOrdersChecks,
  billedOrdersNemesis,
  shopAndBillingCrashes,
  type BilledOrdersOptions,
} from './worlds/billed-orders.ts';
import { defineVariants, linkFixes } from './worlds/variants.ts';

const design = defineVariants({
  tags: [
    'event-driven systems',
    'transactional outbox',
    'inbox',
    'dual write',
    'change data capture',
    'CDC',
    'exactly-once',
  ],
  seed: 'unbilled-order',
  params: { rate: count(100, { min: 1, max: 1_000, doc: 'orders per second' }) },
  duration: s(12),
  recovery: s(2),
  build: ({ world, params, duration }, own: Omit<BilledOrdersOptions, 'world' | 'duration' | 'rate'>) =>
    billedOrders({ world, duration, ...params, ...own }),
  faults: shopAndBillingCrashes,
  checks: billedOrdersChecks,
  nemesis: billedOrdersNemesis,
});

/** Every way to publish the event, so that their losses, duplicates and costs can be compared. */
const WAYS = {
  outbox: { announce: 'outbox' },
  'change-feed': { announce: 'outbox', reads: 'log' },
  window: { announce: 'outbox', keepFor: s(5) },
  'no-inbox': { announce: 'outbox', inbox: false },
  'after-commit': { announce: 'after-commit' },
  'before-commit': { announce: 'before-commit' },
} as const satisfies Record<string, Pick<BilledOrdersOptions, 'announce' | 'reads' | 'inbox' | 'keepFor'>>;

const ways = Object.keys(WAYS) as (keyof typeof WAYS)[];

/**
 * The correct ways. `window` is longer than any redelivery that these crashes cause; deduplication-window.ts shows a window that
 * is too short.
 */
const SOUND: readonly (keyof typeof WAYS)[] = ['outbox', 'change-feed', 'window'];

export default linkFixes([
  design({
    name: 'dual-write',
    title: 'Dual write: commit, then publish',
    question: 'Is every order billed when the shop publishes the event after it commits the order?',
    explanation:
      'The shop commits an order to its database and then publishes an event, and the two writes are not atomic. It crashes between them, so the event is never sent and the order is never billed.',
    fixedBy: ['dual-write-outbox'],
    with: { announce: 'after-commit' },
    expect: violates(BILLED_ONCE),
  }),
  design({
    name: 'dual-write-publish-first',
    title: 'Dual write: publish, then commit',
    question: 'Does every bill have an order when the shop publishes the event before it commits the order?',
    explanation:
      'The shop publishes the event first, and crashes before it commits the order. The billing service bills an order that does not exist.',
    fixedBy: ['dual-write-outbox'],
    with: { announce: 'before-commit' },
    expect: violates(BILLED_ONCE),
  }),
  design({
    name: 'dual-write-no-inbox',
    title: 'Outbox without an inbox',
    question: 'Is each order billed only once when events are never lost but may be delivered twice?',
    explanation:
      'The outbox loses no event, but the relay and the queue may each deliver one twice. The billing service keeps no record of the events that it has processed, so it bills the order again.',
    fixedBy: ['dual-write-outbox'],
    with: { announce: 'outbox', inbox: false },
    expect: violates(BILLED_ONCE),
  }),
  design({
    name: 'dual-write-outbox',
    title: 'Transactional outbox and inbox',
    question: 'Do an outbox in the shop and an inbox in the billing service bill each order exactly once?',
    explanation:
      "One transaction writes the order and its event to an outbox table, and a relay publishes the event at least once. The billing service writes the bill and the event's ID in one transaction too, so it ignores duplicates.",
    params: {
      tells: choice('outbox', ways, 'how the billing service is notified of an order'),
      timed: flag(false, 'measure the time from order to bill'),
    },
    with: ({ tells, timed }) => ({ ...WAYS[tells], timed, audited: true }),
    expect: ({ tells }) => (SOUND.includes(tells) ? holds() : violates(BILLED_ONCE)),
  }),
]);
