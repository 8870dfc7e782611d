/**
 * Dates the violation of an SLO after the fault that it needs. Misses before a fault, such as those of a cold start, can
 * be within the budget, so that only the fault breaks the objective. The run without the fault is estimated, not repeated.
 */
import { sum } from '../../base/collections.ts';
import type { Micros } from '../../base/time.ts';
import { WITNESS_SIZE } from './ratio.ts';

export interface Miss<T> {
  /** The time at which the item failed or became late. */
  readonly at: Micros;
  readonly item: T;
  /** The number of items in its bin before it. */
  readonly position: number;
}

/** Counts the items that started in one period, and keeps its first misses and its latest one. */
export class MissBin<T> {
  /** The end of the period. */
  readonly to: Micros;
  total = 0;
  missed = 0;
  /** The requests that hung or were never sent. They are misses, but are in neither count. */
  unanswered = 0;
  readonly misses: Miss<T>[] = [];
  latest: Miss<T> | undefined = undefined;
  /** The starts of its first and last miss, including the unanswered ones. */
  firstMissAt: Micros = Infinity;
  lastMissAt: Micros = -Infinity;
  /** The time by which all its items had their outcome. */
  settledAt: Micros = 0;

  constructor(to: Micros) {
    this.to = to;
  }

  addUnanswered(at: Micros): void {
    this.unanswered++;
    this.settledAt = Infinity;
    this.noteMiss(at);
  }

  private noteMiss(at: Micros): void {
    this.firstMissAt = Math.min(this.firstMissAt, at);
    this.lastMissAt = Math.max(this.lastMissAt, at);
  }

  /** Counts an item that started at `at`, and had its outcome at `missedAt`. `item` is undefined if it met the objective. */
  add(at: Micros, item: T | undefined, missedAt: Micros): void {
    const position = this.total++;
    if (missedAt > this.settledAt) this.settledAt = missedAt;
    if (item === undefined) return;
    this.noteMiss(at);
    const miss = { at: missedAt, item, position };
    if (this.missed++ < WITNESS_SIZE) this.misses.push(miss);
    else if (missedAt >= (this.latest?.at ?? 0)) this.latest = miss;
  }
}

/** The beginning of a violation. */
export interface Onset<T> {
  /** Its first misses. Empty if all were unanswered. */
  readonly misses: readonly Miss<T>[];
  /** The time to report if there is no such miss. */
  readonly at: Micros;
}

export interface Budget {
  /** The share of items that may miss. */
  readonly share: number;
  /** The faults of the run, sorted by their start. */
  readonly faults: readonly { readonly at: Micros }[];
}

export type Bins = readonly MissBin<unknown>[];

/** The standard deviations by which a fault must raise the misses. */
const SIGNIFICANCE = 2;

export const totalOf = (bins: Bins): number => sum(bins.map(({ total, unanswered }) => total + unanswered));
export const missesOf = (bins: Bins): number => sum(bins.map(({ missed, unanswered }) => missed + unanswered));
export const rateOf = (bins: Bins): number => missesOf(bins) / Math.max(1, totalOf(bins));
const lastQuarter = (bins: Bins): Bins => bins.slice(-Math.ceil(bins.length / 4));

/**
 * Returns whether misses became more frequent with a fault, and the budget would have lasted at the rate just before
 * the fault or at the end. `earlier` are the bins between the previous fault and this one.
 */
function needsFault(faultAt: Micros, bins: Bins, earlier: Bins, share: number): boolean {
  const later = bins.filter(({ to }) => to > faultAt);
  const spare = share * totalOf(bins) - (missesOf(bins) - missesOf(later));
  if (spare < 0) return false;
  let spent = 0;
  const breach = later.slice(0, later.findIndex((bin) => (spent += missesOf([bin])) > spare) + 1);
  const recent = lastQuarter(earlier);
  const expected = rateOf(breach) * totalOf(recent);
  const usual = Math.min(rateOf(recent), rateOf(lastQuarter(later)));
  return missesOf(recent) < expected - SIGNIFICANCE * Math.sqrt(expected) && usual * totalOf(later) <= spare;
}

/** Moves an onset behind the last fault without which `bins` would be within their budget. `all` are the bins of the run. */
export function afterNeededFault<T>(
  onset: Onset<T>,
  bins: readonly MissBin<T>[],
  all: Bins,
  { share, faults }: Budget,
): Onset<T> {
  const begin = Math.min(onset.at, ...onset.misses.map(({ at }) => at));
  const starts = [...new Set(faults.map(({ at }) => at))];
  const faultAt = starts.findLast((at, i) => {
    if (at <= begin) return false;
    const before = all.filter(({ to }) => to <= at);
    const since = before.filter(({ to }) => to > (starts[i - 1] ?? 0));
    return needsFault(at, bins, since.length > 0 ? since : before, share);
  });
  if (faultAt === undefined) return onset;
  const misses = bins.flatMap((bin) => [...bin.misses, ...(bin.latest ? [bin.latest] : [])]);
  const later = misses.filter(({ at }) => at >= faultAt).slice(0, WITNESS_SIZE);
  return { misses: later, at: later[0]?.at ?? Math.max(onset.at, faultAt) };
}
