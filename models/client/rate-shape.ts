/**
 * Time-varying request rates, such as a daily cycle, a product launch or a load test. A shape is a pure function of the
 * client's clock, and arrivals follow it as a Poisson process: `openLoop({ rate: diurnal({ … }) })`.
 */
import {
  ConfigError,
  checkOptions,
  maths,
  parseDuration,
  parsePeriod,
  checkFraction,
  checkMethods,
  type Duration,
  type Micros,
  type OptionFields,
} from '../../sim/index.ts';
import { countAtMost } from '../../sim/base/binary-search.ts';

export interface RateShape {
  readonly name: string;
  /** Returns the arrivals per second at time `t`, at least 0. */
  at(t: number): number;
  /** Returns an upper bound of the rate from `t` until a later time, which may be `Infinity`. */
  bound(t: number): { readonly rate: number; readonly until: number };
}

/** A time on the client's clock and a rate in operations per second. */
export type RatePoint = readonly [at: Duration, rate: number];

const rateOf = (rate: number, field: string): number => {
  if (rate >= 0 && rate <= 1e9) return rate;
  throw new ConfigError(field, rate, 'a rate per second from 0 to 1e9');
};

interface Points {
  readonly at: readonly Micros[];
  readonly rate: readonly number[];
}

/** Parses rate points and checks that their times increase. */
function pointsOf(points: readonly RatePoint[], field: string): Points {
  if (points.length === 0) throw new ConfigError(field, points, 'at least one point');
  const at = points.map(([time], i) => parseDuration(time, `${field}[${i}]`));
  const late = at.findIndex((time, i) => i > 0 && time <= (at[i - 1] as number));
  if (late >= 0) throw new ConfigError(`${field}[${late}]`, points[late], 'a time after the previous point');
  return { at, rate: points.map(([, rate], i) => rateOf(rate, `${field}[${i}]`)) };
}

/** Returns the index of the last point at or before `t`, or −1 if there is none. */
function lastAt({ at }: Points, t: number): number {
  return countAtMost(at, t) - 1;
}

/**
 * Creates a stepped rate, such as `steps([['0s', 100], ['30s', 400]])`. Each rate applies from its time on, and the
 * rate is 0 before the first.
 * @throws ConfigError if a point is invalid.
 */
export function steps(points: readonly RatePoint[]): RateShape {
  const known = pointsOf(points, 'steps');
  const at = (t: number): number => known.rate[lastAt(known, t)] ?? 0;
  return { name: 'steps', at, bound: (t) => ({ rate: at(t), until: known.at[lastAt(known, t) + 1] ?? Infinity }) };
}

/**
 * Creates a rate that ramps linearly between the points and is constant before the first and after the last.
 * @throws ConfigError if a point is invalid.
 */
export function ramp(points: readonly RatePoint[]): RateShape {
  const known = pointsOf(points, 'ramp');
  const end = known.at.length - 1;
  const atPoint = (i: number): Micros => known.at[i] as Micros;
  const rate = (i: number): number => known.rate[Math.max(0, i)] as number;
  return {
    name: 'ramp',
    at(t) {
      const left = lastAt(known, t);
      if (left < 0 || left === end) return rate(left);
      const grown = (t - atPoint(left)) / (atPoint(left + 1) - atPoint(left));
      return rate(left) + (rate(left + 1) - rate(left)) * grown;
    },
    bound(t) {
      const left = lastAt(known, t);
      if (left === end) return { rate: rate(end), until: Infinity };
      return { rate: Math.max(rate(left), rate(left + 1)), until: atPoint(left + 1) };
    },
  };
}

/** A time on the client's clock, and the rate per second or the shape that applies from then on. */
export type RatePiece = readonly [at: Duration, rate: number | RateShape];

/**
 * Joins rates and shapes, such as `piecewise([['0s', 100], ['30s', diurnal({ mean: 200 })]])`. Each piece applies from
 * its time until the next one, and the rate is 0 before the first. A shape keeps its own times.
 * @throws ConfigError if a piece is invalid.
 */
export function piecewise(pieces: readonly RatePiece[]): RateShape {
  const known = pointsOf(
    pieces.map(([at, rate]) => [at, typeof rate === 'number' ? rate : 0]),
    'piecewise',
  );
  const shapes = pieces.map(([, rate], i) =>
    typeof rate === 'number' ? undefined : checkMethods(rate, ['at', 'bound'], `piecewise[${i}]`, 'a rate or a shape'),
  );
  return {
    name: 'piecewise',
    at(t) {
      const index = lastAt(known, t);
      return shapes[index]?.at(t) ?? known.rate[index] ?? 0;
    },
    bound(t) {
      const index = lastAt(known, t);
      const { rate, until } = shapes[index]?.bound(t) ?? { rate: known.rate[index] ?? 0, until: Infinity };
      return { rate, until: Math.min(until, known.at[index + 1] ?? Infinity) };
    },
  };
}

