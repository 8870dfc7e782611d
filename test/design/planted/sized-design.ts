/**
 * Generates a chain of components that are joined by random routes, and calculates the demand on each of its limits by
 * Little's law: arrival rate × holding time. It imports nothing from the models or the summary.
 */
import type { RandomStream } from '../../../sim/index.ts';

type Fields = Record<string, unknown>;

export interface Limit {
  readonly component: string;
  readonly resource: string;
  readonly callee?: string;
  /** The requests per second and the mean number of units that they need, at one instance. */
  readonly rate: number;
  readonly demand: number;
  /** Whether its errors and delays reach the clients. */
  readonly isVisible: boolean;
  /** Whether it has a default size, so that it must be set. */
  readonly isRequired: boolean;
  resize(size: number): void;
}

export const RATE = 60;
const ROUND_TRIP = 0.001;
const TIMEOUT = '5s';
const ROUTES = [
  'plain',
  'endpoint',
  'share',
  'times',
  'fallback',
  'optional',
  'async',
  'holding',
  'balancer',
  'limiter',
  'workers',
  'events',
] as const;

/** The requests that arrive at a place. */
interface Load {
  readonly rate: number;
  readonly isVisible: boolean;
}

/** A component, and the seconds in which it responds. */
interface Callee {
  readonly name: string;
  readonly time: number;
}

const duration = (seconds: number) => `${Math.round(seconds * 1e6)}us`;

export class SizedDesign {
  readonly components: Record<string, Fields> = {};
  readonly limits: Limit[] = [];
  readonly #random: RandomStream;
  /** If it is not 0, the store is called by this many instances that each have a pool of one connection. */
  readonly #fleet: number;

  constructor(random: RandomStream, fleet: number) {
    this.#random = random;
    this.#fleet = fleet;
    const load = { rate: RATE, isVisible: true };
    const calls = this.#call('users', this.#server(random.pick([0, 1, 2]), load), load);
    this.components['users'] = { type: 'clients', rate: `${RATE}/s`, reads: '0%', keys: 2_000, skew: 'uniform', calls };
  }

