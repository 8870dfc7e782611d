/**
 * A CDN cache in front of an origin, or in front of another CDN cache that acts as an *origin shield*. It stores what
 * HTTP allows a shared cache to store (RFC 9111), revalidates stale responses and supports purges.
 *
 * No response is served beyond its freshness lifetime, even through several tiers, because `Age` travels with it. Stale
 * content is served only if the response permits it (`stale-while-revalidate`, `stale-if-error`), or after a missed
 * purge (see purge-sync.ts).
 *
 * Concurrent misses for a URL are collapsed into one fetch. The waiting requests get its response if it is shareable
 * and fresh. Otherwise the URL is marked as uncacheable for a while, so that later requests do not queue in vain
 * (Varnish's hit-for-miss). A crash empties the cache.
 */
import { checkOptions, compile, defineModel, oneOf, reject, s } from '../../sim/internal.ts';
import type { Actor, Context, Flow, Micros, Sampler } from '../../sim/index.ts';
import { clockOf, type ClockName } from '../base/clock-option.ts';
import type { ComponentResponse, ComponentRequest } from '../base/component-request.ts';
import { piecesIn } from './byte-ranges.ts';
import { CDN_CACHE_OPTIONS, type CdnCacheOptions } from './cdn-cache-options.ts';
import {
  responseForRequest,
  revalidationHeaders,
  rangeRequestHeaders,
  invalidatedUrls,
  normaliseResponse,
} from './http-conditions.ts';
import { parseHttpDate } from './http-date.ts';
import {
  isSafe,
  isServerError,
  lowerCased,
  requestClassOf,
  type HttpHeaders,
  type HttpRequest,
  type HttpResponse,
} from './http-message.ts';
import { HttpRules } from './http-rules.ts';
import { NOTHING_HEARD, PurgeSync, type HeardPurges, type PurgedProtocol } from './purge-sync.ts';
import { RequestRules } from './request-rules.ts';
import {
  mergeStoredParts,
  freshFor,
  isFor,
  responseFrom,
  storedResponse,
  ResponseStore,
  type Purge,
  type StoredResponse,
  type StoredTable,
} from './response-store.ts';
import { Upstreams, type UpstreamProtocol } from './upstreams.ts';

export type { CdnCacheOptions };

export interface CdnCacheProtocol extends UpstreamProtocol, PurgedProtocol {
  /** Purges this cache only. `met` is the number of cached URLs that matched. */
  purge(purge: Purge): { readonly met: number };
}

export interface CdnCacheState<S> {
  table: StoredTable<S>;
  /** The URLs being fetched, by fetch number. A purge removes the entry, so that the fetched response is not stored. */
  fetches: Map<number, string>;
  nextFetch: number;
  /** For each URL, the fetch that collapsed requests wait for. */
  leading: Map<string, number>;
  /** The hit-for-miss markers: URLs whose responses are not shareable, with the time at which each marker expires. */
  alone: Map<string, Micros>;
  heard: HeardPurges;
}

type CdnContext<S> = Context<CdnCacheState<S>>;

/** The lifetime of a hit-for-miss marker, as in Varnish. */
const ALONE_FOR = s(120);

/**
 * Creates a CDN edge or origin shield: a shared HTTP cache with TTLs from `Cache-Control`, revalidation, request
 * collapsing and purges.
 *
 * Counters: `hits`, `stale`, `misses`, `shared`, `fetches`, `failures`, `revalidated`, `purged`, `evicted`, and
 * `covered` for origin failures answered with stale content. Histogram: `age` of the responses served from the cache,
 * in µs.
 * @throws ConfigError if an option is invalid.
 */
