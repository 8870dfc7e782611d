/** The web APIs of one incarnation, with its server and its idle connections. */
import type { Connections } from '../async/connections.ts';
import { currentLoop } from '../async/current-loop.ts';
import type { Incarnation } from '../async/incarnation.ts';
import type { WebServer } from '../async/node-api.ts';
import type { NodeLoop, WebApis } from '../async/node-loop.ts';
import { SetUpError } from '../base/errors.ts';
import { isObject } from '../base/objects.ts';
import { s, type Micros } from '../base/time.ts';
import type { Node } from '../world/nodes/node.ts';
import type { ConnectionLimit, HttpCache } from './browser-http.ts';
import { FAILED_IN_BROWSER, isNetworkError } from './exchange.ts';
import { webFetch } from './fetch.ts';
import { ServedConnection, Server } from './server.ts';
import { CLOSE_TIMEOUT, type Surroundings } from './socket.ts';
import { answerModel, isHttp, requireStream, type HttpCall } from './through-models.ts';
import { WebEnd, type EndUser } from './web-end.ts';
import { webOf, type ConnectionSettings, type Web } from './web.ts';

/** The time for which `fetch` keeps an idle connection. */
const KEPT_FOR = { node: s(4), browser: s(300) } as const;
const DEEPEST_CAUSE = 5;

/** One call of `fetch`. */
interface Attempt {
  /** Call it when the request leaves. */
  sent(this: void): void;
  /** Throws the error with which the call rejects. */
  failed(this: void, error: unknown): never;
}

export class WebNode implements WebApis, EndUser {
  readonly loop: NodeLoop;
  /** The URL at which relative ones start. Only a browser has one. */
  base: string | undefined = undefined;
  /** Only a browser knows that it is offline. */
  isOnline: (() => boolean) | undefined = undefined;
  /** The default for the connections that the node opens. */
  keepAlive: Micros = s(60);
  /** Only a browser has these. */
  cache: HttpCache | undefined = undefined;
  connectionLimit: ConnectionLimit | undefined = undefined;
  window: object | undefined = undefined;
  /** By origin, the times at which the idle connections to a model were last used. */
  readonly idleToModels = new Map<string, Micros[]>();
  private readonly connections: Connections;
  private readonly web: Web;
  private server: Server | undefined = undefined;
  private readonly waiting: ((server: Server) => void)[] = [];
  /** By origin, the last one at the end. */
  private readonly idle = new Map<string, WebEnd[]>();
  private readonly opened = new Set<string>();
  /** The number of open WebSockets and event streams with each name. */
  private readonly subscriptions = new Map<string, number>();
  /** For each call of `fetch`, the error with which it has failed before its request left. */
  private readonly attempts: unknown[] = [];

  constructor({ loop, connections }: Incarnation) {
    this.loop = loop;
    this.connections = connections;
    this.web = webOf(loop.node.world);
  }

  get isServing(): boolean {
    return this.server !== undefined;
  }

  get isBrowser(): boolean {
    return this.base !== undefined;
  }

  get keptFor(): Micros {
    return KEPT_FOR[this.isBrowser ? 'browser' : 'node'];
  }

  /** The idle time after which the node probes a connection that it has opened. */
  get keepAliveTime(): Micros | false {
    return this.web.settings.get(this.loop.node.id)?.keepAlive ?? this.keepAlive;
  }

  serve(handlers: WebServer): void {
    const { loop } = this;
    if (!loop.admits('serves')) return;
    if (this.server !== undefined) loop.reject('node.serve is called twice: pass fetch and websocket in one call');
    const server = (this.server = new Server(loop, handlers));
    this.web.servers.add(loop.node);
    for (const resume of this.waiting.splice(0)) resume(server);
  }

  fetch(args: unknown[], real: (...args: unknown[]) => unknown, self?: unknown): Promise<Response> {
    if (this.isBrowser && isObject(self) && self !== this.window && self !== globalThis)
      return Promise.reject(new TypeError("Failed to execute 'fetch' on 'Window': Illegal invocation"));
    return webFetch(this, args, real);
  }

  handlerOf(body: unknown): (() => Promise<unknown>) | undefined {
    if (!isHttp(body)) return undefined;
    const { node } = this.loop;
    const sender = node.world.nodes[node.world.sender] as Node;
    const call = body as HttpCall;
    return async () => {
      requireStream(this, sender, node);
      const server = this.server ?? (await new Promise<Server>((resolve) => this.findServer(call.url, resolve)));
      return answerModel(server, call);
    };
  }

