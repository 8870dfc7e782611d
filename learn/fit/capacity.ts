/** Estimates a service's concurrency, and the work of its endpoints without the queueing. */
import type { Micros } from '../../sim/index.ts';
import type { Capacity, CapacityOptions, Job, Range } from '../base/estimate.ts';
import { ascending, mean, quantile } from '../base/statistics.ts';
import { findCallPool } from './call-pool.ts';
import { findCeiling } from './ceiling.ts';
import { isConfirmed, worksAfterWaiting } from './confirm.ts';
import { fitLatency } from './latency-search.ts';
import { SplitModel } from './latency-split.ts';
import {
  countImpossible,
  fitConstantLatency,
  fitPoolSize,
  likelihoodOf,
  smallestPossible,
  type Likelihood,
  type PoolSize,
} from './pool-size.ts';
import { relativeWait, replay } from './replay.ts';
import { isCorrelated } from './spells.ts';
import { arrivalRate, ownIntervals, timesFrom, toVisits, type Interval, type Visits } from './visits.ts';
import { ownTimes, pooledWork, sampledWork, splitWork, wholeWork } from './work.ts';

type Estimate = Omit<Capacity, 'instances'>;

/** Without evidence of a limit, the estimate adds at most this fraction to the recorded times. */
const UNNOTICED_WAIT = 0.01;
/** The gain in log-likelihood that a thread pool needs. */
const THREADS_SHOWN = 10;
/** A latency is only searched for with this many jobs. */
const MIN_JOBS_FOR_LATENCY = 100;
/** The cores are certain if no job is impossible with them, and this many are with one core fewer. */
const SHARP = 20;
/** Rounded start times hide the order of jobs that are shorter than this many times their resolution. */
const BLURRED = 3;
/** The gain in log-likelihood that shows a limit despite rounded times or another limit. */
const CLEARLY_SHOWN = 50;
/** The jobs of a slow spell are not independent evidence, so a size must lose this much log-likelihood to be ruled out. */
const RULED_OUT_WITH_SPELLS = 20;
/** A constant latency below this fraction of the recorded times is within the precision of the fit. */
const MIN_LATENCY = 0.02;
/** Start times that are rounded to more than this show no queue of jobs that they blur. */
const COARSE = 1_000;
const STATED = 'The concurrency was stated.';

const exactly = (value: number): Range => ({ value, low: value, high: value });
const wholeSpan = ({ start, end }: Job): Interval[] => [[start, end]];
const percent = (fraction: number): string => `${Number((100 * fraction).toPrecision(2))}%`;

/** Returns a range without an upper end. Its estimate is the smallest at which the recorded load hardly queues. */
function atLeast(low: number, load: number, from = low): Range {
  let value = Math.max(from, Math.ceil(load));
  while (relativeWait(value, load) > UNNOTICED_WAIT) value += Math.ceil(value / 100);
  return { value, low, high: Infinity };
}

/** Estimates from the load alone, for a sample or for coarse start times. */
function withoutQueues(visits: Visits, { sampling, resolution, cores, isConsumer }: CapacityOptions): Estimate {
  if (cores !== undefined) {
    const endpoints = isConsumer ? wholeWork(visits) : sampledWork(visits, cores, sampling);
    return { cores: exactly(cores), evidence: STATED, endpoints };
  }
  const rate = arrivalRate(visits) / sampling;
  const times = isConsumer ? visits.jobs.map(({ start, end }) => end - start) : ownTimes(visits);
  // The fastest requests did not queue, so they limit how little work there can be.
  const busy = Math.ceil(0.9 * rate * quantile(ascending(times), 0.05));
  return {
    cores: atLeast(Math.max(busy, smallestPossible(visits, resolution)), rate * mean(times)),
    evidence:
      sampling < 1
        ? `The recording has ${percent(sampling)} of the traces, which does not show queues.`
        : 'The start times are too coarse to show queues.',
    endpoints: wholeWork(visits),
  };
}

function ofConsumer(visits: Visits, { resolution, cores }: CapacityOptions): Estimate {
  const endpoints = wholeWork(visits);
  if (cores !== undefined) return { cores: exactly(cores), evidence: STATED, endpoints };
  const { size, isShown } = findCeiling(visits.jobs, wholeSpan, resolution);
  if (isShown)
    return { cores: exactly(size), evidence: `Messages waited while an instance had ${size} in progress.`, endpoints };
  const load = arrivalRate(visits) * mean(visits.jobs.map(({ start, end }) => end - start));
  const evidence = `An instance had up to ${size} in progress, and no limit is visible.`;
  return { cores: atLeast(size, load), evidence, endpoints };
}

