/**
 * Cache-aside itself, whoever does it: an application (cache-aside.ts) or a server on one of its calls. What it races with, and what
 * `strict` and tokens do about it, stands in cache-aside.ts.
 */
import { oneOf, parseDuration, wholeNumber, type OptionFields } from '../../sim/index.ts';
import type { Duration, Micros } from '../../sim/index.ts';
import { AsideReads } from './cache-aside-reads.ts';
import { AsideWrites } from './cache-aside-writes.ts';
import type { CacheTier } from './cache-tier.ts';
import { TierHealth, type ServerHealth } from './tier-health.ts';

export interface AsideOptions {
  readonly tier: CacheTier;
  /** What a write does to the cache: delete after it (the default), delete before it (wrong), set after it. */
  readonly onWrite?: 'drop' | 'drop-first' | 'set';
  /** Rather fail than serve what may be stale. Default false. */
  readonly strict?: boolean;
  /** For each call to a cache server. Default 20 ms. */
  readonly cacheDeadline?: Duration;
  /** How often whoever was told to wait looks again, above 0. Default 5 ms. */
  readonly poll?: Duration;
  /** How long a reader goes on looking, waiting, starting over. Default 1 s. */
  readonly patience?: Duration;
  /** Calls to a cache server that fail in a row before it counts as away, at least 1. Default 3. */
  readonly failures?: number;
  /** For how long it does; then one call tries it again. Default 1 s. */
  readonly awayFor?: Duration;
  /** Which of several holders it asks first, a whole number. Default: its node's. */
  readonly reader?: number;
}

export const ASIDE_OPTIONS: OptionFields<AsideOptions> = {
  tier: 'a tier, such as singleCache(…)',
  onWrite: true,
  strict: true,
  cacheDeadline: true,
  poll: true,
  patience: true,
  failures: true,
  awayFor: true,
  reader: true,
};

/** What whoever reads and writes beside a cache remembers. */
export interface AsideState {
  /** Cache servers that have failed lately, by name. */
  health: Map<string, ServerHealth>;
  /** Reads that are asking the store. */
  loading: number;
  /** How often it has asked the store. */
  loads: number;
}

export interface AsideDesk {
  readonly options: AsideOptions;
  readonly health: TierHealth;
  readonly strict: boolean;
  readonly cacheDeadline: Micros;
}

/** Counters: hits, misses, waited, loads, refused, past-the-cache, away, undropped. Holds options only. */
export class Aside {
  readonly reads: AsideReads;
  readonly writes: AsideWrites;

  /** Throws ConfigError naming `where` and the option. */
  constructor(options: AsideOptions, where: string) {
    const { onWrite = 'drop', failures = 3, strict = false } = options;
    oneOf(onWrite, ['drop', 'drop-first', 'set'], `${where}.onWrite`);
    wholeNumber(failures, `${where}.failures`);
    const awayFor = parseDuration(options.awayFor ?? '1s', `${where}.awayFor`);
    const desk: AsideDesk = {
      options,
      strict,
      health: new TierHealth(options.tier, strict ? Infinity : failures, awayFor, options.reader),
      cacheDeadline: parseDuration(options.cacheDeadline ?? '20ms', `${where}.cacheDeadline`),
    };
    this.reads = new AsideReads(desk, where);
    this.writes = new AsideWrites(desk, onWrite);
  }

  init(): AsideState {
    return { health: new Map(), loading: 0, loads: 0 };
  }
}
