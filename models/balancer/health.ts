/**
 * Passive and active health checks, which decide which backends receive requests.
 *
 * *Passive* checks observe real requests, like Envoy's outlier detection. A run of consecutive failures ejects a
 * backend for `ejectFor` times its ejection count, up to `maxEjectFor`. Each `interval` without an ejection reduces
 * that count by one. `successRate` also ejects a backend whose success rate is far below the others', which catches
 * gray failures that never fail enough requests in a row. At most `maxEjected` of the backends are ejected at once.
 *
 * *Active* checks send a probe at each interval. Consecutive failures mark a backend as down, and consecutive successes
 * mark it as up. With k failures, interval I and timeout t, a dead backend is detected after between (k−1)·I + t and
 * k·I + t. A successful probe ends an ejection, as in Envoy since 1.28, unless `endsEjection` is false.
 */
import {
  ConfigError,
  checkOptions,
  maths,
  numberWithin,
  parseDuration,
  parsePeriod,
  checkFraction,
  wholeNumber,
  type OptionFields,
  type Duration,
  type Micros,
} from '../../sim/internal.ts';
import type { BackendIdentity } from './policy.ts';

export interface PassiveHealth {
  /**
   * The number of consecutive failures that ejects a backend, at least 1.
   * @defaultValue `3` (Envoy uses 5).
   */
  readonly failures?: number;
  /**
   * Whether rejected requests count as failures. A backend that rejects requests is alive, but may be useless.
   * @defaultValue `false`
   */
  readonly countRejections?: boolean;
  /**
   * The duration of the first ejection. The second in a row lasts twice as long, and the third three times as long.
   * Must be positive.
   * @defaultValue `'5s'` (Envoy uses 30 s).
   */
  readonly ejectFor?: Duration;
  /**
   * The maximum duration of an ejection.
   * @defaultValue `'60s'` (Envoy uses 300 s).
   */
  readonly maxEjectFor?: Duration;
  /**
   * The maximum fraction of backends that are ejected at once, from 0 to 1. If this is less than one backend, none is
   * ever ejected without `alwaysEjectOne`.
   * @defaultValue `0.5` (Envoy uses 0.1).
   */
  readonly maxEjected?: number;
  /**
   * Whether one backend can be ejected regardless of `maxEjected`.
   * @defaultValue `false`
   */
  readonly alwaysEjectOne?: boolean;
  /**
   * Whether ejections follow Envoy in detail: they end only at the end of an `interval`, failures during one do not count
   * towards the next, and `maxEjected` counts only the backends that service discovery lists.
   * @defaultValue `false`
   */
  readonly likeEnvoy?: boolean;
  /**
   * The analysis interval, at the end of which success rates are compared. Must be positive.
   * @defaultValue `'10s'`
   */
  readonly interval?: Duration;
  /**
   * Ejects backends whose success rate is a statistical outlier.
   * @defaultValue Success rates are not compared.
   */
  readonly successRate?: SuccessRate;
}

export interface SuccessRate {
  /**
   * A backend is an outlier if its success rate is more than this many standard deviations below the mean. Must be
   * positive.
   * @defaultValue `1.9`
   */
  readonly deviations?: number;
  /**
   * The minimum number of requests in an interval for a backend to be evaluated, at least 1.
   * @defaultValue `100`
   */
  readonly requests?: number;
  /**
   * The minimum number of evaluated backends for outlier detection to run, at least 2.
   * @defaultValue `5`
   */
  readonly backends?: number;
}

export interface ActiveHealth {
  /**
   * The time between the starts of two probes of a backend. Must be positive.
   * @defaultValue `'5s'`
   */
  readonly interval?: Duration;
  /**
   * The timeout for each probe.
   * @defaultValue `'2s'`
   */
  readonly timeout?: Duration;
  /**
   * The number of consecutive failed probes that marks a backend as down, at least 1.
   * @defaultValue `2`
   */
  readonly down?: number;
  /**
   * The number of consecutive successful probes that marks a backend as up again, at least 1.
   * @defaultValue `2`
   */
  readonly up?: number;
  /**
   * Whether a successful probe ends the passive ejection of a backend that is up. Set it to false for backends that
   * pass probes but fail requests.
   * @defaultValue `true`
   */
  readonly endsEjection?: boolean;
  /**
   * The name of the probe message. Its payload is `{}`.
   * @defaultValue `'health'`
   */
  readonly message?: string;
}

