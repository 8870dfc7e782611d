/**
 * Sends a request through models, such as a load balancer or a rate limiter. It is one call, whose message is the HTTP method.
 * A response with a status of 500 or more is a rejection on the way, so that the models count it as a failure.
 */
import { Delay } from '../async/node-loop.ts';
import { SetUpError } from '../base/errors.ts';
import { isObject } from '../base/objects.ts';
import { NEVER, s, type Micros } from '../base/time.ts';
import { RESET_AFTER } from '../world/connections/broken-connection.ts';
import { isPassedOn, reject, type CallError } from '../world/calls/call-error.ts';
import { createCall } from '../world/calls/create-call.ts';
import { SHOWN } from '../world/event-loop.ts';
import type { Node } from '../world/nodes/node.ts';
import {
  asHangUp,
  hasBody,
  headOf,
  networkError,
  sendRequestBody,
  type Outgoing,
  type Received,
  type Sender,
} from './exchange.ts';
import {
  requestName,
  shownBody,
  type BodyPart,
  type HeaderList,
  type RequestHead,
  type ResponseHead,
} from './frames.ts';
import type { Server } from './server.ts';
import type { WebNode } from './web-node.ts';
import { noteCredentials } from './credentials.ts';

/** The body of the call. The `keyOf` function of a model can read it. */
export interface HttpCall {
  readonly method: string;
  readonly url: string;
  /** `contentRouting` reads it. */
  readonly path: string;
  /** The path with the query, and without it, for `requestKey`. */
  readonly key: string;
  readonly endpoint: string;
  /** A proxy can retry only reads. */
  readonly op: 'read' | 'write';
  /** The names are in lower case. */
  readonly headers: Readonly<Record<string, string>>;
  /** The name of the node that has called `fetch`. */
  readonly client: string;
  readonly body: Uint8Array;
}

/** A rate limiter adds these fields to its rejections, and on request to other responses. */
type Limit = Partial<Record<'limit' | 'remaining' | 'resetAfter' | 'retryAfter', number>>;

interface HttpReply extends ResponseHead {
  readonly body: Uint8Array;
  readonly rateLimit?: Limit;
}

/** Node's `fetch` waits this long for a response. */
const HEADERS_TIMEOUT = s(300);
const READS = ['GET', 'HEAD', 'OPTIONS'];

export const isHttp = (value: unknown): boolean => isObject(value) && SHOWN in value;

/** Fails the run. */
export function refuse(web: Pick<WebNode, 'loop'>, what: string, href: string): SetUpError {
  const remedy =
    'one buffered request and response, because a model is on its way. Use the host name of the served node';
  const error = new SetUpError(href, what, remedy);
  web.loop.fail(error);
  return error;
}

/** Fails the run if the link carries datagrams, which it may duplicate or drop. HTTP needs a reliable stream. */
export function requireStream({ loop }: Pick<WebNode, 'loop'>, from: Node, to: Node): void {
  if (from === to || from.world.network.link(from, to).law.transport === 'stream') return;
  const remedy =
    "a stream, because it carries HTTP: add world.links({ transport: 'stream', connections: 'pooled' }) to build";
  loop.fail(new SetUpError(`the link from ${from.id} to ${to.id}`, 'datagram', remedy));
}

export function exchangeThroughModel(web: WebNode, model: Node, outgoing: Outgoing, sender: Sender): Promise<Received> {
  const { loop } = web;
  const { url, signal, method } = outgoing;
  requireStream(web, loop.node, model);
  const { world } = loop.node;
  const idle = web.idleToModels.getOrInsert(url.origin, []);
  return new Promise<Received>((resolve, fail) => {
    const aborted = (): void => fail(signal?.reason);
    const write = (part: BodyPart): void => {
      if (outgoing.isStream || !part.isLast) return fail(refuse(web, 'a streamed request', url.href));
      const head = headOf(outgoing, part);
      if (signal?.aborted === true || !loop.admitsEffect(`sends ${requestName(method, head.url)}`)) return;
      noteCredentials(world, { type: 'request', ...head, ...part });
      const call = createCall(loop.node, model.ref, method, callOf(head, part, loop.node.id), {
        timeout: HEADERS_TIMEOUT,
      });
      const reset = (): void => {
        const error = networkError('read ECONNRESET', 'ECONNRESET');
        fail((call.error as CallError | undefined)?.kind === 'timeout' ? error : asHangUp(error));
      };
      const ended = watchConnection(web, model, reset);
      sender.sent(part.body, world.now - (idle.pop() ?? -Infinity) < web.keptFor);
      loop.begin(call, () => {
        ended();
        signal?.removeEventListener('abort', aborted);
        const reply = call.succeeded ? call.value : replyFor(call.error as CallError);
        if (reply === undefined) return reset();
        if (!isHttp(reply)) return loop.fail(notForwarded(model, url));
        const { body, rateLimit, ...rest } = reply as HttpReply;
        const headers = [...rest.headers, ...limitHeaders(rateLimit)];
        if (rest.status !== 408 && rest.status !== 421) idle.push(world.now);
        resolve({ ...rest, headers, body: hasBody(method, rest.status) ? body : null });
      });
    };
    signal?.addEventListener('abort', aborted);
    sendRequestBody(web, outgoing, write, fail);
  }).finally(() => sender.finished());
}