export function cdnCache<S>(options: CdnCacheOptions<S>): Actor<CdnCacheState<S>, CdnCacheProtocol> {
  checkOptions(options, CDN_CACHE_OPTIONS, 'cdnCache');
  const behaviour = new CdnBehaviour(options);
  return defineModel<CdnCacheState<S>, CdnCacheProtocol>({
    role: options.role ?? 'edge',
    init: () => ({
      table: behaviour.pages.empty(),
      fetches: new Map(),
      nextFetch: 1,
      leading: new Map(),
      alone: new Map(),
      heard: NOTHING_HEARD,
    }),
    start(_state, ctx) {
      if (behaviour.sync !== undefined) ctx.spawn(behaviour.sync.keepInSync(ctx));
    },
    on: {
      purge: (state, purge, ctx) => ({ met: behaviour.forget(state, [purge], ctx) }),
      invalidated(state, reported, ctx) {
        behaviour.forget(state, [reported.key], ctx);
        behaviour.sync?.note(state, reported);
      },
    },
    flows: {
      request: (request, ctx) => behaviour.request(request, ctx),
      ask: (ask, ctx) => behaviour.ask(ask, ctx),
    },
    figures(_state, { total }) {
      const served = total('hits') + total('misses');
      return { 'hit ratio': served === 0 ? undefined : total('hits') / served };
    },
  });
}

/**
 * The result of a fetch for the requests that waited for it: a shareable response, a failure, or neither if the
 * response is not shareable.
 */
interface Fetched {
  readonly answer?: StoredResponse;
  readonly failure?: HttpResponse;
  /** False if no stale response may replace the failure. */
  readonly isCoverable?: boolean;
}

const fetchSignal = (fetch: number): string => `fetch ${fetch}`;

/** The response when no upstream responds. */
const NO_ANSWER: HttpResponse = { status: 504, headers: {} };

/** An upper bound on the wait for a fetch. The fetch's own calls time out long before. */
const LONGEST_FETCH = s(3_600);

/** The maximum number of redirects to follow for a generic `ask` read. */
const MAX_REDIRECTS = 3;

/** Implements the CDN cache's flows. Holds configuration only, no simulation state. */
class CdnBehaviour<S> {
  readonly pages: ResponseStore<S>;
  readonly sync: PurgeSync<CdnCacheState<S>> | undefined;
  private readonly rules: HttpRules;
  private readonly requestRules: RequestRules;
  private readonly upstreams: Upstreams;
  private readonly service: Sampler | undefined;
  private readonly keepsPieces: boolean;
  private readonly clock: ClockName;
  private readonly options: CdnCacheOptions<S>;

  constructor(options: CdnCacheOptions<S>) {
    this.options = options;
    this.clock = clockOf(options, 'monotonic', 'cdnCache');
    this.rules = new HttpRules(options, 'cdnCache');
    this.requestRules = new RequestRules(options, 'cdnCache');
    this.pages = new ResponseStore(options.capacity, options.policy, this.rules.keep);
    this.upstreams = new Upstreams(options, 'cdnCache');
    this.sync = options.purges && new PurgeSync(options.purges, this.forget);
    this.keepsPieces = oneOf(options.ranges ?? 'whole', ['whole', 'pieces', 'ignore'], 'cdnCache.ranges') === 'pieces';
    this.service = options.serviceTime === undefined ? undefined : compile(options.serviceTime, 'cdnCache.serviceTime');
  }

  /** Handles a generic `ask` request. The key `k1` maps to the URL `/k1`. */
  *ask(ask: ComponentRequest, ctx: CdnContext<S>): Flow<ComponentResponse> {
    let url = `/${ask.key ?? ''}`;
    if (ask.op !== 'read') return yield* this.changed([url], this.upstreams.ask(ask, ctx), () => [url], ctx);
    const variant = ask.endpoint === undefined ? {} : { headers: { endpoint: ask.endpoint } };
    const read = requestClassOf(ask.operation === undefined ? ask : { ...ask, readId: ask.operation });
    for (let redirects = 0; ; redirects++) {
      const request = { method: 'GET', url, ...read, ...variant };
      const { status, headers, body } = yield* this.request(request, ctx);
      if (status === 200) return { by: ctx.self.id, value: body };
      if (status === 404) return { by: ctx.self.id, value: null };
      if (status !== 302 || redirects === MAX_REDIRECTS) throw reject(`http-${status}`, `${url} returned ${status}`);
      url = headers['location'] ?? url;
    }
  }

