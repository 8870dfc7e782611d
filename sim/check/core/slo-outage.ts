/**
 * States a missed SLO as an outage in seconds. A share of one run's requests depends on the length of that run, but an
 * outage does not. It lasts from the start of its first missed request to the start of its last one.
 */
import { sum } from '../../base/collections.ts';
import { undecided } from '../../base/diagnostics/undecided.ts';
import { ln } from '../../base/maths.ts';
import { durationText, hours, ms, type Micros } from '../../base/time.ts';
import type { RunView } from './check.ts';
import { missesOf, rateOf, totalOf, type Bins, type MissBin } from './slo-onset.ts';
import type { Outage, Verdict } from './verdict.ts';

const MONTH = hours(30 * 24);
const RESOLUTION = ms(100);
/** An outage counts as over after a run of successes in which, at its miss rate, this many misses were expected. */
const EXPECTED_MISSES = 5;

/** A time in which a fault is active, or one between faults. */
interface Phase {
  readonly hasFault: boolean;
  readonly until: Micros;
  readonly bins: MissBin<unknown>[];
}

/** The items of an SLO. One that is judged in windows also knows its worst window. */
interface Counts {
  readonly filled: Bins;
  worst?(excused: ReadonlySet<MissBin<unknown>>): { readonly bad: number; readonly total: number };
}

interface Period {
  readonly bins: Bins;
  readonly end: Outage['end'];
}

/** Divides the bins by the faults. A request that was still open when the first fault began belongs to that fault. */
function phasesOf(bins: Bins, { faults, end }: RunView): { readonly before: Bins; readonly phases: readonly Phase[] } {
  const times = [...new Set([...faults.flatMap(({ at, until }) => [at, until]), end])].filter((at) => at <= end);
  const isActive = (time: Micros): boolean => faults.some(({ at, until }) => at < time && time <= until);
  const sorted = times.toSorted((a, b) => a - b);
  const phases = sorted
    .slice(1)
    .map((until): Phase => ({ hasFault: isActive(until), until, bins: [] }))
    .filter(({ hasFault }, i, all) => all[i + 1]?.hasFault !== hasFault);
  const first = bins.findIndex(({ settledAt }) => settledAt >= (sorted[0] as Micros));
  const start = first < 0 ? bins.length : first;
  for (const bin of bins.slice(start)) (phases.find(({ until }) => bin.to <= until) ?? phases.at(-1))?.bins.push(bin);
  return { before: bins.slice(0, start), phases };
}

/** Returns the consecutive bins with the most misses beyond `rate` (Kadane's algorithm). */
function densest(bins: Bins, rate: number): Bins {
  let best = { from: 0, to: 0, excess: 0 };
  let from = 0;
  let excess = 0;
  for (const [i, bin] of bins.entries()) {
    excess += missesOf([bin]) - rate * totalOf([bin]);
    if (excess > best.excess) best = { from, to: i + 1, excess };
    if (excess > 0) continue;
    from = i + 1;
    excess = 0;
  }
  return bins.slice(best.from, best.to);
}

/** Returns whether requests succeeded again within the phase. One that waited for the end of the fault does not show that. */
function hasEnded(period: Bins, { bins, until }: Phase): boolean {
  const later = bins.slice(bins.indexOf(period.at(-1) as MissBin<unknown>) + 1);
  const waiting = later.findIndex(({ settledAt }) => settledAt > until);
  const quiet = waiting < 0 ? later : later.slice(0, waiting);
  return totalOf(quiet) * rateOf(period) >= EXPECTED_MISSES && rateOf(quiet) <= rateOf(period) / 4;
}

/** Returns whether the misses are the effect of the fault's end, as when a paused node releases the requests that it held. */
function isAftermath(period: Bins, { bins, until }: Phase): boolean {
  const first = period[0] as MissBin<unknown>;
  return first.settledAt > until && first.firstMissAt > ((bins[0]?.to ?? 0) + until) / 2;
}

