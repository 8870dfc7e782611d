/** Builds a design from its backend to its clients, with a random combination of routes in between. */
export type Fields = Record<string, unknown>;

/** A component that acknowledges requests, and passes them on to the server `out` later. */
export interface Buffer {
  readonly name: string;
  readonly out: string;
  /** Faults that can make it drop or repeat requests. */
  readonly defects: readonly (() => void)[];
}

export class RouteBuilder {
  readonly components: Record<string, Fields> = {};
  readonly faults: Fields[] = [];
  readonly buffers: Buffer[] = [];
  readonly routes: string[] = [];
  private readonly choices: number[];

  constructor(choices: readonly number[]) {
    this.choices = [...choices];
  }

  pick<T>(...options: readonly T[]): T {
    return options[this.choices.pop() % options.length];
  }

  add(type: string, fields: Fields = {}, name = `c${Object.keys(this.components).length}`): string {
    this.components[name] = { type, ...fields };
    return name;
  }

  server(callee: string, options: Fields = {}): string {
    return this.add('server', { calls: { [callee]: options } });
  }

  /** Returns a function that adds a fault while the clients send requests. */
  fault(fields: Fields): () => void {
    return () => void this.faults.push({ at: `${this.pick(1900, 2200, 2500, 2800)}ms`, ...fields });
  }

  set(name: string, fields: Fields): () => void {
    return () => void Object.assign(this.components[name], fields);
  }

  wipe(name: string): () => void {
    return this.fault({ wipe: name, for: '50ms' });
  }

  queue(name?: string): string {
    return this.add(
      'queue',
      { 'visibility timeout': '600ms', 'max attempts': 100, deduplication: this.pick('yes', 'yes', 'no') },
      name,
    );
  }

  workers(queue: string, fields: Fields = {}, name?: string): string {
    return this.add('workers', { queue, concurrency: 6, ...fields }, name);
  }

  /** Returns a defect that wipes a queue while messages wait for its workers. */
  wipeBacklog(queue: string, workers: string): () => void {
    return () =>
      void this.faults.push({ crash: workers, at: '1500ms', for: '1s' }, { wipe: queue, at: '2200ms', for: '50ms' });
  }

  /** Puts up to three routes and a client group in front of `entry`. */
  connect(entry: string, routes: Routes, clients: Fields = {}): void {
    let front = entry;
    for (let n = this.pick(0, 1, 1, 2, 2, 3); n > 0; n--) {
      const route = this.pick(...Object.keys(routes));
      this.routes.push(route);
      front = routes[route](this, front);
    }
    const endpoints = this.pick(undefined, undefined, { order: '70%', ping: '30%' });
    if (endpoints !== undefined) front = withEndpoints(this, front);
    const load = { rate: '20/s', until: '3s', reads: this.pick('0%', '20%'), keys: this.pick(5, 100_000) };
    this.add('clients', { ...load, endpoints, calls: front, ...clients }, 'users');
  }
}

/** Each route adds components in front of `next`, and returns the first of them. */
export type Routes = Record<string, (b: RouteBuilder, next: string) => string>;

const withEndpoints = (b: RouteBuilder, next: string) =>
  b.add('server', { endpoints: { order: { calls: next }, ping: {} } });

export const DIRECT_ROUTES: Routes = {
  endpoint(b, next) {
    const inner = withEndpoints(b, next);
    return b.add('server', { calls: [{ [inner]: { endpoint: 'ping' } }, b.server(inner, { endpoint: 'order' })] });
  },
  share: (b, next) => b.server(next, { share: '70%' }),
  optional: (b, next) => b.server(next, { optional: 'yes' }),
  // It acknowledges a request before it has passed it on, as a buffer does.
  async(b, next) {
    const name = b.server(next, { async: 'yes' });
    b.buffers.push({ name, out: next, defects: [] });
    return name;
  },
  times: (b, next) => b.server(next, { times: 2, parallel: b.pick('yes', 'no') }),
  retries: (b, next) => b.server(next, { retries: 2, timeout: '300ms' }),
  hedge: (b, next) => b.server(next, { hedge: '20ms' }),
  'with a fallback': (b, next) => b.server(next, { fallback: b.add('server') }),
  'as a fallback': (b, next) => b.server(b.add('server', { 'error rate': '70%' }), { fallback: next }),
  cache: (b, next) => b.server(next, { cache: b.add('cache') }),
  balancer: (b, next) => b.add('load balancer', { calls: [b.server(next), b.server(next), b.add('server')] }),
  limiter: (b, next) => b.add('rate limiter', { rate: '1000/s', calls: b.server(next) }),
  cdn: (b, next) => b.add('cdn', { instances: b.pick(1, 2), calls: b.server(next) }),
};

function buffered(build: (b: RouteBuilder, out: string) => Omit<Buffer, 'out'>): Routes[string] {
  return (b, next) => {
    const out = b.server(next);
    const buffer = { ...build(b, out), out };
    b.buffers.push(buffer);
    return buffer.name;
  };
}

export const ALL_ROUTES: Routes = {
  ...DIRECT_ROUTES,
  queue: buffered((b, out) => {
    const name = b.queue();
    const workers = b.workers(name, { calls: out });
    return { name, defects: [b.wipeBacklog(name, workers), b.fault({ restart: workers })] };
  }),
  webhooks: buffered((b, out) => {
    const name = b.add('webhook sender', { calls: { [out]: { retries: 8, backoff: '100ms', timeout: '300ms' } } });
    return { name, defects: [b.fault({ crash: out, for: '1500ms' })] };
  }),
  events: buffered((b, out) => {
    const name = b.add('event store');
    const handler = b.add('event handler', {
      source: name,
      calls: out,
      'service time': '20ms',
      cores: 8,
      checkpoint: b.pick('after', 'before'),
    });
    return {
      name,
      defects: [b.fault({ 'crash loop': handler, every: '150ms', down: '10ms', for: '800ms' }), b.wipe(name)],
    };
  }),
  outbox: buffered((b, out) => {
    const calls = [b.add('sql database'), b.queue()];
    b.add('outbox relay', { calls, 'poll interval': '300ms' });
    b.workers(calls[1], { calls: out });
    return { name: b.add('outbox service', { calls: calls[0] }), defects: [b.wipe(calls[0])] };
  }),
};
