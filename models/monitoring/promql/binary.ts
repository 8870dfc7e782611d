/** PromQL binary operators, between a vector and a scalar or between two vectors with one-to-one label matching. */
import { maths } from '../../../sim/index.ts';
import {
  isComparison,
  isSetOperator,
  type Expression,
  type Grouping,
  type Operator,
  type SetOperator,
} from './expression.ts';
import { keyOf, NAME, onlyLabels, withoutLabels, type Labels } from './labels.ts';
import { EvaluationError, type Sample } from './sample.ts';

type Binary = Extract<Expression, { kind: 'binary' }>;

const COMPUTED: Readonly<Record<Exclude<Operator, SetOperator>, (a: number, b: number) => number>> = {
  '+': (a, b) => a + b,
  '-': (a, b) => a - b,
  '*': (a, b) => a * b,
  '/': (a, b) => a / b,
  '%': (a, b) => a % b,
  '^': maths.pow,
  '==': (a, b) => Number(a === b),
  '!=': (a, b) => Number(a !== b),
  '<=': (a, b) => Number(a <= b),
  '>=': (a, b) => Number(a >= b),
  '<': (a, b) => Number(a < b),
  '>': (a, b) => Number(a > b),
};

/** Applies an operator to two numbers. A comparison returns 1 or 0. */
export const applyOperator = (operator: Operator, left: number, right: number): number =>
  COMPUTED[operator as Exclude<Operator, SetOperator>](left, right);

/**
 * Evaluates a binary operator with at least one vector operand.
 * @throws EvaluationError if the matching is ambiguous.
 */
export function binary(
  expression: Binary,
  left: number | readonly Sample[],
  right: number | readonly Sample[],
): readonly Sample[] {
  if (typeof right === 'number') {
    return (left as readonly Sample[]).flatMap((sample) => joined(expression, sample, sample.value, right));
  }
  if (typeof left === 'number') return right.flatMap((sample) => joined(expression, sample, left, sample.value));
  const { operator, matching } = expression;
  return isSetOperator(operator) ? combined(operator, left, right, matching) : matched(expression, left, right);
}

/**
 * Applies the operator to one sample. A filtering comparison keeps its value and metric name, and other operators drop
 * the name.
 */
function joined({ operator, isBool }: Binary, sample: Sample, left: number, right: number): readonly Sample[] {
  const value = applyOperator(operator, left, right);
  if (isComparison(operator) && !isBool) return value === 1 ? [sample] : [];
  return [{ labels: withoutLabels(sample.labels, [NAME]), value }];
}

/** Returns the labels on which two samples must match. */
const shared = (labels: Labels, { only, labels: listed }: Grouping): Labels =>
  only ? onlyLabels(labels, listed) : withoutLabels(labels, [NAME, ...listed]);

function matched(expression: Binary, left: readonly Sample[], right: readonly Sample[]): readonly Sample[] {
  // An empty left side matches nothing, so duplicates on the right are not an error.
  if (left.length === 0) return [];
  const { matching } = expression;
  const partners = new Map<string, Sample>();
  for (const sample of right) {
    const key = keyOf(shared(sample.labels, matching));
    if (partners.has(key)) throw ambiguous(sample, matching, 'right');
    partners.set(key, sample);
  }
  const seen = new Set<string>();
  return left.flatMap((sample) => {
    const common = shared(sample.labels, matching);
    const key = keyOf(common);
    const partner = partners.get(key);
    if (partner === undefined) return [];
    const results = joined(expression, sample, sample.value, partner.value);
    if (results.length > 0 && seen.has(key)) throw ambiguous(sample, matching, 'left');
    if (results.length > 0) seen.add(key);
    return results.map(({ labels, value }) => ({
      labels: matching.only ? common : withoutLabels(labels, matching.labels),
      value,
    }));
  });
}

const ambiguous = ({ labels }: Sample, matching: Grouping, side: string): EvaluationError =>
  new EvaluationError(
    `several series on the ${side} have the labels ${keyOf(shared(labels, matching))}: match on labels that distinguish them`,
  );

function combined(
  operator: SetOperator,
  left: readonly Sample[],
  right: readonly Sample[],
  matching: Grouping,
): readonly Sample[] {
  const keysOf = (side: readonly Sample[]): Set<string> =>
    new Set(side.map(({ labels }) => keyOf(shared(labels, matching))));
  const among = (keys: Set<string>, { labels }: Sample): boolean => keys.has(keyOf(shared(labels, matching)));
  if (operator === 'or') {
    const keys = keysOf(left);
    return [...left, ...right.filter((sample) => !among(keys, sample))];
  }
  const keys = keysOf(right);
  return left.filter((sample) => among(keys, sample) === (operator === 'and'));
}
