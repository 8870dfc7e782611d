/**
 * The simplest failure detector: a peer is suspected after a fixed period of silence. It works if network delays are
 * known and stable. Otherwise it is too aggressive on slow links and too slow on fast ones.
 */
import { checkOptions, parsePeriod, type Duration, type Micros, type OptionFields } from '../../sim/index.ts';
import type { FailureDetector } from './failure-detector.ts';

export interface FixedTimeoutOptions {
  /**
   * The period of silence after which a peer is suspected. It must be above 0.
   * @defaultValue `'3s'`
   */
  readonly timeout?: Duration;
}

const FIXED_TIMEOUT_OPTIONS: OptionFields<FixedTimeoutOptions> = { timeout: true };

export interface FixedTimeoutState {
  /** The arrival time of the last heartbeat. */
  last: Micros;
}

/**
 * Creates a failure detector with a fixed timeout. Its level is the elapsed fraction of the timeout, and its threshold
 * is 1.
 * @throws ConfigError if the timeout is invalid.
 */
export function fixedTimeout(options: FixedTimeoutOptions = {}): FailureDetector<FixedTimeoutState> {
  checkOptions(options, FIXED_TIMEOUT_OPTIONS, 'fixedTimeout');
  const timeout = parsePeriod(options.timeout ?? '3s', 'fixedTimeout.timeout');
  return {
    name: 'fixed-timeout',
    threshold: 1,
    watch: (now) => ({ last: now }),
    heard(state, now) {
      state.last = now;
    },
    level: ({ last }, now) => Math.max(0, now - last) / timeout,
  };
}
