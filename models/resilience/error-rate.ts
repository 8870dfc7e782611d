/**
 * The trip rule of resilience4j's CircuitBreaker, with its defaults: open when the rate of failed or slow calls in a
 * sliding window reaches a threshold. The window is the last `size` calls, or the last `size` seconds in one-second
 * slots.
 *
 * The rule needs at least `minimumCalls` calls in the window, capped at the size of a count-based window. Probes use
 * the same thresholds.
 */
import { ConfigError, checkOptions, oneOf, parseDuration, s, wholeNumber, type OptionFields } from '../../sim/index.ts';
import type { Duration, Micros } from '../../sim/index.ts';
import type { Ending } from './policy.ts';
import type { TripRule } from './trip-rule.ts';
import { countIn, emptyCounts, type WindowCounts } from './window-counts.ts';

export interface ErrorRateOptions {
  /**
   * Whether the sliding window holds the last `size` calls (`count`) or the last `size` seconds (`time`).
   * @defaultValue `'count'`
   */
  readonly window?: 'count' | 'time';
  /**
   * The size of the window in calls or seconds, at least 1.
   * @defaultValue `100`
   */
  readonly size?: number;
  /**
   * The minimum number of calls in the window before the circuit can open, at least 1.
   * @defaultValue `100`
   */
  readonly minimumCalls?: number;
  /**
   * The fraction of failed calls that opens the circuit, greater than 0 and at most 1.
   * @defaultValue `0.5`
   */
  readonly failureRate?: number;
  /**
   * The fraction of slow calls that opens the circuit, greater than 0 and at most 1.
   * @defaultValue `1`
   */
  readonly slowRate?: number;
  /**
   * The latency above which a call counts as slow.
   * @defaultValue `'60s'`
   */
  readonly slowAfter?: Duration;
}

const ERROR_RATE_OPTIONS: OptionFields<ErrorRateOptions> = {
  window: true,
  size: true,
  minimumCalls: true,
  failureRate: true,
  slowRate: true,
  slowAfter: true,
};

export interface ErrorRateState {
  /**
   * The ring buffer of a count-based window, as bit flags (1 failed, 2 slow). Once it is full, `oldest` points to the
   * oldest entry.
   */
  calls: number[];
  oldest: number;
  /** The counts of a time-based window: all, failed and slow calls. */
  counts: WindowCounts;
  all: number;
  failed: number;
  slow: number;
}

const ALL = 0;
const FAILED = 1;
const SLOW = 2;
const SLOT = s(1);

/**
 * Creates a trip rule that opens a circuit breaker at an error rate or slow-call rate in a sliding window.
 * @throws ConfigError if an option is invalid.
 */
export function errorRate(options: ErrorRateOptions = {}): TripRule<ErrorRateState> {
  checkOptions(options, ERROR_RATE_OPTIONS, 'breaker');
  const { size = 100, failureRate = 0.5, slowRate = 1 } = options;
  const window = oneOf(options.window ?? 'count', ['count', 'time'], 'breaker.window');
  const slowAfter = parseDuration(options.slowAfter ?? s(60), 'breaker.slowAfter');
  wholeNumber(size, 'breaker.size');
  const asked = wholeNumber(options.minimumCalls ?? 100, 'breaker.minimumCalls');
  const minimum = window === 'count' ? Math.min(size, asked) : asked;
  for (const [field, share] of Object.entries({ failureRate, slowRate })) {
    if (!(share > 0 && share <= 1)) throw new ConfigError(`breaker.${field}`, share, 'a fraction above 0, at most 1');
  }
  const tooMany = (all: number, failed: number, slow: number): boolean =>
    failed >= failureRate * all || slow >= slowRate * all;
  return {
    name: `error-rate by ${window}`,
    init: () => ({
      calls: [],
      oldest: 0,
      counts: emptyCounts(window === 'time' ? size : 0, 3),
      all: 0,
      failed: 0,
      slow: 0,
    }),
    opens(state, ending) {
      if (window === 'count') noteCall(state, size, ending, slowAfter);
      else noteInTime(state, ending, slowAfter);
      return state.all >= minimum && tooMany(state.all, state.failed, state.slow);
    },
    failsAgain: ({ all, failed, slow }, left) => left === 0 && tooMany(all, failed, slow),
    isSlow: (latency) => latency > slowAfter,
  };
}

function noteCall(state: ErrorRateState, size: number, { ok, latency }: Ending, slowAfter: Micros): void {
  const bits = (ok ? 0 : FAILED) + (latency > slowAfter ? SLOW : 0);
  if (state.calls.length < size) {
    state.calls.push(bits);
    state.all++;
  } else {
    const gone = state.calls[state.oldest] as number;
    state.failed -= gone & FAILED;
    state.slow -= gone >> 1;
    state.calls[state.oldest] = bits;
    state.oldest = (state.oldest + 1) % size;
  }
  state.failed += bits & FAILED;
  state.slow += bits >> 1;
}

function noteInTime(state: ErrorRateState, { ok, latency, now }: Ending, slowAfter: Micros): void {
  countIn(state.counts, ALL, now, SLOT);
  if (!ok) countIn(state.counts, FAILED, now, SLOT);
  if (latency > slowAfter) countIn(state.counts, SLOW, now, SLOT);
  [state.all, state.failed, state.slow] = state.counts.sums as [number, number, number];
}