/** Returns the period of each phase in which more than `rate` of the requests miss. Unfinished ones continue in the next. */
function periodsOf(phases: readonly Phase[], rate: number, end: Micros): readonly Period[] {
  const periods: Period[] = [];
  let open: Bins = [];
  let hasLasted = false;
  for (const phase of phases) {
    const own = densest(phase.bins, rate);
    const bins = [...open, ...own];
    const isOver = own.length === 0 ? !phase.hasFault && totalOf(phase.bins) > 0 : hasEnded(own, phase);
    const hasOutlasted = hasLasted && !phase.hasFault;
    if (bins.length > 0 && (isOver || phase.until >= end))
      periods.push({ bins, end: !isOver ? 'never' : hasOutlasted ? 'with the fault' : 'by itself' });
    hasLasted = !isOver && bins.length > 0 && !isAftermath(bins, phase);
    open = isOver ? [] : bins;
  }
  return periods;
}

/** Returns the share of misses that the SLO judges, apart from these bins: in the worst window, or else in the whole run. */
function rateWithout(excused: ReadonlySet<MissBin<unknown>>, counts: Counts): number {
  const window = counts.worst?.(excused);
  return window ? window.bad / window.total : rateOf(counts.filled.filter((bin) => !excused.has(bin)));
}

function outageOf(counts: Counts, share: number, view: RunView): Outage | undefined {
  const bins = counts.filled;
  const overall = rateOf(bins);
  if (view.faults.length === 0 || overall === 0) return undefined;
  const { before, phases } = phasesOf(bins, view);
  const explains = (periods: readonly Period[]): boolean =>
    periods.length > 0 && rateWithout(new Set(periods.flatMap((one) => one.bins)), counts) <= share;
  // The logarithmic mean of two rates separates them best, so stray misses within the budget do not lengthen the outage.
  const rates = overall > share && share > 0 ? [(overall - share) / ln(overall / share), share] : [share];
  const periods = rates.map((rate) => periodsOf(phases, rate, view.end)).find(explains);
  const missed = periods?.flatMap((one) => one.bins) ?? [];
  // The SLO is missed without the faults too.
  if (periods === undefined || (rateOf(before) > share && rateOf(before) > rateOf(missed) / 2)) return undefined;
  const perItem = ((bins.at(-1)?.to ?? 0) - (bins[0]?.to ?? 0)) / totalOf(bins);
  const lengthOf = (period: Bins): Micros => {
    const span = Math.max(...period.map((bin) => bin.lastMissAt)) - Math.min(...period.map((bin) => bin.firstMissAt));
    return Math.ceil(Math.max(span, 1) / RESOLUTION) * RESOLUTION;
  };
  const lost = sum(periods.map((one) => missesOf(one.bins))) * perItem;
  const ends = periods.map((one) => one.end);
  return {
    lengthUs: Math.max(...periods.map((one) => lengthOf(one.bins))),
    end: (['never', 'with the fault'] as const).find((one) => ends.includes(one)) ?? 'by itself',
    share: rateOf(missed),
    perMonth: Math.floor((share * MONTH) / Math.max(lost, 1)),
  };
}

/** Adds the outage to the verdict of a missed SLO, whose budget is `share`. The SLO holds if the scenario accepts that outage. */
export function withOutage(missed: Verdict, counts: Counts, share: number, view: RunView): Verdict {
  const found = outageOf(counts, share, view);
  const limit = view.steadyState?.maxOutage;
  if (found === undefined || limit === undefined) return { ...missed, ...(found && { outage: found }) };
  const outage = { ...found, limitUs: limit };
  if (outage.lengthUs > limit) return { ...missed, outage };
  const { witness: _witness, measured: _measured, ...rest } = missed;
  const length = durationText(outage.lengthUs);
  if (outage.end !== 'never')
    return { ...rest, outage, status: 'held', message: `met apart from an accepted outage of ${length}` };
  const message = `an outage has lasted ${length} when the run ends, and up to ${durationText(limit)} is accepted; lengthen the run`;
  return { ...rest, outage, ...undecided('run-too-short', message) };
}
