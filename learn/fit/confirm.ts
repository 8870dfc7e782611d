/**
 * Tests a fitted queue by replaying it. A fit explains a slow job by the slow jobs before it, which slow spells also
 * produce. Only in a queue does a job's time depend on how closely the jobs arrived.
 */
import { RandomStream } from '../../sim/index.ts';
import { sumOf } from '../base/collections.ts';
import { ascending, mean, quantile, variance } from '../base/statistics.ts';
import type { Likelihood } from './pool-size.ts';
import { Pool, replay } from './replay.ts';
import { isCorrelated, relative } from './spells.ts';
import { byEndpoint, timesFrom, type Visits } from './visits.ts';

const REPLAYS = 16;
const STANDARD_ERRORS = 3;
/** Bursts must cause at least this share of the waits that a fit expects. */
const MIN_RESPONSE = 0.5;
/** After a real wait, a job has at least this share of the usual work left. */
const MIN_WORK_LEFT = 0.7;
/** Visits are only compared within blocks of this many, so that gradual changes of the load or the speed cancel. */
const BLOCK = 40;
/** The number of consecutive gaps between arrivals that are shuffled together. */
const SHUFFLED = 8;

function blocksOf({ lanes }: Visits, size: number): (readonly [from: number, to: number])[] {
  return lanes.flatMap(([from, to]) =>
    Array.from(
      { length: Math.ceil((to - from) / size) },
      (_, i) => [from + i * size, Math.min(to, from + (i + 1) * size)] as const,
    ),
  );
}

/** Returns each visit's mean wait in replays of the recorded arrivals with resampled service times. */
function expectedWaits(visits: Visits, cores: number, service: Float64Array): Float64Array {
  const { arrive, endpoint, lanes } = visits;
  const samples = byEndpoint(visits, service);
  const random = new RandomStream('learn', 'replays');
  const waits = new Float64Array(arrive.length);
  for (let round = 0; round < REPLAYS; round++) {
    for (const [from, to] of lanes) {
      const pool = new Pool(cores);
      for (let i = from; i < to; i++) {
        const own = samples[endpoint[i] as number] as number[];
        const wait = Math.max(0, pool.nextFree - (arrive[i] as number));
        pool.take((arrive[i] as number) + wait + (own[random.int(own.length)] as number));
        waits[i] = (waits[i] as number) + wait / REPLAYS;
      }
    }
  }
  return waits;
}

/**
 * Regresses the recorded times on the waits that a fit expects from the arrivals alone. The slope is near 1 if the fit is
 * right, and 0 without a queue. Its standard error allows for any correlation within a block.
 */
function burstResponse(visits: Visits, cores: number, service: Float64Array): { slope: number; error: number } {
  const waits = expectedWaits(visits, cores, service);
  const times = timesFrom(visits);
  const means = byEndpoint(visits, times).map(mean);
  const blocks = blocksOf(visits, BLOCK).map(([from, to]) => {
    const centre = mean(waits.subarray(from, to));
    // Slow blocks are also the noisiest, so they count less.
    const weight = 1 / (1 + mean(times.subarray(from, to)));
    let product = 0;
    let square = 0;
    for (let i = from; i < to; i++) {
      const wait = (waits[i] as number) - centre;
      product += weight * wait * ((times[i] as number) - (means[visits.endpoint[i] as number] as number));
      square += weight * wait * wait;
    }
    return { product, square };
  });
  const total = sumOf(blocks, ({ square }) => square);
  if (total === 0) return { slope: 0, error: Infinity };
  const slope = sumOf(blocks, ({ product }) => product) / total;
  const residuals = blocks.map(({ product, square }) => product - slope * square);
  return { slope, error: Math.sqrt(variance(residuals) * blocks.length) / total };
}

/** Returns the same times with the arrivals in reverse order. */
function reversed(visits: Visits): Visits {
  const arrive = visits.arrive.map((time) => -time).reverse();
  const leave = timesFrom(visits)
    .reverse()
    .map((time, i) => time + (arrive[i] as number));
  const lanes = visits.lanes.map(([from, to]) => [arrive.length - to, arrive.length - from] as const);
  return { jobs: [], counts: visits.counts, endpoint: visits.endpoint.toReversed(), arrive, leave, lanes };
}

export interface ReplayTest {
  /** Whether jobs were clearly slower after bursts. */
  readonly isShown: boolean;
  /** Whether they were clearly less so than in the replay, or about as slow before the bursts. */
  readonly isRejected: boolean;
}

export function testReplay(visits: Visits, cores: number, service: Float64Array): ReplayTest {
  const { slope, error } = burstResponse(visits, cores, service);
  const before = burstResponse(reversed(visits), cores, service.toReversed());
  const isSymmetric = before.slope > Math.max(STANDARD_ERRORS * before.error, MIN_RESPONSE * slope);
  return {
    isShown: slope > STANDARD_ERRORS * error,
    isRejected: isSymmetric || slope + STANDARD_ERRORS * error < MIN_RESPONSE,
  };
}

/** Returns whether the visits that waited until `begin` then had the usual work to do. After a pause, all end together. */
export function worksAfterWaiting(visits: Visits, begin: Float64Array): boolean {
  const work = relative(visits, timesFrom(visits, begin));
  const medianIf = (waited: boolean): number =>
    quantile(ascending(work.filter((_, i) => (begin[i] !== visits.arrive[i]) === waited)), 0.5);
  return medianIf(true) > MIN_WORK_LEFT * medianIf(false);
}

/**
 * Returns whether a pool explains the recording clearly better than copies of it in which neighbouring gaps between
 * arrivals are shuffled (a surrogate data test). The copies keep the sequence of times, and so every slow spell.
 */
function beatsShuffled(visits: Visits, likelihood: Likelihood, size: number, release: Float64Array): boolean {
  const { arrive } = visits;
  const random = new RandomStream('learn', 'shuffles');
  const blocks = blocksOf(visits, SHUFFLED);
  const scores = Array.from({ length: REPLAYS }, () => {
    const moved = arrive.slice();
    for (const [from, to] of blocks) {
      const gaps = Array.from(arrive.subarray(from + 1, to), (time, i) => time - (arrive[from + i] as number));
      for (let i = from + 1; i < to; i++)
        moved[i] = (moved[i - 1] as number) + (gaps.splice(random.int(gaps.length), 1)[0] as number);
    }
    const shift = (i: number): number => (moved[i] as number) - (arrive[i] as number);
    const begin = replay(
      { ...visits, arrive: moved },
      size,
      release.map((time, i) => time + shift(i)),
    );
    return likelihood(begin.map((time, i) => time - shift(i)));
  });
  return likelihood(replay(visits, size, release)) > mean(scores) + STANDARD_ERRORS * Math.sqrt(variance(scores));
}

/** Returns whether a pool, whose slots are kept until `release`, explains any slow periods better than spells do. */
export function isConfirmed(visits: Visits, likelihood: Likelihood, size: number, release: Float64Array): boolean {
  if (!isCorrelated(visits, timesFrom(visits))) return true;
  const begin = replay(visits, size, release);
  const { isShown, isRejected } = testReplay(
    visits,
    size,
    release.map((time, i) => Math.max(0, time - (begin[i] as number))),
  );
  const leave = visits.leave.map((time, i) => Math.min(time, release[i] as number));
  // Rare waits are too few for the regression, but show in the exact times at which the jobs ended.
  return (
    !isRejected &&
    (isShown || (worksAfterWaiting({ ...visits, leave }, begin) && beatsShuffled(visits, likelihood, size, release)))
  );
}
