/**
 * An origin: the web server behind a CDN. Its content comes from any component that answers `ask`, and the URL `/k1`
 * maps to the key `k1`.
 *
 * A write through the origin purges the URL from the subscribed caches, whatever its outcome. A write that timed out
 * may take effect later, so the URL is purged again once the store responds. After the origin restarts, caches that
 * poll it purge everything.
 *
 * `versioned` needs no purges. `/k1` is then an uncacheable redirect to an immutable URL that contains the version.
 */
import { CallError, checkOptions, compile, defineModel, parsePeriod, textDigest } from '../../sim/internal.ts';
import type { Actor, Context, Duration, Flow, Micros, NodeRef, OptionFields, Sampler } from '../../sim/index.ts';
import { retryUntilResponse } from '../base/retry-until-response.ts';
import { canonicalJson } from '../../sim/index.ts';
import { InvalidationFeed, type FeedOptions, type FeedState } from '../cache/invalidation-feed.ts';
import type { ComponentResponse, ComponentRequest, ComponentProtocol } from '../base/component-request.ts';
import type { ServiceTimeOptions } from '../base/service-time.ts';
import { httpDate } from './http-date.ts';
import { responseForRequest } from './http-conditions.ts';
import { isSafe, lowerCased, type HttpHeaders, type HttpRequest, type HttpResponse } from './http-message.ts';
import type { PurgeLogProtocol } from './purge-sync.ts';
import type { Purge } from './response-store.ts';
import type { UpstreamProtocol } from './upstreams.ts';

export type WebOriginProtocol = UpstreamProtocol & PurgeLogProtocol;

export interface WebOriginOptions extends ServiceTimeOptions {
  /** The component that stores the content. */
  readonly target: NodeRef<ComponentProtocol>;
  /**
   * The response headers, such as `{ 'cache-control': 'max-age=60', 'surrogate-key': 'news' }`.
   * @defaultValue None.
   */
  readonly headers?: HttpHeaders;
  /**
   * A request header, such as `cookie`, that selects personalised content stored under keys like `k1@ann`. The matching
   * `Vary` must be set in `headers`.
   * @defaultValue None.
   */
  readonly variesBy?: string;
  /**
   * Whether each version of a resource has its own immutable URL (cache busting).
   * @defaultValue `false`
   */
  readonly versioned?: boolean;
  /**
   * The caches to purge after a write.
   * @defaultValue No purges are sent.
   */
  readonly purges?: FeedOptions<Purge>;
  /**
   * The timeout for each call to the target. Must be positive.
   * @defaultValue `'1s'`
   */
  readonly timeout?: Duration;
  /**
   * The role of the node.
   * @defaultValue `'origin'`
   */
  readonly role?: string;
}

const OPTIONS: OptionFields<WebOriginOptions> = {
  target: 'a store node',
  headers: true,
  variesBy: true,
  versioned: true,
  purges: true,
  serviceTime: true,
  timeout: true,
  role: true,
};

export interface WebOriginState {
  feed: FeedState<Purge>;
}

type OriginContext = Context<WebOriginState>;

/**
 * Creates an HTTP origin server that serves content from a store and purges CDN caches after writes. Counters:
 * `requests`, `writes`, and `unchanged` for 304 responses.
 * @throws ConfigError if an option is invalid.
 */
export function webOrigin(options: WebOriginOptions): Actor<WebOriginState, WebOriginProtocol> {
  checkOptions(options, OPTIONS, 'webOrigin');
  const behaviour = new OriginBehaviour(options);
  return defineModel<WebOriginState, WebOriginProtocol>({
    role: options.role ?? 'origin',
    init: (ctx) => ({ feed: behaviour.feed.initial(ctx.random) }),
    on: { changes: ({ feed }, position) => behaviour.feed.since(feed, position) },
    flows: {
      request: (request, ctx) => behaviour.request(request, ctx),
      ask: (ask, ctx) => behaviour.ask(ask, ctx),
    },
  });
}

/** Cacheable for a year, and not revalidated on reload (RFC 8246). */
const FOR_EVER = 'public, max-age=31536000, immutable';

/** Implements the origin's flows. Holds configuration only, no simulation state. */
class OriginBehaviour {
  readonly feed: InvalidationFeed<Purge>;
  private readonly target: NodeRef<ComponentProtocol>;
  private readonly headers: HttpHeaders;
  private readonly variesBy: string | undefined;
  private readonly isVersioned: boolean;
  private readonly purges: boolean;
  private readonly service: Sampler | undefined;
  private readonly timeout: Micros;

