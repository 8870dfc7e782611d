/** A write that reads, and a rejection that is a valid answer. */
import { expect, test } from '@jest/globals';
import { BOTH_WAYS, errorsIn, simulate, statusOf, total } from './yaml.ts';

test('a write request can depend on a read, which stores nothing', () => {
  const text = (faults) => `
components:
  riders: { type: clients, rate: 20/s, reads: 0%, calls: matching }
  matching: { type: server, calls: [{ geo: { as: read } }, trips] }
  geo: { type: kv store }
  trips: { type: sql database }
faults: [${faults}]
checks: { availability: 95% }`;
  expect(['{ crash: geo, at: 2s, for: 3s }', ''].map(text).map(statusOf)).toEqual(BOTH_WAYS);
  expect(simulate(text(''))).toMatchObject({ diagnostics: [], ledger: [{ component: 'trips', lost: 0 }] });
});

const boxOffice = (fields, stock = 50) => `
components:
  buyers: { type: clients, rate: 20/s, reads: 0%, calls: lb }
  lb: { type: load balancer, calls: api }
  api: { type: server, instances: 2, ${fields} }
  seats: { type: warehouse, stock: ${stock} }
  bank: { type: payment service }
checks: { availability: 95%, payments: charged once }`;

const SEATS = '{ seats: { expected rejection: sold out } }';

test('"sold out" is an error unless it is expected, and then ends its request', () => {
  expect(statusOf(boxOffice('calls: [seats, bank]'))).toBe('violated');
  const result = simulate(boxOffice(`calls: [${SEATS}, bank]`));
  expect(result).toMatchObject({
    status: 'held',
    diagnostics: [],
    ledger: [{ acknowledged: 50 }, { acknowledged: 50 }],
  });
  expect(total(result, 'api', 'declined')).toBe(result.operations.length - 50);
});

test('a charge before an expected rejection is half-done work', () => {
  expect(simulate(boxOffice(`calls: [bank, ${SEATS}]`)).diagnostics).toMatchObject([{ code: 'half-done-work' }]);
});

test('a server can reject a share of its writes without an error', () => {
  const text = (name) => boxOffice(`${name} rate: 30%, calls: [seats, bank]`, 'unlimited');
  expect(['error', 'rejection'].map(text).map(statusOf)).toEqual(BOTH_WAYS);
  const { ledger, operations } = simulate(text('rejection'));
  expect(Math.abs(ledger[0].done / operations.length - 0.7)).toBeLessThan(0.12);
  expect(errorsIn(boxOffice('calls: [{ seats: { expected rejection: teapot } }, bank]'))).toHaveLength(1);
});