export interface DiurnalOptions {
  /** The mean rate over one period, in operations per second. */
  readonly mean: number;
  /**
   * The relative amplitude, from 0 to 1. The peak is mean · (1 + swing) and the trough is mean · (1 − swing).
   * @defaultValue `0.5`
   */
  readonly swing?: number;
  /**
   * The length of one cycle. Use about a minute to fit a "day" into a short run. Must be positive.
   * @defaultValue `'24h'`
   */
  readonly period?: Duration;
  /**
   * The time of the first peak.
   * @defaultValue A quarter of the period.
   */
  readonly peakAt?: Duration;
}

const DIURNAL_OPTIONS: OptionFields<DiurnalOptions> = {
  mean: 'a rate per second',
  swing: true,
  period: true,
  peakAt: true,
};

/**
 * Creates a sinusoidal rate that models a daily traffic cycle.
 * @throws ConfigError if an option is invalid.
 */
export function diurnal(options: DiurnalOptions): RateShape {
  checkOptions(options, DIURNAL_OPTIONS, 'diurnal');
  const { swing = 0.5 } = options;
  const mean = rateOf(options.mean, 'diurnal.mean');
  const period = parsePeriod(options.period ?? '24h', 'diurnal.period');
  checkFraction(swing, 'diurnal.swing');
  const peakAt = parseDuration(options.peakAt ?? Math.round(period / 4), 'diurnal.peakAt');
  return {
    name: 'diurnal',
    at: (t) => mean * (1 + swing * maths.cos((2 * maths.PI * ((t - peakAt) % period)) / period)),
    bound: () => ({ rate: mean * (1 + swing), until: Infinity }),
  };
}

export interface FlashCrowdOptions {
  /** The rate before the spike and long after it, in operations per second. */
  readonly base: number;
  /** The rate at the top of the spike, in operations per second. It must be at least `base`. */
  readonly peak: number;
  /** The time at which the spike starts. */
  readonly at: Duration;
  /**
   * The duration of the linear rise from base to peak.
   * @defaultValue `'1s'`
   */
  readonly rise?: Duration;
  /**
   * How long the rate stays at the peak.
   * @defaultValue `0`
   */
  readonly hold?: Duration;
  /**
   * The half-life with which the rate decays back to the base. Must be positive.
   * @defaultValue `'10s'`
   */
  readonly halfLife?: Duration;
}

const FLASH_CROWD_OPTIONS: OptionFields<FlashCrowdOptions> = {
  base: 'a rate per second',
  peak: 'a rate per second',
  at: 'a duration such as "250ms"',
  rise: true,
  hold: true,
  halfLife: true,
};

/**
 * Creates a traffic spike (flash crowd) with a sudden rise, a plateau and a slow decay: the three phases of I. Ari et
 * al., "Managing flash crowds on the Internet", MASCOTS 2003.
 * @throws ConfigError if an option is invalid.
 */
export function flashCrowd(options: FlashCrowdOptions): RateShape {
  checkOptions(options, FLASH_CROWD_OPTIONS, 'flashCrowd');
  const base = rateOf(options.base, 'flashCrowd.base');
  const peak = rateOf(options.peak, 'flashCrowd.peak');
  const at = parseDuration(options.at, 'flashCrowd.at');
  const top = at + parseDuration(options.rise ?? '1s', 'flashCrowd.rise');
  const ends = top + parseDuration(options.hold ?? 0, 'flashCrowd.hold');
  const halfLife = parsePeriod(options.halfLife ?? '10s', 'flashCrowd.halfLife');
  if (peak < base) throw new ConfigError('flashCrowd.peak', peak, `at least the base, ${base}`);
  // After 60 half-lives, the excess rate is negligible.
  const over = ends + 60 * halfLife;
  const rate = (t: number): number => {
    if (t < at) return base;
    if (t < top) return base + ((peak - base) * (t - at)) / (top - at);
    if (t < ends) return peak;
    return t < over ? base + (peak - base) * maths.exp((-maths.LN2 * (t - ends)) / halfLife) : base;
  };
  return {
    name: 'flash-crowd',
    at: rate,
    bound(t) {
      if (t < at) return { rate: base, until: at };
      if (t < ends) return { rate: peak, until: ends };
      // The rate only decreases from here on.
      return { rate: rate(t), until: t < over ? t + halfLife : Infinity };
    },
  };
}

/**
 * Adds several rate shapes, such as a traffic spike on top of a daily cycle.
 * @throws ConfigError if the list is empty.
 */
export function sumOf(shapes: readonly RateShape[]): RateShape {
  if (shapes.length === 0) throw new ConfigError('sumOf', shapes, 'at least one shape');
  return {
    name: 'sum',
    at: (t) => shapes.reduce((sum, shape) => sum + shape.at(t), 0),
    bound(t) {
      const bounds = shapes.map((shape) => shape.bound(t));
      return {
        rate: bounds.reduce((sum, { rate }) => sum + rate, 0),
        until: Math.min(...bounds.map(({ until }) => until)),
      };
    },
  };
}
