/**
 * Checks a latency service level objective (SLO), such as "99 % within 100 ms", over the whole run or in every window.
 *
 * A request that fails or gets no response counts as late. Otherwise rejecting everything would meet the objective. So
 * does a request that was due but never sent because its client was still waiting (coordinated omission). Otherwise a
 * dead service would receive few requests and look healthy.
 */
import { numberWithin } from '../base/numbers.ts';
import { oneOf } from '../base/one-of.ts';
import { checkOptions, type OptionFields } from '../base/options.ts';
import { durationText, parseDuration, type Duration, type Micros } from '../base/time.ts';
import type { Operation } from '../history/operation.ts';
import { latencyStart } from '../metrics/latency-start.ts';
import { titleAndId } from './core/built-in-ids.ts';
import type { Check, RunView } from './core/check.ts';
import { notEvaluated } from './core/not-evaluated.ts';
import { firstErrorOf, percentText, reaches } from './core/ratio.ts';
import { foldRequests, type Folded } from './core/request-fold.ts';
import {
  citeOnset,
  SloWindows,
  windowOf,
  windowProblem,
  windowText,
  type SloCounts,
  type WindowOption,
} from './core/slo-windows.ts';
import type { Verdict } from './core/verdict.ts';
import { inSteadyState } from './steady-state/in-steady-state.ts';
import { SloBreach } from './core/slo-breach.ts';
import { withOutage } from './core/slo-outage.ts';
import { SloCourse } from './core/slo-course.ts';

/** The default title of the latency check. Pass it to `violates` to expect a violation. */
export const LATENCY_SLO = 'latency SLO';

export interface LatencySloOptions extends WindowOption {
  /** The latency threshold, measured from the time at which the client intended to send the request. */
  readonly within: Duration;
  /**
   * The fraction of requests that must succeed within the threshold, above 0 and at most 1. For example, 0.99 bounds
   * the p99 latency.
   * @defaultValue `0.99`
   */
  readonly share?: number;
  /**
   * Set it to `'faults'` to ignore requests whose latency budget overlaps an active fault.
   * @defaultValue All requests count.
   */
  readonly excuse?: 'faults';
  /**
   * The title of the check.
   * @defaultValue `'latency SLO'`
   */
  readonly name?: string;
}

const LATENCY_SLO_OPTIONS: OptionFields<LatencySloOptions> = {
  within: 'a duration such as "250ms"',
  share: true,
  excuse: true,
  window: true,
  name: true,
};

/**
 * Checks a latency SLO: a given fraction of requests succeed within a time limit. Failed and unsent requests count as
 * late. It is undecided if no request was due before the end of the run.
 * @throws ConfigError if an option is invalid.
 */
export function latencySlo(options: LatencySloOptions): Check {
  checkOptions(options, LATENCY_SLO_OPTIONS, 'latencySlo');
  const { share = 0.99, name = LATENCY_SLO, excuse } = options;
  if (excuse !== undefined) oneOf(excuse, ['faults'], 'latencySlo.excuse');
  const within = parseDuration(options.within, 'latencySlo.within');
  numberWithin(share, 'latencySlo.share', { above: 0, max: 1 }, 'a share');
  const window = windowOf(options, 'latencySlo');
  const target = { name, within, share, window };
  return {
    ...titleAndId(name),
    kind: 'slo',
    needsHistory: false,
    promise: `${percentText(share)} of requests succeed within ${durationText(within)}${windowText(window)}`,
    begin(view) {
      // A pilot run knows its faults late, so they are read only if they matter.
      const isExcused = (from: Micros): boolean =>
        excuse !== undefined && view.faults.some(({ at, until }) => from <= until && at <= from + within);
      const fold = foldRequests(view, () => new LateRequests(target, isExcused, view));
      return { finish: () => evaluate(target, fold(), view) };
    },
  };
}

interface Target {
  readonly name: string;
  readonly within: Micros;
  readonly share: number;
  readonly window: Micros | undefined;
}

