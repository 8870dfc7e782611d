/**
 * A black-box check that a rate limiter never admits more than its bound in any time interval.
 *
 * The history shows only that a request was admitted at some time between its invocation and its completion. An
 * interval therefore counts only the successful requests that lie *entirely* within it. This gives no false positives,
 * however late the responses arrive.
 *
 * Intervals are measured in true time, so the check catches a limiter whose fast clock shortens its windows.
 */
import { unevaluated } from '../../sim/base/diagnostics/undecided.ts';
import { NEVER, checkOptions, durationText, instantText, parsePeriod, type OptionFields } from '../../sim/index.ts';
import type { Check, Duration, Micros, Operation, RunView } from '../../sim/index.ts';
import { endCheck, held, violated, type CheckOutcome } from '../base/end-check.ts';

/** An upper bound on the requests in any time interval. */
export interface RequestBound {
  /** A description for the check's output, such as `at most 100 in any 1s`. */
  readonly text: string;
  /**
   * Returns the maximum number of requests per key in a closed interval of `length` µs. It must not decrease with the
   * length.
   */
  readonly most: (length: Micros) => number;
  /** The length of the longest interval to check. */
  readonly longest: Micros;
}

/** Returns the bound "at most `limit` in any window", which a sliding window log guarantees. */
export function inAnyWindow(limit: number, window: Duration): RequestBound {
  const length = parsePeriod(window, 'inAnyWindow.window');
  return { text: `at most ${limit} in any ${durationText(length)}`, most: () => limit, longest: length - 1 };
}

/**
 * Returns the bound "at most burst + rate · t / per in any time t", which a token bucket guarantees. A sliding window
 * counter guarantees it with burst = rate = limit.
 */
export function burstAndRate(burst: number, rate: number, per: Duration): RequestBound {
  const length = parsePeriod(per, 'burstAndRate.per');
  return {
    text: `at most ${burst} + ${rate} · t/${durationText(length)} in any time t`,
    most: (t) => burst + Math.floor((rate * t) / length),
    longest: NEVER,
  };
}

export interface RequestBoundOptions {
  /**
   * Selects the operations to count. Only successful ones are ever counted.
   * @defaultValue The requests of clients, without the jobs of workers.
   */
  readonly counts?: (op: Operation) => boolean;
  /**
   * The name of the check.
   * @defaultValue `'requests stay within the limit'`
   */
  readonly name?: string;
}

const REQUEST_BOUND_OPTIONS: OptionFields<RequestBoundOptions> = { counts: true, name: true };

interface Breach {
  readonly key: string;
  readonly from: Micros;
  readonly to: Micros;
  readonly tooMany: number;
  readonly operations: readonly Operation[];
}

/** Formats a measured time with three significant digits. */
function spanText(t: number): string {
  if (t < 1_000) return durationText(t);
  return t < 1_000_000 ? `${Number((t / 1_000).toPrecision(3))} ms` : `${Number((t / 1_000_000).toPrecision(3))} s`;
}

/** Creates a check that a rate limiter admits no more requests per key than a bound allows, in any time interval. */
export function requestsWithin(bound: RequestBound, options: RequestBoundOptions = {}): Check {
  checkOptions(options, REQUEST_BOUND_OPTIONS, 'requestsWithin');
  const { name = 'requests stay within the limit', counts = ({ background }) => background !== true } = options;
  const evaluate = (view: RunView): CheckOutcome => {
    const passed = view.operations.filter((op) => op.outcome === 'ok' && counts(op));
    if (passed.length === 0 && options.counts !== undefined)
      return unevaluated('`counts` selects no successful operation');
    const breach = worstBreach(passed, bound);
    if (breach === undefined) return held(`${passed.length} admitted, ${bound.text}`);
    const { key, from, to, operations } = breach;
    const sentence =
      `${operations.length} requests${key === '' ? '' : ` for ${key}`} were admitted${byNodes(operations)} between ${instantText(from)} and ` +
      `${instantText(to)}; ${bound.most(to - from)} are allowed in ${spanText(to - from)} (${bound.text})`;
    const ids = operations.map(({ id }) => id).toSorted((a, b) => a - b);
    const facts = { key, from, to, letThrough: ids.length, allowed: bound.most(to - from) };
    return violated(sentence, { at: to, since: from, operations: ids, mandatory: ids, facts });
  };
  return endCheck({
    name,
    kind: 'history',
    promise: `requests admitted per key: ${bound.text}`,
    evaluate,
  });
}

/** Says how many requests each node admitted, if there are several. */
function byNodes(operations: readonly Operation[]): string {
  const groups = [...Map.groupBy(operations, ({ node }) => node)];
  if (groups.length < 2 || groups.length > MAX_NODES) return '';
  return ` (${groups.map(([node, { length }]) => `${length} by ${node}`).join(', ')})`;
}

const MAX_NODES = 4;

/** Returns the violation with the largest excess, or the earliest of equal ones. */
function worstBreach(operations: readonly Operation[], bound: RequestBound): Breach | undefined {
  const byKey = Map.groupBy(
    operations.toSorted((a, b) => a.completed - b.completed),
    (op) => op.key,
  );
  let worst: Breach | undefined;
  for (const [key, list] of byKey) worst = worse(breachOf(key, list, bound), worst);
  return worst;
}

const worse = (a: Breach | undefined, b: Breach | undefined): Breach | undefined => {
  if (a === undefined || b === undefined) return a ?? b;
  return a.tooMany > b.tooMany || (a.tooMany === b.tooMany && a.to < b.to) ? a : b;
};

/**
 * Finds the worst violation for one key. `list` is sorted by completion. The fullest interval always runs from an
 * invocation to a completion.
 */
function breachOf(key: string, list: readonly Operation[], { most, longest }: RequestBound): Breach | undefined {
  // The completed operations, sorted by invocation. Those entirely within an interval that ends now form a suffix of
  // this list.
  const begun: Operation[] = [];
  let worst: Breach | undefined;
  for (const op of list) {
    let place = begun.length;
    while (place > 0 && (begun[place - 1] as Operation).invokedAt > op.invokedAt) place--;
    begun.splice(place, 0, op);
    const to = op.completedAt;
    for (let i = begun.length - 1; i >= 0; i--) {
      const from = (begun[i] as Operation).invokedAt;
      if (to - from > longest) break;
      const tooMany = begun.length - i - most(to - from);
      if (tooMany > (worst?.tooMany ?? 0)) worst = { key, from, to, tooMany, operations: begun.slice(i) };
    }
  }
  return worst;
}
