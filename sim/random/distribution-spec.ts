/**
 * Probability distributions of durations, as plain data that scenarios, files and results can hold. `compile`
 * (sampler.ts) turns one into a sampler. Wherever a distribution is expected, a plain duration means a constant:
 * `latency: '5ms'`.
 */
import type { Duration } from '../base/time.ts';

/** A constant duration. */
export interface Constant {
  readonly kind: 'constant';
  readonly value: Duration;
}

/** A uniform distribution from `min` to `max`. */
export interface Uniform {
  readonly kind: 'uniform';
  readonly min: Duration;
  readonly max: Duration;
}

/** An exponential distribution with a positive mean. It models the time between independent arrivals. */
export interface Exponential {
  readonly kind: 'exponential';
  readonly mean: Duration;
}

/**
 * A log-normal distribution, the usual shape of service times and latencies. Specify the median and `sigma` (the
 * standard deviation of the logarithm, 0…10), the median and p99, or the mean and p99. In the last form p99 can be at
 * most 14.97 times the mean, which is the limit for any log-normal distribution.
 */
export type LogNormal =
  | { readonly kind: 'logNormal'; readonly median: Duration; readonly sigma: number }
  | { readonly kind: 'logNormal'; readonly median: Duration; readonly p99: Duration }
  | { readonly kind: 'logNormal'; readonly mean: Duration; readonly p99: Duration };

/**
 * A heavy-tailed Pareto distribution: P(X > x) = (scale / x)^alpha for x ≥ `scale`, with alpha from 0.05 to 100. The
 * mean is infinite for alpha ≤ 1, and the variance for alpha ≤ 2. With `max` it is the bounded Pareto distribution,
 * truncated at `max`.
 */
export interface Pareto {
  readonly kind: 'pareto';
  readonly scale: Duration;
  readonly alpha: number;
  readonly max?: Duration;
}

/**
 * A distribution of measured quantiles, from [0, minimum] to [1, maximum], with linear interpolation. Quantiles and
 * values must ascend.
 */
export interface Empirical {
  readonly kind: 'empirical';
  readonly points: readonly (readonly [quantile: number, value: Duration])[];
}

/** A mixture: each sample comes from one of several distributions, chosen in proportion to its weight. */
export interface Mixture {
  readonly kind: 'mixture';
  readonly parts: readonly { readonly weight: number; readonly of: DistributionSpec | Duration }[];
}

/**
 * An Erlang distribution: the sum of k exponential phases, with k from 1 to 1000. Its standard deviation is mean / √k.
 */
export interface Erlang {
  readonly kind: 'erlang';
  readonly k: number;
  readonly mean: Duration;
}

/** A normal distribution truncated at zero. If the mean is below three `sd`, the truncation raises it noticeably. */
export interface Normal {
  readonly kind: 'normal';
  readonly mean: Duration;
  readonly sd: Duration;
}

/** Another distribution plus the constant `by`, such as a propagation delay. */
export interface Shifted {
  readonly kind: 'shifted';
  readonly by: Duration;
  readonly of: DistributionSpec | Duration;
}

/** A distribution of durations as JSON, as the constructors return it. Options accept the wider type `Distribution`. */
export type DistributionSpec =
  | Constant
  | Uniform
  | Exponential
  | LogNormal
  | Pareto
  | Empirical
  | Mixture
  | Erlang
  | Normal
  | Shifted;

/** The type of every option that takes a distribution. A plain duration means a constant. */
export type Distribution = DistributionSpec | Duration;
