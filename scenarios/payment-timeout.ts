/** A payment provider charges a customer, but its response is lost. */
import { count, holds, s, violates } from '../sim/index.ts';
import {
  lostResponses,
  cardShop,
  cardShopChecks,
  cardShopNemesis,
  ONE_SALE,
  SETTLED,
  type CardShopOptions,
} from './worlds/card-shop.ts';
import { defineVariants, linkFixes } from './worlds/variants.ts';

const design = defineVariants({
  tags: [
    'APIs and payments',
    'payment provider',
    'timeout',
    'idempotency key',
    'reconciliation',
    'settlement',
    'double-entry ledger',
  ],
  seed: 'silent-provider',
  params: { rate: count(40, { min: 1, max: 500, doc: 'orders per second' }) },
  duration: s(14),
  recovery: s(2),
  build: ({ world, params, duration }, own: Pick<CardShopOptions, 'onTimeout' | 'files'>) =>
    cardShop({ world, duration, ...params, ...own }),
  faults: lostResponses,
  checks: cardShopChecks,
  // The last payments need two rounds of settlement after the last fault.
  nemesis: { ...cardShopNemesis, limits: { ...cardShopNemesis.limits, quietAfter: s(5) } },
});

export default linkFixes([
  design({
    name: 'payment-timeout-as-decline',
    title: 'Payment timeout treated as a decline',
    question: 'Are customers charged for rejected orders when the shop treats a payment timeout as a decline?',
    explanation:
      'The provider charges the card, but its response is lost. The shop treats the timeout as a decline, and rejects an order that the customer has paid for.',
    fixedBy: ['payment-timeout-same-key'],
    with: { onTimeout: 'no' },
    expect: violates(ONE_SALE, { also: [SETTLED] }),
  }),
  design({
    name: 'payment-timeout-new-key',
    title: 'Payment timeout retried with a new key',
    question: 'Do customers pay twice when the shop starts a new payment after a timeout?',
    explanation:
      'After a timeout, the shop starts a new payment with a new idempotency key. The first one had succeeded and only its response was lost, so the customer pays twice.',
    fixedBy: ['payment-timeout-same-key'],
    with: { onTimeout: 'new-payment' },
    expect: violates(ONE_SALE, { also: [SETTLED] }),
  }),
  design({
    name: 'payment-timeout-duplicate-settlement',
    title: 'Settlement file posted twice',
    question: 'Does the ledger stay correct when settlement files are posted without deduplication?',
    explanation:
      'The payments are correct, but the provider resends a settlement file when its confirmation is lost. The shop posts the file to its ledger again, so the ledger no longer matches the settlement.',
    fixedBy: ['payment-timeout-same-key'],
    with: { files: 'as-they-come' },
    expect: violates(SETTLED),
  }),
  design({
    name: 'payment-timeout-same-key',
    title: 'Payment retried with the same idempotency key',
    question: 'Do charges, sales and settlement agree when payments are retried with the same idempotency key?',
    explanation:
      'The shop records each payment before it starts, retries with the same idempotency key until the provider responds, and deduplicates settlement files by number.',
    expect: holds(),
  }),
]);
