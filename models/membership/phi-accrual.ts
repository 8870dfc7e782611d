/**
 * The φ accrual failure detector (Hayashibara, Défago, Yared and Katayama, SRDS 2004).
 *
 * It records recent intervals between heartbeats and computes how unlikely the current silence would be if the peer
 * were healthy: φ = −log₁₀ P(an interval is longer). A threshold of φ = 1 gives a false positive in about one interval
 * in ten, and φ = 8 in about one in 10⁸, if intervals follow the assumed distribution. The paper and Akka assume a
 * normal distribution. Cassandra assumes an exponential one, which needs no standard deviation and waits much longer at
 * the same φ.
 *
 * The detector adapts: a link that becomes slower or more variable automatically gets more time. It cannot anticipate a
 * change, so intervals that grow suddenly cause suspicion until the window reflects them.
 */
import {
  checkOptions,
  maths,
  numberWithin,
  oneOf,
  parseDuration,
  parsePeriod,
  wholeNumber,
  type Duration,
  type Micros,
  type OptionFields,
} from '../../sim/index.ts';
import type { FailureDetector } from './failure-detector.ts';
import { lnNormalTail } from './normal-tail.ts';

export interface PhiAccrualOptions {
  /**
   * The value of φ at or above which a peer is suspected. It must be above 0. Akka and Cassandra have the same default.
   * @defaultValue `8`
   */
  readonly threshold?: number;
  /**
   * The number of heartbeat intervals in the sliding window, at least 1.
   * @defaultValue `1000`
   */
  readonly window?: number;
  /**
   * The distribution that heartbeat intervals are assumed to follow.
   * @defaultValue `'normal'`
   */
  readonly law?: 'normal' | 'exponential';
  /**
   * The expected interval before any has been observed. It must be above 0, and seeds the window with two samples, 25 %
   * below and above it.
   * @defaultValue `'1s'`
   */
  readonly firstGap?: Duration;
  /**
   * The minimum standard deviation, which keeps very regular heartbeats from making the detector oversensitive. It must
   * be above 0, and applies only to the normal distribution.
   * @defaultValue `'100ms'`
   */
  readonly minDeviation?: Duration;
  /**
   * The length of a pause, such as for garbage collection, that should not cause suspicion. It is added to the mean
   * interval.
   * @defaultValue `0`
   */
  readonly acceptablePause?: Duration;
}

const PHI_ACCRUAL_OPTIONS: OptionFields<PhiAccrualOptions> = {
  threshold: true,
  window: true,
  law: true,
  firstGap: true,
  minDeviation: true,
  acceptablePause: true,
};

export interface PhiAccrualState {
  /** The arrival time of the last heartbeat. */
  last: Micros;
  /**
   * A ring buffer of the latest intervals, in microseconds. Once it has `window` entries, the one at `oldest` is
   * overwritten.
   */
  gaps: number[];
  oldest: number;
  sum: number;
  /** The sum of the squared intervals, in ms². */
  squares: number;
}

const LN10 = maths.ln(10);

/**
 * Parses a duration.
 * @throws ConfigError unless it is above 0.
 */
function positive(value: Duration, field: string): Micros {
  const parsed = parsePeriod(value, `phiAccrual.${field}`);
  return parsed;
}

function add(state: PhiAccrualState, gap: number, window: number): void {
  if (state.gaps.length < window) state.gaps.push(gap);
  else {
    const gone = state.gaps[state.oldest] as number;
    state.sum -= gone;
    state.squares -= (gone / 1000) * (gone / 1000);
    state.gaps[state.oldest] = gap;
    state.oldest = (state.oldest + 1) % window;
  }
  state.sum += gap;
  state.squares += (gap / 1000) * (gap / 1000);
}

/**
 * Creates a φ accrual failure detector, which adapts to the observed heartbeat intervals, as in Akka and Cassandra. Its
 * level is φ.
 * @throws ConfigError if an option is invalid.
 */
export function phiAccrual(options: PhiAccrualOptions = {}): FailureDetector<PhiAccrualState> {
  checkOptions(options, PHI_ACCRUAL_OPTIONS, 'phiAccrual');
  const { threshold = 8, window = 1000, law = 'normal' } = options;
  numberWithin(threshold, 'phiAccrual.threshold', { above: 0 });
  wholeNumber(window, 'phiAccrual.window');
  oneOf(law, ['normal', 'exponential'], 'phiAccrual.law');
  const firstGap = positive(options.firstGap ?? '1s', 'firstGap');
  const minDeviation = positive(options.minDeviation ?? '100ms', 'minDeviation');
  const pause = parseDuration(options.acceptablePause ?? 0, 'phiAccrual.acceptablePause');

  const phi = ({ gaps, sum, squares }: PhiAccrualState, silence: number): number => {
    const mean = sum / gaps.length + pause;
    if (law === 'exponential') return silence / mean / LN10;
    const average = sum / gaps.length / 1000;
    const deviation = maths.sqrt(Math.max(0, squares / gaps.length - average * average)) * 1000;
    return -lnNormalTail((silence - mean) / Math.max(deviation, minDeviation)) / LN10;
  };
  return {
    name: `phi-accrual (${law})`,
    threshold,
    watch(now) {
      const state = { last: now, gaps: [], oldest: 0, sum: 0, squares: 0 };
      add(state, firstGap * 0.75, window);
      add(state, firstGap * 1.25, window);
      return state;
    },
    heard(state, now) {
      const gap = now - state.last;
      if (gap > 0) add(state, gap, window);
      state.last = now;
    },
    level: (state, now) => Math.max(0, phi(state, Math.max(0, now - state.last))),
  };
}
