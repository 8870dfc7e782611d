/** A load balancer, two rate limiters, a cache and a queue, under a network partition and clock skew. */
import { clockOffset, holds, messageQueueDelivery, partition, s, sometimes, violates } from '../sim/index.ts';
import {
  atomicIncrement,
  cache,
  centralLimiter,
  client,
  fixedWindow,
  inAnyWindow,
  kvStore,
  limitStore,
  loadBalancer,
  lru,
  openLoop,
  queuedMessages,
  queueWorker,
  requestKey,
  requestMix,
  requestsWithin,
  roundRobin,
  scripted,
  serverNode,
  workQueue,
  type QueueState,
} from '../models/index.ts';
import { healingNemesis, recoverable, RECOVERABLE_FAULTS } from './worlds/tolerated-faults.ts';
import { defineVariants, linkFixes } from './worlds/variants.ts';

const LIMIT_HOLDS = 'the shared limit holds';

/** Random faults spare the clock of the counter store, because a fast one admits too much in any design. */
const ON_TIME = RECOVERABLE_FAULTS.filter((family) => family !== 'clock');

const design = defineVariants({
  tags: ['rate limiting', 'API gateway', 'load balancer', 'cache', 'message queue', 'clock skew', 'network partition'],
  seed: 'api-gateway-clock-skew',
  duration: s(8),
  recovery: false,
  build({ world }, { countsInStore }: { countsInStore: boolean }) {
    const db = world.node('db', { actor: kvStore() });
    const jobs = world.node('jobs', { actor: workQueue() });
    world.node('worker', { actor: queueWorker({ queue: jobs, calls: [{ target: db }] }) });
    const api = world.node(
      'api',
      serverNode({
        calls: [
          { target: db, only: { ops: ['read'] } },
          { target: jobs, only: { ops: ['write'] } },
        ],
      }),
    );
    const pages = world.node('pages', { actor: cache({ store: api, capacity: 100, policy: lru(), ttl: '500ms' }) });
    const limit = { limit: 10, window: '1s' } as const;
    const store = world.node('counters', { actor: limitStore({ policy: fixedWindow(limit), afterCrash: 'wait' }) });
    const counting = countsInStore ? scripted() : atomicIncrement(limit);
    const gateway = centralLimiter({ target: pages, store, counting, keyOf: requestKey() });
    const backends = ['g1', 'g2'].map((name) => world.node(name, { actor: gateway }));
    // By default, a load balancer would retry a rejected request on the other gateway.
    const target = world.node('balancer', { actor: loadBalancer({ backends, attempts: 1, policy: roundRobin() }) });
    const workload = openLoop({ rate: 100, until: '6s' });
    world.node('users', { actor: client({ ...requestMix({ keys: 4, reads: 0.8 }), target, workload }) });
    return { jobs };
  },
  faults: () => [
    clockOffset({ node: 'g2', at: '1s', for: '4s', by: '60s' }),
    partition({ at: '2s', for: '2s', groups: [['worker'], ['*']] }),
  ],
  checks: ({ jobs }) => [
    // Three seconds overlap at most four windows.
    requestsWithin(inAnyWindow(40, '3s'), { name: LIMIT_HOLDS }),
    messageQueueDelivery({ contents: queuedMessages(jobs), published: 'write' }),
    sometimes('writes wait in the queue', (view) => (view.state<QueueState>(jobs)?.ready.length ?? 0) >= 5),
  ],
  nemesis: healingNemesis({
    roles: {
      ...recoverable('store', 'broker', 'worker', 'server', 'cache', 'balancer', 'limiter'),
      'limit-store': ON_TIME,
    },
  }),
});

export default linkFixes([
  design({
    name: 'api-gateway-clock-skew',
    title: 'Shared rate limit with clock skew',
    question:
      'Do two gateways keep a shared rate limit, and is every write delivered, under clock skew and a partition?',
    explanation:
      'Each gateway names the shared counter after the current second on its own wall clock. ' +
      'While g2 is a minute ahead, the gateways count the same key in different windows and admit twice the limit. ' +
      'The cache and the queue play no part in this failure.',
    with: { countsInStore: false },
    fixedBy: ['api-gateway-clock-skew-store-clock'],
    expect: violates(LIMIT_HOLDS),
  }),
  design({
    name: 'api-gateway-clock-skew-store-clock',
    title: 'Shared rate limit on the clock of the store',
    question: 'Does the limit hold if a script in the store chooses the window?',
    explanation:
      'A script in the store chooses the window and counts the request. ' +
      'One clock then numbers all windows, so it does not matter that the clocks of the machines disagree.',
    with: { countsInStore: true },
    expect: holds(),
  }),
]);
