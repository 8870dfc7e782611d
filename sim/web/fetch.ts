/** The global `fetch` of a node: its arguments, its abort and its redirects. */
import { builtIn } from '../async/host-process.ts';
import { Delay } from '../async/node-loop.ts';
import { isObject } from '../base/objects.ts';
import { ms } from '../base/time.ts';
import { isPlainRecord } from '../base/values/kinds.ts';
import { asyncTraitsOf } from '../world/event-loop.ts';
import { contentOf, IncomingBody, multipart } from './bodies.ts';
import { exchange, isHangUp, networkError, type Outgoing, type Received, type Sender } from './exchange.ts';
import { fetchedResponse } from './fetched-response.ts';
import { LONGEST_HEAD, requestName, sizeOfHeaders } from './frames.ts';
import { exchangeThroughModel } from './through-models.ts';
import type { WebNode } from './web-node.ts';

const MAX_REDIRECTS = 20;
const REDIRECTS = new Set([301, 302, 303, 307, 308]);
const LONGEST_KEEPALIVE = 65_536;
const BODY_HEADERS = ['content-encoding', 'content-language', 'content-location', 'content-type', 'content-length'];
const CREDENTIALS = ['authorization', 'proxy-authorization', 'cookie'];
/** The time of a failed lookup, so that a loop of retries lets time pass. */
export const LOOKUP_TIME = ms(10);

type Input = string | URL | Request;

const isRequest = (input: unknown): input is Request => input instanceof Request;

/** Returns 0 for a form or a stream. */
function sizeOf(body: unknown): number {
  if (typeof body === 'string' || body instanceof URLSearchParams) return Buffer.byteLength(String(body));
  const { byteLength, size } = Object(body) as Partial<ArrayBuffer & Blob>;
  return byteLength ?? size ?? 0;
}

const listenersOf = (signal: unknown): unknown[] =>
  signal instanceof EventTarget ? builtIn('node:events').getEventListeners(signal, 'abort') : [];

type RequestFields = Pick<
  Request,
  'url' | 'method' | 'headers' | 'body' | 'redirect' | 'cache' | 'keepalive' | 'integrity'
>;

const PLAIN_OPTIONS = ['method', 'headers', 'body', 'signal'];
const PLAIN_DEFAULTS = { body: null, redirect: 'follow', cache: 'default', keepalive: false, integrity: '' } as const;

/** Most calls have a URL, a method and a string. They need no `Request`, whose stream and signal are slow to create. */
function plainRequest(input: Input, init: RequestInit = {}): RequestFields | undefined {
  if (isRequest(input) || !isObject(init) || !isPlainRecord(init)) return undefined;
  if (!Object.keys(init).every((key) => PLAIN_OPTIONS.includes(key))) return undefined;
  const { method = 'GET', headers: given, body, signal } = init as RequestInit;
  const url = URL.parse(input);
  const isPlainUrl = url !== null && /^https?:$/.test(url.protocol) && url.username + url.password === '';
  const takesBody = ['POST', 'PUT', 'PATCH', 'DELETE'].includes(method);
  const isPlainBody = body === undefined ? takesBody || method === 'GET' : takesBody && typeof body === 'string';
  if (!isPlainUrl || !isPlainBody || !(signal === undefined || signal instanceof AbortSignal)) return undefined;
  const headers = new Headers(given);
  if (body !== undefined && !headers.has('content-type')) headers.set('content-type', 'text/plain;charset=UTF-8');
  return { ...PLAIN_DEFAULTS, url: url.href, method, headers };
}

function newRequest(input: Input, init: RequestInit | undefined, signal: AbortSignal | undefined): Request {
  const listeners = listenersOf(signal).length;
  const request = new Request(input, init?.body instanceof FormData ? { ...init, body: multipart(init.body) } : init);
  // Only a finalizer would remove the request's listener, so those of a long-lived signal would pile up.
  for (const added of listenersOf(signal).slice(listeners)) signal?.removeEventListener('abort', added as never);
  return request;
}

export function webFetch(web: WebNode, args: unknown[], real: (request: Request) => unknown): Promise<Response> {
  const { sent, failed } = web.beginAttempt();
  return follow(web, args as [Input, RequestInit?], real, sent).catch(failed);
}