const PASSIVE_OPTIONS: OptionFields<PassiveHealth> = {
  failures: true,
  countRejections: 'true or false',
  ejectFor: true,
  maxEjectFor: true,
  maxEjected: true,
  alwaysEjectOne: 'true or false',
  likeEnvoy: 'true or false',
  interval: true,
  successRate: true,
};
const RATE_OPTIONS: OptionFields<SuccessRate> = { deviations: true, requests: true, backends: true };
const ACTIVE_OPTIONS: OptionFields<ActiveHealth> = {
  interval: true,
  timeout: true,
  down: true,
  up: true,
  endsEjection: 'true or false',
  message: true,
};

export interface BackendState extends BackendIdentity {
  inFlight: number;
  /** The number of consecutive failures. */
  failures: number;
  /** The number of ejections, minus one for each interval without an ejection. */
  ejections: number;
  /** The time on the load balancer's clock at which the ejection ends. */
  ejectedUntil: Micros;
  /** Whether active health checks consider the backend up. */
  up: boolean;
  /** The number of consecutive probe results that contradict `up`. */
  contrary: number;
  /**
   * The time at which the backend returned or will return to service, which starts its slow start. It is undefined if
   * the backend was never out of service.
   */
  backAt: Micros | undefined;
  /** With service discovery, whether the backend was not ready when the last request arrived. */
  isWithdrawn?: boolean;
  /** The number of requests that finished in the current interval. `failed` counts those that failed. */
  ended: number;
  failed: number;
}

/** Validated passive health check options. */
export interface PassiveRules {
  readonly refusals: boolean;
  readonly interval: Micros;
  readonly comparesRates: boolean;
  /** Records a failure and returns whether the backend should be ejected. */
  failed(backend: BackendState, now: Micros): boolean;
  succeeded(backend: BackendState): void;
  /** Ejects the backend unless too many are already ejected. Returns whether it did. */
  eject(backend: BackendState, all: readonly BackendState[], now: Micros): boolean;
  /** Ends an interval and returns the backends whose success rate was an outlier. */
  outliers(all: readonly BackendState[], now: Micros): readonly BackendState[];
}

export const freshBackend = ({ index, id, weight }: BackendIdentity): BackendState => ({
  index,
  id,
  weight,
  inFlight: 0,
  failures: 0,
  ejections: 0,
  ejectedUntil: 0,
  up: true,
  contrary: 0,
  backAt: undefined,
  ended: 0,
  failed: 0,
});

export const isUsable = ({ up, ejectedUntil }: BackendState, now: Micros): boolean => up && ejectedUntil <= now;

/**
 * Validates the passive health check options.
 * @throws ConfigError if an option is invalid.
 */
export function passiveRules(options: PassiveHealth): PassiveRules {
  const field = 'balancer.passive';
  checkOptions(options, PASSIVE_OPTIONS, field);
  const failures = wholeNumber(options.failures ?? 3, `${field}.failures`);
  const ejectFor = parsePeriod(options.ejectFor ?? '5s', `${field}.ejectFor`);
  const longest = parseDuration(options.maxEjectFor ?? '60s', `${field}.maxEjectFor`);
  const interval = parsePeriod(options.interval ?? '10s', `${field}.interval`);
  const { maxEjected = 0.5, alwaysEjectOne = false, likeEnvoy = false, countRejections = false, successRate } = options;
  checkFraction(maxEjected, `${field}.maxEjected`);
  const isOutlier = successRate === undefined ? () => [] : rateOutliers(successRate);
  return {
    refusals: countRejections,
    interval,
    comparesRates: successRate !== undefined,
    failed(backend, now) {
      backend.ended++;
      backend.failed++;
      if (!likeEnvoy || backend.ejectedUntil <= now) backend.failures++;
      return backend.failures >= failures;
    },
    succeeded(backend) {
      backend.ended++;
      backend.failures = 0;
    },
    eject(backend, all, now) {
      backend.failures = 0;
      if (backend.ejectedUntil > now) return false;
      const members = likeEnvoy ? all.filter(({ isWithdrawn }) => isWithdrawn !== true) : all;
      if (!members.includes(backend)) return false;
      const out = members.filter(({ ejectedUntil }) => ejectedUntil > now).length;
      if ((out + 1) / members.length > maxEjected && !(alwaysEjectOne && out === 0)) return false;
      const quiet = Math.floor((now - backend.ejectedUntil) / interval);
      // The count stops growing at the longest ejection, so that it also decays in a bounded time.
      backend.ejections = Math.min(Math.max(0, backend.ejections - quiet), Math.ceil(longest / ejectFor)) + 1;
      const end = now + Math.min(longest, ejectFor * backend.ejections);
      backend.ejectedUntil = likeEnvoy ? Math.ceil(end / interval) * interval : end;
      backend.backAt = backend.ejectedUntil;
      return true;
    },
    outliers(all, now) {
      const found = isOutlier(
        all.filter(({ ejectedUntil, isWithdrawn }) => ejectedUntil <= now && isWithdrawn !== true),
      );
      for (const backend of all) backend.ended = backend.failed = 0;
      return found;
    },
  };
}

