/**
 * Workloads, which decide when operations start.
 *
 * An *open loop* sends operations regardless of responses, like the users of a public service: they keep arriving when
 * the system slows down. A *closed loop* has a fixed number of users who each wait for the response, think, and
 * continue, so the load drops when the system slows down (B. Schroeder, A. Wierman, M. Harchol-Balter, "Open versus
 * closed: a cautionary tale", NSDI 2006). This choice decides whether a test can observe overload at all.
 *
 * An open loop measures latency from the *intended* start, even if the client was paused or had no free connection.
 * Measuring from the actual send would hide exactly the delays that matter ("coordinated omission", G. Tene). A closed
 * loop with `pace` also measures from the intended start.
 */
import {
  ConfigError,
  checkOptions,
  compile,
  parseDuration,
  parsePeriod,
  toDistribution,
  wholeNumber,
  checkMethods,
  type OptionFields,
  type Distribution,
  type Duration,
  type Micros,
  type RandomSource,
} from '../../sim/index.ts';
import { poisson, renewal, thinned, type AnyArrivals } from './arrivals.ts';
import type { RateShape } from './rate-shape.ts';

interface Span {
  /**
   * The total number of operations across all users. The count starts again after a restart.
   * @defaultValue No limit.
   */
  readonly operations?: number;
  /**
   * The time on the client's clock at which the workload starts.
   * @defaultValue `0`
   */
  readonly from?: Duration;
  /**
   * The time on the client's clock from which no operation starts. It must be after `from`.
   * @defaultValue No limit.
   */
  readonly until?: Duration;
}

const SPAN_OPTIONS: OptionFields<Span> = { operations: true, from: true, until: true };

export interface OpenLoopOptions extends Span {
  /**
   * The rate of Poisson arrivals per second: a positive number, or a shape such as `diurnal`, `steps`, `ramp` or
   * `flashCrowd`.
   */
  readonly rate?: number | RateShape;
  /**
   * The time between arrivals, as an alternative to `rate`: a fixed duration, or any distribution with a positive mean.
   */
  readonly gap?: Distribution;
  /** An arrival process such as `bursts` or `replayTrace`, as an alternative to `rate`. */
  readonly arrivals?: AnyArrivals;
  /**
   * The maximum number of operations in progress. Further operations queue in the client, which adds to their latency.
   * @defaultValue No limit.
   */
  readonly concurrency?: number;
}

const OPEN_LOOP_OPTIONS: OptionFields<OpenLoopOptions> = {
  ...SPAN_OPTIONS,
  rate: true,
  gap: true,
  arrivals: true,
  concurrency: true,
};

export interface ClosedLoopOptions extends Span {
  /**
   * The number of users, at least 1. Each has at most one operation in progress.
   * @defaultValue `1`
   */
  readonly users?: number;
  /**
   * The think time between a response and the user's next operation, and before the first operation.
   * @defaultValue `0`
   */
  readonly think?: Distribution;
  /**
   * A fixed interval between the intended starts of each user's operations, as an alternative to `think`. Users are
   * evenly staggered. A late operation starts immediately, and its latency counts from the intended start. Must be
   * positive.
   */
  readonly pace?: Duration;
  /**
   * Whether each user starts at a random point of its first think time, as if the load had been running for long.
   * Otherwise, users with a constant think time all send their first operation at the same moment.
   * @defaultValue `false`
   */
  readonly stagger?: boolean;
}

const CLOSED_LOOP_OPTIONS: OptionFields<ClosedLoopOptions> = {
  ...SPAN_OPTIONS,
  users: true,
  think: true,
  pace: true,
  stagger: true,
};

/** A validated workload, created by `openLoop` or `closedLoop`. */
export interface Workload {
  readonly kind: 'open' | 'closed';
  /** The arrival process of an open loop. */
  readonly arrivals: AnyArrivals;
  /** Samples a think time, in unrounded µs. */
  readonly think: (source: RandomSource) => number;
  /** Samples the time before the first operation of a user, if it differs from the think time. */
  readonly firstThink?: (source: RandomSource) => number;
  readonly pace: Micros | undefined;
  readonly users: number;
  readonly concurrency: number;
  readonly operations: number;
  readonly from: Micros;
  readonly until: Micros;
}

