/**
 * Requests are answered in time: a service level objective, "99 % within 100 ms", over the whole run. A request that fails, or is
 * never answered, is one that was not answered in time: otherwise refusing everything would be the quickest service. So is one that was due and never begun,
 * because its client still waited: otherwise a dead service would be asked little, and look well.
 */
import { numberWithin } from '../base/numbers.ts';
import { oneOf } from '../base/one-of.ts';
import { checkOptions, type OptionFields } from '../base/options.ts';
import { durationText, parseDuration, type Duration, type Micros } from '../base/time.ts';
import { userRequests } from '../history/client-groups.ts';
import { awaitedFrom } from '../metrics/latency-start.ts';
import type { Check, RunView } from './core/check.ts';
import { nothingJudged } from './core/not-evaluated.ts';
import type { Verdict } from './core/verdict.ts';

/** The check's name, by which a scenario can expect it to be violated. */
export const ANSWERED_IN_TIME = 'requests are answered in time';

export interface AnsweredInTimeOptions {
  /** Longest time from when the client meant to ask to the answer. */
  readonly within: Duration;
  /** Share of the requests that must have been answered by then, above 0 and at most 1. Default 0.99. */
  readonly share?: number;
  /** `faults`: requests that were to be answered while a fault was in force are left out. Default: none is. */
  readonly excuse?: 'faults';
  /** Default `requests are answered in time`. */
  readonly name?: string;
}

const ANSWERED_IN_TIME_OPTIONS: OptionFields<AnsweredInTimeOptions> = {
  within: 'a duration such as "250ms"',
  share: true,
  excuse: true,
  name: true,
};

/** Undecided when no request was due before the end of the run. Throws ConfigError. */
export function latencySlo(options: AnsweredInTimeOptions): Check {
  checkOptions(options, ANSWERED_IN_TIME_OPTIONS, 'latencySlo');
  const { share = 0.99, name = ANSWERED_IN_TIME, excuse } = options;
  if (excuse !== undefined) oneOf(excuse, ['faults'], 'latencySlo.excuse');
  const within = parseDuration(options.within, 'latencySlo.within');
  numberWithin(share, 'latencySlo.share', { above: 0, most: 1 }, 'a share');
  const percent = (x: number): string => `${Number((100 * x).toFixed(3))} %`;
  const verdict = (view: RunView): Verdict => {
    const { end, faults } = view;
    const operations = userRequests(view.operations);
    const base = { check: name, kind: 'slo' } as const;
    const isDue = (from: Micros): boolean =>
      from + within <= end &&
      (excuse === undefined || !faults.some(({ at, until }) => from <= until && at <= from + within));
    const due = operations.filter((one) => isDue(awaitedFrom(one)));
    let missing = 0;
    for (const { first, every, count } of view.neverBegun(within, operations))
      for (let i = 0; i < count; i++) if (isDue(first + i * every)) missing++;
    const requests = due.length + missing;
    if (requests === 0)
      return { ...nothingJudged({ name, kind: 'slo' }, 'no request was due before the end'), irrelevant: true };
    const late = due.filter((one) => one.outcome !== 'ok' || one.completedAt - awaitedFrom(one) > within);
    const reached = (requests - late.length - missing) / requests;
    const unbegun = missing === 0 ? '' : ` (${missing} of them were due and never begun)`;
    const sentence = `${percent(reached)} of ${requests} requests were answered within ${durationText(within)}${unbegun}`;
    const metric = `requests within ${durationText(within)}`;
    const measured = { metric, value: reached, comparison: '>=', threshold: share, unit: 'ratio' } as const;
    if (reached >= share) return { ...base, status: 'held', message: sentence, measured };
    const [first] = late;
    return {
      ...base,
      status: 'violated',
      message: `${sentence}, ${percent(share)} were promised`,
      measured,
      witness: {
        sentence: `${sentence}, ${percent(share)} were promised`,
        at: first?.invokedAt ?? end,
        operations: late.slice(0, 20).map(({ id }) => id),
        facts: { late: late.length + missing, requests, share: reached },
      },
    };
  };
  return {
    name,
    kind: 'slo',
    promise: `${percent(share)} of the requests are answered within ${durationText(within)}`,
    begin: (view) => ({ finish: () => verdict(view) }),
  };
}
