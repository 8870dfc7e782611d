/**
 * Compares two designs with common random numbers: replication k of both has the same seed. The result is the mean of
 * the paired differences, with a paired-t interval (Law, Simulation Modeling and Analysis, §10.2), which is much
 * narrower than two separate intervals.
 */
import { checkOptions, type OptionFields } from '../base/options.ts';
import { ConfigError } from '../base/errors.ts';
import type { Scenario } from '../run/scenario.ts';
import { estimate, type Estimate } from './estimate.ts';
import { KnownMetrics } from './known-metrics.ts';
import { REPLICATION_OPTIONS, replicate, type Replicated, type ReplicationOptions } from './replications.ts';

/** A scenario with parameter values, as one side of a comparison. */
export interface Design {
  /** The scenario to run. */
  readonly scenario: Scenario;
  /**
   * The scenario's parameter values.
   * @defaultValue The scenario's defaults.
   */
  readonly params?: Readonly<Record<string, unknown>>;
}

const DESIGN: OptionFields<Design> = { scenario: 'a scenario created by defineScenario', params: true };

/** The estimates of one metric for two designs, and their difference. */
export interface ComparedMetric {
  readonly name: string;
  readonly first: Estimate;
  readonly second: Estimate;
  /** The second value minus the first, over the pairs of runs in which both have data. */
  readonly difference: Estimate;
  /** The conclusion: `higher` or `lower` if the confidence interval of the difference excludes zero. */
  readonly secondIs: 'higher' | 'lower' | 'the same' | 'not shown to differ';
  /** Set if fewer than three pairs have data. Two values can agree by chance, so they show no difference. */
  readonly tooFewRuns?: true;
}

/** The result of `compareDesigns`. */
export interface Comparison {
  readonly first: Replicated;
  readonly second: Replicated;
  readonly figures: readonly ComparedMetric[];
}

/**
 * Runs two designs with the same seeds and compares their metrics, with confidence intervals.
 * @throws ConfigError if there are fewer than two replications, or if an option, a parameter or a metric name is
 * invalid.
 */
export function compareDesigns(first: Design, second: Design, options: ReplicationOptions): Comparison {
  checkOptions(options, REPLICATION_OPTIONS, 'compareDesigns');
  checkOptions(first, DESIGN, 'compareDesigns: first');
  checkOptions(second, DESIGN, 'compareDesigns: second');
  const { replications = 5 } = options;
  if (replications < 2)
    throw new ConfigError('replications', replications, 'at least 2: one pair of runs gives no confidence interval');
  const known = new KnownMetrics();
  const [a, b] = [first, second].map(({ scenario, params = {} }) =>
    replicate(scenario, params, { ...options, timeSeries: true }, { known }),
  ) as [Replicated, Replicated];
  known.check(options.metrics ?? []);
  const figures = Object.keys(a.runs).map((name) => compareMetric(name, a, b));
  return { first: a, second: b, figures };
}

const MIN_PAIRS = 3;
const PERCENTILE = /\.p\d+$/;
/** The relative error of a percentile from a histogram. Runs that differ by less report the same value. */
const PERCENTILE_ERROR = 1 / 128;

function compareMetric(name: string, a: Replicated, b: Replicated): ComparedMetric {
  const pairs = (a.runs[name] ?? []).map((figure, k) => (b.runs[name]?.[k] ?? NaN) - figure);
  const first = a.figures[name] as Estimate;
  const second = b.figures[name] as Estimate;
  const paired = estimate(pairs.filter((x) => !Number.isNaN(x)));
  const { n, mean, min, max } = paired;
  if (min === 0 && max === 0) return { name, first, second, difference: paired, secondIs: 'the same' };
  const resolution = PERCENTILE.test(name) ? PERCENTILE_ERROR * (first.mean + second.mean) : 0;
  const halfWidth = Math.max(paired.halfWidth, resolution);
  const compared = { name, first, second, difference: { ...paired, halfWidth } };
  if (n < MIN_PAIRS) return { ...compared, secondIs: 'not shown to differ', ...(n > 0 ? { tooFewRuns: true } : {}) };
  return { ...compared, secondIs: mean > halfWidth ? 'higher' : mean < -halfWidth ? 'lower' : 'not shown to differ' };
}
