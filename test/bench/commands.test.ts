import { expect, test } from '@jest/globals';
import { usageOf } from '../../bench/base/command-usage.ts';
import { isMet } from '../../bench/base/row.ts';
import { commands, costLines } from '../../bench/workloads/commands.ts';

const costs = (...times) => times.map((cpu) => ({ cpu, peak: 100 }));
const losses = (ours, theirs) => costLines('a', ours, theirs).filter((line) => isMet(line) === false);

test('marks a loss of more than a tenth in the median round', () => {
  expect(losses(costs(9, 2.18, 1.09), costs(1, 2, 1))).toEqual([]);
  expect(losses(costs(0.5, 2.22, 1.11), costs(1, 2, 1))).toHaveLength(1);
  expect(losses(costs(9), [])).toEqual([]);
});

test('measures a command of both builds, and rejects one that fails to run @slow', () => {
  const startUp = commands.find(({ name }) => name === 'start-up');
  const lines = startUp.measure({ rounds: 1, size: 1, against: process.cwd() });
  expect(lines.map(({ unit, figure }) => figure.median > 0 && unit)).toEqual(['ms', 'MiB', '×', '×']);
  expect(() => usageOf(['run', '--no-such-flag'])).toThrow(/exited with 2/);
});