/** Finds a thread pool for which requests queue in their spans. Returns its size and when each request got a thread. */
function findThreads(visits: Visits, likelihood: Likelihood): { threads: Range; ready: Float64Array } | undefined {
  const release = Float64Array.from(visits.jobs, ({ end }) => end);
  if (mean(release.map((end, i) => end - (visits.leave[i] as number))) < mean(timesFrom(visits)) / 20) return undefined;
  const forCores = replay(visits, fitPoolSize(visits, likelihood).best);
  const withCores: Likelihood = (begin) => likelihood(begin.map((time, i) => Math.max(time, forCores[i] as number)));
  const { best, low, high, gain } = fitPoolSize(visits, withCores, release);
  if (gain < THREADS_SHOWN) return undefined;
  if (!isConfirmed(visits, likelihood, best, release)) return undefined;
  return { threads: { value: best, low, high }, ready: replay(visits, best, release) };
}

/** Fits the cores without a latency, or with a constant one, by which the returned visits leave earlier. */
function withConstantLatency(
  visits: Visits,
  likelihood: Likelihood,
  { cores, resolution }: CapacityOptions,
): { latency: Micros; pool: PoolSize; leave: Float64Array } {
  const pool = fitPoolSize(visits, likelihood);
  const toBeat = cores === undefined ? pool.score : likelihood(replay(visits, cores));
  // A constant latency keeps the order in which jobs finish, so that order still limits the cores.
  const size = cores ?? Math.min(pool.best, smallestPossible(visits, resolution));
  const latency = fitConstantLatency(visits, likelihood, size, toBeat);
  if (latency < Math.max(resolution, MIN_LATENCY * mean(timesFrom(visits))))
    return { latency: 0, pool, leave: visits.leave };
  const leave = visits.leave.map((time) => time - latency);
  return { latency, pool: fitPoolSize(visits, likelihood, leave), leave };
}

/** Estimates the cores for which requests queue in their spans, from the time at which each is `ready`. */
function fromQueue(visits: Visits, ready: Float64Array, likelihood: Likelihood, options: CapacityOptions): Estimate {
  const { cores: stated, resolution } = options;
  const queued = { ...visits, arrive: ready };
  const { latency, leave, ...fitted } = withConstantLatency(queued, likelihood, options);
  let { pool } = fitted;
  const size = stated ?? pool.best;
  const rate = arrivalRate(visits);
  const isBlurred = mean(timesFrom(queued)) < BLURRED * resolution;
  const hasSpells = isCorrelated(queued, timesFrom(queued, replay(queued, size, leave)));
  if (hasSpells) pool = { ...pool, high: fitPoolSize(queued, likelihood, leave, RULED_OUT_WITH_SPELLS).high };
  const isRejected = pool.high === Infinity ? hasSpells : !isConfirmed(queued, likelihood, size, leave);
  if (isRejected) pool = { ...pool, low: Math.min(pool.low, smallestPossible(queued, resolution)), high: Infinity };
  if (isBlurred) {
    const low = Math.min(pool.low, smallestPossible(queued, 2 * resolution));
    pool = { ...pool, low, high: pool.gain < CLEARLY_SHOWN ? Infinity : pool.high };
  }
  if (visits.jobs.length >= MIN_JOBS_FOR_LATENCY && !isBlurred) {
    const model = new SplitModel(queued, resolution);
    // A varying latency lets a few jobs overtake any number of others, so it leaves no sharp edge.
    const isSharp =
      size > 1 &&
      countImpossible(queued, size, resolution) === 0 &&
      countImpossible(queued, size - 1, resolution) >= SHARP;
    const plain = model.withConstant(size, latency);
    const fit = fitLatency(model, { plain, leastCores: stated ?? 1, load: rate * model.meanWork, isSharp });
    if (fit !== undefined) {
      return {
        cores: {
          ...exactly(fit.split.cores),
          high: stated !== undefined && fit.high === Infinity ? fit.split.cores : fit.high,
        },
        evidence: 'Requests were slower after bursts, as if they held a core for only a part of their time.',
        endpoints: splitWork(visits, fit, ready),
      };
    }
  }
  if (stated === undefined && pool.high === Infinity) {
    const cores = atLeast(
      pool.low,
      rate * mean(ownTimes(visits)),
      isRejected ? Math.max(size, smallestPossible(queued, resolution)) : size,
    );
    const endpoints = wholeWork(visits, replay(queued, cores.value));
    const evidence = isRejected
      ? 'Requests were slow in spells that queueing does not explain, which shows no limit.'
      : 'Too few requests queued to show a limit.';
    return { cores, evidence, endpoints };
  }
  const begin = replay(queued, size, leave);
  const waited = begin.filter((time, i) => time > (ready[i] as number)).length / begin.length;
  return {
    cores: stated === undefined ? { value: size, low: pool.low, high: pool.high } : exactly(stated),
    evidence: `${percent(waited)} of the requests arrived with ${size} in progress, and waited for one to finish.`,
    endpoints: pool.high === Infinity ? wholeWork(visits, begin) : pooledWork({ ...visits, leave }, begin, resolution),
  };
}

