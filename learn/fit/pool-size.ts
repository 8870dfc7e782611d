/**
 * Estimates the size of a pool for which jobs queue inside their spans, by maximum likelihood.
 *
 * A replay with a given size splits each recorded time into wait and work. The right size gives each endpoint's work
 * one distribution, whether or not a job waited. With a smaller size, jobs finish before they could have started, and
 * with a larger one, waits count as work and widen the distribution. The likelihood of a size is therefore that of the
 * work under its own histogram, which assumes no particular shape.
 */
import { maths, type Micros } from '../../sim/index.ts';
import { ascending, quantile } from '../base/statistics.ts';
import { maximise } from './maximise.ts';
import { occupancy, replay } from './replay.ts';
import { byEndpoint, timesFrom, type Visits } from './visits.ts';

export interface PoolSize {
  readonly best: number;
  readonly low: number;
  readonly high: number;
  /** The log-likelihood of the best size, and by how much it exceeds that of an unlimited pool. */
  readonly score: number;
  readonly gain: number;
}

/** A size is ruled out if its log-likelihood is this far below the best. */
const RULED_OUT = 4;
/** The cost in log-likelihood of a job that finishes before it could have started. */
const IMPOSSIBLE = 4;
/** An endpoint needs this many visits for a histogram. */
const MIN_VISITS = 10;
const BINS_BELOW = 48;
const BINS = 256;
const BIN_SCALE = 16;

/** Bins are narrowest at an endpoint's fastest times, and widen with the distance. */
function binOf(distance: number): number {
  const bins = BIN_SCALE * (Math.sqrt(Math.sqrt(1 + Math.abs(distance))) - 1);
  return Math.min(BINS - 1.001, Math.max(0, BINS_BELOW + (distance < 0 ? -bins : bins)));
}

const LOG_WIDTHS = Array.from({ length: BINS }, (_, bin) => 3 * maths.ln(1 + Math.abs(bin - BINS_BELOW) / BIN_SCALE));

/** Returns the log-likelihood, up to a constant, of the visits beginning their work at the given times. */
export type Likelihood = (begin: Float64Array) => number;

export function likelihoodOf(visits: Visits, resolution: Micros): Likelihood {
  let tables = 0;
  const scales = byEndpoint(visits, timesFrom(visits)).map((times) => {
    if (times.length < MIN_VISITS) return undefined;
    const sorted = ascending(times);
    const centre = quantile(sorted, 0.1);
    const spread = (quantile(sorted, 0.25) - quantile(sorted, 0.02)) / 2;
    return { centre, unit: Math.max(2 * resolution, spread, centre / 50), offset: BINS * tables++ };
  });
  const { leave, endpoint } = visits;
  return (begin) => {
    const histograms = new Float64Array(BINS * tables);
    let score = 0;
    for (let i = 0; i < begin.length; i++) {
      const work = (leave[i] as number) - (begin[i] as number);
      if (work < -resolution) score -= IMPOSSIBLE;
      const scale = scales[endpoint[i] as number];
      if (scale === undefined) continue;
      const at = scale.offset + binOf((work - scale.centre) / scale.unit);
      const bin = Math.floor(at);
      histograms[bin] = (histograms[bin] as number) + 1 - (at - bin);
      histograms[bin + 1] = (histograms[bin + 1] as number) + (at - bin);
    }
    for (let bin = 0; bin < histograms.length; bin++) {
      const count = histograms[bin] as number;
      if (count > 0) score += count * (maths.ln(count + 0.5) - (LOG_WIDTHS[bin % BINS] as number));
    }
    return score;
  };
}

/** Returns every size up to 16, and then ever fewer. */
export function sizesBetween(least: number, most: number): number[] {
  const sizes: number[] = [];
  for (let size = least; size < most; size += Math.max(1, Math.floor((size - least) / 8))) sizes.push(size);
  return [...sizes, most];
}

/** Estimates the size of a pool whose slots the visits keep until `release`. */
export function fitPoolSize(
  visits: Visits,
  likelihood: Likelihood,
  release = visits.leave,
  ruledOut = RULED_OUT,
): PoolSize {
  const unlimited = occupancy(visits, release).reduce((most, one) => Math.max(most, one + 1), 1);
  const scores = new Map<number, number>();
  const scoreOf = (size: number): number => {
    const score = scores.get(size) ?? likelihood(replay(visits, size, release));
    scores.set(size, score);
    return score;
  };
  const better = (a: number, b: number): number => (scoreOf(b) > scoreOf(a) ? b : a);
  let best = sizesBetween(1, unlimited).reduce(better);
  for (let step = Math.ceil(best / 16); step >= 1; step = step === 1 ? 0 : Math.ceil(step / 2))
    best = [best - step, best + step].filter((size) => size >= 1 && size <= unlimited).reduce(better, best);
  const score = scoreOf(best);
  const tried = [...scores.keys()].sort((a, b) => a - b);
  const isPossible = (size: number): boolean => scoreOf(size) > score - ruledOut;
  const low = (tried[tried.findIndex(isPossible) - 1] ?? 0) + 1;
  const high = (tried[tried.findLastIndex(isPossible) + 1] ?? Infinity) - 1;
  return { best, low, high, score, gain: score - scoreOf(unlimited) };
}

/**
 * Counts the visits that would finish before they could have started, because of their wait for this pool. A visit can
 * be impossible at any size, if its arrival is itself an estimate from a recording that lacks some spans.
 */
export function countImpossible(visits: Visits, size: number, resolution: Micros): number {
  const countFrom = (begin: Float64Array): number =>
    timesFrom(visits, begin).reduce((count, work) => count + Number(work < -resolution), 0);
  return countFrom(replay(visits, size)) - countFrom(visits.arrive);
}

/** Returns the smallest size at which every visit is possible. */
export function smallestPossible(visits: Visits, resolution: Micros): number {
  let low = 0;
  let high = 1;
  while (countImpossible(visits, high, resolution) > 0) [low, high] = [high, 2 * high];
  while (high - low > 1) {
    const middle = (low + high) >> 1;
    if (countImpossible(visits, middle, resolution) === 0) high = middle;
    else low = middle;
  }
  return high;
}

/** Returns the constant time before its end at which each visit releases its slot, or 0 if none is shown. */
export function fitConstantLatency(visits: Visits, likelihood: Likelihood, size: number, toBeat: number): Micros {
  const most = quantile(ascending(timesFrom(visits)), 0.02);
  const scoreAt = (latency: Micros): { latency: Micros; score: number } => {
    const release = visits.leave.map((time) => time - latency);
    return { latency, score: likelihood(replay(visits, size, release)) };
  };
  const best = maximise(scoreAt, 0, most, 8);
  return best.score > toBeat + 2 * RULED_OUT ? best.latency : 0;
}
