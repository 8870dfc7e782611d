/** The options of a downstream call. */
import {
  type Distribution,
  type Duration,
  type NodeRef,
  type OptionFields,
  type RetryPolicy,
} from '../../sim/internal.ts';
import type { AsideOptions } from '../cache/cache-aside-core.ts';
import type { Routing } from '../client/routing.ts';
import type { Policy } from '../resilience/policy.ts';
import type { CallFilter } from './call-filter.ts';

export const PROPAGATIONS = ['always', 'when-known', 'never'] as const;

export const UPDATES = ['unprotected', 'version', 'lock', 'snapshot'] as const;

/** The connection pool of a call. */
export interface PoolOptions {
  /** The number of connections, at least 1. */
  readonly size: number;
  /**
   * The maximum time to wait for a connection.
   * @defaultValue `'30s'`, as in HikariCP.
   */
  readonly maxWait?: Duration;
}

export const POOL_OPTIONS: OptionFields<PoolOptions> = { size: 'an integer of at least 1', maxWait: true };

/** A downstream call that each request makes after its local work. */
export interface DownstreamCall {
  /** The node to call, or several nodes that are selected by `routing`. Each further attempt uses the next one. */
  readonly target: NodeRef | readonly NodeRef[];
  /**
   * The message to send.
   * @defaultValue The message of the incoming request, `request` or `ask`.
   */
  readonly message?: string;
  /**
   * The payload to send, or a function that builds it from the request. For an `ask`, its fields are merged over those
   * of the request.
   * @defaultValue The request's own payload.
   */
  readonly payload?: unknown;
  /**
   * The timeout for each attempt, which the caller's propagated deadline can shorten.
   * @defaultValue `'1s'`
   */
  readonly timeout?: Duration;
  /**
   * The retry policy, such as `fullJitter()`.
   * @defaultValue No retries.
   */
  readonly retry?: RetryPolicy;
  /**
   * Whether the request succeeds even if this call fails.
   * @defaultValue `false`
   */
  readonly optional?: boolean;
  /**
   * The codes of rejections that are valid answers. The request then succeeds as `declined`, without its later calls.
   * @defaultValue None.
   */
  readonly expects?: readonly string[];
  /**
   * Whether the call reads the request's key even if the request is a write.
   * @defaultValue `false`
   */
  readonly reads?: boolean;
  /**
   * Makes each write to a store a read-modify-write. With `version`, the write fails with `conflict` if the key has changed
   * since the read. `snapshot` does that in one transaction on the primary, and `lock` also locks the key.
   * @defaultValue A write does not read.
   */
  readonly update?: (typeof UPDATES)[number];
  /**
   * With `update: 'version'`, the retry policy for conflicts. Each retry reads again.
   * @defaultValue No retries.
   */
  readonly conflictRetry?: RetryPolicy;
  /**
   * The resilience policies that wrap the call, outermost first. Each needs a unique name.
   * @defaultValue None.
   */
  readonly policies?: readonly Policy[];
  /**
   * When to send the remaining time to the callee: `always`, `never`, or only if the request itself has a deadline
   * (`when-known`).
   * @defaultValue `'when-known'`
   */
  readonly propagates?: (typeof PROPAGATIONS)[number];
  /**
   * Whether to send the callee a cancellation for an abandoned call, such as a losing hedge.
   * @defaultValue `false`
   */
  readonly cancels?: boolean;
  /**
   * Whether the call is fire-and-forget, so that the request neither waits for it nor fails with it. Its policies still
   * apply. With `true` it starts before all other calls, and with `in-order` when the calls before it have succeeded.
   * @defaultValue `false`
   */
  readonly async?: boolean | 'in-order';
  /**
   * Whether the call starts together with the previous one for the same endpoint, and its repeats with each other.
   * @defaultValue `false`
   */
  readonly parallel?: boolean;
  /**
   * The time that each attempt waits before it is sent, which models a longer round trip. It counts towards `timeout`.
   * @defaultValue None.
   */
  readonly networkDelay?: Distribution;
  /**
   * The fraction of requests that make this call, from 0 to 1.
   * @defaultValue `1`
   */
  readonly share?: number;
  /**
   * Restricts the call to some requests, by operation or by key.
   * @defaultValue All requests.
   */
  readonly only?: CallFilter;
  /**
   * Uses cache-aside: reads try this cache first, and writes invalidate the key. A `request` with a key counts as a
   * read.
   * @defaultValue No cache.
   */
  readonly cached?: AsideOptions;
  /**
   * A prefix for this call's keys in the cache, so that calls to different stores can share one cache.
   * @defaultValue No prefix.
   */
  readonly cachePrefix?: string;
  /**
   * How to select the first target among several. See `Routing`.
   * @defaultValue `'rotate'`
   */
  readonly routing?: Routing;
  /**
   * The number of times that each request makes this call, at least 1. Each repeat derives its own key and
   * idempotency key from those of the request. The call's response is the one for the request's own key.
   * @defaultValue `1`
   */
  readonly times?: number;
  /**
   * A connection pool. Each attempt holds a connection, and waits if none is free. All calls to one target share a pool.
   * @defaultValue No limit.
   */
  readonly pool?: PoolOptions;
  /**
   * The target of another call that has a `pool`. This call holds one of its connections, like a call that is made
   * inside a database transaction.
   * @defaultValue None.
   */
  readonly holding?: NodeRef;
  /**
   * The call that is made instead if this one fails.
   * @defaultValue None.
   */
  readonly fallback?: DownstreamCall;
  /**
   * The name of a group of calls that share the state of their policies, which must be the same. A group rotates over
   * its targets independently of the node's other calls.
   * @defaultValue Each call has its own policy state, and all calls of the node advance one rotation.
   */
  readonly group?: string;
}

export const CALL_OPTIONS: OptionFields<DownstreamCall> = {
  target: 'a node, or a list of at least one',
  message: true,
  payload: true,
  timeout: true,
  retry: true,
  optional: true,
  expects: true,
  reads: true,
  update: true,
  conflictRetry: true,
  policies: true,
  propagates: true,
  cancels: true,
  async: true,
  parallel: true,
  networkDelay: true,
  share: true,
  only: true,
  cached: true,
  cachePrefix: true,
  routing: true,
  times: true,
  pool: true,
  holding: true,
  fallback: true,
  group: true,
};
