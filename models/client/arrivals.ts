/**
 * The interface of arrival processes, which schedule the operations of an open loop.
 *
 * A process consists of plain functions over plain state that the client owns. It samples each arrival from that
 * arrival's own random source, so adding or removing an operation does not change the others. It never depends on the
 * system under load. It follows the client's clock, so a restarted client sees the same peaks and bursts.
 */
import { ConfigError, NEVER, compile, exponential, s, toDistribution } from '../../sim/index.ts';
import type { Distribution, KeyedRandom, Micros, RandomSource, Sampler } from '../../sim/index.ts';
import type { RateShape } from './rate-shape.ts';

/** The inputs for scheduling the next arrival. */
export interface ArrivalContext {
  /** The time of the previous arrival, or the start, in unrounded µs on the client's clock. */
  readonly after: number;
  /** The start time of the workload. */
  readonly from: Micros;
  /** The rate multiplier of a traffic spike, or 1 if there is none. */
  readonly factor: number;
  /** The random source of this arrival. */
  readonly draws: RandomSource;
  /** The client's random source for values that do not belong to a single arrival. */
  readonly shared: KeyedRandom;
}

export interface ArrivalProcess<S> {
  readonly name: string;
  init(): S;
  /** Returns the time from `after` to the next arrival in unrounded µs, or `NEVER` if there are no more. */
  gap(state: S, arriving: ArrivalContext): number;
  /** Returns the index of the trace entry for the arrival that was just scheduled. */
  entry?(state: S): number;
}

/** An arrival process with its state type erased. */
export type AnyArrivals = ArrivalProcess<unknown>;

const ONE_SECOND = compile(exponential({ mean: s(1) }));

/** Samples the inter-arrival time of a Poisson process with `rate` arrivals per second. */
export const poissonGap = (rate: number, source: RandomSource): number => ONE_SECOND.sampleReal(source) / rate;

/**
 * Creates Poisson arrivals at a constant rate per second.
 * @throws ConfigError if the rate is not positive or is above 1e9.
 */
export function poisson(rate: number): AnyArrivals {
  if (!(rate > 0 && rate <= 1e9))
    throw new ConfigError('workload.rate', rate, 'a rate per second above 0 and at most 1e9');
  return {
    name: 'poisson',
    init: () => undefined,
    gap: (_state, { draws, factor }) => poissonGap(rate, draws) / factor,
  };
}

/**
 * Creates a renewal process, whose inter-arrival times are independent samples of one distribution.
 * @throws ConfigError if the mean is not positive.
 */
export function renewal(gap: Distribution): AnyArrivals {
  const law: Sampler = compile(toDistribution(gap, 'workload.gap'));
  if (!(law.mean > 0)) throw new ConfigError('workload.gap', gap, 'a distribution with a mean above 0');
  return { name: 'renewal', init: () => undefined, gap: (_state, { draws, factor }) => law.sampleReal(draws) / factor };
}

/**
 * Creates Poisson arrivals with a time-varying rate, by thinning (P. A. W. Lewis, G. S. Shedler, "Simulation of
 * nonhomogeneous Poisson processes by thinning", 1979). Candidates are generated at an upper bound of the rate, and one
 * at time t is accepted with probability rate(t) / bound. The method is exact for any rate function.
 */
export function thinned(shape: RateShape): AnyArrivals {
  return {
    name: shape.name,
    init: () => undefined,
    gap(_state, { after, factor, draws }) {
      let at = after;
      while (at < NEVER) {
        const { rate, until } = shape.bound(at);
        // A bound is valid only until `until`. The exponential is memoryless, so a later candidate can be resampled
        // from there.
        const candidate = rate > 0 ? at + poissonGap(rate * factor, draws) : Infinity;
        if (candidate >= until) {
          at = until;
          continue;
        }
        at = candidate;
        if (draws.next() * rate < shape.at(at)) return at - after;
      }
      return NEVER;
    },
  };
}
