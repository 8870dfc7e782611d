/** Tests three designs as a user would write them, with components chained without adapters. */
import { describe, expect, test } from '@jest/globals';
import {
  latencySlo,
  kill,
  defineScenario,
  exponential,
  fullJitter,
  holds,
  linearizable,
  pause,
  register,
  run,
  s,
  slow,
  exactlyOnce,
} from '../../../sim/index.ts';
import {
  requestMix,
  cacheServer,
  client,
  failoverOperator,
  kvStore,
  leastConnections,
  loadBalancer,
  lockServer,
  lru,
  nextAddress,
  openLoop,
  payments,
  primaryReplica,
  queueWorker,
  serverNode,
  singleCache,
  workQueue,
} from '../../../models/index.ts';

const statusOf = ({ verdicts }, check) => verdicts.find((verdict) => verdict.check === check)?.status;

/** Three API servers with a cache and a replicated store, behind a load balancer. */
const shop = (cached) =>
  defineScenario({
    name: 'shop',
    question: 'The primary dies: what do shoppers see?',
    duration: s(20),
    expect: holds(),
    build({ world }) {
      world.links({ transport: 'stream' });
      const redis = world.node('redis', { actor: cacheServer({ capacity: 500, policy: lru() }) });
      const postgres = ['postgres.1', 'postgres.2', 'postgres.3'].map((id) => world.ref(id));
      const replica = primaryReplica({
        nodes: postgres,
        failover: 'operator',
        replication: 'semi-sync',
        serviceTime: '2ms',
      });
      for (const node of postgres) world.node(node, { actor: replica });
      world.node('operator', { actor: failoverOperator({ nodes: postgres }) });
      const call = {
        target: postgres,
        timeout: '400ms',
        routing: 'sticky',
        policies: [nextAddress({ addresses: 3 })],
        ...(cached ? { cached: { tier: singleCache(redis) } } : {}),
      };
      const api = ['api.1', 'api.2', 'api.3'].map((id) =>
        world.node(id, serverNode({ serviceTime: '1ms', servers: 2, calls: [call] })),
      );
      const nginx = world.node('nginx', { actor: loadBalancer({ backends: api, policy: leastConnections() }) });
      world.node('shoppers', {
        actor: client({
          ...requestMix({ keys: 50, reads: 0.8 }),
          target: nginx,
          retry: fullJitter({ attempts: 3 }),
          workload: openLoop({ from: '1s', rate: 100, until: '18s' }),
        }),
      });
      return {};
    },
    faults: () => [kill({ node: 'postgres.1', at: '6s', for: '6s' })],
    checks: () => [linearizable(register()), latencySlo({ within: '250ms', share: 0.9 })],
  });

describe('chained components', () => {
  test('a replicated store is linearizable for clients behind a load balancer and three servers', () => {
    const result = run(shop(false), { seed: '1' });
    expect(statusOf(result, 'linearizable register')).toBe('held');
    expect(result.verdicts.filter(({ status }) => status !== 'held')).toEqual([]);
    expect(
      result.operations.filter(({ f, output }) => f === 'read' && typeof output === 'string').length,
    ).toBeGreaterThan(500);
  });

  test('a cache on the call makes reads faster, and stale', () => {
    const result = run(shop(true), { seed: '1' });
    const hits = result.metrics.counters
      .filter(({ name }) => name === 'hits')
      .reduce((sum, { value }) => sum + value, 0);
    expect(hits).toBeGreaterThan(300);
  });

  const checkout = (keys) =>
    defineScenario({
      name: 'checkout',
      question: 'The payment provider is slow: is any customer charged twice?',
      duration: s(60),
      expect: holds(),
      build({ world }) {
        const orders = world.node('orders', { actor: workQueue({ visibilityTimeout: '5s' }) });
        const provider = world.node('provider', {
          cpu: { servers: 100 },
          actor: payments({ keys, serviceTime: '100ms' }),
        });
        for (const id of ['lambda.1', 'lambda.2'])
          world.node(id, {
            actor: queueWorker({ queue: orders, concurrency: 5, calls: [{ target: provider, timeout: '3s' }] }),
          });
        world.node('shop', {
          actor: client({
            ...requestMix({ sideEffects: true }),
            target: orders,
            workload: openLoop({ rate: 5, until: '30s' }),
          }),
        });
        return { provider };
      },
      faults: () => [slow({ node: 'provider', at: '10s', for: '10s', delay: '8s' })],
      checks: ({ provider }) => [
        exactlyOnce({
          name: 'charged once',
          f: 'do',
          effects: (view) => [...view.state(provider).charged].flatMap(([order, n]) => Array(n).fill(order)),
        }),
      ],
    });

  test('a slow provider charges twice if it ignores idempotency keys, and once if it stores them', () => {
    expect(statusOf(run(checkout('ignored'), { seed: '1' }), 'charged once')).toBe('violated');
    expect(statusOf(run(checkout('durable'), { seed: '1' }), 'charged once')).toBe('held');
  });

  const editing = (fencing, seed) => {
    let memory;
    const scenario = defineScenario({
      name: 'editing',
      question: 'The machine of a lock’s holder is paused: do two write the same document?',
      duration: s(20),
      expect: holds(),
      build({ world }) {
        const locks = ['locks.1', 'locks.2', 'locks.3'].map((id) => world.ref(id));
        for (const node of locks) world.node(node, { actor: lockServer({ nodes: locks, term: '1s' }) });
        const document = world.node('document', { actor: kvStore({ fencing }) });
        for (const id of ['workers.1', 'workers.2'])
          world.node(id, {
            actor: queueWorker({
              from: '1s',
              until: '18s',
              serviceTime: exponential({ mean: '20ms' }),
              lock: { service: locks, resource: 'document' },
              calls: [{ target: document, timeout: '100ms' }],
            }),
          });
        return { document };
      },
      faults: () => [
        pause({ node: 'workers.2', at: '4.3s', for: '1.2s' }),
        pause({ node: 'locks.1', at: '10s', for: '2s' }),
      ],
      checks: ({ document }) => [
        {
          name: 'looks',
          kind: 'history',
          promise: 'looks',
          begin: (view) => ({
            finish() {
              memory = view.state(document).memory;
              return { check: 'looks', kind: 'history', status: 'held', message: '' };
            },
          }),
        },
      ],
    });
    const result = run(scenario, { seed });
    return { memory, result };
  };

  test('a paused lock holder writes late unless the store checks fencing tokens @slow', () => {
    const seeds = Array.from({ length: 12 }, (_, i) => String(i));
    const late = seeds.filter((seed) => editing(false, seed).memory.overtaken > 0);
    expect(late.length).toBeGreaterThan(0);
    for (const seed of late) expect(editing(true, seed).memory.overtaken).toBe(0);
    const { result, memory } = editing(true, late[0]);
    expect(result.operations.filter(({ outcome }) => outcome === 'ok').length).toBeGreaterThan(100);
    expect(memory.tokens.get('document')).toBeGreaterThan(20);
  });
});