  *request(request: HttpRequest, ctx: CdnContext<S>): Flow<HttpResponse> {
    if (this.service !== undefined) yield* ctx.work(this.service.sample(ctx.random));
    const { method, url } = request;
    if (!isSafe(method)) {
      return yield* this.changed(
        [url],
        this.upstreams.change(request, ctx),
        (response) =>
          invalidatedUrls(url, response).filter((one) => one === url || this.options.invalidatesLocations !== false),
        ctx,
      );
    }
    const asked = lowerCased(request.headers);
    if (method !== 'GET' && method !== 'HEAD') return (yield* this.upstreams.get(request, ctx)) ?? NO_ANSWER;
    if (this.requestRules.bypasses(asked))
      return (yield* this.upstreams.get({ ...request, headers: asked }, ctx)) ?? NO_ANSWER;
    // Ranges apply only to GET.
    if (method === 'HEAD' || this.options.ranges === 'ignore') delete asked['range'];
    return responseForRequest(request, asked, yield* this.get({ ...request, method: 'GET', headers: asked }, ctx));
  }

  /**
   * Forwards a write to the origin and invalidates the affected URLs. If the call fails, the outcome is unknown, so it
   * invalidates `urls`.
   */
  private *changed<R>(
    urls: readonly string[],
    change: Flow<R>,
    changes: (reply: R) => readonly string[],
    ctx: CdnContext<S>,
  ): Flow<R> {
    let old = urls;
    try {
      const reply = yield* change;
      old = changes(reply);
      return reply;
    } finally {
      const purges = old.map((url) => ({ url }));
      if (this.options.invalidates !== false) ctx.update((state) => this.forget(state, purges, ctx));
    }
  }

  private *get(request: HttpRequest, ctx: CdnContext<S>): Flow<HttpResponse> {
    const { url, headers = {} } = request;
    const now = ctx.clock[this.clock];
    const stored = ctx.update((state) => this.pages.find(state.table, url, headers, now));
    const left = stored === undefined ? -Infinity : this.freshFor(stored, request, now, ctx);
    const page = stored && responseFrom(stored, headers);
    if (stored !== undefined && page !== undefined && left + stored.staleWhileRevalidate > 0) {
      ctx.count('hits');
      ctx.narrator?.say(`serves ${url} from its cache${left <= 0 ? ', although it has expired' : ''}`);
      if (left <= 0) {
        ctx.count('stale');
        if (!ctx.state.leading.has(url)) ctx.spawn(this.fetch(request, stored, ctx));
      }
      return this.served(stored, page, ctx);
    }
    ctx.count('misses');
    ctx.narrator?.say(`has no ${stored === undefined ? '' : 'usable '}copy of ${url}`);
    if (this.requestRules.isCacheOnly(headers)) return NO_ANSWER;
    return (yield* this.join(request, now, ctx)) ?? (yield* this.fetch(request, stored, ctx));
  }

  /** Returns the remaining freshness for this request, which is negative if the response is stale. */
  private freshFor(
    stored: StoredResponse,
    { purged, headers = {} }: HttpRequest,
    now: Micros,
    ctx: CdnContext<S>,
  ): Micros {
    const acceptable = this.requestRules.acceptableFor(headers, stored, freshFor(stored, now));
    return Math.min(acceptable, this.sync?.trustedFor(ctx.state, purged, now) ?? Infinity);
  }

