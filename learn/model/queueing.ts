/** Finds the requests that may have queued before their spans began, whose callers' spans therefore overstate the network. */
import { countAtMost } from '../../sim/base/binary-search.ts';
import type { Micros } from '../../sim/index.ts';
import type { Capacity, Job } from '../base/estimate.ts';

/** Returns a function that counts the intervals that contain a time. */
export function levelOf(intervals: readonly (readonly [Micros, Micros])[]): (time: Micros) => number {
  const starts = Float64Array.from(intervals, ([from]) => from).sort();
  const ends = Float64Array.from(intervals, ([, to]) => to).sort();
  return (time) => countAtMost(starts, time) - countAtMost(ends, time);
}

/** Returns the jobs that arrived while all cores or threads of their instance were taken, if the recording shows a limit. */
export function queuedJobs(jobs: readonly Job[], { cores, threads }: Capacity): ReadonlySet<Job> {
  const queued = new Set<Job>();
  if (cores.high === Infinity && (threads?.value ?? Infinity) === Infinity) return queued;
  for (const own of Map.groupBy(jobs, ({ instance }) => instance).values()) {
    const inProgress = levelOf(own.map(({ start, end }) => [start, end]));
    const waiting = levelOf(own.flatMap(({ waits }) => waits));
    for (const job of own) {
      const before = job.start - (job.delay ?? 0) - 1;
      const count = inProgress(before);
      if (count - waiting(before) >= cores.value || count >= (threads?.value ?? Infinity)) queued.add(job);
    }
  }
  return queued;
}
