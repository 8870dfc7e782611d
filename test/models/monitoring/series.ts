/** Helpers that load series in the style of Prometheus' own tests and evaluate expressions on them. */
import { vectorOf } from '../../../models/monitoring/promql/evaluate.ts';
import { NAME, labelsText, labelIn } from '../../../models/monitoring/promql/labels.ts';
import { parseExpression } from '../../../models/monitoring/promql/parse.ts';
import type { Series } from '../../../models/monitoring/promql/sample.ts';

export const MINUTE = 60_000_000;

/**
 * Maps a selector to its samples, such as `errors_total{job="a"}` to [0, 10, null]. Null is a staleness marker, and a
 * hole is a failed scrape.
 */
export type Loaded = Readonly<Record<string, readonly (number | null | undefined)[]>>;

export function load(every: number, loaded: Loaded): readonly Series[] {
  return Object.entries(loaded).map(([text, samples]) => {
    const selector = parseExpression(text, text);
    if (selector.kind !== 'selector') throw new Error(`${text} is no series`);
    const labels = selector.matchers.map(({ label, value }) => [label, value] as const);
    const seen = samples.flatMap((value, i) => (value === undefined ? [] : [{ at: i * every, value }]));
    return {
      labels: labels.sort(([a], [b]) => (a < b ? -1 : 1)),
      at: seen.map(({ at }) => at),
      values: seen.map(({ value }) => value),
    };
  });
}

/** Evaluates an expression and returns its values by formatted labels. A scalar has no labels. */
export function given(expression: string, at: number, series: readonly Series[], lookback = 5 * MINUTE) {
  const samples = {
    of: (metric: string | undefined) =>
      series.filter(({ labels }) => metric === undefined || labelIn(labels, NAME) === metric),
  };
  const vector = vectorOf(parseExpression(expression, 'expr'), { samples, at, lookback });
  return Object.fromEntries(vector.map((one) => [labelsText(one.labels), one.value]));
}
