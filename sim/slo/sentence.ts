/** The grammar of a check that is written as one sentence, such as `p99 <= 200ms for users`. */
import { isMetricName, metricLimits, parseMetricLimit } from './metric-limit.ts';
import { SCOPE_SEPARATOR } from './scoped-target.ts';
import { availabilityTarget, errorRateTarget, isPercentile, latencyTargets } from './slo-targets.ts';

/** The SLOs that any scenario can have. A YAML design adds the checks of its components. */
export const SLOS = {
  latency: { target: latencyTargets, synonyms: ['response time'] },
  availability: { target: availabilityTarget, synonyms: ['success rate'] },
  'error rate': { target: errorRateTarget, synonyms: ['errors', 'error ratio'] },
  metrics: { target: metricLimits, synonyms: [] },
} as const;

/** The limits on metrics that are other spellings of a latency or availability SLO. */
const SLO_SPELLING = /^(?:latency\.p\d+\s*<|ok\s*(?:>=?\s*0?\.0*[1-9]\d*|>=\s*1)$)/;

/** Rewrites the names of metrics and fractions: `latency.p99 <= 50ms` is `p99 <= 50ms`, and `ok >= 0.99` is `availability >= 99%`. */
const withoutMetricNames = (text: string): string =>
  text
    .trim()
    .replace(/^([^\s/]+)\/((?:latency\.|availability\b).*)$/, '$2 for $1')
    .replace(/^latency\.(?=p\d|max\b)/, '')
    .replace(/^ok\b/, 'availability')
    .replace(/^(p[\d.]+):/, '$1')
    .replace(
      /^(availability\s*>=?\s*)(0?\.\d+|1(?:\.0+)?)(?=$|\s+[a-z])/,
      (_, start, share) => `${start}${Number(`${share}e2`)}%`,
    );

const withoutScopes = (text: string): string => (text.split(SCOPE_SEPARATOR)[0] as string).trim();

export interface SplitSentence {
  readonly name: string;
  /** The name as the sentence spells it, if it has one. */
  readonly written?: string | undefined;
  readonly targets: readonly string[];
}

/**
 * Splits the variants of a sentence: `p99 queue delay < 5s` has the name `queue delay` and the target `p99 < 5s`.
 * `checks` has the spellings of each check, with its name first.
 */
export function splitSentence(
  variants: readonly string[],
  checks: readonly (readonly string[])[],
): SplitSentence | undefined {
  // A percentile is part of the target.
  const spellings = checks.flat().filter((one) => !isPercentile(one.split(' ')[0] as string));
  const pattern = new RegExp(`\\b(${spellings.join('|').replaceAll(' ', '[ _-]+')})\\b:?`, 'i');
  const nameIn = (text: string): string | undefined => {
    const [, written = ''] = pattern.exec(withoutScopes(text)) ?? [];
    return checks.find((all) => all.includes(written.toLowerCase().replaceAll(/[ _-]+/g, ' ')))?.[0];
  };
  const head = withoutScopes(variants[0] ?? '');
  const figure = parseMetricLimit(head)?.figure;
  const asMetric = { name: 'metrics', targets: variants };
  if (isMetricName(figure ?? '') && !SLO_SPELLING.test(head) && !/^metrics:? /.test(head)) return asMetric;
  const texts = variants.map(withoutMetricNames);
  const [first = ''] = texts;
  if (/^(?:goodput|throughput|latency\.)/.test(first)) return asMetric;
  const name = nameIn(first) ?? (/^(?:p?\d|median\b|max\b)/i.test(first) ? 'latency' : undefined);
  if (name === undefined) return figure === undefined ? undefined : asMetric;
  return {
    name,
    written: pattern.exec(withoutScopes(first))?.[1],
    targets: texts.map((text) => (nameIn(text) === name ? text.replace(pattern, '') : text).trim()),
  };
}
