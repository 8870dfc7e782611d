import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { CallError } from '../../sim/world/calls/call-error.ts';
import * as retry from '../../sim/world/flows/retry.ts';

test('each backoff has the range of Brooker’s formula', async () => {
  const even = fc.nat(500).map((n) => 2 * n);
  await fc.assert(
    fc.property(even, even, even, fc.integer({ min: 1, max: 8 }), (base, room, extra, n) => {
      const cap = base + 10 * room;
      const previous = n === 1 ? 0 : base + extra;
      const range = (policy) =>
        [Math.min, Math.max].map((between) => policy({ base, cap }).delay(n, previous, { between }));
      const backoff = Math.min(cap, base * 2 ** (n - 1));
      expect(range(retry.fixedBackoff)).toEqual([base, base]);
      expect(range(retry.exponentialBackoff)).toEqual([backoff, backoff]);
      expect(range(retry.fullJitter)).toEqual([0, backoff]);
      expect(range(retry.equalJitter)).toEqual([backoff / 2, backoff]);
      expect(range(retry.decorrelatedJitter)).toEqual([base, Math.min(cap, 3 * (previous || base))]);
    }),
    { numRuns: 40 },
  );
});

const timeout = new CallError('timeout', 'timeout', 'no response', false);

test.each([
  ['a timeout', timeout, {}, [1, 'sleep 10', 2, 'sleep 20', 3]],
  ['a requested delay', timeout, { told: () => 5 }, [1, 'sleep 15', 2, 'sleep 25', 3]],
  ['no delay', timeout, retry.immediateRetry(), [1, 2, 3]],
  ['a failure that is not retryable', timeout, retry.fixedBackoff({ retryable: () => false }), [1]],
  ['a programming error', new TypeError('bug'), {}, [1]],
])('the attempts and pauses for %s', (_, error, overrides, expected) => {
  const log = [];
  const policy = { attempts: 3, delay: (_n, previous) => previous + 10, ...overrides };
  const attempt = (n) => {
    log.push(n);
    throw error;
  };
  expect(() => {
    for (const pause of retry.retrying(policy, undefined, (delay) => [`sleep ${delay}`], attempt)) log.push(pause);
  }).toThrow(error.message);
  expect(log).toEqual(expected);
});
