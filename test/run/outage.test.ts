import { expect, test } from '@jest/globals';
import { s } from '../../sim/index.ts';
import { baselineService, serviceDuring } from '../../sim/run/outage.ts';

const WINDOW = { at: s(10), for: s(20) };
const requests = (length, outcome, more) =>
  Array(length).fill({ client: 'users', f: 'read', outcome, invokedAt: s(25), completedAt: s(25), ...more });

/** Returns the level of the last class, and the number of further runs that it took. */
function levelOf(healthy, faulty, faulted = []) {
  let repeats = 0;
  const services = serviceDuring(faulty, WINDOW, baselineService(healthy, WINDOW), faulted, () => {
    repeats++;
    return faulty;
  });
  return [services.at(-1)?.level, repeats];
}

test.each([
  [9, 0, 'down'],
  [10, 0, 'degraded'],
  [59, 0, 'degraded'],
  [60, 0, 'up'],
  [70, 30, 'degraded'],
  [95, 5, 'up'],
])('a group with %i of its 100 successes and %i failures is %s', (ok, failed, level) => {
  const operations = [...requests(ok, 'ok'), ...requests(failed, 'fail')];
  expect(levelOf({ operations: requests(100, 'ok') }, { operations })).toEqual([level, 0]);
});

test.each([
  ['served', 1, 'ok', 'db-2.1', ['up', 0]],
  ['absent', 0, 'ok', 'db-2.1', ['undecided', 3]],
  // Fifteen failures show a success rate below a half. Three suffice if no other replica could have served them.
  ['failing on a replica', 1, 'fail', 'db-2.1', ['down', 14]],
  ['failing on the only node', 1, 'fail', 'db-2', ['down', 2]],
])('the run is repeated until rare keys that are %s are decided', (_name, count, outcome, node, expected) => {
  const runWith = (...rare) => ({
    operations: [...requests(100, 'ok', { shards: ['db-1'] }), ...requests(...rare, { shards: ['db-2'] })],
  });
  expect(levelOf(runWith(1, 'ok'), runWith(count, outcome), [node])).toEqual(expected);
});

test.each([
  [50, 50, 'up'],
  [50, 0, 'down'],
  [0, 0, undefined],
])('work with %i of 50 jobs done without the fault and %i with it is %s', (usual, done, level) => {
  const work = { client: 'users', of: { work: 'jobs' }, longestStall: () => 0 };
  const runWith = (ok) => ({ operations: [], progress: [{ ...work, between: () => ({ ok, failed: 50 - ok }) }] });
  expect(levelOf(runWith(usual), runWith(done))).toEqual([level, 0]);
});

test.each([
  ['ok', s(19), s(20) - 1, 0, 0],
  ['ok', s(19), s(20), 1, 0],
  ['ok', s(20), s(30) - 1, 1, 0],
  ['ok', s(29) - 1, s(30), 0, 1],
  ['ok', s(29), s(30), 0, 0],
  ['fail', s(20) - 1, s(25), 0, 0],
  ['fail', s(20), s(25), 0, 1],
  ['pending', s(30) - 1, Infinity, 0, 1],
  ['fail', s(30), s(30), 0, 0],
])('%s from %d to %d µs counts as %i served and %i failed', (outcome, invokedAt, completedAt, ok, failed) => {
  const baseline = baselineService({ operations: requests(1, 'ok') }, WINDOW);
  const operations = requests(1, outcome, { invokedAt, completedAt });
  expect(serviceDuring({ operations }, WINDOW, baseline, [], () => undefined)).toMatchObject([{ ok, failed }]);
});

test('failures that occur at the same time without the fault do not count against it', () => {
  const early = requests(1_000, 'ok', { invokedAt: 0, completedAt: 0 });
  const runWith = (failed) => ({ operations: [...early, ...requests(100, 'ok'), ...requests(failed, 'fail')] });
  expect(levelOf(runWith(100), runWith(100))).toEqual(['up', 0]);
  expect(levelOf(runWith(100), runWith(400))).toEqual(['degraded', 0]);
});

test.each([
  ['ok', 'up'],
  ['fail', 'down'],
])('a shard without requests in the baseline is compared with its siblings: %s is %s', (outcome, level) => {
  const usual = requests(100, 'ok', { shards: ['db-1'] });
  const operations = [...usual, ...requests(3, outcome, { shards: ['db-2'] })];
  expect(levelOf({ operations: usual }, { operations }, ['db-2'])).toEqual([level, 0]);
});

test.each([
  ['db-2', 0, ['undecided', 3]],
  ['db-2.1', 0, ['up', 0]],
  ['db-2.1', 1, ['down', 14]],
])('with a fault on %s and %i failed writes to its shard, the service is %j', (node, failed, expected) => {
  const others = [...requests(100, 'ok', { shards: ['db-2'] }), ...requests(100, 'ok', { f: 'write' })];
  const runWith = (...rare) => ({ operations: [...others, ...requests(...rare, { f: 'write', shards: ['db-2'] })] });
  expect(levelOf(runWith(1, 'ok'), runWith(failed, 'fail'), [node])).toEqual(expected);
});

test.each([
  ['done only at other times', [20], 0, 0, 1],
  ['never done', [], 0, 0, 0],
  ['left undone in the window', [], 0, 1, 1],
  ['stalled for 10 s', [15], 10, 0, 1],
  ['stalled for longer than the fault', [10], 30, 0, 1],
])('work that is %s without the fault is measured from %j s', (_name, starts, stall, failed, doneEarly) => {
  const between = (from) => ({ ok: from === 0 ? doneEarly : 0, failed });
  const progress = [{ client: 'users', of: { work: 'jobs' }, longestStall: () => s(stall), between }];
  expect(baselineService({ operations: [], progress }, WINDOW).map(({ from }) => from / s(1))).toEqual(starts);
});
