import { readFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { run } from '../../sim/index.ts';
import { parseDesign, scenarioOf } from '../../design/index.ts';

const SOURCE = readFileSync('examples/designs/bad-release.yaml', 'utf8');

function runSource(source, params = {}) {
  const { design, problems } = parseDesign(source, 'design');
  expect(problems).toEqual([]);
  return run(scenarioOf(design), { seed: '1', params });
}

test('a bad version reaches customers in a rolling release, but not in a canary release @slow', () => {
  const [rolling, canary] = ['rolling', 'canary'].map((strategy) => runSource(SOURCE, { 'next.strategy': strategy }));
  expect([rolling.status, canary.status]).toEqual(['violated', 'held']);
});

test('an alert rolls back a version that was released to all instances @slow', () => {
  const source = SOURCE.replace('strategy: rolling | canary', 'strategy: all at once\n    rollback on: pager').replace(
    'components:',
    'components:\n  pager: { type: monitor, probe interval: 200ms, calls: front }',
  );
  const errors = ({ operations }, from) =>
    operations.filter(({ invokedAt, outcome }) => invokedAt > from * 1e6 && outcome !== 'ok').length;
  const rolledBack = runSource(source);
  expect(errors(rolledBack, 6)).toBeGreaterThan(0);
  expect(errors(rolledBack, 15)).toBe(0);
  expect(errors(runSource(source.replace('rollback on: pager', '')), 15)).toBeGreaterThan(100);
});

test.each([
  [
    'a release of a store',
    'a: { type: kv store }\n  b: { type: release, target: a, at: 1s }',
    'components.b.target: expected a component of type server',
  ],
  [
    'a second release',
    'a: { type: server }\n  b: { type: release, target: a, at: 1s }\n  c: { type: release, target: a, at: 2s }',
    'components.c.target: "a" is the target of the release "b" already',
  ],
  [
    'in-memory sessions on a released server',
    'a: { type: server, sessions: in memory }\n  b: { type: release, target: a, at: 1s }',
    'components.a.sessions: "a" is the target of the release "b", which does not support `sessions`',
  ],
  [
    'a call to a release',
    'a: { type: server, calls: b }\n  b: { type: release, target: a, at: 1s }',
    'components.a.calls.b: "b" has type release and cannot be called',
  ],
])('%s is reported', (_what, parts, message) => {
  const source = `question: x\ncomponents:\n  app: { type: clients, rate: 5/s, calls: a }\n  ${parts}\n`;
  const problems = parseDesign(source, 'x').problems.map((problem) => `${problem.path}: ${problem.message}`);
  expect(problems.join('\n')).toContain(message);
});

test('a load balancer hides a version with a low error rate, unless it has no retries', () => {
  const seldom = SOURCE.replace('error rate: 90%', 'error rate: 20%').replace('duration: 30s', 'duration: 16s');
  const statusOf = (source) => runSource(source).status;
  expect([seldom, seldom.replace('retry on: read errors', 'retries: 0')].map(statusOf)).toEqual(['held', 'violated']);
});

test('a canary with little traffic waits for enough requests, and a good version is rolled out', () => {
  const source = `question: x
duration: 40s
components:
  buyers: { type: clients, rate: 30/s, calls: front }
  front: { type: load balancer, health check: every 500ms, calls: shop }
  shop: { type: server, instances: 4, service time: 1ms }
  next: { type: release, target: shop, at: 5s, strategy: canary, service time: 20ms }
`;
  const late = runSource(source).operations.filter(({ invokedAt }) => invokedAt > 35e6);
  expect(Math.min(...late.map(({ invokedAt, completedAt }) => completedAt - invokedAt))).toBeGreaterThan(20_000);
});
