import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { TableHistory } from '../../../design/ledger/table-history.ts';

const step = fc.tuple(fc.constantFrom('write', 'write', 'undo', 'read'), fc.constantFrom('a', 'b'));

test('a write is missing exactly if a later snapshot has an older value or none', async () => {
  const property = fc.property(fc.array(step, { maxLength: 20, size: 'max' }), (steps) => {
    const table = new TableHistory();
    const versions = { a: [], b: [] };
    const writes = [];
    const missing = new Set();
    for (const [at, [action, key]] of [...steps, ['read']].entries()) {
      if (action === 'undo') versions[key].pop();
      else if (action === 'write') {
        versions[key].push(at);
        writes.push({ key, value: at, sentAt: at, repliedAt: at, acknowledgedAt: at });
      } else {
        const rows = Object.entries(versions).flatMap(([name, all]) => all.slice(-1).map((value) => [name, value]));
        table.record(at, rows);
        for (const write of writes) if ((versions[write.key].at(-1) ?? -1) < write.value) missing.add(write);
      }
    }
    expect(new Set(table.missing(writes).keys())).toEqual(missing);
  });
  await fc.assert(property, { numRuns: 300 });
});

const WRITE = { key: 'a', value: 1, sentAt: 1, repliedAt: 2, acknowledgedAt: 3 };

test.each([
  ['a', 5, 5, undefined],
  ['a', 3, 4, 5],
  ['a', 6, 7, 5],
  ['b', 5, 5, 5],
])('with a copy of %s in transit from %i to %i, a write of a is missing at %p', (key, from, until, at) => {
  const table = new TableHistory();
  table.record(5, []);
  table.record(9, [['a', 1]]);
  table.inTransit(key, from, until);
  expect(table.missing([WRITE]).get(WRITE)).toBe(at);
});

test.each([true, false])('an unknown value shows a loss only if the writes are the latest: %p', (areLatest) => {
  const table = new TableHistory();
  expect(table.missing([WRITE], areLatest).size).toBe(0);
  table.record(5, [['a', 'unknown']]);
  expect(table.missing([WRITE], areLatest).has(WRITE)).toBe(areLatest);
});
