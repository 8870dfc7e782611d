/** Turns the small random draws of a directed run into decisions, and reports the generators of all other draws. */
import type { GeneratorWatcher } from '../../random/generator-watcher.ts';
import { RandomStream } from '../../random/stream.ts';

/** A draw from a known number of values, which are numbered from 0. */
export interface Draw {
  readonly size: number;
  /** The value that the seed gives. */
  readonly sampled: number;
  /** Whether the draw orders events, so that it is a decision even if random values are not explored. */
  readonly isOrder: boolean;
  /** Describes the draw with one value in place of the sampled one: `ctx.random of n1: int(8) gives 3 instead of 5`. */
  text(value: number): string;
}

/** The streams whose draws can be decisions: `ctx.random`, and the choice of the unsynced writes that survive a crash. */
const OPEN = /^node\/(.+)$|^disk\/(.+)\/crash$/s;

/** The streams that decide which of the overlapping jobs on a program's thread pool comes first. */
const THREAD_POOL = /^thread-pool\/(.+)\/(immediate|stall)$/s;

/** The streams that decide whether a node's expired timers come first after a pause. */
const RESUME = /^resume\/(.+)\/after\/.+$/s;

/** The generator of latencies, which the director replaces. PendingEvents reports the exceptions. */
const LATENCIES = 'net';

/**
 * Returns the watcher for the generators that derive from `seed`.
 * @param fixed Called with a generator's name when the seed determines one of its draws.
 * @param decide Returns the value of a draw, or undefined if it is not a decision.
 */
export function directedDraws(
  seed: string,
  fixed: (name: string) => void,
  decide: (draw: Draw) => number | undefined = () => undefined,
): GeneratorWatcher {
  const names = new Set<string>();
  return (generator, own, name) => {
    if (name === LATENCIES || !own.includes(seed)) return;
    // Two generators with one name give the same values, which independent decisions would not.
    const source = own === seed && !names.has(name) ? sourceOf(name) : undefined;
    names.add(name);
    if (source !== undefined && generator instanceof RandomStream) {
      openStream(generator, source, decide, () => fixed(name));
      return;
    }
    const next = generator.next.bind(generator);
    generator.next = () => {
      fixed(name);
      return next();
    };
  };
}

function sourceOf(name: string): string | undefined {
  const [, machine, choice] = THREAD_POOL.exec(name) ?? [];
  if (machine !== undefined)
    return `whether a job on the thread pool of ${machine} ${choice === 'stall' ? 'stalls' : 'finishes at once'}`;
  const [, resumed] = RESUME.exec(name) ?? [];
  if (resumed !== undefined) return `whether the expired timers of ${resumed} come first after its pause`;
  const [, node, disk] = OPEN.exec(name) ?? [];
  if (node !== undefined) return `ctx.random of ${node}`;
  return disk === undefined ? undefined : `the unsynced writes that survive a crash of ${disk}`;
}

/** Replaces the methods of a stream. `shuffle` is a series of calls of `int`, and `sample` calls `next`. */
function openStream(
  stream: RandomStream,
  source: string,
  decide: (draw: Draw) => number | undefined,
  fixed: () => void,
): void {
  const { next, int, between, chance, pick } = RandomStream.prototype;
  const isOrder = THREAD_POOL.test(stream.name) || RESUME.test(stream.name);
  /** True while one of the original methods runs, which call each other. */
  let isSampling = false;

  /** The stream advances even if the director replaces the value, so its later values stay the same. */
  function choose(call: string, size: number, sample: () => number, show: (value: number) => string): number {
    if (isSampling) return sample();
    isSampling = true;
    let sampled: number;
    try {
      sampled = sample();
    } finally {
      isSampling = false;
    }
    if (size === 1) return sampled;
    const text = (value: number): string => `${source}: ${call} gives ${show(value)} instead of ${show(sampled)}`;
    const value = decide({ size, sampled, text, isOrder });
    if (value === undefined) fixed();
    return value ?? sampled;
  }

  stream.next = () => {
    if (!isSampling) fixed();
    return next.call(stream);
  };
  stream.int = (n) => choose(`int(${n})`, n, () => int.call(stream, n), String);
  stream.between = (lo, hi) => {
    const sample = (): number => between.call(stream, lo, hi) - lo;
    return lo + choose(`between(${lo}, ${hi})`, hi - lo + 1, sample, (value) => String(lo + value));
  };
  stream.chance = (p) => {
    const sample = (): number => Number(chance.call(stream, p));
    return choose(`chance(${p})`, p === 0 || p === 1 ? 1 : 2, sample, (value) => String(value === 1)) === 1;
  };
  stream.pick = <T>(items: readonly T[]): T => {
    const sample = (): number => pick.call(stream, [...items.keys()]) as number;
    return items[choose('pick', items.length, sample, (index) => itemText(items[index], index))] as T;
  };
}

/** Describes an item of a list by its value, its id if it is a node, or else its index. */
function itemText(item: unknown, index: number): string {
  const label = typeof item === 'object' && item !== null && 'id' in item ? item.id : item;
  return ['string', 'number', 'boolean'].includes(typeof label) ? String(label) : `item ${index}`;
}
