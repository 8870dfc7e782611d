/** Compares the clocks of callers and callees. A constant difference between two instances has no effect on the results. */
import type { Micros } from '../../sim/index.ts';
import type { Span } from '../base/span.ts';
import { countOf, quantilesOf, sumOf } from '../base/collections.ts';
import { durationOf, type Attempt, type Request } from './request.ts';

/** An attempt whose callee has a span, and the caller's span that it belongs to. */
export interface Hop {
  readonly from: Span;
  readonly attempt: Attempt;
}

const MILLISECOND = 1_000;

/** Logs and spreadsheets round times to one of these steps. */
const COARSE_STEPS = [60_000_000, 10_000_000, 1_000_000, 100_000, 10_000];
/** The calls of a request that is longer than this many steps are placed well enough. */
const BLURRED_STEPS = 20;

/** Returns the step above a millisecond to which many start times are rounded, or 1. Times without ties may be a timer's. */
export function roundingOf(spans: readonly { readonly start: Micros }[]): Micros {
  const isRounded = (step: Micros): boolean => {
    const starts = spans.filter(({ start }) => start % step === 0).map(({ start }) => start);
    const distinct = new Set(starts).size;
    return starts.length > 0.4 * spans.length && distinct > 2 && distinct < starts.length;
  };
  return COARSE_STEPS.find(isRounded) ?? 1;
}

/** OpenTelemetry for JavaScript records start times in milliseconds. */
export const resolutionOf = (spans: readonly Span[]): Micros =>
  countOf(spans, ({ start }) => start % MILLISECOND === 0) > spans.length / 10 ? MILLISECOND : 1;

/**
 * Rounded start times put the calls of a request on top of each other, or outside it. This moves them to the end of the
 * request: one after another if they fit, and otherwise side by side.
 */
export function placeRoundedCalls(requests: readonly Request[]): void {
  for (const own of Map.groupBy(requests, ({ service }) => service).values()) {
    const step = roundingOf(own);
    for (const request of step > 1 ? own : []) {
      const attempts = request.calls.flatMap((call) => (call.isAsync ? [] : call.attempts));
      const areSequential = sumOf(attempts, durationOf) <= durationOf(request);
      if (attempts.some(({ start }) => start % step !== 0) || durationOf(request) > BLURRED_STEPS * step) continue;
      let { end } = request;
      for (const attempt of attempts.toSorted((a, b) => a.start - b.start).reverse()) {
        const start = Math.max(request.start, end - durationOf(attempt));
        attempt.end = start + durationOf(attempt);
        attempt.start = start;
        if (areSequential) end = start;
      }
    }
  }
}

const byInstances = (hops: readonly Hop[]): Iterable<readonly Hop[]> =>
  Map.groupBy(hops, ({ from, attempt: { callee } }) =>
    [from.service, from.instance, callee.service, callee.instance, callee.role].join('\n'),
  ).values();

/** Sets the `delay` of each callee whose caller has a span. */
export function measureDelays(hops: readonly Hop[]): void {
  const transit = ({ attempt }: Hop): Micros => attempt.callee.start - attempt.start;
  for (const group of byInstances(hops.filter(({ attempt }) => attempt.hasSpan))) {
    const fastest = quantilesOf(group.map(transit))(0.1);
    for (const hop of group) hop.attempt.callee.delay = Math.max(0, transit(hop) - fastest);
  }
}

/** Sets the `gap` of each callee of a request, whose calls must be in order. A message can wait in its queue regardless. */
export function measureGaps({ start: begin, calls }: Request, resolution: Micros): void {
  let previous: Attempt | undefined;
  for (const { attempts } of calls) {
    for (const attempt of attempts) {
      const { start, hasSpan, callee } = attempt;
      const ended = previous !== undefined && previous.end <= start + resolution ? previous.end : undefined;
      const ready = ended ?? (hasSpan ? begin : undefined);
      if (ready !== undefined && callee.role !== 'consumer') callee.gap = start - ready;
      previous = attempt;
    }
  }
}

/**
 * Moves the attempts that have no span to the caller's clock, by the smallest shift that puts nearly all inside their
 * parents. If there is none, they only start after their parents, and those that end later count as asynchronous.
 */
export function correctSkew(hops: readonly Hop[]): void {
  const inferred = hops.filter(({ attempt }) => !attempt.hasSpan && attempt.callee.role === 'service');
  for (const group of byInstances(inferred)) {
    const least = quantilesOf(group.map(({ from, attempt }) => from.start - attempt.start))(0.95);
    const most = quantilesOf(group.map(({ from, attempt }) => from.end - attempt.end))(0.05);
    const fits = least <= most && group.some(({ from, attempt }) => durationOf(attempt) <= durationOf(from));
    const shift = Math.max(least, fits ? Math.min(0, most) : 0);
    for (const { attempt } of group) {
      attempt.start += shift;
      attempt.end += shift;
    }
  }
}
