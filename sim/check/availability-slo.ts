/**
 * Checks request-based availability and its complement, the error rate, over the whole run or in every window (Beyer et al.,
 * Site Reliability Engineering, chapter 3: successful requests divided by all requests).
 *
 * Rejections, timeouts and connection failures are errors. A request without an outcome is ignored, unless it has waited for longer than
 * one second and twice the slowest success: otherwise a service that hangs would be fully available. The requests that a blocked client
 * never sent are treated in the same way (coordinated omission).
 */
import { numberWithin } from '../base/numbers.ts';
import { checkOptions, type OptionFields } from '../base/options.ts';
import type { Micros } from '../base/time.ts';
import type { Operation } from '../history/operation.ts';
import { hangLimit, MIN_HANG } from '../metrics/hang-limit.ts';
import { latencyStart } from '../metrics/latency-start.ts';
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
import type { Measurement, Verdict } from './core/verdict.ts';
import { inSteadyState } from './steady-state/in-steady-state.ts';
import { SloBreach } from './core/slo-breach.ts';
import { withOutage } from './core/slo-outage.ts';
import { SloCourse } from './core/slo-course.ts';

/** The options of `availabilitySlo`. */
export interface AvailabilitySloOptions extends WindowOption {
  /** The fraction of requests that must succeed, above 0 and at most 1. */
  readonly atLeast: number;
  /**
   * Whether an availability of exactly `atLeast` is a violation.
   * @defaultValue `false`
   */
  readonly exclusive?: boolean;
  /**
   * The title of the check.
   * @defaultValue `'availability'`
   */
  readonly name?: string;
}

/** The options of `errorRateSlo`. */
export interface ErrorRateSloOptions extends WindowOption {
  /** The fraction of requests that may fail, at least 0 and below 1. */
  readonly atMost: number;
  /**
   * Whether an error rate of exactly `atMost` is a violation.
   * @defaultValue `false`
   */
  readonly exclusive?: boolean;
  /**
   * The title of the check.
   * @defaultValue `'error rate'`
   */
  readonly name?: string;
}

const AVAILABILITY_OPTIONS: OptionFields<AvailabilitySloOptions> = {
  atLeast: 'a fraction such as 0.999',
  window: true,
  exclusive: 'true or false',
  name: true,
};
const ERROR_RATE_OPTIONS: OptionFields<ErrorRateSloOptions> = {
  atMost: 'a fraction such as 0.01',
  window: true,
  exclusive: 'true or false',
  name: true,
};

/**
 * Checks that a fraction of the requests succeeds. It is undecided if no request had an outcome.
 * @example availabilitySlo({ atLeast: 0.999 })
 * @throws ConfigError if an option is invalid.
 */
export function availabilitySlo(options: AvailabilitySloOptions): Check {
  checkOptions(options, AVAILABILITY_OPTIONS, 'availabilitySlo');
  const { atLeast, exclusive = false, name = 'availability' } = options;
  numberWithin(
    atLeast,
    'availabilitySlo.atLeast',
    exclusive ? { above: 0, below: 1 } : { above: 0, max: 1 },
    'a share',
  );
  const goal = `${exclusive ? 'more than' : 'at least'} ${percentText(atLeast)}`;
  return outcomeCheck({
    name,
    metric: 'availability',
    comparison: '>=',
    threshold: atLeast,
    exclusive,
    goal,
    window: windowOf(options, 'availabilitySlo'),
  });
}

/**
 * Checks that at most a fraction of the requests fails. It is undecided if no request had an outcome.
 * @example errorRateSlo({ atMost: 0.01 })
 * @throws ConfigError if an option is invalid.
 */
export function errorRateSlo(options: ErrorRateSloOptions): Check {
  checkOptions(options, ERROR_RATE_OPTIONS, 'errorRateSlo');
  const { atMost, exclusive = false, name = 'error rate' } = options;
  numberWithin(atMost, 'errorRateSlo.atMost', exclusive ? { above: 0, below: 1 } : { min: 0, below: 1 }, 'a share');
  const goal = `${exclusive ? 'less than' : 'at most'} ${percentText(atMost)}`;
  return outcomeCheck({
    name,
    metric: 'error rate',
    comparison: '<=',
    threshold: atMost,
    exclusive,
    goal,
    window: windowOf(options, 'errorRateSlo'),
  });
}

interface Objective extends Pick<Measurement, 'metric' | 'comparison' | 'threshold'> {
  readonly name: string;
  readonly exclusive: boolean;
  /** The threshold in words. */
  readonly goal: string;
  readonly window: Micros | undefined;
}

