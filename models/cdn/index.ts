/**
 * Content delivery networks: caches that keep what HTTP lets them, in tiers, with purges; and an origin.
 *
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
