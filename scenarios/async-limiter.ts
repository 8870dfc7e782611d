/** Two async gateways behind a load balancer read a shared counter, and then write it. */
import { always, asyncNodes, count, holds, ms, pause, s, sometimes, violates } from '../sim/index.ts';
import type { AsyncNode, NodeRef, RunView } from '../sim/index.ts';
import { client, kvStore, loadBalancer, openLoop, roundRobin, type KvProtocol } from '../models/index.ts';
import { Limiter, type Counters } from './async/limiter.ts';
import { defineVariants, linkFixes } from './worlds/variants.ts';

const WITHIN_LIMIT = 'no window admits more than the limit';

const countersIn = (store: NodeRef<KvProtocol>, { call }: AsyncNode): Counters => ({
  get: async (key) => Number((await call(store, 'get', { key })).value ?? 0),
  set: (key, value) => call(store, 'put', { key, value }),
  increment: async (key) => (await call(store, 'add', { key, by: 1 })).value,
});

/** Returns the largest number of requests that the gateways together have admitted in one window. */
function busiestWindow(view: RunView, gateways: readonly NodeRef<unknown, Partial<Limiter>>[]): number {
  const totals = new Map<string, number>();
  for (const gateway of gateways)
    for (const [window, admitted] of Object.entries(view.state(gateway)?.admitted ?? {}))
      totals.set(window, (totals.get(window) ?? 0) + admitted);
  return Math.max(0, ...totals.values());
}

const design = defineVariants({
  tags: ['rate limiting', 'async nodes', 'await', 'race condition', 'lost update', 'atomic increment'],
  seed: 'async-limiter',
  params: { limit: count(5, { min: 1, max: 10, doc: 'requests per second to admit, of the 20 that arrive' }) },
  duration: s(8),
  recovery: s(2),
  build({ world, params, duration }, { isAtomic }: { readonly isAtomic: boolean }) {
    const store = world.node('store', { actor: kvStore() });
    const gateways = asyncNodes<Limiter>(world, 'gateway', ['g1', 'g2'], (node) => {
      const limiter = new Limiter(countersIn(store, node), params.limit, isAtomic);
      node.show(() => limiter);
      node.listen({ request: () => limiter.admit() });
    });
    const target = world.node('lb', { actor: loadBalancer({ backends: gateways, policy: roundRobin() }) });
    const workload = openLoop({ gap: ms(50), until: duration - s(1) });
    world.node('user', { actor: client({ target, workload, operation: () => ({ message: 'request', payload: {} }) }) });
    return { gateways };
  },
  faults: () => [pause({ node: 'store', at: s(3), for: ms(200) })],
  checks: ({ gateways, params }) => [
    always(WITHIN_LIMIT, (view) => busiestWindow(view, gateways) <= params.limit),
    sometimes('a window reaches the limit', (view) => busiestWindow(view, gateways) >= params.limit),
  ],
  nemesis: { profiles: ['pauses', 'crashes', 'network'] },
});

export default linkFixes([
  design({
    name: 'async-limiter',
    title: 'Rate limiter that reads and then writes',
    question: 'Does an async rate limiter keep its limit when the store of its counters pauses?',
    explanation:
      'The limiter awaits the count, and then writes the count plus one. While the store pauses, several requests wait for the same count, so they are all counted as one.',
    fixedBy: ['async-limiter-atomic'],
    with: { isAtomic: false },
    expect: violates(WITHIN_LIMIT),
  }),
  design({
    name: 'async-limiter-atomic',
    title: 'Rate limiter with an atomic increment',
    question: 'Does an async rate limiter keep its limit if the store increments the counter?',
    explanation: 'The store adds one and returns the sum in a single operation, so each request gets its own number.',
    with: { isAtomic: true },
    expect: holds(),
  }),
]);