function queuesBelow(visits: Visits, likelihood: Likelihood, size: number): boolean {
  const { best, high, gain } = fitPoolSize(visits, likelihood);
  return high < size && gain >= CLEARLY_SHOWN && isConfirmed(visits, likelihood, best, visits.leave);
}

function coresAndThreads(visits: Visits, options: CapacityOptions): Estimate {
  const { jobs } = visits;
  const { resolution, cores: stated } = options;
  const loop = findCeiling(jobs, ownIntervals, resolution);
  const held = jobs.some(({ waits }) => waits.length > 0) ? findCeiling(jobs, wholeSpan, resolution) : undefined;
  const likelihood = likelihoodOf(visits, resolution);
  if (held?.isShown === true)
    return { ...fromQueue(visits, visits.arrive, likelihood, options), threads: exactly(held.size) };
  // A pool in the callers can hide a smaller limit, for which requests queue in their spans.
  if (loop.isShown && !queuesBelow(visits, likelihood, loop.size)) {
    if (options.isExternal === true && stated === undefined) {
      const evidence = `Its callers made at most ${loop.size} calls at a time, which shows no limit of its own.`;
      return { cores: { ...exactly(loop.size), high: Infinity }, evidence, endpoints: wholeWork(visits) };
    }
    const evidence = `Requests started late while an instance was working on ${loop.size}.`;
    return { cores: exactly(stated ?? loop.size), evidence, endpoints: wholeWork(visits) };
  }
  const found = findThreads(visits, likelihood);
  const estimate = fromQueue(visits, found?.ready ?? visits.arrive, likelihood, options);
  return found === undefined ? estimate : { ...estimate, threads: found.threads };
}

function ofServer(visits: Visits, options: CapacityOptions): Estimate {
  const pool = findCallPool(visits.jobs, arrivalRate(visits), options.resolution);
  if (pool === undefined) return coresAndThreads(visits, options);
  const ends = Float64Array.from(visits.jobs, ({ end }) => end);
  if (worksAfterWaiting(visits, replay(visits, pool.size, ends))) {
    const estimate = coresAndThreads(visits, options);
    if (estimate.threads?.value === pool.size) return estimate;
  }
  const threadsEvidence = `Calls waited for a pool of ${pool.size}. Threads stand in for it, but are held for the whole request.`;
  const estimate = coresAndThreads(toVisits(pool.jobs), options);
  // The work of a request that waited is a guess, which must not rule out any number of cores.
  const low =
    options.cores ?? Math.min(estimate.cores.low, smallestPossible(toVisits(pool.undelayed), options.resolution));
  return { ...estimate, cores: { ...estimate.cores, low }, threads: pool.threads, threadsEvidence };
}

/** Estimates the concurrency and the work of the service that handled the jobs. */
export function estimateCapacity(jobs: readonly Job[], options: CapacityOptions): Capacity {
  const visits = toVisits(jobs);
  const { resolution, sampling } = options;
  const isCoarse = resolution > COARSE && mean(ownTimes(visits)) < BLURRED * resolution;
  const estimate = sampling < 1 || isCoarse ? withoutQueues : options.isConsumer ? ofConsumer : ofServer;
  const stated = options.cores !== undefined && { evidence: STATED };
  return {
    instances: Math.max(1, visits.lanes.length),
    ...estimate(visits, options),
    ...stated,
    ...(isCoarse && { rounding: resolution }),
  };
}
