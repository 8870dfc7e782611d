/**
 * Bursty traffic: Poisson arrivals whose rate cycles through phases of random length, such as on and off. With
 * exponential phases, this is a Markov-modulated Poisson process (W. Fischer, K. Meier-Hellstern, "The Markov-modulated
 * Poisson process cookbook", 1993). Its counts vary more than those of a Poisson process with the same mean, which
 * fills queues at loads that look safe.
 *
 * The phases are independent of the arrivals, so traffic spikes and crashes do not move them.
 */
import { ConfigError, NEVER, compile, type Distribution, type Sampler } from '../../sim/index.ts';
import { poissonGap, type AnyArrivals, type ArrivalProcess } from './arrivals.ts';

export interface Phase {
  /** The number of operations per second during the phase, at least 0. */
  readonly rate: number;
  /**
   * The distribution of the phase's duration, with a positive mean. Use an exponential for a Markov-modulated process.
   */
  readonly lasts: Distribution;
}

interface BurstState {
  /** The number of the current phase, counted from time 0 on the client's clock. */
  phase: number;
  /** The end of the current phase, in unrounded µs. */
  until: number;
}

/**
 * Creates bursty arrivals that cycle through the phases, starting at time 0: `bursts([{ rate: 500, lasts: exponential({
 * mean: '1s' }) }, { rate: 20, lasts: … }])`.
 * @throws ConfigError if a phase is invalid.
 */
export function bursts(phases: readonly Phase[]): AnyArrivals {
  if (phases.every(({ rate }) => rate === 0))
    throw new ConfigError('bursts', phases, 'at least one phase with a rate above 0');
  const laws = phases.map(({ rate, lasts }, i): { readonly rate: number; readonly law: Sampler } => {
    if (!(rate >= 0 && rate <= 1e9))
      throw new ConfigError(`bursts[${i}].rate`, rate, 'a rate per second from 0 to 1e9');
    const law = compile(lasts, `bursts[${i}].lasts`);
    if (!(law.mean > 0)) throw new ConfigError(`bursts[${i}].lasts`, lasts, 'a distribution with a mean above 0');
    return { rate, law };
  });
  const process: ArrivalProcess<BurstState> = {
    name: 'bursts',
    init: () => ({ phase: -1, until: 0 }),
    gap(state, { after, factor, draws, shared }) {
      let at = after;
      while (at < NEVER) {
        const { rate } = laws[Math.max(0, state.phase) % laws.length] as { readonly rate: number };
        const candidate = state.until > at && rate > 0 ? at + poissonGap(rate * factor, draws) : Infinity;
        if (candidate < state.until) return candidate - after;
        at = Math.max(at, state.until);
        state.phase++;
        const { law } = laws[state.phase % laws.length] as { readonly law: Sampler };
        state.until += law.sampleReal(shared.at(state.phase));
      }
      return NEVER;
    },
  };
  return process as AnyArrivals;
}
