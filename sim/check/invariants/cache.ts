/**
 * Invariants of caches.
 *
 * A cache does not store a version older than an invalidation that it has acknowledged (the stale set of Nishtala et
 * al., "Scaling Memcache at Facebook", NSDI 2013, §3.2.1). It does not replace a version with an older one. It runs at
 * most one load per key at a time (the thundering herd, same section). It stays within its capacity. It serves a
 * superseded version for no longer than the staleness bound. Staleness as clients observe it is checked separately, in
 * consistency/bounded-staleness.ts.
 *
 * The cost per event is linear in the number of entries that the view returns, so a view may return only those that
 * changed.
 */
import { checkOptions, type OptionFields } from '../../base/options.ts';
import { durationText, instantText, parseDuration, type Duration, type Micros } from '../../base/time.ts';
import type { Check, NodeView, RunView } from '../core/check.ts';
import {
  INVARIANT_OPTIONS,
  InvariantObserver,
  isRunning,
  sharedChecks,
  type InvariantOptions,
  type Violations,
} from './shared-observer.ts';

/** The state of a cache that the checks read. The versions of each key must increase with each write. */
export interface CacheView {
  /**
   * The version that the cache would serve for each key, or for each key that may have changed. Omit expired entries.
   */
  readonly entries: Iterable<readonly [key: string, version: number]>;
  readonly size: number;
  readonly capacity: number;
  /**
   * The keys that are being loaded, with the number of concurrent loads of each.
   * @defaultValue Loads are not checked.
   */
  readonly loading?: Iterable<readonly [key: string, loads: number]>;
  /**
   * The acknowledged invalidations: for each key, the lowest version that may still be cached.
   * @defaultValue No invalidations.
   */
  readonly invalidated?: Iterable<readonly [key: string, version: number]>;
}

export interface CacheOptions<S, T> extends InvariantOptions {
  /** Returns the entries, loads and invalidations in a cache's state. */
  readonly view: (state: S) => CacheView;
  /**
   * The source of truth: its roles, and a function that returns the current version of each key, or of each key that
   * may have changed.
   * @defaultValue Staleness is not checked.
   */
  readonly source?: {
    readonly roles: readonly string[];
    readonly versions: (state: T) => Iterable<readonly [string, number]>;
  };
  /**
   * The maximum time that a cache may serve a version after the source has a newer one. It requires `source` and
   * `roles`.
   * @defaultValue Staleness is not checked.
   */
  readonly within?: Duration;
}

const CACHE_OPTIONS: OptionFields<CacheOptions<never, never>> = {
  ...INVARIANT_OPTIONS,
  view: "a function from a node's state to the view that the check reads",
  source: true,
  within: true,
};

const CAPACITY = 'the cache stays within its capacity';
const LOADERS = 'one load per key at a time';
const INVALIDATED = 'invalidated versions are not cached again';
const VERSIONS = 'cached versions never go back';
const STALE = 'cache staleness is bounded';

/**
 * Checks the invariants of a cache: capacity, single-flight loads, invalidation, version order and bounded staleness.
 * Returns one check per invariant.
 */
export function cacheInvariants<S, T = unknown>(options: CacheOptions<S, T>): readonly Check[] {
  checkOptions(options, CACHE_OPTIONS, 'cacheInvariants');
  const { roles, source, within } = options;
  const bound =
    within === undefined || source === undefined ? undefined : parseDuration(within, 'cacheInvariants.within');
  const all =
    roles === undefined || source === undefined ? options : { ...options, roles: [...roles, ...source.roles] };
  const events = ({ events: count }: CacheReading<S, T>): string => `in ${count} events`;
  return sharedChecks<CacheReading<S, T>>({
    ...all,
    begin: (view, breaches) => new CacheReading(options, bound, view, breaches),
    properties: [
      { name: CAPACITY, promise: 'the cache never holds more than its capacity', held: events },
      { name: LOADERS, promise: 'at most one load per key is in flight', held: events },
      { name: INVALIDATED, promise: 'no version below an acknowledged invalidation is cached', held: events },
      { name: VERSIONS, promise: 'an entry is never replaced by an older version', held: events },
      ...(bound === undefined
        ? []
        : [
            {
              name: STALE,
              promise: `no version is served for more than ${durationText(bound)} after a newer one`,
              held: events,
              open: ({ hasSeenSource }: CacheReading<S, T>) =>
                hasSeenSource
                  ? undefined
                  : 'no state of the source was seen; if `nodes` is set, it must include the source',
            },
          ]),
    ],
  });
}