  constructor({ target, headers, variesBy, versioned = false, purges, serviceTime, timeout = '1s' }: WebOriginOptions) {
    this.feed = new InvalidationFeed(purges);
    this.target = target;
    this.headers = lowerCased(headers);
    this.variesBy = variesBy?.toLowerCase();
    this.purges = purges !== undefined;
    this.isVersioned = versioned;
    this.service = serviceTime === undefined ? undefined : compile(serviceTime, 'webOrigin.serviceTime');
    this.timeout = parsePeriod(timeout, 'webOrigin.timeout');
  }

  *ask(ask: ComponentRequest, ctx: OriginContext): Flow<ComponentResponse> {
    if (this.service !== undefined) yield* ctx.work(this.service.sample(ctx.random));
    ctx.count('requests');
    return ask.op === 'read' ? yield* this.pass(ask, ctx) : yield* this.write(`/${ask.key ?? ''}`, ask, ctx);
  }

  *request(request: HttpRequest, ctx: OriginContext): Flow<HttpResponse> {
    if (this.service !== undefined) yield* ctx.work(this.service.sample(ctx.random));
    ctx.count('requests');
    const { method, url, body } = request;
    const asked = lowerCased(request.headers);
    const [path = '', query] = url.split('?');
    const reader = this.variesBy === undefined ? undefined : asked[this.variesBy];
    const key = reader === undefined ? path.slice(1) : `${path.slice(1)}@${reader}`;
    if (!isSafe(method)) {
      const operation = asked['idempotency-key'];
      const named = operation === undefined ? {} : { operation };
      yield* this.write(path, { op: method === 'PUT' ? 'write' : 'do', key, value: body as string, ...named }, ctx);
      return { status: 204, headers: { date: httpDate(ctx.clock.wall) } };
    }
    try {
      const { value } = yield* this.pass({ op: 'read', key }, ctx);
      const response = responseForRequest(request, asked, this.page(path, query, value, ctx));
      if (response.status === 304) ctx.count('unchanged');
      return response;
    } catch (error) {
      if (!(error instanceof CallError)) throw error;
      return { status: 503, headers: {} };
    }
  }

  private page(path: string, query: string | undefined, value: unknown, ctx: OriginContext): HttpResponse {
    const date = httpDate(ctx.clock.wall);
    if (value === null || value === undefined) return { status: 404, headers: { date, ...this.headers } };
    const version = textDigest(canonicalJson(value));
    const about = { date, etag: `"${version}"`, ...this.headers };
    if (!this.isVersioned) return { status: 200, headers: about, body: value };
    if (query === `v=${version}`) return { status: 200, headers: { ...about, 'cache-control': FOR_EVER }, body: value };
    return { status: 302, headers: { date, 'cache-control': 'no-store', location: `${path}?v=${version}` } };
  }

  private readonly pass = (ask: ComponentRequest, ctx: OriginContext): Flow<ComponentResponse> =>
    ctx.call(this.target, 'ask', ask, { timeout: this.timeout }) as unknown as Flow<ComponentResponse>;

  private *write(url: string, ask: ComponentRequest, ctx: OriginContext): Flow<ComponentResponse> {
    ctx.count('writes');
    try {
      return yield* this.pass(ask, ctx);
    } catch (error) {
      if (this.purges && error instanceof CallError && !error.definite) ctx.spawn(this.purgeAgain(url, ask, ctx));
      throw error;
    } finally {
      ctx.update(({ feed }) => this.feed.publish(feed, { url }, ctx));
    }
  }

  /**
   * Purges again after a write with an unknown outcome. A write with an idempotency key is settled by retrying it. For
   * other writes, a read can only show that the store is back.
   */
  private *purgeAgain(url: string, ask: ComponentRequest, ctx: OriginContext): Flow {
    const again: ComponentRequest =
      ask.op === 'write' && ask.operation !== undefined ? ask : { op: 'read', key: ask.key ?? '' };
    yield* retryUntilResponse(ctx, this.target, 'ask', again, this.timeout, this.timeout);
    ctx.update(({ feed }) => this.feed.publish(feed, { url }, ctx));
  }
}
