/**
 * A cache of a content delivery network, in front of an origin or of another such cache (then that one is the *shield*). It keeps what HTTP allows a shared
 * cache to keep, for as long as it allows it (RFC 9111), asks whether a stale answer has changed, and can be told to forget.
 *
 * What is served is no older than its freshness, also behind another cache, since `Age` travels with it; stale only where the answer permits it
 * (`stale-while-revalidate`, `stale-if-error`), or after `purges` that it has not heard of: see purge-sync.ts.
 *
 * Who misses while somebody fetches the same address waits for that answer, and gets it if it is for everybody and still fresh. An answer that is not is
 * remembered as such for a while, so that the next ones do not queue for nothing (Varnish's hit-for-miss). A crash empties it.
 */
import { checkOptions, compile, defineActor, oneOf, reject, s } from '../../sim/index.ts';
import type { Actor, Context, Distribution, Flow, Micros, OptionFields, Sampler } from '../../sim/index.ts';
import type { EvictionPolicy } from '../cache/policy.ts';
import type { ComponentResponse, ComponentRequest } from '../base/component-request.ts';
import { piecesIn } from './byte-ranges.ts';
import { answerTo, askingAgain, askingForPiece, changedBy, understood } from './http-conditions.ts';
import {
  isSafe,
  isServerError,
  lowerCased,
  type HttpHeaders,
  type HttpRequest,
  type HttpResponse,
} from './http-message.ts';
import { HTTP_RULES_OPTIONS, HttpRules, type HttpRulesOptions } from './http-rules.ts';
import {
  NOTHING_HEARD,
  PurgeSync,
  type HeardPurges,
  type PurgedProtocol,
  type PurgeSyncOptions,
} from './purge-sync.ts';
import { REQUEST_RULES_OPTIONS, RequestRules, type RequestRulesOptions } from './request-rules.ts';
import {
  completed,
  freshFor,
  isFor,
  pageFrom,
  storedResponse,
  StoredPages,
  type Purge,
  type StoredResponse,
  type StoredTable,
} from './response-store.ts';
import { UPSTREAM_OPTIONS, Upstreams, type UpstreamOptions, type UpstreamProtocol } from './upstreams.ts';

export interface CdnCacheProtocol extends UpstreamProtocol, PurgedProtocol {
  /** Purges here and nowhere else. `met`: addresses that were there. */
  purge(purge: Purge): { readonly met: number };
}

export interface CdnCacheOptions<S> extends HttpRulesOptions, RequestRulesOptions, UpstreamOptions {
  /** Addresses that it holds, at least 1. */
  readonly capacity: number;
  readonly policy: EvictionPolicy<S>;
  /** Requests for one address wait for the fetch that is under way. Default true. */
  readonly collapses?: boolean;
  /** Asks whether a stale answer has changed, instead of fetching it anew. Default true. */
  readonly revalidates?: boolean;
  /**
   * What becomes of a request for a part that it does not have: it fetches the `whole` page, or that part, which it keeps as one of several `pieces`.
   * With `ignore` the client always gets the whole page. Default `whole`.
   */
  readonly ranges?: 'whole' | 'pieces' | 'ignore';
  /** A change that went through it makes what is stored of that address void (RFC 9111, 4.4). Default true. */
  readonly invalidates?: boolean;
  /** Also invalidates the URLs in the `Location` and `Content-Location` of the response to a change. Default true. */
  readonly invalidatesLocations?: boolean;
  /** A 304 updates the stored header fields (RFC 9111, 3.2). With false it only renews their freshness. Default true. */
  readonly updatesHeaders?: boolean;
  /** `staleIfError` also applies if no upstream responds at all. With false it applies only to server errors. Default true. */
  readonly staleIfUnreachable?: boolean;
  /** Asks what it has missed. Default: it forgets what it is told to, and no more. */
  readonly purges?: PurgeSyncOptions;
  /** CPU work of a request. Default none. */
  readonly service?: Distribution;
  /** Default `edge`. */
  readonly role?: string;
}

