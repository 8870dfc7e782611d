/** An endpoint takes longer than the sender of a webhook waits, and is called again for what it is still doing. */
import { holds, s, slow, violates } from '../sim/index.ts';
import { calledBack, calledBackChecks, calledBackNemesis, HEARD_ONCE } from './worlds/called-back.ts';
import { sharing } from './worlds/sharing.ts';

const design = sharing({
  seed: 'slow-endpoint',
  duration: s(16),
  recovery: s(2),
  build: ({ world, duration }, own: { readonly idempotent: boolean }) =>
    calledBack({ world, duration, rate: 10, attempts: 60, ...own }),
  faults: ({ shop }) => [slow({ node: shop, at: s(2), for: s(2), factor: 60 })],
  checks: calledBackChecks,
  nemesis: calledBackNemesis,
});

export default [
  // Nothing is lost and nobody crashes. A timeout says that no answer came, not that nothing was done.
  design({
    name: 'slow-endpoint',
    question: 'Does a slow endpoint apply each event once when it applies each call?',
    with: { idempotent: false },
    expect: violates(HEARD_ONCE),
  }),
  design({
    name: 'slow-endpoint-idempotent',
    question: 'Does a slow endpoint apply each event once when it stores the id with the effect?',
    with: { idempotent: true },
    expect: holds(),
  }),
];