function spanOf(options: Span): Pick<Workload, 'operations' | 'from' | 'until'> {
  const from = parseDuration(options.from ?? 0, 'workload.from');
  const until = options.until === undefined ? Infinity : parseDuration(options.until, 'workload.until');
  if (until <= from) throw new ConfigError('workload.until', options.until, `a time after from (${from} µs)`);
  return {
    operations: wholeNumber(options.operations ?? Infinity, 'workload.operations', { max: Infinity }),
    from,
    until,
  };
}

/**
 * Creates an open-loop workload, in which requests arrive regardless of responses. Specify exactly one of `rate`, `gap`
 * and `arrivals`.
 * @throws ConfigError if an option is invalid.
 */
export function openLoop(options: OpenLoopOptions): Workload {
  checkOptions(options, OPEN_LOOP_OPTIONS, 'workload');
  const { rate, gap, arrivals, concurrency = Infinity } = options;
  if ([rate, gap, arrivals].filter((one) => one !== undefined).length !== 1)
    throw new ConfigError(
      'workload',
      { rate, gap, arrivals: arrivals?.name },
      'exactly one of rate (operations per second), gap (a distribution) and arrivals (a process)',
    );
  if (arrivals !== undefined)
    checkMethods(arrivals, ['init', 'gap'], 'workload.arrivals', 'a process, such as bursts([…])');
  return {
    kind: 'open',
    arrivals: arrivals ?? (gap === undefined ? ratedArrivals(rate as number | RateShape) : renewal(gap)),
    think: () => 0,
    pace: undefined,
    users: 0,
    concurrency: wholeNumber(concurrency, 'workload.concurrency', { max: Infinity }),
    ...spanOf(options),
  };
}

function ratedArrivals(rate: number | RateShape): AnyArrivals {
  if (typeof rate === 'number') return poisson(rate);
  return thinned(checkMethods(rate, ['at', 'bound'], 'workload.rate', 'a rate per second, or a shape'));
}

/**
 * Creates a closed-loop workload, in which each user waits for a response before sending the next request.
 * @throws ConfigError if an option is invalid.
 */
export function closedLoop(options: ClosedLoopOptions = {}): Workload {
  checkOptions(options, CLOSED_LOOP_OPTIONS, 'workload');
  const { users = 1, think, pace } = options;
  wholeNumber(users, 'workload.users');
  if (think !== undefined && pace !== undefined)
    throw new ConfigError('workload.pace', pace, 'either think or pace, not both');
  const beat = pace === undefined ? undefined : parsePeriod(pace, 'workload.pace');
  const sample = compile(toDistribution(think ?? 0, 'workload.think')).sampleReal;
  return {
    kind: 'closed',
    arrivals: NO_ARRIVALS,
    think: sample,
    ...(options.stagger === true ? { firstThink: (source: RandomSource) => residual(sample, source) } : {}),
    pace: beat,
    users,
    concurrency: Infinity,
    ...spanOf(options),
  };
}

const RESIDUAL_SAMPLES = 32;

/** Samples the remainder of an interval that is in progress at a random moment, which tends to fall into a long one. */
function residual(sample: (source: RandomSource) => number, source: RandomSource): number {
  const intervals = Array.from({ length: RESIDUAL_SAMPLES }, () => sample(source));
  let left = source.next() * intervals.reduce((sum, one) => sum + one, 0);
  for (const interval of intervals) {
    if (left <= interval) break;
    left -= interval;
  }
  return left;
}

/** The placeholder arrival process of a closed loop, which never produces an arrival. */
const NO_ARRIVALS: AnyArrivals = { name: 'none', init: () => undefined, gap: () => Infinity };
