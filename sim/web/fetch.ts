/** The global `fetch` of a node: its arguments, its abort and its redirects. */
import { builtIn } from '../async/host-process.ts';
import { Delay } from '../async/node-loop.ts';
import { ms } from '../base/time.ts';
import { asyncTraitsOf } from '../world/event-loop.ts';
import { contentOf, multipart } from './bodies.ts';
import { exchange, networkError, type Outgoing, type Received } from './exchange.ts';
import { exchangeThroughModel } from './through-models.ts';
import type { WebNode } from './web-node.ts';

const MAX_REDIRECTS = 20;
const REDIRECTS = new Set([301, 302, 303, 307, 308]);
const BODY_HEADERS = ['content-encoding', 'content-language', 'content-location', 'content-type', 'content-length'];
const CREDENTIALS = ['authorization', 'proxy-authorization', 'cookie'];
/** The time of a failed lookup, so that a loop of retries lets time pass. */
export const LOOKUP_TIME = ms(10);

type Input = string | URL | Request;

const isRequest = (input: unknown): input is Request => input instanceof Request;

const listenersOf = (signal: unknown): unknown[] =>
  signal instanceof EventTarget ? builtIn('node:events').getEventListeners(signal, 'abort') : [];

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
  const listeners = listenersOf(signal).length;
  const options = init?.body instanceof FormData ? { ...init, body: multipart(init.body) } : init;
  const request = new Request(isRequest(input) ? input : (web.absolute(input) as string), options);
  // Only a finalizer would remove the request's listener, so those of a long-lived signal would pile up.
  for (const added of listenersOf(signal).slice(listeners)) signal?.removeEventListener('abort', added as never);
  signal?.throwIfAborted();
  const url = new URL(request.url);
  if (url.protocol === 'data:' || url.protocol === 'blob:') return real(request) as Promise<Response>;
  const isStream = Symbol.asyncIterator in Object(init?.body);
  const body = typeof init?.body === 'string' ? new TextEncoder().encode(init.body) : request.body;
  const { method, headers, redirect } = request;
  let outgoing: Outgoing = { method, url, headers: new Headers(headers), body, isStream, signal, origin: input };
  for (let redirects = 0; ; redirects++) {
    const received = await send(web, outgoing, sent);
    const location = REDIRECTS.has(received.status) && redirect !== 'manual' && headerOf(received, 'location');
    if (location === false || (location === undefined && redirect === 'follow'))
      return responseOf(received, outgoing, redirects > 0 ? url : undefined);
    if (received.body instanceof ReadableStream) await received.body.cancel().catch(() => undefined);
    if (redirect === 'error' || location === undefined) throw networkError('unexpected redirect');
    if (redirects === MAX_REDIRECTS) throw networkError('redirect count exceeded');
    outgoing = redirected(outgoing, received, location);
    signal?.throwIfAborted();
  }
}

const headerOf = ({ headers }: Received, name: string): string | undefined =>
  headers.find(([key]) => key === name)?.[1];

async function send(web: WebNode, outgoing: Outgoing, sent: () => void): Promise<Received> {
  const { url, signal } = outgoing;
  if (!/^https?:$/.test(url.protocol)) throw networkError('unknown scheme');
  const target = web.resolve(url);
  if (target !== false)
    return (asyncTraitsOf(target) === undefined ? exchangeThroughModel : exchange)(web, target, outgoing, sent);
  await web.loop.wait(new Delay(LOOKUP_TIME));
  signal?.throwIfAborted();
  throw networkError(`getaddrinfo ENOTFOUND ${url.hostname}`, 'ENOTFOUND');
}

function redirected(last: Outgoing, { status, sentBody }: Received, location: string): Outgoing {
  if (!URL.canParse(location, last.url.href)) throw networkError('Invalid URL', 'ERR_INVALID_URL');
  if ((last.isStream || sentBody === undefined) && status !== 303)
    throw networkError('a streamed body cannot be sent again');
  const url = new URL(location, last.url);
  const headers = new Headers(last.headers);
  const becomesGet = status === 303 ? last.method !== 'HEAD' : status < 303 && last.method === 'POST';
  for (const name of [...(becomesGet ? BODY_HEADERS : []), ...(url.origin === last.url.origin ? [] : CREDENTIALS)])
    headers.delete(name);
  const body = becomesGet || last.body === null ? null : (sentBody ?? null);
  return { ...last, url, headers, body, isStream: false, method: becomesGet ? 'GET' : last.method };
}

function immutable(): never {
  throw new TypeError('immutable');
}

function responseOf(received: Received, { url, signal }: Outgoing, redirectedFrom: URL | undefined): Response {
  const { status, statusText, headers } = received;
  const body = received.body && contentOf(received.body, headerOf(received, 'content-encoding') ?? '', signal);
  const type = (redirectedFrom ?? url).origin === url.origin ? 'basic' : 'cors';
  const fields = { url: url.href.replace(/#.*/s, ''), redirected: redirectedFrom !== undefined, type };
  const describe = (response: Response): Response => {
    const clone = (): Response => describe(Response.prototype.clone.call(response));
    for (const [name, value] of Object.entries({ ...fields, clone }))
      Object.defineProperty(response, name, { value, configurable: true, writable: name === 'clone' });
    for (const name of ['set', 'append', 'delete']) Object.defineProperty(response.headers, name, { value: immutable });
    return response;
  };
  return describe(new Response(body, { status, statusText, headers }));
}