/**
 * Implements Envoy's success rate detection: among backends with enough requests, an outlier is below mean − factor ·
 * standard deviation.
 */
function rateOutliers(options: SuccessRate) {
  const field = 'balancer.passive.successRate';
  checkOptions(options, RATE_OPTIONS, field);
  const { deviations = 1.9, requests = 100, backends = 5 } = options;
  numberWithin(deviations, `${field}.deviations`, { above: 0 });
  wholeNumber(requests, `${field}.requests`);
  wholeNumber(backends, `${field}.backends`, { min: 2 });
  return (all: readonly BackendState[]): readonly BackendState[] => {
    const evaluated = all.filter(({ ended }) => ended >= requests);
    if (evaluated.length < backends) return [];
    const rate = ({ ended, failed }: BackendState): number => 1 - failed / ended;
    const mean = evaluated.reduce((sum, one) => sum + rate(one), 0) / evaluated.length;
    const variance =
      evaluated.reduce((sum, one) => sum + (rate(one) - mean) * (rate(one) - mean), 0) / evaluated.length;
    const least = mean - deviations * maths.sqrt(variance);
    return evaluated.filter((one) => rate(one) < least);
  };
}

/** Validated active health check options. */
export interface ActiveRules {
  /** The number of failed checks in a row after which a backend is down. */
  readonly down: number;
  readonly interval: Micros;
  readonly timeout: Micros;
  readonly message: string;
  /** Records a probe result. Returns true if the backend changed between up and down. */
  probed(backend: BackendState, healthy: boolean, now: Micros): boolean;
}

/**
 * Validates the active health check options.
 * @throws ConfigError if an option is invalid.
 */
export function activeRules(options: ActiveHealth): ActiveRules {
  checkOptions(options, ACTIVE_OPTIONS, 'balancer.active');
  const interval = parsePeriod(options.interval ?? '5s', 'balancer.active.interval');
  const timeout = parseDuration(options.timeout ?? '2s', 'balancer.active.timeout');
  const down = wholeNumber(options.down ?? 2, 'balancer.active.down');
  const up = wholeNumber(options.up ?? 2, 'balancer.active.up');
  const { endsEjection = true } = options;
  if (typeof endsEjection !== 'boolean')
    throw new ConfigError('balancer.active.endsEjection', endsEjection, 'true or false');
  return {
    down,
    interval,
    timeout,
    message: options.message ?? 'health',
    probed(backend, healthy, now) {
      backend.contrary = healthy === backend.up ? 0 : backend.contrary + 1;
      const changes = backend.contrary >= (backend.up ? down : up);
      if (changes) {
        backend.up = healthy;
        backend.contrary = 0;
      }
      if (healthy && backend.up && endsEjection && backend.ejectedUntil > now) {
        backend.ejectedUntil = backend.backAt = now;
        backend.failures = backend.ended = backend.failed = 0;
      }
      if (changes && healthy) backend.backAt = Math.max(now, backend.ejectedUntil);
      return changes;
    },
  };
}
