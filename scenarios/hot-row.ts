/** A shop sells three articles. Within a second, demand rises to 50 times the normal rate, mostly for one of them. */
import {
  always,
  count,
  crash,
  exactlyOnce,
  fullJitter,
  holds,
  linkDelay,
  ms,
  s,
  sometimes,
  trafficSpike,
  violates,
  type Check,
  type Fault,
  type NodeRef,
  type Operation,
  type RunView,
} from '../sim/index.ts';
import { articleSale, client, openLoop, requestMix } from '../models/index.ts';
import type { ArticleSale, ArticleSaleOptions, StockTableState } from '../models/index.ts';
import { finalCheck } from './worlds/final-check.ts';
import { CLIENT_FAULTS, RECOVERABLE_FAULTS, healingNemesis } from './worlds/tolerated-faults.ts';
import { defineVariants, linkFixes } from './worlds/variants.ts';

const SOLD_ONCE = 'no item is sold twice';
const REALLY_SOLD_OUT = 'no buyer is turned away while stock remains';

/** About 73 %, 18 % and 8 % of the orders are for these articles. The console and the poster sell out. */
const ARTICLES = { console: 200, game: 110, poster: 3 };

interface Sale extends ArticleSale {
  readonly buyers: NodeRef;
}

const tableOf = (view: RunView, { stock }: Sale): StockTableState | undefined => view.state(stock);
const isRejected = ({ error }: Operation): boolean => error === 'sold-out';

const checks = (sale: Sale): readonly Check[] => [
  always(
    SOLD_ONCE,
    (view) => {
      for (const rows of tableOf(view, sale)?.left.values() ?? []) {
        const row = rows.findIndex((left) => left < 0);
        if (row >= 0) return `row ${row} of an article was sold when it had no item left`;
      }
      return true;
    },
    { roles: ['stock'] },
  ),
  exactlyOnce({
    name: 'each successful order has exactly one item',
    f: 'do',
    effects(view) {
      const table = tableOf(view, sale);
      return table && [...table.orders.keys()];
    },
  }),
  finalCheck(REALLY_SOLD_OUT, 'an article is reported as sold out only if it is', (view) => {
    const table = tableOf(view, sale);
    if (table === undefined || view.operations.length === 0) return 'nothing to check';
    const leftOf = (article: string): number =>
      (table.left.get(article) ?? []).reduce((sum, n) => sum + Math.max(0, n), 0);
    const wronglyRejected = view.operations.find((one) => isRejected(one) && leftOf(one.key) > 0);
    if (wronglyRejected === undefined) return undefined;
    const sentence = `${wronglyRejected.key} was reported as sold out, but ${leftOf(wronglyRejected.key)} were never sold`;
    return { sentence, operations: [wronglyRejected.id], at: wronglyRejected.completedAt };
  }),
  sometimes('an article sells out', ({ operations }) => operations.some(isRejected), { roles: ['client'] }),
];

const spike = ({ buyers }: Sale): Fault[] => [trafficSpike({ nodes: [buyers], factor: 50, at: s(2), for: s(1) })];

/** The cache restarts while sales are on their way to the database, so it loads their tokens again. */
const spikeAndCrash = (sale: Sale): Fault[] => [
  ...spike(sale),
  linkDelay({ from: sale.shop, to: sale.stock, at: s(2), for: s(1), extra: ms(200) }),
  crash({ node: 'tokens', at: ms(2_450), for: ms(10) }),
];

const design = defineVariants({
  tags: ['applications', 'e-commerce', 'inventory', 'overselling', 'sharded counter', 'hot row', 'lock contention'],
  seed: 'hot-article',
  params: { rate: count(10, { min: 1, max: 200, doc: 'orders per second before the rush' }) },
  duration: s(10),
  recovery: false,
  build({ world, params, duration }, own: Omit<ArticleSaleOptions, 'articles'>): Sale {
    const sale = articleSale(world, { articles: ARTICLES, ...own });
    const actor = client({
      ...requestMix({ keys: Object.keys(ARTICLES), skew: 2, sideEffects: true }),
      target: sale.shop,
      workload: openLoop({ rate: params.rate, until: duration - s(4) }),
      timeout: s(3),
      retry: fullJitter({ attempts: 4, base: ms(100), retryable: ({ code }) => code !== 'sold-out' }),
    });
    return { ...sale, buyers: world.node('buyers', { actor }) };
  },
  faults: spike,
  checks,
  nemesis: healingNemesis({
    roles: { shop: RECOVERABLE_FAULTS, stock: RECOVERABLE_FAULTS, tokens: RECOVERABLE_FAULTS, client: CLIENT_FAULTS },
  }),
});

export default linkFixes([
  design({
    name: 'hot-row-cached-tokens',
    title: 'Stock tokens in a cache that crashes',
    question: 'Is an item sold twice when the database trusts the tokens that a cache hands out?',
    explanation:
      'A cache hands out one token per item, and the database trusts every token. The cache restarts while sales are still on their way to the database, so it loads their tokens again and the items are sold twice.',
    fixedBy: ['hot-row-unique-tokens'],
    with: { stock: 'tokens', uniqueTokens: false },
    faults: spikeAndCrash,
    expect: violates(SOLD_ONCE),
  }),
  design({
    name: 'hot-row-single-shard',
    title: 'Sharded counter without a fallback',
    question: 'Is a buyer turned away while stock remains when each order tries only one shard of the counter?',
    explanation:
      'The stock of an article is split over 32 rows, and each order tries only one of them. Some rows are empty long before the others, so buyers are turned away while stock remains.',
    fixedBy: ['hot-row-sharded-counter'],
    with: { shards: 32, otherShards: false },
    expect: violates(REALLY_SOLD_OUT),
  }),
  design({
    name: 'hot-row-sharded-counter',
    title: 'Sharded stock counters',
    question: 'Is the stock sold exactly when an order tries every shard of the counter?',
    explanation:
      'The stock of an article is split over several rows, so orders do not all wait for one row lock. An order that finds its row empty tries the others, so an article is sold out only when all of them are empty.',
    params: { shards: count(8, { min: 1, max: 64, doc: 'number of rows for the stock of each article' }) },
    with: ({ shards }) => ({ shards }),
    expect: holds(),
  }),
  design({
    name: 'hot-row-unique-tokens',
    title: 'Stock tokens with a unique key',
    question: 'Is the stock sold exactly, despite a crash of the cache, when the database accepts each token once?',
    explanation:
      'The cache only spreads the load, and the database decides who gets an item. A unique key rejects a token that the restarted cache hands out for a second time.',
    with: { stock: 'tokens' },
    faults: spikeAndCrash,
    expect: holds(),
  }),
]);
