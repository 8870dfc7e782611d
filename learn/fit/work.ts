/** Turns the work of each visit into the distributions of each endpoint. */
import type { Micros } from '../../sim/index.ts';
import type { EndpointWork, FittedTime, Job } from '../base/estimate.ts';
import { mean } from '../base/statistics.ts';
import { deconvolve } from './deconvolve.ts';
import type { LatencyFit } from './latency-search.ts';
import { relativeWait } from './replay.ts';
import { spellError } from './spells.ts';
import { fitTime } from './time.ts';
import { arrivalRate, byEndpoint, ownTime, timesFrom, type Visits } from './visits.ts';

export type Endpoints = ReadonlyMap<string, EndpointWork>;

/** A latency below this fraction of the service time is left out. */
const NEGLIGIBLE = 0.005;

export const ownTimes = ({ jobs }: Visits): Float64Array => Float64Array.from(jobs, ownTime);

/** Returns each job's own time outside its visit, such as after its calls. */
function remainders(visits: Visits): Float64Array {
  const visited = timesFrom(visits);
  return ownTimes(visits).map((time, i) => time - (visited[i] as number));
}

function endpointsOf(
  visits: Visits,
  service: readonly number[][],
  latency?: readonly number[][],
  error = 0,
): Endpoints {
  const names = new Map<number, string>();
  for (const [i, number] of visits.endpoint.entries()) names.set(number, (visits.jobs[i] as Job).endpoint);
  return new Map(
    [...names].map(([number, name]) => {
      const fitted = fitTime(service[number] ?? []);
      const serviceTime: FittedTime = { ...fitted, error: Math.min(0.9, fitted.error + error) };
      const waits = latency?.[number] ?? [];
      return [
        name,
        mean(waits) > NEGLIGIBLE * fitted.mean + 1 ? { serviceTime, latency: fitTime(waits) } : { serviceTime },
      ];
    }),
  );
}

/** Counts all own time as service time, apart from any wait between each visit's arrival and `begin`. */
export function wholeWork(visits: Visits, begin = visits.arrive): Endpoints {
  const work = timesFrom(visits, begin);
  const rest = remainders(visits);
  const times = work.map((time, i) => Math.max(0, time) + (rest[i] as number));
  return endpointsOf(visits, byEndpoint(visits, times), undefined, spellError(visits, times));
}

/** Counts the visits from `begin` as service time. They alone explain the queue, so other own time is latency. */
export function pooledWork(visits: Visits, begin: Float64Array, resolution: Micros): Endpoints {
  const rest = remainders(visits);
  if (mean(rest) < resolution / 2) return wholeWork(visits, begin);
  const work = timesFrom(visits, begin);
  return endpointsOf(visits, byEndpoint(visits, work), byEndpoint(visits, rest), spellError(visits, work));
}

/** Applies a split. Own time outside the visits is latency too. */
export function splitWork(visits: Visits, { split, error }: LatencyFit, ready: Float64Array): Endpoints {
  const { work, service } = split.sample({ ...visits, arrive: ready });
  const rest = remainders(visits);
  const latency = work.map((time, i) => time - (service[i] as number) + (rest[i] as number));
  const latencies = byEndpoint(visits, latency);
  const pairs = byEndpoint(visits, service).map((times, number) => deconvolve(times, latencies[number] as number[]));
  return endpointsOf(
    visits,
    pairs.map(([one]) => one),
    pairs.map(([, one]) => one),
    error + spellError(visits, work),
  );
}

/** Removes the mean wait that queueing theory expects, because a sampled recording lacks the jobs that caused it. */
export function sampledWork(visits: Visits, cores: number, sampling: number): Endpoints {
  const times = ownTimes(visits);
  const rate = arrivalRate(visits) / sampling;
  const own = mean(times);
  const total = own + mean(visits.jobs.map(({ delay }) => delay ?? 0));
  // (1 + CV²) / 2 corrects the wait for the variation of the work (Allen and Cunneen).
  const variation = Math.min(1, mean(times.map((time) => time * time)) / (2 * own * own + 1));
  let low = 0;
  let high = own;
  for (let step = 0; step < 30; step++) {
    const work = (low + high) / 2;
    if (work * (1 + variation * relativeWait(cores, rate * work)) > total) high = work;
    else low = work;
  }
  const service = byEndpoint(visits, times).map((all) => {
    const factor = Math.max(0.1, 1 - (own - high) / (mean(all) + 1));
    return all.map((time) => time * factor);
  });
  return endpointsOf(visits, service, undefined, (own - high) / (high + 1) / 4);
}
