/** A service crashes, and so stops reporting its errors. */
import { constant, count, crash, holds, ms, s, violates, type NodeRef } from '../sim/index.ts';
import { requestMix, client, openLoop, scrapingMonitor, serverNode } from '../models/index.ts';
import { ALERT_FIRES, alertsOnOutage, CUSTOMER_TIMEOUT } from './worlds/outage-alert.ts';
import { defineVariants, linkFixes } from './worlds/variants.ts';
import { someOperation } from './worlds/stateful-checks.ts';

interface Watched {
  readonly watch: NodeRef;
}

/** Alerts when more than 5 % of requests fail. */
const ERRORS = `
groups:
  - name: shop
    rules:
      - record: job:errors:ratio
        expr: sum by (job) (rate(failed_total[2s])) / sum by (job) (rate(served_total[2s]))
      - alert: ShopFails
        expr: job:errors:ratio > 0.05
        for: 500ms
`;

const AND_SILENCE = `${ERRORS}
      - alert: ShopIsSilent
        expr: up{job="shop"} == 0 or absent(up{job="shop"})
        for: 500ms
`;

const design = defineVariants({
  tags: ['observability', 'monitoring', 'alerting', 'Prometheus', 'absent metrics', 'error rate', 'no data'],
  seed: 'silent-metrics',
  params: { rate: count(50, { min: 1, max: 1_000, doc: 'requests per second' }) },
  duration: s(14),
  recovery: s(2),
  build({ world, duration, params }, { rules }: { readonly rules: string }): Watched {
    const shop = world.node('shop', serverNode({ serviceTime: constant(ms(2)), errorRate: 0.01 }));
    const watch = world.node('watch', { actor: scrapingMonitor({ jobs: { shop: [shop] }, rules, every: ms(250) }) });
    const workload = openLoop({ rate: params.rate, until: duration - s(1) });
    world.node('customers', {
      actor: client({ ...requestMix({ keys: 20 }), target: shop, workload, timeout: CUSTOMER_TIMEOUT }),
    });
    return { watch };
  },
  faults: () => [crash({ node: 'shop', at: s(4), for: s(4) })],
  checks: ({ watch }) => [
    alertsOnOutage(watch),
    someOperation('a customer request fails', ({ outcome }) => outcome !== 'ok', { roles: ['client'] }),
  ],
  // Only crashes are injected. A monitor that is partitioned from the service is the subject of monitoring.ts.
  nemesis: { profiles: ['crashes'], limits: { families: ['crash'], spare: ['customers', 'watch'] } },
});

export default linkFixes([
  design({
    name: 'absent-metrics',
    title: 'Error-rate alert on a dead service',
    question: 'Does an error-rate alert fire when the service that counts the errors has crashed?',
    explanation:
      'The alert is based on the error ratio that the service itself reports. A crashed service reports nothing, so the ratio has no value and never exceeds the threshold.',
    fixedBy: ['absent-metrics-alert'],
    with: { rules: ERRORS },
    expect: violates(ALERT_FIRES),
  }),
  design({
    name: 'absent-metrics-alert',
    title: 'Alert on missing metrics',
    question: 'Does an outage trigger an alert when there is also a rule for failed scrapes and absent metrics?',
    explanation:
      "A second rule fires when a scrape fails or the service's metrics are absent. The monitor then treats silence as a failure instead of as the absence of errors.",
    with: { rules: AND_SILENCE },
    expect: holds(),
  }),
]);
