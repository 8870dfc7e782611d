/**
 * The simplest trip rule, from M. Nygard's "Release It!" (2007): open after a number of consecutive failures, and
 * reopen after any failed probe. It rarely detects a dependency that fails half the time, because each success resets
 * the count.
 */
import { checkOptions, wholeNumber, type OptionFields } from '../../sim/index.ts';
import type { TripRule } from './trip-rule.ts';

export interface ConsecutiveFailuresOptions {
  /**
   * The number of consecutive failures that opens the circuit, at least 1.
   * @defaultValue `5`
   */
  readonly failures?: number;
}

const CONSECUTIVE_FAILURES_OPTIONS: OptionFields<ConsecutiveFailuresOptions> = { failures: true };

/**
 * Creates a trip rule that opens a circuit breaker after consecutive failures.
 * @throws ConfigError if an option is invalid.
 */
export function consecutiveFailures(options: ConsecutiveFailuresOptions = {}): TripRule<{ inRow: number }> {
  checkOptions(options, CONSECUTIVE_FAILURES_OPTIONS, 'breaker');
  const { failures = 5 } = options;
  wholeNumber(failures, 'breaker.failures');
  return {
    name: 'consecutive-failures',
    init: () => ({ inRow: 0 }),
    opens(state, { ok }) {
      state.inRow = ok ? 0 : state.inRow + 1;
      return state.inRow >= failures;
    },
    failsAgain: ({ failed }) => failed > 0,
    isSlow: () => false,
  };
}
