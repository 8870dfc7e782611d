import { describe, expect, test } from '@jest/globals';
import { scenarioOf } from '../../design/index.ts';
import { run } from '../../sim/index.ts';
import {
  warningPaths,
  noticedIn,
  counterOf,
  designOf,
  problemPaths,
  runLines,
  statusesOf,
  successRate,
} from '../support/run-design.ts';

test.each(['', ', inbox: yes, calls: db'])('`slow` multiplies the latency of workers%s', (fields) => {
  const parts = [
    'users: { type: clients, rate: 10/s, calls: jobs }',
    'jobs: { type: queue }',
    `crew: { type: workers, queue: jobs, latency: 40ms${fields} }`,
    'db: { type: postgres }',
  ];
  const design = { parts, promises: ['queue delay: p99 < 1s'] };
  expect(statusesOf(runLines(design))).toEqual(['held']);
  expect(statusesOf(runLines({ ...design, faults: ['slow: crew, by: 8x, at: 1s'] }))).toEqual(['violated']);
});

describe('priorities', () => {
  const shop = (fields: string, entry = 'api', others = 'priority: low,') => ({
    parts: [
      `pay: { type: clients, rate: 10/s, priority: critical, keys: 1000000, skew: 0, calls: ${entry} }`,
      `bots: { type: clients, rate: 150/s, ${others} keys: 1000000, skew: 0, calls: ${entry} }`,
      'edge: { type: cdn, calls: api }',
      `api: { type: server, service time: 15ms, ${fields} }`,
    ],
    promises: ['availability: 99% for pay'],
  });

  test.each([
    ['', 'api'],
    ['queue discipline: lifo', 'api'],
    ['queue discipline: priority', 'api'],
    ['max queue: 3', 'api'],
    ['', 'edge'],
  ])('`load shedding: yes` protects critical requests with `%s` at %s @slow', (fields, entry) => {
    const result = runLines(shop(`load shedding: yes, ${fields}`, entry));
    expect(statusesOf(result)).toEqual(['held']);
    expect(counterOf(result, 'api', 'shed')).toBeGreaterThan(150);
  });

  test('`codel` beside a numeric limit is only pointed out', () => {
    const lines = shop('load shedding: 40, queue discipline: codel');
    expect(warningPaths(lines)).toEqual(['components.api.load shedding']);
    expect(noticedIn(runLines(lines))).toEqual([]);
  });

  test.each([
    ['no component uses it', shop('max queue: 3'), 2],
    ['it equals the default of the other clients', shop('load shedding: yes', 'api', ''), 1],
    ['it takes effect', shop('load shedding: yes'), 0],
  ])('the warnings about a priority if %s', (_, design, count) => {
    expect(noticedIn(runLines(design)).filter(({ subject }) => subject.endsWith('.priority'))).toHaveLength(count);
  });
});

test('a CDN passes on the endpoint of a read, and caches each endpoint separately', () => {
  const parts = [
    'users: { type: clients, users: 1, think time: 50ms, keys: 1, endpoints: { a: 50%, b: 50% }, calls: edge }',
    'edge: { type: cdn, calls: api }',
    'api: { type: server, endpoints: { a: { calls: left }, b: { calls: right } } }',
    'left: { type: server }',
    'right: { type: server }',
  ];
  const result = runLines({ parts });
  expect(['left', 'right'].map((name) => counterOf(result, name, 'cpu.jobs'))).toEqual([1, 1]);
});

test.each([
  ['panic threshold: 0%', 0],
  ['panic threshold: off', 0],
  ['panic threshold: 50%', 1],
  ['', 1],
])('with all backends ejected and `%s`, the success rate is %d', (fields, expected) => {
  const parts = [
    'users: { type: clients, rate: 40/s, calls: lb }',
    `lb: { type: lb, outlier detection: { ejection time: 4s, interval: 100ms, max ejected: 100% }, calls: api, ${fields} }`,
    'api: { type: server, instances: 2 }',
  ];
  const result = runLines({ parts, faults: ['kill: api, at: 1s, for: 1s'], seconds: 8 });
  expect([successRate(result, 3, 5), successRate(result, 6)]).toEqual([expected, 1]);
});

describe('events that come too late', () => {
  const site = ({ at = '2s', rate = '5/s', limit = '9/s' }) => ({
    parts: [
      `users: { type: clients, rate: ${rate}, calls: gate }`,
      `gate: { type: rate limiter, rate: ${limit}, calls: api }`,
      'api: { type: server, instances: 2 }',
      `next: { type: release, target: api, at: ${at} }`,
    ],
    promises: ['availability: 10% in every 2s'],
  });

  test.each(['5s', '1h', '2s | 6s'])('a release at %s is rejected', (at) => {
    expect(problemPaths(site({ at }))).toEqual(['components.next.at']);
  });

  test('a parameter can shorten the run, but cannot move a release out of it', () => {
    const runWith = (params: Record<string, string>) => run(scenarioOf(designOf(site({}))), { seed: '1', params });
    expect(noticedIn(runWith({ duration: '2s' }))).toMatchObject([
      { code: 'ineffective-setting', subject: 'components.users' },
      { code: 'ineffective-setting', subject: 'components.next.at' },
    ]);
    expect(() => runWith({ 'next.at': '6s' })).toThrow('next.at');
    expect(noticedIn(runWith({ 'next.at': '6s', duration: '9s' }))).toEqual([]);
    expect(runWith({ 'next.at': 'never' }).status).toBe('held');
  });

  test.each([
    [{ at: '4500ms' }, 'next.at'],
    [{ rate: '[5/s, spike to 90/s at 9s for 1s]' }, 'users.rate'],
    [{ rate: '[5/s, 90/s from 4s]' }, 'users.rate'],
    [{ limit: '[9/s, 1/s from 7s]' }, 'gate.rate'],
  ])('%j causes a warning', (fields, path) => {
    expect(noticedIn(runLines(site(fields)))).toMatchObject([
      { code: 'ineffective-setting', subject: `components.${path}` },
    ]);
  });
});
