/** Applies the limits that the user states, and explains a limit on threads. */
import { countOf, groupBy, quantilesOf, sumOf } from '../base/collections.ts';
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

const waitOf = ({ waits }: Job): number => sumOf(waits, ([from, to]) => to - from);
const ownOf = (job: Job): number => job.end - job.start - waitOf(job);

/** Returns whether the recording allows that each request kept one of `size` slots during its calls. */
function mayBeHeld(jobs: readonly Job[], size: number, { sampling, resolution }: StatedOptions): boolean {
  const instances = [...groupBy(jobs, ({ instance }) => instance).values()];
  const above = sumOf(instances, (own) => {
    const waits = own.flatMap((job) => job.waits).filter(([from, to]) => from + resolution < to);
    const waiting = levelOf(waits.map(([from, to]) => [from + resolution, to]));
    return countOf(waits, ([from]) => waiting(from + resolution) > size);
  });
  const length = quantilesOf(jobs.map(({ end }) => end))(1) - quantilesOf(jobs.map(({ start }) => start))(0);
  // The fastest requests did not queue, so they limit how little work there can be.
  const held = (sumOf(jobs, waitOf) + jobs.length * quantilesOf(jobs.map(ownOf))(0.05)) / sampling;
  return above <= EXCEPTIONS * jobs.length && held <= size * instances.length * length;
}

/** Returns the threads if `cores` may be held during calls. With the estimate, the cores saturate long before them. */
function possibleThreads(jobs: readonly Job[], cores: number, options: StatedOptions): Range | undefined {
  const [waiting, own] = [sumOf(jobs, waitOf), sumOf(jobs, ownOf)];
  if (waiting === 0 || !mayBeHeld(jobs, cores, options)) return undefined;
  return { value: Math.ceil(4 * cores * (1 + waiting / Math.max(1, own))), low: cores, high: Infinity };
}

export function capacityWithThreads(jobs: readonly Job[], type: ComponentType, options: StatedOptions): Capacity {
  const { cores, threads, sampling } = options;
  const estimate = (stated: number | undefined): Capacity =>
    estimateCapacity(jobs, { ...options, cores: stated, isConsumer: type === 'workers' });
  // Workers hold their slot during calls and stores make none, so each has only one limit.
  if (type !== 'server') return estimate(type === 'workers' ? (threads ?? cores) : (cores ?? threads));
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
    return { ...capacity, ...hidden, threadsEvidence };
  }
  const possible = cores === undefined ? undefined : possibleThreads(jobs, cores, options);
  if (possible === undefined) return capacity;
  const threadsEvidence = `The recording does not show whether a request keeps its core during calls. If so, set ${cores}.`;
  return { ...capacity, threads: possible, threadsEvidence };
}
