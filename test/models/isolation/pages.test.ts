import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { isolationState, postgres, TransactionTable } from '../../../models/index.ts';

const table = new TransactionTable(postgres());

function read(rows, page) {
  const state = isolationState(rows);
  const { outcome } = table.execute(state, table.begin(state), { op: 'read', where: { startsWith: 'a' }, page });
  return outcome.rows.map(([key]) => key);
}

test('keyset pagination returns the whole list in key order', async () => {
  const keys = fc.uniqueArray(fc.string({ maxLength: 3 }).map((end) => `a${end}`));
  await fc.assert(
    fc.property(keys, fc.integer({ min: 1, max: 5 }), (list, most) => {
      const rows = list.map((key) => [key, 1]);
      const seen = [];
      let isLast = false;
      while (!isLast) {
        const page = read(rows, seen.length === 0 ? { most } : { most, after: seen.at(-1) });
        seen.push(...page);
        isLast = page.length < most;
      }
      expect(seen).toEqual(list.toSorted((a, b) => (a < b ? -1 : 1)));
      expect(read(rows, { most, skip: 2 })).toEqual(seen.slice(2, 2 + most));
    }),
    { seed: 5 },
  );
});

test('a page without a predicate, and a page of size 0, are rejected', () => {
  const state = isolationState([]);
  const asked = (statement) => () => table.execute(state, table.begin(state), { op: 'read', ...statement });
  expect(asked({ key: 'a', page: { most: 1 } })).toThrow('unless the statement has a predicate `where`');
  expect(asked({ where: { startsWith: 'a' }, page: { most: 0 } })).toThrow('statement read.page.most: got 0');
});
