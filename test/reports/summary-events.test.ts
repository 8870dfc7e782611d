import { describe, expect, test } from '@jest/globals';
import { dashboardOf } from '../../reports/dashboard/dashboard-data.ts';
import { summariseRun, type ComponentSummary, type RunSummary } from '../../reports/index.ts';
import { componentTable, formatBottleneck } from '../../reports/summary/tables.ts';
import { s } from '../../sim/index.ts';
import { runWithTraffic } from '../support/run-design.ts';

const summarise = (source: string): RunSummary => summariseRun(runWithTraffic(source));
const component = ({ components }: RunSummary, name: string): ComponentSummary =>
  components.find((one) => one.name === name) as ComponentSummary;
const notesOf = (summary: RunSummary, name: string): string =>
  componentTable(summary)
    .notes.filter((note) => note.startsWith(`${name}:`))
    .join('\n');
const seconds = (us = NaN): number => Math.round(us / s(1));

describe.each(['sql database', 'kv store'])('the throughput of a %s with replicas', (type) => {
  test.each([
    ['replicas', '50%'],
    ['replicas', '100%'],
    ['any', '90%'],
    ['primary', '50%'],
  ])('counts each request once when it reads from %s (%s reads)', (from, reads) => {
    const result = runWithTraffic(
      `
duration: 5s
components:
  users: { type: clients, rate: 50/s, reads: ${reads}, calls: api }
  api: { type: server, calls: db }
  db: { type: ${type}, replicas: "2, async", read from: ${from} }`,
      { traffic: { latency: true } },
    );
    const summary = summariseRun(result);
    const [users] = summary.clients;
    expect((component(summary, 'db').throughputPerSecond ?? NaN) / (users?.throughputPerSecond ?? NaN)).toBeCloseTo(
      1,
      1,
    );
    const db = dashboardOf(result)?.components.find(({ name }) => name === 'db');
    expect(db?.requests?.totals.successful).toBe(users?.requests.ok);
  });
});

describe('killed instances', () => {
  const overloaded = (api: string, more = ''): RunSummary =>
    summarise(`
duration: 12s
components:
  users: { type: clients, rate: [10/s, 60/s from 5s], calls: { web: { timeout: 5s } } }
  web: { type: server, calls: { api: { timeout: 5s } } }
  api: { type: server, service time: 40ms, ${api} }
${more}`);

  test.each([
    ['memory', 'memory: 100MB, memory per request: 10MB', { outOfMemory: 2, liveness: 0 }],
    [
      'liveness probe',
      'liveness probe: { every: 500ms, timeout: 200ms, failure threshold: 1 }',
      { outOfMemory: 0, liveness: 2 },
    ],
  ])('are the bottleneck if their %s caused the errors', (resource, fields, counts) => {
    const summary = overloaded(fields);
    const { kills } = component(summary, 'api');
    expect(kills).toMatchObject(counts);
    expect(kills?.firstAtUs).toBeGreaterThan(s(5));
    expect(kills?.firstAtUs).toBeLessThan(s(7));
    expect(summary.bottleneck).toMatchObject({ component: 'api', resource, saturated: true, kills });
    expect(notesOf(summary, 'api')).toContain('kill');
    expect(summary.bottleneck && formatBottleneck(summary.bottleneck)).toContain('kill');
  });

  test('are not the bottleneck if most errors came before the first kill', () => {
    const summary = summarise(`
duration: 12s
components:
  users: { type: clients, rate: [20/s, 100/s from 10.5s], calls: api }
  api: { type: server, service time: 40ms, memory: 100MB, memory per request: 10MB, first restart: after backoff }
faults: [{ crash: api, at: 1s, for: 7s }]`);
    expect(component(summary, 'api').kills?.outOfMemory).toBe(1);
    expect(summary.bottleneck?.kills).toBeUndefined();
  });

  test('do not include those that only failed their readiness probe', () => {
    const summary = overloaded('readiness probe: { every: 500ms, timeout: 200ms, failure threshold: 1 }');
    expect(component(summary, 'api').readinessFailures).toBeGreaterThan(0);
    expect(component(summary, 'api').kills).toBeUndefined();
    expect(notesOf(summary, 'api')).toContain('readiness');
  });
});

