import { expect, test } from '@jest/globals';
import { run, type RunResult } from '../../sim/index.ts';
import { problemPlaces, scenarioIn } from './small-designs.ts';

const source = ({ scaling = 'max: 5', fields = 'queue: jobs', more = '' }) => `question: x
duration: 30s
components:
  users: { type: clients, rate: [0/s, 40/s from 5s, 0/s from 15s], calls: jobs }
  jobs: { type: queue }
  db: { type: postgres }
  crew: { type: workers, latency: 100ms, autoscale: { every: 1s, stabilisation window: 3s, ${scaling} }, ${fields} }
checks: { queue delay: p99 < 3s, messages: never lost }
${more}`;
const runWith = (design: Parameters<typeof source>[0], options = {}) =>
  run(scenarioIn(source(design)), { seed: '1', ...options });
const instances = ({ metrics }: RunResult, at: 'max' | 'value') =>
  metrics.gauges.filter((one) => one.name === 'running' && one[at] === 1).length;

test.each([
  [{}, 'held', 5, 1],
  [{ fields: 'queue: jobs, inbox: yes, calls: db' }, 'held', 5, 1],
  [{ scaling: 'min: 0, max: 5' }, 'held', 5, 0],
  [{ scaling: 'min: 2, max: 2' }, 'violated', 2, 2],
  [{ scaling: 'max: 5, queue depth: 1000' }, 'violated', 1, 1],
  [{ fields: 'queue: jobs, startup time: 5s' }, 'violated', 5, 1],
  [{ more: 'actions: [{ scale: crew, to: 10, at: 2s }]' }, 'held', 10, 10],
  [{ more: 'faults: [{ crash: crew.controller, at: 2s }]' }, 'violated', 1, 1],
  [{ more: 'faults: [{ restart: crew.controller, at: 9s }]' }, 'held', 5, 1],
])('with %j, the checks are %s, and workers scale out to %d and in to %d', (design, status, peak, last) => {
  const result = runWith(design);
  expect([result.status, instances(result, 'max'), instances(result, 'value')]).toEqual([status, peak, last]);
});

test.each([
  ['yes', 'held'],
  ['no', 'violated'],
])('with `replace down instances: %s`, the checks are %s after a crash', (replaces, status) => {
  const result = runWith({
    scaling: `max: 3, queue depth: 1000, replace down instances: ${replaces}`,
    fields: 'queue: jobs, concurrency: 8',
    more: 'faults: [{ crash: crew.1, at: 2s }]',
  });
  expect(result.status).toBe(status);
});

test('a recorded run has the same digest', () => {
  const design = { scaling: 'min: 0, max: 3', fields: 'queue: jobs, startup time: 1s' };
  const params = { duration: '9s' };
  expect(runWith(design, { params, record: true }).digest).toBe(runWith(design, { params }).digest);
});

test.each([{ fields: '' }, { scaling: 'min: 2' }, { scaling: 'min: 3, max: 2' }, { scaling: 'max: 2, cpu: 50%' }])(
  '%j is rejected',
  (design) => {
    expect(problemPlaces(source(design))).toEqual([expect.stringContaining('crew.autoscale')]);
  },
);
