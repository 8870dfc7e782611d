/**
 * The Universal Scalability Law (N. J. Gunther, "A General Theory of Computational Scalability Based on Rational
 * Functions", 2008). The throughput of n workers relative to one is
 *
 *     n / (1 + σ (n − 1) + κ n (n − 1))
 *
 * The contention σ is the serial fraction of the work. With κ = 0, this is Amdahl's law. The coherence κ is the cost
 * for each pair of workers to agree on shared data. It makes throughput fall beyond √((1 − σ) / κ) workers.
 */
import { checkOptions, numberWithin, type OptionFields } from '../../sim/index.ts';

export interface Scalability {
  /**
   * The contention σ: the serial fraction of the work, from 0 to 1.
   * @defaultValue `0`
   */
  readonly contention?: number;
  /**
   * The coherence κ: the coordination cost per pair of workers, from 0 to 1.
   * @defaultValue `0`
   */
  readonly coherence?: number;
}

const SCALABILITY: OptionFields<Scalability> = { contention: true, coherence: true };

/**
 * Returns a function that gives the slowdown of each request while `n` workers are busy.
 * @throws ConfigError if an option is invalid.
 */
export function slowdownOf(options: Scalability): (n: number) => number {
  checkOptions(options, SCALABILITY, 'scalability');
  const { contention = 0, coherence = 0 } = options;
  for (const [field, value] of Object.entries({ contention, coherence }))
    numberWithin(value, `scalability.${field}`, { min: 0, max: 1 });
  return (n) => 1 + contention * (n - 1) + coherence * n * (n - 1);
}

/**
 * Returns the throughput of `n` workers relative to one, by the Universal Scalability Law.
 * @throws ConfigError if an option is invalid.
 */
export const relativeCapacity = (n: number, scalability: Scalability): number => n / slowdownOf(scalability)(n);
