/**
 * Finds the period in which an SLO over the whole run was broken. Its first miss is often a stray one within the budget,
 * long before the outage. Periods are found with a CUSUM (Page, Biometrika 1954) over time bins, in constant memory.
 */
import { ln } from '../../base/maths.ts';
import type { Micros } from '../../base/time.ts';
import { WITNESS_SIZE } from './ratio.ts';
import { afterNeededFault, MissBin, type Budget, type Miss, type Onset } from './slo-onset.ts';

const BINS = 256;

/** A period from the bin `first`. `excess` counts its misses beyond the usual rate. */
interface Period {
  readonly first: number;
  excess: number;
  missed: number;
}

export class SloBreach<T> {
  private readonly end: Micros;
  private readonly bins: (MissBin<T> | undefined)[] = [];
  private total = 0;
  private missed = 0;

  constructor(end: Micros) {
    this.end = Math.max(1, end);
  }

  /** Counts an item that started at `at`. `miss` stands for it if it missed the objective, which it did at `missedAt`. */
  add(at: Micros, miss: T | undefined, missedAt = at): void {
    this.binAt(at).add(at, miss, missedAt);
    if (miss !== undefined) this.missed++;
    this.total++;
  }

  /** Counts a request that hung or was never sent. */
  addUnanswered(at: Micros): void {
    this.binAt(at).addUnanswered(at);
  }

  /** Returns the first misses of the period that breaks the budget, and none from before a fault that this needs. */
  onset(budget: Budget): Onset<T> {
    const { filled } = this;
    return afterNeededFault({ misses: this.firstMisses(budget.share), at: this.end }, filled, filled, budget);
  }

  /** The bins that have items, in order. */
  get filled(): readonly MissBin<T>[] {
    return this.bins.filter((bin) => bin !== undefined);
  }

  private binAt(at: Micros): MissBin<T> {
    const index = Math.max(0, Math.min(BINS - 1, Math.floor((at * BINS) / this.end)));
    return (this.bins[index] ??= new MissBin(((index + 1) * this.end) / BINS));
  }

  /**
   * Returns the first misses from the start of the first period that spends the whole `budget`, the share of items that
   * may miss. If none does so alone, they are from the worst period.
   */
  private firstMisses(budget: number): readonly Miss<T>[] {
    const overall = this.missed / this.total;
    // The logarithmic mean of two rates separates them best.
    const usual = overall > budget ? (overall - budget) / ln(overall / budget) : 0;
    const periods = this.periodsAbove(usual);
    const period =
      periods.find(({ missed }) => missed > budget * this.total) ?? periods.toSorted((a, b) => b.excess - a.excess)[0];
    const [opening, ...later] = this.bins.slice(period?.first ?? 0).flatMap((bin) => (bin?.total ? bin : []));
    const misses = opening?.misses ?? [];
    // The first bin can also have a stray miss from just before the period.
    const start = misses.findIndex(({ position }, i) => ((misses[i + 1]?.position ?? 0) - position) * usual <= 1);
    return [...misses.slice(start), ...later.flatMap((bin) => bin.misses)].slice(0, WITNESS_SIZE);
  }

  /** Returns the rises of the misses beyond `rate`, each up to its peak. */
  private periodsAbove(rate: number): readonly Period[] {
    const periods: Period[] = [];
    let open: Period | undefined;
    let excess = 0;
    let missed = 0;
    for (const [index, bin] of this.bins.entries()) {
      if (bin === undefined || bin.total === 0) continue;
      excess += bin.missed - rate * bin.total;
      missed += bin.missed;
      if (excess <= 0) {
        open = undefined;
        excess = missed = 0;
        continue;
      }
      if (open === undefined) periods.push((open = { first: index, excess, missed }));
      if (excess > open.excess) Object.assign(open, { excess, missed });
    }
    return periods;
  }
}
