/** Cache runs to compare with oracles: bare tables without a simulation, and small simulated systems. */
import { NEVER, RandomStream, compile, constant, exponential, ms, s } from '../../../sim/index.ts';
import { World } from '../../../sim/world/world.ts';
import {
  CacheShape,
  Expiry,
  cacheAside,
  cacheServer,
  client,
  fifo,
  kvOperations,
  kvStore,
  lru,
  openLoop,
  singleCache,
  writeBehind,
} from '../../../models/index.ts';
import type { CacheServerProtocol, EvictionPolicy, KvProtocol, Zipf } from '../../../models/index.ts';
import { drive } from '../../support/bare-world.ts';

/** Returns the number of misses for a space-separated reference string. */
export function missesOn<S>(pages: string, frames: number, policy: EvictionPolicy<S>): number {
  const shape = new CacheShape<number, S>(frames, policy);
  const table = shape.empty();
  const random = new RandomStream('pages', policy.name);
  const entry = { value: 0, filled: 0, expires: NEVER, took: 0 };
  let misses = 0;
  for (const page of pages.split(' ')) {
    if (shape.lookup(table, page, 0) !== undefined) continue;
    misses++;
    shape.insert(table, page, entry, random);
  }
  return misses;
}

/** Returns the hit ratio over `requests` independent references, after a warm-up that defaults to a tenth as many. */
export function hitRatio<S>(
  law: Zipf,
  capacity: number,
  policy: EvictionPolicy<S>,
  seed: string,
  requests: number,
  warmUp = Math.round(requests / 10),
): number {
  const shape = new CacheShape<number, S>(capacity, policy);
  const table = shape.empty();
  const random = new RandomStream(seed, 'references');
  const keys = Array.from({ length: law.count }, (_, i) => `k${i}`);
  const entry = { value: 0, filled: 0, expires: NEVER, took: 0 };
  let hits = 0;
  for (let i = 0; i < warmUp + requests; i++) {
    const key = keys[law.sample(random)] as string;
    if (shape.lookup(table, key, 0) === undefined) shape.insert(table, key, entry, random);
    else if (i >= warmUp) hits++;
  }
  return hits / requests;
}

/** Returns the hit ratio of one key over `requests` Poisson requests, with `load` requests per TTL. */
export function ttlHitRatio(load: number, renewOnHit: boolean, seed: string, requests: number): number {
  const shape = new CacheShape<number, unknown>(1, fifo() as EvictionPolicy<unknown>);
  const table = shape.empty();
  const random = new RandomStream(seed, 'requests');
  const gap = compile(exponential({ mean: s(1) }));
  const expiry = new Expiry({ ttl: s(load), renewOnHit }, 'ttl');
  let now = 0;
  let hits = 0;
  for (let i = 0; i < requests; i++) {
    now += gap.sample(random);
    const entry = shape.lookup(table, 'key', now);
    if (entry === undefined) {
      const expires = expiry.after(now, random);
      shape.insert(table, 'key', { value: 0, filled: now, expires, took: 0 }, random);
    } else {
      hits++;
      expiry.hit(entry, now, random);
    }
  }
  return hits / requests;
}

const KEYS = 20;
const PERIODS = 100;

/** Builds Poisson writes to twenty keys, with `load` writes per key between flushes, which are a second apart. */
function writeBehindWorld(load: number, seed: string): World {
  const world = new World({ seed });
  world.links({ latency: constant(ms(1)) });
  const store = world.node('store', { actor: kvStore({ fsync: 'never' }) });
  const target = world.node('cache', { actor: writeBehind({ store, capacity: 2 * KEYS, policy: lru(), every: s(1) }) });
  const workload = openLoop({ rate: load * KEYS });
  world.node('app', {
    actor: client({ target, workload, record: false, ...kvOperations({ keys: KEYS, readShare: 0 }) }),
  });
  return world;
}

/**
 * Returns the writes per key and flush interval, and how many reach the store. The first two intervals are excluded.
 */
export function writesOfStore(load: number, seed: string): { readonly written: number; readonly flushed: number } {
  const world = writeBehindWorld(load, seed);
  // A flush takes milliseconds, so it has finished half a second later.
  const half = ms(500);
  const count = (node: string, name: string): number => world.metrics.counter(node, name).value;
  drive(world, s(2));
  const written = count('cache', 'writes');
  drive(world, s(2) + half);
  const flushed = count('store', 'cas');
  drive(world, s(2 + PERIODS));
  const writes = count('cache', 'writes') - written;
  drive(world, s(2 + PERIODS) + half);
  const samples = KEYS * PERIODS;
  return { written: writes / samples, flushed: (count('store', 'cas') - flushed) / samples };
}

/** Returns the writes per key that a crash at a random time loses, which are those since the last flush. */
export function unflushed(load: number, seed: string): number {
  const world = writeBehindWorld(load, seed);
  const instants = new RandomStream(seed, 'instants');
  const writes = (): number => world.metrics.counter('cache', 'writes').value;
  let lost = 0;
  for (let period = 2; period < PERIODS; period++) {
    drive(world, s(period));
    const before = writes();
    drive(world, s(period) + Math.floor(instants.next() * s(1)));
    lost += writes() - before;
  }
  return lost / (KEYS * (PERIODS - 2));
}

/**
 * Returns the peak store reads per second, measured over 100 ms, for 2,000 reads per second of ten keys that are
 * written occasionally.
 */
export function herdPeaks(tokens: 'none' | 'exclusive', seed: string): number {
  const world = new World({ seed });
  world.links({ latency: constant(ms(1)), transport: 'stream' });
  const store = world.node<never, KvProtocol>('store', {
    actor: kvStore({ fsync: 'never', serviceTime: constant(ms(50)) }) as never,
    cpu: { servers: 10_000 },
  });
  const server = world.node<never, CacheServerProtocol>('cache', {
    actor: cacheServer({ capacity: 100, policy: lru(), tokens }) as never,
  });
  const applications = world.refs<KvProtocol>('a', 20);
  const application = cacheAside({ tier: singleCache(server), store });
  for (const ref of applications) world.node(ref, { actor: application as never });
  const workload = openLoop({ rate: 2_000 });
  const operations = kvOperations({ keys: 10, skew: 1, readShare: 0.997 });
  world.node('app', { actor: client({ target: applications, workload, record: false, ...operations }) });
  let peak = 0;
  let before = 0;
  // The cache is cold during the first second.
  for (let tenth = 1; tenth <= 100; tenth++) {
    drive(world, ms(100 * tenth));
    const now = world.metrics.counter('store', 'get').value;
    if (tenth > 10) peak = Math.max(peak, now - before);
    before = now;
  }
  return peak * 10;
}
