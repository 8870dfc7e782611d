/**
 * Canary analysis, as in Argo Rollouts: decides from the new version's success rate whether a release may continue.
 *
 * Each measurement is successful, failed, inconclusive (between the two thresholds) or an error (too little data).
 * Errors do not count towards `count`. The release is aborted after more than `failureLimit` failures or more than
 * `consecutiveErrorLimit` consecutive errors. After more than `inconclusiveLimit` inconclusive measurements, it pauses
 * for an operator.
 */
import {
  checkOptions,
  ConfigError,
  parsePeriod,
  checkFraction,
  wholeNumber,
  type Duration,
  type Micros,
  type OptionFields,
} from '../../sim/index.ts';

export interface CanaryAnalysisOptions {
  /**
   * The interval between measurements. Must be positive.
   * @defaultValue `'1m'`
   */
  readonly interval?: Duration;
  /**
   * The number of measurements after which the version has passed.
   * @defaultValue Measurements continue until the release ends.
   */
  readonly count?: number;
  /**
   * The minimum success rate of a successful measurement, from 0 to 1.
   * @defaultValue `0.99`
   */
  readonly successRate?: number;
  /**
   * The success rate below which a measurement fails. Between this and `successRate`, it is inconclusive.
   * @defaultValue The value of `successRate`.
   */
  readonly failureRate?: number;
  /**
   * The minimum number of requests in a measurement. With fewer, it is an error.
   * @defaultValue `1`
   */
  readonly requests?: number;
  /**
   * The number of failed measurements that are tolerated.
   * @defaultValue `0`
   */
  readonly failureLimit?: number;
  /**
   * The number of inconclusive measurements that are tolerated.
   * @defaultValue `0`
   */
  readonly inconclusiveLimit?: number;
  /**
   * The number of consecutive errors that are tolerated.
   * @defaultValue `4`
   */
  readonly consecutiveErrorLimit?: number;
}

const OPTIONS: OptionFields<CanaryAnalysisOptions> = {
  interval: true,
  count: true,
  successRate: true,
  failureRate: true,
  requests: true,
  failureLimit: true,
  inconclusiveLimit: true,
  consecutiveErrorLimit: true,
};

export type Measurement = 'successful' | 'failed' | 'inconclusive' | 'error';

/** The number of requests served, and how many of them failed. */
export interface RequestCounts {
  readonly served: number;
  readonly failed: number;
}

export interface CanaryAnalysis {
  readonly interval: Micros;
  /**
   * Classifies one measurement. `served` includes the failed requests. With a `baseline`, which also needs the minimum
   * number of requests, only failures above the baseline's rate count.
   */
  measure(answers: RequestCounts, baseline?: RequestCounts): Measurement;
  /** Returns the verdict for a sequence of measurements, or `running` if it is not yet decided. */
  assess(measurements: readonly Measurement[]): Measurement | 'running';
}

/**
 * Creates the rules of an automated canary analysis, as in Argo Rollouts.
 * @throws ConfigError if an option is invalid.
 */
export function canaryAnalysis(options: CanaryAnalysisOptions = {}): CanaryAnalysis {
  checkOptions(options, OPTIONS, 'canaryAnalysis');
  const { count, successRate = 0.99, requests = 1, failureLimit = 0, inconclusiveLimit = 0 } = options;
  const { failureRate = successRate, consecutiveErrorLimit = 4 } = options;
  if (count !== undefined) wholeNumber(count, 'canaryAnalysis.count');
  checkFraction(successRate, 'canaryAnalysis.successRate');
  if (checkFraction(failureRate, 'canaryAnalysis.failureRate') > successRate)
    throw new ConfigError('canaryAnalysis.failureRate', failureRate, `at most successRate, ${successRate}`);
  wholeNumber(requests, 'canaryAnalysis.requests');
  for (const [field, limit] of Object.entries({ failureLimit, inconclusiveLimit, consecutiveErrorLimit }))
    wholeNumber(limit, `canaryAnalysis.${field}`, { min: 0 });
  return {
    interval: parsePeriod(options.interval ?? '1m', 'canaryAnalysis.interval'),
    measure({ served, failed }, baseline) {
      if (served < requests || (baseline !== undefined && baseline.served < requests)) return 'error';
      // Compare request counts instead of rates, so that rounding cannot put 99 of 100 below 99%.
      const usual = baseline === undefined ? 0 : (baseline.failed / baseline.served) * served;
      const good = served - Math.max(0, failed - usual);
      if (good >= successRate * served - ROUNDING) return 'successful';
      return good < failureRate * served - ROUNDING ? 'failed' : 'inconclusive';
    },
    assess(measurements) {
      const seen = { successful: 0, failed: 0, inconclusive: 0, error: 0 };
      let errors = 0;
      for (const one of measurements) {
        seen[one]++;
        errors = one === 'error' ? errors + 1 : 0;
        if (seen.failed > failureLimit) return 'failed';
        if (seen.inconclusive > inconclusiveLimit) return 'inconclusive';
        if (errors > consecutiveErrorLimit) return 'error';
        if (seen.successful + seen.failed + seen.inconclusive === count) return 'successful';
      }
      return 'running';
    },
  };
}

const ROUNDING = 1e-9;