const outcomeCheck = (objective: Objective): Check => ({
  name: objective.name,
  kind: 'slo',
  needsHistory: false,
  promise: `${objective.goal} of requests ${objective.comparison === '>=' ? 'succeed' : 'fail'}${windowText(objective.window)}`,
  begin(view) {
    const fold = foldRequests(view, () => new Outcomes(view, objective.window));
    return { finish: () => evaluate(objective, fold(), view) };
  },
});

class Outcomes {
  ok = 0;
  failed = 0;
  slowest: Micros = 0;
  readonly breach: SloBreach<Operation>;
  /** How long each request without an outcome has waited, if that exceeds `MIN_HANG`. */
  readonly waits: { readonly from: Micros; readonly waited: Micros }[] = [];
  readonly windows: SloWindows | undefined;
  readonly course: SloCourse | undefined;
  private readonly end: Micros;

  constructor({ end, steadyState }: RunView, window: Micros | undefined) {
    this.course = steadyState && new SloCourse(end);
    this.windows = window === undefined ? undefined : new SloWindows(window);
    this.breach = new SloBreach(end);
    this.end = end;
  }

  add(request: Operation): void {
    const from = latencyStart(request);
    const waited = Math.min(request.completedAt, this.end) - from;
    this.course?.addRequest(request, from, request.outcome === 'fail' || request.outcome === 'info');
    if (request.outcome !== 'pending') {
      const hasFailed = request.outcome !== 'ok';
      (this.windows ?? this.breach).add(from, hasFailed ? request : undefined, request.completedAt, hasFailed);
    }
    if (request.outcome === 'ok') {
      this.ok++;
      if (waited > this.slowest) this.slowest = waited;
    } else if (request.outcome !== 'pending') this.failed++;
    else if (waited > MIN_HANG) this.waits.push({ from, waited });
  }
}

/** Counts the requests that failed, hung or were never sent: in the worst window, or else in the whole run. */
function countErrors({ sink, requests = [] }: Folded<Outcomes>, view: RunView): SloCounts {
  const limit = hangLimit(sink.slowest);
  let unanswered = 0;
  const addWait = (from: Micros, waited: Micros): void => {
    if (waited <= limit) return;
    unanswered++;
    (sink.windows ?? sink.breach).addUnanswered(from);
  };
  for (const { from, waited } of sink.waits) addWait(from, waited);
  for (const { first, every, count, until } of view.neverBegun(limit, requests))
    for (let i = 0; i < count; i++) addWait(first + i * every, until - (first + i * every));
  const text = unanswered === 0 ? '' : ` (${unanswered} got no response or were never sent)`;
  const bad = sink.failed + unanswered;
  return sink.windows?.worst() ?? { total: sink.ok + bad, bad, failed: sink.failed, text };
}

function evaluate(objective: Objective, folded: Folded<Outcomes>, view: RunView): Verdict {
  const { name, metric, comparison, threshold, exclusive, goal, window } = objective;
  const problem = windowProblem(window, view.end);
  if (problem !== undefined) return notEvaluated({ name, kind: 'slo' }, problem);
  const isAvailability = comparison === '>=';
  const budget = isAvailability ? 1 - threshold : threshold;
  const { bad: errors, total, text } = countErrors(folded, view);
  if (total === 0) return { ...notEvaluated({ name, kind: 'slo' }, 'no request had an outcome'), irrelevant: true };
  const value = (isAvailability ? total - errors : errors) / total;
  const measured = {
    metric,
    value,
    comparison,
    ...(exclusive && { exclusive }),
    threshold,
    unit: 'ratio',
    ...(window === undefined ? {} : { window }),
  } as const;
  const message = `${percentText(value)} of ${total} ${view.measures ?? 'requests'} ${isAvailability ? 'succeeded' : 'failed'}${text}`;
  const base = { check: name, kind: 'slo', measured } as const;
  if (isAvailability ? reaches(value, threshold, exclusive) : reaches(threshold, value, exclusive))
    return inSteadyState(view, { ...base, status: 'held', message }, folded.sink.course, { budget });
  const sentence = `${message}; the SLO is ${goal}${windowText(window)}`;
  const requests = folded.sink.windows ?? folded.sink.breach;
  const { at, examples } = citeOnset(requests, budget, view);
  const witness = {
    sentence,
    at,
    operations: examples.map(({ id }) => id),
    facts: { errors, requests: total, ...firstErrorOf(examples) },
  };
  return withOutage({ ...base, status: 'violated', message: sentence, witness }, requests, budget, view);
}
