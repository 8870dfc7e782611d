/** Searches for the cores and the split into service time and latency that explain the recorded waits best. */
import { testReplay } from './confirm.ts';
import { scoreOfReplay, SplitFit } from './latency-likelihood.ts';
import type { ScoredSplit, Split, SplitModel } from './latency-split.ts';
import { better, maximise } from './maximise.ts';
import { sizesBetween } from './pool-size.ts';
import { isCorrelated } from './spells.ts';
import { byEndpoint, timesFrom } from './visits.ts';
import { binWidth } from './work-parts.ts';

export interface LatencyFit {
  readonly split: SplitFit;
  /** The largest number of cores that the recording allows. The split has the smallest. */
  readonly high: number;
  /** The fraction by which the service time per core may differ. */
  readonly error: number;
}

/** The gain in log-likelihood that a latency needs. It is high, because a search can fit a few long jobs by chance. */
const SIGNIFICANT = 12;
const PER_ENDPOINT = 3;
/** The loss in log-likelihood that rules a split out. */
const RULED_OUT = 7;
/** The gain with which a first guess is worth the time of a fit by maximum likelihood. */
const PROMISING = 3;
/** The bins of the histograms limit the precision. */
const MIN_ERROR = 0.03;
/** A split bounds no capacity if its error is this large. */
const MAX_ERROR = 0.5;
/** Numbers of cores that are fitted differ by at least this factor. */
const MIN_STEP = 1.1;
const SPREADS = [0, 0.05, 0.25, 0.5, 0.75, 0.95, 1];

const scaled = (split: Split, factor: number): Split => ({
  ...split,
  shares: split.shares.map((share) => Math.min(1, share * factor)),
});

class Search {
  readonly tried: ScoredSplit[] = [];
  private readonly model: SplitModel;

  constructor(model: SplitModel) {
    this.model = model;
  }

  score(split: Split): ScoredSplit {
    const scored = this.model.score(split);
    this.tried.push(scored);
    return scored;
  }

  /** Improves the spread, the share of each main endpoint, and then all shares together. */
  refine(start: ScoredSplit, width: number): ScoredSplit {
    let best = SPREADS.map((spread) => this.score({ ...start, spread })).reduce(better, start);
    const main = this.model.mainEndpoints;
    for (const endpoint of best.shares.length > 1 ? main : []) {
      const from = best;
      const share = best.shares[endpoint] as number;
      const scoreAt = (x: number): ScoredSplit => this.score({ ...from, shares: from.shares.with(endpoint, x) });
      best = better(best, maximise(scoreAt, Math.max(0, share - 2 * width), Math.min(1, share + 2 * width), 4));
    }
    const from = best;
    return better(
      best,
      maximise((factor) => this.score(scaled(from, factor)), 1 - width, 1 + width, 4),
    );
  }

  /** Follows the cores in one direction at the same utilisation, until the score has clearly fallen. */
  follow(start: ScoredSplit, sizes: readonly number[]): void {
    let last = start;
    let top = start.score;
    for (const cores of sizes) {
      last = this.refine(this.score({ ...scaled(last, cores / last.cores), cores }), 0.25);
      if (last.score > top - 4 * RULED_OUT) last = this.refine(last, 0.08);
      if (last.score < top - 2 * RULED_OUT) return;
      top = Math.max(top, last.score);
    }
  }
}

export interface LatencyOptions {
  /** The fit whose latency is constant or none. It has the most cores that a split can have. */
  readonly plain: Split;
  readonly leastCores: number;
  /** The mean number of jobs at work on an instance. */
  readonly load: number;
  /** Whether other evidence supports the plain fit. */
  readonly isSharp: boolean;
}

/**
 * Fits fewer and more cores, each from its neighbour, until the score has clearly fallen. A fit can end in a local
 * maximum, so the fewest cores that least squares allows are always reached. Returns ascending fits.
 */
function fitOtherSizes(
  first: SplitFit,
  sizes: readonly number[],
  fewest: number,
  fitFrom: (neighbour: SplitFit, cores: number) => SplitFit,
): SplitFit[] {
  const fits = [first];
  const isOpen = (end: SplitFit): boolean => end.score > fits.reduce(better).score - RULED_OUT;
  for (const cores of sizes.filter((one) => one < first.cores).reverse()) {
    const end = fits[0] as SplitFit;
    if ((isOpen(end) || cores >= fewest) && cores <= end.cores / MIN_STEP) fits.unshift(fitFrom(end, cores));
  }
  for (const cores of sizes.filter((one) => one > first.cores)) {
    const end = fits.at(-1) as SplitFit;
    if (isOpen(end) && (cores >= end.cores * MIN_STEP || cores === sizes.at(-1))) fits.push(fitFrom(end, cores));
  }
  return fits;
}

