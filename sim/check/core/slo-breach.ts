/**
 * Finds the period in which an SLO over the whole run was broken. Its first miss is often a stray one within the budget,
 * long before the outage. Periods are found with a CUSUM (Page, Biometrika 1954) over time bins, in constant memory.
 */
import { ln } from '../../base/maths.ts';
import type { Micros } from '../../base/time.ts';
import { WITNESS_SIZE } from './ratio.ts';

const BINS = 256;

interface Miss<T> {
  /** The number of items in its bin before it. */
  readonly position: number;
  readonly item: T;
}

interface Bin<T> {
  total: number;
  missed: number;
  readonly misses: Miss<T>[];
}

/** A period from the bin `first`. `excess` counts its misses beyond the usual rate. */
interface Period {
  readonly first: number;
  excess: number;
  missed: number;
}

export class SloBreach<T> {
  private readonly end: Micros;
  private readonly bins: (Bin<T> | undefined)[] = [];
  private total = 0;
  private missed = 0;

  constructor(end: Micros) {
    this.end = Math.max(1, end);
  }

  /** Counts an item that started at `at`. `miss` stands for it if it missed the objective. */
  add(at: Micros, miss: T | undefined): void {
    const index = Math.max(0, Math.min(BINS - 1, Math.floor((at * BINS) / this.end)));
    const bin = (this.bins[index] ??= { total: 0, missed: 0, misses: [] });
    if (miss !== undefined) {
      if (bin.missed++ < WITNESS_SIZE) bin.misses.push({ position: bin.total, item: miss });
      this.missed++;
    }
    bin.total++;
    this.total++;
  }

  /**
   * Returns the first misses from the start of the first period that spends the whole `budget`, the share of items that
   * may miss. If none does so alone, they are from the worst period.
   */
  firstMisses(budget: number): readonly T[] {
    const overall = this.missed / this.total;
    // The logarithmic mean of two rates separates them best.
    const usual = overall > budget ? (overall - budget) / ln(overall / budget) : 0;
    const periods = this.periodsAbove(usual);
    const period =
      periods.find(({ missed }) => missed > budget * this.total) ?? periods.toSorted((a, b) => b.excess - a.excess)[0];
    const [opening, ...later] = this.bins.slice(period?.first ?? 0).filter((bin) => bin !== undefined);
    const misses = opening?.misses ?? [];
    // The first bin can also have a stray miss from just before the period.
    const start = misses.findIndex(({ position }, i) => ((misses[i + 1]?.position ?? 0) - position) * usual <= 1);
    return [...misses.slice(start), ...later.flatMap((bin) => bin.misses)]
      .slice(0, WITNESS_SIZE)
      .map(({ item }) => item);
  }

  /** Returns the rises of the misses beyond `rate`, each up to its peak. */
  private periodsAbove(rate: number): readonly Period[] {
    const periods: Period[] = [];
    let open: Period | undefined;
    let excess = 0;
    let missed = 0;
    for (const [index, bin] of this.bins.entries()) {
      if (bin === undefined) continue;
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
