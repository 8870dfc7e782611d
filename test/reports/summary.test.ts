import { describe, expect, test } from '@jest/globals';
import { client, openLoop, serverNode, type ServiceProtocol } from '../../models/index.ts';
import { summariseRun, type ClientSummary, type ComponentSummary, type RunSummary } from '../../reports/index.ts';
import { amountDuring } from '../../reports/summary/node-metrics.ts';
import { splitInferred } from '../../reports/base/components.ts';
import { listComponents } from '../../sim/run/components.ts';
import { defineActor, defineScenario, holds, ms, run, s, type NodeRef, type WorldBuilder } from '../../sim/index.ts';
import { runWithTraffic } from '../support/run-design.ts';

const summarise = (source: string): RunSummary => summariseRun(runWithTraffic(source));
const users = ({ clients }: RunSummary): ClientSummary => clients[0] as ClientSummary;
const component = ({ components }: RunSummary, name: string): ComponentSummary =>
  components.find((one) => one.name === name) as ComponentSummary;

function expectNear(actual: number | undefined, expected: number, tolerance: number): void {
  expect(Math.abs((actual ?? NaN) / expected - 1)).toBeLessThanOrEqual(tolerance);
}

/** Summarises 10 s of a client that sends 100 requests per second to the node that `place` adds. */
function summariseService(
  place: (world: WorldBuilder) => NodeRef,
  { record = true, concurrency = 10_000 } = {},
): RunSummary {
  const scenario = defineScenario({
    name: 'service',
    question: 'What is measured?',
    duration: '10s',
    build({ world }) {
      const actor = client<ServiceProtocol>({
        target: place(world) as NodeRef<ServiceProtocol>,
        workload: openLoop({ rate: 100, concurrency }),
        operation: () => ({ message: 'request', payload: {} }),
        record,
      });
      world.node('users', { actor });
      return {};
    },
    checks: () => [],
    expect: holds(),
  });
  return summariseRun(run(scenario, { seed: '1', traffic: true }));
}

describe('the summary of a client group', () => {
  test('counts each request once, and jobs with their component', () => {
    const result = runWithTraffic(`
duration: 8s
components:
  users: { type: clients, rate: 40/s, reads: 0%, calls: { api: { timeout: 2s } } }
  api: { type: server, calls: jobs }
  jobs: { type: queue }
  worker: { type: workers, queue: jobs }
faults: [{ pause: api, at: 4s, for: 1min }]`);
    const summary = summariseRun(result);
    const { requests, errorRate } = users(summary);
    const offered = result.metrics.counters.find(({ name }) => name === 'offered')?.value;
    expect(summary.clients.map(({ name }) => name)).toEqual(['users']);
    expect([requests.total, requests.ok + requests.errors + requests.open]).toEqual([offered, offered]);
    expect(Math.min(requests.ok, requests.errors, requests.open)).toBeGreaterThan(20);
    expect(requests.errorsByCause).toEqual([{ cause: 'timeout', count: requests.errors }]);
    expect(errorRate).toBe(requests.errors / requests.total);
    expect(component(summary, 'worker').jobs?.ok).toBe(requests.ok);
  });

  test('measures each group over its own load', () => {
    const { clients } = summarise(`
duration: 20s
components:
  steady: { type: clients, rate: 50/s, calls: api }
  burst: { type: clients, rate: 200/s, until: 5s, calls: api }
  api: { type: server, cores: 4 }`);
    expectNear(clients[0]?.throughputPerSecond, (clients[0]?.requests.ok ?? 0) / 18, 0.01);
    expectNear(clients[1]?.throughputPerSecond, (clients[1]?.requests.ok ?? 0) / 4, 0.01);
  });

  test('does not count a draining backlog as throughput', () => {
    const summary = summarise(`
duration: 20s
components:
  users: { type: clients, rate: 100/s, until: 6s, calls: { api: { timeout: 1min } } }
  api: { type: server, service time: 20ms }`);
    expect(users(summary).errorRate).toBe(0);
    expectNear(users(summary).throughputPerSecond, 50, 0.02);
  });

  test('includes the requests and the time spent waiting for a free connection', () => {
    const summary = summariseService((world) => world.node('api', serverNode({ serviceTime: '19ms' })), {
      concurrency: 1,
    });
    const { requests, latency, offeredPerSecond } = users(summary);
    expectNear(offeredPerSecond, 100, 0.1);
    expectNear(requests.ok, 500, 0.03);
    expect(requests.open).toBeGreaterThan(400);
    expect(latency?.maxUs).toBeGreaterThan(s(4));
  });

  test('has its own recovery time, but none without faults', () => {
    const design = `
duration: 16s
components:
  users: { type: clients, rate: 100/s, calls: { api: { timeout: 100ms } } }
  api: { type: server }
  others: { type: clients, rate: 100/s, calls: { web: { timeout: 100ms } } }
  web: { type: server }
faults: [{ crash: web, at: 5s }]`;
    const { clients } = summarise(design);
    expect(clients.map(({ recovery }) => recovery?.status)).toEqual(['recovered', 'not recovered']);
    expect(users(summariseRun(runWithTraffic(design, { faults: [] }))).recovery).toBeUndefined();
  });

  test('is the same for a client that keeps no history', () => {
    const [kept, unkept] = [true, false].map((record) =>
      users(summariseService((world) => world.node('api', serverNode()), { record })),
    );
    expect(unkept?.requests).toEqual(kept?.requests);
    expect(unkept?.latency).toEqual(kept?.latency);
    expectNear(unkept?.throughputPerSecond, kept?.throughputPerSecond ?? NaN, 0.01);
  });
});

