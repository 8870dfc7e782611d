/** Sends the requests of sessions from one process of the load generator, and records them in the history. */
import type * as Http from 'node:http';
import type * as Net from 'node:net';
import type { Context, Invocation, Micros } from '../../../sim/index.ts';
import type { Thread } from '../../node/runtime/thread.ts';
import type { Ending } from '../../os/base/recorder.ts';
import { guarded } from '../load/generator.ts';
import { HttpAgents } from '../load/http-client.ts';
import type { Exchange, SessionRequest } from './exchange.ts';
import { waitFor, type Task } from './task.ts';

export type Reply = Pick<Exchange, 'status' | 'headers' | 'body' | 'error' | 'port'>;
type Message = Pick<SessionRequest, 'method' | 'headers' | 'body'>;

/** Matches a response that complains about the `Origin` header. */
export const ABOUT_ORIGIN: RegExp = /origin(?!al|at)|\bcors\b/i;

const MAX_REDIRECTS = 3;
const RESTART = { polls: 30, pause: 100_000 };

/** Returns the URL of a path or link on the target. The host of a link is that of the production site, so it is dropped. */
export const urlOn = (target: URL, link: string): URL =>
  new URL(target.origin + link.replace(/^https?:\/\/[^/?#]*/i, '').replace(/^\/?/, '/'));

export class Transport {
  readonly thread: Thread;
  readonly ctx: Context<unknown>;
  private readonly agents: HttpAgents;
  /** A service's own certificate is issued for localhost or its public name, so these accept any by default. */
  private readonly upgradedAgents: HttpAgents;
  /** For each origin that has responded, whether it needs TLS although its URL starts with `http:`. */
  private readonly needsTls = new Map<string, boolean>();
  /** For each origin that has shown it, whether it accepts the `Origin` header of its own pages. */
  private readonly acceptsOrigin = new Map<string, boolean>();
  private readonly timeout: Micros;
  private readonly random: () => number;
  /** The operation in progress for each sequential client of the history. */
  private readonly clients: (number | undefined)[] = [];

  constructor(thread: Thread, ctx: Context<unknown>, agent: object, timeout: Micros, random: () => number) {
    this.thread = thread;
    this.ctx = ctx;
    this.agents = new HttpAgents(thread, agent);
    this.upgradedAgents = new HttpAgents(thread, { rejectUnauthorized: 'ca' in agent, ...agent });
    this.timeout = timeout;
    this.random = random;
    thread.onEnd(() => {
      for (const id of this.clients) if (id !== undefined) this.complete(id, 'info', 'client exited');
    });
  }

  /** The machine's time in milliseconds since 1970. */
  get date(): number {
    return Math.floor(this.thread.machine.wall() / 1000);
  }

  sleep(time: Micros): Task {
    return waitFor((resume) => this.later(time, resume));
  }

  private later(time: Micros, act: () => void): void {
    this.thread.loop.after(Math.max(0, Math.round(time)), () => guarded(this.thread, act));
  }

  /** If shrinking has removed the operation, this throws, and the user stops. */
  invoke(invocation: Invocation): number {
    const client = [...this.clients, undefined].indexOf(undefined);
    this.clients[client] = this.ctx.invoked(invocation, client === 0 ? undefined : String(client));
    this.ctx.count('offered');
    return this.clients[client];
  }

  complete(id: number, ending: Ending, output: unknown): void {
    this.clients[this.clients.indexOf(id)] = undefined;
    this.ctx.count(ending);
    const { invokedAt, completedAt } = this.ctx.completed(id, ending, output);
    if (ending === 'ok') this.ctx.observe('latency', completedAt - invokedAt);
  }

  /** Returns whether the target accepts a connection. */
  accepts({ hostname, port, protocol }: URL): Task<boolean> {
    const net = this.thread.library('net') as unknown as typeof Net;
    return waitFor((resume) => {
      const socket = net.connect(Number(port || (protocol === 'https:' ? 443 : 80)), hostname);
      const end = (isOpen: boolean) => (): void => {
        socket.destroy();
        this.later(0, () => resume(isOpen));
      };
      socket.setTimeout(1000, end(false)).on('error', end(false)).on('connect', end(true));
    });
  }

  /** Waits for a service that a request may have crashed. */
  *awaitRestart(target: URL): Task {
    for (let i = 0; i < RESTART.polls && !(yield* this.accepts(target)); i++) yield* this.sleep(RESTART.pause);
  }

  /**
   * Sends a write with the `Origin` header, as a page of the service itself would. A service may admit only the origin of
   * its front end and clients without one. Its writes are then sent without the header.
   */
  *fetchAsBrowser(url: URL, message: Message, exchange: Exchange): Task<Reply> {
    const { method, headers } = message;
    const accepts = this.acceptsOrigin.get(url.origin);
    const isStated = Object.keys(headers).some((name) => name.toLowerCase() === 'origin');
    if (method === 'GET' || method === 'HEAD' || isStated || accepts === false)
      return yield* this.fetch(url, message, exchange);
    const origin = this.needsTls.get(url.origin) ? url.origin.replace('http:', 'https:') : url.origin;
    const reply = yield* this.fetch(url, { ...message, headers: { origin, ...headers } }, exchange);
    const { status = 500, body } = reply;
    if (status < 400) this.acceptsOrigin.set(url.origin, true);
    if (reply.status !== 403 && reply.status !== 500) return reply;
    // The write is repeated only if the header has kept it from its handler.
    if (!ABOUT_ORIGIN.test(body) && (accepts || !(yield* this.rejectsAll(url, origin, status)))) return reply;
    const plain = yield* this.fetch(url, message, exchange);
    if (plain.status === undefined || plain.status === status) return reply;
    if (accepts === undefined) this.acceptsOrigin.set(url.origin, false);
    return plain;
  }

  /** Returns whether a read gets this status with the header, and another without it. */
  private *rejectsAll(url: URL, origin: string, status: number): Task<boolean> {
    const probe = urlOn(url, '/orrery-probe');
    if ((yield* this.fetch(probe, { method: 'GET', headers: { origin } })).status !== status) return false;
    return (yield* this.fetch(probe, { method: 'GET', headers: {} })).status !== status;
  }

  /** Follows only the redirects that ask for the same request at another path. */
  *fetch(url: URL, message: Message, exchange?: Exchange, redirects = 0): Task<Reply> {
    const reply = yield* this.negotiate(url, message, exchange);
    const { status, headers: { location, 'set-cookie': cookies } = {} } = reply;
    const isMoved = status === 307 || status === 308 || (status === 301 && message.method === 'GET');
    if (!isMoved || cookies || typeof location !== 'string' || !URL.canParse(location, url.href)) return reply;
    const next = new URL(location, url);
    if (next.origin !== url.origin || redirects === MAX_REDIRECTS) return reply;
    return yield* this.fetch(next, message, exchange, redirects + 1);
  }

  /** Changes to HTTPS if an origin that has never responded rejects plain HTTP as a TLS server does. */
  private *negotiate(url: URL, message: Message, exchange: Exchange | undefined): Task<Reply> {
    const { origin, protocol, hostname, port, pathname, search } = url;
    const overTls = (): Task<Reply> =>
      this.request(
        new URL(`https://${hostname}:${port || 80}${pathname}${search}`),
        message,
        exchange,
        this.upgradedAgents,
      );
    if (this.needsTls.get(origin)) return yield* overTls();
    const plain = yield* this.request(url, message, exchange);
    if (protocol === 'https:' || this.needsTls.get(origin) === false) return plain;
    if (!/^(ECONNRESET|HPE_)/.test(plain.error ?? '') && !(plain.status === 400 && /to (an )?HTTPS/.test(plain.body))) {
      if (plain.status !== undefined) this.needsTls.set(origin, false);
      return plain;
    }
    const plainPort = exchange?.port;
    const secure = yield* overTls();
    if (secure.status === undefined) return { ...plain, port: plainPort };
    this.needsTls.set(origin, true);
    return secure;
  }

  private request(
    url: URL,
    { method, headers, body }: Message,
    exchange: Exchange | undefined,
    agents = this.agents,
  ): Task<Reply> {
    const { loop, machine } = this.thread;
    // Values from responses and documents may have characters that a header cannot.
    const valid = Object.entries(headers)
      .filter(([name]) => /^[\w!#$%&'*+.^`|~-]+$/.test(name))
      .map(([name, value]) => [name, value.replace(/[^\t -~\x80-\xff]/g, '')] as const);
    if (body !== undefined) valid.push(['content-length', String(Buffer.byteLength(body))]);
    return waitFor((resume) => {
      let isOver = false;
      const end = (reply: Reply): void => {
        if (isOver) return;
        isOver = true;
        loop.cancel(timer);
        if (reply.error !== undefined) request.destroy();
        this.later(0, () => resume(reply));
      };
      const failed = (error: NodeJS.ErrnoException): void => end({ body: '', error: error.code ?? error.message });
      const timer = loop.after(this.timeout, () => end({ body: '', error: 'timeout' }));
      const observed = exchange && machine.observer?.beganOperation(exchange.operation);
      const instance = exchange?.instance;
      const random = instance === undefined ? this.random : (): number => instance * 0.999;
      const request: Http.ClientRequest = agents.opener(url, random)(method, Object.fromEntries(valid));
      request.on('socket', (socket) => {
        const note = (): void => void (exchange && (exchange.port = socket.localPort));
        if (socket.connecting) socket.once('connect', note);
        else note();
      });
      request.on('error', failed).on('response', (response) => {
        const chunks: Buffer[] = [];
        const head = { status: response.statusCode as number, headers: { ...response.headers } };
        response.on('error', failed).on('data', (chunk: Buffer) => chunks.push(chunk));
        response.on('end', () => end({ ...head, body: Buffer.concat(chunks).toString() }));
        if (!head.headers['content-type']?.startsWith('text/event-stream')) return;
        end({ ...head, body: '' });
        request.destroy();
      });
      request.end(body === undefined ? undefined : Buffer.from(body));
      observed?.detach();
    });
  }
}
