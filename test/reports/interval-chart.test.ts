import { expect, test } from '@jest/globals';
import { intervalChart } from '../../reports/experiment/interval-chart.ts';

const line = (name, xs, mean = 1) => ({ name, points: xs.map((x) => ({ x, mean, halfWidth: 0 })) });
const drawn = (lines) => intervalChart('goodput by accounts', lines, String, String).text;
/** Returns the x positions of the axis labels. */
const ticks = (text) => [...text.matchAll(/x="([\d.]+)" y="234"/g)].map(([, x]) => Number(x));

test('each line has a label at its end, and the labels do not overlap', () => {
  const text = drawn([line('locks', [1, 2]), line('snapshots', [1, 2]), line('<b>', [1, 2])]);
  const places = [...text.matchAll(/y="([\d.]+)">(?:locks|snapshots|&lt;b&gt;)</g)].map(([, y]) => Number(y));
  expect(places).toHaveLength(3);
  const [lowest, middle, highest] = places.sort((a, b) => b - a);
  expect(lowest - middle).toBeGreaterThanOrEqual(13);
  expect(middle - highest).toBeGreaterThanOrEqual(13);
});

test('both geometric and arithmetic series are spaced evenly', () => {
  for (const xs of [
    [1, 10, 100],
    [10, 20, 30],
    [0, 50, 100],
  ]) {
    const [first, second, third] = ticks(drawn([line('one', xs)]));
    expect(second - first).toBeCloseTo(third - second, 0);
  }
});
