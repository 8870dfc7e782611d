/** A FIFO queueing simulator that is independent of Orrery's models, and records jobs as a tracing library would. */
import { RandomStream } from '../../../sim/index.ts';

export const exponential = (mean) => (random) => -mean * Math.log(1 - random.next());
export const constant = (value) => () => value;
export const uniform = (min, max) => (random) => min + (max - min) * random.next();
export const lognormal = (mean, sigma) => (random) => {
  const normal = Math.sqrt(-2 * Math.log(1 - random.next())) * Math.cos(2 * Math.PI * random.next());
  return mean * Math.exp(sigma * normal - (sigma * sigma) / 2);
};

/** Returns the index of the slot that is free first. */
const earliest = (slots) => slots.indexOf(Math.min(...slots));

/**
 * Each job waits for a thread and a core, and then has its service time, its latency and its call. `gap` is the time
 * between arrivals, which go to the instances in turn. With `startsLate`, a span starts when its job gets a thread.
 */
export function simulate({
  seed = 1,
  count = 4000,
  gap,
  cores,
  threads = 0,
  instances = 1,
  endpoints,
  startsLate = false,
  hasCallers = true,
  resolution = 1,
  sampling = 1,
}) {
  const random = new RandomStream(String(seed), 'queue');
  const pools = Array.from({ length: instances }, () => ({
    cores: Array(cores).fill(0),
    threads: Array(threads).fill(0),
  }));
  const names = Object.keys(endpoints);
  const jobs = [];
  let now = 1_700_000_000_000_000;
  for (let i = 0; i < count; i++) {
    now += Math.round(gap(random));
    const pool = pools[i % instances];
    const endpoint = names[random.int(names.length)];
    const time = (part) => Math.round(endpoints[endpoint][part]?.(random) ?? 0);
    const thread = earliest(pool.threads);
    const core = earliest(pool.cores);
    const admitted = Math.max(now, pool.threads[thread] ?? 0);
    pool.cores[core] = Math.max(admitted, pool.cores[core]) + time('service');
    const calls = pool.cores[core] + time('latency');
    const end = calls + time('call');
    if (threads > 0) pool.threads[thread] = end;
    const start = startsLate ? admitted : now;
    const shift = start % resolution;
    const jitter = Math.round(exponential(200)(random));
    if (!random.chance(sampling)) continue;
    jobs.push({
      instance: `i${i % instances}`,
      endpoint,
      start: start - shift,
      end: end - shift,
      delay: hasCallers ? Math.max(0, start - shift - now + resolution / 2 + jitter) : undefined,
      waits: end > calls ? [[calls - (calls % resolution), end - (calls % resolution)]] : [],
    });
  }
  return jobs;
}

/** An event loop that works on each request before and after one call. Its span starts with the first piece. */
export function simulateEventLoop({ seed = 1, count = 4000, gap, piece, call, hasCallers = true, resolution = 1 }) {
  const random = new RandomStream(String(seed), 'loop');
  const floor = (time) => time - (time % resolution);
  let now = 0;
  let free = 0;
  const ready = Array.from({ length: count }, () => ({ at: (now += Math.round(gap(random))) })).reverse();
  const jobs = [];
  while (ready.length > 0) {
    const { at, first } = ready.pop();
    const begin = Math.max(at, free);
    free = begin + Math.round(piece(random));
    if (first === undefined) {
      const next = { at: free + Math.round(call(random)), first: { at, begin, end: free } };
      ready.splice(ready.findLastIndex((one) => one.at > next.at) + 1, 0, next);
      continue;
    }
    const start = floor(first.begin);
    jobs.push({
      instance: '',
      endpoint: 'get',
      start,
      end: start + free - first.begin,
      delay: hasCallers ? Math.max(0, start - floor(first.at)) : undefined,
      waits: [[floor(first.end), floor(first.end) + begin - first.end]],
    });
  }
  return jobs;
}