describe('the summary of a component', () => {
  test.each([true, false])('agrees with the M/M/1 formulas (traffic counted: %s)', (traffic) => {
    const design = `
duration: 120s
components:
  users: { type: clients, rate: 50/s, calls: api }
  api: { type: server, service time: exponential 10ms }`;
    const summary = summariseRun(runWithTraffic(design, { traffic }));
    const { utilisation, throughputPerSecond = NaN, queue } = component(summary, 'api');
    expectNear(throughputPerSecond, 50, 0.04);
    expectNear(utilisation, 0.5, 0.05);
    expectNear(queue?.delay?.meanUs, ms(10), 0.2);
    expectNear(users(summary).latency?.meanUs, ms(21), 0.1);
    // Little's law holds for the sample itself.
    expectNear(queue?.meanLength, (throughputPerSecond * (queue?.delay?.meanUs ?? NaN)) / s(1), 0.01);
    expect(summary.bottleneck).toMatchObject({ component: 'api', resource: 'cpu', saturated: false });
  });

  test('measures utilisation over the loaded interval only', () => {
    const summary = summarise(`
duration: 100s
components:
  users: { type: clients, rate: 100/s, until: 4s, calls: api }
  api: { type: server, cores: 2, service time: 10ms }`);
    expectNear(component(summary, 'api').utilisation, (users(summary).requests.ok * 0.01) / 2 / 3, 0.02);
  });

  test('groups instances, shards and replicas, and names the busiest', () => {
    const summary = summarise(`
duration: 6s
components:
  users: { type: clients, rate: 100/s, calls: api }
  api: { type: server, instances: 2, calls: db }
  db: { type: kv store, shards: 2, replicas: "1, async", service time: 4ms }`);
    const db = component(summary, 'db');
    expect([component(summary, 'api').instances.length, db.instances.length]).toEqual([2, 4]);
    expectNear(db.throughputPerSecond, users(summary).throughputPerSecond, 0.03);
    // Two primaries share 100/s × 4 ms unevenly; the idle standbys do not count.
    expectNear(db.utilisation, 0.2, 0.1);
    expect(db.busiest?.utilisation).toBeGreaterThan(db.utilisation ?? NaN);
  });

  test('shows the delay of a message queue and the age of its oldest message', () => {
    const summary = summarise(`
duration: 11s
components:
  users: { type: clients, rate: 40/s, reads: 0%, calls: jobs }
  jobs: { type: queue }
  worker: { type: workers, queue: jobs, service time: 50ms }`);
    const { queue } = component(summary, 'jobs');
    expect(queue?.waitingAtEnd).toBe(users(summary).requests.ok - (component(summary, 'worker').jobs?.total ?? NaN));
    expectNear(queue?.delay?.maxUs, s(5), 0.2);
    expectNear(queue?.oldestAgeUs, s(5.5), 0.2);
    expect(summary.bottleneck).toMatchObject({ component: 'worker', saturated: true });
  });

  test('shows the cache hit rate and the attempts per call of each layer', () => {
    const summary = summarise(`
duration: 8s
components:
  readers: { type: clients, rate: 100/s, keys: 10, calls: web }
  web: { type: server, calls: { db: { cache: redis } } }
  redis: { type: cache }
  db: { type: kv store }
  payers: { type: clients, rate: 10/s, until: 4s, calls: { api: { timeout: 2s, retries: 1 } } }
  api: { type: server, calls: { bank: { timeout: 10ms, retries: 2 } } }
  bank: { type: server, cores: 100, service time: 100ms }`);
    expectNear(component(summary, 'redis').cacheHitRate, 1 - 10 / users(summary).requests.total, 0.005);
    expect([summary.clients[1]?.attemptsPerCall, component(summary, 'api').attemptsPerCall]).toEqual([2, 3]);
  });

  test('has the throughput of a custom actor, and the utilisation of its pool', () => {
    const actor = defineActor<object, { request(payload: object): object }>({
      role: 'custom',
      init: () => ({}),
      flows: {
        *request(_, ctx) {
          const permit = yield* ctx.acquire('connections');
          yield* ctx.sleep('20ms');
          permit.release();
          return {};
        },
      },
    });
    const summary = summariseService((world) => world.node('own', { actor, pools: { connections: 4 } }));
    const { throughputPerSecond = NaN, utilisation, resource } = component(summary, 'own');
    expectNear(throughputPerSecond, users(summary).throughputPerSecond, 0.01);
    expectNear(utilisation, (throughputPerSecond * 0.02) / 4, 0.01);
    expect(resource).toBe('connections');
  });
});