  watchEffects(): (error: unknown) => boolean {
    const first = this.attempts.length;
    return (error) => {
      const errors = this.attempts.slice(first);
      if (errors.includes(undefined)) return false;
      // A library may wrap the error.
      for (let depth = 0; depth < DEEPEST_CAUSE && isObject(error); depth++, error = (error as Error).cause)
        if (errors.includes(error)) return true;
      return false;
    };
  }

  beginAttempt(): Attempt {
    const { attempts } = this;
    const index = attempts.push(undefined) - 1;
    let isSent = false;
    this.loop.node.world.network.dead.usesWeb = true;
    return {
      sent: () => void (isSent = true),
      failed: (error) => {
        if (this.isBrowser && isNetworkError(error)) error.message = FAILED_IN_BROWSER;
        if (!isSent) attempts[index] = error;
        throw error;
      },
    };
  }

  /** Returns a URL that a browser has resolved. */
  absolute(url: unknown): unknown {
    return this.base !== undefined && URL.canParse(String(url), this.base) ? new URL(String(url), this.base).href : url;
  }

  /** @throws DOMException if the URL is invalid. */
  parse(url: string | URL): URL {
    if (!URL.canParse(String(url), this.base)) throw new DOMException(`Invalid URL: ${url}`, 'SyntaxError');
    return new URL(url, this.base);
  }

  /** Returns false for an unreachable host, or while offline. An unknown one fails the run, even if the node catches the error. */
  resolve(url: URL): Node | false {
    const found = this.web.resolve(url);
    if (!(found instanceof SetUpError)) return this.isOnline?.() !== false && found;
    this.loop.fail(found);
    throw found;
  }

  speaksHttp2(url: URL): boolean {
    return this.web.speaksHttp2(url);
  }

  connect(to: Node, purpose: string): WebEnd {
    const end = this.connections.own(new WebEnd(this.loop.node, to));
    this.configure(end, this.keepAlive);
    if (this.loop.admits('connects', to.id)) end.connect(purpose);
    return end;
  }

  accept(end: WebEnd): void {
    this.configure(end, false);
    end.reader = new ServedConnection(end, this.findServer.bind(this));
  }

  subscribed(peer: string, name: string, isOpen: boolean): void {
    const { id: node, world } = this.loop.node;
    const key = `${node} ${peer} ${name}`;
    const count = this.subscriptions.get(key);
    this.subscriptions.set(key, (count ?? 0) + (isOpen ? 1 : -1));
    // A node may open the next one before it closes the last.
    if (!isOpen && count !== 1) return;
    if (count === undefined) world.network.dead.reconnects.delete(key);
    else world.network.dead.reconnects.set(key, { node, peer, name, isOpen, at: world.now });
  }

  takeIdle(origin: string): WebEnd | undefined {
    const ends = this.idle.get(origin) ?? [];
    for (let end = ends.pop(); end !== undefined; end = ends.pop()) {
      if (!end.isClosed && this.loop.node.world.now - end.usedAt < this.keptFor) return end;
      // Both ends have closed it in the meantime, which needs no event.
      end.forget();
      end.peer.forget();
    }
    return undefined;
  }

  keepIdle(origin: string, end: WebEnd): void {
    this.idle.getOrInsert(origin, []).push(end);
  }

  /** Returns whether this boot has opened a WebSocket to the address before. */
  hasOpened(address: string): boolean {
    return this.opened.size === this.opened.add(address).size;
  }

  surroundings(): Surroundings {
    const { loop } = this;
    const closeTimeout = this.isBrowser ? CLOSE_TIMEOUT.browser : undefined;
    return { loop, inContext: loop.turns.contexts.capture(), site: loop.site(), closeTimeout };
  }

  /** Notes that the code continues that has called `fetch` at `site`. */
  resumedAt(site: Error | undefined): void {
    const { node } = this.loop;
    node.world.guards.asyncObserver?.resumed?.(node, site);
  }

  private configure(end: WebEnd, usual: Micros | false): void {
    const { keepAlive = usual, giveUpAfter } = this.web.settings.get(this.loop.node.id) as ConnectionSettings;
    Object.assign(end, { keepAlive, giveUpAfter });
  }

  private findServer(url: string, later: (server: Server) => void): Server | undefined {
    if (this.server !== undefined) return this.server;
    this.waiting.push(later);
    this.web.unserved.getOrInsert(this.loop.node, url);
    return undefined;
  }
}

/** Returns the node whose turn it is. `name` is the API that it uses. */
export function currentWebNode(name: string): WebNode {
  const loop = currentLoop();
  if (loop?.web !== undefined) return loop.web as WebNode;
  throw loop?.rejectIo(name) ?? new Error(`${name} is simulated only in the code of an async node`);
}
