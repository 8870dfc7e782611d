import { readFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { readCases } from '../../bench/real-bugs/cases.ts';
import { halfTable } from '../../bench/real-bugs/table.ts';

test('the lock file has both versions of every case', () => {
  const { packages } = JSON.parse(readFileSync('bench/real-bugs/package-lock.json', 'utf8'));
  for (const bug of readCases())
    for (const version of [bug.affected, bug.fixed])
      expect(packages).toHaveProperty([`node_modules/${bug.package}-${version}`, 'version'], version);
});

const MISS = 200;
const searches = (...counts: number[]) =>
  counts.map((schedules) => ({ schedules, seconds: 2, found: schedules === MISS ? undefined : 'bug', others: [] }));

test('misses count in the median, and the mean covers only the cases that both builds find', () => {
  const table = halfTable('tuning', [
    { name: 'a', affected: searches(2, 10, MISS), base: searches(10, 10, 10), fixed: [] },
    { name: 'b', affected: searches(5, 5, 5), base: searches(20, 20, 20), fixed: [] },
    { name: 'c', affected: searches(1, 1, 1), base: searches(90, MISS, MISS), fixed: [] },
  ]);
  expect(table).toMatch(/^a +2\/3 +10 /m);
  expect(table).toMatch(/^c .* 1\/3 +missed$/m);
  expect(table).toMatch(/ 2 .* 0\.50 × .* 1\.00 ×/);
});