/** If the model crashes before its response has arrived, a keep-alive probe notices. Returns the function that ends the wait. */
function watchConnection({ loop, keepAliveTime }: WebNode, model: Node, reset: () => void): () => void {
  const { life, world } = model;
  const sentAt = world.now;
  const probe = keepAliveTime === false ? undefined : new Delay(keepAliveTime);
  let isOver = false;
  const expect = (delay: Micros, isStuck: () => boolean): void =>
    world.network.dead.expect({ isWaiting: () => !isOver && loop.isAlive && isStuck() }, sentAt + delay);
  expect(HEADERS_TIMEOUT, () => world.now - sentAt >= RESET_AFTER);
  if (probe !== undefined) {
    expect(keepAliveTime as Micros, () => model.life > life);
    loop.begin(probe, () => (isOver = model.life > life) && reset());
  }
  return () => {
    isOver = true;
    probe?.cancel();
  };
}

function callOf({ method, url, headers }: RequestHead, { body }: BodyPart, client: string): HttpCall {
  const { pathname: path, search } = new URL(url);
  const op = READS.includes(method) ? 'read' : 'write';
  const key = path + search;
  const shown = { [SHOWN]: { path: key, body: shownBody(body) } };
  return { method, url, path, key, endpoint: path, op, headers: Object.fromEntries(headers), client, body, ...shown };
}

const secondsOf = (time: Micros): string => String(Math.ceil(time / s(1)));

function limitHeaders({ limit, remaining, resetAfter = NEVER, retryAfter = NEVER }: Limit = {}): HeaderList {
  const headers: HeaderList = retryAfter > 0 && retryAfter < NEVER ? [['retry-after', secondsOf(retryAfter)]] : [];
  if (limit !== undefined)
    headers.push(['x-ratelimit-limit', String(limit)], ['x-ratelimit-remaining', String(remaining)]);
  if (resetAfter < NEVER) headers.push(['x-ratelimit-reset', secondsOf(resetAfter)]);
  return headers;
}

const notForwarded = ({ id }: Node, { href, hostname }: URL): SetUpError =>
  new SetUpError(
    `the host of ${href}`,
    hostname,
    `a node that calls node.serve, or a model in front of one, but ${id} has answered by itself`,
  );

/** Returns undefined if the client's own connection has broken. */
function replyFor(error: CallError): HttpReply | undefined {
  const { kind, code, message, detail } = error;
  if (kind === 'reset' || kind === 'timeout') return undefined;
  if (isHttp(detail)) return detail as HttpReply;
  const status = isPassedOn(error) ? (code === 'timeout' ? 504 : 502) : code === 'rate-limited' ? 429 : 503;
  const headers: HeaderList = [['content-type', 'text/plain;charset=UTF-8'], ...limitHeaders(Object(detail))];
  return replyOf({ status, statusText: '', headers }, new TextEncoder().encode(message));
}

function replyOf(head: ResponseHead, body: Uint8Array): HttpReply {
  const shown = { [SHOWN]: { status: head.status, body: shownBody(body) } };
  return { ...head, body, ...shown };
}

/** Handles a request that a model has passed on, and returns the reply of the call. */
export function answerModel(server: Server, { method, url, headers, body }: HttpCall): Promise<HttpReply> {
  return new Promise((resolve, fail) => {
    const failed = (): void => fail(reject('reset', 'the body of the response broke off', undefined, false));
    const write = (part: BodyPart, head: ResponseHead | undefined): void => {
      if (head === undefined) return;
      // A body that has failed reports that right after its last part.
      if (!part.isLast) return queueMicrotask(() => hasFailed || refuse(server, 'a streamed response', url));
      const reply = replyOf(head, part.body);
      if (head.status < 500) resolve(reply);
      else fail(reject(`status-${head.status}`, `${requestName(method, url)} → ${head.status}`, reply, false));
    };
    let hasFailed = false;
    const responder = { write, failed: (): void => ((hasFailed = true), failed()) };
    server.respond({ method, url, headers: Object.entries(headers) }, body, new AbortController().signal, responder);
  });
}
