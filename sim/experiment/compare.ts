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
export function compareDesigns(first: Design, second: Design, given: ReplicationOptions): Comparison {
  const options = checkOptions(given, REPLICATION_OPTIONS, 'compareDesigns');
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

function compareMetric(name: string, a: Replicated, b: Replicated): ComparedMetric {
  const pairs = (a.runs[name] ?? []).map((figure, k) => (b.runs[name]?.[k] ?? NaN) - figure);
  const difference = estimate(pairs.filter((x) => !Number.isNaN(x)));
  const { mean, halfWidth, min, max } = difference;
  const secondIs =
    min === 0 && max === 0
      ? 'the same'
      : mean - halfWidth > 0
        ? 'higher'
        : mean + halfWidth < 0
          ? 'lower'
          : 'not shown to differ';
  return { name, first: a.figures[name] as Estimate, second: b.figures[name] as Estimate, difference, secondIs };
}
