import { expect, test } from '@jest/globals';
import { smoothedAt, windowAt } from '../../reports/map/smoothing.ts';

test.each([0, 250, 400, 999])('the window that the map states at %i has exactly the bins that it averages', (at) => {
  const bins = { width: 100, count: 10 };
  const all = Array.from({ length: bins.count }, (_, i) => i);
  const only = (bin: number) => all.map((i) => Number(i === bin));
  const used = all.filter((bin) => smoothedAt(bins, only(bin), at) > 0);
  expect(windowAt(bins, at)).toEqual([used[0]! * 100, (used.at(-1)! + 1) * 100]);
});
