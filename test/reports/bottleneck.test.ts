import { readFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { summarySection } from '../../reports/html/summary-section.ts';
import { summariseRun } from '../../reports/index.ts';
import { componentTable } from '../../reports/summary/tables.ts';
import { ms, s } from '../../sim/index.ts';
import { runWithTraffic } from '../support/run-design.ts';

const runOf = (components: string, rest = '') =>
  runWithTraffic(`duration: 10s
components: { users: { type: clients, rate: 50/s, reads: 0%, calls: front }, ${components} }
${rest}`);
const bottleneckOf = (components: string, rest = '') => summariseRun(runOf(components, rest)).bottleneck;
const pooled = (pool: number, db: string, front = '') =>
  `front: { type: server, ${front} calls: { db: { pool: ${pool} } } }, db: { type: postgres, ${db} }`;

test('a full pool in front of an idle database is the bottleneck, with its utilisation and wait', () => {
  const result = runOf(pooled(3, 'cores: 32, service time: 75ms'));
  const { bottleneck } = summariseRun(result);
  expect(bottleneck).toMatchObject({
    component: 'front',
    resource: 'pool',
    callee: 'db',
    capacity: 3,
    saturated: true,
  });
  expect(bottleneck?.utilisation).toBeGreaterThan(0.98);
  // The pool serves 39 of 50 requests per second, so the wait grows by 0.22 s in each of 9 s.
  expect((bottleneck?.wait?.meanUs ?? 0) / s(1)).toBeCloseTo(1, 0.7);
  expect(JSON.stringify(summarySection(result))).toContain('front: pool to db');
});

test('the pool of the pool exhaustion incident is saturated while the third party is slow @slow', () => {
  const source = readFileSync('examples/incidents/pool-exhaustion.yaml', 'utf8').replace(/^question:.*$/m, '');
  const { bottleneck } = summariseRun(runWithTraffic(source));
  expect(bottleneck).toMatchObject({ component: 'api', resource: 'pool', callee: 'postgres', saturated: true });
  expect(bottleneck?.during?.fromUs).toBeGreaterThan(s(10));
  expect(bottleneck?.wait?.meanUs).toBeGreaterThan(ms(100));
});

test.each([
  ['pool: 1', 1, 'concurrency'],
  ['pool: 3', 3, 'concurrency'],
  ['bulkhead: 3', 3, 'concurrency'],
  ['pool: 2', 3, 'pool'],
])('workers with { %s } and %i threads are limited by their %s', (limit, threads, resource) => {
  const bottleneck = bottleneckOf(`front: { type: queue }, db: { type: postgres, cores: 16, service time: 100ms },
    work: { type: workers, queue: front, concurrency: ${threads}, calls: { db: { ${limit} } } }`);
  expect(bottleneck).toMatchObject({ component: 'work', resource, saturated: true });
});

test('a server with a connection for each thread is limited by its threads', () => {
  const bottleneck = bottleneckOf(pooled(3, 'cores: 32, service time: 75ms', 'threads: 3,'));
  expect(bottleneck).toMatchObject({ component: 'front', resource: 'threads', saturated: true });
});

test('workers with an inbox report their busy slots', () => {
  const bottleneck = bottleneckOf(`front: { type: queue }, db: { type: postgres },
    biller: { type: workers, queue: front, concurrency: 8, latency: 100ms, inbox: yes, calls: db }`);
  expect(bottleneck).toMatchObject({ component: 'biller', resource: 'concurrency', saturated: false });
  expect(bottleneck?.utilisation).toBeCloseTo((50 * 0.107) / 8, 1);
});

test('a CPU that is full for a while is the cause, although the pool keeps its queue empty', () => {
  const slow = 'faults: [{ slow: db, by: 30x, at: 3s, for: 4s }]';
  const during = { fromUs: s(3), toUs: s(7) };
  expect(bottleneckOf(pooled(4, 'service time: 5ms', 'threads: 8,'), slow)).toMatchObject({
    component: 'db',
    resource: 'cpu',
    during,
  });
});

test('a full message queue is blamed on its consumers', () => {
  const components = 'front: { type: queue, max length: 8 }, mailer: { type: workers, queue: front, latency: 40ms }';
  expect(bottleneckOf(components)).toMatchObject({ component: 'mailer', resource: 'concurrency', saturated: true });
});

test('threads that wait to retry are blamed on the limit that rejects their calls', () => {
  const components = `front: { type: server, threads: 5, calls: { gate: { retries: 5, backoff: 100ms } } },
    gate: { type: rate limiter, rate: 20/s, calls: partner }, partner: { type: server }`;
  expect(bottleneckOf(components)).toMatchObject({ component: 'gate', resource: 'rate limit' });
});

test.each([
  ['rate limit', 'front: { type: rate limiter, rate: [100/s, 200/s from 5s], calls: db }, db: { type: kv }', 0.375],
  ['memory', 'front: { type: server, latency: 100ms, memory: 200MB, memory per request: 10MB }', 0.25],
])('the utilisation of a %s is measured', (resource, components, utilisation) => {
  expect(bottleneckOf(components)).toMatchObject({
    resource,
    saturated: false,
    utilisation: expect.closeTo(utilisation, 1),
  });
});

test.each([
  [5, 0],
  [6, 1],
])('two pools of %i for a limit of 10 get %i notes', (pool, notes) => {
  const summary = summariseRun(runOf(pooled(pool, 'max connections: 10', 'instances: 2,')));
  expect(componentTable(summary).notes).toHaveLength(notes);
});

test.each([
  ['rate limit', 'async: yes', 'type: rate limiter, rate: 1/s, calls: sink }, sink: { type: server'],
  ['bulkhead', 'async: yes, bulkhead: 1', 'type: server, latency: 900ms'],
  ['cpu', 'async: yes', 'type: server, service time: 200ms'],
])('a full %s in the background is the bottleneck only if nothing delays the clients', (resource, call, audit) => {
  const withPool = (pool: number) =>
    bottleneckOf(`front: { type: server, calls: { audit: { ${call} }, db: { pool: ${pool} } } },
      db: { type: server, latency: 65ms }, audit: { ${audit} }`);
  expect(withPool(3)).toMatchObject({ resource: 'pool', callee: 'db' });
  expect(withPool(30)).toMatchObject({ resource, saturated: true });
});
