/**
 * Peak EWMA, as in Finagle (`PeakEwma`), Linkerd and the NGINX Ingress Controller: sample two backends and pick the one
 * with the lower cost.
 *
 * The cost is average latency · (inFlight + 1). The moving average jumps *up* immediately and decays slowly, so traffic
 * leaves a slow backend after one response or timeout. Round robin would keep sending to it, and least connections
 * would first have to fill it.
 *
 * The average also decays while the backend is idle. After a few `decay` periods it looks cheap again and receives a
 * request that re-measures it. A backend that has never responded costs nothing for its first request, and `PENALTY`
 * while that request is in flight.
 *
 * A backend that fails *fast* looks cheap. Use passive health checks to eject it.
 */
import {
  checkOptions,
  maths,
  parsePeriod,
  wholeNumber,
  type Duration,
  type Micros,
  type OptionFields,
} from '../../sim/index.ts';
import { sampleDistinct } from './sample-distinct.ts';
import type { BackendView, BalancerPolicy } from './policy.ts';

export interface PeakEwmaOptions {
  /**
   * The time constant of the moving average: after this time, a sample has 1/e of its weight. Must be positive.
   * @defaultValue `'10s'`, as in Finagle.
   */
  readonly decay?: Duration;
  /**
   * The number of backends to compare, at least 1. `Infinity` compares all.
   * @defaultValue `2`
   */
  readonly choices?: number;
}

const PEAK_EWMA_OPTIONS: OptionFields<PeakEwmaOptions> = { decay: true, choices: true };

export interface PeakEwmaState {
  /** The average latency in µs, by backend index. `at` holds the time of each average's last update. */
  cost: number[];
  at: Micros[];
}

/** A cost greater than any real latency (about four years). */
const PENALTY = 2 ** 47;

/**
 * Creates a latency-aware load balancing policy that picks the cheaper of two random backends by Peak EWMA.
 * @throws ConfigError if an option is invalid.
 */
export function peakEwma(options: PeakEwmaOptions = {}): BalancerPolicy<PeakEwmaState> {
  checkOptions(options, PEAK_EWMA_OPTIONS, 'peakEwma');
  const decay = parsePeriod(options.decay ?? '10s', 'peakEwma.decay');
  const choices = wholeNumber(options.choices ?? 2, 'peakEwma.choices', { max: Infinity });
  const observe = ({ cost, at }: PeakEwmaState, index: number, latency: number, now: Micros): number => {
    const old = cost[index] as number;
    const kept = maths.exp(-Math.max(0, now - (at[index] as number)) / decay);
    const average = latency > old ? latency : old * kept + latency * (1 - kept);
    cost[index] = average;
    at[index] = now;
    return average;
  };
  return {
    name: 'peak-ewma',
    init(backends) {
      const size = Math.max(...backends.map(({ index }) => index)) + 1;
      return { cost: Array.from({ length: size }, () => 0), at: Array.from({ length: size }, () => 0) };
    },
    pick(state, candidates, { now, random }) {
      const load = ({ index, inFlight, weight }: BackendView): number => {
        // Observing a latency of 0 only decays the average by the elapsed time.
        const cost = observe(state, index, 0, now);
        return (cost === 0 && inFlight > 0 ? PENALTY + inFlight : cost * (inFlight + 1)) / weight;
      };
      if (candidates.length === 1) return (candidates[0] as BackendView).index;
      let best = -1;
      let least = Infinity;
      for (const candidate of sampleDistinct(candidates, choices, random)) {
        const mine = load(candidate);
        if (best >= 0 && mine >= least) continue;
        best = candidate.index;
        least = mine;
      }
      return best;
    },
    ended: (state, backend, { latency, now }) => void observe(state, backend, latency, now),
  };
}
