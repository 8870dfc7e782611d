/** Where a CDN's cache gets what it does not have: from a cache behind it or from the origin, and from a second origin when the first one fails. */
import { CallError, ConfigError, parsePeriod, wholeNumber } from '../../sim/index.ts';
import type { Context, Duration, Flow, Micros, NodeRef, OptionFields } from '../../sim/index.ts';
import type { ComponentResponse, ComponentRequest, ComponentProtocol } from '../base/component-request.ts';
import { isSafe, isServerError, type HttpProtocol, type HttpRequest, type HttpResponse } from './http-message.ts';

/** Caches and origins. */
export type UpstreamProtocol = HttpProtocol & ComponentProtocol;

export interface UpstreamOptions {
  /** At least one: each request tries the first one first, and the others only if it changes nothing. */
  readonly upstreams: readonly NodeRef<UpstreamProtocol>[];
  /** Calls to an upstream that does not answer, at least 1. What may have taken effect is not sent again. Default 1 (CloudFront: 3). */
  readonly attempts?: number;
  /** For each call, above 0. Default 10 s, as in CloudFront. */
  readonly deadline?: Duration;
  /** They are no web servers: they answer `ask`, as every part does, and say nothing of freshness (`defaultTtl` does). Default false. */
  readonly asks?: boolean;
}

export const UPSTREAM_OPTIONS: OptionFields<UpstreamOptions> = {
  upstreams: 'a list of at least one node',
  attempts: true,
  deadline: true,
  asks: true,
};

/** Holds options only. */
export class Upstreams {
  private readonly nodes: readonly NodeRef<UpstreamProtocol>[];
  private readonly attempts: number;
  private readonly deadline: Micros;
  private readonly asks: boolean;

  /** Throws ConfigError. */
  constructor({ upstreams, attempts = 1, deadline = '10s', asks = false }: UpstreamOptions, field: string) {
    if (upstreams.length === 0 || upstreams.some((node) => typeof node?.id !== 'string'))
      throw new ConfigError(`${field}.upstreams`, upstreams, 'a list of at least one node');
    this.nodes = upstreams;
    if (typeof asks !== 'boolean') throw new ConfigError(`${field}.asks`, asks, 'true or false');
    this.asks = asks;
    this.attempts = wholeNumber(attempts, `${field}.attempts`);
    this.deadline = parsePeriod(deadline, `${field}.deadline`);
  }

  /** For requests that change nothing. undefined: nobody has answered. */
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
      }
    }
    return failed;
  }

  /** For all others. Fails as the call did. */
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
    return { status: 200, headers: {}, ...(value === undefined ? {} : { body: value }) };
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
        return (yield* ctx.forward(node as NodeRef, message, payload, { deadline: this.deadline })) as R;
      } catch (error) {
        if (!(error instanceof CallError)) throw error;
        ctx.count('failures');
        if (attempt >= this.attempts || !isRepeatable(error)) throw error;
      }
    }
  }
}

/** `/k1` is what is stored as `k1`. */
function askOf({ method, url, body, headers = {} }: HttpRequest): ComponentRequest {
  const key = url.slice(1);
  if (isSafe(method)) return { op: 'read', key };
  const operation = headers['idempotency-key'];
  const named = operation === undefined ? {} : { operation };
  return {
    op: method === 'PUT' ? 'write' : 'do',
    key,
    ...(body === undefined ? {} : { value: body as string }),
    ...named,
  };
}
