/** Evaluates an expression at one instant. */
import { unreachable, type Micros } from '../../../sim/index.ts';
import { sum } from '../../../sim/base/collections.ts';
import { aggregate, outermost } from './aggregate.ts';
import { binary, applyOperator } from './binary.ts';
import { bucketQuantile, type Bucket } from './bucket-quantile.ts';
import type { Expression, Selector } from './expression.ts';
import { keyOf, labelIn, labelsOf, labelsText, NAME, withoutLabels } from './labels.ts';
import { matches } from './matches.ts';
import { increaseOf, type Points } from './rate.ts';
import { EvaluationError, type Sample, type Samples, type Series } from './sample.ts';

export interface Evaluation {
  readonly samples: Samples;
  readonly at: Micros;
  /** The maximum age of a sample that counts as current. */
  readonly lookback: Micros;
}

/** @throws EvaluationError if the expression cannot be evaluated on the current samples. */
function evaluate(expression: Expression, now: Evaluation): number | readonly Sample[] {
  switch (expression.kind) {
    case 'number':
      return expression.value;
    case 'selector':
      return [...selected(expression, now.samples)].flatMap((series) => present(series, now));
    case 'negative': {
      const of = evaluate(expression.of, now);
      return typeof of === 'number' ? -of : unique(of.map((one) => ({ labels: unnamed(one), value: -one.value })));
    }
    case 'binary': {
      const left = evaluate(expression.left, now);
      const right = evaluate(expression.right, now);
      if (typeof left === 'number' && typeof right === 'number') return applyOperator(expression.operator, left, right);
      return unique(binary(expression, left, right));
    }
    case 'aggregation':
      return aggregate(expression, vectorOf(expression.of, now));
    case 'call':
      return called(expression, now);
    case 'range':
      throw new EvaluationError('a range vector must be the argument of a function');
    default:
      return unreachable(expression);
  }
}

/** Evaluates an expression as an instant vector. A scalar becomes one sample without labels. */
export function vectorOf(expression: Expression, now: Evaluation): readonly Sample[] {
  const value = evaluate(expression, now);
  return typeof value === 'number' ? [{ labels: [], value }] : value;
}

const unnamed = ({ labels }: Pick<Sample, 'labels'>) => withoutLabels(labels, [NAME]);

function* selected({ matchers }: Selector, samples: Samples): Generator<Series> {
  const metric = matchers.find(({ label, operator }) => label === NAME && operator === '=')?.value;
  for (const series of samples.of(metric)) {
    if (matchers.every((matcher) => matches(matcher, labelIn(series.labels, matcher.label)))) yield series;
  }
}

/** Returns the latest sample, unless it is too old or is a staleness marker. */
function present({ labels, at, values }: Series, { at: now, lookback }: Evaluation): readonly Sample[] {
  let last = at.length - 1;
  while (last >= 0 && (at[last] as Micros) > now) last--;
  const value = values[last] ?? null;
  return value === null || (at[last] as Micros) <= now - lookback ? [] : [{ labels, value }];
}

/** Returns the samples in (from, to], without staleness markers. */
function pointsIn({ at, values }: Series, from: Micros, to: Micros): Points {
  const points = { at: [] as Micros[], values: [] as number[] };
  for (let i = at.length - 1; i >= 0 && (at[i] as Micros) > from; i--) {
    const value = values[i] ?? null;
    if (value === null || (at[i] as Micros) > to) continue;
    points.at.push(at[i] as Micros);
    points.values.push(value);
  }
  points.at.reverse();
  points.values.reverse();
  return points;
}

type Call = Extract<Expression, { kind: 'call' }>;

function called({ name, of }: Call, now: Evaluation): readonly Sample[] {
  const [first, second] = of as readonly [Expression, Expression];
  if (name === 'histogram_quantile') return quantiles(evaluate(first, now) as number, vectorOf(second, now));
  if (name === 'absent') return vectorOf(first, now).length > 0 ? [] : [{ labels: wanted(first), value: 1 }];
  const { of: selector, range } = first as Extract<Expression, { kind: 'range' }>;
  const from = now.at - range;
  const results = [...selected(selector, now.samples)].flatMap((series) => {
    const points = pointsIn(series, from, now.at);
    const value = OVER_TIME[name](points, from, now.at);
    return value === undefined ? [] : [{ labels: unnamed(series), value }];
  });
  return unique(results);
}

type OverTime = (points: Points, from: Micros, to: Micros) => number | undefined;

const ofAll =
  (compute: (values: readonly number[]) => number): OverTime =>
  ({ values }) =>
    values.length === 0 ? undefined : compute(values);

const OVER_TIME: Readonly<Record<Exclude<Call['name'], 'histogram_quantile' | 'absent'>, OverTime>> = {
  increase: increaseOf,
  rate(points, from, to) {
    const increase = increaseOf(points, from, to);
    return increase === undefined ? undefined : (increase * 1_000_000) / (to - from);
  },
  avg_over_time: ofAll((values) => sum(values) / values.length),
  min_over_time: ofAll(outermost((a, b) => a < b)),
  max_over_time: ofAll(outermost((a, b) => a > b)),
  sum_over_time: ofAll(sum),
  count_over_time: ofAll((values) => values.length),
};

/** Returns the labels for the result of `absent`: those that the selector fixes to one value. */
function wanted(expression: Expression) {
  if (expression.kind !== 'selector') return [];
  const { matchers } = expression;
  const sure = matchers.filter(
    ({ label, operator }) =>
      operator === '=' && label !== NAME && matchers.filter((other) => other.label === label).length === 1,
  );
  return labelsOf(sure.map(({ label, value }) => [label, value]));
}

const BOUND = 'le';

function quantiles(q: number, vector: readonly Sample[]): readonly Sample[] {
  const groups = new Map<string, { readonly labels: Sample['labels']; readonly buckets: Bucket[] }>();
  for (const { labels, value: count } of vector) {
    const bound = labelIn(labels, BOUND);
    const upTo = /^\+?inf$/i.test(bound) ? Infinity : Number(bound);
    if (bound === '' || Number.isNaN(upTo)) continue;
    const own = withoutLabels(labels, [NAME, BOUND]);
    const key = keyOf(own);
    const group = groups.get(key) ?? { labels: own, buckets: [] };
    group.buckets.push({ upTo, count });
    groups.set(key, group);
  }
  return [...groups.values()].map(({ labels, buckets }) => ({ labels, value: bucketQuantile(q, buckets) }));
}

/** Checks for duplicate label sets, which can appear when the metric name is dropped. */
function unique(vector: readonly Sample[]): readonly Sample[] {
  const keys = new Set<string>();
  for (const { labels } of vector) {
    const key = keyOf(labels);
    if (keys.has(key)) throw new EvaluationError(`two results have the same labels {${labelsText(labels)}}`);
    keys.add(key);
  }
  return vector;
}
