/** A design behaves like the products that it names. */
import { readFileSync } from 'node:fs';
import { describe, expect, test } from '@jest/globals';
import { defineComponent, parseDesign, scenarioOf } from '../../design/index.ts';
import { loadBalancer, roundRobin } from '../../models/index.ts';
import { asyncNodes, defineScenario, holds, inOwnTurn, profileNamed, run } from '../../sim/index.ts';
import { targetsOf } from '../../sim/faults/core/schedule.ts';
import { SearchSpace } from '../../sim/search/index.ts';
import { counterOf, runDesign, runLines, scenarioFrom, statuses, successRate } from '../support/run-design.ts';

const textOf = (name) => readFileSync(`test/fixtures/designs/products/${name}.yaml`, 'utf8');

function resultOf(name, params = {}) {
  const scenario = scenarioFrom(textOf(name));
  return run(scenario, { seed: scenario.seed, params });
}

test.each([
  ['retry-ladder', { 'lb.retry-on': '{ error response: all }' }],
  ['retries-only', { 'lb.retry-on': '[timeouts, rejection]' }],
  ['balancer-timeout', { 'lb.timeout': '1s' }],
  ['fast-failover', { 'db.failover': '500ms' }],
  ['lag-remedy', { 'pages.ttl': '1s' }],
])('%s is violated, and holds with %j @slow', (name, params) => {
  expect([resultOf(name).status, resultOf(name, params).status]).toEqual(['violated', 'held']);
});

test.each([
  ['refused', { 'lb.retry-on': '{ timeout: reads }' }],
  ['blocked-commit', { 'db.wait-point': 'after commit' }],
])('%s holds, and is violated with %j @slow', (name, params) => {
  expect([resultOf(name).status, resultOf(name, params).status]).toEqual(['held', 'violated']);
});

test.each(['late-write', 'hints', 'limiter-pause'])('%s holds @slow', (name) => {
  expect(resultOf(name)).toMatchObject({ status: 'held', diagnostics: [] });
});

test('MariaDB shows a commit that waits for a replica @slow', () => {
  expect(runDesign(textOf('blocked-commit').replace('mysql', 'mariadb')).status).toBe('violated');
});

test('a synchronous replica applies a write as late as an asynchronous one @slow', () => {
  expect(runDesign(textOf('lag-remedy').replace('replicas: 1', 'replicas: "1, semi-sync"')).status).toBe('violated');
});

test('a semi-synchronous primary that never falls back loses no write @slow', () => {
  const writesWith = (params) => statuses(resultOf('semi-sync-fallback', params)).writes;
  expect([{}, { 'db.semi-sync-timeout': 'never' }].map(writesWith)).toEqual(['violated', 'held']);
});

test.each([
  ['GET', 2],
  ['PUT', 2],
  ['DELETE', 2],
  ['POST', 1],
])('like nginx, `timeouts` sends a late %s to %i backends', async (method, expected) => {
  let requests = 0;
  const scenario = defineScenario({
    name: 'late',
    question: 'How many backends get the request?',
    duration: '3s',
    build({ world }) {
      world.links({ transport: 'stream', connections: 'pooled' });
      const backends = asyncNodes(world, 'api', ['a', 'b'], ({ serve }) =>
        serve({ fetch: () => (requests++, new Promise((resolve) => setTimeout(resolve, 1_000, new Response()))) }),
      );
      const actor = loadBalancer({ backends, policy: roundRobin(), timeout: '300ms', retryOn: 'timeouts' });
      world.node('front', { actor });
      asyncNodes(world, 'device', ['ann'], () => fetch('http://front/', { method }));
    },
    checks: () => [],
    expect: holds(),
  });
  await inOwnTurn(() => run(scenario, { seed: '1', reruns: false }));
  expect(requests).toBe(expected);
});

