/** A shop captures a card payment after packing the goods, but by then the authorisation has expired. */
import { crash, holds, ms, s, violates } from '../sim/index.ts';
import {
  cardShop,
  cardShopChecks,
  cardShopNemesis,
  ONE_SALE,
  SETTLED,
  type CardShopOptions,
} from './worlds/card-shop.ts';
import { defineVariants, linkFixes } from './worlds/variants.ts';

const design = defineVariants({
  tags: ['APIs and payments', 'card payment', 'authorisation', 'capture', 'reconciliation'],
  seed: 'expired-hold',
  duration: s(14),
  recovery: s(2),
  // A hold lasts 1.5 s here, instead of the usual week.
  build: ({ world, duration }, own: Pick<CardShopOptions, 'soldWhen'>) =>
    cardShop({ world, duration, rate: 14, capturesAfter: ms(700), holdFor: s(1.5), ...own }),
  faults: ({ merchant }) => [crash({ node: merchant, at: s(3), for: s(1.5) })],
  checks: cardShopChecks,
  nemesis: { ...cardShopNemesis, limits: { ...cardShopNemesis.limits, quietAfter: s(8) } },
});

export default linkFixes([
  design({
    name: 'expired-authorisation',
    title: 'Expired card authorisation',
    question: 'Is every sale paid for when the shop treats an authorisation as a completed payment?',
    explanation:
      'The shop records a sale as soon as the card is authorised, and captures the payment after packing. An outage delays the capture until the authorisation has expired, so the money never arrives.',
    fixedBy: ['expired-authorisation-capture-first'],
    with: { soldWhen: 'authorised' },
    expect: violates(ONE_SALE, { also: [SETTLED] }),
  }),
  design({
    name: 'expired-authorisation-capture-first',
    title: 'Sale confirmed only after capture',
    question: 'Is every sale paid for when the shop rejects an order whose capture is declined?',
    explanation:
      'The shop confirms a sale only after the capture has succeeded. If the authorisation has expired, it rejects the order, so every sale is paid for.',
    with: { soldWhen: 'captured' },
    expect: holds(),
  }),
]);
