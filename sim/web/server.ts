/** The server's side of HTTP: it passes requests to the handler of `node.serve`, and sends its responses. */
import type { InContext } from '../async/async-context.ts';
import { builtIn } from '../async/host-process.ts';
import { checkFunction } from '../async/incarnation.ts';
import type { WebServer } from '../async/node-api.ts';
import { Delay, type NodeLoop } from '../async/node-loop.ts';
import { NEVER_SETTLES } from '../async/storage.ts';
import { ConfigError } from '../base/errors.ts';
import { hint } from '../base/nearest.ts';
import { programmingErrorIn } from '../base/programming-error.ts';
import { contentOf, IncomingBody, sendBody } from './bodies.ts';
import { hasBody } from './exchange.ts';
import {
  LONGEST_HEAD,
  requestName,
  sizeOfHeaders,
  type BodyPart,
  type Frame,
  type FrameOf,
  type RequestHead,
  type ResponseHead,
} from './frames.ts';
import { acceptSocket } from './server-socket.ts';
import { CLOSE_TIMEOUT } from './socket.ts';
import type { Reader, WebEnd } from './web-end.ts';

const HANDLERS = ['fetch', 'websocket'] as const;

/** Other members are allowed only in an instance, such as an app of Hono. */
function checkServer(server: WebServer, field: string): void {
  const expected = 'an object with the function fetch or websocket, as in node.serve({ fetch: (request) => … })';
  if (typeof server !== 'object' || server === null) throw new ConfigError(field, server, expected);
  const isLiteral = Object.getPrototypeOf(Object.getPrototypeOf(server) ?? {}) === null;
  const misspelt =
    isLiteral && Object.keys(server).find((key) => !HANDLERS.includes(key as never) && hint(key, HANDLERS));
  if (misspelt) throw new ConfigError(field, misspelt, `fetch or websocket${hint(misspelt, HANDLERS)}`);
  if (HANDLERS.every((name) => server[name] === undefined)) throw new ConfigError(field, Object.keys(server), expected);
  for (const name of HANDLERS) if (server[name] !== undefined) checkFunction(server[name], `${name} of node.serve`);
}

/** Adds the defaults of `node:http`. */
function responseHead(method: string, { status, statusText, headers }: Response, first: BodyPart): ResponseHead {
  const all = [...headers];
  if (!headers.has('date')) all.push(['date', new Date().toUTCString()]);
  if (hasBody(method, status) && !headers.has('content-length') && !headers.has('transfer-encoding'))
    all.push(first.isLast ? ['content-length', String(first.body.length)] : ['transfer-encoding', 'chunked']);
  return { status, statusText: statusText || (builtIn('node:http').STATUS_CODES[status] ?? 'unknown'), headers: all };
}

export interface Responder {
  /** Only the first part has a head. */
  write(part: BodyPart, head: ResponseHead | undefined): void;
  failed(): void;
}

export class Server {
  readonly loop: NodeLoop;
  private readonly handlers: WebServer;
  private readonly site: Error | undefined;
  private readonly inContext: InContext;

  constructor(loop: NodeLoop, handlers: WebServer) {
    loop.check(checkServer, handlers, 'the argument of node.serve');
    this.loop = loop;
    this.handlers = handlers;
    this.site = loop.site();
    this.inContext = loop.turns.contexts.capture();
  }

