import { describe, expect, test } from '@jest/globals';
import { distribution } from '../../../design/core/value-types.ts';
import { ascending, quantile } from '../../../learn/base/statistics.ts';
import { estimateCapacity } from '../../../learn/fit/index.ts';
import { relativeWait } from '../../../learn/fit/replay.ts';
import { compile, RandomStream } from '../../../sim/index.ts';
import { constant, exponential, lognormal, simulate, simulateEventLoop, uniform } from './queue.ts';
import { oneIn } from '../../support/one-in.ts';

const WORK = 10_000;
const SHAPES = [exponential(WORK), constant(WORK), uniform(WORK / 2, 1.5 * WORK), lognormal(WORK, 1)];
const twoModes = (random) => (random.chance(0.8) ? uniform(4000, 6000) : uniform(20_000, 40_000))(random);

const estimate = (jobs, options = {}) =>
  estimateCapacity(jobs, { resolution: 1, sampling: 1, isConsumer: false, ...options });
const exactly = (value) => ({ value, low: value, high: value });
const includes = ({ low, high }, value) => low <= value && value <= high;

/** A service with one endpoint, at a utilisation of its cores. */
const busy = (cores, utilisation, endpoint = {}, more = {}) =>
  simulate({
    cores,
    gap: exponential(WORK / cores / utilisation / (more.instances ?? 1)),
    endpoints: { get: { service: exponential(WORK), ...endpoint } },
    ...more,
  });

function expectNear(time, mean, tolerance = 0.06) {
  expect(Math.abs(time.mean / mean - 1)).toBeLessThan(tolerance);
}

describe('cores for which requests queue in their spans', () => {
  test('the range has the true value in 95% of varied recordings @slow', () => {
    const cases = [1, 2, 4, 8].flatMap((cores) =>
      [0.1, 0.3, 0.7].flatMap((utilisation) =>
        SHAPES.flatMap((service) => [10, 80, 1000].map((count) => ({ cores, utilisation, service, count }))),
      ),
    );
    const covered = cases.filter(({ cores, utilisation, service, count }, seed) =>
      includes(estimate(busy(cores, utilisation, { service }, { seed, count })).cores, cores),
    );
    expect(covered.length / cases.length).toBeGreaterThanOrEqual(0.95);
  });

  test.each([
    [1, 0.3],
    [2, 0.3],
    [4, 0.3],
    [8, 0.5],
    [32, 0.85],
  ])('%i cores at a utilisation of %f are exact, and the work has no queueing @slow', (cores, utilisation) => {
    for (const service of SHAPES) {
      const capacity = estimate(busy(cores, utilisation, { service }));
      expect(capacity.cores).toEqual(exactly(cores));
      expectNear(capacity.endpoints.get('get').serviceTime, WORK);
      expect(capacity.endpoints.get('get').latency).toBeUndefined();
    }
  });

  test('endpoints of different cost share the cores', () => {
    const endpoints = { cheap: { service: exponential(1000) }, dear: { service: constant(19_000) } };
    const capacity = estimate(busy(2, 0.6, {}, { endpoints }));
    expect(capacity.cores).toEqual(exactly(2));
    expectNear(capacity.endpoints.get('cheap').serviceTime, 1000);
    expect(capacity.endpoints.get('dear').serviceTime.text).toBe('19ms');
  });

  test('each instance has its own cores', () => {
    expect(estimate(busy(2, 0.5, {}, { instances: 3 }))).toMatchObject({ instances: 3, cores: exactly(2) });
  });

  test('start times in whole milliseconds do not hide the cores', () => {
    const capacity = estimate(busy(4, 0.4, { call: exponential(9000) }, { resolution: 1000 }), { resolution: 1000 });
    expect(capacity.cores).toEqual(exactly(4));
    expectNear(capacity.endpoints.get('get').serviceTime, WORK);
  });

  test('jobs as short as the resolution keep the true value in the range', () => {
    const jobs = busy(4, 0.4, { service: exponential(1000) }, { gap: exponential(625), resolution: 1000 });
    expect(includes(estimate(jobs, { resolution: 1000 }).cores, 4)).toBe(true);
  });

  test('without queueing there is no upper end, and the estimate adds no queueing', () => {
    const { cores } = estimate(busy(64, 0.05));
    expect(cores.high).toBe(Infinity);
    expect(relativeWait(cores.value, 64 * 0.05)).toBeLessThanOrEqual(0.01);
  });

  test.each([0, 1, 2])('%i jobs give an open range', (count) => {
    expect(estimate(busy(4, 0.01, {}, { count })).cores).toEqual({ value: expect.any(Number), low: 1, high: Infinity });
  });
});

test.each([
  ['pauses', (at, work) => work + Math.max(0, 200_000 - (at % 2_000_000))],
  ['a drifting speed', (at, work) => work * Math.exp(0.7 * Math.sin(at / 300_000))],
])('an unlimited service with %s shows no limit', (_, timeAt) => {
  const jobs = busy(100, 0.005, { service: lognormal(WORK, 0.1) }, { count: 1500 });
  const slowed = jobs.map((job) => ({ ...job, end: job.start + timeAt(job.start, job.end - job.start) }));
  expect(estimate(slowed).cores.high).toBe(Infinity);
});

