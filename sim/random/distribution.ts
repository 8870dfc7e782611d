/**
 * Constructors of distributions. Each validates its input, throws ConfigError if it is invalid, and returns plain data
 * in integer microseconds.
 */
import type { Duration } from '../base/time.ts';
import type {
  DistributionSpec,
  Empirical,
  Erlang,
  Exponential,
  LogNormal,
  Mixture,
  Normal,
  Pareto,
  Shifted,
} from './distribution-spec.ts';
import { toDistribution } from './parse-distribution.ts';

type Fields<T> = T extends unknown ? Omit<T, 'kind'> : never;

/** Creates a distribution that always returns `value`. */
export const constant = (value: Duration): DistributionSpec => toDistribution({ kind: 'constant', value }, 'constant');

/** Creates a uniform distribution from `min` to `max`. */
export const uniform = (min: Duration, max: Duration): DistributionSpec =>
  toDistribution({ kind: 'uniform', min, max }, 'uniform');

/** Creates an exponential distribution: `exponential({ mean: '10ms' })`. */
export const exponential = (fields: Fields<Exponential>): DistributionSpec =>
  toDistribution({ kind: 'exponential', ...fields }, 'exponential');

/**
 * Creates a log-normal distribution: `logNormal({ median: '2ms', p99: '20ms' })`,
 * `logNormal({ mean: '3ms', p99: '20ms' })` or `logNormal({ median: '2ms', sigma: 0.5 })`.
 */
export const logNormal = (fields: Fields<LogNormal>): DistributionSpec =>
  toDistribution({ kind: 'logNormal', ...fields }, 'logNormal');

/** Creates a heavy-tailed Pareto distribution: `pareto({ scale: '1ms', alpha: 1.5, max: '10s' })`. */
export const pareto = (fields: Fields<Pareto>): DistributionSpec =>
  toDistribution({ kind: 'pareto', ...fields }, 'pareto');

/**
 * Creates a distribution from measured quantiles: `empirical([[0, '1ms'], [0.5, '3ms'], [0.99, '20ms'], [1, '90ms']])`.
 */
export const empirical = (points: Empirical['points']): DistributionSpec =>
  toDistribution({ kind: 'empirical', points }, 'empirical');

/**
 * Creates a weighted mixture of distributions: `mixture([{ weight: 95, of: exponential({ mean: '2ms' }) }, { weight: 5,
 * of: '200ms' }])`.
 */
export const mixture = (parts: Mixture['parts']): DistributionSpec =>
  toDistribution({ kind: 'mixture', parts }, 'mixture');

/** Creates an Erlang distribution, the sum of k exponential phases: `erlang({ k: 4, mean: '10ms' })`. */
export const erlang = (fields: Fields<Erlang>): DistributionSpec =>
  toDistribution({ kind: 'erlang', ...fields }, 'erlang');

/** Creates a normal distribution truncated at zero: `normal({ mean: '10ms', sd: '2ms' })`. */
export const normal = (fields: Fields<Normal>): DistributionSpec =>
  toDistribution({ kind: 'normal', ...fields }, 'normal');

/** Adds a constant to another distribution: `shifted({ by: '40ms', of: exponential({ mean: '2ms' }) })`. */
export const shifted = (fields: Fields<Shifted>): DistributionSpec =>
  toDistribution({ kind: 'shifted', ...fields }, 'shifted');