describe('the number of instances', () => {
  const scaled = (more: string): RunSummary =>
    summarise(`
duration: 12s
components:
  users: { type: clients, rate: 10/s, reads: 0%, calls: api }
  api: { type: server, instances: 2, calls: jobs }
  jobs: { type: queue }
  worker: { type: workers, instances: 2, queue: jobs }
${more}`);
  const actions = (name: string): string =>
    `actions: [{ scale: ${name}, to: 5, at: 3s }, { scale: ${name}, to: 1, at: 6s }, { scale: ${name}, to: 3, at: 9s }]`;
  const steps = (summary: RunSummary, name: string): string | undefined =>
    component(summary, name)
      .scaling?.map(({ atUs, instances }) => `${instances}@${seconds(atUs)}`)
      .join(' ');

  test.each(['api', 'worker'])('of %s is followed through its extremes', (name) => {
    const summary = scaled(actions(name));
    expect(steps(summary, name)).toBe('2@0 5@3 1@6 3@9');
    expect(notesOf(summary, name)).toMatch(/2 .*→ 5 .*→ 1 .*→ 3 /);
    expect(summary.components.filter(({ scaling }) => scaling !== undefined)).toHaveLength(1);
  });

  test('does not drop while only the controller is down', () => {
    const summary = scaled('actions: [{ scale: api, to: 3, at: 3s }]\nfaults: [{ crash: api.controller, at: 6s }]');
    expect(steps(summary, 'api')).toBe('2@0 3@3');
  });
});

test.each([
  ['completed', 'strategy: all at once, at: 3s'],
  ['rolled back', 'strategy: canary, error rate: 50%, at: 3s'],
  ['in progress', 'strategy: rolling, at: 11s'],
])('a rollout is reported as %s', (status, fields) => {
  const summary = summarise(`
duration: 12s
components:
  users: { type: clients, rate: 60/s, calls: lb }
  lb: { type: load balancer, calls: api }
  api: { type: server, instances: 2 }
  v2: { type: release, target: api, ${fields} }`);
  const { rollout } = component(summary, 'v2');
  expect(rollout?.status).toBe(status);
  expect(seconds(rollout?.startedAtUs)).toBe(status === 'in progress' ? 11 : 3);
  expect([rollout?.rollbackAtUs !== undefined, rollout?.endedAtUs !== undefined]).toEqual([
    status === 'rolled back',
    status !== 'in progress',
  ]);
  expect(notesOf(summary, 'v2')).toContain(status);
});

describe('a server that rejects requests', () => {
  const burst = (fields: string): RunSummary =>
    summarise(`
duration: 8s
components:
  users: { type: clients, rate: [10/s, 150/s from 3s, 10/s from 4s], calls: { web: { timeout: 5s } } }
  web: { type: server, calls: { api: { timeout: 5s } } }
  api: { type: server, ${fields} }`);

  test.each([
    ['queue limit', 'service time: 20ms, max queue: 3'],
    ['queue limit', 'service time: 20ms, max queue: 0'],
    ['queue limit', 'service time: 20ms, max queue: 3, queue discipline: lifo'],
    ['concurrency limit', 'service time: 20ms, max concurrency: 3'],
    ['load shedding', 'service time: 20ms, load shedding: 3'],
    ['concurrency limit', 'latency: 400ms, max concurrency: adaptive'],
  ])('is saturated at its %s (%s)', (limit, fields) => {
    const summary = burst(fields);
    expect(component(summary, 'api').rejected).toEqual({ limit, count: summary.clients[0]?.requests.errors });
    expect(component(summary, 'web').rejected).toBeUndefined();
    expect(summary.bottleneck).toMatchObject({ component: 'api', resource: limit, saturated: true });
  });

  test.each(['error rate: 50%', 'error rate: 50%, service time: 0ms'])('is not one that fails them (%s)', (fields) => {
    expect(component(burst(fields), 'api').rejected).toBeUndefined();
  });
});

test('kills, scaling and rejections are the same in a run that drops its history', () => {
  const design = `
duration: 12s
components:
  users: { type: clients, rate: 300/s, calls: gate }
  gate: { type: rate limiter, rate: 270/s, calls: api }
  api: { type: server, service time: 7ms, memory: 300MB, memory per request: 1MB }
actions: [{ scale: api, to: 2, at: 8s }]`;
  const dropped = runWithTraffic(design, { history: 'auto' });
  const summary = summariseRun(dropped);
  expect(dropped.operations).toEqual([]);
  expect(summary.bottleneck?.kills).toBeDefined();
  expect(summary).toEqual(summarise(design));
});
