/**
 * A short-lived response cache (microcache) in a load balancer. For identical requests, the backends see one per TTL,
 * plus those that arrive before its response. Responses can be stale by up to the TTL, even for the client that made
 * the change, so use it only where that is acceptable. A crash empties the cache.
 */
import { checkOptions, copyOf, parsePeriod, wholeNumber } from '../../sim/internal.ts';
import type { Context, Duration, Micros, OptionFields } from '../../sim/index.ts';
import { clockOf, type ClockName } from '../base/clock-option.ts';

export interface ReplyCacheOptions {
  /** Returns the cache key of a request, or undefined if the request must bypass the cache. */
  readonly keyOf: (message: string, payload: unknown) => string | undefined;
  /**
   * The TTL of a cached response. Must be positive.
   * @defaultValue `'1s'`
   */
  readonly for?: Duration;
  /**
   * The clock of expiry times. With `wall`, as in NGINX, a jump shortens or extends the TTL.
   * @defaultValue `'monotonic'`
   */
  readonly clock?: 'monotonic' | 'wall';
  /**
   * The maximum number of cached responses, at least 1. The oldest is evicted first.
   * @defaultValue `1_000`
   */
  readonly maxEntries?: number;
}

const OPTIONS: OptionFields<ReplyCacheOptions> = {
  keyOf: 'a function of a message and its payload',
  for: true,
  clock: true,
  maxEntries: true,
};

interface KeptReply {
  readonly reply: unknown;
  readonly until: Micros;
}

/** The cached responses by key, oldest first. */
export type KeptReplies = Map<string, KeptReply>;

interface HasReplies {
  replies?: KeptReplies;
}

/** Implements the response cache. Holds configuration only, no simulation state. */
export class ReplyCache {
  readonly keyOf: ReplyCacheOptions['keyOf'];
  private readonly life: Micros;
  private readonly clock: ClockName;
  private readonly most: number;

  /** @throws ConfigError if an option is invalid. */
  constructor(options: ReplyCacheOptions) {
    checkOptions(options, OPTIONS, 'balancer.cached');
    this.keyOf = options.keyOf;
    this.life = parsePeriod(options.for ?? '1s', 'balancer.cached.for');
    this.clock = clockOf(options, 'monotonic', 'balancer.cached');
    this.most = wholeNumber(options.maxEntries ?? 1_000, 'balancer.cached.maxEntries');
  }

  /**
   * Returns the cached response, or undefined on a miss. The response is wrapped in a tuple because it may itself be
   * undefined.
   */
  find<S extends HasReplies>(key: string, ctx: Context<S>): readonly [reply: unknown] | undefined {
    const kept = ctx.state.replies?.get(key);
    if (kept === undefined || ctx.clock[this.clock] >= kept.until) return undefined;
    ctx.count('cached');
    return [copyOf(kept.reply)];
  }

  /** Stores a response. Its TTL counts from `askedAt`, the time at which the request was sent. */
  keep<S extends HasReplies>(key: string, reply: unknown, askedAt: Micros, ctx: Context<S>): void {
    const until = ctx.clock[this.clock] - (ctx.clock.monotonic - askedAt) + this.life;
    ctx.update((state) => {
      const replies = (state.replies ??= new Map());
      replies.delete(key);
      replies.set(key, { reply: copyOf(reply), until });
      if (replies.size > this.most) replies.delete(replies.keys().next().value as string);
    });
  }
}
