import { describe, expect, test } from '@jest/globals';
import { designToTypeScript, parseDesign, scenarioOf } from '../../design/index.ts';
import { run, s } from '../../sim/index.ts';
import { counterOf, requestsBetween, successRate, withShortTimers } from '../support/short-timers.ts';

const SITES = ['east: { type: server, region: e, instances: 2 }', 'west: { type: server, region: w }'];
const CHECKED = 'health check: { every: 300ms, timeout: 200ms, failure threshold: 2 }';

const sourceOf = ({ dns, users = '', sites = SITES, faults = '', actions = '', seconds = 9 }) => `question: x
duration: ${seconds}s
network: { between regions: 5ms }
components:
  users: { type: clients, rate: 100/s, calls: { names: { timeout: 200ms } }, ${users} }
  names: { type: dns, calls: [east, west], ${dns} }
${sites.map((line) => `  ${line}`).join('\n')}
faults: [${faults}]
actions: [${actions}]`;

function designOf(parts) {
  const { design, problems } = parseDesign(sourceOf(parts), 'design');
  expect(problems).toEqual([]);
  return design;
}

const runOf = (parts, seed = '1') => run(scenarioOf(withShortTimers(designOf(parts))), { seed });

/** The share of the requests between two times that a component, or one instance, served. */
function shareOf(result, name, from, to) {
  const requests = requestsBetween(result, from, to);
  return requests.filter(({ node }) => node?.startsWith(name)).length / requests.length;
}

const failuresOf = (result) =>
  requestsBetween(result)
    .filter(({ outcome }) => outcome !== 'ok')
    .map(({ invokedAt }) => invokedAt / s(1));

describe('failover', () => {
  const OUTAGE = '{ region outage: e, at: 2s }';

  test.each([
    [OUTAGE, 1, 'policy: failover'],
    [OUTAGE, 4, 'policy: weighted'],
    ['{ isolate: east, at: 2s }', 2, 'policy: failover'],
    [OUTAGE, 2, 'policy: failover, instances: 2, regions: [e, w]'],
  ])('after %s, traffic leaves within detection + TTL of %d s, with %s', (faults, ttl, fields) => {
    const last = Math.max(...failuresOf(runOf({ dns: `${fields}, ttl: ${ttl}s, ${CHECKED}`, faults })));
    const detection = 2 * 0.3 + 0.2;
    const latency = 0.015;
    expect(last).toBeLessThan(2 + detection + latency + ttl);
    expect(last).toBeGreaterThan(2 + 0.3 + ttl / 2);
  });

  test('resolvers that ignore the TTL keep their share of the traffic on the dead region', () => {
    const result = runOf({ dns: `policy: failover, ttl: 1s, ignore ttl: 20%, ${CHECKED}`, faults: OUTAGE });
    expect(successRate(result, 4)).toBeCloseTo(0.8, 1);
  });

  test('fails back after the quiet time, and not earlier when a name server restarts', () => {
    const dns = `policy: failover, ttl: 500ms, ${CHECKED}`;
    const quiet = runOf({ dns: `${dns}, fail back: { after: 2s }`, faults: '{ crash: east, at: 1s, for: 2s }' });
    expect([shareOf(quiet, 'west', 2.5, 5.2), shareOf(quiet, 'east', 6.5)]).toEqual([1, 1]);
    const restarted = runOf({
      dns: `${dns}, instances: 2`,
      faults: `${OUTAGE}, { restart: [names.1, names.checkers], at: 5s }`,
    });
    expect(successRate(restarted, 3.5)).toBe(1);
  });

  test.each([
    ['yes', 1],
    ['no', 0],
  ])('with deep: %s, a failure behind the address leaves a success rate of %d', (deep, rate) => {
    const sites = ['east: { type: cdn, calls: origin }', 'origin: { type: server }', 'west: { type: server }'];
    const dns = `policy: failover, ttl: 500ms, health check: { every: 200ms, deep: ${deep} }`;
    const result = runOf({ dns, sites, users: 'reads: 0%', faults: '{ crash: origin, at: 1s }', seconds: 5 });
    expect(successRate(result, 3)).toBe(rate);
  });
});

describe('an outage of DNS', () => {
  const faults = '{ crash: names, at: 2s }';

  test('loses no request that has a cached answer, and all after the TTL', () => {
    const result = runOf({ dns: 'ttl: 4s', faults });
    expect([successRate(result, 0, 4), successRate(result, 6)]).toEqual([1, 0]);
    expect(requestsBetween(result, 6, 7).map(({ outcome }) => outcome)).not.toContain('info');
  });

  test('is hidden by stale answers', () => {
    expect(successRate(runOf({ dns: 'ttl: 1s, serve stale: 1h', faults }))).toBe(1);
  });
});

