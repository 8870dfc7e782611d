import { expect, test } from '@jest/globals';
import { parseDesign } from '../../../design/index.ts';
import { effectFailures } from './fault-effects.ts';

test('a sample of faults and actions changes a measurement, or causes a warning @slow', () => {
  expect(effectFailures(50)).toEqual([]);
}, 120_000);

const LOST = '{ lost writes: db.1, at: 2s, for: 1s }';

test.each([
  [`faults: [${LOST}]`, ['faults.0.lost writes']],
  [`faults: [${LOST}, { restart: db.1, at: 1s }]`, ['faults.0.lost writes']],
  [`faults: [${LOST}, { restart: db.2, at: 4s }]`, ['faults.0.lost writes']],
  [`faults: [${LOST}, { restart: db, at: 4s }]`, []],
  [`faults: [${LOST}, { zone outage: a, at: 4s, for: 1s }]`, []],
  ['faults: [{ lost writes: db, at: never }]', []],
  ['faults: [{ clock offset: edge, by: 1h, at: 2s }]', ['faults.0.clock offset']],
  ['faults: [{ clock freeze: edge, at: 2s }]', []],
  ['actions: [{ scale: api, to: 2, at: 2s }]', ['actions.0.to']],
  ['actions: [{ scale: api, to: 3, at: 2s }, { scale: api, to: 2, at: 4s }]', []],
  ['actions: [{ set limit: gate, to: 50/s, at: 2s }]', ['actions.0.to']],
])('`%s` causes warnings at %j', (section, paths) => {
  const source = `question: x
components:
  users: { type: clients, rate: 10/s, reads: 50%, calls: edge }
  edge: { type: cdn, calls: gate }
  gate: { type: rate limiter, rate: 50/s, zones: b, calls: api }
  api: { type: server, instances: 2, zones: [a, b], calls: db }
  db: { type: kv store, replicas: 1, zones: [a, b] }
${section}`;
  expect(parseDesign(source, 'design')).toMatchObject({ problems: [], warnings: paths.map((path) => ({ path })) });
});
