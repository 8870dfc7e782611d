/**
 * Purge propagation. The issuer numbers each purge and sends it once to every cache, as a datagram that may be lost.
 *
 * A cache that only listens serves content with a missed purge until its TTL ends. A cache that also polls for missed
 * purges trusts its content until `trust` after it *sent* the last successful poll. After that, its responses count as
 * stale and are revalidated.
 *
 * With several tiers this is not enough, because an edge that received a purge could refetch the old content from a
 * shield that did not. Each request therefore carries the sender's purge position, and a cache that is behind does not
 * serve from its store.
 */
import {
  parsePeriod,
  checkOptions,
  type Context,
  type Duration,
  type Flow,
  type Micros,
  type NodeRef,
  type OptionFields,
} from '../../sim/index.ts';
import type { Changes, FeedPosition, FeedProtocol, Invalidated } from '../cache/invalidation-feed.ts';
import { attempt } from '../base/attempt.ts';
import type { Purge } from './response-store.ts';

/** The protocol of the node that issues purges. */
export interface PurgeLogProtocol {
  changes(position: FeedPosition): Changes<Purge>;
}

export type PurgedProtocol = FeedProtocol<Purge>;

export interface PurgeSyncOptions {
  /** The node that issues purges. Its `purges` option must list this cache. */
  readonly log: NodeRef<PurgeLogProtocol>;
  /**
   * How long cached content may be served after a successful poll. The cache polls three times in this period. Must be
   * positive.
   * @defaultValue `'1s'`
   */
  readonly trust?: Duration;
}

const OPTIONS: OptionFields<PurgeSyncOptions> = { log: 'the node that issues purges', trust: true };

export interface HeardPurges extends FeedPosition {
  /** The time on this node's clock until which cached content may be served. */
  readonly trustedUntil: Micros;
}

export const NOTHING_HEARD: HeardPurges = { epoch: -1, since: 0, trustedUntil: 0 };

interface PurgeListener {
  heard: HeardPurges;
}

/** Holds configuration only, no simulation state. */
export class PurgeSync<T extends PurgeListener> {
  private readonly log: NodeRef<PurgeLogProtocol>;
  private readonly trust: Micros;
  private readonly forget: (state: T, purges: readonly Purge[], ctx: Context<T>) => void;

  /** @throws ConfigError if an option is invalid. */
  constructor(options: PurgeSyncOptions, forget: (state: T, purges: readonly Purge[], ctx: Context<T>) => void) {
    checkOptions(options, OPTIONS, 'cdnCache.purges');
    this.log = options.log;
    this.trust = Math.max(3, parsePeriod(options.trust ?? '1s', 'cdnCache.purges.trust'));
    this.forget = forget;
  }

  /**
   * Returns how much longer cached content is trusted, which is negative once trust has ended. Returns -Infinity if the
   * requester has seen more purges.
   */
  readonly trustedFor = ({ heard }: T, known: FeedPosition | undefined, now: Micros): Micros => {
    const isBehind = known !== undefined && (known.epoch !== heard.epoch || known.since > heard.since);
    return isBehind ? -Infinity : heard.trustedUntil - now;
  };

  /** Records a purge message. The position advances only if no earlier purge is missing. */
  note(state: T, { epoch, since }: Invalidated<Purge>): void {
    const { heard } = state;
    if (epoch === heard.epoch && since === heard.since + 1) state.heard = { ...heard, since };
  }

  *keepInSync(ctx: Context<T>): Flow {
    for (;;) {
      const from = ctx.clock.monotonic;
      const { epoch, since } = ctx.state.heard;
      const changes = yield* attempt(ctx.call(this.log, 'changes', { epoch, since }, { timeout: this.trust }));
      if (changes !== undefined) ctx.update((state) => this.caughtUp(state, changes, from, ctx));
      yield* ctx.sleep(Math.max(1, from + Math.floor(this.trust / 3) - ctx.clock.monotonic));
    }
  }

  private caughtUp(state: T, { epoch, since, keys }: Changes<Purge>, from: Micros, ctx: Context<T>): void {
    this.forget(state, keys ?? [{}], ctx);
    // Purges that arrived during the poll may be ahead of its result.
    const furthest = keys === undefined ? since : Math.max(state.heard.since, since);
    state.heard = { epoch, since: furthest, trustedUntil: from + this.trust };
  }
}
