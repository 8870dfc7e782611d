import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { ConfigError } from '../../../sim/index.ts';
import { AGGREGATORS, kindOf, type Expression, type Grouping } from '../../../models/monitoring/promql/expression.ts';
import { matcherOf, matches } from '../../../models/monitoring/promql/matches.ts';
import { parseExpression } from '../../../models/monitoring/promql/parse.ts';

const read = (text: string): Expression => parseExpression(text, 'expr');

/** Formats an expression fully parenthesised, so that it does not depend on precedence. */
function written(expression: Expression): string {
  const grouped = ({ only, labels }: Grouping, [yes, no]: readonly [string, string]): string =>
    `${only ? yes : no} (${labels.join(', ')})`;
  switch (expression.kind) {
    case 'number':
      return String(expression.value);
    case 'selector':
      return `{${expression.matchers.map(({ label, operator, value }) => `${label}${operator}${JSON.stringify(value)}`).join(',')}}`;
    case 'range':
      return `${written(expression.of)}[${expression.range / 1_000}ms]`;
    case 'negative':
      return `-(${written(expression.of)})`;
    case 'binary': {
      const { left, operator, right, isBool, matching } = expression;
      const both = kindOf(left) === 'vector' && kindOf(right) === 'vector';
      const how = `${isBool ? 'bool ' : ''}${both ? grouped(matching, ['on', 'ignoring']) : ''}`;
      return `(${written(left)}) ${operator} ${how} (${written(right)})`;
    }
    case 'aggregation':
      return `${expression.operator} ${grouped(expression.grouping, ['by', 'without'])} (${written(expression.of)})`;
    case 'call':
      return `${expression.name}(${expression.of.map(written).join(', ')})`;
  }
}

const label = fc.constantFrom('job', 'le', 'by', 'on', 'sum', '__name__');
const grouping = fc.record({ only: fc.boolean(), labels: fc.uniqueArray(label, { maxLength: 3 }) });
const matcher = fc
  .record({ label, operator: fc.constantFrom('=', '!=', '=~', '!~'), value: fc.constantFrom('', 'a"b', 'x|y', '\\.') })
  .map((one) => matcherOf(one.label, one.operator as '=', one.value));
const selector = fc
  .array(matcher, { minLength: 1, maxLength: 3 })
  .filter((matchers) => matchers.some((one) => !matches(one, '')))
  .map((matchers) => ({ kind: 'selector', matchers }) as const);
const number = fc.nat(99).map((value): Expression => ({ kind: 'number', value }));

const { vector } = fc.letrec<{ vector: Expression; scalar: Expression }>((tie) => ({
  scalar: number,
  vector: fc.oneof(
    { maxDepth: 4, withCrossShrink: true },
    selector,
    tie('vector').map((of) => ({ kind: 'negative', of }) as const),
    fc.record({
      kind: fc.constant('aggregation' as const),
      operator: fc.constantFrom(...AGGREGATORS),
      of: tie('vector'),
      grouping,
    }),
    fc.record({
      kind: fc.constant('binary' as const),
      operator: fc.constantFrom('+', '^', 'and', 'or', 'unless', '%', '-' as const),
      left: tie('vector'),
      right: tie('vector'),
      isBool: fc.constant(false),
      matching: grouping,
    }),
    fc.record({
      kind: fc.constant('binary' as const),
      operator: fc.constantFrom('<', '>=', '==' as const),
      left: tie('vector'),
      right: number,
      isBool: fc.boolean(),
      matching: fc.constant({ only: false, labels: [] }),
    }),
    fc.record({
      kind: fc.constant('call' as const),
      name: fc.constantFrom('rate', 'increase', 'avg_over_time' as const),
      of: fc.tuple(fc.record({ kind: fc.constant('range' as const), of: selector, range: fc.integer({ min: 1, max: 9_999_999 }).map((n) => n * 1_000) })), // prettier-ignore
    }),
    fc.record({
      kind: fc.constant('call' as const),
      name: fc.constant('histogram_quantile' as const),
      of: fc.tuple(number, tie('vector')),
    }),
  ),
}));

describe('an expression', () => {
  test('survives a round trip through formatting and parsing', async () => {
    await fc.assert(fc.property(vector, (expression) => expect(read(written(expression))).toEqual(expression)));
  });

  test('of arbitrary characters is either parsed or rejected with its position', async () => {
    const pieces = fc.constantFrom('sum', 'by', '(', ')', '{', '}', '[5m]', 'a', '"b"', '=', '=~', '+', '-', '1', ',', 'rate', ' ', '"', '\\', '^', 'and', 'bool', 'on', '[', '#', '\n'); // prettier-ignore
    await fc.assert(
      fc.property(fc.array(pieces, { maxLength: 12 }), (parts) => {
        try {
          read(parts.join(''));
        } catch (error) {
          expect(error).toBeInstanceOf(ConfigError);
          expect((error as ConfigError).field).toMatch(/^expr:\d+:\d+$/);
        }
      }),
    );
  });

  test.each([
    ['a + b * c ^ d', 'a + (b * (c ^ d))'],
    ['a or b and c unless d', 'a or ((b and c) unless d)'],
    ['-a ^ 2', '-(a ^ 2)'],
    ['sum(a) by (job)', 'sum by (job) (a)'],
    ['a > b == c', '(a > b) == c'],
    ["a{b='c', d=`\\d`,}", 'a{b="c",d="\\\\d"}'],
    ['a # a remark\n + b', 'a + b'],
  ])('%s is %s', (text, same) => {
    expect(read(text)).toEqual(read(same));
  });

  test.each([
    ['topk(3, a)', 'expr:1:1', 'topk is not supported'],
    ['a offset 5m', 'expr:1:3', '`offset`, which is not supported'],
    ['rate(a[5m:1m])', 'expr:1:10', 'subqueries are not supported'],
    ['a * on (b) group_left c', 'expr:1:12', 'group_left and group_right are not supported'],
    ['rats(a[5m])', 'expr:1:1', 'did you mean rate?'],
    ['rate(a)', 'expr:1:6', 'a range vector'],
    ['sum(a[5m])', 'expr:1:5', 'an instant vector'],
    ['a[5m] + 1', 'expr:1:7', 'not range vectors'],
    ['1 > 2', 'expr:1:3', '`bool`'],
    ['1 and a', 'expr:1:3', 'instant vectors on both sides'],
    ['{a=~".*"}', 'expr:1:1', 'does not match everything'],
    ['a{b=~"(?=c)"}', 'expr:1:6', 'RE2'],
    ['a{b=c}', 'expr:1:5', 'a quoted string'],
    ['a[5]', 'expr:1:3', 'a duration'],
    ['a +', 'expr:1:4', 'a metric'],
    ['a b', 'expr:1:3', 'an operator'],
    ['"a"', 'expr:1:1', 'a metric'],
    ['', 'expr:1:1', 'a metric'],
  ])('%s is rejected at %s', (text, place, expected) => {
    expect(() => read(text)).toThrow(
      expect.objectContaining({ field: place, expected: expect.stringContaining(expected) }),
    );
  });
});
