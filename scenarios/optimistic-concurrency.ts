/** Two box offices sell the last seat of a show at the same time, as two writers of one event stream. */
import { constant, holds, linkDelay, ms, s, violates, type Check, type NodeRef } from '../sim/index.ts';
import {
  client,
  commandServer,
  eventsOf,
  eventStore,
  openLoop,
  type CommandProtocol,
  type EventStoreState,
} from '../models/index.ts';
import { finalCheck } from './worlds/final-check.ts';
import { RECOVERABLE_FAULTS, CLIENT_FAULTS, healingNemesis } from './worlds/tolerated-faults.ts';
import { defineVariants, linkFixes } from './worlds/variants.ts';
import { someCount } from './worlds/stateful-checks.ts';

const SOLD_ONCE = 'no seat is sold twice';

const soldOnce = (store: NodeRef): Check =>
  finalCheck(SOLD_ONCE, 'the last seat of each show has one buyer', (view) => {
    const sales = eventsOf(view.state<EventStoreState>(store));
    if (sales === undefined) return 'nothing to check';
    const second = sales.find(({ version }) => version > 0);
    return second && { sentence: `the last seat of ${second.stream} was sold again, as ${second.id}` };
  });

const design = defineVariants({
  tags: ['event-driven systems', 'event sourcing', 'optimistic concurrency', 'CQRS', 'double booking'],
  seed: 'last-seat',
  duration: s(10),
  recovery: s(2),
  build({ world, duration }, own: { readonly conflicts: 'decide-again' | 'append-again' }) {
    const store = world.node('store', { actor: eventStore() });
    const till = commandServer<{ free: number }, null>({
      store,
      initial: () => ({ free: 1 }),
      apply: (show) => void show.free--,
      decide: ({ free }) => (free > 0 ? [{ type: 'sold' }] : []),
      ...own,
    });
    for (const [i, buyer] of ['ann', 'bob'].entries()) {
      const actor = client<CommandProtocol<null>>({
        target: world.node(`till${i + 1}`, { actor: till }),
        // Bob's requests always come slightly after Ann's.
        workload: openLoop({ gap: ms(200), from: i * ms(30), until: duration - s(1) }),
        operation(_ctx, n) {
          const payload = { stream: `show-${n}`, operation: `${buyer}-${n}`, command: null };
          return { message: 'command', payload, f: 'book', key: payload.stream };
        },
      });
      world.node(buyer, { actor });
    }
    return { store };
  },
  faults: ({ store }) => [linkDelay({ from: store, to: '*', at: s(2), for: s(2), extra: constant(ms(50)) })],
  checks: ({ store }) => [soldOnce(store), someCount('a seat is sold', [store], 'appended', { roles: ['store'] })],
  nemesis: healingNemesis({
    roles: { store: RECOVERABLE_FAULTS, server: RECOVERABLE_FAULTS, client: CLIENT_FAULTS },
    quietAfter: s(5),
  }),
});

export default linkFixes([
  design({
    name: 'optimistic-concurrency-blind-retry',
    title: 'Version conflict retried blindly',
    question: 'Is a seat sold twice when a writer responds to a version conflict by appending the same event again?',
    explanation:
      'Two box offices see the last seat as free, and the event store rejects the second sale with a version conflict. That office treats the conflict as a transient error and appends the same sale at the new version, so the seat is sold twice.',
    fixedBy: ['optimistic-concurrency-revalidation'],
    with: { conflicts: 'append-again' },
    expect: violates(SOLD_ONCE),
  }),
  design({
    name: 'optimistic-concurrency-revalidation',
    title: 'Optimistic concurrency with re-validation',
    question:
      'Is a seat sold only once when a writer responds to a version conflict by re-reading the stream and deciding again?',
    explanation:
      'A version conflict means that the decision was based on old state. The box office reads the stream again, finds that the seat is taken and does not sell it.',
    with: { conflicts: 'decide-again' },
    expect: holds(),
  }),
]);
