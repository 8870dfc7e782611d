/** Compares the counters behind the SLOs with direct calculations. */
import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { foldRequests } from '../../sim/check/core/request-fold.ts';
import { failsMoreOften, isBelow, isWorseThanOthers } from '../../sim/check/core/service-level.ts';
import { SloCourse } from '../../sim/check/core/slo-course.ts';
import { SloWindows } from '../../sim/check/core/slo-windows.ts';
import { unsentRequests } from '../../sim/check/core/unsent-requests.ts';

test('the worst window is the first with the highest fraction of bad requests', async () => {
  const request = fc.record({ at: fc.nat(30), isBad: fc.boolean(), outcome: fc.constantFrom('ok', 'fail', 'info') });
  const property = fc.property(fc.array(request, { minLength: 1 }), (requests) => {
    const windows = new SloWindows(10);
    for (const one of requests)
      windows.add(one.at, one.isBad ? one : undefined, one.at, one.isBad && one.outcome !== 'ok');
    const times = requests.map(({ at }) => at);
    let worst;
    for (let from = Math.min(...times); worst === undefined || from + 9 <= Math.max(...times); from++) {
      const inside = requests.filter(({ at }) => at >= from && at < from + 10);
      const bad = inside.filter(({ isBad }) => isBad);
      const failed = bad.filter(({ outcome }) => outcome !== 'ok').length;
      if (worst === undefined || bad.length / inside.length > worst.bad / worst.total)
        worst = { from, total: inside.length, bad: bad.length, failed };
    }
    expect(windows.worst()).toMatchObject(worst);
  });
  await fc.assert(property, { numRuns: 200 });
});

test('the course of an SLO has the mean backlog of each bin, the last miss and the shortest success', async () => {
  const item = fc
    .tuple(fc.nat(511), fc.nat(200), fc.boolean())
    .map(([from, length, isMissed]) => ({ from, to: from + length, isMissed }));
  const property = fc.property(fc.array(item), (items) => {
    const course = new SloCourse(512);
    for (const { from, to, isMissed } of items) course.add(from, to, isMissed);
    const openAt = (at) => items.filter(({ from, to }) => from <= at && at < to).length;
    const means = Array.from({ length: 256 }, (_, bin) => (openAt(2 * bin) + openAt(2 * bin + 1)) / 2);
    const misses = items.filter(({ isMissed }) => isMissed).map(({ from }) => from);
    const ended = items.filter(({ to }) => to < 512);
    const successes = ended.filter(({ isMissed }) => !isMissed).map(({ from, to }) => to - from);
    expect(course.backlog.values.join()).toBe(means.join());
    expect(course.count('missed', 100, 300)).toBe(misses.filter((at) => at >= 100 && at < 300).length);
    expect(course.count('ended', 0, 999)).toBe(ended.length);
    expect(course.lastMissAt).toBe(Math.max(0, ...misses));
    expect(course.shortest ?? Infinity).toBe(Math.min(...successes));
  });
  await fc.assert(property, { numRuns: 50 });
});

const sample = (ok, failed) => ({ ok, failed });

test('a difference in success rates needs a log-likelihood ratio above 10', async () => {
  const term = (count, total) => (count === 0 ? 0 : count * Math.log(count / total));
  const likelihood = (ok, failed) => term(ok, ok + failed) + term(failed, ok + failed);
  const count = (min) => fc.integer({ min, max: 50 });
  const property = fc.property(count(1), count(3), count(1), count(0), (a, b, c, d) => {
    const ratio = likelihood(a, b) + likelihood(c, d) - likelihood(a + c, b + d);
    return failsMoreOften(sample(a, b), sample(c, d)) === (b * c > a * d && ratio > 10);
  });
  await fc.assert(property, { numRuns: 300 });
  // 14 ln 2 < 10 < 15 ln 2.
  expect([sample(0, 14), sample(0, 15), sample(15, 0)].map((one) => isBelow(one, 0.5))).toEqual([false, true, false]);
});

test.each([
  [sample(0, 3), sample(5, 0), true, true],
  [sample(0, 2), sample(5, 0), false, true],
  [sample(0, 0), sample(5, 0), false, false],
  [sample(1, 3), sample(5, 0), false, false],
  [sample(0, 3), sample(5, 1), false, false],
])('a small sample stands out only by failing completely and alone: %j and %j', (one, rest, asPeriod, asShard) => {
  expect(failsMoreOften(one, rest)).toBe(asPeriod);
  expect(isWorseThanOthers(one, sample(one.ok + rest.ok, one.failed + rest.failed))).toBe(asShard);
});

test.each([
  [[], []],
  [[true, false], [1]],
  [[true], [0]],
])('background jobs are the workload only in a run without requests: %j', (flags, expected) => {
  const operations = flags.map((background, id) => ({ id, background }));
  for (const isDropped of [false, true]) {
    const follow = (read) => {
      operations.forEach(read);
      return () => isDropped;
    };
    const { sink } = foldRequests({ operations, follow }, () => new Set())();
    expect([...sink].map(({ id }) => id)).toEqual(expected);
  }
});

test.each([
  ['three intervals', [0, 10, 20], 49, [{ first: 40, every: 10, count: 4, until: 80 }]],
  ['an acceptable wait', [0, 10, 20], 50, []],
  ['too few intervals', [10, 20], 49, []],
  ['concurrent requests', [0, 1, 10, 20], 49, []],
])('the unsent requests of a client that waits from 30 to 80: %s', (_, starts, longest, expected) => {
  const request = (invokedAt, latency) => ({ client: 'c', outcome: 'ok', invokedAt, completedAt: invokedAt + latency });
  const operations = [...starts.map((at) => request(at, 2)), request(30, 50)];
  expect(unsentRequests({ operations, waiting: new Map(), end: 100, longest: () => longest })).toMatchObject(expected);
});
