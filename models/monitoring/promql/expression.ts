/** The syntax tree of PromQL expressions. */
import type { Micros } from '../../../sim/index.ts';

export type Arithmetic = '+' | '-' | '*' | '/' | '%' | '^';
export type Comparison = '==' | '!=' | '<=' | '>=' | '<' | '>';
export type SetOperator = 'and' | 'or' | 'unless';
export type Operator = Arithmetic | Comparison | SetOperator;

export const AGGREGATORS = ['sum', 'avg', 'min', 'max', 'count'] as const;
export type Aggregator = (typeof AGGREGATORS)[number];

export interface Matcher {
  readonly label: string;
  readonly operator: '=' | '!=' | '=~' | '!~';
  readonly value: string;
  /** The compiled pattern of a regular expression matcher. */
  readonly form?: RegExp;
}

/** A set of labels: the listed ones if `only` is true, and otherwise all others. */
export interface Grouping {
  readonly only: boolean;
  readonly labels: readonly string[];
}

export interface Selector {
  readonly kind: 'selector';
  /** The label matchers, including the one for the metric name. */
  readonly matchers: readonly Matcher[];
}

export type Expression =
  | { readonly kind: 'number'; readonly value: number }
  | Selector
  | { readonly kind: 'range'; readonly of: Selector; readonly range: Micros }
  | { readonly kind: 'negative'; readonly of: Expression }
  | {
      readonly kind: 'binary';
      readonly operator: Operator;
      readonly left: Expression;
      readonly right: Expression;
      /** Whether a comparison has the `bool` modifier, so that it returns 1 or 0 instead of filtering. */
      readonly isBool: boolean;
      /** The labels on which the two sides are matched. */
      readonly matching: Grouping;
    }
  | {
      readonly kind: 'aggregation';
      readonly operator: Aggregator;
      readonly of: Expression;
      readonly grouping: Grouping;
    }
  | { readonly kind: 'call'; readonly name: FunctionName; readonly of: readonly Expression[] };

export type ValueKind = 'scalar' | 'vector' | 'range';

/** The argument types of each supported function. All of them return instant vectors. */
export const FUNCTIONS = {
  rate: ['range'],
  increase: ['range'],
  histogram_quantile: ['scalar', 'vector'],
  absent: ['vector'],
  avg_over_time: ['range'],
  min_over_time: ['range'],
  max_over_time: ['range'],
  sum_over_time: ['range'],
  count_over_time: ['range'],
} as const satisfies Readonly<Record<string, readonly ValueKind[]>>;
export type FunctionName = keyof typeof FUNCTIONS;

export const isComparison = (operator: Operator): operator is Comparison =>
  ['==', '!=', '<=', '>=', '<', '>'].includes(operator);

export const isSetOperator = (operator: Operator): operator is SetOperator =>
  ['and', 'or', 'unless'].includes(operator);

export function kindOf(expression: Expression): ValueKind {
  switch (expression.kind) {
    case 'number':
      return 'scalar';
    case 'range':
      return 'range';
    case 'negative':
      return kindOf(expression.of);
    case 'binary':
      return kindOf(expression.left) === 'scalar' && kindOf(expression.right) === 'scalar' ? 'scalar' : 'vector';
    default:
      return 'vector';
  }
}
