import { readFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { bestProfile } from '../../bench/real-bugs/best-profile.ts';
import { contentRows, contentsOf } from '../../bench/real-bugs/contents.ts';
import { readCases, selectCases } from '../../bench/real-bugs/cases.ts';
import { groupTable, profileTable } from '../../bench/real-bugs/table.ts';

test('the lock file has both versions of every case', () => {
  const { packages } = JSON.parse(readFileSync('bench/real-bugs/package-lock.json', 'utf8'));
  for (const bug of readCases())
    for (const version of [bug.affected, bug.fixed])
      expect(packages).toHaveProperty([`node_modules/${bug.package}-${version}`, 'version'], version);
});

test.each([
  [[], 'abcd'],
  [['deep'], 'cd'],
  [['held-out'], 'bd'],
  [['deep', 'tuning'], 'c'],
  [['deep', 'tuning', 'b'], 'bc'],
  [['a', 'd'], 'ad'],
])('the names %j select the cases %s', (names, expected) => {
  const template = readCases()[0]!;
  const all = [
    { ...template, name: 'a', class: 'shallow', half: 'tuning' },
    { ...template, name: 'b', class: 'shallow', half: 'held-out' },
    { ...template, name: 'c', class: 'deep', half: 'tuning' },
    { ...template, name: 'd', class: 'deep', half: 'held-out' },
  ] as const;
  expect(selectCases(all, names).map(({ name }) => name)).toEqual([...expected]);
});

const MISS = 100;
const searches = (...counts: number[]) =>
  counts.map((schedules) => ({
    schedules,
    seconds: schedules / 2,
    found: schedules === MISS ? undefined : 'bug',
    others: [],
  }));

test('a miss counts as the whole budget, and every case counts in each mean', () => {
  const rows = [
    { name: 'a', affected: searches(2, 4, MISS), bases: [searches(4, 4, 4), searches(9, MISS, MISS)], fixed: [] },
    { name: 'b', affected: searches(1, 1, 1), bases: [searches(MISS, MISS, MISS), searches(25, 25, 25)], fixed: [] },
  ];
  const table = groupTable('deep', rows, { most: MISS, bases: ['one', 'two'] });
  expect(table).toMatch(/^a +2\/3 +4 +2\.0 +3\/3 +4 +2\.0 +1\/3 +100 +50\.0$/m);
  expect(table).toMatch(/^This build .* 2 of 2.* 2\.0 .* 1\.0 s/m);
  expect(table).toMatch(/^one .* 1 of 2.* 20\.0 .* 0\.10 × .* 0\.10 ×/m);
  expect(table).toMatch(/^two .* 1 of 2.* 50\.0 .* 0\.04 × .* 0\.04 ×/m);
  expect(table).toMatch(/ best .* 2 of 2.* 10\.0 .* 0\.20 × .* 0\.20 ×/m);
});

test('a search that another finding ends early costs the whole budget', () => {
  const stopped = [{ schedules: 10, seconds: 3, others: ['another failure'] }];
  const rows = [{ name: 'a', affected: [], bases: [stopped], fixed: [] }];
  expect(groupTable('deep', rows, { most: MISS, bases: ['one'] })).toMatch(/^a +0\/1 +100 +30\.0$/m);
});

test('the best profile has the lowest median, and a profile stops once it cannot win', () => {
  const needed = { crashes: [9, 2, 500], clocks: [500, 500, 1], pauses: [4, 50, 5] };
  const budgets = [];
  const best = bestProfile({ profiles: Object.keys(needed), seeds: ['0', '1', '2'], most: MISS }, (search) => {
    budgets.push(search.most);
    const count = needed[search.profile][search.seed];
    return searches(count > search.most ? MISS : count)[0];
  });
  expect(best).toEqual({ profile: 'pauses', schedules: 5 });
  expect(budgets).toEqual([MISS, MISS, MISS, 9, 9, 9, 9, 9]);
  const rows = [{ name: 'a', affected: searches(MISS), bases: [], fixed: [], best }];
  expect(profileTable(rows, { most: MISS, bases: [] })).toMatch(/^a +pauses +5 +> 20\.0$/m);
});

test('the contents of searches add up for each build', () => {
  const mixes = { pause: { runs: 1 }, 'crash+pause': { runs: 2 }, 'crash+loss': { runs: 3 } };
  const one = contentsOf({ schedules: 6, mixes, faults: {} });
  const rows = contentRows([[...one, ...one], one]);
  expect(rows).toContainEqual([expect.stringContaining('several'), '10', '5']);
  expect(rows).toContainEqual([expect.stringContaining('pause'), '2', '1']);
});
