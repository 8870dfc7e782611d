import { expect, test } from '@jest/globals';
import { unsentRequests } from '../../sim/check/core/unsent-requests.ts';

/** Counts the unsent requests of a client that repeats these pauses, and is blocked once for 1,000. */
function unsent(pauses) {
  let now = 0;
  const operations = Array.from({ length: 48 }, (_, i) => {
    const invokedAt = now;
    const completedAt = invokedAt + (i === 20 ? 1_000 : 1);
    now = completedAt + pauses[i % pauses.length];
    return { client: 'user', outcome: 'ok', invokedAt, completedAt };
  });
  return unsentRequests({ operations, waiting: new Map(), end: now, longest: () => 500 }).map(({ count }) => count);
}

test.each([[[99]], [[0, 0, 0, 396]]])('a client with the pauses %j misses requests at its mean rate', (pauses) => {
  expect(unsent(pauses)).toEqual([9]);
});

test.each([
  ['three intervals give a rate', {}, [9]],
  ['two intervals do not', { starts: [100, 200, 300] }, []],
  ['nor do the intervals after failures', { outcome: 'fail' }, []],
  ['nor do requests at one instant', { starts: [300, 300, 300, 300] }, []],
  ['a wait of exactly the limit blocks nothing', { limit: 1_000 }, []],
  ['an open-loop client misses only the requests that it reports', { waiting: [['user', [400, 500]]] }, [1, 1]],
])('a request that hangs until the end: %s', (_, options, counts) => {
  const { starts = [0, 100, 200, 300], outcome = 'ok', limit = 999, waiting = [] } = options;
  const operations = starts.map((at) => ({ client: 'user', outcome, invokedAt: at, completedAt: at }));
  Object.assign(operations.at(-1), { outcome: 'pending', completedAt: Infinity });
  const found = unsentRequests({ operations, waiting: new Map(waiting), end: 1_300, longest: () => limit });
  expect(found.map(({ count }) => count)).toEqual(counts);
});
