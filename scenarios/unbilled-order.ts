/** A shop writes an order to its database and tells the billing department of it. It dies in between. */
import { choice, count, flag, holds, s, violates } from '../sim/index.ts';
import {
  BILLED_ONCE,
  billedOrders,
  billedOrdersChecks,
  billedOrdersNemesis,
  bothDie,
  type BilledOrdersOptions,
} from './worlds/billed-orders.ts';
import { sharing } from './worlds/sharing.ts';

const design = sharing({
  seed: 'unbilled-order',
  params: { rate: count(100, { min: 1, max: 1_000, doc: 'orders a second' }) },
  duration: s(12),
  recovery: s(2),
  build: ({ world, params, duration }, own: Omit<BilledOrdersOptions, 'world' | 'duration' | 'rate'>) =>
    billedOrders({ world, duration, ...params, ...own }),
  faults: bothDie,
  checks: billedOrdersChecks,
  nemesis: billedOrdersNemesis,
});

/** All of them, to be compared: what they lose, what they repeat, what they cost. */
const WAYS = {
  outbox: { announce: 'outbox' },
  'change-feed': { announce: 'outbox', reads: 'log' },
  window: { announce: 'outbox', keepFor: s(5) },
  'no-inbox': { announce: 'outbox', inbox: false },
  'after-commit': { announce: 'after-commit' },
  'before-commit': { announce: 'before-commit' },
} as const satisfies Record<string, Pick<BilledOrdersOptions, 'announce' | 'reads' | 'inbox' | 'keepFor'>>;

const ways = Object.keys(WAYS) as (keyof typeof WAYS)[];

/** The window outlasts each repeat that these crashes cause; late-repeat.ts has one that does not. */
const SOUND: readonly (keyof typeof WAYS)[] = ['outbox', 'change-feed', 'window'];

export default [
  // Two writes to two places. The order is there when the shop dies, the event is not, and nobody will ever send it.
  design({
    name: 'unbilled-order',
    question: 'Is each order billed when the shop sends the event after it has committed the order?',
    with: { announce: 'after-commit' },
    expect: violates(BILLED_ONCE),
  }),
  // The other way round: the event is on its way, and the order never comes to be.
  design({
    name: 'unbilled-order-event-first',
    question: 'Is every bill of an order that exists when the shop sends the event before it commits the order?',
    with: { announce: 'before-commit' },
    expect: violates(BILLED_ONCE),
  }),
  // The outbox keeps every event, and the relay may send it twice: so may a queue deliver it.
  design({
    name: 'unbilled-order-no-inbox',
    question: 'Is each order billed once when events are never lost, but may come again?',
    with: { announce: 'outbox', inbox: false },
    expect: violates(BILLED_ONCE),
  }),
  // Event and order are one transaction, bill and inbox another.
  design({
    name: 'unbilled-order-outbox',
    question: 'Do an outbox in the shop and an inbox in the billing department bill each order once?',
    params: {
      tells: choice('outbox', ways, 'how billing hears of an order'),
      timed: flag(false, 'measure the time from order to bill'),
    },
    with: ({ tells, timed }) => ({ ...WAYS[tells], timed, audited: true }),
    expect: ({ tells }) => (SOUND.includes(tells) ? holds() : violates(BILLED_ONCE)),
  }),
];
