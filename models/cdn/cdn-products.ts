/** Options that make `cdnCache` behave like a real product. See `cdnProducts`. */
import { hours, s } from '../../sim/index.ts';
import type { CdnCacheOptions } from './cdn-cache.ts';

export type CdnProduct = Omit<CdnCacheOptions<unknown>, 'capacity' | 'policy' | 'purges' | 'upstreams'>;

/** The tests show that a stale response is served on errors, but not for how long. This value is an assumption. */
const MAX_STALE = hours(7 * 24);

/**
 * Presets that make `cdnCache` behave like a real product: `cdnCache({ ...cdnProducts.nginx, upstreams, capacity, policy })`.
 *
 * Eight presets are derived from the published results of Mark Nottingham's
 * [HTTP cache tests](https://github.com/http-tests/cache-tests) (commit b55b8bd, BSD-3-Clause), so they describe the
 * versions and configurations tested there. A list of status codes contains those that passed. `cloudFront` is derived
 * from its manual and is not compared with any results.
 *
 * The presets have the same outcome as the product in 2,177 of 2,410 cases. They were fitted to these results, so the
 * counts do not predict other cases. Browser-only cases, the four cases with 1xx responses, and results with a failed
 * setup or dependency are excluded.
 *
 * | Preset | Tested version | Same outcome |
 * |---|---|---|
 * | `apache` | Apache httpd 2.4.64 | 288 of 316 |
 * | `caddy` | Caddy cache module 0.16.0 | 273 of 305 |
 * | `fastly` | Fastly, 2025-12-29 | 269 of 291 |
 * | `haproxy` | HAProxy 3.0.10 | 231 of 260 |
 * | `nginx` | nginx 1.28.0 | 269 of 292 |
 * | `squid` | Squid 6.13 | 285 of 321 |
 * | `trafficServer` | Traffic Server 9.2.5 | 285 of 326 |
 * | `varnish` | Varnish 7.7.3 | 277 of 299 |
 *
 * | Topic | Same outcome | Options | Not modelled |
 * |---|---|---|---|
 * | Status codes, methods, heuristic freshness | 448 of 448 | `statuses`, `heuristic` | Status codes that the suite does not test |
 * | `max-age`, `Expires` | 232 of 240 | `age`, `apparentAge`, `expiresFrom` | Overflow of large values; caches that ignore `Age` only with `Expires` |
 * | Response directives, stale responses | 143 of 148 | `ignoreDirectives`, `storesNoCache`, `staleIfError`, `staleIfUnreachable` | `no-cache` with field names; `Warning` |
 * | Request directives, `Pragma` | 124 of 127 | `requestDirectives`, `responsePragma` | Refetching instead of revalidating after `no-cache` |
 * | Invalidation | 79 of 82 | `invalidates`, `invalidatesLocations` | Differences for unknown methods |
 * | Stored fields, updates by 304 | 333 of 346 | `updatesHeaders`, `setCookie` | Products that keep fields named in `Connection`, or update `Content-Type` |
 * | `Authorization`, cookies, `Date`, query strings | 106 of 116 | `bypassHeaders`, `storesDespite`, `setCookie` | Rewriting of `Date`; HAProxy's rules for `Authorization` |
 * | Ranges | 62 of 66 | `ranges` | nginx's and Caddy's handling of ranges |
 * | `Vary` | 130 of 142 | `vary`, `storesDespite` | Differences in normalising whitespace and case |
 * | `CDN-Cache-Control` | 71 of 80 | `targeted` | Caddy's partial support |
 * | Conditional requests, `HEAD` | 164 of 213 | `revalidates` | Malformed entity tags and lists of them; forwarding a client's conditions or `HEAD` |
 * | Malformed or repeated `Cache-Control`, `Age`, `Expires`, `Vary` | 285 of 402 | none | Product-specific parsing: all presets share one parser |
 *
 * - `varnish` has the default TTL, grace and keep from the product's manual. The suite sets them to 0, 0 and one hour,
 *   and so does the comparison.
 * - The results show that Apache, Squid and Traffic Server serve stale responses on errors, but not for how long. The
 *   presets assume one week.
 * - Without a valid `Date`, `Expires` and heuristic freshness are measured from the time of receipt (RFC 9111, 4.2.1).
 * - To repeat the comparison, run `ORRERY_CACHE_TESTS=<checkout> npm run validate -- cache-tests`.
 */