describe('a search of a queue', () => {
  function kindsOn(text) {
    const faults = ['crashes', 'load'].flatMap((name) => {
      const search = new SearchSpace(scenarioFrom(text), { seed: '1', profile: profileNamed(name) });
      return Array.from({ length: 60 }, (_, i) => search.trial(i).faults).flat();
    });
    return new Set(faults.filter((one) => targetsOf(one).join() === 'orders').map(({ kind }) => kind));
  }
  const OF_MACHINES = new Set(['crash', 'kill', 'pause', 'restart', 'crash-loop']);

  test.each([
    ['sqs', true],
    ['queue, replicated: yes', true],
    ['queue', false],
    ['sqs, replicated: no', false],
  ])('with `type: %s` treats it as a service: %s @slow', (type, isService) => {
    const kinds = kindsOn(textOf('sqs').replace('type: sqs', `type: ${type}`));
    expect(kinds.isDisjointFrom(OF_MACHINES)).toBe(isService);
    if (isService) expect([...kinds]).toEqual(expect.arrayContaining(['brown-out', 'fault-point']));
  });
});

describe('the fixes that people ship', () => {
  test.each([
    ['', 'violated'],
    [', primary after write: 100ms', 'violated'],
    [', primary after write: 1s', 'held'],
  ])('a replica that lags by 500 ms with `%s` makes `read your writes` %s', (field, status) => {
    const parts = [
      'users: { type: clients, rate: 30/s, reads: 70%, keys: 10, calls: db }',
      `db: { type: postgres, replicas: 1, read from: replicas, replication lag: 500ms${field} }`,
    ];
    expect(runLines({ parts, promises: ['read your writes: always'] }).status).toBe(status);
  });

  const longJobs = (field, faults = []) =>
    runLines({
      parts: [
        'users: { type: clients, rate: 2/s, until: 2s, calls: jobs }',
        'jobs: { type: queue, visibility timeout: 1s }',
        `crew: { type: workers, queue: jobs, instances: 2, concurrency: 10, latency: 3s, calls: mail${field} }`,
        'mail: { type: courier }',
      ],
      faults,
      promises: ['effects: exactly once', 'messages: never lost'],
      seconds: 15,
    });

  test('a job that extends its visibility is not delivered again, unless its worker dies', () => {
    expect(statuses(longJobs('')).effects).toBe('violated');
    expect(longJobs(', extend visibility: yes').status).toBe('held');
    expect(statuses(longJobs(', extend visibility: yes', ['crash: crew.1, at: 2500ms'])).messages).toBe('held');
  });

  test('a larger base of the backoff outlasts a longer fault', () => {
    const rateWith = (backoff) =>
      successRate(
        runLines({
          parts: [
            `users: { type: clients, rate: 20/s, until: 3s, calls: { api: { retries: 6, backoff: ${backoff} } } }`,
            'api: { type: server }',
          ],
          faults: ['kill: api, at: 1s, for: 1s'],
          seconds: 40,
        }),
      );
    expect(rateWith('5ms doubling')).toBeLessThan(0.9);
    expect(rateWith('500ms doubling')).toBe(1);
  });

  test('`total timeout` limits all attempts of a balancer together', () => {
    const retriesWith = (field) =>
      counterOf(
        runLines({
          parts: [
            'users: { type: clients, rate: 10/s, reads: 100%, calls: lb }',
            `lb: { type: load balancer, timeout: 200ms, outlier detection: no, calls: api${field} }`,
            'api: { type: server, instances: 4, latency: 1s }',
          ],
        }),
        'lb',
        'retried',
      );
    expect(retriesWith(', total timeout: 300ms') / retriesWith('')).toBeCloseTo(1 / 3, 1);
  });
});

test('an async function is refused as a component', () => {
  const { design } = parseDesign(
    `uses: { gate: ./gate.ts }
components: { users: { type: clients, rate: 5/s, calls: front }, front: { type: gate } }`,
    'design',
  );
  const gate = defineComponent(() => async () => {});
  expect(() => run(scenarioOf(design, { gate }))).toThrow(expect.objectContaining({ name: 'ConfigError' }));
});
