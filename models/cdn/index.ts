/**
 * A content delivery network (CDN): edge caches and origin shields with HTTP freshness, revalidation, `Vary` and byte
 * ranges, and hard or soft purges by URL, by tag or of everything. `webOrigin` puts an HTTP origin in front of any
 * component, `downloader` loads a resource in ranges, and `cdnProducts` has presets for nine real caches.
 *
 * The models follow RFC 9110, 9111, 5861 and 9213, Varnish (grace, hit-for-miss) and CloudFront (origin failover). No
 * response is served beyond its freshness lifetime, through any number of tiers, unless it permits that. Private
 * responses are not shared. A lost purge leaves stale content for the rest of its TTL. With `purges`, nothing is served
 * that was replaced more than `trust` ago. Versioned URLs (`versioned`) need no purges, but cost one origin request per
 * page view.
 *
 * Edges and origins both answer `ask`, so `client({ target: [edge, origin], routing: 'in-order', retry })` falls back
 * to the origin and returns when the edge recovers. Multiple ranges, content encodings and interim (1xx) responses are
 * not modelled, and responses to `POST` are not stored.
 * @module orrery/models/cdn
 */
export { cdnCache, type CdnCacheOptions, type CdnCacheProtocol, type CdnCacheState } from './cdn-cache.ts';
export { cdnProducts, type CdnProduct } from './cdn-products.ts';
export { downloader, type DownloaderOptions, type DownloaderState } from './downloader.ts';
export type { HttpHeaders, HttpProtocol, HttpRequest, HttpResponse } from './http-message.ts';
export type { HeuristicOptions, HttpRulesOptions } from './http-rules.ts';
export type { PurgeLogProtocol, PurgeSyncOptions } from './purge-sync.ts';
export type { RequestRulesOptions } from './request-rules.ts';
export type { Purge, StoredResponse } from './response-store.ts';
export type { UpstreamOptions, UpstreamProtocol } from './upstreams.ts';
export { webOrigin, type WebOriginOptions, type WebOriginProtocol, type WebOriginState } from './web-origin.ts';
