import { expect, test } from '@jest/globals';
import seedrandom from 'seedrandom';
import { backlogGrowth } from '../../sim/check/steady-state/backlog-growth.ts';

const sampled = (sizeAt) => Array.from({ length: 32 }, (_, i) => ({ at: i * 1e6, size: sizeAt(i) }));

test.each([
  ['a line', (t) => 3 * t, 3],
  ['a late overload', (t) => Math.max(0, 10 * (t - 24)), 10],
  ['a rising sawtooth', (t) => 4 * t + (t % 2) * 20, 4],
])('%s grows', (_name, sizeAt, rate) => {
  expect(backlogGrowth(sampled(sizeAt)) / rate).toBeGreaterThan(0.4);
  expect(backlogGrowth(sampled(sizeAt)) / rate).toBeLessThan(1.3);
});

test.each([
  ['warm-up', (t) => Math.min(100, 20 * t)],
  ['a step', (t) => (t < 20 ? 0 : 100)],
  ['a backlog that drains', (t) => (t < 26 ? 10 * t : 260 - 30 * (t - 26))],
  ['a level sawtooth', (t) => (t % 4) * 20],
])('%s does not', (_name, sizeAt) => {
  expect(backlogGrowth(sampled(sizeAt))).toBeUndefined();
});

/** The length of an M/M/1 queue with 20 arrivals per second, once a second. */
function queueAt(utilisation, seed) {
  const random = seedrandom(String(seed));
  let size = 0;
  return sampled(() => {
    for (let i = 0; i < 20 + 20 / utilisation; i++)
      size = Math.max(0, size + (random() < utilisation / (1 + utilisation) ? 1 : -1));
    return size;
  });
}

test.each([
  [0.8, 0, 0.02],
  [1.4, 0.95, 1],
])('a queue at utilisation %d grows in a share of runs from %d to %d', (utilisation, least, most) => {
  const share =
    Array.from({ length: 300 }, (_, seed) => backlogGrowth(queueAt(utilisation, seed))).filter(Boolean).length / 300;
  expect(share).toBeGreaterThanOrEqual(least);
  expect(share).toBeLessThanOrEqual(most);
});
