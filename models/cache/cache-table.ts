/**
 * The storage of a cache: a table of at most `capacity` values that expire. It consists of plain data and functions, so
 * it can be part of an actor's state or be used without a simulation.
 *
 * Expiry is lazy: an expired value stays until it is looked up or evicted.
 */
import { wholeNumber, checkMethods, type Micros, type RandomStream } from '../../sim/index.ts';
import type { EvictionPolicy } from './policy.ts';

export interface CacheEntry<V> {
  value: V;
  /** The time at which the value was cached. */
  filled: Micros;
  /** The time from which the value is stale. */
  expires: Micros;
  /** The time that it took to load the value. */
  took: Micros;
}

export interface CacheTable<V, S> {
  entries: Map<string, CacheEntry<V>>;
  order: S;
}

/** The operations on cache tables with a given capacity and eviction policy. */
export class CacheShape<V, S> {
  readonly capacity: number;
  private readonly policy: EvictionPolicy<S>;

  /** @throws ConfigError unless `capacity` is an integer of at least 1. */
  constructor(capacity: number, policy: EvictionPolicy<S>) {
    wholeNumber(capacity, 'cache.capacity');
    this.capacity = capacity;
    this.policy = checkMethods(policy, ['init', 'evict'], 'cache.policy', 'an eviction policy, such as lru()');
  }

  empty(): CacheTable<V, S> {
    return { entries: new Map(), order: this.policy.init(this.capacity) };
  }

  /** Returns the entry and records the access. An entry that expired at least `grace` ago is removed instead. */
  lookup(table: CacheTable<V, S>, key: string, now: Micros, grace: Micros = 0): CacheEntry<V> | undefined {
    const entry = table.entries.get(key);
    if (entry === undefined) return undefined;
    if (entry.expires + grace <= now) {
      this.remove(table, key);
      return undefined;
    }
    this.policy.touched(table.order, key);
    return entry;
  }

  /** Inserts or replaces an entry, evicting another key if the table is full. Returns the evicted key. */
  insert(table: CacheTable<V, S>, key: string, entry: CacheEntry<V>, random: RandomStream): string | undefined {
    if (table.entries.has(key)) {
      table.entries.set(key, entry);
      this.policy.touched(table.order, key);
      return undefined;
    }
    let evicted: string | undefined;
    if (table.entries.size >= this.capacity) {
      evicted = this.policy.evict(table.order, random, key);
      if (evicted !== undefined) table.entries.delete(evicted);
    }
    table.entries.set(key, entry);
    this.policy.inserted(table.order, key);
    return evicted;
  }

  /** Removes a key and returns whether it was present. */
  remove(table: CacheTable<V, S>, key: string): boolean {
    if (!table.entries.delete(key)) return false;
    this.policy.removed(table.order, key);
    return true;
  }
}
