/**
 * The interface of eviction policies, which pick the key to evict from a full cache.
 *
 * A policy consists of plain functions over plain state, and the cache stores the values. A policy tracks exactly the
 * keys that were inserted and not yet evicted or removed, and evicts one of them only on request. Unless its file says
 * otherwise, every operation takes constant time, and its memory of evicted keys is bounded by the capacity.
 */
import type { RandomStream } from '../../sim/index.ts';

export interface EvictionPolicy<S> {
  readonly name: string;
  /** Returns the initial state for a cache of `capacity` keys, at least 1. */
  init(capacity: number): S;
  /** Called when a cached key is accessed. */
  touched(state: S, key: string): void;
  /** Called when a new key is added to the cache. */
  inserted(state: S, key: string): void;
  /** Called when a key is removed other than by eviction, such as by expiry or invalidation. */
  removed(state: S, key: string): void;
  /** Removes and returns a key to make room for `incoming`. Returns undefined if there are no keys. */
  evict(state: S, random: RandomStream, incoming: string): string | undefined;
}
