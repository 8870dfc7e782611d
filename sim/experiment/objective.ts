/** Service level objectives (SLOs), such as `latency.p99 <= 50ms` and `ok >= 0.999`. */
import { CHECK_METRIC } from '../metrics/check-metric.ts';
import { ConfigError } from '../base/errors.ts';
import type { RunResult } from '../run/result.ts';
import { isWithin } from '../metrics/within-limit.ts';
import { limitFor, parseMetricLimit, STATISTICS, type Objective } from '../slo/metric-limit.ts';
import { eachTarget, scoped } from '../slo/scoped-target.ts';
import { SLOS, splitSentence } from '../slo/sentence.ts';
import { percentileName, type LatencyTarget, type RatioTarget } from '../slo/slo-targets.ts';
import type { Estimate } from './estimate.ts';

export { objectiveText, type Objective } from '../slo/metric-limit.ts';

/** Returns those of the metrics `names` that refer to a check of the run. One covers all its scopes, such as `latency (api)`. */
export const checkMetrics = (
  { verdicts, operations }: RunResult,
  names: readonly string[],
): readonly (readonly [string, number])[] =>
  names.flatMap((name) => {
    const own = verdicts.filter(({ check }) => `${CHECK_METRIC}${check} (`.startsWith(`${name} (`));
    // A run at a low rate can have no request at all.
    const isEmpty = own.length > 0 && operations.length === 0;
    return own.length === 0
      ? []
      : isEmpty
        ? [[name, NaN] as const]
        : [[name, Number(own.every(({ status }) => status === 'held'))] as const];
  });

/** Returns the limit on a metric that equals one target of a check, if there is one. */
export function objectiveOf(check: string, scope: string, target: unknown): Objective | undefined {
  if (!Object.hasOwn(SLOS, check)) return undefined;
  if (check === 'metrics') return limitFor(scope, target as Objective);
  const { share, within, window, exclusive } = target as RatioTarget & Partial<LatencyTarget>;
  if (window !== undefined) return undefined;
  if (within === undefined) {
    const limit = Number((check === 'availability' ? share : 1 - share).toFixed(12));
    return limitFor(scope, { figure: 'ok', relation: '>=', limit, ...(exclusive && { exclusive }) });
  }
  // The metric `latency.max` ignores failed requests, which an SLO counts as late.
  const statistic = STATISTICS.find((one) => share < 1 && one === percentileName({ share, within }));
  return statistic && limitFor(scope, { figure: `latency.${statistic}`, relation: '<=', limit: within });
}

/**
 * Parses an SLO as `--slo` and the `checks` of a YAML design do: `p99 <= 50ms`, `error rate < 1% for users` or `goodput >= 100/s`.
 * @throws ConfigError if the string is malformed, or is not one limit on one metric, such as an SLO with a window.
 */
export function parseObjective(text: string, field = 'slo'): Objective {
  const spellings = Object.entries(SLOS).map(([name, { synonyms }]) => [name, ...synonyms]);
  const { name = 'metrics', targets: [target] = [] } = splitSentence([text], spellings) ?? {};
  const value = scoped<unknown>(SLOS[name as keyof typeof SLOS].target).parse(target);
  // An experiment reports an unknown metric, with the names that its runs produce.
  const [objective, ...others] =
    value === undefined
      ? [name === 'metrics' || text.startsWith(CHECK_METRIC) ? parseMetricLimit(text) : undefined]
      : eachTarget(value).map(([scope, one]) => objectiveOf(name, scope, one));
  if (objective !== undefined && others.length === 0) return objective;
  const expected =
    'one limit on one metric of the whole run, such as "p99 <= 50ms", "availability >= 99.9%" or "goodput >= 100/s"';
  throw new ConfigError(field, text, value === undefined ? expected : `${expected}; use a check for this SLO`);
}

/**
 * Returns true if the whole confidence interval satisfies the objective. With one replication, the value itself must.
 * Without data, it is not met.
 */
export function isMet(objective: Objective, { n, mean, halfWidth }: Estimate): boolean {
  const slack = n === 1 ? 0 : halfWidth;
  return n > 0 && isWithin(objective, objective.relation === '<=' ? mean + slack : mean - slack);
}
