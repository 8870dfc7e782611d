/** The summary, the dashboard and the map show each instance, and their figures describe the failure. */
import { readFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { dashboardOf } from '../../reports/dashboard/dashboard-data.ts';
import { panelsOf, SHARE_PANEL } from '../../reports/dashboard/panels.ts';
import { summariseRun } from '../../reports/index.ts';
import { frameOf } from '../../reports/map/frame.ts';
import { mapOf } from '../../reports/map/map-data.ts';
import { loadAt } from '../../reports/map/snapshot.ts';
import { mapSvg } from '../../reports/map/svg.ts';
import { withRequestLabels } from '../../reports/page/request-labels.ts';
import { componentTable } from '../../reports/summary/tables.ts';
import { run, s } from '../../sim/index.ts';
import { scenarioFrom } from '../support/run-design.ts';

function simulate(name, params = {}) {
  const scenario = scenarioFrom(readFileSync(`test/fixtures/designs/${name}.yaml`, 'utf8'));
  return run(scenario, { seed: scenario.seed, params, traffic: { latency: true } });
}

const componentOf = (result, name) => summariseRun(result).components.find((one) => one.name === name);
const notesOf = (result) => componentTable(summariseRun(result)).notes.join('\n');

test('a backend that fails fast shows its share in the summary, the dashboard and the map', () => {
  const result = simulate('fast-failing-backend');
  const { instances, isUneven } = componentOf(result, 'api');
  expect([isUneven, ...instances.map(({ share }) => Math.round(20 * share) / 20)]).toEqual([
    true,
    0.85,
    0.05,
    0.05,
    0.05,
  ]);
  expect(notesOf(result)).toMatch(/api\.1 .*85 %/);

  const panels = panelsOf(dashboardOf(result).components.find(({ name }) => name === 'api'));
  const middleOf = (title) =>
    panels.find((one) => one.title === title).lines.map(({ values }) => values[values.length >> 1]);
  expect(middleOf(SHARE_PANEL).map((share) => share > 0.5)).toEqual([true, false, false, false]);
  expect(middleOf('Errors by instance').map(Number)).toEqual([1, 0, 0, 0]);
  expect(middleOf('Load by instance')).toHaveLength(4);

  const map = mapOf(result);
  const loads = map.parts.find(({ name }) => name === 'api').nodes.map((node) => loadAt(map, node, s(8)));
  expect(loads.map((load) => load > 50)).toEqual([true, false, false, false]);
  // One arrow to the balancer, one from it, and a branch to each backend.
  expect(mapSvg(map, frameOf(map, 1000), s(8)).text.match(/class="flow/g)).toHaveLength(6);
});

test.each([
  ['fast-failing-backend', 'api', { 'lb.policy': 'round robin' }, undefined],
  ['uneven-ring', 'ring', {}, true],
  ['uneven-ring', 'ring', { 'ring.virtual-nodes': '100' }, undefined],
  ['uneven-ring', 'ring', { 'users.rate': '1/s' }, undefined],
  ['uneven-ring', 'db', { 'db.replicas': '2' }, undefined],
])('in %s, %s with %j is uneven: %s', (name, component, params, expected) => {
  expect(componentOf(simulate(name, params), component).isUneven).toBe(expected);
});

test('a dead cache lowers the hit rate, and the SLO is violated after its crash', () => {
  const result = simulate('dead-cache');
  for (const name of ['api', 'hot']) expect(componentOf(result, name).cacheHitRate).toBeCloseTo(0.2, 1);
  expect(result.verdicts[0].witness.at).toBeGreaterThan(s(5));
  expect(componentOf(simulate('dead-cache', { faults: 'none' }), 'hot').cacheHitRate).toBeCloseTo(0.9, 1);
});

test('a read-through cache that is down misses the lookups that it loses', () => {
  const result = run(
    scenarioFrom(`duration: 10s
components:
  users: { type: clients, rate: 100/s, keys: 5, calls: hot }
  hot: { type: cache, calls: db }
  db: { type: kv store }
faults: [{ crash: hot, at: 5s }]`),
    { seed: '1', traffic: true },
  );
  expect(componentOf(result, 'hot').cacheHitRate).toBeCloseTo(0.5, 1);
});

test('attempts count the calls that a conflict repeats', () => {
  const result = simulate('conflict-attempts');
  const calls = result.traffic.links.filter(({ to }) => to === 'db').flatMap((link) => link.calls);
  const perUpdate = calls.reduce((a, b) => a + b) / result.operations.length;
  expect(componentOf(result, 'api').attemptsPerCall).toBeCloseTo(perUpdate / 2, 2);
  expect(perUpdate).toBeGreaterThan(2.5);
});

test.each([
  [{}, '`cpu`'],
  [{ 'api.autoscale.max': '2' }, '`max`'],
  [{ 'api.autoscale.every': '1m' }, '`every`'],
  [{ 'api.autoscale.concurrency': '500' }, '`concurrency` is 500'],
])('an autoscaler that adds nothing with %j names the field %s', (params, field) => {
  expect(notesOf(simulate('idle-autoscaler', params))).toContain(field);
});

test('an autoscaler that adds instances is not idle, and its instances are not uneven', () => {
  const api = componentOf(simulate('idle-autoscaler', { 'api.autoscale.concurrency': '3' }), 'api');
  expect([api.scaling.length > 1, api.idleAutoscaler, api.isUneven]).toEqual([true, undefined, undefined]);
});

test.each([
  ['{"key":"k","op":"write"}', ['write', 'write', 'reply', 'lookup']],
  ['{"question":"why"}', ['ask', 'ask', 'ask reply', 'lookup']],
])('the arrows of a request with the payload %s say %j', (payload, expected) => {
  const { strings, label } = withRequestLabels({
    strings: ['ask', 'ask reply', 'lookup'],
    label: Int32Array.of(0, 0, 1, 2),
    sending: Int32Array.of(0, 1, 0, 0),
    detail: new Map([[1, payload]]),
  });
  expect([...label].map((i) => strings[i])).toEqual(expected);
});
