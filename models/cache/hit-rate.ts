/**
 * A cache server that is described by its steady-state hit rate instead of its contents.
 *
 * A lookup hits with probability h · w, whatever its key. h is the hit rate, and the warmth w is the fraction of the
 * working set that the server holds. w is 1 at first boot, and 0 after a restart or a flush. Only fills raise it, so a
 * cache in front of an overloaded store stays cold. The N keys of the working set are equally popular: a miss is for one
 * of them with probability h(1 − w)/(1 − hw), and its fill adds 1/N. If every miss is filled, w = 1 − e^(−hn/N) after n
 * lookups.
 *
 * A request that has missed keeps missing until the key is filled, however often it is retried.
 *
 * A server has a separate warmth for the keys of each other server, starting at 0, so a tier that loses a server loses
 * that share of its hits until the others have loaded it.
 */
import { checkFraction, ConfigError, wholeNumber, type OptionFields, type Context } from '../../sim/index.ts';
import type { Placement } from '../hashing/placement.ts';

export interface HitRateOptions {
  /**
   * The fraction of lookups that hit when the cache is warm, whatever their keys, from 0 to 1. A hit returns
   * `UNKNOWN_VALUE` if the server does not hold the key.
   * @defaultValue A lookup hits if the server holds its key.
   */
  readonly hitRate?: number;
  /**
   * The number of keys that a cold tier must load to reach `hitRate`. Its servers have equal shares.
   * @defaultValue `1000`
   */
  readonly workingSet?: number;
  /**
   * The placement of keys in the server's tier. It requires `hitRate`.
   * @defaultValue The server owns all keys.
   */
  readonly placement?: Placement;
  /**
   * The number of servers over which the keys of `placement` are spread when the tier is resized.
   * @defaultValue One fewer than `placement` has, as after a failure.
   */
  readonly resizedTo?: number;
}

export const HIT_RATE_OPTIONS: OptionFields<HitRateOptions> = {
  hitRate: true,
  workingSet: true,
  placement: true,
  resizedTo: true,
};

/** The warmth for the keys of each server of the tier, by its name. A missing entry means 0. */
export type Warmth = Map<string, number>;

type ServerContext = Pick<Context, 'self' | 'chanceFor'>;

/** Holds configuration only, no simulation state. */
export class HitRate {
  private readonly rate: number;
  private readonly workingSet: number;
  private readonly placement: Placement | undefined;
  private readonly resizedTo: number | undefined;

  private constructor(rate: number, { workingSet = 1_000, placement, resizedTo }: HitRateOptions, where: string) {
    this.rate = checkFraction(rate, `${where}.hitRate`);
    this.workingSet = wholeNumber(workingSet, `${where}.workingSet`);
    this.placement = placement;
    this.resizedTo = resizedTo === undefined ? undefined : wholeNumber(resizedTo, `${where}.resizedTo`);
  }

  /**
   * Returns undefined for a server without a hit rate.
   * @throws ConfigError if an option is invalid.
   */
  static of(options: HitRateOptions, where: string): HitRate | undefined {
    if (options.hitRate !== undefined) return new HitRate(options.hitRate, options, where);
    if ((options.workingSet ?? options.placement) === undefined) return undefined;
    throw new ConfigError(`${where}.hitRate`, undefined, 'a fraction, because workingSet or placement is set');
  }

  /** Lookups with the same `subject` share one sample. */
  isHit(warmth: Warmth, key: string, subject: string | undefined, ctx: ServerContext): boolean {
    return ctx.chanceFor(subject, this.rate * (warmth.get(this.placement?.owner(key) ?? ctx.self.id) ?? 0));
  }

  filled(warmth: Warmth, key: string, { self }: ServerContext): void {
    const owner = this.placement?.owner(key) ?? self.id;
    const held = warmth.get(owner) ?? 0;
    if (held >= 1) return;
    const servers = this.placement?.members.length ?? 1;
    // The keys of a failed server are spread over all the others.
    const keys = this.workingSet / servers / (owner === self.id ? 1 : (this.resizedTo ?? Math.max(1, servers - 1)));
    warmth.set(owner, Math.min(1, held + (this.rate * (1 - held)) / (1 - this.rate * held) / keys));
  }
}
