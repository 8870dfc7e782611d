/**
 * Slow start: a backend that returns to service receives its traffic gradually, which protects cold caches and empty
 * connection pools. Its weight follows Envoy's formula, weight · max(minimum, (elapsed / window)^(1/aggression)). NGINX
 * and HAProxy ramp up linearly. Slow start only affects policies that support weights.
 */
import {
  checkOptions,
  maths,
  numberWithin,
  parsePeriod,
  type Duration,
  type Micros,
  type OptionFields,
} from '../../sim/index.ts';

export interface SlowStartOptions {
  /**
   * The duration of the ramp-up. Must be positive.
   * @defaultValue `'30s'`
   */
  readonly window?: Duration;
  /**
   * The shape of the ramp-up: 1 is linear, and larger values rise faster at first. Must be positive.
   * @defaultValue `1`
   */
  readonly aggression?: number;
  /**
   * The minimum fraction of the backend's weight, greater than 0 and at most 1.
   * @defaultValue `0.1`
   */
  readonly minimum?: number;
}

const SLOW_START_OPTIONS: OptionFields<SlowStartOptions> = { window: true, aggression: true, minimum: true };

/** Validated slow start options. */
export interface SlowStart {
  readonly window: Micros;
  /** Returns the fraction of its weight that a backend has when `since` has elapsed since its return. */
  readonly share: (since: Micros) => number;
}

/**
 * Validates the slow start options.
 * @throws ConfigError if an option is invalid.
 */
export function slowStart(options: SlowStartOptions): SlowStart {
  checkOptions(options, SLOW_START_OPTIONS, 'balancer.slowStart');
  const window = parsePeriod(options.window ?? '30s', 'balancer.slowStart.window');
  const { aggression = 1, minimum = 0.1 } = options;
  numberWithin(aggression, 'balancer.slowStart.aggression', { above: 0 });
  numberWithin(minimum, 'balancer.slowStart.minimum', { above: 0, max: 1 }, 'a fraction');
  return {
    window,
    share(since) {
      if (since >= window) return 1;
      const grown = Math.max(0, since) / window;
      return Math.max(minimum, aggression === 1 ? grown : maths.pow(grown, 1 / aggression));
    },
  };
}
