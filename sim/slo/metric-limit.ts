/** Limits on the metrics of a run, such as `goodput >= 100/s` and `latency.mean < 50ms`. */
import { hint } from '../base/nearest.ts';
import { durationText } from '../base/time.ts';
import { DEFAULT_SCOPE } from './scoped-target.ts';
import { ABOVE, AT_LEAST, AT_MOST, BELOW, type Combinable } from './slo-targets.ts';
import { normalise, span } from './syntax.ts';

/** A service level objective (SLO): a limit on one metric. */
export interface Objective {
  readonly figure: string;
  readonly relation: '<=' | '>=';
  /** The limit, in the metric's unit. Durations are in µs. */
  readonly limit: number;
  /** Set if a value equal to the limit misses the objective, as with `<` and `>`. */
  readonly exclusive?: true;
}

/** Returns true if the metric is a duration in µs. */
export const isDuration = (name: string): boolean => /(^|\/)(latency|completion\.time)\./.test(name);

export const isRatio = (name: string): boolean => /^(?:ok|fail|info)$|\/availability$/.test(name);

export const STATISTICS = ['mean', 'p50', 'p90', 'p95', 'p99', 'max'] as const;
const REQUEST_METRICS = ['goodput', 'throughput', 'ok', 'fail', 'info', ...STATISTICS.map((one) => `latency.${one}`)];

/** The metrics of nodes, `<scope>/<name>`, are known only after a run. */
export const isMetricName = (name: string): boolean => REQUEST_METRICS.includes(name) || name.includes('/');

const LIMIT = new RegExp(
  String.raw`^([^\s<>]+?|[^<>/]+/[^<>]+?):? ?(?!(?<=\S)[a-z])(?:(${AT_MOST})|(${BELOW})|${AT_LEAST}|(${ABOVE})) ?([-+.\d].*)$`,
);

function amountOf(figure: string, text: string): number | undefined {
  if (isDuration(figure)) return span(text);
  if (isRatio(figure)) return Number(text.replace(/ ?%$/, 'e-2'));
  return Number(/(?:good|through)put$/.test(figure) ? text.replace(/ ?(?:\/ ?s|per second|[rq]ps)$/, '') : text);
}

/** Accepts any name as the metric. */
export function parseMetricLimit(text: string): Objective | undefined {
  const [, figure, atMost, below, above, amount] = LIMIT.exec(text.trim().replaceAll(/\s+/g, ' ')) ?? [];
  if (figure === undefined) return undefined;
  const limit = amountOf(figure, normalise(amount)) ?? NaN;
  if (!Number.isFinite(limit)) return undefined;
  const relation = (atMost ?? below) === undefined ? '>=' : '<=';
  return { figure, relation, limit, ...((below ?? above) !== undefined && { exclusive: true }) };
}

const EXPECTED = 'a metric, a comparison and a limit, such as `goodput >= 100/s` or `latency.mean < 50ms`';

export const metricLimits: Combinable<readonly Objective[]> = {
  expected: EXPECTED,
  schema: { type: 'string' },
  expectedFor(text) {
    const { figure = 'ok' } = parseMetricLimit(text) ?? {};
    return isMetricName(figure) ? undefined : `${EXPECTED}${hint(figure, REQUEST_METRICS)}`;
  },
  combine: (a, b) => [...a, ...b],
  parse(given) {
    const limit = typeof given === 'string' ? parseMetricLimit(given) : undefined;
    return limit !== undefined && isMetricName(limit.figure) ? [limit] : undefined;
  },
};

/** Applies a limit to one client group. `users/ok` is a counter, so that fraction has another name. */
export const limitFor = (scope: string, limit: Objective): Objective =>
  scope === DEFAULT_SCOPE
    ? limit
    : { ...limit, figure: `${scope}/${limit.figure === 'ok' ? 'availability' : limit.figure}` };

/** Formats an objective in the form that `parseObjective` reads. */
export const objectiveText = ({ figure, relation, limit, exclusive }: Objective): string =>
  `${figure} ${exclusive ? relation[0] : relation} ${isDuration(figure) ? durationText(limit) : limit}`;
