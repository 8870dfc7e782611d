/** The interface of concurrency limits, which are either fixed or adapt to the outcomes of calls. */
import { ConfigError, wholeNumber, type OptionFields } from '../../sim/index.ts';
import type { Ending } from './policy.ts';

export interface ConcurrencyLimit<S = unknown> {
  readonly name: string;
  init(): S;
  /** Returns the current maximum number of concurrent calls, at least 1. */
  current(state: S): number;
  /** Called when a call ends. `inFlight` still includes that call. */
  ended(state: S, ending: Ending, inFlight: number): void;
}

/**
 * Creates a constant concurrency limit.
 * @throws ConfigError unless `limit` is an integer of at least 1.
 */
export function fixedLimit(limit: number): ConcurrencyLimit<null> {
  wholeNumber(limit, 'limit', { max: Infinity });
  return { name: 'fixed', init: () => null, current: () => limit, ended: () => {} };
}

/** The bounds of an adaptive concurrency limit. */
export interface AdaptiveBounds {
  /**
   * The initial limit.
   * @defaultValue `20`
   */
  readonly initial?: number;
  /**
   * The lowest limit, at least 1.
   * @defaultValue `1`
   */
  readonly min?: number;
  /**
   * The highest limit.
   * @defaultValue `200`
   */
  readonly max?: number;
}

export const ADAPTIVE_BOUNDS_OPTIONS: OptionFields<AdaptiveBounds> = { initial: true, min: true, max: true };

/**
 * Applies the defaults and validates the bounds.
 * @throws ConfigError if they are inconsistent.
 */
export function checkedBounds({ initial = 20, min = 1, max = 200 }: AdaptiveBounds): Required<AdaptiveBounds> {
  wholeNumber(min, 'limit.min', { max: Infinity });
  if (!(max >= min)) throw new ConfigError('limit.max', max, `at least limit.min (${min})`);
  if (!(initial >= min && initial <= max)) throw new ConfigError('limit.initial', initial, `from ${min} to ${max}`);
  return { initial, min, max };
}