class CacheReading<S, T> extends InvariantObserver<CacheOptions<S, T>> {
  events = 0;
  hasSeenSource = false;
  private readonly bound: Micros | undefined;
  /** For each node, its incarnation and the last version seen for each key. */
  private readonly caches = new Map<string, { life: number; readonly versions: Map<string, number> }>();
  /** For each key, the versions that the source has had and when each appeared, oldest first. */
  private readonly history = new Map<string, { readonly version: number; readonly at: Micros }[]>();

  constructor(options: CacheOptions<S, T>, bound: Micros | undefined, view: RunView, breaches: Violations) {
    super(options, view, breaches);
    this.bound = bound;
  }

  handled(node: NodeView): void {
    if (!isRunning(node)) return;
    if (this.options.source?.roles.includes(node.role) === true) this.readSource(node);
    else this.readCache(node);
  }

  finish(): void {
    if (this.bound === undefined) return;
    for (const node of this.view.nodes) if (this.caches.has(node.id) && isRunning(node)) this.readCache(node);
  }

  private readSource(node: NodeView): void {
    this.hasSeenSource = true;
    for (const [key, version] of this.options.source?.versions(node.state as T) ?? []) {
      let known = this.history.get(key);
      if (known === undefined) this.history.set(key, (known = []));
      const last = known.at(-1);
      if (last === undefined || version > last.version) known.push({ version, at: this.view.now });
    }
  }

  private readCache(node: NodeView): void {
    this.events++;
    const { id } = node;
    const now = this.options.view(node.state as S);
    let known = this.caches.get(id);
    if (known === undefined || known.life !== node.life)
      this.caches.set(id, (known = { life: node.life, versions: new Map() }));
    if (now.size > now.capacity) {
      this.breaches.report(CAPACITY, 'cache-over-capacity', {
        sentence: `${id} holds ${now.size} entries, but its capacity is ${now.capacity}`,
        nodes: [id],
        facts: { size: now.size, capacity: now.capacity },
      });
    }
    for (const [key, loads] of now.loading ?? []) {
      if (loads <= 1) continue;
      this.breaches.report(LOADERS, 'concurrent-loads', {
        sentence: `${id} runs ${loads} concurrent loads of ${key}`,
        values: { key },
        nodes: [id],
        facts: { key, loads },
      });
    }
    const floor = now.invalidated ? new Map(now.invalidated) : undefined;
    for (const [key, version] of now.entries) this.checkEntry(id, key, version, known.versions, floor?.get(key));
  }

  private checkEntry(
    id: string,
    key: string,
    version: number,
    versions: Map<string, number>,
    floor: number | undefined,
  ): void {
    const before = versions.get(key);
    if (floor !== undefined && version < floor) {
      this.breaches.report(INVALIDATED, 'invalidated-version', {
        sentence: `${id} holds version ${version} of ${key}, although it acknowledged the invalidation of all versions below ${floor}`,
        values: { key },
        nodes: [id],
        facts: { key, version, floor },
      });
    }
    if (before !== undefined && version < before) {
      this.breaches.report(VERSIONS, 'version-decreased', {
        sentence: `${id} had version ${before} of ${key}, and now holds version ${version}`,
        values: { key },
        nodes: [id],
        facts: { key, from: before, to: version },
      });
    }
    versions.set(key, version);
    if (this.bound !== undefined) this.checkAge(id, key, version, this.bound);
  }

  private checkAge(id: string, key: string, version: number, bound: Micros): void {
    const known = this.history.get(key);
    if (known === undefined || (known.at(-1)?.version ?? version) <= version) return;
    const replaced = known.find((other) => other.version > version);
    const now = Math.min(this.view.now, this.view.end);
    if (replaced === undefined || now - replaced.at <= bound) return;
    this.breaches.report(STALE, 'stale-version', {
      sentence: `${id} serves version ${version} of ${key} at ${instantText(now)}, ${durationText(now - replaced.at)} after the source had version ${replaced.version}`,
      values: { key },
      nodes: [id],
      facts: { key, version, replacedAt: replaced.at, bound },
    });
  }
}