  /**
   * Waits for a fetch of the same URL that is in progress. Returns undefined if there is none, or if its response
   * cannot serve this request.
   */
  private *join(request: HttpRequest, since: Micros, ctx: CdnContext<S>): Flow<HttpResponse | undefined> {
    const { url, headers = {} } = request;
    for (;;) {
      const running = ctx.state.leading.get(url);
      const isAlone = this.options.collapses === false || (ctx.state.alone.get(url) ?? 0) > ctx.clock[this.clock];
      if (running === undefined || isAlone) return undefined;
      ctx.count('shared');
      const { failure, isCoverable = true, answer } = (yield* ctx.wait(fetchSignal(running), LONGEST_FETCH)) as Fetched;
      if (failure !== undefined) return isCoverable ? this.covered(request, failure, ctx) : failure;
      const page = answer && isFor(answer, headers) ? responseFrom(answer, headers) : undefined;
      if (answer === undefined || page === undefined) return undefined;
      // A slow response is acceptable if it was fresh when this request arrived.
      if (freshFor(answer, since) > 0) return this.served(answer, page, ctx);
    }
  }

  private *fetch(request: HttpRequest, stored: StoredResponse | undefined, ctx: CdnContext<S>): Flow<HttpResponse> {
    const { url, headers = {} } = request;
    const askedAt = ctx.clock[this.clock];
    const number = ctx.update((state) => {
      state.fetches.set(state.nextFetch, url);
      if (!state.leading.has(url)) state.leading.set(url, state.nextFetch);
      return state.nextFetch++;
    });
    const known = this.options.revalidates === false ? undefined : stored;
    const { epoch, since } = ctx.state.heard;
    const purged = this.sync === undefined ? request.purged : { epoch, since };
    const asked = this.asking(headers, known);
    const asking = { ...request, headers: asked, ...(purged === undefined ? {} : { purged }) };
    const answer = (yield* this.upstreams.get(asking, ctx)) ?? NO_ANSWER;
    if (answer.status === 304 && known !== undefined) ctx.count('revalidated');
    const confirmed = answer.status === 304 ? known : undefined;
    const updated = normaliseResponse(answer, known);
    const isFrozen = confirmed !== undefined && this.options.updatesHeaders === false;
    const response = isFrozen ? { ...updated, headers: confirmed.headers } : updated;
    const renewed = this.stored(request, updated, confirmed, askedAt, ctx);
    const brought = renewed && isFrozen ? { ...renewed, headers: confirmed.headers } : renewed;
    const isFailure = isServerError(response.status);
    const fresh = ctx.update((state) => {
      const now = ctx.clock[this.clock];
      const old = brought?.pieces === undefined ? undefined : this.pages.find(state.table, url, headers, now);
      const whole = brought && mergeStoredParts(brought, old);
      const isShared = whole !== undefined && freshFor(whole, askedAt) > 0;
      const isKept = state.fetches.delete(number);
      if (state.leading.get(url) === number) state.leading.delete(url);
      if (isShared) state.alone.delete(url);
      else if (!isFailure) this.rememberAlone(state, url, now);
      // An error must not replace the stored response, which stale-if-error may need.
      if (whole === undefined || !isKept || (isFailure && !isShared)) return whole;
      if (this.pages.store(state.table, url, whole, ctx.random) !== undefined) ctx.count('evicted');
      ctx.narrator?.say(`caches ${url}`);
      return whole;
    });
    const isShared = fresh !== undefined && freshFor(fresh, askedAt) > 0;
    const isCoverable = answer !== NO_ANSWER || this.options.staleIfUnreachable !== false;
    const fetched: Fetched = isFailure
      ? { failure: response, ...(isCoverable ? {} : { isCoverable }) }
      : isShared
        ? { answer: fresh }
        : {};
    ctx.signal(fetchSignal(number), fetched);
    if (isFailure) return isCoverable ? this.covered(request, response, ctx) : response;
    // If the upstream sent only the missing range, or a 304 for stored parts, the response is assembled from the cache.
    const isAnswer =
      response.status === 206
        ? asked['range'] === headers['range']
        : answer.status !== 304 || known?.pieces === undefined;
    // Without a stored response, a second fetch would only repeat this one.
    if (isAnswer || stored === undefined) return response;
    return (fresh && responseFrom(fresh, headers)) ?? (yield* this.fetch(request, undefined, ctx));
  }

