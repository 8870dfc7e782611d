/** PromQL aggregation operators, which combine the samples of each label group into one. */
import { sum } from '../../../sim/base/collections.ts';
import type { Expression, Aggregator } from './expression.ts';
import { keyOf, NAME, onlyLabels, withoutLabels, type Labels } from './labels.ts';
import type { Sample } from './sample.ts';

/** Builds a minimum or maximum function that ignores NaN unless all values are NaN. */
export const outermost =
  (isFurther: (a: number, b: number) => boolean) =>
  (values: readonly number[]): number =>
    values.reduce((best, value) => (Number.isNaN(best) || isFurther(value, best) ? value : best));

const COMPUTED: Readonly<Record<Aggregator, (values: readonly number[]) => number>> = {
  sum,
  avg: (values) => sum(values) / values.length,
  min: outermost((a, b) => a < b),
  max: outermost((a, b) => a > b),
  count: (values) => values.length,
};

export function aggregate(
  { operator, grouping }: Extract<Expression, { kind: 'aggregation' }>,
  vector: readonly Sample[],
): readonly Sample[] {
  const groups = new Map<string, { readonly labels: Labels; readonly values: number[] }>();
  for (const { labels, value } of vector) {
    const own = grouping.only ? onlyLabels(labels, grouping.labels) : withoutLabels(labels, [NAME, ...grouping.labels]);
    const key = keyOf(own);
    const group = groups.get(key) ?? { labels: own, values: [] };
    group.values.push(value);
    groups.set(key, group);
  }
  return [...groups.values()].map(({ labels, values }) => ({ labels, value: COMPUTED[operator](values) }));
}
