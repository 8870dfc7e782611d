/**
 * Finds a limit for which jobs queue before their spans start, as with an event loop or the consumers of a queue.
 *
 * The spans then never overlap by more than the limit. That alone proves nothing, because regular arrivals or a few
 * sequential callers look the same. There must also be signs of a queue: jobs that were delayed while all slots were
 * taken or, without spans of the callers, as many starts right after a release as a queue would cause.
 */
import { partitionPoint } from '../../sim/base/binary-search.ts';
import type { Micros } from '../../sim/index.ts';
import type { Job } from '../base/estimate.ts';
import { ascending } from '../base/statistics.ts';
import type { Interval } from './visits.ts';

export interface Ceiling {
  /** The largest number of intervals that overlap, apart from rare exceptions if the limit is shown. */
  readonly size: number;
  /** Whether the recording shows that jobs waited for this limit. */
  readonly isShown: boolean;
}

/** The number of intervals in progress on one instance, from each time until the next. */
interface Timeline {
  readonly jobs: readonly Job[];
  readonly times: readonly Micros[];
  readonly levels: readonly number[];
}

/** Without a limit, at least this many intervals would have exceeded it, and at most this fraction of them did. */
const MIN_EXPECTED = 6;
const MAX_EXCEEDING = 0.15;
const MIN_Z = 4;

function timelineOf(jobs: readonly Job[], intervalsOf: (job: Job) => readonly Interval[], blur: Micros): Timeline {
  const intervals = jobs.flatMap(intervalsOf).filter(([from, to]) => to - blur > from);
  const starts = ascending(intervals.map(([from]) => from));
  const ends = ascending(intervals.map(([, to]) => to - blur));
  const times: Micros[] = [];
  const levels: number[] = [];
  for (let started = 0, ended = 0; ended < ends.length; levels.push(started - ended))
    times.push(((starts[started] ?? Infinity) < (ends[ended] as number) ? starts[started++] : ends[ended++]) as number);
  return { jobs, times, levels };
}

/** Returns the smallest level that far fewer intervals exceed than independent arrivals would, and the highest level. */
function findLevel(timelines: readonly Timeline[]): { limit: number | undefined; most: number } {
  const expected: number[] = [];
  const observed: number[] = [];
  for (const { times, levels } of timelines) {
    const rate = times.length / 2 / ((times.at(-1) ?? 0) - (times[0] ?? 0));
    for (let i = 0; i + 1 < times.length; i++) {
      const level = levels[i] as number;
      expected[level] = (expected[level] ?? 0) + rate * ((times[i + 1] as number) - (times[i] as number));
      observed[level] = (observed[level] ?? 0) + Number((levels[i + 1] as number) > level);
    }
  }
  const most = Math.max(1, expected.length - 1);
  for (let level = 1; level <= most; level++) {
    const count = expected[level] ?? 0;
    if (count >= MIN_EXPECTED && (observed[level] ?? 0) <= MAX_EXCEEDING * count) return { limit: level, most };
  }
  return { limit: undefined, most };
}

/** Returns the periods in which all slots are taken. */
function fullPeriods({ times, levels }: Timeline, limit: number): Interval[] {
  const periods: Interval[] = [];
  let from = 0;
  for (const [i, level] of levels.entries()) {
    const before = levels[i - 1] ?? 0;
    if (level === limit && before < limit) from = times[i] as number;
    if (level < limit && before === limit) periods.push([from, times[i] as number]);
  }
  return periods;
}

/** Returns whether a time is inside one of the ascending periods. */
function isInside(periods: readonly Interval[], time: Micros): boolean {
  const next = partitionPoint(periods, ([, end]) => end <= time);
  return (periods[next]?.[0] ?? Infinity) < time;
}

/** Compares the jobs that show a wait with the number that chance and that a queue would produce. */
function showsQueue(timelines: readonly Timeline[], limit: number, blur: Micros): boolean {
  let waited = 0;
  let byChance = 0;
  let byQueue = 0;
  for (const timeline of timelines) {
    const { jobs, times } = timeline;
    const periods = fullPeriods(timeline, limit);
    if (periods.length === 0) continue;
    const full = periods.reduce((sum, [from, to]) => sum + to - from, 0);
    const share = full / ((times.at(-1) as number) - (times[0] as number));
    const window = 2 * blur + full / periods.length / 10;
    const afterwards = periods.map(([, to]): Interval => [to - 1, to + window]);
    for (const { start, delay, gap = Infinity } of jobs) {
      // Sequential callers also start right after a release, but they keep the slots taken nearly all the time.
      if (delay === undefined && share > 0.85) continue;
      // The calls of a loop start right after a release too, but without a gap in which they could have waited.
      if (delay === undefined) waited += Number(gap > window && isInside(afterwards, start));
      else waited += Number(delay > window && isInside(periods, start - delay));
      byQueue += share;
      byChance += delay === undefined ? (share * periods.length * window) / full : delay > window ? share * share : 0;
    }
  }
  return waited > byChance + MIN_Z * Math.sqrt(byChance + 1) && waited > byQueue / 4;
}

export function findCeiling(
  jobs: readonly Job[],
  intervalsOf: (job: Job) => readonly Interval[],
  resolution: Micros,
): Ceiling {
  const blur = resolution - 1;
  const timelines = [...Map.groupBy(jobs, (job) => job.instance).values()].map((one) =>
    timelineOf(one, intervalsOf, blur),
  );
  const { limit, most } = findLevel(timelines);
  return limit !== undefined && showsQueue(timelines, limit, blur)
    ? { size: limit, isShown: true }
    : { size: most, isShown: false };
}
