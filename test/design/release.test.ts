import { readFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { run } from '../../sim/index.ts';
import { parseDesign, scenarioOf } from '../../design/index.ts';

const SOURCE = readFileSync('examples/designs/bad-release.yaml', 'utf8');

function played(source, params = {}) {
  const { design, problems } = parseDesign(source, 'design');
  expect(problems).toEqual([]);
  return run(scenarioOf(design), { seed: '1', params });
}

test('a bad version reaches customers when every copy gets it in turn, and not when one is tried first', () => {
  const [rolling, canary] = ['rolling', 'canary'].map((strategy) => played(SOURCE, { 'next.strategy': strategy }));
  expect([rolling.status, canary.status]).toEqual(['violated', 'held']);
});

test('an alert takes back the version that a release has given to all', () => {
  const source = SOURCE.replace('strategy: rolling | canary', 'strategy: all at once\n    heeds: pager').replace(
    'parts:',
    'parts:\n  pager: { is: monitor, probes: every 200ms, calls: front }',
  );
  const errors = ({ operations }, from) =>
    operations.filter(({ invokedAt, outcome }) => invokedAt > from * 1e6 && outcome !== 'ok').length;
  const heeded = played(source);
  expect(errors(heeded, 6)).toBeGreaterThan(0);
  expect(errors(heeded, 15)).toBe(0);
  expect(errors(played(source.replace('heeds: pager', '')), 15)).toBeGreaterThan(100);
});

test.each([
  [
    'a release of a store',
    'a: { is: store }\n  b: { is: release, of: a, at: 1s }',
    'parts.b.of: a is no server but store',
  ],
  [
    'a second release',
    'a: { is: server }\n  b: { is: release, of: a, at: 1s }\n  c: { is: release, of: a, at: 2s }',
    'parts.c.of: a gets its other version from b already',
  ],
  [
    'sessions that would go with the old version',
    'a: { is: server, sessions: in memory }\n  b: { is: release, of: a, at: 1s }',
    'parts.a.sessions: a gets another version from b, and such a server has no sessions',
  ],
  [
    'a call to a release',
    'a: { is: server, calls: b }\n  b: { is: release, of: a, at: 1s }',
    'parts.a.calls.b: a release gives a server another version, and nobody calls it',
  ],
])('%s is told', (_what, parts, message) => {
  const source = `question: x\nparts:\n  app: { is: clients, rate: 5/s, calls: a }\n  ${parts}\n`;
  const told = parseDesign(source, 'x').problems.map((problem) => `${problem.path}: ${problem.message}`);
  expect(told.join('\n')).toContain(message);
});

test('a balancer hides a version that fails now and then, unless it has no retries', () => {
  const seldom = SOURCE.replace('errors: 90%', 'errors: 20%').replace('run: 30s', 'run: 12s');
  const statusOf = (source) => played(source).status;
  expect([seldom, seldom.replace('is: balancer,', 'is: balancer, retries: 0,')].map(statusOf)).toEqual([
    'held',
    'violated',
  ]);
});

test('a canary with little traffic waits for its requests, and a good version goes out', () => {
  const source = `question: x
run: 40s
parts:
  buyers: { is: clients, rate: 30/s, calls: front }
  front: { is: balancer, probes: every 500ms, calls: shop }
  shop: { is: server, copies: 4, work: 1ms }
  next: { is: release, of: shop, at: 5s, strategy: canary, work: 20ms }
`;
  const late = played(source).operations.filter(({ invokedAt }) => invokedAt > 35e6);
  expect(Math.min(...late.map(({ invokedAt, completedAt }) => completedAt - invokedAt))).toBeGreaterThan(20_000);
});