  #add(kind: string, fields: Fields): string {
    const name = `${kind}${Object.keys(this.components).length}`;
    this.components[name] = fields;
    return name;
  }

  #limit(component: string, resource: string, field: string, load: Load, time: number, isRequired = false): void {
    const resize = (size: number) => {
      (this.components[component] as Fields)[field] = field === 'rate' ? `${size}/s` : size;
    };
    this.limits.push({ component, resource, ...load, demand: load.rate * time, isRequired, resize });
  }

  /** Returns the `calls` of a caller, which may get a pool and a bulkhead. */
  #call(component: string, { name: callee, time }: Callee, load: Load, options: Fields = {}): Fields {
    const call: Fields = { timeout: TIMEOUT, ...options };
    const demand = load.rate * (time + ROUND_TRIP);
    for (const resource of ['pool', 'bulkhead'])
      this.limits.push({
        component,
        resource,
        ...(component !== 'users' && { callee }),
        ...load,
        demand,
        isRequired: false,
        resize: (size) => (call[resource] = size),
      });
    return { [callee]: call };
  }

  /** Gives a component enough work to keep a few cores busy, and returns its service time. */
  #work(name: string, load: Load): number {
    const time = this.#random.pick([2.5, 3, 4.5]) / load.rate;
    (this.components[name] as Fields)['service time'] = duration(time);
    this.#limit(name, 'cpu', 'cores', load, time, true);
    return time;
  }

  #server(depth: number, load: Load): Callee {
    const instances = load.rate >= RATE ? this.#random.pick([1, 1, 2]) : 1;
    const fields: Fields = { type: 'server', instances, latency: '10ms' };
    const name = this.#add('server', fields);
    const own = { ...load, rate: load.rate / instances };
    const time = this.#work(name, own) + 0.01 + this.#route(name, depth, load, instances);
    this.#limit(name, 'threads', 'threads', own, time);
    this.#limit(name, 'concurrency limit', 'max concurrency', own, time);
    this.#limit(name, 'load shedding', 'load shedding', own, time);
    return { name, time };
  }

  #store(load: Load): Callee {
    const name = 'store';
    this.components[name] = { type: this.#random.pick(['postgres', 'kv store']) };
    if (this.#fleet > 0) {
      const calls = { store: { pool: 1 } };
      return { name: this.#add('fleet', { type: 'server', instances: this.#fleet, calls }), time: 0.004 };
    }
    const time = this.#work(name, load) + 0.001;
    this.#limit(name, 'connection limit', 'max connections', load, time, true);
    return { name, time };
  }

  #next(depth: number, load: Load): Callee {
    return depth === 0 ? this.#store(load) : this.#server(depth - 1, load);
  }

  /** Connects a server to the rest of the chain, and returns the mean time for which its requests wait. */
  #route(name: string, depth: number, load: Load, instances: number): number {
    const fields = this.components[name] as Fields;
    const route = this.#random.pick(ROUTES);
    const factor = route === 'share' && load.rate >= RATE ? 0.6 : route === 'times' && load.rate <= RATE ? 2 : 1;
    const onward = { rate: load.rate * factor, isVisible: load.isVisible && route !== 'optional' && route !== 'async' };
    const callee = this.#through(route, depth, onward);
    const own = { ...onward, rate: onward.rate / instances };
    const options: Fields = {
      ...(factor < 1 && { share: '60%' }),
      ...(factor > 1 && { times: 2 }),
      ...((route === 'optional' || route === 'async') && { [route]: true }),
      ...(route === 'endpoint' && { endpoint: 'work' }),
    };
    const calls = (fields['calls'] = this.#call(name, callee, own, options));
    if (route === 'fallback')
      calls[this.#add('broken', { type: 'server', 'error rate': '100%', 'service time': '10us' })] = {
        fallback: callee.name,
      };
    if (route === 'holding') {
      const held = this.#add('ledger', { type: 'postgres', 'service time': '10us', 'max connections': 1000 });
      (calls[callee.name] as Fields)['holding'] = held;
      const demand = own.rate * (callee.time + 3 * ROUND_TRIP);
      const resize = (pool: number) => (calls[held] = { pool });
      this.limits.push({ component: name, resource: 'pool', callee: held, ...own, demand, isRequired: true, resize });
    }
    return route === 'async' ? 0 : factor * (callee.time + ROUND_TRIP);
  }

  /** Adds the rest of the chain, behind the component that the route needs. */
  #through(route: (typeof ROUTES)[number], depth: number, load: Load): Callee {
    if (route === 'workers' || route === 'events') return this.#background(route, depth, { ...load, isVisible: false });
    const next = this.#next(depth, load);
    const time = next.time + ROUND_TRIP;
    if (route === 'balancer')
      return { name: this.#add('balancer', { type: 'load balancer', timeout: TIMEOUT, calls: next.name }), time };
    if (route === 'endpoint') {
      const endpoints = { work: { calls: { [next.name]: { timeout: TIMEOUT } } }, other: { latency: '1ms' } };
      return { name: this.#add('router', { type: 'server', 'service time': '10us', endpoints }), time };
    }
    if (route !== 'limiter') return next;
    const name = this.#add('limiter', { type: 'rate limiter', calls: next.name });
    this.#limit(name, 'rate limit', 'rate', load, 1, true);
    return { name, time };
  }

  #background(route: 'workers' | 'events', depth: number, load: Load): Callee {
    // An event handler works in batches, which would make the load behind it bursty.
    const isHandler = route === 'events' && depth === 0 && this.#fleet === 0;
    const source = this.#add('source', { type: isHandler ? 'event store' : 'queue' });
    const fields: Fields = { type: isHandler ? 'event handler' : 'workers', source };
    const name = this.#add('consumer', fields);
    let time = this.#work(name, load);
    if (!isHandler && depth === 0 && this.#fleet === 0 && this.#random.chance(0.5)) {
      Object.assign(fields, { inbox: true, calls: this.#add('inbox', { type: 'postgres', 'service time': '10us' }) });
      time += 5 * ROUND_TRIP;
    } else if (!isHandler) {
      const next = this.#next(depth, load);
      fields['calls'] = this.#call(name, next, load);
      time += next.time + ROUND_TRIP;
    }
    this.#limit(name, 'concurrency', 'concurrency', load, time, true);
    return { name: source, time: 0.001 };
  }
}
