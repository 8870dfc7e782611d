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