  /** As on a real server, the handler continues after `signal` has aborted. */
  respond(head: RequestHead, body: Uint8Array | IncomingBody, signal: AbortSignal, responder: Responder): void {
    const { loop } = this;
    const { method, url, headers } = head;
    const name = requestName(method, url);
    const content = method === 'GET' || method === 'HEAD' ? null : contentOf(loop, body, { name: `\`${name}\`` });
    const init = { method, headers, signal, duplex: 'half', body: content };
    const request = new Request(url, init as RequestInit);
    const answer = (response: Response): void => {
      const { status } = response;
      if (typeof status !== 'number' || typeof response.headers?.get !== 'function' || status === 0)
        loop.reject(`fetch of node.serve must return a Response, and returns ${String(response)} for ${name}`);
      if (response.bodyUsed)
        loop.reject(`fetch of node.serve returns a Response for ${name} whose body is already used`);
      let isFirst = true;
      const write = (part: BodyPart): void => {
        responder.write(part, isFirst ? responseHead(method, response, part) : undefined);
        isFirst = false;
      };
      const failed = (error: unknown): void => (this.report(error), responder.failed());
      if (!hasBody(method, status)) response.body?.cancel().catch(() => undefined);
      const cancel = sendBody(loop, hasBody(method, status) ? response.body : null, { write, failed });
      if (signal.aborted) cancel();
      else signal.addEventListener('abort', cancel);
    };
    // The request follows `signal` only while it is alive.
    signal.addEventListener('abort', () => request);
    loop.node.world.guards.asyncObserver?.resumed?.(loop.node, this.site);
    void this.inContext(() => this.handle(request, url.length + sizeOfHeaders(headers))).then((response) =>
      answer(response ?? (String(response) as never)),
    );
  }

  private async handle(request: Request, headSize: number): Promise<Response> {
    if (headSize > LONGEST_HEAD) return new Response(null, { status: 431 });
    try {
      if (this.handlers.fetch === undefined) return new Response('Upgrade Required', { status: 426 });
      return await this.handlers.fetch(request);
    } catch (error) {
      if (this.loop.storageErrors.explain(error)) {
        this.loop.escaped(error);
        return NEVER_SETTLES();
      }
      this.report(error);
      return new Response('Internal Server Error', { status: 500 });
    }
  }

  private report(error: unknown): void {
    const bug = programmingErrorIn(error);
    if (bug !== undefined) this.loop.fail(bug);
    // oxlint-disable-next-line no-console -- It is the node's own output, as on a real server.
    else console.error(String(error));
  }

  upgrade(end: WebEnd, frame: FrameOf<'upgrade'>): void {
    const { handlers, inContext, loop, site } = this;
    if (handlers.websocket === undefined) return end.close();
    const [socket, request] = acceptSocket(end, frame, { loop, inContext, site, closeTimeout: CLOSE_TIMEOUT.server });
    // Node reports a rejection of the handler as unhandled.
    inContext(() => void handlers.websocket?.(socket, request));
  }
}

/** Returns the server now, or calls `later` with it when the node serves. */
export type FindServer = (url: string, later: (server: Server) => void) => Server | undefined;

/** Reads the requests on one accepted connection. */
export class ServedConnection implements Reader {
  private readonly end: WebEnd;
  private readonly findServer: FindServer;
  private incoming: IncomingBody | undefined = undefined;
  /** Set until the response is complete. */
  private controller: AbortController | undefined = undefined;

  constructor(end: WebEnd, findServer: FindServer) {
    this.end = end;
    this.findServer = findServer;
  }

  received(frame: Frame): void {
    if (frame.type === 'body') this.incoming?.add(frame);
    else if (frame.type === 'request') this.request(frame);
    else if (frame.type === 'upgrade')
      this.withServer(frame.url, (server) => this.end.isClosed || server.upgrade(this.end, frame));
  }

  closed(): void {
    this.incoming?.fail(Object.assign(new Error('aborted'), { code: 'ECONNRESET' }));
    this.controller?.abort();
  }

  private withServer(url: string, work: (server: Server) => void): void {
    const server = this.findServer(url, (later) => later.loop.begin(new Delay(0), () => work(later)));
    if (server !== undefined) work(server);
  }

  private request(frame: FrameOf<'request'>): void {
    const { end } = this;
    const name = requestName(frame.method, frame.url);
    const { signal } = (this.controller = new AbortController());
    const write = (part: BodyPart, head: ResponseHead | undefined): void => {
      if (part.isLast) this.controller = undefined;
      if (head === undefined) end.write({ type: 'body', ...part }, `body of the response to ${name}`);
      else end.write({ type: 'response', ...head, ...part }, `${name} → ${head.status}`);
    };
    this.incoming = frame.isLast ? undefined : new IncomingBody(() => undefined);
    this.incoming?.add(frame);
    const body = this.incoming ?? frame.body;
    this.withServer(frame.url, (server) => server.respond(frame, body, signal, { write, failed: () => end.close() }));
  }
}
