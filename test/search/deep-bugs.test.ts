import { describe, expect, test } from '@jest/globals';
import { firstFinding } from '../../bench/deep-bugs/first-finding.ts';
import { ALL_BUGS, DEEP_BUGS, HELD_OUT_BUGS } from '../../bench/deep-bugs/index.ts';
import { readOptions } from '../../bench/deep-bugs/options.ts';
import { resultTable } from '../../bench/deep-bugs/table.ts';
import { ConfigError, parseSchedule, run } from '../../sim/index.ts';

const statuses = (bug, options) => run(bug, { seed: bug.seed, ...options }).verdicts.map(({ status }) => status);

describe.each(DEEP_BUGS.map((bug) => [bug.name, bug]))('%s', (_name, bug) => {
  test('is triggered by its schedule', () => {
    // A recorded run also rejects messages that share objects with a state.
    expect(statuses(bug, { record: true })).toEqual(['violated']);
  });

  test('holds without faults', () => {
    for (const seed of [bug.seed, 'a', 'b']) expect(statuses(bug, { seed, faults: [] })).toEqual(['held']);
  });

  test('holds under its schedule when fixed', () => {
    expect(statuses(bug, { params: { fixed: true } })).toEqual(['held']);
  });
});

test.each(['skewed-lease', 'skewed-takeover'])('%s needs both the clock skew and the other fault', (name) => {
  const bug = DEEP_BUGS.find((one) => one.name === name);
  expect(bug.faults().map((fault) => statuses(bug, { faults: [fault] }))).toEqual([['held'], ['held']]);
});

describe('the benchmark', () => {
  test('returns the first finding within the limit, which replays and which the fix removes', () => {
    const bug = DEEP_BUGS.find(({ name }) => name === 'orphan-lock');
    expect(HELD_OUT_BUGS).not.toContain(bug);
    const options = { seed: 'bugs/9', strategy: 'random', fixed: false, most: 100 };
    const { index, seed, schedule } = firstFinding(bug, options);
    expect(statuses(bug, { seed, faults: parseSchedule(schedule) })).toEqual(['violated']);
    expect(firstFinding(bug, { ...options, most: index })).toBeUndefined();
    expect(firstFinding(bug, { ...options, most: index + 1, fixed: true })).toBeUndefined();
  });

  test('counts a miss as twice the limit in medians and geometric means', () => {
    const results = [
      {
        bug: 'x',
        schedules: [
          [undefined, 7, undefined],
          [10, 30, 20],
        ],
      },
      {
        bug: 'y',
        schedules: [
          [80, 1, undefined],
          [5, 5, 9],
        ],
      },
    ];
    const rows = resultTable(results, ['random', 'alternate'], 1000).split('\n').slice(2, 6);
    expect(rows.map((row) => row.slice(2, -2).split(' | ').slice(1))).toEqual([
      ['2,000 (1/3)', '20 (3/3)'],
      ['80 (2/3)', '5 (3/3)'],
      ['400', '10'],
      ['1.0', '40.0'],
    ]);
  });

  test('selects all bugs unless some are named', () => {
    expect(readOptions([])).toMatchObject({ bugs: ALL_BUGS, strategies: ['random', 'alternate'], most: 1500 });
    expect(readOptions(['--strategy', 'reactive', '--seeds', '2', '--fixed', 'figure-8'])).toMatchObject({
      bugs: [{ name: 'figure-8' }],
      strategies: ['reactive'],
      seeds: ['bugs/1', 'bugs/2'],
      fixed: true,
    });
  });

  test.each(['figure8', '--strategy=random,', '--seeds=0', '--most=1.5', '--jobs=2'])('rejects %s', (argument) => {
    expect(() => readOptions([argument])).toThrow(ConfigError);
  });
});
