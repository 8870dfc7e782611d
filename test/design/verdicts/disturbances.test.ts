/** The recovery check covers releases, rate spikes and disruptive actions as well as faults. */
import { expect, test } from '@jest/globals';
import { goodputRecovers, run, s } from '../../../sim/index.ts';
import { runDesign, scenarioFrom, statuses, verdictOf } from '../../support/run-design.ts';

const design = ({ rate = '30/s', api = 'instances: 2', more = '', rest = '', within = '3s' }) => `
question: Does it recover?
duration: 24s
components:
  users: { type: clients, rate: ${rate}, calls: { api: { timeout: 500ms } } }
  api: { type: server, ${api} }
  ${more}
checks: { recovery: within ${within} }
${rest}`;
const release = (fields) => `v2: { type: release, target: api, ${fields} }`;
const statusOf = (options) => statuses(runDesign(design(options))).recovery;
const BAD = release('at: 8s, strategy: all at once, error rate: 100%');

test.each([
  ['without faults', ''],
  ['after a fault', 'faults: [{ pause: api.1, at: 4s, for: 100ms }]'],
  ['before a fault', 'faults: [{ pause: api.1, at: 14s, for: 100ms }]'],
])('a release that fails permanently is a violation %s', (_, rest) => {
  expect(statusOf({ more: BAD, rest })).toBe('violated');
});

test('a healthy rollout holds even if it takes longer than the deadline', () => {
  const result = runDesign(design({ more: release('at: 5s, startup time: 4s'), within: '1s' }));
  expect(statuses(result)).toEqual({ recovery: 'held' });
});

test('a rollback action ends the disturbance of a bad release', () => {
  expect(statusOf({ more: BAD, rest: 'actions: [{ rollback: v2, at: 15s }]' })).toBe('held');
});

test('a canary that is rolled back holds', () => {
  expect(statusOf({ more: release('at: 5s, strategy: canary, error rate: 100%') })).toBe('held');
});

test('a release that never starts is no disturbance', () => {
  expect(statusOf({ more: release('at: never') })).toBeUndefined();
});

test('a later release does not extend the deadline of a fault', () => {
  const rest = 'faults: [{ pause: api, at: 4s, for: 3s }]';
  const options = { api: 'service time: 22ms', rest, within: '1s' };
  expect(statusOf({ ...options, more: release('at: 18s, startup time: 100ms') })).toBe('violated');
});

test('recovery from a spike counts from its end, and a remedy does not move that', () => {
  const options = { rate: '[20/s, spike to 120/s at 5s for 3s]', api: 'service time: 20ms', within: '1s' };
  const result = runDesign(design(options));
  const { status, measured } = verdictOf(result, 'recovery');
  const lastFailure = result.operations.findLast(({ outcome }) => outcome !== 'ok').invokedAt - s(8);
  expect(status).toBe('violated');
  expect(Math.abs(measured.value - lastFailure)).toBeLessThan(s(1));
  expect(statusOf({ ...options, within: '12s' })).toBe('held');
  expect(statusOf({ ...options, rest: 'actions: [{ scale: api, to: 2, at: 19s }]' })).toBe('violated');
});

test('a flush is a disturbance', () => {
  const more = 'redis: { type: cache }\n  db: { type: kv store }';
  const rest = 'actions: [{ flush: redis, at: 8s }]';
  expect(statusOf({ api: 'calls: { db: { cache: redis } }', more, rest })).toBe('held');
});

test('the verdict is the same without the history @slow', () => {
  const scenario = scenarioFrom(design({ rate: '1000/s', api: 'instances: 2, service time: 100us', more: BAD }));
  const [kept, dropped] = ['keep', 'auto'].map((history) => run(scenario, { seed: '1', history }));
  expect(dropped.tallies).toBeDefined();
  expect(dropped.verdicts).toEqual(kept.verdicts);
});

test.each([['5s'], [[{}]], [[{ at: '5s', until: '4s' }]], [[{ at: '5s', node: 'v2' }]]])(
  'rejects %j',
  (disturbances) => {
    expect(() => goodputRecovers({ within: '1s', disturbances })).toThrow(/disturbances/);
  },
);
