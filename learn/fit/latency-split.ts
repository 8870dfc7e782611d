/**
 * Splits work into service time and a later wait without a core (`latency`).
 *
 * A span does not show when its job released the core, so that moment is sampled, given the job's work and a candidate
 * split. Replaying the queue then predicts each job's wait from the earlier jobs, and least squares chooses the split
 * and the cores that predict best. Two independent replays are multiplied, which cancels their sampling noise.
 *
 * Service time is modelled as linear in the work, plus the noise that leaves it uncorrelated with the latency. This is
 * exact if either is constant, or both are exponential with the same mean. Otherwise it is only a fast first guess.
 */
import { maths, RandomStream, type Micros } from '../../sim/index.ts';
import { ascending, mean, quantile, variance } from '../base/statistics.ts';
import { occupancy, Pool } from './replay.ts';
import { byEndpoint, timesFrom, type Visits } from './visits.ts';

export interface Split {
  readonly cores: number;
  /** For each endpoint, the fraction of the work's mean that is service time. */
  readonly shares: readonly number[];
  /** The fraction of the work's variance that comes from service time. */
  readonly spread: number;
}

export interface ScoredSplit extends Split {
  /** The log-likelihood, up to a constant. */
  readonly score: number;
  /** The mean service time. */
  readonly serviceTime: Micros;
}

export interface Replayed {
  readonly work: Float64Array;
  readonly service: Float64Array;
}

/** Searches use about this many visits, in evenly spaced blocks. */
const MAX_VISITS = 24_000;
const BLOCK = 2_000;

function excerptOf(visits: Visits): Visits {
  const every = visits.jobs.length / MAX_VISITS;
  if (every <= 1) return visits;
  const kept: number[] = [];
  const lanes: [number, number][] = [];
  for (const [from, to] of visits.lanes) {
    for (let start = from; start < to; start += BLOCK) {
      if (kept.length * every > start) continue;
      const first = kept.length;
      for (let i = start; i < Math.min(to, start + BLOCK); i++) kept.push(i);
      lanes.push([first, kept.length]);
    }
  }
  const endpoint = Uint32Array.from(kept, (i) => visits.endpoint[i] as number);
  const counts = visits.counts.map(() => 0);
  for (const one of endpoint) counts[one] = (counts[one] as number) + 1;
  const pick = (values: Float64Array): Float64Array => Float64Array.from(kept, (i) => values[i] as number);
  return { jobs: [], arrive: pick(visits.arrive), leave: pick(visits.leave), endpoint, counts, lanes };
}

export class SplitModel {
  private readonly visits: Visits;
  /** The visits that searches use. */
  readonly excerpt: Visits;
  readonly resolution: Micros;
  /** Uniform noise with variance 1. All candidates use the same, so that their scores differ smoothly. */
  private readonly noise: Float64Array;
  private readonly buffers: readonly [Replayed, Replayed];
  /** The mean of each endpoint's work, and its standard deviation over its root mean square. */
  private readonly means: readonly Micros[];
  private readonly deviations: readonly number[];

  constructor(visits: Visits, resolution: Micros) {
    this.visits = visits;
    this.excerpt = excerptOf(visits);
    this.resolution = resolution;
    const random = new RandomStream('learn', 'latency');
    const { length } = this.excerpt.arrive;
    this.noise = Float64Array.from({ length: 2 * length }, () => Math.sqrt(3) * (2 * random.next() - 1));
    const buffer = (): Replayed => ({ work: new Float64Array(length), service: new Float64Array(length) });
    this.buffers = [buffer(), buffer()];
    const found = occupancy(visits);
    const times = timesFrom(visits);
    const few = quantile(ascending(found), 0.15);
    const all = byEndpoint(visits, times);
    const quiet = byEndpoint(visits, times, (i) => (found[i] as number) <= few);
    const work = quiet.map((one, i) => (one.length < 20 ? (all[i] as number[]) : one));
    this.means = work.map(mean);
    this.deviations = work.map((one) => Math.sqrt(variance(one) / (variance(one) + mean(one) * mean(one) + 1)));
  }

  /** The numbers of the endpoints that have a tenth of the work or more. */
  get mainEndpoints(): number[] {
    const totals = this.means.map((one, i) => one * (this.visits.counts[i] as number));
    const sum = mean(totals) * totals.length;
    return [...totals.keys()].filter((i) => (totals[i] as number) >= sum / 10);
  }

  get meanWork(): Micros {
    const { counts, arrive } = this.visits;
    return this.means.reduce((sum, one, i) => sum + one * (counts[i] as number), 0) / arrive.length;
  }

  /** Returns the split in which every job has the same latency. */
  withConstant(cores: number, latency: Micros): Split {
    return { cores, shares: this.means.map((work) => Math.max(0, 1 - latency / (work + 1))), spread: 1 };
  }

  score(split: Split): ScoredSplit {
    const { excerpt } = this;
    const [first, second] = this.buffers;
    const serviceTime = this.replay(excerpt, split, 0, first);
    this.replay(excerpt, split, first.work.length, second);
    const sums = new Float64Array(3 * excerpt.counts.length);
    for (let i = 0; i < first.work.length; i++) {
      const at = 3 * (excerpt.endpoint[i] as number);
      const a = first.work[i] as number;
      const b = second.work[i] as number;
      sums[at] = (sums[at] as number) + a;
      sums[at + 1] = (sums[at + 1] as number) + b;
      sums[at + 2] = (sums[at + 2] as number) + a * b;
    }
    let score = 0;
    for (const [i, count] of excerpt.counts.entries()) {
      if (count < 20) continue;
      const [a = 0, b = 0, product = 0] = sums.subarray(3 * i, 3 * i + 3).map((sum) => sum / count);
      const floor = this.resolution + (this.means[i] as number) / 20;
      score -= (count / 2) * maths.ln(Math.max(0, product - a * b) + floor * floor);
    }
    return { ...split, score, serviceTime };
  }

  /** Returns the work of each visit of the excerpt, and the part of it that is service time. */
  apply(split: Split): Replayed {
    const { length } = this.excerpt.arrive;
    const replayed = { work: new Float64Array(length), service: new Float64Array(length) };
    this.replay(this.excerpt, split, 0, replayed);
    return replayed;
  }

  /** Fills `into`, and returns the mean service time. */
  private replay(visits: Visits, { cores, shares, spread }: Split, offset: number, into: Replayed): Micros {
    const { arrive, leave, endpoint } = visits;
    const { noise } = this;
    const bases = Float64Array.from(this.means, (one, i) => one * ((shares[i] as number) - spread));
    const noises = Float64Array.from(this.deviations, (one) => one * Math.sqrt(spread * (1 - spread)));
    let total = 0;
    for (const [from, to] of visits.lanes) {
      const pool = new Pool(Math.min(cores, to - from));
      for (let i = from; i < to; i++) {
        const number = endpoint[i] as number;
        const begin = Math.max(arrive[i] as number, pool.nextFree);
        const work = (leave[i] as number) - begin;
        const slope = spread + (noises[number] as number) * (noise[(offset + i) % noise.length] as number);
        const service = Math.max(0, Math.min(work, (bases[number] as number) + slope * work));
        pool.take(Math.min(begin + service, leave[i] as number));
        into.work[i] = work;
        into.service[i] = service;
        total += service;
      }
    }
    return total / arrive.length;
  }
}
