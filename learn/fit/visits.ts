/** The jobs of a service as visits to a queue, in arrays that are fast to replay. */
import { RandomStream, type Micros } from '../../sim/index.ts';
import type { Job } from '../base/estimate.ts';

export type Interval = readonly [from: Micros, to: Micros];

export interface Visits {
  readonly jobs: readonly Job[];
  /** The time at which a visit may begin to queue, and the time at which its work is done. */
  readonly arrive: Float64Array;
  readonly leave: Float64Array;
  /** The number of each visit's endpoint, and for each number the count of its visits. */
  readonly endpoint: Uint32Array;
  readonly counts: readonly number[];
  /** The index ranges of visits that share a queue. Each is in order of arrival. */
  readonly lanes: readonly (readonly [from: number, to: number])[];
}

/** Returns the intervals in which a job waits for no call. There is at least one, and they can be empty. */
export function ownIntervals({ start, end, waits }: Job): Interval[] {
  const intervals: Interval[] = [];
  let from = start;
  for (const [begins, ends] of waits) {
    intervals.push([from, Math.max(from, Math.min(begins, end))]);
    from = Math.max(from, Math.min(ends, end));
  }
  intervals.push([from, Math.max(from, end)]);
  return intervals;
}

const lengthOf = ([from, to]: Interval): Micros => to - from;

/** Uses only lengths, which are exact even if start times are rounded. */
export const ownTime = ({ start, end, waits }: Job): Micros =>
  Math.max(
    0,
    waits.reduce((left, wait) => left - lengthOf(wait), end - start),
  );

/**
 * Takes from each job the interval in which it can queue and work. That is the one before its first call, unless most
 * of the service's own time comes later, as when it first reads a cache. It is then the longest.
 */
export function toVisits(given: readonly Job[]): Visits {
  const first = (job: Job): Interval => ownIntervals(job)[0] as Interval;
  const longest = (job: Job): Interval => ownIntervals(job).reduce((a, b) => (lengthOf(b) > lengthOf(a) ? b : a));
  const worksFirst = given.reduce((sum, job) => sum + 2 * lengthOf(first(job)) - lengthOf(longest(job)), 0) >= 0;
  const arrive = new Float64Array(given.length);
  const leave = new Float64Array(given.length);
  const endpoint = new Uint32Array(given.length);
  const random = new RandomStream('learn', 'ties');
  const numbers = new Map<string, number>();
  const jobs: Job[] = [];
  const counts: number[] = [];
  const lanes: [number, number][] = [];
  for (const instance of Map.groupBy(given, (job) => job.instance).values()) {
    // Recordings list spans as they end. Ties in that order would look as if the longer job had waited.
    const visits = instance.map((job) => ({
      job,
      interval: worksFirst ? first(job) : longest(job),
      tie: random.next(),
    }));
    visits.sort((a, b) => a.interval[0] - b.interval[0] || a.tie - b.tie);
    lanes.push([jobs.length, jobs.length + visits.length]);
    for (const { job, interval } of visits) {
      const number = numbers.get(job.endpoint) ?? numbers.size;
      numbers.set(job.endpoint, number);
      counts[number] = (counts[number] ?? 0) + 1;
      [arrive[jobs.length], leave[jobs.length]] = interval;
      endpoint[jobs.length] = number;
      jobs.push(job);
    }
  }
  return { jobs, arrive, leave, endpoint, counts, lanes };
}

/** Splits values, one for each visit, by endpoint. */
export function byEndpoint(visits: Visits, values: Float64Array, keeps?: (index: number) => boolean): number[][] {
  const split = visits.counts.map((): number[] => []);
  for (let i = 0; i < values.length; i++)
    if (keeps?.(i) ?? true) split[visits.endpoint[i] as number]?.push(values[i] as number);
  return split;
}

/** Returns the time of each visit from `begin`, by default its arrival, until it leaves. */
export const timesFrom = ({ arrive, leave }: Visits, begin = arrive): Float64Array =>
  leave.map((time, i) => time - (begin[i] as number));

/** Returns the visits per microsecond that an instance gets, averaged over the visits. */
export function arrivalRate({ arrive, lanes }: Visits): number {
  let gaps = 0;
  let time = 0;
  for (const [from, to] of lanes) {
    gaps += to - from - 1;
    time += (arrive[to - 1] as number) - (arrive[from] as number);
  }
  return time === 0 ? 0 : gaps / time;
}
