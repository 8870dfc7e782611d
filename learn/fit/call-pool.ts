/**
 * Finds a pool that requests take for some of their calls, such as a connection for a query or a transaction.
 *
 * The wait for it looks like the request's own work. It shows as handoffs: whenever the most calls are in progress and
 * one ends, a request that is already under way begins its call at once.
 */
import { countAtMost } from '../../sim/base/binary-search.ts';
import { maths, RandomStream, type Micros } from '../../sim/index.ts';
import { countOf, largestGroups, quantilesOf, sumOf } from '../base/collections.ts';
import type { Job, Range } from '../base/estimate.ts';
import { ascending, mean } from '../base/statistics.ts';
import { better } from './maximise.ts';
import type { Interval } from './visits.ts';

export interface CallPool {
  readonly size: number;
  /** The threads that saturate at the same load. A thread is held for the whole request, so there can be more. */
  readonly threads: Range;
  /** The jobs, with their time in the pool's queue among their `waits`. */
  readonly jobs: readonly Job[];
  /** The jobs that never waited for the pool. */
  readonly undelayed: readonly Job[];
}

interface Hold {
  readonly job: Job;
  readonly length: Micros;
  readonly from: Micros;
  /** The job's own time before it, which includes any wait. */
  readonly lead: Micros;
  /** The number of holds in progress, including this one. */
  readonly level: number;
  /** The time since the latest release. */
  readonly lag: Micros;
}

interface Candidate {
  readonly size: number;
  readonly holds: readonly Hold[];
  readonly handoffs: ReadonlySet<Hold>;
  /** The log-likelihood ratio of the number of handoffs against chance. */
  readonly score: number;
}

const MIN_SCORE = 12;
const MIN_HANDOFFS = 5;
const MAX_CALLEES = 6;
/** The share of the holds that imprecise clocks may show above the limit. */
const EXCEPTIONS = 0.001;
/** The times that a handoff may take, as fractions of the time between the releases of a full pool. */
const WINDOWS = [0.002, 0.01, 0.04, 0.15];
/** Requests that waited took at least this many times as long to reach their call as the others. */
const LONGER = 1.1;

type Scope = (job: Job) => readonly Interval[];

const hull = (intervals: readonly Interval[]): Interval[] =>
  intervals.slice(0, 1).map(([from]) => [from, intervals.reduce((last, [, to]) => Math.max(last, to), from)]);

/** A slot may be held for each call to one callee, from the first to the last of them, or for all calls. */
function scopesOf(jobs: readonly Job[]): Scope[] {
  const callees = largestGroups(
    jobs.flatMap(({ calls = [] }) => calls),
    ({ callee }) => callee,
  ).slice(0, MAX_CALLEES);
  return [
    ({ waits }) => hull(waits),
    ({ waits, end }) => waits.slice(0, 1).map(([from]) => [from, end]),
    ...callees.flatMap(([name]): Scope[] => {
      const each: Scope = ({ calls = [] }) => calls.filter(({ callee }) => callee === name).map(({ during }) => during);
      return [each, (job) => hull(each(job))];
    }),
  ];
}

/** `jobs` are those of one instance. */
function holdsOf(jobs: readonly Job[], scope: Scope, resolution: Micros): Hold[] {
  const held = jobs.flatMap((job) => {
    const ends = Float64Array.from(job.waits, ([, to]) => to);
    return scope(job).map(([from, to]) => {
      const done = countAtMost(ends, from);
      const isInCall = (job.waits[done]?.[0] ?? from) < from;
      return { job, from, to, lead: isInCall ? 0 : from - (ends[done - 1] ?? job.start) };
    });
  });
  const releases = ascending(held.map(({ to }) => to));
  return held
    .sort((a, b) => a.from - b.from)
    .map(({ job, from, to, lead }, i) => {
      const ended = countAtMost(releases, from + resolution);
      return {
        job,
        from,
        lead,
        length: to - from,
        level: i + 1 - ended,
        lag: from - (releases[ended - 1] ?? -Infinity),
      };
    });
}

function candidatesOf(holds: readonly Hold[], resolution: Micros): Candidate[] {
  const size = quantilesOf(holds.map(({ level }) => level))(1 - EXCEPTIONS);
  if (size < 1) return [];
  const filling = holds.filter(({ level }) => level >= size);
  const between = mean(holds.map(({ length }) => length)) / size;
  const usualLead = mean(holds.map(({ lead }) => lead));
  return WINDOWS.flatMap((fraction) => {
    const window = resolution + fraction * between;
    const handoffs = filling.filter(({ lag, lead }) => lag <= window && lead > Math.max(0, lag) + resolution);
    // A pool that keeps up gets fewer arrivals than it has releases when it is full.
    const count = handoffs.length;
    const byChance = (filling.length * (window + resolution)) / between;
    if (count < Math.max(MIN_HANDOFFS, byChance) || mean(handoffs.map(({ lead }) => lead)) < LONGER * usualLead)
      return [];
    if (countOf(filling, ({ level }) => level > size) > count / 10) return [];
    return { size, holds, handoffs: new Set(handoffs), score: count * maths.ln(count / byChance) - count + byChance };
  });
}

/** The work before a handoff is hidden, so it is sampled from the requests that did not wait and took no longer. */
function queueTimes({ holds, handoffs }: Candidate): ReadonlyMap<Job, readonly { readonly wait: Interval }[]> {
  const random = new RandomStream('learn', 'handoffs');
  const waits = [...Map.groupBy(holds, ({ job }) => job.endpoint).values()].flatMap((own) => {
    const leads = ascending(own.filter((one) => !handoffs.has(one)).map(({ lead }) => lead));
    return own
      .filter((one) => handoffs.has(one))
      .map(({ job, from, lead }) => {
        const work = Math.min(lead, leads[Math.floor(random.next() * countAtMost(leads, lead))] ?? lead);
        return { job, wait: [from - lead + work, from] as const };
      });
  });
  return Map.groupBy(waits, ({ job }) => job);
}

/** `rate` is the number of jobs per microsecond that an instance gets. */
export function findCallPool(jobs: readonly Job[], rate: number, resolution: Micros): CallPool | undefined {
  const instances = [
    ...Map.groupBy(
      jobs.filter(({ waits }) => waits.length > 0),
      ({ instance }) => instance,
    ).values(),
  ];
  const shown = scopesOf(jobs)
    .flatMap((scope) =>
      candidatesOf(
        instances.flatMap((own) => holdsOf(own, scope, resolution)),
        resolution,
      ),
    )
    .filter(({ score }) => score >= MIN_SCORE);
  if (shown.length === 0) return undefined;
  const best = shown.reduce(better);
  const { size, holds } = best;
  const queued = queueTimes(best);
  const waitsOf = (job: Job): Interval[] => queued.get(job)?.map(({ wait }) => wait) ?? [];
  const inProgress = sumOf(jobs, (job) => job.end - job.start - sumOf(waitsOf(job), ([from, to]) => to - from));
  const equivalent = (size * inProgress) / sumOf(holds, ({ length }) => length);
  // Fewer threads could not have served the recorded load.
  const least = Math.ceil((rate * inProgress) / jobs.length);
  return {
    size,
    threads: {
      value: Math.max(least, Math.round(equivalent)),
      low: Math.max(1, Math.min(Math.floor(equivalent), Math.max(least, size))),
      high: Math.max(least, Math.ceil(equivalent)),
    },
    undelayed: jobs.filter((job) => !queued.has(job)),
    jobs: jobs.map((job) => ({ ...job, waits: [...waitsOf(job), ...job.waits].sort((a, b) => a[0] - b[0]) })),
  };
}
