/** Applies the limits that the user states, and explains a limit on threads. */
import { countOf, quantilesOf, sumOf } from '../base/collections.ts';
import type { Capacity, CapacityOptions, Job, Range } from '../base/estimate.ts';
import { estimateCapacity } from '../fit/index.ts';
import type { ComponentType } from './design.ts';
import { levelOf } from './queueing.ts';

export interface StatedOptions extends Omit<CapacityOptions, 'isConsumer'> {
  /** The requests in progress per instance, including those that wait for calls, if the user has stated them. */
  readonly threads?: number | undefined;
}

/** The share of the calls that imprecise clocks may show above a limit. */
const EXCEPTIONS = 0.001;
/** A latency that lengthens a store's time by less than this factor only widens the error of that time. */
const SMALL_FACTOR = 1.15;

const waitOf = ({ waits }: Job): number => sumOf(waits, ([from, to]) => to - from);
const ownOf = (job: Job): number => job.end - job.start - waitOf(job);
const lengthOf = (jobs: readonly Job[]): number =>
  quantilesOf(jobs.map(({ end }) => end))(1) - quantilesOf(jobs.map(({ start }) => start))(0);

/** Returns the number of an instance's jobs that certainly wait for calls, at the start of each wait. */
function waitLevels(jobs: readonly Job[], resolution: number): number[] {
  const waits = jobs.flatMap((job) => job.waits).filter(([from, to]) => from + resolution < to);
  const waiting = levelOf(waits.map(([from, to]) => [from + resolution, to]));
  return waits.map(([from]) => waiting(from + resolution));
}

/** Returns whether the recording allows that each request kept one of `size` slots during its calls. */
function mayBeHeld(jobs: readonly Job[], size: number, { sampling, resolution }: StatedOptions): boolean {
  const instances = [...Map.groupBy(jobs, ({ instance }) => instance).values()];
  const above = sumOf(instances, (own) => countOf(waitLevels(own, resolution), (level) => level > size));
  // The fastest requests did not queue, so they limit how little work there can be.
  const held = (sumOf(jobs, waitOf) + jobs.length * quantilesOf(jobs.map(ownOf))(0.05)) / sampling;
  return above <= EXCEPTIONS * jobs.length && held <= size * instances.length * lengthOf(jobs);
}

/** Returns the threads if `cores` may be held during calls. With the estimate, the cores saturate long before them. */
function possibleThreads(jobs: readonly Job[], cores: number, options: StatedOptions): Range | undefined {
  const waiting = sumOf(jobs, waitOf);
  const own = sumOf(jobs, ownOf);
  if (waiting === 0 || !mayBeHeld(jobs, cores, options)) return undefined;
  return { value: Math.ceil(4 * cores * (1 + waiting / Math.max(1, own))), low: cores, high: Infinity };
}

/** A pool that no recorded request waited for may still exist. It has at least as many slots as were in use. */
function unseenThreads(jobs: readonly Job[], { sampling, resolution }: StatedOptions): Range | undefined {
  const waiting = sumOf(jobs, waitOf);
  if (waiting === 0) return undefined;
  const instances = [...Map.groupBy(jobs, ({ instance }) => instance).values()];
  const peak = quantilesOf(instances.flatMap((own) => waitLevels(own, resolution)))(1);
  const busy = Math.ceil(waiting / sampling / instances.length / lengthOf(jobs));
  return { value: Infinity, low: Math.max(1, peak, busy), high: Infinity };
}

/** A store has no `latency`, so it holds a core for that time too, and needs more cores for the same capacity. */
function ofStore(capacity: Capacity): Capacity {
  const { cores, endpoints, evidence } = capacity;
  const [name = '', work] = [...endpoints][0] ?? [];
  if (work?.latency === undefined) return capacity;
  const { mean, error } = work.serviceTime;
  const factor = 1 + work.latency.mean / Math.max(1, mean);
  if (factor < SMALL_FACTOR) {
    const serviceTime = { ...work.serviceTime, error: Math.min(0.9, error + factor - 1) };
    return { ...capacity, endpoints: new Map(endpoints).set(name, { ...work, serviceTime }) };
  }
  return {
    ...capacity,
    cores: {
      value: Math.max(cores.value + 1, Math.round(cores.value * factor)),
      low: Math.max(cores.low, Math.floor((cores.low * factor) / (1 + error))),
      high: Math.ceil((cores.high * factor) / (1 - error)),
    },
    evidence: `${evidence} The cores are scaled to include the time without one.`,
  };
}

export function capacityWithThreads(jobs: readonly Job[], type: ComponentType, options: StatedOptions): Capacity {
  const { cores, threads, sampling } = options;
  const estimate = (stated: number | undefined): Capacity =>
    estimateCapacity(jobs, { ...options, cores: stated, isConsumer: type === 'workers' });
  // Workers hold their slot during calls and stores make none, so each has only one limit.
  if (type === 'workers') return estimate(threads ?? cores);
  if (type !== 'server')
    return (cores ?? threads) === undefined ? ofStore(estimate(undefined)) : estimate(cores ?? threads);
  const capacity = estimate(cores);
  if (threads !== undefined) {
    // The times of a sample include its queueing, which only a known limit removes.
    const { endpoints } = sampling < 1 && cores === undefined ? estimate(threads) : capacity;
    const stated = { value: threads, low: threads, high: threads };
    return { ...capacity, endpoints, threads: stated, threadsEvidence: 'The threads were stated.' };
  }
  if (capacity.threads !== undefined) {
    const threadsEvidence = `Requests queued while an instance had ${capacity.threads.value} in progress, including those that waited for calls.`;
    const hidden = capacity.cores.high === Infinity && { evidence: 'The recording shows no separate limit on cores.' };
    return { threadsEvidence, ...capacity, ...hidden };
  }
  if (cores === undefined) {
    const unseen = unseenThreads(jobs, options);
    const threadsEvidence = 'The recording shows no pool of threads or connections, and rules out only smaller ones.';
    return unseen === undefined ? capacity : { ...capacity, threads: unseen, threadsEvidence };
  }
  const possible = possibleThreads(jobs, cores, options);
  if (possible === undefined) return capacity;
  const threadsEvidence = `The recording does not show whether a request keeps its core during calls. If so, set ${cores}.`;
  return { ...capacity, threads: possible, threadsEvidence };
}
