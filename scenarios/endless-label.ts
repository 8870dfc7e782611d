/** Somebody counts requests by customer, and each customer is one series more in the memory of whoever watches. */
import { constant, count, crash, holds, ms, s, sometimes, violates, type NodeRef } from '../sim/index.ts';
import {
  requestMix,
  client,
  openLoop,
  scrapingMonitor,
  serverNode,
  type ScrapingMonitorOptions,
} from '../models/index.ts';
import { NOTICED, noticed, PATIENCE } from './worlds/noticed.ts';
import { sharing } from './worlds/sharing.ts';

interface Watched {
  readonly watch: NodeRef;
}

const RULES = `
groups:
  - name: shop
    rules:
      - alert: ShopIsDown
        expr: up{job="shop"} == 0
        for: 500ms
`;

const design = sharing({
  seed: 'endless-label',
  params: {
    rate: count(300, { min: 1, max: 2_000, doc: 'requests a second' }),
    customers: count(5_000, { min: 1, max: 100_000, doc: 'values that the label can have' }),
    memory: count(1_000, { min: 50, max: 100_000, doc: 'series that fit into the memory of the monitor' }),
  },
  duration: s(14),
  recovery: s(1),
  build({ world, duration, params }, own: Pick<ScrapingMonitorOptions, 'drops'>): Watched {
    const shop = world.node('shop', serverNode({ service: constant(ms(1)), countsKeys: true }));
    const jobs = { shop: [shop] };
    const watch = world.node('watch', {
      actor: scrapingMonitor({ jobs, rules: RULES, every: ms(250), memory: params.memory, ...own }),
    });
    const workload = openLoop({ rate: params.rate, until: duration - s(1) });
    const users = client({ ...requestMix({ keys: params.customers }), target: shop, workload, deadline: PATIENCE });
    world.node('customers', { actor: users });
    return { watch };
  },
  faults: () => [crash({ node: 'shop', at: s(8), for: s(3) })],
  checks: ({ watch }) => [
    noticed(watch),
    sometimes('customers get no answer', ({ operations }) => operations.some(({ outcome }) => outcome !== 'ok'), {
      roles: ['client'],
    }),
  ],
  nemesis: { profiles: ['crashes'], limits: { families: ['crash'], spare: ['customers', 'watch'] } },
});

export default [
  // All goes well until the thousandth customer comes. Nobody watches whoever watches.
  design({
    name: 'endless-label',
    question: 'Is anybody woken by an outage when each customer has a series of his own?',
    with: {},
    expect: violates(NOTICED),
  }),
  design({
    name: 'endless-label-dropped',
    question: 'Is somebody woken when the monitor keeps no series with that label?',
    with: { drops: ['key'] },
    expect: holds(),
  }),
];
