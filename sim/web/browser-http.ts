/** What Chromium's `fetch` has and Node's lacks: a limit of connections for each host, and a cache. */
import { Delay, type NodeLoop } from '../async/node-loop.ts';
import { s, us, type Micros } from '../base/time.ts';
import type { Outgoing, Received } from './exchange.ts';
import { requestName } from './frames.ts';

const CONNECTIONS = 6;
const CACHE_READ = us(100);
const SAFE_METHODS = ['GET', 'HEAD', 'OPTIONS'];
/** A request with one of these headers is not answered from the cache. */
const BYPASSING = ['cache-control', 'pragma', 'range', 'if-none-match', 'if-modified-since'];

/** Over HTTP/1.1, a request waits until its origin has fewer than six others in flight. */
export class ConnectionLimit {
  private readonly loop: NodeLoop;
  /** The functions that start the requests of each origin, in order. The first six have been called. */
  private readonly requests = new Map<string, (() => void)[]>();

  constructor(loop: NodeLoop) {
    this.loop = loop;
  }

  /** Resolves with the function that frees the connection. */
  acquire({ method, url, signal }: Outgoing): Promise<() => void> {
    const { node } = this.loop;
    const requests = this.requests.getOrInsert(url.origin, []);
    return new Promise((resolve, reject) => {
      const release = (): void => {
        const index = requests.indexOf(start);
        if (index < 0) return;
        requests.splice(index, 1);
        if (index < CONNECTIONS) requests[CONNECTIONS - 1]?.();
      };
      const abort = (): void => {
        release();
        reject(signal?.reason);
      };
      const start = (): void => {
        signal?.removeEventListener('abort', abort);
        resolve(release);
      };
      if (requests.push(start) <= CONNECTIONS) return start();
      const text = `holds back \`${requestName(method, url.href)}\`, because its ${CONNECTIONS} connections of HTTP/1.1 to ${url.host} are in use`;
      if (node.world.freedoms.take(node, text)) signal?.addEventListener('abort', abort);
      else start();
    });
  }
}

interface Entry {
  readonly received: Received;
  readonly until: Micros;
  /** The request's values of the headers in `Vary`. */
  readonly varied: readonly (readonly [name: string, value: string | null])[];
}

const keyOf = ({ url }: Outgoing): string => url.href.replace(/#.*/s, '');

/** Keeps the responses with the status 200 and a `max-age`, until the tab closes. It never revalidates one. */
export class HttpCache {
  private readonly loop: NodeLoop;
  private readonly entries = new Map<string, Entry>();

  constructor(loop: NodeLoop) {
    this.loop = loop;
  }

  find(outgoing: Outgoing): Promise<Received> | undefined {
    const { method, headers, cache } = outgoing;
    const { node } = this.loop;
    const entry = this.entries.get(keyOf(outgoing));
    if (entry === undefined || method !== 'GET' || entry.until <= node.world.now) return undefined;
    if (['no-store', 'no-cache', 'reload'].includes(cache) || BYPASSING.some((name) => headers.has(name)))
      return undefined;
    if (entry.varied.some(([name, value]) => headers.get(name) !== value)) return undefined;
    const text = `answers \`${requestName(method, outgoing.url.href)}\` from its HTTP cache`;
    if (!node.world.freedoms.take(node, text)) return undefined;
    return this.loop.wait(new Delay(CACHE_READ)).then(() => entry.received);
  }

  update(outgoing: Outgoing, received: Received): void {
    const { method, cache } = outgoing;
    if (method === 'GET' ? cache === 'no-store' : SAFE_METHODS.includes(method) || received.status >= 400) return;
    this.entries.delete(keyOf(outgoing));
    if (method !== 'GET' || received.status !== 200 || !(received.body instanceof Uint8Array)) return;
    const headers = new Headers(received.headers);
    const control = headers.get('cache-control') ?? '';
    const vary = headers.get('vary')?.match(/[^\s,]+/g) ?? [];
    const seconds = Number(/\bmax-age=(\d+)/i.exec(control)?.[1]) - Number(headers.get('age'));
    if (!(seconds > 0) || /no-store|no-cache/i.test(control) || vary.some((name) => name === '*')) return;
    const varied = vary.map((name) => [name, outgoing.headers.get(name)] as const);
    this.entries.set(keyOf(outgoing), { received, until: this.loop.node.world.now + seconds * s(1), varied });
  }
}
