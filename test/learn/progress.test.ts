import { expect, jest, test } from '@jest/globals';
import { withProgress } from '../../cli/learn/progress.ts';

test('without a terminal, progress is a line after each quiet period', () => {
  const clock = jest.spyOn(performance, 'now').mockReturnValue(0);
  const lines = [];
  const { live } = withProgress({ out: () => {}, err: (text) => lines.push(text), colour: false });
  for (const [now, text] of [
    [10, 'early'],
    [20_000, 'due'],
    [20_010, 'too soon'],
    [40_000, ''],
  ]) {
    clock.mockReturnValue(now);
    live(text);
  }
  clock.mockRestore();
  expect(lines).toEqual(['due']);
});