describe('the bottleneck', () => {
  const chain = (api: string, db: string, faults = '[]'): RunSummary =>
    summarise(`
duration: 12s
components:
  users: { type: clients, rate: 50/s, calls: { api: { timeout: 20s } } }
  api: { type: server, ${api}, calls: { db: { timeout: 20s } } }
  db: { type: server, ${db} }
faults: ${faults}`);

  test('is a thread pool whose threads wait for a slow call', () => {
    const summary = chain('threads: 2', 'cores: 100, service time: 50ms');
    expect(summary.bottleneck).toMatchObject({ component: 'api', resource: 'threads', saturated: true });
    expect(component(summary, 'api').queue?.delay?.maxUs).toBeGreaterThan(s(1));
  });

  test('is the saturated CPU behind a full thread pool', () => {
    expect(chain('threads: 2', 'service time: 30ms').bottleneck).toMatchObject({ component: 'db', resource: 'cpu' });
  });

  test('is a resource that was saturated for a while, although another is busier on average', () => {
    const { bottleneck } = chain('service time: 12ms', 'service time: 1ms', '[{ slow: db, by: 50x, at: 4s, for: 2s }]');
    expect(bottleneck).toMatchObject({ component: 'db', saturated: true });
    expectNear(bottleneck?.during?.fromUs, s(4), 0.05);
  });

  test('is the concurrency of workers that wait for a slow call', () => {
    const { bottleneck } = summarise(`
duration: 8s
components:
  users: { type: clients, rate: 40/s, reads: 0%, calls: jobs }
  jobs: { type: queue }
  worker: { type: workers, queue: jobs, concurrency: 2, calls: mail }
  mail: { type: server, cores: 100, service time: 100ms }`);
    expect(bottleneck).toMatchObject({ component: 'worker', resource: 'concurrency', saturated: true });
  });

  test('is the consumer of a queue with a backlog from a burst', () => {
    const { bottleneck } = summarise(`
duration: 20s
components:
  users: { type: clients, rate: [2/s, 100/s from 5s, 2/s from 6s], reads: 0%, calls: jobs }
  jobs: { type: queue }
  worker: { type: workers, queue: jobs, service time: 50ms }`);
    expect(bottleneck).toMatchObject({ component: 'worker', queue: 'jobs', saturated: true });
  });

  test.each([
    ['rate limit', 'gate: { type: rate limiter, rate: 20/s, calls: api }\n  api: { type: server }'],
    ['connection limit', 'gate: { type: sql database, max connections: 2, cores: 64, service time: 50ms }'],
  ])('is a %s that rejects requests', (resource, components) => {
    const summary = summarise(
      `duration: 6s\ncomponents:\n  users: { type: clients, rate: 100/s, calls: gate }\n  ${components}`,
    );
    expect(summary.bottleneck).toMatchObject({ component: 'gate', resource, saturated: true });
    expect(component(summary, 'gate').rejected?.count).toBe(users(summary).requests.errors);
    expectNear(component(summary, 'gate').throughputPerSecond, users(summary).throughputPerSecond, 0.05);
  });

  test('is not a thread pool whose server crashed while it was full', () => {
    const summary = chain('threads: 1', 'service time: 19ms', '[{ crash: api, at: 2s }]');
    expect(component(summary, 'api').utilisation).toBeLessThan(0.15);
    expect(component(summary, 'api').queue?.waitingAtEnd).toBe(0);
  });
});

test('numbered nodes are separate components unless there are too many', () => {
  const nodes = ['s1', 's2', 'web-1', 'web-2', 'api.1', 'api.2'].map((id) => ({ id, role: 'cache' }));
  expect(splitInferred(listComponents(nodes), 5).map(({ name }) => name)).toEqual([
    's1',
    's2',
    'web-1',
    'web-2',
    'api',
  ]);
  expect(splitInferred(listComponents(nodes), 4).map(({ name }) => name)).toEqual(['cache', 'web', 'api']);
});

test('a bucket on the edge of an interval is split according to its outer neighbour', () => {
  const span = { fromUs: 15, toUs: 35 };
  expect(amountDuring([0, 5, 10, 5, 0], 10, span, 50)).toBe(20);
  expect(amountDuring([10, 10, 10, 10, 10], 10, span, 50)).toBe(20);
});