/** Sends a request, and follows its redirects. */
async function follow(
  web: WebNode,
  [input, init]: [Input, RequestInit?],
  real: (request: Request) => unknown,
  sent: () => void,
): Promise<Response> {
  // A request follows its signal through a weak reference, which the garbage collector could cut at any time.
  const signal = (init?.signal === undefined && isRequest(input) ? input.signal : init?.signal) ?? undefined;
  const given = isRequest(input) ? input : (web.absolute(input) as string);
  const request = plainRequest(given, init) ?? newRequest(given, init, signal);
  signal?.throwIfAborted();
  const url = new URL(request.url);
  if (url.protocol === 'data:' || url.protocol === 'blob:') return real(request as Request) as Promise<Response>;
  const isStream = Symbol.asyncIterator in Object(init?.body);
  const body = typeof init?.body === 'string' ? new TextEncoder().encode(init.body) : request.body;
  const { method, headers, redirect, cache } = request;
  if (web.isBrowser && request.keepalive && sizeOf(init?.body) > LONGEST_KEEPALIVE)
    throw networkError('the body of a keepalive request exceeds 64 KiB');
  let outgoing: Outgoing = { method, url, headers: new Headers(headers), body, isStream, signal, cache, origin: input };
  for (let redirects = 0; ; redirects++) {
    const received = await send(web, outgoing, sent);
    if (web.isBrowser && redirect === 'manual' && REDIRECTS.has(received.status)) return opaqueRedirect(received, url);
    const location = REDIRECTS.has(received.status) && redirect !== 'manual' && headerOf(received, 'location');
    if (location === false || (location === undefined && redirect === 'follow'))
      return verified(responseOf(web, received, outgoing, redirects > 0 ? url : undefined), request.integrity);
    discard(received);
    if (redirect === 'error' || location === undefined) throw networkError('unexpected redirect');
    if (redirects === MAX_REDIRECTS) throw networkError('redirect count exceeded');
    outgoing = redirected(outgoing, received, location);
    signal?.throwIfAborted();
  }
}

const headerOf = ({ headers }: Received, name: string): string | undefined =>
  headers.find(([key]) => key === name)?.[1];

/** A response, with the request's body for a redirect, unless that has left in several parts. */
interface Answer extends Received {
  readonly sentBody?: Uint8Array | undefined;
}

/**
 * Sends a request, and repeats it where the platform does, whatever its method: once after the status 421, and in a browser
 * if a kept connection turns out to be closed. The server may have handled it all the same.
 */
async function send(web: WebNode, outgoing: Outgoing, sent: () => void, isMisdirected = false): Promise<Answer> {
  const { url, signal, method } = outgoing;
  const { node } = web.loop;
  if (!/^https?:$/.test(url.protocol)) throw networkError('unknown scheme');
  const cached = web.cache?.find(outgoing);
  if (cached !== undefined) return cached;
  const target = web.resolve(url);
  if (target === false) {
    await web.loop.wait(new Delay(LOOKUP_TIME));
    signal?.throwIfAborted();
    throw networkError(`getaddrinfo ENOTFOUND ${url.hostname}`, 'ENOTFOUND');
  }
  const limit = web.speaksHttp2(url) ? undefined : web.connectionLimit;
  if (limit !== undefined && outgoing.isStream) throw networkError('a browser streams a request only over HTTP/2');
  const finished = limit === undefined ? (): void => {} : await limit.acquire(outgoing);
  if (signal?.aborted === true) finished();
  signal?.throwIfAborted();
  let sentBody: Uint8Array | undefined;
  let mayBeStale = false;
  const sender: Sender = {
    finished,
    sent(body, isKeptConnection) {
      sentBody = outgoing.isStream ? undefined : body;
      mayBeStale = isKeptConnection && web.isBrowser && sentBody !== undefined;
      sent();
    },
  };
  const mayRepeat = (after: string): boolean =>
    node.world.freedoms.take(
      node,
      `has \`${requestName(method, url.href)}\` sent again by fetch itself, after ${after}`,
    );
  const repeat = (isNowMisdirected: boolean): Promise<Answer> =>
    send(web, { ...outgoing, body: outgoing.body && (sentBody as Uint8Array) }, sent, isNowMisdirected);
  let received: Received;
  try {
    received = await (asyncTraitsOf(target) === undefined ? exchangeThroughModel : exchange)(
      web,
      target,
      outgoing,
      sender,
    );
  } catch (error) {
    if (mayBeStale && isHangUp(error) && mayRepeat('a reset of its kept connection')) return repeat(isMisdirected);
    throw error;
  }
  const { status } = received;
  const failure = failureOf(web, received);
  const isRepeatable = status === 421 ? !isMisdirected && sentBody !== undefined : status === 408 && mayBeStale;
  const isRepeated = isRepeatable && mayRepeat(`the status ${status}`);
  if (isRepeated || failure !== undefined) discard(received);
  if (failure !== undefined) throw failure;
  if (isRepeated) return repeat(isMisdirected || status === 421);
  web.cache?.update(outgoing, received);
  return { ...received, sentBody };
}