const OPTIONS: OptionFields<CdnCacheOptions<never>> = {
  ...HTTP_RULES_OPTIONS,
  ...REQUEST_RULES_OPTIONS,
  ...UPSTREAM_OPTIONS,
  capacity: 'a whole number of at least 1',
  policy: 'an eviction policy, such as lru()',
  collapses: true,
  revalidates: true,
  ranges: true,
  invalidates: true,
  invalidatesLocations: true,
  updatesHeaders: true,
  staleIfUnreachable: true,
  purges: true,
  service: true,
  role: true,
};

export interface CdnCacheState<S> {
  table: StoredTable<S>;
  /** Addresses that are being fetched, by the number of the fetch. A purge takes them out: what comes of them is not kept. */
  fetches: Map<number, string>;
  nextFetch: number;
  /** The fetch that others wait for, by address. */
  leading: Map<string, number>;
  /** Addresses whose answers are not for everybody, and until when that is believed. */
  alone: Map<string, Micros>;
  heard: HeardPurges;
}

type CdnContext<S> = Context<CdnCacheState<S>>;

/** As long as Varnish does. */
const ALONE_FOR = s(120);

/**
 * The actor. Counters: hits, stale, misses, shared, fetches, failures, revalidated, covered (by a stale answer, when the origin failed), purged, evicted.
 * Histogram: age (µs, of what is served from the store). Throws ConfigError.
 */
export function cdnCache<S>(options: CdnCacheOptions<S>): Actor<CdnCacheState<S>, CdnCacheProtocol> {
  checkOptions(options, OPTIONS, 'cdnCache');
  const desk = new CdnDesk(options);
  return defineActor<CdnCacheState<S>, CdnCacheProtocol>({
    role: options.role ?? 'edge',
    init: () => ({
      table: desk.pages.empty(),
      fetches: new Map(),
      nextFetch: 1,
      leading: new Map(),
      alone: new Map(),
      heard: NOTHING_HEARD,
    }),
    start(_state, ctx) {
      if (desk.sync !== undefined) ctx.spawn(desk.sync.keepInSync(ctx));
    },
    on: {
      purge: (state, purge, ctx) => ({ met: desk.forget(state, [purge], ctx) }),
      invalidated(state, told, ctx) {
        desk.forget(state, [told.key], ctx);
        desk.sync?.note(state, told);
      },
    },
    flows: {
      request: (request, ctx) => desk.request(request, ctx),
      ask: (ask, ctx) => desk.ask(ask, ctx),
    },
    figures(_state, { total }) {
      const served = total('hits') + total('misses');
      return { 'hit ratio': served === 0 ? undefined : total('hits') / served };
    },
  });
}

/** What the fetch that others wait for has brought: an answer for everybody, one that is not, or a failure. */
interface Fetched {
  readonly answer?: StoredResponse;
  readonly failure?: HttpResponse;
  /** False if no stale response may replace the failure. */
  readonly isCoverable?: boolean;
}

const fetchSignal = (fetch: number): string => `fetch ${fetch}`;

/** Said by a cache whose origin is silent. */
const NO_ANSWER: HttpResponse = { status: 504, headers: {} };

/** Nobody waits longer for a fetch: its own calls have ended by then. */
const LONGEST_FETCH = s(3_600);

/** Redirects that are followed for who asks by key. */
const MOST_REDIRECTS = 3;

/** What a cache does. Holds options only. */
class CdnDesk<S> {
  readonly pages: StoredPages<S>;
  readonly sync: PurgeSync<CdnCacheState<S>> | undefined;
  private readonly rules: HttpRules;
  private readonly requestRules: RequestRules;
  private readonly upstreams: Upstreams;
  private readonly service: Sampler | undefined;
  private readonly keepsPieces: boolean;
  private readonly options: CdnCacheOptions<S>;