function summarise(fits: readonly SplitFit[], { excerpt }: SplitModel): LatencyFit {
  const best = fits.reduce(better);
  const possible = fits.filter(({ score }) => score > best.score - RULED_OUT);
  // With the fewest cores as the estimate, no end of the range is slower than the recording allows.
  const split = possible[0] as SplitFit;
  const last = possible.at(-1) as SplitFit;
  const perCore = ({ serviceTimes, cores }: SplitFit): number =>
    serviceTimes.reduce((sum, time, i) => sum + time * (excerpt.counts[i] as number), 1) / cores;
  const apart = Math.max(...possible.map((one) => Math.abs(perCore(one) / perCore(split) - 1)));
  const error = Math.max(MIN_ERROR, apart + split.errorAt(RULED_OUT));
  const { isRejected } = testReplay(excerpt, split.cores, split.sample(excerpt).service);
  return {
    split,
    high: isRejected || error >= MAX_ERROR ? Infinity : (fits[fits.indexOf(last) + 1]?.cores ?? last.cores + 1) - 1,
    error,
  };
}

/** Returns whether bursts of arrivals explain the slow periods of a recording, if it has any. */
function isQueueing({ excerpt }: SplitModel, cores: number, service: Float64Array): boolean {
  return !isCorrelated(excerpt, timesFrom(excerpt)) || testReplay(excerpt, cores, service).isShown;
}

/** Returns a split if it explains the waits clearly better than the plain fit. */
export function fitLatency(
  model: SplitModel,
  { plain, leastCores, load, isSharp }: LatencyOptions,
): LatencyFit | undefined {
  const search = new Search(model);
  const plainScore = model.score(plain).score;
  const needed = (isSharp ? 2 : 1) * SIGNIFICANT + PER_ENDPOINT * model.mainEndpoints.length;
  const sizes = sizesBetween(leastCores, plain.cores);
  const coarse = sizes.filter((_, i) => i < 2 || i === sizes.length - 1 || (i & (i + 1)) === 0);
  const starts = coarse.map((cores) => {
    const scoreAt = (share: number): ScoredSplit =>
      search.score({ cores, shares: plain.shares.map(() => share), spread: share });
    return maximise(scoreAt, 0, Math.min(1, cores / load), 5);
  });
  const start = starts.reduce(better);
  const unlimited = model.score({ ...plain, cores: Infinity }).score;
  if (start.score < (isSharp || sizes.length === 1 ? plainScore : unlimited) + 2) return undefined;
  const refined = search.refine(search.refine(start, 0.25), 0.08);
  search.follow(refined, sizes.filter((cores) => cores < start.cores).reverse());
  search.follow(
    refined,
    sizes.filter((cores) => cores > start.cores),
  );
  const best = search.refine(search.tried.reduce(better), 0.03);
  if (best.score < plainScore + PROMISING) return undefined;
  const guess = model.apply(best);
  if (!isQueueing(model, best.cores, guess.service)) return undefined;
  // Least squares credits a split with the spells that it absorbs, so with spells only the likelihood counts.
  const hasSpells = isCorrelated(model.excerpt, guess.work);
  const widths = byEndpoint(model.excerpt, timesFrom(model.excerpt)).map((times) => binWidth(times, model.resolution));
  const plainLikelihood = scoreOfReplay(model.excerpt, model.apply(plain), widths);
  const first = new SplitFit(model.excerpt, best.cores, guess, widths);
  const isShown = !hasSpells && best.score >= plainScore + needed;
  if (!isShown && first.score < plainLikelihood + needed / 2) return undefined;
  const fewest = Math.min(
    ...search.tried.filter(({ score }) => score > best.score - RULED_OUT).map((one) => one.cores),
  );
  const fits = fitOtherSizes(first, sizes, fewest, (neighbour, cores) => {
    const { work, service } = neighbour.sample(model.excerpt);
    const start = service.map((time, i) => Math.min(Math.max(0, work[i] as number), (time * cores) / neighbour.cores));
    return new SplitFit(model.excerpt, cores, { work, service: start }, widths);
  });
  return isShown || fits.reduce(better).score >= plainLikelihood + needed ? summarise(fits, model) : undefined;
}
