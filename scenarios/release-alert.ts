/** An alert reports customer errors, but the rollout that causes them continues. */
import {
  count,
  durationText,
  holds,
  ms,
  number,
  s,
  sometimes,
  violates,
  type Check,
  type NodeRef,
} from '../sim/index.ts';
import { rolling, rollout, scrapingMonitor, type AlertProtocol } from '../models/index.ts';
import { endCheck, held, violated } from '../models/base/end-check.ts';
import { RECOVERABLE_FAULTS } from './worlds/tolerated-faults.ts';
import { isReleased, rolloutService, RELEASE_LIMITS, type Server } from './worlds/rollout-service.ts';
import { defineVariants, linkFixes } from './worlds/variants.ts';

interface Released {
  readonly servers: readonly Server[];
  readonly watch: NodeRef;
}

/** Alerts when more than 5 % of requests fail. */
const RULES = `
groups:
  - name: shop
    rules:
      - alert: ShopFails
        expr: sum(rate(errors_total[3s])) / (sum(rate(errors_total[3s])) + sum(rate(served_total[3s]))) > 0.05
        for: 1s
`;

const LAST = s(3);
const GONE = 'a version that triggers an alert is rolled back';

const isGone: Check = endCheck({
  name: GONE,
  kind: 'slo',
  promise: 'the version fails no request at the end of the run',
  evaluate({ operations }) {
    const end = Math.max(...operations.map(({ invokedAt }) => invokedAt));
    const late = operations.filter(({ error, invokedAt }) => error === 'error' && invokedAt > end - LAST);
    const [first] = late;
    if (first === undefined) return held('the version failed no request at the end of the run');
    const message = `the version failed ${late.length} requests in the last ${durationText(LAST)}`;
    return violated(message, { at: first.invokedAt, operations: [first.id] });
  },
});

const design = defineVariants({
  tags: ['deployment', 'automatic rollback', 'alerting', 'monitoring', 'bake time'],
  seed: 'unheeded-alert',
  params: {
    rate: count(40, { min: 10, max: 2_000, doc: 'requests per second' }),
    errors: number(0.3, { min: 0.1, max: 1, doc: 'fraction of requests that the new version fails' }),
  },
  duration: s(40),
  recovery: s(15),
  build({ world, duration, params: { rate, errors } }, { isTold }: { readonly isTold: boolean }): Released {
    const server = { versions: { old: {}, new: { errorRate: errors } }, startUp: ms(500) };
    const servers = rolloutService({
      world,
      duration,
      servers: 6,
      spare: 2,
      probes: ms(250),
      server,
      rate,
      attempts: 1,
    });
    const plan = { servers, replicas: 4, from: 'old', to: 'new', at: s(3), strategy: rolling(), bake: s(60) };
    const release = world.node('release', { actor: rollout(plan) });
    const tells: readonly NodeRef<AlertProtocol>[] = isTold ? [release] : [];
    const actor = scrapingMonitor({ jobs: { shop: servers }, rules: RULES, notify: tells, resendInterval: s(1) });
    return { servers, watch: world.node('watch', { actor }) };
  },
  faults: () => [],
  checks: (built) => [
    isGone,
    isReleased(built.servers),
    sometimes('an alert fires', (view) => view.node(built.watch.id).phase === 'ShopFails', { roles: ['monitor'] }),
  ],
  nemesis: {
    profiles: ['crashes', 'partitions', 'network', 'clocks'],
    limits: {
      roles: { ...RELEASE_LIMITS.roles, rollout: RECOVERABLE_FAULTS, monitor: RECOVERABLE_FAULTS },
      // These faults must heal: a server that clients can reach but the rollout controller cannot keeps its version. A
      // link too slow for a timely response has the same effect.
      mustHeal: ['partition', 'partition-partial', 'partition-one-way', 'isolate', 'flapping', 'bandwidth'],
      quietAfter: s(14),
    },
  },
});

export default linkFixes([
  design({
    name: 'release-alert-no-rollback',
    title: 'Alert without automatic rollback',
    question: 'Does an alert stop the rollout that triggered it when only people are notified?',
    explanation:
      "The monitor detects the new version's errors and fires an alert, but only people are notified. The rollout controller does not know of it, so the failing version stays in service.",
    fixedBy: ['release-alert-automatic-rollback'],
    with: { isTold: false },
    expect: violates(GONE),
  }),
  design({
    name: 'release-alert-automatic-rollback',
    title: 'Automatic rollback on an alert',
    question: 'Is a failing version rolled back when the rollout controller receives the alert?',
    explanation:
      'The monitor sends its alert to the rollout controller, which rolls the version back. The controller keeps watching for a bake time after the rollout, so a late alert still has that effect.',
    with: { isTold: true },
    expect: holds(),
  }),
]);
