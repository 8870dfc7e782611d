/** The textbook's results for load balancers. */
import { expect, test } from '@jest/globals';
import { BOTH_WAYS, errorsIn, simulate, statusOf, total } from './yaml.ts';
import { noticedIn } from '../../support/run-design.ts';

const balanced = (
  fields,
  { small = 'service time: 1ms', big = 'service time: 1ms', users = 'keys: 1000', checks = 'availability: 50%' } = {},
) => `
components:
  users: { type: clients, rate: 200/s, ${users}, calls: lb }
  lb: { type: load balancer, ${fields}, calls: [big, small] }
  big: { type: server, ${big} }
  small: { type: server, ${small} }
checks: { ${checks} }`;

function shareOfSmall(fields, options?) {
  const result = simulate(balanced(fields, options));
  return total(result, 'small', 'served') / result.operations.length;
}

test('weights divide the requests among the callees, whatever their instances', () => {
  expect(shareOfSmall('weights: { big: 3, small: 1 }')).toBeCloseTo(0.25, 2);
  expect(shareOfSmall('weights: { big: 95%, small: 5% }', { small: 'instances: 3' })).toBeCloseTo(0.05, 2);
  expect(shareOfSmall('policy: round robin')).toBeCloseTo(0.5, 2);
});

test('two random choices queue less than one', () => {
  const busy = 'instances: 5, service time: exponential 40ms';
  const text = (policy) => balanced(`policy: ${policy}`, { big: busy, small: busy, checks: 'p90: 250ms' });
  expect(['random', 'power of two choices'].map(text).map(statusOf)).toEqual(BOTH_WAYS);
});

test('the least response time avoids a slow backend, even if it is idle', () => {
  const options = { small: 'latency: 10ms' };
  expect(shareOfSmall('policy: least response time', options)).toBeLessThan(0.05);
  expect(shareOfSmall('policy: least connections', options)).toBeGreaterThan(0.15);
});

test('hashing keeps a key or a client on one backend', () => {
  expect([0, 1]).toContain(shareOfSmall('policy: hash by key', { users: 'keys: 1' }));
  expect([0, 1]).toContain(shareOfSmall('policy: hash by client'));
  expect(Math.abs(shareOfSmall('policy: hash by key') - 0.5)).toBeLessThan(0.2);
});

test('routes take every order to its store', () => {
  const result = (routes) =>
    simulate(`
components:
  users: { type: clients, rate: 20/s, endpoints: { order: 50%, find: 50% }, reads: 0%, calls: gateway }
  gateway: { type: api gateway, routes: ${routes}, calls: [orders, search] }
  orders: { type: server, endpoints: { order: { calls: db } } }
  search: { type: server, endpoints: { find: {} } }
  db: { type: sql database }
checks: { writes: never lost, availability: 90% }`);
  const orders = result('none').operations.filter(({ endpoint }) => endpoint === 'order').length;
  expect(result('none').ledger[0].done).toBeLessThan(orders);
  for (const routes of ['{ order: orders, find: search }', '{ order: orders }'])
    expect(result(routes)).toMatchObject({ status: 'held', diagnostics: [], ledger: [{ done: orders }] });
});

test('a weight or a route must name a backend', () => {
  expect(errorsIn(balanced('weights: { big: 1 }'))).toEqual(['components.lb.weights']);
  expect(errorsIn(balanced('routes: { find: other }'))).toEqual(['components.lb.routes']);
});

test.each(['least connections', 'power of two choices'])(
  'with %s, idle backends get their weights, and only shares cause a warning',
  (policy) => {
    const idle = { big: 'instances: 3, service time: 10us', small: 'service time: 10us' };
    expect(Math.abs(shareOfSmall(`policy: ${policy}, weights: { big: 9, small: 1 }`, idle) - 0.1)).toBeLessThan(0.03);
    const warningsOf = (weights) =>
      noticedIn(simulate(balanced(`policy: ${policy}, weights: ${weights}`, { users: 'until: 2s' }))).length;
    expect(['{ big: 90%, small: 10% }', '{ big: 9, small: 1 }'].map(warningsOf)).toEqual([1, 0]);
  },
);

test('a callee with weight 0 gets no requests, and cannot be the only one on a route', () => {
  expect(shareOfSmall('weights: { big: 100%, small: 0% }', { big: 'error rate: 10%' })).toBe(0);
  for (const fields of ['weights: { big: 0, small: 0 }', 'weights: { big: 1, small: 0 }, routes: { a: small }'])
    expect(errorsIn(balanced(fields))).toEqual(['components.lb.weights']);
});

test('`ip hash` spreads users behind another hop, and keeps each on one backend', () => {
  const outcomeOf = (users, policy = 'ip hash') => {
    const result = simulate(`
components:
  users: { type: clients, ${users}, calls: edge }
  edge: { type: server, calls: lb }
  lb: { type: load balancer, policy: ${policy}, calls: api }
  api: { type: server, instances: 3 }
checks: { availability: 50% }`);
    return [[1, 2, 3].filter((n) => total(result, `api.${n}`, 'served') > 0).length, noticedIn(result).length];
  };
  expect(outcomeOf('users: 30, keys: 1')).toEqual([3, 0]);
  expect(outcomeOf('users: 1, think time: 50ms')).toEqual([1, 0]);
  expect(outcomeOf('rate: 30/s')).toEqual([3, 0]);
  expect(outcomeOf('users: 30', 'hash by client')).toEqual([1, 1]);
});

const rotating = (front, api = 'instances: 20', more = '') => `
duration: 12s
components:
  users: { type: clients, rate: [0/s, 60/s from 2s], zone: a, calls: front }
  front: { instances: 16, zone: a, ${front} }
  api: { type: server, zone: a, service time: 100ms, ${api} }
${more}
checks: { p90: 300ms }`;

test.each([
  'type: load balancer, calls: api',
  'type: load balancer, slow start: 1s, calls: api',
  'type: rate limiter, rate: 1000/s, calls: api',
  'type: server, calls: api',
  'type: server, calls: { api: { prefer: same zone } }',
])('the instances of `%s` do not rotate in step', (front) => {
  expect(statusOf(rotating(front))).toBe('held');
});

test('load balancers are not in step after their callee has grown', () => {
  const text = rotating('type: load balancer, calls: api', 'instances: 2', 'actions: [{ scale: api, to: 20, at: 4s }]');
  const { operations } = simulate(text.replace('[0/s, 60/s from 2s]', '[10/s, 60/s from 7s]'));
  expect(operations.filter((one) => one.completedAt - one.invokedAt > 300_000).length).toBeLessThan(
    operations.length / 10,
  );
});
