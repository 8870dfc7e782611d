/** Service level objectives (SLOs), such as `latency.p99 <= 50ms` and `ok >= 0.999`. */
import { ConfigError } from '../base/errors.ts';
import { durationText, parseDuration } from '../base/time.ts';
import type { RunResult } from '../run/result.ts';
import type { Estimate } from './estimate.ts';
import { isDuration } from './run-metrics.ts';

/** A service level objective (SLO): a limit on one metric. */
export interface Objective {
  readonly figure: string;
  readonly relation: '<=' | '>=';
  /** The limit, in the metric's unit. Durations are in µs. */
  readonly limit: number;
}

/** The prefix of a metric that is 1 in a run in which a check held, and otherwise 0: `checks.recovery`. */
export const CHECK_METRIC = 'checks.';

/** Returns those of the metrics `names` that refer to a check of the run. One covers all its scopes, such as `latency (api)`. */
export const checkMetrics = (
  { verdicts }: RunResult,
  names: readonly string[],
): readonly (readonly [string, number])[] =>
  names.flatMap((name) => {
    const own = verdicts.filter(({ check }) => `${CHECK_METRIC}${check} (`.startsWith(`${name} (`));
    return own.length === 0 ? [] : [[name, Number(own.every(({ status }) => status === 'held'))] as const];
  });

/**
 * Parses an objective of the form `metric <= limit` or `metric >= limit`. The limit of a latency is a duration such as
 * `50ms`.
 * @throws ConfigError if the string is malformed.
 */
export function parseObjective(text: string, field = 'slo'): Objective {
  const expected = 'a metric, <= or >=, and a limit: "latency.p99 <= 50ms", "ok >= 0.999"';
  const [, figure, relation, limit] = /^\s*(\S+?)\s*(<=|>=)\s*(\S+)\s*$/.exec(text) ?? [];
  if (figure === undefined || limit === undefined) throw new ConfigError(field, text, expected);
  const value = isDuration(figure) ? parseDuration(limit, field) : Number(limit);
  if (!Number.isFinite(value)) throw new ConfigError(field, text, `${expected}; the limit is not a number`);
  return { figure, relation: relation as Objective['relation'], limit: value };
}

/** Formats an objective in the form that `parseObjective` reads. */
export const objectiveText = ({ figure, relation, limit }: Objective): string =>
  `${figure} ${relation} ${isDuration(figure) ? durationText(limit) : limit}`;

/**
 * Returns true if the whole confidence interval satisfies the objective. With one replication, the value itself must.
 * Without data, it is not met.
 */
export function isMet({ relation, limit }: Objective, { n, mean, halfWidth }: Estimate): boolean {
  const slack = n === 1 ? 0 : halfWidth;
  return n > 0 && (relation === '<=' ? mean + slack <= limit : mean - slack >= limit);
}
