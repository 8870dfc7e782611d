/**
 * The cache-aside logic that is shared by the `cacheAside` actor and by a server's cached downstream calls. See
 * cache-aside.ts for its race conditions and how `strict` and lease tokens prevent them.
 */
import { oneOf, parseDuration, wholeNumber, type OptionFields } from '../../sim/internal.ts';
import type { Duration, Micros } from '../../sim/index.ts';
import { AsideReads } from './cache-aside-reads.ts';
import { AsideWrites } from './cache-aside-writes.ts';
import type { CacheTier } from './cache-tier.ts';
import { TierHealth, type ServerHealth } from './tier-health.ts';

export interface AsideOptions {
  /** The cache servers and the mapping of keys to them, such as `singleCache(…)`. */
  readonly tier: CacheTier;
  /**
   * How a write updates the cache: delete the key afterwards (`drop`), delete it beforehand (`drop-first`, which is
   * unsafe), set it afterwards (`set`), or leave it until it expires (`ignore`).
   * @defaultValue `'drop'`
   */
  readonly onWrite?: 'drop' | 'drop-first' | 'set' | 'ignore';
  /**
   * Whether to fail a request instead of serving a value that may be stale.
   * @defaultValue `false`
   */
  readonly strict?: boolean;
  /**
   * The timeout for each call to a cache server.
   * @defaultValue `'20ms'`
   */
  readonly cacheTimeout?: Duration;
  /**
   * The polling interval of a reader that waits for another reader to fill the key. Must be positive.
   * @defaultValue `'5ms'`
   */
  readonly poll?: Duration;
  /**
   * The maximum time that a read spends waiting and retrying.
   * @defaultValue `'1s'`
   */
  readonly maxWait?: Duration;
  /**
   * The number of consecutive failed calls after which a cache server is marked as down, at least 1.
   * @defaultValue `3`
   */
  readonly failures?: number;
  /**
   * How long a cache server stays marked as down before one call probes it again.
   * @defaultValue `'1s'`
   */
  readonly ejectFor?: Duration;
  /**
   * An integer that selects which replica of a key this client reads first.
   * @defaultValue The index of the client's node.
   */
  readonly reader?: number;
}

export const ASIDE_OPTIONS: OptionFields<AsideOptions> = {
  tier: 'a tier, such as singleCache(…)',
  onWrite: true,
  strict: 'true or false',
  cacheTimeout: true,
  poll: true,
  maxWait: true,
  failures: true,
  ejectFor: true,
  reader: true,
};

/** The state of a cache-aside client. */
export interface AsideState {
  /** The cache servers that have failed recently, by name. */
  health: Map<string, ServerHealth>;
  /** The number of store reads in progress. */
  loading: number;
  /** The total number of store reads. */
  loads: number;
}

export interface AsideHost {
  readonly options: AsideOptions;
  readonly health: TierHealth;
  readonly strict: boolean;
  readonly cacheDeadline: Micros;
}

/**
 * Implements cache-aside reads and writes. Holds configuration only, no simulation state. Counters: `hits`, `misses`,
 * `waited`, `loads`, `refused`, `past-the-cache`, `away`, `undropped`.
 */
export class Aside {
  readonly reads: AsideReads;
  readonly writes: AsideWrites;

  /** @throws ConfigError if an option is invalid. `where` is the prefix of the field name. */
  constructor(options: AsideOptions, where: string) {
    const { onWrite = 'drop', failures = 3, strict = false } = options;
    oneOf(onWrite, ['drop', 'drop-first', 'set', 'ignore'], `${where}.onWrite`);
    wholeNumber(failures, `${where}.failures`);
    const awayFor = parseDuration(options.ejectFor ?? '1s', `${where}.ejectFor`);
    const host: AsideHost = {
      options,
      strict,
      health: new TierHealth(options.tier, strict ? Infinity : failures, awayFor, options.reader),
      cacheDeadline: parseDuration(options.cacheTimeout ?? '20ms', `${where}.cacheTimeout`),
    };
    this.reads = new AsideReads(host, where);
    this.writes = new AsideWrites(host, onWrite);
  }

  init(): AsideState {
    return { health: new Map(), loading: 0, loads: 0 };
  }
}
