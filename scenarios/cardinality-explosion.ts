/** A per-customer label causes a cardinality explosion that exhausts the monitor's memory. */
import { constant, count, crash, holds, ms, s, violates, type NodeRef } from '../sim/index.ts';
import {
  requestMix,
  client,
  openLoop,
  scrapingMonitor,
  serverNode,
  type ScrapingMonitorOptions,
} from '../models/index.ts';
import { ALERT_FIRES, alertsOnOutage, CUSTOMER_TIMEOUT } from './worlds/outage-alert.ts';
import { defineVariants, linkFixes } from './worlds/variants.ts';
import { someOperation } from './worlds/stateful-checks.ts';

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

const design = defineVariants({
  tags: ['observability', 'monitoring', 'metrics', 'cardinality', 'Prometheus', 'alerting'],
  seed: 'endless-label',
  params: {
    rate: count(300, { min: 1, max: 2_000, doc: 'requests per second' }),
    customers: count(5_000, { min: 1, max: 100_000, doc: 'number of distinct label values' }),
    memory: count(1_000, { min: 50, max: 100_000, doc: "number of time series that fit in the monitor's memory" }),
  },
  duration: s(14),
  recovery: s(1),
  build({ world, duration, params }, own: Pick<ScrapingMonitorOptions, 'dropLabels'>): Watched {
    const shop = world.node('shop', serverNode({ serviceTime: constant(ms(1)), countsKeys: true }));
    const jobs = { shop: [shop] };
    const watch = world.node('watch', {
      actor: scrapingMonitor({ jobs, rules: RULES, every: ms(250), maxSeries: params.memory, ...own }),
    });
    const workload = openLoop({ rate: params.rate, until: duration - s(1) });
    const users = client({
      ...requestMix({ keys: params.customers }),
      target: shop,
      workload,
      timeout: CUSTOMER_TIMEOUT,
    });
    world.node('customers', { actor: users });
    return { watch };
  },
  faults: () => [crash({ node: 'shop', at: s(8), for: s(3) })],
  checks: ({ watch }) => [
    alertsOnOutage(watch),
    someOperation('a customer request fails', ({ outcome }) => outcome !== 'ok', { roles: ['client'] }),
  ],
  nemesis: { profiles: ['crashes'], limits: { families: ['crash'], spare: ['customers', 'watch'] } },
});

export default linkFixes([
  design({
    name: 'cardinality-explosion',
    title: 'Cardinality explosion',
    question: 'Does an outage trigger an alert when a per-customer label creates one time series for each customer?',
    explanation:
      "A label with the customer's ID creates one time series for each customer. The monitor runs out of memory at about the thousandth, so no alert fires when the shop goes down.",
    fixedBy: ['cardinality-explosion-label-dropped'],
    expect: violates(ALERT_FIRES),
  }),
  design({
    name: 'cardinality-explosion-label-dropped',
    title: 'High-cardinality label dropped',
    question: 'Does an outage trigger an alert when the monitor drops the series with the per-customer label?',
    explanation:
      'The monitor drops the series that have the per-customer label when it scrapes them. The number of series stays small, so the monitor is still running when the shop goes down.',
    with: { dropLabels: ['key'] },
    expect: holds(),
  }),
]);
