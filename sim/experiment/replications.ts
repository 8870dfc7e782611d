/**
 * Independent replications of a run. Replication k of every compared configuration has the same seed, and therefore the
 * same values from every random stream that they share. With these common random numbers, differences come from the
 * designs and not from chance.
 */
import { wordList } from '../base/word-list.ts';
import { wholeNumber } from '../base/numbers.ts';
import { type OptionFields } from '../base/options.ts';
import { ConfigError } from '../base/errors.ts';
import { durationText, parseDuration, type Duration } from '../base/time.ts';
import type { FaultSchedule } from '../faults/core/schedule.ts';
import type { RunResult } from '../run/result.ts';
import { run } from '../run/run.ts';
import type { Scenario } from '../run/scenario.ts';
import { type RunTimeSeries, TimeSeriesCollector } from './time-series.ts';
import type { Estimate } from './estimate.ts';
import { runMetrics, isDuration, type RunMetrics } from './run-metrics.ts';
import { isTotal, KnownMetrics } from './known-metrics.ts';
import { checkMetrics } from './objective.ts';
import { LatencyIntervals } from './latency-interval.ts';
import { notesOf, type RunNotes } from './run-notes.ts';

/** The options that all experiments share. */
export interface ReplicationOptions {
  /** The base seed. Replication k uses the seed `<seed>/<k>`. */
  readonly seed: string;
  /**
   * The number of independent runs, from 1 to 100,000. A confidence interval needs at least two.
   * @defaultValue `5`
   */
  readonly replications?: number;
  /**
   * The names of the metrics to report (see run-metrics.ts).
   * @defaultValue Goodput, success rate and latency of the clients' requests.
   */
  readonly metrics?: readonly string[];
  /**
   * The faults to inject.
   * @defaultValue The scenario's own faults.
   */
  readonly faults?: FaultSchedule;
  /**
   * The warm-up period. Operations that were due before it ends are excluded from the metrics.
   * @defaultValue `0`
   */
  readonly warmUp?: Duration;
  /**
   * Whether to also return load, goodput and latency as time series.
   * @defaultValue `false`
   */
  readonly timeSeries?: boolean;
}

export const REPLICATION_OPTIONS: OptionFields<ReplicationOptions> = {
  seed: 'a string that seeds all randomness',
  replications: true,
  metrics: true,
  faults: true,
  warmUp: true,
  timeSeries: true,
};

/** The number of runs with each status. A run without checks counts as undecided. */
export interface StatusCounts {
  readonly held: number;
  readonly violated: number;
  readonly undecided: number;
}

/** The results of all replications of one configuration. */
export interface Replicated extends RunNotes {
  readonly params: Readonly<Record<string, unknown>>;
  readonly answers: StatusCounts;
  /**
   * The value of each metric in each replication. It is NaN if a run had no data, and 0 if a counter was never
   * incremented.
   */
  readonly runs: Readonly<Record<string, readonly number[]>>;
  /** The names of the metrics and parameters that are durations, in µs. */
  readonly durations: readonly string[];
  /** The estimate of each metric, over the runs that had data. */
  readonly figures: Readonly<Record<string, Estimate>>;
  /** Set if the runs are too short for their load, so that the confidence intervals are too narrow. */
  readonly narrow?: true;
  /** The time series, if they were requested. */
  readonly course?: RunTimeSeries;
}

/** The metrics that every run with clients has. */
const DEFAULT_METRICS: readonly string[] = wordList(`
  goodput ok latency.mean latency.p50 latency.p95 latency.p99 latency.max
`);

function replicationsOf({ replications = 5 }: ReplicationOptions): number {
  wholeNumber(replications, 'replications', { max: 100_000 });
  return replications;
}

/** Settings for one of several configurations that an experiment compares. */
export interface ConfigurationOptions {
  /**
   * Collects the metric names of all configurations. A requested counter is reported as unknown only if none of them
   * produced it.
   */
  readonly known?: KnownMetrics;
  /**
   * Whether missing metrics are a valid result, as under overload.
   * @defaultValue `false`
   */
  readonly overloaded?: boolean;
  /**
   * Measures as an SLO does: see `RunMetricsOptions.forObjectives`.
   * @defaultValue `false`
   */
  readonly forObjectives?: boolean;
  /** Called with the result of each run. */
  readonly observe?: (result: RunResult) => void;
  /** @internal Receives the results so far, and returns the number of replications to continue to. */
  readonly extend?: (soFar: Replicated, count: number) => number;
}

/**
 * Runs the replications of one configuration.
 * @throws ConfigError if an option or parameter is invalid, or if no run produces a requested metric.
 */
export function replicate(
  scenario: Scenario,
  params: Readonly<Record<string, unknown>>,
  options: ReplicationOptions,
  { known, overloaded = false, forObjectives = false, observe, extend }: ConfigurationOptions = {},
): Replicated {
  const { seed, metrics: names = DEFAULT_METRICS, faults } = options;
  if (seed === '') throw new ConfigError('seed', seed, 'a non-empty string');
  const warmUp = parseDuration(options.warmUp ?? 0, 'warmUp');
  const answers = { held: 0, violated: 0, undecided: 0 };
  const all: RunMetrics[] = [];
  const course = options.timeSeries === true ? new TimeSeriesCollector() : undefined;
  const intervals = new LatencyIntervals(names, warmUp);
  let notes: RunNotes = {};
  let last: RunResult | undefined;
  const runNext = (): void => {
    last = run(scenario, {
      seed: `${seed}/${all.length + 1}`,
      params,
      ...(faults === undefined ? {} : { faults }),
      reruns: false,
    });
    answers[last.verdicts.length === 0 ? 'undecided' : last.status]++;
    notes = notesOf(last, notes);
    observe?.(last);
    course?.add(last);
    intervals.add(last);
    if (warmUp > 0 && warmUp >= last.engine.reached)
      throw new ConfigError(
        'warmUp',
        options.warmUp,
        `less than the run's duration of ${durationText(last.engine.reached)}`,
      );
    all.push(new Map([...runMetrics(last, { warmUp, forObjectives }), ...checkMetrics(last, names)]));
  };
  const summarise = (): Replicated => {
    const value = (one: RunMetrics, name: string): number => one.get(name) ?? (isTotal(name) ? 0 : NaN);
    const runs = Object.fromEntries(names.map((name) => [name, all.map((one) => value(one, name))]));
    const seen = known ?? new KnownMetrics();
    for (const one of all) seen.add(one);
    if (options.metrics !== undefined && !overloaded)
      seen.check(known === undefined ? names : names.filter((name) => !isTotal(name)));
    const measured = Object.entries(runs).map(([name, values]) => [
      name,
      intervals.estimate(
        name,
        values.filter((x) => !Number.isNaN(x)),
      ),
    ]);
    return {
      params: last?.params ?? {},
      durations: [...names.filter(isDuration), ...(last?.durations ?? [])],
      answers,
      ...notes,
      runs,
      figures: Object.fromEntries(measured) as Replicated['figures'],
      ...(intervals.areTooShort ? { narrow: true } : {}),
      ...(course === undefined ? {} : { course: course.toJSON() }),
    };
  };
  for (let count = replicationsOf(options); ;) {
    while (all.length < count) runNext();
    const soFar = summarise();
    count = extend?.(soFar, count) ?? count;
    if (count <= all.length) return soFar;
  }
}