  constructor(options: CdnCacheOptions<S>) {
    this.options = options;
    this.rules = new HttpRules(options, 'cdnCache');
    this.requestRules = new RequestRules(options, 'cdnCache');
    this.pages = new StoredPages(options.capacity, options.policy, this.rules.keep);
    this.upstreams = new Upstreams(options, 'cdnCache');
    this.sync = options.purges && new PurgeSync(options.purges, this.forget);
    this.keepsPieces = oneOf(options.ranges ?? 'whole', ['whole', 'pieces', 'ignore'], 'cdnCache.ranges') === 'pieces';
    this.service = options.service === undefined ? undefined : compile(options.service, 'cdnCache.service');
  }

  /** Asked by key as any other part: `k1` is at `/k1`. */
  *ask(ask: ComponentRequest, ctx: CdnContext<S>): Flow<ComponentResponse> {
    let url = `/${ask.key ?? ''}`;
    if (ask.op !== 'read') return yield* this.changed([url], this.upstreams.ask(ask, ctx), () => [url], ctx);
    for (let redirects = 0; ; redirects++) {
      const { status, headers, body } = yield* this.request({ method: 'GET', url }, ctx);
      if (status === 200) return { by: ctx.self.id, value: body };
      if (status === 404) return { by: ctx.self.id, value: null };
      if (status !== 302 || redirects === MOST_REDIRECTS) throw reject(`http-${status}`, `${url} answered ${status}`);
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
          changedBy(url, response).filter((one) => one === url || this.options.invalidatesLocations !== false),
        ctx,
      );
    }
    const asked = lowerCased(request.headers);
    if (method !== 'GET' && method !== 'HEAD') return (yield* this.upstreams.get(request, ctx)) ?? NO_ANSWER;
    if (this.requestRules.bypasses(asked))
      return (yield* this.upstreams.get({ ...request, headers: asked }, ctx)) ?? NO_ANSWER;
    // Only GET has parts.
    if (method === 'HEAD' || this.options.ranges === 'ignore') delete asked['range'];
    return answerTo(request, asked, yield* this.get({ ...request, method: 'GET', headers: asked }, ctx));
  }

  /** Something that takes effect at the origin. When nobody knows whether it has, what is stored of `urls` is void too. */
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
    const now = ctx.clock.monotonic;
    const stored = ctx.update((state) => this.pages.find(state.table, url, headers, now));
    const left = stored === undefined ? -Infinity : this.freshFor(stored, request, now, ctx);
    const page = stored && pageFrom(stored, headers);
    if (stored !== undefined && page !== undefined && left + stored.staleWhileRevalidate > 0) {
      ctx.count('hits');
      if (left <= 0) {
        ctx.count('stale');
        if (!ctx.state.leading.has(url)) ctx.spawn(this.fetch(request, stored, ctx));
      }
      return this.served(stored, page, ctx);
    }
    ctx.count('misses');
    if (this.requestRules.isCacheOnly(headers)) return NO_ANSWER;
    return (yield* this.join(request, now, ctx)) ?? (yield* this.fetch(request, stored, ctx));
  }

  /** Below 0: stale for so long. */
  private freshFor(
    stored: StoredResponse,
    { purged, headers = {} }: HttpRequest,
    now: Micros,
    ctx: CdnContext<S>,
  ): Micros {
    const acceptable = this.requestRules.acceptableFor(headers, stored, freshFor(stored, now));
    return Math.min(acceptable, this.sync?.trustedFor(ctx.state, purged, now) ?? Infinity);
  }

  /** What others have fetched meanwhile; undefined when that is not for this request. */
  private *join(request: HttpRequest, since: Micros, ctx: CdnContext<S>): Flow<HttpResponse | undefined> {
    const { url, headers = {} } = request;
    for (;;) {
      const running = ctx.state.leading.get(url);
      const isAlone = this.options.collapses === false || (ctx.state.alone.get(url) ?? 0) > ctx.clock.monotonic;
      if (running === undefined || isAlone) return undefined;
      ctx.count('shared');
      const { failure, isCoverable = true, answer } = (yield* ctx.wait(fetchSignal(running), LONGEST_FETCH)) as Fetched;
      if (failure !== undefined) return isCoverable ? this.covered(request, failure, ctx) : failure;
      const page = answer && isFor(answer, headers) ? pageFrom(answer, headers) : undefined;
      if (answer === undefined || page === undefined) return undefined;
      // A slow answer may have been fresh when this request came, and not be so any more: that will do.
      if (freshFor(answer, since) > 0) return this.served(answer, page, ctx);
    }
  }

  private *fetch(request: HttpRequest, stored: StoredResponse | undefined, ctx: CdnContext<S>): Flow<HttpResponse> {
    const { url, headers = {} } = request;
    const askedAt = ctx.clock.monotonic;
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
    const updated = understood(answer, known);
    const isFrozen = confirmed !== undefined && this.options.updatesHeaders === false;
    const response = isFrozen ? { ...updated, headers: confirmed.headers } : updated;
    const renewed = this.stored(request, updated, confirmed, askedAt, ctx);
    const brought = renewed && isFrozen ? { ...renewed, headers: confirmed.headers } : renewed;
    const isFailure = isServerError(response.status);
    const fresh = ctx.update((state) => {
      const now = ctx.clock.monotonic;
      const old = brought?.pieces === undefined ? undefined : this.pages.find(state.table, url, headers, now);
      const whole = brought && completed(brought, old);
      const isShared = whole !== undefined && freshFor(whole, askedAt) > 0;
      const isKept = state.fetches.delete(number);
      if (state.leading.get(url) === number) state.leading.delete(url);
      if (isShared) state.alone.delete(url);
      else if (!isFailure) this.rememberAlone(state, url, now);
      // A failure does not take the place of what may have to cover it.
      if (whole === undefined || !isKept || (isFailure && !isShared)) return whole;
      if (this.pages.store(state.table, url, whole, ctx.random) !== undefined) ctx.count('evicted');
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
    // The rest of a page came, or nothing new about a piece: the answer is what that and the cache have together.
    const isAnswer =
      response.status === 206
        ? asked['range'] === headers['range']
        : answer.status !== 304 || known?.pieces === undefined;
    // Without a stored response, a second fetch would only repeat this one.
    if (isAnswer || stored === undefined) return response;
    return (fresh && pageFrom(fresh, headers)) ?? (yield* this.fetch(request, undefined, ctx));
  }

  private asking(headers: HttpHeaders, known: StoredResponse | undefined): HttpHeaders {
    if (this.keepsPieces) return askingForPiece(headers, known);
    const { range: _, ...whole } = askingAgain(headers, known);
    return whole;
  }

  /** What may be kept of an answer. After a 304 there is as much of it as of what was `confirmed`. */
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

  /** The origin has failed: what is stored may stand in. It may have been purged since the request came. */
  private covered(request: HttpRequest, failure: HttpResponse, ctx: CdnContext<S>): HttpResponse {
    const { url, headers = {} } = request;
    const now = ctx.clock.monotonic;
    const stored = ctx.update((state) => this.pages.find(state.table, url, headers, now));
    const page = stored && pageFrom(stored, headers);
    if (stored === undefined || page === undefined) return failure;
    if (this.freshFor(stored, request, now, ctx) + stored.staleIfError <= 0) return failure;
    ctx.count('covered');
    return this.served(stored, page, ctx);
  }

  /** `Age` is in whole seconds, and rounded up: no cache makes an answer younger than it is. */
  private served({ age, askedAt }: StoredResponse, page: HttpResponse, ctx: CdnContext<S>): HttpResponse {
    const passed = age + ctx.clock.monotonic - askedAt;
    ctx.observe('age', passed);
    if (!this.rules.tellsAge) return page;
    return { ...page, headers: { ...page.headers, age: String(Math.ceil(passed / s(1))) } };
  }

  /** Returns how many addresses it met. */
  readonly forget = (state: CdnCacheState<S>, purges: readonly Purge[], ctx: CdnContext<S>): number => {
    let met = 0;
    for (const purge of purges) {
      met += this.pages.purge(state.table, purge, ctx.clock.monotonic);
      // What is under way may be from before.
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
