/**
 * Adaptive client-side throttling (Beyer et al., "Site Reliability Engineering", ch. 21). The caller rejects calls
 * locally with probability max(0, (requests − K · accepts) / (requests + 1)), measured over the last two minutes.
 *
 * `requests` includes the locally rejected calls, and `accepts` counts those that the callee accepted. A call is
 * counted when it ends. Otherwise the second call ever made would be rejected half the time.
 *
 * If the offered load is x times the callee's capacity, K times its capacity is sent in the steady state, and 1 − K/x
 * of the calls are rejected locally at no cost to it. K below 1 would reject too much. A larger K sends more and
 * notices recovery sooner.
 *
 * After a complete outage, barely one call per window gets through, so recovery takes many windows. A `maxRejection`
 * below 1 keeps probing. Envoy's admission control uses 0.8.
 */
import {
  CallError,
  ConfigError,
  checkOptions,
  numberWithin,
  parseDuration,
  type OptionFields,
  type Duration,
} from '../../sim/index.ts';
import { refused, type Policy } from './policy.ts';
import { countIn, emptyCounts, turnTo, type WindowCounts } from './window-counts.ts';

export interface AdaptiveThrottleOptions {
  /**
   * The multiplier K, at least 1.
   * @defaultValue `2`
   */
  readonly multiplier?: number;
  /**
   * The maximum probability of a local rejection, from 0 to 1.
   * @defaultValue `1`
   */
  readonly maxRejection?: number;
  /**
   * The length of the sliding window, which has sixty slots.
   * @defaultValue `'2m'`
   */
  readonly window?: Duration;
  /**
   * Returns whether an error means that the callee rejected the call because of overload.
   * @defaultValue Every CallError counts.
   */
  readonly isRejection?: (error: CallError) => boolean;
  /**
   * The name of the policy, which prefixes its metrics.
   * @defaultValue `'throttle'`
   */
  readonly name?: string;
}

const ADAPTIVE_THROTTLE_OPTIONS: OptionFields<AdaptiveThrottleOptions> = {
  multiplier: true,
  maxRejection: true,
  window: true,
  isRejection: true,
  name: true,
};

const SLOTS = 60;
const REQUESTS = 0;
const ACCEPTS = 1;

/** Returns the probability that adaptive throttling rejects a call locally. */
export const rejectionProbability = (requests: number, accepts: number, multiplier: number): number =>
  Math.max(0, (requests - multiplier * accepts) / (requests + 1));

/**
 * Creates an adaptive client-side throttling policy, which rejects calls locally while the callee is rejecting many.
 * Counter: `<name> refused`. Error code: `throttled`.
 * @throws ConfigError if an option is invalid.
 */
export function adaptiveThrottle(options: AdaptiveThrottleOptions = {}): Policy<WindowCounts> {
  checkOptions(options, ADAPTIVE_THROTTLE_OPTIONS, 'throttle');
  const { multiplier = 2, maxRejection = 1, isRejection = () => true, name = 'throttle' } = options;
  numberWithin(maxRejection, `${name}.maxRejection`, { min: 0, max: 1 }, 'a probability');
  numberWithin(multiplier, `${name}.multiplier`, { min: 1 });
  const window = parseDuration(options.window ?? '2m', `${name}.window`);
  if (window < SLOTS) throw new ConfigError(`${name}.window`, options.window, `at least ${SLOTS} µs`);
  const slot = window / SLOTS;
  return {
    name,
    init: () => emptyCounts(SLOTS, 2),
    *around(call, scope, { ctx, update, named }) {
      const begun = ctx.clock.monotonic;
      const probability = update((counts) => {
        turnTo(counts, begun, slot);
        const p = rejectionProbability(counts.sums[REQUESTS] as number, counts.sums[ACCEPTS] as number, multiplier);
        return Math.min(p, maxRejection);
      });
      const ended = (isAccepted: boolean): void =>
        update((counts) => {
          const now = ctx.clock.monotonic;
          countIn(counts, REQUESTS, now, slot);
          if (isAccepted) countIn(counts, ACCEPTS, now, slot);
        });
      if (probability > 0 && ctx.random.chance(probability)) {
        ended(false);
        ctx.count(named('refused'));
        throw refused('throttled', `${ctx.self.id} is throttling its own calls`);
      }
      try {
        const answer = yield* call(scope);
        ended(true);
        return answer;
      } catch (error) {
        ended(error instanceof CallError && !isRejection(error));
        throw error;
      }
    },
  };
}
