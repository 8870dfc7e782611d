/** The options shared by the three window-based policies. */
import { NEVER, parsePeriod, wholeNumber, type OptionFields, type Duration, type Micros } from '../../sim/index.ts';

export interface WindowOptions {
  /** The number of requests of cost 1 allowed per window, as an integer from 1 to 2^52 - 1. */
  readonly limit: number;
  /**
   * The length of the window. Must be positive.
   * @defaultValue `'1s'`
   */
  readonly window?: Duration;
}

export const WINDOW_OPTIONS: OptionFields<WindowOptions> = { limit: 'an integer of at least 1', window: true };

/**
 * Validates window options.
 * @throws ConfigError with a field of `policy` if an option is invalid.
 */
export function readWindow(
  options: WindowOptions,
  policy: string,
): { readonly limit: number; readonly window: Micros } {
  const { limit } = options;
  const window = parsePeriod(options.window ?? '1s', `${policy}.window`);
  // NEVER is reserved to mean "no limit".
  wholeNumber(limit, `${policy}.limit`, { max: NEVER - 1 });
  return { limit, window };
}
