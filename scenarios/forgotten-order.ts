/** Services of a shop react to each other's events. One dies with orders in its hands. */
import { count, holds, s, violates } from '../sim/index.ts';
import {
  choreographedShop,
  choreographedShopChecks,
  choreographedShopNemesis,
  PAID_IS_SHIPPED,
  servicesDie,
  TOLD_ONCE,
  type ChoreographedShopOptions,
} from './worlds/choreographed-shop.ts';
import { sharing } from './worlds/sharing.ts';

const design = sharing({
  seed: 'forgotten-order',
  params: {
    rate: count(40, { min: 1, max: 1_000, doc: 'orders a second' }),
    pieces: count(150, { min: 1, max: 10_000, doc: 'what there is to sell' }),
  },
  duration: s(12),
  recovery: s(2),
  build: ({ world, params, duration }, own: Pick<ChoreographedShopOptions, 'remembers'>) =>
    choreographedShop({ world, duration, ...params, ...own }),
  faults: servicesDie,
  checks: choreographedShopChecks,
  nemesis: choreographedShopNemesis,
});

export default [
  // It has taken note of the event, and nobody tells it again.
  design({
    name: 'forgotten-order',
    question: 'Does each order come to an end when services note an event before they act on it?',
    with: { remembers: 'first' },
    expect: violates(TOLD_ONCE, { also: [PAID_IS_SHIPPED] }),
  }),
  // What was interrupted is done again, under the same name.
  design({
    name: 'forgotten-order-taken-up',
    question:
      'Does each order end shipped or paid back when services act first, and everything they ask for has a name?',
    with: {},
    expect: holds(),
  }),
];
