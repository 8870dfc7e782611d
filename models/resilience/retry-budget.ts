/**
 * A retry budget, which limits retries to a fixed fraction of the requests, regardless of the retry policy.
 *
 * Each first attempt deposits `share` of a token, and each retry withdraws a whole one. If everything fails, the load
 * then grows by 10% (the default) instead of by the number of attempts. This follows Finagle's RetryBudget and the
 * per-client budget in "Site Reliability Engineering" (Beyer et al., ch. 22). Finagle's deposits expire after ten
 * seconds. Here, `max` caps the balance instead, which similarly bounds a burst of retries.
 *
 * The balance is counted in thousandths of a token, so rounding errors do not accumulate.
 */
import { ConfigError, checkOptions, wholeNumber, type OptionFields } from '../../sim/internal.ts';

export interface RetryBudgetOptions {
  /**
   * The long-term number of retries allowed per request, from 0 to 1 in steps of 0.001.
   * @defaultValue `0.1`
   */
  readonly share?: number;
  /**
   * The initial number of tokens, which lets the first failures be retried.
   * @defaultValue `10`
   */
  readonly initial?: number;
  /**
   * The maximum number of tokens that can accumulate, at least `initial`.
   * @defaultValue `100`
   */
  readonly max?: number;
}

const RETRY_BUDGET_OPTIONS: OptionFields<RetryBudgetOptions> = {
  share: true,
  initial: true,
  max: true,
};

/** A validated retry budget. The caller stores the balance, in thousandths of a token. */
export interface RetryBudget {
  readonly initial: number;
  /** Returns the balance after a request. */
  deposit(level: number): number;
  /** Returns the balance after a retry, or undefined if the budget is exhausted. */
  withdraw(level: number): number | undefined;
}

const TOKEN = 1_000;

/**
 * Creates a retry budget, which limits retries to a fraction of the requests to prevent retry storms.
 * @throws ConfigError if an option is invalid.
 */
export function retryBudget(options: RetryBudgetOptions = {}): RetryBudget {
  checkOptions(options, RETRY_BUDGET_OPTIONS, 'budget');
  const { share = 0.1, initial = 10, max = 100 } = options;
  const deposit = Math.round(share * TOKEN);
  if (!(share >= 0 && share <= 1) || Math.abs(deposit - share * TOKEN) > 1e-9) {
    throw new ConfigError('budget.share', share, 'a fraction from 0 to 1 in steps of 0.001');
  }
  wholeNumber(initial, 'budget.initial', { min: 0 });
  wholeNumber(max, 'budget.max', { min: initial });
  return {
    initial: initial * TOKEN,
    deposit: (level) => Math.min(max * TOKEN, level + deposit),
    withdraw: (level) => (level >= TOKEN ? level - TOKEN : undefined),
  };
}
