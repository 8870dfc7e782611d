/** The client's side of one request and its response, on a connection of its own as in HTTP/1.1. */
import type { Node } from '../world/nodes/node.ts';
import { IncomingBody, NO_BODY, sendBody } from './bodies.ts';
import { requestName, type BodyPart, type Frame, type RequestHead, type ResponseHead } from './frames.ts';
import type { Reader, WebEnd } from './web-end.ts';
import type { WebNode } from './web-node.ts';

export interface Outgoing {
  readonly method: string;
  readonly url: URL;
  readonly headers: Headers;
  readonly body: Uint8Array | ReadableStream | null;
  /** Whether the caller has given a stream as the body. */
  readonly isStream: boolean;
  readonly signal: AbortSignal | undefined;
  readonly cache: string;
  /** The first argument of `fetch`. The signal of a `Request` works only while that is alive. */
  readonly origin: unknown;
}

export interface Received extends ResponseHead {
  readonly body: Uint8Array | IncomingBody | null;
}

/** The sender of a request, which `send` in fetch.ts passes to an exchange. */
export interface Sender {
  /** Called when the request leaves. `body` is undefined if it leaves in several parts. */
  sent(body: Uint8Array | undefined, isKeptConnection: boolean): void;
  /** Called when the request no longer occupies its connection. */
  finished(): void;
}

/** Code for browsers recognises a network error by this text. */
export const FAILED_IN_BROWSER = 'Failed to fetch';

/** A reset or a close that precedes the first byte of the response. */
const hangUps = new WeakSet<object>();

export const isHangUp = (error: unknown): boolean => hangUps.has(error as object);

export function asHangUp(error: TypeError): TypeError {
  hangUps.add(error);
  return error;
}

const networkErrors = new WeakSet<object>();

/** Returns the error of Node's `fetch`, or with `terminated` that of its body. */
export function networkError(text: string, code?: string, message = 'fetch failed'): TypeError {
  const error = new TypeError(message, { cause: Object.assign(new Error(text), code && { code }) });
  networkErrors.add(error);
  return error;
}

export const isNetworkError = (error: unknown): error is TypeError => networkErrors.has(error as object);

export const hasBody = (method: string, status: number): boolean =>
  method !== 'HEAD' && status !== 204 && status !== 205 && status !== 304;

export function headOf({ method, url, headers, body, isStream }: Outgoing, first: BodyPart): RequestHead {
  const all = new Headers(headers);
  all.set('host', url.host);
  if (!all.has('accept')) all.set('accept', '*/*');
  if (!isStream && first.isLast) {
    if (body !== null || /^(POST|PUT|PATCH)$/.test(method)) all.set('content-length', String(first.body.length));
  } else if (!all.has('content-length')) all.set('transfer-encoding', 'chunked');
  return { method, url: url.href.replace(/#.*/s, ''), headers: [...all] };
}

/** Passes the request's body to `write`, and returns the function that cancels that. */
export function sendRequestBody(
  web: WebNode,
  { body }: Outgoing,
  write: (part: BodyPart) => void,
  fail: (error: unknown) => void,
): (() => void) | undefined {
  if (body === null) return void write(NO_BODY);
  if (body instanceof Uint8Array) return void write({ body, isLast: true });
  return sendBody(web.loop, body, { write, failed: (cause) => fail(new TypeError('fetch failed', { cause })) });
}

const MESSAGES: Readonly<Record<string, string>> = {
  ECONNREFUSED: 'connect ECONNREFUSED',
  ECONNRESET: 'read ECONNRESET',
  UND_ERR_CONNECT_TIMEOUT: 'Connect Timeout Error',
  UND_ERR_SOCKET: 'other side closed',
};

export const exchange = (web: WebNode, target: Node, outgoing: Outgoing, sender: Sender): Promise<Received> =>
  new Promise((resolve, reject) => void new Exchange(web, target, outgoing, { ...sender, resolve, reject }));

const closesConnection = (response: ResponseHead | undefined): boolean =>
  response?.status === 408 ||
  response?.status === 421 ||
  response?.headers.some(([name, value]) => name === 'connection' && /close/i.test(value)) === true;

interface Caller extends Sender {
  resolve(received: Received): void;
  reject(error: unknown): void;
}

class Exchange implements Reader {
  private readonly web: WebNode;
  private readonly outgoing: Outgoing;
  private readonly caller: Caller;
  private readonly end: WebEnd;
  private readonly site: Error | undefined;
  private readonly isKept: boolean;
  private hasHead = false;
  private isSent = false;
  private cancelBody: (() => void) | undefined = undefined;
  private response: ResponseHead | undefined = undefined;
  private incoming: IncomingBody | undefined = undefined;
  private readonly aborted = this.abort.bind(this);

  constructor(web: WebNode, target: Node, outgoing: Outgoing, caller: Caller) {
    const kept = web.takeIdle(outgoing.url.origin);
    this.web = web;
    this.outgoing = outgoing;
    this.caller = caller;
    this.site = web.loop.site();
    this.isKept = kept !== undefined;
    this.end = kept ?? web.connect(target, requestName(outgoing.method, outgoing.url.href));
    this.end.reader = this;
    outgoing.signal?.addEventListener('abort', this.aborted);
    if (kept !== undefined) this.opened();
  }

  opened(): void {
    const { web, outgoing } = this;
    this.cancelBody = sendRequestBody(web, outgoing, this.write.bind(this), this.fail.bind(this));
  }

  private write(part: BodyPart): void {
    const { outgoing, end } = this;
    const name = requestName(outgoing.method, outgoing.url.href);
    this.isSent = part.isLast;
    if (this.hasHead) return end.write({ type: 'body', ...part }, `body of ${name}`);
    this.hasHead = true;
    this.caller.sent(part.isLast ? part.body : undefined, this.isKept);
    end.write({ type: 'request', ...headOf(outgoing, part), ...part }, name);
  }

  received(frame: Frame): void {
    const { web, outgoing, end } = this;
    if (frame.type !== 'response' && frame.type !== 'body') return;
    web.resumedAt(this.site);
    if (frame.type === 'response') {
      this.response = frame;
      if (!frame.isLast) this.incoming = new IncomingBody(() => this.fail(undefined));
      const body = hasBody(outgoing.method, frame.status) ? (this.incoming ?? frame.body) : null;
      this.caller.resolve({ ...frame, body });
    }
    this.incoming?.add(frame);
    if (!frame.isLast) return;
    this.finish();
    if (this.isSent && !closesConnection(this.response)) web.keepIdle(outgoing.url.origin, end);
    else end.close();
  }

  closed(code: string): void {
    this.web.resumedAt(this.site);
    const message = this.incoming && (this.web.isBrowser ? FAILED_IN_BROWSER : 'terminated');
    const error = networkError(MESSAGES[code] ?? code, code, message);
    this.fail(this.response === undefined && !this.end.hasTimedOut ? asHangUp(error) : error);
  }

  private fail(error: unknown): void {
    if (this.end.reader !== this) return;
    this.finish();
    this.end.close();
    this.incoming?.fail(error);
    this.caller.reject(error);
  }

  private finish(): void {
    this.end.reader = undefined;
    this.outgoing.signal?.removeEventListener('abort', this.aborted);
    this.cancelBody?.();
    this.caller.finished();
  }

  private abort(): void {
    this.fail(this.outgoing.signal?.reason);
  }
}
