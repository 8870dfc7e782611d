/**
 * Envoy's retry budget, which limits the retries in progress to a fraction of the attempts in progress. A retry is in
 * progress from the start of its backoff to the end of its attempt.
 *
 * Unlike a token bucket (retry-budget.ts), it has no memory, so it hardly limits the retries of calls that fail quickly.
 */
import { checkFraction, checkOptions, wholeNumber, type OptionFields } from '../../sim/index.ts';

export interface RetryConcurrencyOptions {
  /**
   * The number of retries allowed per attempt in progress, from 0 to 1.
   * @defaultValue `0.2`
   */
  readonly share?: number;
  /**
   * The number of retries in progress that is always allowed.
   * @defaultValue `3`
   */
  readonly min?: number;
}

const OPTIONS: OptionFields<RetryConcurrencyOptions> = { share: true, min: true };

export interface RetriesInProgress {
  /** With `retryConcurrency`, the number of attempts in progress. */
  attempts?: number;
  /** With `retryConcurrency`, the number of retries in progress. */
  retries?: number;
}

/** Returns whether an attempt that has just ended may be retried. It still counts as an attempt, but not as a retry. */
export type RetryLimit = (state: RetriesInProgress) => boolean;

/** @throws ConfigError if an option is invalid. */
export function retryLimit(options: RetryConcurrencyOptions, where: string): RetryLimit {
  const { share = 0.2, min = 3 } = checkOptions(options, OPTIONS, where);
  checkFraction(share, `${where}.share`);
  wholeNumber(min, `${where}.min`, { min: 0 });
  return ({ attempts = 0, retries = 0 }) => retries < Math.max(min, Math.floor(share * (attempts + 1)));
}

/** Adds to the numbers of attempts and retries in progress. */
export function addInProgress(
  host: { update(recipe: (state: RetriesInProgress) => void): void },
  attempts: number,
  retries: number,
): void {
  host.update((state) => {
    state.attempts = (state.attempts ?? 0) + attempts;
    state.retries = (state.retries ?? 0) + retries;
  });
}
