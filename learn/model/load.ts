/** Learns the arrival rate over time, and chooses the length of a run. */
import type { Micros } from '../../sim/index.ts';
import { sumOf } from '../base/collections.ts';
import { durationOf, startOf, type Entry, type Recording } from '../traces/request.ts';
import type { Component } from './components.ts';

export interface RateStep {
  /** The time since the clients started. */
  readonly from: Micros;
  readonly perSecond: number;
}

export interface Load {
  /** The time for which the clients send requests. */
  readonly length: Micros;
  /** The time from the first to the last recorded request. */
  readonly recordedLength: Micros;
  /** The mean rate of all clients. */
  readonly perSecond: number;
  /** Returns the rates of some of the entries. */
  readonly ratesOf: (entries: readonly Entry[]) => readonly RateStep[];
  readonly notes: readonly string[];
}

const SECOND = 1_000_000;
const MIN_ENTRIES = 10;
const MIN_RATE = 0.01;
const MAX_RATE = 1_000_000;
/** A run has this many requests, which gives 100 above the p99, unless they would make too many calls. */
const RUN_REQUESTS = 10_000;
const RUN_CALLS = 100_000;
const HOUR = 3_600;
const LOW_OCCUPANCY = 0.05;
/** Steps are searched among this many equal parts of the recording, and each halving doubles their possible number. */
const BINS = 40;
const HALVINGS = 3;
const MIN_RATIO = 1.25;
/** The chi-squared statistic that a change of rate must exceed. */
const SIGNIFICANCE = 25;

/** Returns the bins at which the rate changes, by binary segmentation. */
function changesOf(counts: readonly number[], from: number, to: number, depth: number, minBins: number): number[] {
  const total = sumOf(counts.slice(from, to), (count) => count);
  let best = { score: SIGNIFICANCE, at: 0 };
  for (let at = from + minBins; depth > 0 && at <= to - minBins; at++) {
    const before = sumOf(counts.slice(from, at), (count) => count);
    const fraction = (at - from) / (to - from);
    const first = before / fraction;
    const second = (total - before) / (1 - fraction);
    const excess = before - total * fraction;
    const score = (excess * excess) / (total * fraction * (1 - fraction));
    if (score > best.score && Math.max(first, second) >= MIN_RATIO * Math.min(first, second)) best = { score, at };
  }
  if (best.at === 0) return [];
  const within = (start: number, end: number): number[] => changesOf(counts, start, end, depth - 1, minBins);
  return [...within(from, best.at), best.at, ...within(best.at, to)];
}

const arrivalOf = ({ request, call }: Entry): Micros => (call === undefined ? request.start : startOf(call));

/** Returns a rate at which requests rarely meet, for a recording that shows none. */
function lowRate(entries: readonly Entry[], components: readonly Component[]): number {
  const busy = components.map(({ operations }) => sumOf(operations, ({ requests }) => sumOf(requests, durationOf)));
  const rate = (LOW_OCCUPANCY * SECOND * entries.length) / Math.max(...busy);
  return Math.max(MIN_RATE / 10, Math.min(1, Number(rate.toPrecision(1))));
}

export function loadOf({ entries, traces }: Recording, components: readonly Component[]): Load {
  const calls = sumOf(components, ({ operations }) => sumOf(operations, ({ requests }) => requests.length));
  const callsPerRequest = calls / entries.length;
  // Idle workers poll their queue, which makes a long run slow.
  const maxSeconds = components.some(({ role }) => role === 'consumer') ? 2 * HOUR : 24 * HOUR;
  const starts = Float64Array.from(entries, arrivalOf).sort();
  const first = starts[0] ?? 0;
  const recordedLength = (starts.at(-1) ?? 0) - first;
  const weightOf = (some: readonly Entry[]): number => sumOf(some, ({ weight }) => weight);
  const total = weightOf(entries);
  const measured = (total * (1 - 1 / entries.length) * SECOND) / recordedLength;
  const isKnown = Math.min(traces, entries.length) >= MIN_ENTRIES && measured >= MIN_RATE && measured <= MAX_RATE;
  const perSecond = isKnown ? measured : lowRate(entries, components);
  const binOf = (start: Micros): number =>
    isKnown ? Math.min(BINS - 1, Math.floor((BINS * (start - first)) / recordedLength)) : 0;
  const counts = Array.from({ length: BINS }, () => 0);
  for (const start of starts) counts[binOf(start)] = (counts[binOf(start)] ?? 0) + 1;
  const minBins = Math.max(2, Math.ceil((BINS * SECOND) / recordedLength));
  const bounds = [0, ...(isKnown ? changesOf(counts, 0, BINS, HALVINGS, minBins) : []), BINS];
  const isSteady = bounds.length === 2;
  const wanted = Math.min(isKnown ? RUN_REQUESTS : RUN_REQUESTS / 10, RUN_CALLS / callsPerRequest) / perSecond;
  const seconds = isSteady ? Math.min(maxSeconds, wanted) : Math.min(recordedLength / SECOND, 3 * wanted);
  const length = Math.max(2, Math.ceil(Number(seconds.toPrecision(isSteady ? 2 : 6)))) * SECOND;
  const ratesOf = (some: readonly Entry[]): RateStep[] =>
    bounds.slice(1).map((to, i) => {
      const from = bounds[i] ?? 0;
      const within = some.filter((one) => binOf(arrivalOf(one)) >= from && binOf(arrivalOf(one)) < to);
      return { from: (length * from) / BINS, perSecond: (perSecond * weightOf(within) * BINS) / total / (to - from) };
    });
  const notes = [
    ...(isKnown ? [] : [`The recording does not show the request rate. ${perSecond}/s is assumed: set \`rate\`.`]),
    ...(isSteady || length >= recordedLength ? [] : ['The run goes through the recorded rates in a shorter time.']),
  ];
  return { length, recordedLength, perSecond, ratesOf, notes };
}
