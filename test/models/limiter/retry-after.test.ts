import { expect, test } from '@jest/globals';
import { NEVER, decorrelatedJitter, fixedBackoff, ms, RandomStream, reject, s } from '../../../sim/index.ts';
import type { CallError, RetryPolicy } from '../../../sim/index.ts';
import { retrying } from '../../../sim/world/flows/retry.ts';
import { respectRetryAfter } from '../../../models/index.ts';

const random = new RandomStream('retry-after', 'test');
const limited = (retryAfter: number) => reject('rate-limited', 'over the limit', { retryAfter });

/** Returns the delays between attempts that all fail with this error. */
function waits(policy: RetryPolicy, error: CallError): readonly number[] {
  const seen: number[] = [];
  const nap = (wait: number) => {
    seen.push(wait);
    return [] as never;
  };
  const flow = retrying(policy, random, nap, () => {
    throw error;
  });
  expect(() => flow.next()).toThrow(expect.objectContaining({ code: error.code }));
  return seen;
}

test('a rate-limited client waits for Retry-After plus the backoff', () => {
  const policy = respectRetryAfter(fixedBackoff({ attempts: 4, base: ms(50) }));
  expect(policy.attempts).toBe(4);
  expect(waits(policy, limited(s(2)))).toEqual(Array(3).fill(s(2) + ms(50)));
  expect(waits(policy, reject('busy'))).toEqual(Array(3).fill(ms(50)));
});

test('Retry-After does not increase the backoff itself', () => {
  const policy = respectRetryAfter(decorrelatedJitter({ attempts: 4, base: ms(50), cap: s(60) }));
  // Each backoff is at most three times the previous one: 150, 450, 1350 ms.
  expect(Math.max(...waits(policy, limited(s(10))))).toBeLessThanOrEqual(s(10) + ms(1_350));
});

test('a request is not retried if it can never pass or if the policy excludes its error', () => {
  const isRefused = (code: string) => respectRetryAfter(fixedBackoff({ retryable: (error) => error.code !== code }));
  expect([limited(NEVER), limited(1), reject('busy')].map((error) => isRefused('busy').retryable?.(error))).toEqual([
    false,
    true,
    false,
  ]);
});
