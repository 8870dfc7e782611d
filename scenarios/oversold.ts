/** A sale has more customers than items, and payments are slow. */
import { count, holds, s, violates } from '../sim/index.ts';
import {
  flashSale,
  flashSaleChecks,
  flashSaleNemesis,
  NO_OVERSELL,
  paymentsAreSlow,
  type FlashSaleOptions,
} from './worlds/flash-sale.ts';
import { defineVariants, linkFixes } from './worlds/variants.ts';

const design = defineVariants({
  tags: ['applications', 'e-commerce', 'inventory', 'overselling', 'reservation', 'check-then-act', 'race condition'],
  seed: 'oversold',
  params: {
    rate: count(100, { min: 1, max: 1_000, doc: 'orders per second' }),
    pieces: count(200, { min: 1, max: 10_000, doc: 'number of items in stock' }),
  },
  duration: s(18),
  recovery: false,
  build: ({ world, params, duration }, own: Pick<FlashSaleOptions, 'goods'>) =>
    flashSale({ world, duration, ...params, ...own }),
  faults: paymentsAreSlow,
  checks: flashSaleChecks,
  nemesis: flashSaleNemesis,
});

export default linkFixes([
  design({
    name: 'oversold',
    title: 'Overselling by check-then-act',
    question: 'Does a shop oversell when it checks its stock before it takes the payment?',
    explanation:
      'The shop checks the stock, takes the payment and only then removes the item. Every customer who checks while the last item is being paid for still sees it in stock, so it is sold several times.',
    fixedBy: ['oversold-reserved'],
    with: { goods: 'look-first' },
    expect: violates(NO_OVERSELL),
  }),
  design({
    name: 'oversold-reserved',
    title: 'Stock reservations that expire',
    question: 'Do reservations that expire keep stock and payments consistent during a sale?',
    explanation:
      'The shop reserves an item before it takes the payment, so no other customer can buy it meanwhile. The reservation expires if the payment takes too long, and a payment that arrives later is refunded.',
    with: { goods: 'reserve' },
    expect: holds(),
  }),
]);