/** Returns the error for a response that never reaches the caller. */
function failureOf({ isBrowser }: WebNode, { status, headers }: Received): TypeError | undefined {
  if (status === 407) return networkError('');
  if (isBrowser || sizeOfHeaders(headers) <= LONGEST_HEAD) return undefined;
  return networkError('Headers Overflow Error', 'UND_ERR_HEADERS_OVERFLOW');
}

function discard({ body }: Received): void {
  if (body instanceof IncomingBody) body.reader.cancel().catch(() => undefined);
}

function redirected(last: Outgoing, { status, sentBody }: Answer, location: string): Outgoing {
  if (!URL.canParse(location, last.url.href)) throw networkError('Invalid URL', 'ERR_INVALID_URL');
  if (sentBody === undefined && status !== 303) throw networkError('a streamed body cannot be sent again');
  const url = new URL(location, last.url);
  const headers = new Headers(last.headers);
  const becomesGet = status === 303 ? last.method !== 'HEAD' : status < 303 && last.method === 'POST';
  for (const name of [...(becomesGet ? BODY_HEADERS : []), ...(url.origin === last.url.origin ? [] : CREDENTIALS)])
    headers.delete(name);
  const body = becomesGet || last.body === null ? null : (sentBody ?? null);
  return { ...last, url, headers, body, isStream: false, method: becomesGet ? 'GET' : last.method };
}

/** A browser hides the status and the location of a redirect that it does not follow. */
function opaqueRedirect(received: Received, { href }: URL): Response {
  discard(received);
  return Object.defineProperties(Response.error(), { type: { value: 'opaqueredirect' }, url: { value: href } });
}

/** With `integrity`, a response waits for its whole body, which must have one of the digests of the strongest algorithm. */
function verified(response: Response, integrity: string): Response | Promise<Response> {
  const algorithm = integrity
    .match(/\bsha(256|384|512)(?=-)/g)
    ?.toSorted()
    .at(-1);
  if (algorithm === undefined) return response;
  return response
    .clone()
    .bytes()
    .then((bytes) => {
      const digest = builtIn('node:crypto').hash(algorithm, bytes, 'base64url');
      if (integrity.replaceAll('+', '-').replaceAll('/', '_').includes(`${algorithm}-${digest}`)) return response;
      throw networkError('integrity mismatch');
    });
}

function responseOf(
  web: WebNode,
  received: Received,
  { method, url, signal }: Outgoing,
  redirectedFrom: URL | undefined,
): Response {
  const { status, statusText, headers, body } = received;
  const name = `the response to \`${requestName(method, url.href)}\``;
  const encoding = headerOf(received, 'content-encoding');
  return fetchedResponse({
    status,
    statusText,
    headers,
    url: url.href.replace(/#.*/s, ''),
    redirected: redirectedFrom !== undefined,
    type: (redirectedFrom ?? url).origin === url.origin ? 'basic' : 'cors',
    bytes: body instanceof Uint8Array && encoding === undefined ? body : undefined,
    signal,
    openBody: () => body && contentOf(web.loop, body, { name, encoding, signal }),
  });
}
