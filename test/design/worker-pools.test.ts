/** Workers that share a queue are one pool. */
import { expect, test } from '@jest/globals';
import { summariseRun } from '../../reports/index.ts';
import { runDesign } from '../support/run-design.ts';

const pool = (instances, rate, time, duration) => `question: q
duration: ${duration}
components:
  uploads: { type: clients, rate: ${rate}, calls: jobs }
  jobs: { type: queue, visibility timeout: 1h }
  encoders: { type: workers, queue: jobs, instances: ${instances}, service time: ${time} }
checks: { messages: never lost }`;

/** Erlang's C formula: the probability that a job waits, with this many servers and this load in erlangs. */
function erlangC(servers, load) {
  let blocking = 1;
  for (let n = 1; n <= servers; n++) blocking = (load * blocking) / (n + load * blocking);
  return blocking / (1 - (load / servers) * (1 - blocking));
}

test('long jobs wait as in M/M/c @slow @long', () => {
  const waits = ['1', '2', '3', '4'].map((seed) => {
    const { metrics } = runDesign(pool(4, '15/min', 'exponential 10s', '8h'), { seed });
    return metrics.histograms.find(({ scope, name }) => scope === 'jobs' && name === 'queue.delay').summary.mean / 1e6;
  });
  const expected = (erlangC(4, 2.5) * 10) / (4 - 2.5);
  expect(Math.abs(waits.reduce((a, b) => a + b) / waits.length / expected - 1)).toBeLessThan(0.15);
});

test('a busy worker does not saturate its pool', () => {
  const bottleneckAt = (instances) =>
    summariseRun(runDesign(pool(instances, '8/min', 'between 30s and 90s', '5m'), { traffic: true })).bottleneck;
  expect(bottleneckAt(20)?.saturated).not.toBe(true);
  expect(bottleneckAt(4)).toMatchObject({ component: 'encoders', saturated: true });
});

test('an overload is stated as two rates, without advice to run longer', () => {
  const [{ status, message }] = runDesign(pool(1, '6/s', '500ms', '60s')).verdicts;
  const [arrivals, served] = [...message.matchAll(/([\d.]+)\/s/g)].map(([, rate]) => Math.round(Number(rate)));
  expect([status, arrivals, served]).toEqual(['undecided', 6, 2]);
  expect(message).not.toMatch(/run for/);
});