describe('routing', () => {
  test('nearest keeps clients in their region, and spreads them over its instances', () => {
    const result = runOf({ dns: 'ttl: 1s', users: 'region: e', seconds: 4 });
    expect(shareOf(result, 'east')).toBe(1);
    expect(shareOf(result, 'east.1')).toBeCloseTo(0.5, 1);
  });

  test('clients are near their region, but outlive its outage and move to another', () => {
    const result = runOf({ dns: `ttl: 1s, ${CHECKED}`, users: 'region: e', faults: '{ region outage: e, at: 3s }' });
    const slowest = (from, to) =>
      Math.max(...requestsBetween(result, from, to).map((one) => one.completedAt - one.invokedAt));
    expect(slowest(1, 2.9)).toBeLessThan(10_000);
    expect([successRate(result, 3, 3.3), shareOf(result, 'west', 4.9)]).toEqual([0, 1]);
  });

  test('weights go to components, however many instances they have', () => {
    const result = runOf({ dns: 'ttl: 1s, policy: weighted, weights: { east: 20%, w: 80% }' });
    expect(shareOf(result, 'east')).toBeCloseTo(0.2, 1);
  });

  test('with multivalue answers, a retry reaches another region without any health check', () => {
    const source = sourceOf({ dns: 'policy: multivalue', faults: '{ crash: west, at: 1s }', seconds: 4 });
    const params = { 'users.names.retries': 1 };
    expect(successRate(run(scenarioOf(parseDesign(source, 'x').design), { seed: '1', params }))).toBe(1);
  });

  test('a drain moves traffic without errors, survives a restart and ends', () => {
    const actions = '{ drain: names, from: e, at: 2s, for: 4s }';
    const result = runOf({ dns: 'policy: failover, ttl: 1s', actions, faults: '{ restart: names, at: 4s }' });
    expect([shareOf(result, 'east', 1, 2), shareOf(result, 'west', 3.1, 6), shareOf(result, 'east', 7.1)]).toEqual([
      1, 1, 1,
    ]);
    expect(successRate(result)).toBe(1);
  });

  test('a traffic shift replaces the policy', () => {
    const actions = '{ shift traffic: names, to: { east: 30%, west: 70% }, at: 1s }, { shift: names, to: w, at: 6s }';
    const result = runOf({ dns: 'policy: failover, ttl: 500ms', actions });
    expect(shareOf(result, 'west', 2, 6)).toBeCloseTo(0.7, 1);
    expect(shareOf(result, 'west', 6.6)).toBe(1);
  });
});

describe('regions that hold data', () => {
  const parts = (failBack) => ({
    dns: `policy: failover, ttl: 500ms, ${CHECKED}, fail back: ${failBack}`,
    users: 'reads: 50%',
    sites: [
      'east: { type: server, region: e, calls: db }',
      'west: { type: server, region: w, calls: db }',
      'db: { type: kv store, replicas: 1, regions: [w, e], read from: nearest, replication lag: 200ms }',
    ],
    faults: '{ crash: east, at: 1s, for: 2s }, { partition: [[db.1], [db.2]], at: 1s, for: 5s }',
    seconds: 10,
  });

  test('fail back only when the lag is within the limit @slow', () => {
    const waiting = runOf(parts('{ max lag: 400ms }'));
    expect([shareOf(waiting, 'west', 2.5, 6), shareOf(waiting, 'east', 8)]).toEqual([1, 1]);
    expect(counterOf(waiting, 'names.checkers.1', 'lagging')).toBeGreaterThan(0);
    expect(shareOf(runOf(parts('{ max lag: 50ms }')), 'east', 2.5)).toBe(0);
    expect(shareOf(runOf(parts('{ after: 0 }')), 'east', 4.5, 6)).toBe(1);
  });

  test('are printed by explain', () => {
    expect(designToTypeScript(designOf(parts('{ max lag: 400ms }')))).toMatch(
      /maxLag: '400ms'[^]*operator: dbOperator/,
    );
  });
});

test.each([
  [{ dns: 'weights: { east: 50%, west: 50% }' }, 'components.names.weights'],
  [{ dns: 'policy: weighted, weights: { east: 50%, north: 50% }' }, 'components.names.weights'],
  [{ dns: 'fail back: { after: 1s }' }, 'components.names.fail back'],
  [{ dns: 'health check: 1s, fail back: { max lag: 1s }' }, 'components.names.fail back.max lag'],
  [{ dns: 'ttl: 10us' }, 'components.names.ttl'],
  [{ dns: 'health check: 1us' }, 'components.names.health check'],
  [{ dns: '', sites: [...SITES, 'api: { type: server, calls: names }'] }, 'components.api.calls.names'],
  [{ dns: '', sites: [SITES[0], 'west: { type: kv store, replicas: 1 }'] }, 'components.names.calls.west'],
  [{ dns: '', sites: [SITES[0], 'west: { type: server, autoscale: { max: 3 } }'] }, 'components.names.calls.west'],
  [{ dns: '', actions: '{ drain: names, from: north, at: 1s }' }, 'actions.0.from'],
  [{ dns: '', actions: '{ shift traffic: names, to: north, at: 1s }' }, 'actions.0.to'],
])('rejects %j', (parts, path) => {
  expect(parseDesign(sourceOf(parts), 'x').problems.map((one) => one.path)).toEqual([path]);
});

test('a custom type may still be named dns', () => {
  const source = 'question: x\nuses: { dns: ./dns.ts }\ncomponents: { names: { type: dns, with: { a: 1 } } }';
  expect(parseDesign(source, 'x').problems).toEqual([]);
});