class LateRequests {
  readonly windows: SloWindows | undefined;
  readonly course: SloCourse | undefined;
  due = 0;
  late = 0;
  /** The late requests that ended with an error. */
  failed = 0;
  readonly breach: SloBreach<Operation>;
  /** Returns whether a request that starts at this time counts. */
  readonly isDue: (from: Micros) => boolean;
  private readonly isExcused: (from: Micros) => boolean;
  private readonly within: Micros;

  constructor({ within, window }: Target, isExcused: (from: Micros) => boolean, { end, steadyState }: RunView) {
    this.course = steadyState && new SloCourse(end);
    this.windows = window === undefined ? undefined : new SloWindows(window);
    this.breach = new SloBreach(end);
    this.within = within;
    this.isExcused = isExcused;
    this.isDue = (from) => from + within <= end && !isExcused(from);
  }

  add(request: Operation): void {
    const from = latencyStart(request);
    const isInTime = request.completedAt - from <= this.within;
    const isMissed =
      request.outcome === 'pending' ? !isInTime && this.isDue(from) : !isInTime || request.outcome !== 'ok';
    this.course?.addRequest(request, from, isMissed && !this.isExcused(from));
    // A call that its caller cancelled early, such as the loser of a hedge, might still have been in time.
    if (!this.isDue(from) || (isInTime && request.outcome === 'pending')) return;
    this.due++;
    const isLate = !isInTime || request.outcome !== 'ok';
    const hasFailed = request.outcome !== 'ok' && request.outcome !== 'pending';
    const missedAt = Math.max(request.invokedAt, Math.min(request.completedAt, from + this.within));
    (this.windows ?? this.breach).add(from, isLate ? request : undefined, missedAt, hasFailed);
    if (hasFailed) this.failed++;
    if (isLate) this.late++;
  }
}

/** Counts the requests that were late or never sent: in the worst window, or else in the whole run. */
function countLate({ sink, requests: kept = [] }: Folded<LateRequests>, { within }: Target, view: RunView): SloCounts {
  let missing = 0;
  for (const { first, every, count } of view.neverBegun(within, kept))
    for (let i = 0; i < count; i++) {
      if (!sink.isDue(first + i * every)) continue;
      missing++;
      (sink.windows ?? sink.breach).addUnanswered(first + i * every);
    }
  const text = missing === 0 ? '' : ` (${missing} of them were due but never sent)`;
  const { due, late, failed } = sink;
  return sink.windows?.worst() ?? { total: due + missing, bad: late + missing, failed, text };
}

function evaluate(target: Target, folded: Folded<LateRequests>, view: RunView): Verdict {
  const { name, within, share, window } = target;
  const base = { check: name, kind: 'slo' } as const;
  const problem = windowProblem(window, view.end);
  if (problem !== undefined) return notEvaluated({ name, kind: 'slo' }, problem);
  const { total: requests, bad: late, failed, text } = countLate(folded, target, view);
  if (requests === 0)
    return { ...notEvaluated({ name, kind: 'slo' }, 'no request was due before the end'), irrelevant: true };
  const reached = (requests - late) / requests;
  const message = `${percentText(reached)} of ${requests} ${view.measures ?? 'requests'} succeeded within ${durationText(within)}${text}`;
  const metric = `requests within ${durationText(within)}`;
  const measured = {
    metric,
    within,
    value: reached,
    comparison: '>=',
    threshold: share,
    unit: 'ratio',
    ...(window === undefined ? {} : { window }),
  } as const;
  if (reaches(reached, share))
    return inSteadyState(view, { ...base, status: 'held', message, measured }, folded.sink.course, {
      budget: 1 - share,
      within,
    });
  // The percentiles of a summary leave out failed requests, so they can all be below the limit.
  const causes = failed === 0 && view.measures === undefined ? '' : ` (${failed} failed, ${late - failed} too slow)`;
  const sentence = `${message}${causes}; the SLO is ${percentText(share)}${windowText(window)}`;
  const counted = folded.sink.windows ?? folded.sink.breach;
  const { at, examples } = citeOnset(counted, 1 - share, view);
  const witness = {
    sentence,
    at,
    operations: examples.map(({ id }) => id),
    facts: { late, requests, share: reached, ...firstErrorOf(examples) },
  };
  return withOutage({ ...base, status: 'violated', message: sentence, measured, witness }, counted, 1 - share, view);
}
