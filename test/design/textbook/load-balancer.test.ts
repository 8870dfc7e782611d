/** The textbook's results for load balancers. */
import { expect, test } from '@jest/globals';
import { BOTH_WAYS, errorsIn, simulate, statusOf, total } from './yaml.ts';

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
    expect(result(routes)).toMatchObject({ status: 'held', warnings: [], ledger: [{ done: orders }] });
});

test('a weight or a route must name a backend', () => {
  expect(errorsIn(balanced('weights: { big: 1 }'))).toEqual(['components.lb.weights']);
  expect(errorsIn(balanced('routes: { find: other }'))).toEqual(['components.lb.routes']);
});
