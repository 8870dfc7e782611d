/**
 * The invalidation feed for near caches. Each invalidation has a sequence number and is sent once to every subscriber,
 * as a datagram that may be lost. Recent invalidations are retained so that subscribers can catch up.
 *
 * A crash loses the feed and starts a new epoch. A subscriber from an old epoch must flush its whole cache, as a Redis
 * client does after losing its connection.
 */
import { checkOptions, copyOf, wholeNumber, type OptionFields } from '../../sim/internal.ts';
import type { Context, NodeRef, RandomStream } from '../../sim/index.ts';

/** The position up to which a subscriber has received the feed. */
export interface FeedPosition {
  readonly epoch: number;
  readonly since: number;
}

/** The invalidations since a position. `K` is plain data that identifies what is invalid, usually a key. */
export interface Changes<K = string> extends FeedPosition {
  /** The keys to invalidate. If it is absent, the subscriber must invalidate everything. */
  readonly keys?: readonly K[];
}

export interface Invalidated<K = string> extends FeedPosition {
  readonly key: K;
}

export interface FeedProtocol<K = string> {
  invalidated(payload: Invalidated<K>): void;
}

export interface FeedOptions<K = string> {
  /** The nodes that receive the invalidations. */
  readonly subscribers: readonly NodeRef<FeedProtocol<K>>[];
  /**
   * The number of recent invalidations that are retained for catching up, at least 1.
   * @defaultValue `1_000`
   */
  readonly retain?: number;
}

const FEED_OPTIONS: OptionFields<FeedOptions> = {
  subscribers: 'a list of nodes',
  retain: true,
};

export interface FeedState<K = string> {
  epoch: number;
  /** The sequence number of the latest invalidation. */
  last: number;
  /** The keys of the retained invalidations, oldest first. */
  recent: K[];
}

const EPOCHS = 2 ** 31;

/** Holds configuration only, no simulation state. */
export class InvalidationFeed<K = string> {
  private readonly subscribers: readonly NodeRef<FeedProtocol<K>>[];
  private readonly remembers: number;

  /** @throws ConfigError if an option is invalid. */
  constructor(options: FeedOptions<K> = { subscribers: [] }) {
    checkOptions(options, FEED_OPTIONS, 'cache.feed');
    const { subscribers, retain = 1_000 } = options;
    wholeNumber(retain, 'cache.feed.retain');
    this.subscribers = subscribers;
    this.remembers = retain;
  }

  initial(random: RandomStream): FeedState<K> {
    // Without subscribers the epoch is unused, so no random number is consumed.
    return { epoch: this.subscribers.length === 0 ? 0 : random.int(EPOCHS), last: 0, recent: [] };
  }

  publish<S>(state: FeedState<K>, key: K, ctx: Context<S>): void {
    if (this.subscribers.length === 0) return;
    state.last++;
    state.recent.push(key);
    if (state.recent.length > this.remembers) state.recent.shift();
    for (const near of this.subscribers)
      ctx.send(near, 'invalidated', { epoch: state.epoch, since: state.last, key: copyOf(key) });
  }

  since({ epoch, last, recent }: FeedState<K>, position: FeedPosition): Changes<K> {
    const missed = last - position.since;
    if (position.epoch !== epoch || missed > recent.length) return { epoch, since: last };
    return { epoch, since: last, keys: missed === 0 ? [] : copyOf(recent.slice(-missed)) };
  }
}
