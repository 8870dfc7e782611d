import { expect, test } from '@jest/globals';
import { criteriaOf } from '../../../models/log/message-filter.ts';

const order = { key: 'k1', body: { country: 'de', total: 120, gift: null } };

test.each([
  ['one of several values', { country: ['fr', 'de'] }, true],
  ['every field', { country: ['de'], total: [99] }, false],
  ['a beginning', { key: [{ prefix: 'k' }] }, true],
  ['a range without its end', { total: [{ from: 100, below: 120 }] }, false],
  ['a range with its beginning', { total: [{ from: 120 }] }, true],
  ['anything else', { country: [{ not: ['fr'] }] }, true],
  ['anything else, of a field that is not there', { colour: [{ not: ['red'] }] }, false],
  ['a field that is not there', { colour: [{ exists: false }] }, true],
  ['nothing, said so', { gift: [null] }, true],
  ['a name that every object has', { toString: [{ exists: true }] }, false],
] as const)('a filter tests for %s', (_what, criteria, fits) => {
  expect(criteriaOf(criteria, 'x')(order)).toBe(fits);
});

test("a malformed filter is rejected with the field's name", () => {
  expect(() => criteriaOf({ country: 'de' } as never, 'x.criteria')).toThrow(/x\.criteria\.country.*a list/);
  expect(() => criteriaOf({ total: [{ above: 3 }] } as never, 'x.criteria')).toThrow(/total.*prefix, from, below/);
});

test.each([
  ['not', { not: 'de' }],
  ['prefix', { prefix: 5 }],
  ['from', { from: '100' }],
  ['exists', { exists: 'yes' }],
  ['below', { from: 5, below: 3 }],
])('a criterion with an invalid %s is rejected', (field, criterion) => {
  expect(() => criteriaOf({ country: [criterion] } as never, 'x.criteria')).toThrow(`x.criteria.country.${field}`);
});
