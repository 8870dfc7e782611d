/**
 * XFetch, or probabilistic early expiration (A. Vattani, F. Chierichetti, K. Lowenstein, "Optimal probabilistic cache
 * stampede prevention", VLDB 2015). Each reader reloads a value that is still fresh with a probability that rises
 * towards its expiry, scaled by the duration of the last load:
 *
 *     now − took · β · ln(rand) ≥ expires
 *
 * With frequent requests, some reader reloads shortly before expiry. This needs no coordination, even between
 * independent caches. A stampede becomes unlikely but not impossible, and early loads can overlap. A load that suddenly
 * takes much longer than the previous one finishes too late.
 */
import { checkOptions, maths, numberWithin, type OptionFields } from '../../sim/index.ts';
import type { RefreshPolicy } from './refresh-policy.ts';

export interface XFetchOptions {
  /**
   * Values above 1 favour earlier reloads, and values below 1 later ones. Must be positive.
   * @defaultValue `1`, which is optimal.
   */
  readonly beta?: number;
}

const XFETCH_OPTIONS: OptionFields<XFetchOptions> = { beta: true };

/**
 * Creates a refresh policy that prevents cache stampedes by probabilistic early expiration (XFetch).
 * @throws ConfigError if an option is invalid.
 */
export function xFetch(options: XFetchOptions = {}): RefreshPolicy {
  checkOptions(options, XFETCH_OPTIONS, 'xFetch');
  const { beta = 1 } = options;
  numberWithin(beta, 'xFetch.beta', { above: 0 });
  return {
    name: 'xfetch',
    shares: false,
    grace: 0,
    step({ expires, took }, now, random) {
      if (expires <= now) return 'load';
      // Use 1 − U instead of U to avoid the logarithm of 0.
      return now - took * beta * maths.ln(1 - random.next()) >= expires ? 'load' : 'serve';
    },
  };
}
