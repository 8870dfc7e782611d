/** A zone goes down, or is cut off, with all that is in it: the shop, and perhaps whoever was to notice. */
import {
  choice,
  constant,
  count,
  holds,
  ms,
  s,
  sometimes,
  violates,
  zoneOutage,
  type Fault,
  type NodeRef,
} from '../sim/index.ts';
import { requestMix, client, failingAlert, kvStore, monitor, openLoop } from '../models/index.ts';
import { NOTICED, noticed, PATIENCE } from './worlds/noticed.ts';
import { sharing } from './worlds/sharing.ts';

interface Watched {
  readonly watch: NodeRef;
}

const eastGoes = (mode: 'crash' | 'isolate'): Fault[] => [zoneOutage({ zone: 'east', mode, at: s(4), for: s(4) })];

const design = sharing({
  seed: 'unseen-outage',
  params: { rate: count(50, { min: 1, max: 1_000, doc: 'questions a second' }) },
  duration: s(14),
  recovery: s(2),
  build({ world, duration, params }, { zone }: { readonly zone: string }): Watched {
    const shop = world.node('shop', { actor: kvStore({ service: constant(ms(2)) }), zone: 'east' });
    const alerts = [failingAlert({ name: 'no answers', share: 0.5, over: s(1) })];
    const actor = monitor({ targets: [shop], alerts, every: ms(200), deadline: PATIENCE });
    const watch = world.node(zone === 'east' ? 'watch' : 'lookout', { actor, zone });
    const workload = openLoop({ rate: params.rate, until: duration - s(1) });
    world.node('customers', {
      actor: client({ ...requestMix({ keys: 20 }), target: shop, workload, deadline: PATIENCE }),
      zone: 'west',
    });
    return { watch };
  },
  faults: () => eastGoes('crash'),
  checks: (built) => [
    noticed(built.watch),
    sometimes('customers get no answer', ({ operations }) => operations.some(({ outcome }) => outcome === 'info'), {
      roles: ['client'],
    }),
  ],
  // Whoever stands where customers are is as well as they are: nobody asks what they see when they are down themselves.
  nemesis: {
    profiles: ['crashes', 'zones'],
    limits: ({ watch }) => ({
      families: ['crash', 'zone'],
      spare: ['customers', ...(watch.id === 'lookout' ? ['lookout'] : [])],
    }),
  },
});

export default [
  // All is well, says the last line of a log that ends with the zone.
  design({
    name: 'unseen-outage',
    question: 'Is anybody woken when the monitoring stands beside what it watches?',
    with: { zone: 'east' },
    expect: violates(NOTICED),
  }),
  // The monitor lives, and so does the shop: they tell each other that all is well.
  design({
    name: 'unseen-outage-partition',
    question: 'Is anybody woken when a partition leaves the monitoring on the side of the shop?',
    with: { zone: 'east' },
    faults: () => eastGoes('isolate'),
    expect: violates(NOTICED),
  }),
  design({
    name: 'unseen-outage-from-outside',
    question: 'Is somebody woken when the monitoring stands where the customers are?',
    params: { outage: choice('crash', ['crash', 'isolate'], 'whether the zone goes down or is cut off') },
    with: { zone: 'west' },
    faults: ({ params }) => eastGoes(params.outage),
    expect: holds(),
  }),
];
