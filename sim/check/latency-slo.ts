/**
 * Checks a latency service level objective (SLO), such as "99 % within 100 ms", over the whole run.
 *
 * A request that fails or gets no response counts as late. Otherwise rejecting everything would meet the objective. So
 * does a request that was due but never sent because its client was still waiting (coordinated omission). Otherwise a
 * dead service would receive few requests and look healthy.
 */
import { numberWithin } from '../base/numbers.ts';
import { oneOf } from '../base/one-of.ts';
import { checkOptions, type OptionFields } from '../base/options.ts';
import { durationText, parseDuration, type Duration, type Micros } from '../base/time.ts';
import { userRequests } from '../history/client-groups.ts';
import { latencyStart } from '../metrics/latency-start.ts';
import { titleAndId } from './core/built-in-ids.ts';
import type { Check, RunView } from './core/check.ts';
import { notEvaluated } from './core/not-evaluated.ts';
import type { Verdict } from './core/verdict.ts';

/** The default title of the latency check. Pass it to `violates` to expect a violation. */
export const LATENCY_SLO = 'latency SLO';

export interface LatencySloOptions {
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
  const percent = (x: number): string => `${Number((100 * x).toFixed(3))} %`;
  const verdict = (view: RunView): Verdict => {
    const { end, faults } = view;
    const operations = userRequests(view.operations);
    const base = { check: name, kind: 'slo' } as const;
    const isDue = (from: Micros): boolean =>
      from + within <= end &&
      (excuse === undefined || !faults.some(({ at, until }) => from <= until && at <= from + within));
    const due = operations.filter((one) => isDue(latencyStart(one)));
    let missing = 0;
    for (const { first, every, count } of view.neverBegun(within, operations))
      for (let i = 0; i < count; i++) if (isDue(first + i * every)) missing++;
    const requests = due.length + missing;
    if (requests === 0)
      return { ...notEvaluated({ name, kind: 'slo' }, 'no request was due before the end'), irrelevant: true };
    const late = due.filter((one) => one.outcome !== 'ok' || one.completedAt - latencyStart(one) > within);
    const reached = (requests - late.length - missing) / requests;
    const unbegun = missing === 0 ? '' : ` (${missing} of them were due but never sent)`;
    const sentence = `${percent(reached)} of ${requests} requests succeeded within ${durationText(within)}${unbegun}`;
    const metric = `requests within ${durationText(within)}`;
    const measured = { metric, value: reached, comparison: '>=', threshold: share, unit: 'ratio' } as const;
    if (reached >= share) return { ...base, status: 'held', message: sentence, measured };
    const [first] = late;
    return {
      ...base,
      status: 'violated',
      message: `${sentence}; the SLO is ${percent(share)}`,
      measured,
      witness: {
        sentence: `${sentence}; the SLO is ${percent(share)}`,
        at: first?.invokedAt ?? end,
        operations: late.slice(0, 20).map(({ id }) => id),
        facts: { late: late.length + missing, requests, share: reached },
      },
    };
  };
  return {
    ...titleAndId(name),
    kind: 'slo',
    promise: `${percent(share)} of requests succeed within ${durationText(within)}`,
    begin: (view) => ({ finish: () => verdict(view) }),
  };
}