describe('latency @slow', () => {
  oneIn(3, [
    ['a short constant one', exponential(WORK), constant(1000), 1000],
    ['a long constant one', exponential(WORK), constant(20_000), 20_000],
    ['a varying one after constant work', constant(WORK), exponential(WORK), WORK],
    ['a varying one after varying work', exponential(WORK), exponential(WORK), WORK],
  ])('%s is separated from the service time', (_, service, latency, meanLatency) => {
    const capacity = estimate(busy(2, 0.5, { service, latency }, { count: 8000 }));
    expect(capacity.cores).toEqual(exactly(2));
    const work = capacity.endpoints.get('get');
    expectNear(work.serviceTime, WORK);
    expectNear({ mean: work.serviceTime.mean + work.latency.mean }, WORK + meanLatency);
  });

  test.each([2, 5])('two parts with two modes each are separated although few jobs wait (seed %i) @long', (seed) => {
    const latency = (random) => 1.4 * twoModes(random);
    const capacity = estimate(busy(4, 0.38, { service: twoModes, latency }, { seed, count: 8000 }));
    expect(capacity.cores).toEqual(exactly(4));
    expectNear(capacity.endpoints.get('get').serviceTime, WORK);
  });

  test('the two parts, sampled independently, add up to the recorded work @long', () => {
    const jobs = busy(2, 0.4, { service: twoModes, latency: twoModes }, { count: 8000 });
    const { serviceTime, latency } = estimate(jobs).endpoints.get('get');
    const [first, second] = [serviceTime, latency].map(({ text }) => compile(distribution.parse(text)));
    const random = new RandomStream('sums', 'work');
    const sums = (sum) => ascending(Array.from({ length: 20_000 }, sum));
    const learned = sums(() => first.sample(random) + second.sample(random));
    const original = sums(() => twoModes(random) + twoModes(random));
    for (const fraction of [0.25, 0.5, 0.95])
      expectNear({ mean: quantile(learned, fraction) }, quantile(original, fraction), 0.1);
  });

  test('stated cores that cannot do all the work leave the rest as latency', () => {
    const capacity = estimate(busy(1, 0.3, { latency: exponential(5 * WORK) }, { count: 8000 }), { cores: 1 });
    const { serviceTime, latency } = capacity.endpoints.get('get');
    expect(capacity.cores).toEqual(exactly(1));
    expectNear(serviceTime, WORK, serviceTime.error);
    expectNear({ mean: serviceTime.mean + latency.mean }, 6 * WORK);
  });
});

describe('queues before the span starts', () => {
  const loop = { gap: exponential(17_000), piece: uniform(1500, 4500), call: exponential(20_000), resolution: 1000 };

  test.each([true, false])('an event loop has one core (spans of callers: %s)', (hasCallers) => {
    const capacity = estimate(simulateEventLoop({ ...loop, hasCallers }), { resolution: 1000 });
    expect(capacity.cores).toEqual(exactly(1));
    expectNear(capacity.endpoints.get('get').serviceTime, 6000);
  });

  test.each([true, false])('a consumer holds its worker during calls (spans of producers: %s)', (hasCallers) => {
    const jobs = busy(3, 0.2, { call: exponential(WORK) }, { threads: 3, startsLate: true, hasCallers });
    expect(estimate(jobs, { isConsumer: true }).cores).toEqual(exactly(3));
  });

  test.each([
    ['regular arrivals', constant(2 * WORK)],
    ['one sequential caller', constant(WORK + 100)],
  ])('%s prove no limit', (_, gap) => {
    for (const hasCallers of [true, false])
      expect(estimate(busy(8, 1, { service: constant(WORK) }, { gap, hasCallers })).cores.high).toBe(Infinity);
  });
});

describe('thread pools', () => {
  test.each([true, false])('a pool that is held during calls is found (span starts late: %s)', (startsLate) => {
    const capacity = estimate(busy(2, 0.4, { call: exponential(3 * WORK) }, { threads: 6, startsLate }));
    expect(capacity).toMatchObject({ cores: exactly(2), threads: exactly(6) });
    expectNear(capacity.endpoints.get('get').serviceTime, WORK);
  });

  test('it is found although the recording lacks some calls and some jobs', () => {
    const jobs = busy(6, 0.15, { call: exponential(2 * WORK) }, { threads: 3 })
      .filter((_, i) => i % 97 !== 0)
      .map((job, i) => (i % 89 === 0 ? { ...job, waits: [] } : job))
      // A call that belongs to another request makes this one look as if it had worked before it had a thread.
      .map((job, i) => (i % 83 === 0 ? { ...job, waits: [[job.start + 1, job.end]] } : job));
    expect(estimate(jobs).threads.value).toBe(3);
  });

  test('none is reported without one', () => {
    expect(estimate(busy(2, 0.6, { call: exponential(3 * WORK) })).threads).toBeUndefined();
  });
});

describe('sampled recordings', () => {
  const jobs = busy(2, 0.6, {}, { sampling: 0.1, count: 30_000 });

  test('the range is open and has the true value', () => {
    const { cores } = estimate(jobs, { sampling: 0.1 });
    expect(cores.high).toBe(Infinity);
    expect(cores.low).toBeLessThanOrEqual(2);
  });

  test('with stated cores, the expected queueing is removed', () => {
    expectNear(estimate(jobs, { sampling: 0.1, cores: 2 }).endpoints.get('get').serviceTime, WORK);
  });
});
