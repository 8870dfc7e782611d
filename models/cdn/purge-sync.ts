/**
 * How a CDN's cache learns what has been purged. Purges are numbered by who issues them, and sent to every cache once, as datagrams that may be lost.
 *
 * A cache that only listens serves what it should have forgotten until its freshness is over. One that also asks what it has missed trusts what it
 * holds until `trust` after it *sent* the last question that was answered. From then on its answers are stale: it asks the origin whether they have changed.
 *
 * Behind another cache that is not enough: one that has heard of a purge would fetch the old answer again from one that has not. So it says up to where
 * it has heard, and whoever is behind does not answer out of its store.
 */
import {
  CallError,
  parsePeriod,
  type Context,
  type Duration,
  type Flow,
  type Micros,
  type NodeRef,
} from '../../sim/index.ts';
import { checkOptions, type OptionFields } from '../../sim/index.ts';
import type { Changes, FeedPosition, FeedProtocol, Invalidated } from '../cache/invalidation-feed.ts';
import type { Purge } from './response-store.ts';

/** Who issues purges. */
export interface PurgeLogProtocol {
  changes(position: FeedPosition): Changes<Purge>;
}

export type PurgedProtocol = FeedProtocol<Purge>;

export interface PurgeSyncOptions {
  /** Who issues the purges; its `purges` name this cache. */
  readonly log: NodeRef<PurgeLogProtocol>;
  /** For how long an answer is trusted, above 0. It asks three times as often. Default 1 s. */
  readonly trust?: Duration;
}

const OPTIONS: OptionFields<PurgeSyncOptions> = { log: 'the node that issues purges', trust: true };

export interface HeardPurges extends FeedPosition {
  /** What is held may be served before this instant of its own clock. */
  readonly trustedUntil: Micros;
}

export const NOTHING_HEARD: HeardPurges = { epoch: -1, since: 0, trustedUntil: 0 };

interface Hearing {
  heard: HeardPurges;
}

/** Holds options only. */
export class PurgeSync<T extends Hearing> {
  private readonly log: NodeRef<PurgeLogProtocol>;
  private readonly trust: Micros;
  private readonly forget: (state: T, purges: readonly Purge[], ctx: Context<T>) => void;

  /** Throws ConfigError. */
  constructor(options: PurgeSyncOptions, forget: (state: T, purges: readonly Purge[], ctx: Context<T>) => void) {
    checkOptions(options, OPTIONS, 'cdnCache.purges');
    this.log = options.log;
    this.trust = Math.max(3, parsePeriod(options.trust ?? '1s', 'cdnCache.purges.trust'));
    this.forget = forget;
  }

  /** For how long yet what is held is trusted, below 0: it has not been for so long. Not at all by somebody who has heard of more purges. */
  readonly trustedFor = ({ heard }: T, known: FeedPosition | undefined, now: Micros): Micros => {
    const isBehind = known !== undefined && (known.epoch !== heard.epoch || known.since > heard.since);
    return isBehind ? -Infinity : heard.trustedUntil - now;
  };

  /** A purge that was sent: it counts as heard when none is missing before it. */
  note(state: T, { epoch, since }: Invalidated<Purge>): void {
    const { heard } = state;
    if (epoch === heard.epoch && since === heard.since + 1) state.heard = { ...heard, since };
  }

  *keepInSync(ctx: Context<T>): Flow {
    for (;;) {
      const from = ctx.clock.monotonic;
      const { epoch, since } = ctx.state.heard;
      try {
        const changes = yield* ctx.call(this.log, 'changes', { epoch, since }, { deadline: this.trust });
        ctx.update((state) => this.caughtUp(state, changes, from, ctx));
      } catch (error) {
        if (!(error instanceof CallError)) throw error;
      }
      yield* ctx.sleep(Math.max(1, from + Math.floor(this.trust / 3) - ctx.clock.monotonic));
    }
  }

  private caughtUp(state: T, { epoch, since, keys }: Changes<Purge>, from: Micros, ctx: Context<T>): void {
    this.forget(state, keys ?? [{}], ctx);
    // Messages that came meanwhile may be further on.
    const furthest = keys === undefined ? since : Math.max(state.heard.since, since);
    state.heard = { epoch, since: furthest, trustedUntil: from + this.trust };
  }
}