export const cdnProducts = {
  apache: {
    targeted: false,
    staleWhileRevalidate: false,
    staleIfError: MAX_STALE,
    staleIfUnreachable: false,
    statuses: [200, 203, 301, 302, 303, 307, 308, 400, 404, 410, 500, 502, 503, 504],
    heuristic: { statuses: [200, 203] },
    apparentAge: true,
    responsePragma: true,
    ignoreDirectives: ['must-understand'],
    requestDirectives: ['max-age', 'max-stale', 'min-fresh', 'no-cache', 'no-store', 'only-if-cached', 'pragma'],
    bypassHeaders: ['authorization'],
    invalidatesLocations: false,
  },
  caddy: {
    revalidates: false,
    staleWhileRevalidate: false,
    staleIfError: false,
    statuses: [200, 203, 204, 301, 404, 410],
    heuristic: false,
    apparentAge: true,
    ignoreDirectives: ['must-understand'],
    requestDirectives: ['min-fresh', 'no-cache'],
    bypassHeaders: ['authorization'],
    invalidatesLocations: false,
    ranges: 'ignore',
  },
  cloudFront: { targeted: false, defaultTtl: hours(24), errorTtl: s(10), attempts: 3, timeout: s(10) },
  fastly: {
    targeted: false,
    staleIfError: false,
    invalidates: false,
    ignoreDirectives: ['no-store', 'no-cache'],
    statuses: [200, 203, 301, 302, 404, 410],
    heuristic: false,
    expiresFrom: 'clock',
    setCookie: 'uncacheable',
    storesDespite: ['authorization', 'vary-star'],
    updatesHeaders: false,
  },
  haproxy: {
    targeted: false,
    revalidates: false,
    vary: false,
    errorTtl: false,
    staleWhileRevalidate: false,
    staleIfError: false,
    statuses: [200],
    heuristic: { minTtl: s(60) },
    expiresFrom: 'clock',
    responsePragma: true,
    ignoreDirectives: ['must-understand'],
    requestDirectives: ['max-age', 'min-fresh', 'no-cache'],
    invalidatesLocations: false,
    ranges: 'ignore',
  },
  nginx: {
    targeted: false,
    age: false,
    invalidates: false,
    staleWhileRevalidate: false,
    heuristic: false,
    expiresFrom: 'clock',
    setCookie: 'uncacheable',
    storesNoCache: false,
    storesDespite: ['authorization'],
    ignoreDirectives: ['must-understand'],
    updatesHeaders: false,
  },
  squid: {
    targeted: false,
    errorTtl: 0,
    staleWhileRevalidate: false,
    staleIfError: MAX_STALE,
    statuses: [200, 203, 301, 302, 307, 308, 410],
    heuristic: { fraction: 0.2 },
    apparentAge: true,
    expiresFrom: 'clock',
    setCookie: 'strip',
    ignoreDirectives: ['must-understand'],
    requestDirectives: ['max-age', 'max-stale', 'min-fresh', 'no-cache', 'only-if-cached', 'pragma'],
  },
  trafficServer: {
    targeted: false,
    staleWhileRevalidate: false,
    staleIfError: MAX_STALE,
    heuristic: { statuses: [203, 410, 599] },
    apparentAge: true,
    responsePragma: true,
    setCookie: 'strip',
    storesDespite: ['authorization'],
    ignoreDirectives: ['must-understand'],
    requestDirectives: ['max-stale', 'min-fresh', 'only-if-cached'],
    invalidatesLocations: false,
  },
  varnish: {
    targeted: false,
    defaultTtl: s(120),
    staleWhileRevalidate: s(10),
    staleIfError: false,
    keep: 0,
    invalidates: false,
    statuses: [200, 203, 204, 301, 302, 307, 404, 410],
    setCookie: 'uncacheable',
    storesNoCache: false,
    ignoreDirectives: ['must-understand'],
    bypassHeaders: ['authorization', 'cookie'],
  },
} as const satisfies Readonly<Record<string, CdnProduct>>;
