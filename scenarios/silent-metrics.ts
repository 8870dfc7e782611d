/** A shop dies, and with it what it would have said about its errors. */
import { constant, count, crash, holds, ms, s, sometimes, violates, type NodeRef } from '../sim/index.ts';
import { requestMix, client, openLoop, scrapingMonitor, serverNode } from '../models/index.ts';
import { NOTICED, noticed, PATIENCE } from './worlds/noticed.ts';
import { sharing } from './worlds/sharing.ts';

interface Watched {
  readonly watch: NodeRef;
}

/** One failure in twenty. */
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

const design = sharing({
  seed: 'silent-metrics',
  params: { rate: count(50, { min: 1, max: 1_000, doc: 'questions a second' }) },
  duration: s(14),
  recovery: s(2),
  build({ world, duration, params }, { rules }: { readonly rules: string }): Watched {
    const shop = world.node('shop', serverNode({ service: constant(ms(2)), errorRate: 0.01 }));
    const watch = world.node('watch', { actor: scrapingMonitor({ jobs: { shop: [shop] }, rules, every: ms(250) }) });
    const workload = openLoop({ rate: params.rate, until: duration - s(1) });
    world.node('customers', {
      actor: client({ ...requestMix({ keys: 20 }), target: shop, workload, deadline: PATIENCE }),
    });
    return { watch };
  },
  faults: () => [crash({ node: 'shop', at: s(4), for: s(4) })],
  checks: ({ watch }) => [
    noticed(watch),
    sometimes('customers get no answer', ({ operations }) => operations.some(({ outcome }) => outcome !== 'ok'), {
      roles: ['client'],
    }),
  ],
  // Who is cut off himself sees nothing of what others get: that is another question.
  nemesis: { profiles: ['crashes'], limits: { families: ['crash'], spare: ['customers', 'watch'] } },
});

export default [
  // A rate of nothing is nothing, and nothing is not above a threshold.
  design({
    name: 'silent-metrics',
    question: 'Does an alert on the share of errors fire when whoever counts the errors has died?',
    with: { rules: ERRORS },
    expect: violates(NOTICED),
  }),
  design({
    name: 'silent-metrics-up',
    question: 'Is somebody woken when silence is an alert too?',
    with: { rules: AND_SILENCE },
    expect: holds(),
  }),
];