  private asking(headers: HttpHeaders, known: StoredResponse | undefined): HttpHeaders {
    if (this.keepsPieces) return rangeRequestHeaders(headers, known);
    const { range: _, ...whole } = revalidationHeaders(headers, known);
    return whole;
  }

  /**
   * Returns the storable form of a response, if any. After a 304, it has the same parts as the `confirmed` response.
   */
  private stored(
    request: HttpRequest,
    response: HttpResponse,
    confirmed: StoredResponse | undefined,
    askedAt: Micros,
    ctx: CdnContext<S>,
  ): StoredResponse | undefined {
    const pieces = confirmed?.pieces ?? (this.keepsPieces ? piecesIn(response) : undefined);
    const { 'content-range': _, ...about } = response.headers;
    const page = pieces === undefined ? response : { status: 200, headers: about };
    const terms = response.status === 416 ? undefined : this.rules.terms(request, page, ctx.clock.wall);
    if (terms !== undefined && !this.rules.tellsAge) {
      const age = ctx.clock.wall - (parseHttpDate(page.headers['date']) ?? Infinity);
      // A date has a resolution of one second.
      if (age > s(1))
        ctx.note(`counts the age of ${request.url} from 0, although its Date is ${Math.floor(age / s(1))} s ago`);
    }
    const kept =
      terms &&
      storedResponse(
        request.headers ?? {},
        { ...page, headers: this.rules.storedHeaders(page.headers) },
        terms,
        askedAt,
      );
    return kept === undefined || pieces === undefined ? kept : { ...kept, pieces };
  }

  private rememberAlone({ alone }: CdnCacheState<S>, url: string, now: Micros): void {
    alone.delete(url);
    alone.set(url, now + ALONE_FOR);
    if (alone.size > this.options.capacity) alone.delete(alone.keys().next().value as string);
  }

  /**
   * Applies stale-if-error after an origin failure. It looks the URL up again, because a purge may have happened since
   * the request arrived.
   */
  private covered(request: HttpRequest, failure: HttpResponse, ctx: CdnContext<S>): HttpResponse {
    const { url, headers = {} } = request;
    const now = ctx.clock[this.clock];
    const stored = ctx.update((state) => this.pages.find(state.table, url, headers, now));
    const page = stored && responseFrom(stored, headers);
    if (stored === undefined || page === undefined) return failure;
    if (this.freshFor(stored, request, now, ctx) + stored.staleIfError <= 0) return failure;
    ctx.count('covered');
    ctx.narrator?.say(`serves its old copy of ${url}, because the fetch failed`);
    return this.served(stored, page, ctx);
  }

  /** Serves a stored response. `Age` is rounded up to whole seconds, so that no cache understates it. */
  private served({ age, askedAt }: StoredResponse, page: HttpResponse, ctx: CdnContext<S>): HttpResponse {
    const passed = age + Math.max(0, ctx.clock[this.clock] - askedAt);
    ctx.observe('age', passed);
    if (!this.rules.tellsAge) return page;
    return { ...page, headers: { ...page.headers, age: String(Math.ceil(passed / s(1))) } };
  }

  /** Applies purges and returns the number of cached URLs that matched. */
  readonly forget = (state: CdnCacheState<S>, purges: readonly Purge[], ctx: CdnContext<S>): number => {
    let met = 0;
    for (const purge of purges) {
      met += this.pages.purge(state.table, purge, ctx.clock[this.clock]);
      ctx.narrator?.say(`purges ${purge.url ?? 'a group of pages'}`);
      // A fetch in progress may return content from before the purge.
      for (const [number, url] of state.fetches) {
        if (purge.url !== undefined && purge.url !== url) continue;
        state.fetches.delete(number);
        if (state.leading.get(url) === number) state.leading.delete(url);
      }
    }
    ctx.count('purged', met);
    return met;
  };
}
