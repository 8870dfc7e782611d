/** The upstream calls of a CDN cache: to a shield or the origin, with failover to a secondary origin. */
import { CallError, ConfigError, parsePeriod, wholeNumber } from '../../sim/internal.ts';
import type { Context, Duration, Flow, Micros, NodeRef, OptionFields } from '../../sim/index.ts';
import { RetryRules, type RetryOn } from '../base/retry-on.ts';
import type { ComponentResponse, ComponentRequest, ComponentProtocol } from '../base/component-request.ts';
import {
  isSafe,
  isServerError,
  requestClassOf,
  type HttpProtocol,
  type HttpRequest,
  type HttpResponse,
} from './http-message.ts';

/** The protocol of caches and origins. */
export type UpstreamProtocol = HttpProtocol & ComponentProtocol;

export interface UpstreamOptions {
  /**
   * The upstream caches or origins in order of preference, at least one. Only safe (read-only) requests fail over to
   * the later ones.
   */
  readonly upstreams: readonly NodeRef<UpstreamProtocol>[];
  /**
   * The maximum number of attempts per upstream, at least 1. A write that may have taken effect is not retried.
   * @defaultValue `1` (CloudFront uses 3).
   */
  readonly attempts?: number;
  /**
   * The failures of a call after which a safe request goes to the next upstream. See the same option of `loadBalancer`.
   * @defaultValue `'errors'`
   */
  readonly retryOn?: RetryOn;
  /**
   * The codes of the rejections after which no other upstream is tried, such as `rate-limited`.
   * @defaultValue None.
   */
  readonly finalCodes?: readonly string[];
  /**
   * The timeout for each upstream call. Must be positive.
   * @defaultValue `'10s'`, as in CloudFront.
   */
  readonly timeout?: Duration;
  /**
   * Whether the upstreams speak the generic `ask` protocol instead of HTTP. Their responses have no caching headers, so
   * `defaultTtl` applies.
   * @defaultValue `false`
   */
  readonly asks?: boolean;
}

export const UPSTREAM_OPTIONS: OptionFields<UpstreamOptions> = {
  upstreams: 'a list of at least one node',
  attempts: true,
  retryOn: true,
  finalCodes: true,
  timeout: true,
  asks: true,
};

/** Holds configuration only, no simulation state. */
export class Upstreams {
  private readonly nodes: readonly NodeRef<UpstreamProtocol>[];
  private readonly attempts: number;
  private readonly retries: RetryRules;
  private readonly finalCodes: readonly string[];
  private readonly timeout: Micros;
  private readonly asks: boolean;

  /** @throws ConfigError if an option is invalid. */
  constructor(
    { upstreams, attempts = 1, retryOn = 'errors', finalCodes = [], timeout = '10s', asks = false }: UpstreamOptions,
    field: string,
  ) {
    if (upstreams.length === 0 || upstreams.some((node) => typeof node?.id !== 'string'))
      throw new ConfigError(`${field}.upstreams`, upstreams, 'a list of at least one node');
    this.nodes = upstreams;
    if (typeof asks !== 'boolean') throw new ConfigError(`${field}.asks`, asks, 'true or false');
    this.asks = asks;
    this.finalCodes = finalCodes;
    this.attempts = wholeNumber(attempts, `${field}.attempts`);
    this.retries = new RetryRules(retryOn, `${field}.retryOn`);
    this.timeout = parsePeriod(timeout, `${field}.timeout`);
  }

  /** Sends a safe request, with failover. Returns undefined if no upstream responded. */
  *get<S>(request: HttpRequest, ctx: Context<S>): Flow<HttpResponse | undefined> {
    let failed: HttpResponse | undefined;
    for (const node of this.nodes) {
      ctx.count('fetches');
      try {
        const response = yield* this.request(node, request, ctx, () => true);
        if (!isServerError(response.status)) return response;
        failed = response;
      } catch (error) {
        if (!(error instanceof CallError)) throw error;
        if (!this.retries.coversListed(error) || this.finalCodes.includes(error.code)) break;
      }
    }
    return failed;
  }

  /** Sends an unsafe request to the first upstream. Throws the call's error if it fails. */
  readonly change = <S>(request: HttpRequest, ctx: Context<S>): Flow<HttpResponse> =>
    this.request(this.nodes[0] as NodeRef<UpstreamProtocol>, request, ctx, ({ definite }) => definite);

  readonly ask = <S>(ask: ComponentRequest, ctx: Context<S>): Flow<ComponentResponse> =>
    this.send(this.nodes[0] as NodeRef<UpstreamProtocol>, 'ask', ask, ctx, ({ definite }) => definite);

  private *request<S>(
    node: NodeRef<UpstreamProtocol>,
    request: HttpRequest,
    ctx: Context<S>,
    isRepeatable: (error: CallError) => boolean,
  ): Flow<HttpResponse> {
    if (!this.asks) return yield* this.send<S, HttpResponse>(node, 'request', request, ctx, isRepeatable);
    const { value } = yield* this.send<S, ComponentResponse>(node, 'ask', askOf(request), ctx, isRepeatable);
    // Each endpoint has its own response for a key, and a write of the key invalidates them all.
    const headers = request.endpoint === undefined ? {} : { vary: 'endpoint' };
    return { status: 200, headers, ...(value === undefined ? {} : { body: value }) };
  }

  private *send<S, R>(
    node: NodeRef<UpstreamProtocol>,
    message: 'request' | 'ask',
    payload: unknown,
    ctx: Context<S>,
    isRepeatable: (error: CallError) => boolean,
  ): Flow<R> {
    for (let attempt = 1; ; attempt++) {
      try {
        return (yield* ctx.forward(node as NodeRef, message, payload, { timeout: this.timeout })) as R;
      } catch (error) {
        if (!(error instanceof CallError)) throw error;
        ctx.count('failures');
        if (attempt >= this.attempts || !isRepeatable(error)) throw error;
      }
    }
  }
}

/** Converts an HTTP request to an `ask` request. The URL `/k1` maps to the key `k1`. */
function askOf(request: HttpRequest): ComponentRequest {
  const { method, url, body, headers = {} } = request;
  const key = url.slice(1);
  if (isSafe(method)) return { op: 'read', key, ...requestClassOf(request) };
  const operation = headers['idempotency-key'];
  const named = operation === undefined ? {} : { operation };
  return {
    op: method === 'PUT' ? 'write' : 'do',
    key,
    ...(body === undefined ? {} : { value: body as string }),
    ...named,
  };
}
