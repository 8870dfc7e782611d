import { expect, test } from '@jest/globals';
import { scenarioOf } from '../../design/index.ts';
import { compareDesigns } from '../../sim/index.ts';
import { designOf } from '../support/run-design.ts';

function medians(first, second, replications) {
  const [a, b] = [first, second].map((latency) => {
    const parts = ['users: { type: clients, rate: 20/s, calls: web }', `web: { type: server, latency: ${latency} }`];
    return { scenario: scenarioOf(designOf({ parts })) };
  });
  return compareDesigns(a, b, { seed: '1', replications, metrics: ['latency.p50'] }).figures[0];
}

test('two pairs of runs are too few for a conclusion, and three are enough', () => {
  expect(medians('200ms', '300ms', 2)).toMatchObject({ secondIs: 'not shown to differ', tooFewRuns: true });
  expect(medians('200ms', '300ms', 3).secondIs).toBe('higher');
});

test('the interval of a percentile contains the true difference, although every run rounds it alike', () => {
  const { mean, halfWidth } = medians('200ms', '300ms', 3).difference;
  expect(Math.abs(mean - 100_000)).toBeLessThan(halfWidth);
  expect(halfWidth).toBeLessThan(5_000);
});
