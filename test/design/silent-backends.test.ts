/** A load balancer retries around a dead machine, and repeats a write only on request. */
import { readFileSync } from 'node:fs';
import { describe, expect, test } from '@jest/globals';
import { counterOf, requestsBetween, runDesign, runLines, statusesOf } from '../support/short-timers.ts';

const balanced = (fields, faults) =>
  runLines({
    parts: [
      'users: { type: clients, rate: 20/s, reads: 0%, until: 4s, calls: { lb: { timeout: 3s } } }',
      `lb: { type: load balancer, timeout: 400ms, ${fields}, calls: api }`,
      'api: { type: server, instances: 2, calls: mail }',
      'mail: { type: courier, deduplication: no }',
    ],
    faults,
    promises: ['effects: exactly once'],
    seconds: 8,
  });
const outcomesOf = (result) => [...new Set(requestsBetween(result).map(({ outcome }) => outcome))].toSorted();
const CRASH = ['crash: api.1, at: 1s, for: 5s'];
const PAUSE = ['pause: api.1, at: 1s, for: 1s'];

describe('the reads of a dead machine', () => {
  const text = readFileSync('test/fixtures/designs/dead-machine-behind-balancer.yaml', 'utf8');

  test.each([
    ['retries: 2', 'held'],
    ['retry on: timeouts', 'held'],
    ['connect timeout: 200ms', 'held'],
    ['retries: 2, retry on: errors', 'violated'],
    ['timeout: 1s', 'held'],
    ['retry on: unreachable', 'violated'],
  ])('with `%s`, availability is %s @slow', (fields, status) => {
    expect(runDesign(text.replace('retries: 2', fields)).verdicts[0].status).toBe(status);
  });
});

test.each(['dead-server', 'lost-zone'])('%s meets 99.9 %% with enough requests to tell @slow', (name) => {
  const text = readFileSync(`test/corpus/designs/${name}.yaml`, 'utf8');
  const result = runDesign(text.replace('rate: 5/s', 'rate: 700/s'));
  expect(requestsBetween(result).length).toBeGreaterThan(3_000);
  expect(statusesOf(result)).toEqual(['held']);
});

describe('a write', () => {
  test('that has timed out is not retried, and its outcome is unknown', () => {
    const result = balanced('retry on: timeouts, connect timeout: 100ms', PAUSE);
    expect([outcomesOf(result), statusesOf(result)]).toEqual([['info', 'ok'], ['held']]);
  });

  test('is repeated on request, and can then take effect twice', () => {
    const result = balanced('retry on: write timeouts', PAUSE);
    expect(outcomesOf(result)).toEqual(['ok']);
    expect(statusesOf(result)).toContain('violated');
  });

  test('that never connected takes effect once, although the network delivers it later', () => {
    const result = balanced('connect timeout: 100ms', ['clog: lb -> api.1, at: 1s, for: 1s']);
    expect(counterOf(result, 'lb', 'retried')).toBeGreaterThan(0);
    expect([outcomesOf(result), statusesOf(result)]).toEqual([['ok'], ['held']]);
  });

  test('does not connect to a backend that cannot respond', () => {
    const result = balanced('connect timeout: 100ms', ['partition one way: api.1 -> lb, at: 1s, for: 2s']);
    expect([outcomesOf(result), statusesOf(result)]).toEqual([['ok'], ['held']]);
  });

  test('that never connected fails definitely if it is not retried', () => {
    expect(outcomesOf(balanced('connect timeout: 100ms, retries: 0', CRASH))).toEqual(['fail', 'ok']);
    expect(outcomesOf(balanced('retries: 0', CRASH))).toEqual(['info', 'ok']);
  });

  test('has an unknown outcome if any of its attempts has', () => {
    const faults = ['pause: api.1, at: 1s, for: 4s', 'crash: api.2, at: 1s, for: 4s'];
    const result = balanced('retry on: write timeouts, connect timeout: 100ms', faults);
    expect(outcomesOf(result)).toEqual(['info']);
  });
});

test.each([
  ['50ms', ['fail']],
  ['200ms', ['ok']],
  ['none', ['ok']],
])('a connection needs a round trip of 80 ms within a connect timeout of %s', (timeout, expected) => {
  const parts = [
    'users: { type: clients, rate: 5/s, until: 3s, region: east, calls: lb }',
    `lb: { type: load balancer, region: east, connect timeout: ${timeout}, calls: api }`,
    'api: { type: server, region: west }',
  ];
  expect(outcomesOf(runLines({ parts, network: '{ between regions: 40ms }' }))).toEqual(expected);
});

test('failed connections eject a backend', () => {
  expect(counterOf(balanced('connect timeout: 100ms', CRASH), 'lb', 'ejected')).toBe(1);
});

test('a connected request waits for the whole timeout, and no longer', () => {
  const result = balanced('connect timeout: 100ms, retries: 0', PAUSE);
  const failed = requestsBetween(result).filter(({ outcome }) => outcome !== 'ok');
  const waits = failed.map(({ invokedAt, completedAt }) => Math.round((completedAt - invokedAt) / 10_000));
  expect(new Set(waits)).toEqual(new Set([40]));
});
