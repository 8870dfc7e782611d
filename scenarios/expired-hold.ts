/** A shop captures a card payment when the goods are packed, and by then the authorisation has expired. */
import { crash, holds, ms, s, violates } from '../sim/index.ts';
import {
  cardShop,
  cardShopChecks,
  cardShopNemesis,
  ONE_SALE,
  SETTLED,
  type CardShopOptions,
} from './worlds/card-shop.ts';
import { sharing } from './worlds/sharing.ts';

const design = sharing({
  seed: 'expired-hold',
  duration: s(14),
  recovery: s(2),
  // A second and a half stand for the week that a hold lasts.
  build: ({ world, duration }, own: Pick<CardShopOptions, 'soldWhen'>) =>
    cardShop({ world, duration, rate: 14, capturesAfter: ms(700), holdFor: s(1.5), ...own }),
  faults: ({ merchant }) => [crash({ node: merchant, at: s(3), for: s(1.5) })],
  checks: cardShopChecks,
  nemesis: { ...cardShopNemesis, limits: { ...cardShopNemesis.limits, quietAfter: s(8) } },
});

export default [
  // The sale is in the books, and its money never comes.
  design({
    name: 'expired-hold',
    question: 'Is each sale paid for when the shop takes an authorisation for money?',
    with: { soldWhen: 'authorised' },
    expect: violates(ONE_SALE, { also: [SETTLED] }),
  }),
  design({
    name: 'expired-hold-heeded',
    question: 'Is each sale paid for when an order whose capture is refused is turned away?',
    with: { soldWhen: 'captured' },
    expect: holds(),
  }),
];
