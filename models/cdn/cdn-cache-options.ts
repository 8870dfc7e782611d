/** The options of a CDN cache. */
import type { OptionFields } from '../../sim/internal.ts';
import type { ServiceTimeOptions } from '../base/service-time.ts';
import type { EvictionPolicy } from '../cache/policy.ts';
import { HTTP_RULES_OPTIONS, type HttpRulesOptions } from './http-rules.ts';
import type { PurgeSyncOptions } from './purge-sync.ts';
import { REQUEST_RULES_OPTIONS, type RequestRulesOptions } from './request-rules.ts';
import { UPSTREAM_OPTIONS, type UpstreamOptions } from './upstreams.ts';

export interface CdnCacheOptions<S> extends HttpRulesOptions, RequestRulesOptions, UpstreamOptions, ServiceTimeOptions {
  /** The maximum number of URLs, at least 1. */
  readonly capacity: number;
  /** The eviction policy, such as `lru()`. */
  readonly policy: EvictionPolicy<S>;
  /**
   * Whether concurrent misses for a URL wait for one fetch (request collapsing).
   * @defaultValue `true`
   */
  readonly collapses?: boolean;
  /**
   * Whether stale responses are revalidated with a conditional request instead of fetched again.
   * @defaultValue `true`
   */
  readonly revalidates?: boolean;
  /**
   * How to handle a range request that misses: fetch the `whole` body, or fetch only that range and store it as one of
   * several `pieces`. With `ignore`, the client always gets the whole body.
   * @defaultValue `'whole'`
   */
  readonly ranges?: 'whole' | 'pieces' | 'ignore';
  /**
   * Whether an unsafe request, such as `POST`, invalidates the stored responses for its URL (RFC 9111, 4.4).
   * @defaultValue `true`
   */
  readonly invalidates?: boolean;
  /**
   * Whether an unsafe request also invalidates the URLs in the response's `Location` and `Content-Location`.
   * @defaultValue `true`
   */
  readonly invalidatesLocations?: boolean;
  /**
   * Whether a 304 updates the stored header fields (RFC 9111, 3.2). If false, it only renews their freshness.
   * @defaultValue `true`
   */
  readonly updatesHeaders?: boolean;
  /**
   * Whether `staleIfError` also applies when no upstream responds. If false, it applies only to server errors.
   * @defaultValue `true`
   */
  readonly staleIfUnreachable?: boolean;
  /**
   * Polls a purge log for missed purges, which bounds staleness.
   * @defaultValue Only the purge messages that arrive are applied.
   */
  readonly purges?: PurgeSyncOptions;
  /**
   * The clock by which stored responses age. With `wall`, as in Varnish, a jump shortens or extends their freshness.
   * `Date` and `Expires` are always compared with the wall clock.
   * @defaultValue `'monotonic'`
   */
  readonly clock?: 'monotonic' | 'wall';
  /**
   * The role of the node.
   * @defaultValue `'edge'`
   */
  readonly role?: string;
}

export const CDN_CACHE_OPTIONS: OptionFields<CdnCacheOptions<never>> = {
  ...HTTP_RULES_OPTIONS,
  ...REQUEST_RULES_OPTIONS,
  ...UPSTREAM_OPTIONS,
  capacity: 'an integer of at least 1',
  policy: 'an eviction policy, such as lru()',
  collapses: true,
  revalidates: true,
  ranges: true,
  invalidates: true,
  invalidatesLocations: true,
  updatesHeaders: true,
  staleIfUnreachable: true,
  purges: true,
  clock: true,
  serviceTime: true,
  role: true,
};
