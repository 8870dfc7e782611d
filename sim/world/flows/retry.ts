/**
 * Retry policies. Names and formulae: M. Brooker, "Exponential Backoff And Jitter", AWS Architecture Blog, 2015.
 *
 * With attempt n = 1 for the first retry and e(n) = min(cap, base · 2ⁿ⁻¹):
 * fixed `base`; exponential e(n); full jitter U(0, e(n)); equal jitter e(n)/2 + U(0, e(n)/2);
 * decorrelated jitter min(cap, U(base, 3 · previous)).
 */
import { wholeNumber } from '../../base/numbers.ts';
import { ConfigError } from '../../base/errors.ts';
import { checkOptions, type OptionFields } from '../../base/options.ts';
import { ms, parseDuration, s, type Duration, type Micros } from '../../base/time.ts';
import type { RandomStream } from '../../random/stream.ts';
import type { Flow } from '../actors/actor.ts';
import { CallError } from '../calls/call-error.ts';
import type { Op } from './op.ts';

/** A retry policy: the number of attempts, and the backoff between them. */
export interface RetryPolicy {
  /** The maximum number of attempts, including the first. It is at least 1. */
  readonly attempts: number;
  /** Returns the delay before retry `n` (1, 2, …). `previous` is the preceding delay, or 0. */
  delay(n: number, previous: Micros, random: RandomStream): Micros;
  /**
   * Returns an extra delay that the failure requests, like a Retry-After header. It is added to `delay` and does not
   * affect later backoff.
   * @defaultValue No extra delay.
   */
  readonly told?: (error: CallError) => Micros;
  /**
   * Returns true if a failure should be retried.
   * @defaultValue Every CallError is retried.
   */
  readonly retryable?: (error: CallError) => boolean;
}

/** The options of the built-in retry policies. */
export interface BackoffOptions {
  /**
   * The maximum number of attempts, including the first.
   * @defaultValue `3`
   */
  attempts?: number;
  /**
   * The base delay of the backoff.
   * @defaultValue `'50ms'`
   */
  base?: Duration;
  /**
   * The maximum delay, at least `base`.
   * @defaultValue `'5s'`
   */
  cap?: Duration;
  /**
   * Returns true if a failure should be retried.
   * @defaultValue Every CallError is retried.
   */
  retryable?: (error: CallError) => boolean;
}

const BACKOFF_OPTIONS: OptionFields<BackoffOptions> = { attempts: true, base: true, cap: true, retryable: true };
const IMMEDIATE_OPTIONS: OptionFields<Pick<BackoffOptions, 'attempts' | 'retryable'>> = {
  attempts: true,
  retryable: true,
};

type Delay = (n: number, previous: Micros, random: RandomStream, base: Micros, cap: Micros) => Micros;

const growth = (n: number, base: Micros, cap: Micros): Micros => {
  let wait = base;
  for (let i = 1; i < n && wait < cap; i++) wait *= 2;
  return Math.min(cap, wait);
};

const policy =
  (delay: Delay) =>
  (options: BackoffOptions = {}): RetryPolicy => {
    checkOptions(options, BACKOFF_OPTIONS, 'retry');
    const { attempts = 3, retryable } = options;
    const base = parseDuration(options.base ?? ms(50), 'retry.base');
    const cap = parseDuration(options.cap ?? s(5), 'retry.cap');
    wholeNumber(attempts, 'retry.attempts');
    if (cap < base) throw new ConfigError('retry.cap', cap, `a duration of at least base (${base})`);
    return {
      attempts,
      delay: (n, previous, random) => delay(n, previous, random, base, cap),
      ...(retryable === undefined ? {} : { retryable }),
    };
  };

/** Creates a retry policy with a constant delay of `base`. */
export const fixedBackoff = policy((_n, _previous, _random, base) => base);
/** Creates a retry policy with exponential backoff and no jitter. Clients that fail together also retry together. */
export const exponentialBackoff = policy((n, _previous, _random, base, cap) => growth(n, base, cap));
/** Creates a retry policy with exponential backoff and full jitter: a random delay from 0 to the backoff. */
export const fullJitter = policy((n, _previous, random, base, cap) => random.between(0, growth(n, base, cap)));
/**
 * Creates a retry policy with exponential backoff and equal jitter: a random delay from half of the backoff to all of
 * it.
 */
export const equalJitter = policy((n, _previous, random, base, cap) => {
  const half = Math.floor(growth(n, base, cap) / 2);
  return half + random.between(0, half);
});
/** Creates a retry policy with decorrelated jitter: a random delay from `base` to three times the previous delay. */
export const decorrelatedJitter = policy((_n, previous, random, base, cap) =>
  Math.min(cap, random.between(base, Math.max(base, 3 * Math.max(previous, base)))),
);
/** Creates a retry policy without any delay. */
export function immediateRetry(options: Pick<BackoffOptions, 'attempts' | 'retryable'> = {}): RetryPolicy {
  checkOptions(options, IMMEDIATE_OPTIONS, 'retry');
  return fixedBackoff({ ...options, base: 0, cap: 0 });
}

/**
 * Runs `attempt` until it succeeds, fails with a non-retryable error, or has no attempts left. It rethrows the last
 * failure.
 */
export function* retrying<T>(
  retry: RetryPolicy,
  random: RandomStream,
  sleep: (d: Micros) => Op<void>,
  attempt: (n: number) => Op<T>,
): Flow<T> {
  let wait: Micros = 0;
  for (let n = 1; ; n++) {
    try {
      return yield* attempt(n);
    } catch (error) {
      if (!(error instanceof CallError) || n >= retry.attempts || retry.retryable?.(error) === false) throw error;
      wait = retry.delay(n, wait, random);
      const pause = wait + (retry.told?.(error) ?? 0);
      if (pause > 0) yield* sleep(pause);
    }
  }
}
