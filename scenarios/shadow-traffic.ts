/** A new version is tested with mirrored production traffic, and its side effects are real. */
import { count, holds, ms, s, exactlyOnce, violates, type NodeRef, type RunView } from '../sim/index.ts';
import {
  requestMix,
  client,
  openLoop,
  payments,
  serverNode,
  trafficSplit,
  type ComponentRequest,
  type PaymentsState,
} from '../models/index.ts';
import { CLIENT_FAULTS, recoverable } from './worlds/tolerated-faults.ts';
import { defineVariants, linkFixes } from './worlds/variants.ts';
import { someCount } from './worlds/stateful-checks.ts';

interface Copied {
  readonly ledger: NodeRef;
  readonly split: NodeRef;
}

interface Own {
  /** Whether the new version writes to a separate ledger. */
  readonly isApart: boolean;
}

const CHARGED = 'each order is charged exactly once';

const design = defineVariants({
  tags: ['deployment', 'shadow traffic', 'traffic mirroring', 'dark launch', 'side effects'],
  seed: 'copied-order',
  params: { rate: count(50, { min: 1, max: 1_000, doc: 'orders per second' }) },
  duration: s(10),
  recovery: false,
  build({ world, duration, params: { rate } }, { isApart }: Own): Copied {
    const ledger = world.node('ledger', { actor: payments() });
    const trial = isApart ? world.node('trial-ledger', { actor: payments() }) : ledger;
    const version = (name: string, target: typeof ledger) =>
      world.node(name, serverNode({ serviceTime: ms(2), calls: [{ target, timeout: ms(200) }] }));
    const sides = { live: version('old', ledger), next: version('new', trial) };
    // The new version uses its own idempotency keys, so a ledger cannot detect its charges as duplicates of the old
    // version's.
    const copy = (_message: string, payload: unknown): ComponentRequest => {
      const ask = payload as ComponentRequest;
      return { ...ask, operation: `new/${ask.operation}` };
    };
    const split = world.node('split', { actor: trafficSplit({ sides, copy, mirror: 'next' }) });
    const workload = openLoop({ rate, until: duration - s(1) });
    world.node('customers', {
      actor: client({ ...requestMix({ sideEffects: true }), target: split, workload, timeout: ms(500) }),
    });
    return { ledger, split };
  },
  faults: () => [],
  checks: ({ ledger, split }) => [
    exactlyOnce({
      name: CHARGED,
      f: 'do',
      effects(view: RunView) {
        const charged = view.state<PaymentsState>(ledger)?.charged;
        return charged && [...charged].flatMap(([order, times]) => Array<string>(times).fill(order));
      },
    }),
    someCount('a request is mirrored', [split], 'mirrored', { roles: ['split'] }),
  ],
  nemesis: {
    profiles: ['crashes', 'network', 'load'],
    limits: {
      roles: { ...recoverable('payments', 'server', 'split'), client: CLIENT_FAULTS },
    },
  },
});

export default linkFixes([
  design({
    name: 'shadow-traffic',
    title: 'Shadow traffic with real side effects',
    question:
      'Are customers charged twice when their orders are mirrored to a new version that uses the production ledger?',
    explanation:
      'Each order is mirrored to the new version, whose response is discarded but whose side effects are real. It charges the production ledger under its own idempotency keys, so every customer pays twice.',
    fixedBy: ['shadow-traffic-isolated'],
    with: { isApart: false },
    expect: violates(CHARGED),
  }),
  design({
    name: 'shadow-traffic-isolated',
    title: 'Shadow traffic with an isolated ledger',
    question: 'Are customers unaffected by mirrored orders when the new version writes to a separate ledger?',
    explanation:
      'The new version writes to a ledger of its own. It is tested with real traffic, but only the old version charges customers.',
    with: { isApart: true },
    expect: holds(),
  }),
]);
