/** A zone fails or is isolated, together with the shop and possibly the monitor. */
import { choice, constant, count, holds, ms, s, violates, zoneOutage, type Fault, type NodeRef } from '../sim/index.ts';
import { requestMix, client, failingAlert, kvStore, monitor, openLoop } from '../models/index.ts';
import { ALERT_FIRES, alertsOnOutage, CUSTOMER_TIMEOUT } from './worlds/outage-alert.ts';
import { defineVariants, linkFixes } from './worlds/variants.ts';
import { someOperation } from './worlds/stateful-checks.ts';

interface Watched {
  readonly watch: NodeRef;
}

const eastGoes = (mode: 'crash' | 'isolate'): Fault[] => [zoneOutage({ zone: 'east', mode, at: s(4), for: s(4) })];

const design = defineVariants({
  tags: [
    'observability',
    'monitoring',
    'alerting',
    'zone outage',
    'black-box monitoring',
    'failure domain',
    'data centre outage',
  ],
  seed: 'unseen-outage',
  params: { rate: count(50, { min: 1, max: 1_000, doc: 'requests per second' }) },
  duration: s(14),
  recovery: s(2),
  build({ world, duration, params }, { zone }: { readonly zone: string }): Watched {
    const shop = world.node('shop', { actor: kvStore({ serviceTime: constant(ms(2)) }), zone: 'east' });
    const alerts = [failingAlert({ name: 'no answers', share: 0.5, over: s(1) })];
    const actor = monitor({ targets: [shop], alerts, every: ms(200), timeout: CUSTOMER_TIMEOUT });
    const watch = world.node(zone === 'east' ? 'watch' : 'lookout', { actor, zone });
    const workload = openLoop({ rate: params.rate, until: duration - s(1) });
    world.node('customers', {
      actor: client({ ...requestMix({ keys: 20 }), target: shop, workload, timeout: CUSTOMER_TIMEOUT }),
      zone: 'west',
    });
    return { watch };
  },
  faults: () => eastGoes('crash'),
  checks: (built) => [
    alertsOnOutage(built.watch),
    someOperation('a customer request fails', ({ outcome }) => outcome === 'info', { roles: ['client'] }),
  ],
  // Faults spare the customers and a monitor in their zone, because an outage that affects the observers is out of
  // scope.
  nemesis: {
    profiles: ['crashes', 'zones'],
    limits: ({ watch }) => ({
      families: ['crash', 'zone'],
      spare: ['customers', ...(watch.id === 'lookout' ? ['lookout'] : [])],
    }),
  },
});

export default linkFixes([
  design({
    name: 'monitoring-same-zone',
    title: 'Monitor in the same failure domain',
    question: 'Does a zone outage trigger an alert when the monitor runs in the same zone as the service?',
    explanation:
      'The monitor runs in the same zone as the shop, and fails together with it. Its last report says that all is healthy, and no alert fires.',
    fixedBy: ['monitoring-external'],
    with: { zone: 'east' },
    expect: violates(ALERT_FIRES),
  }),
  design({
    name: 'monitoring-partitioned',
    title: 'Monitor on the wrong side of a partition',
    question: 'Does an alert fire when a partition cuts off customers but leaves the monitor with the service?',
    explanation:
      'The zone is cut off from the customers, but the monitor is inside it. The monitor can still reach the shop, so the shop looks healthy and no alert fires.',
    fixedBy: ['monitoring-external'],
    with: { zone: 'east' },
    faults: () => eastGoes('isolate'),
    expect: violates(ALERT_FIRES),
  }),
  design({
    name: 'monitoring-external',
    title: 'External monitoring',
    question: "Does a zone outage trigger an alert when the monitor probes from the customers' zone?",
    explanation:
      "The monitor probes the shop from the customers' zone. It survives the outage and sees the same failures as they do, whether the shop's zone has crashed or is cut off.",
    params: { outage: choice('crash', ['crash', 'isolate'], 'whether the zone crashes or is isolated') },
    with: { zone: 'west' },
    faults: ({ params }) => eastGoes(params.outage),
    expect: holds(),
  }),
]);
