import { describe, expect, test } from '@jest/globals';
import { EvaluationError } from '../../../models/monitoring/promql/sample.ts';
import { given, load, MINUTE } from './series.ts';

const steps = (from: number, by: number, n = 11): number[] => Array.from({ length: n }, (_, i) => from + by * i);

describe('a counter that is scraped every five minutes', () => {
  const counters = load(5 * MINUTE, {
    'n{from="0"}': steps(0, 10),
    'n{from="10"}': steps(10, 10),
    'n{from="1"}': steps(1, 10),
    'n{from="reset"}': [...steps(0, 18, 6), ...steps(0, 18, 5)],
  });

  test('is extrapolated by half an interval if it starts within the range, but never below 0', () => {
    expect(given('increase(n[100m])', 50 * MINUTE, counters)).toEqual({
      '{from="0"}': 100,
      '{from="10"}': expect.closeTo(105),
      '{from="1"}': expect.closeTo(101),
      '{from="reset"}': expect.closeTo(162),
    });
  });

  test('is extrapolated to the ends of the range if samples are close to them', () => {
    expect(given('increase(n{from=~"0|reset"}[50m])', 50 * MINUTE, counters)).toEqual({
      '{from="0"}': 100,
      '{from="reset"}': expect.closeTo(160),
    });
  });

  test('is treated as reset when it decreases', () => {
    const restarted = load(5 * MINUTE, { n: [0, 1, 2, 3, 2, 3, 4] });
    expect(given('increase(n[30m])', 30 * MINUTE, restarted)).toEqual({ '': expect.closeTo(7) });
  });

  test('has no rate with a single sample', () => {
    expect(given('rate(n[5m])', 50 * MINUTE, counters)).toEqual({});
  });

  test('has a rate per second', () => {
    const window = load(5 * MINUTE, { n: steps(0, 80) });
    expect(given('rate(n[50m])', 50 * MINUTE, window)).toEqual({ '': expect.closeTo(0.266_666_67, 8) });
  });
});

describe('a histogram', () => {
  const buckets = load(MINUTE, {
    'b{le="0.1"}': [5],
    'b{le="0.2"}': [7],
    'b{le="1"}': [11],
    'b{le="+Inf"}': [12],
  });

  test.each([
    [0.5, 0.15],
    [0.2, 0.048],
    [1, 1],
    [-1, -Infinity],
    [2, Infinity],
  ])('has the quantile %d at %d', (q, expected) => {
    expect(given(`histogram_quantile(${q}, b)`, 0, buckets)).toEqual({
      '': Number.isFinite(expected) ? expect.closeTo(expected, 12) : expected,
    });
  });

  test('has no quantile without a +Inf bucket', () => {
    expect(given('histogram_quantile(0.5, b{le!="+Inf"})', 0, buckets)).toEqual({ '': Number.NaN });
  });
});

describe('the current value of a series', () => {
  const series = load(MINUTE, { a: [7, null, 9], b: [1, 2] });

  test.each([
    [0, { a: 7, b: 1 }],
    [MINUTE, { b: 2 }],
    [2 * MINUTE, { a: 9, b: 2 }],
    [6 * MINUTE - 1, { a: 9, b: 2 }],
    [6 * MINUTE, { a: 9 }],
    [7 * MINUTE, {}],
  ])('at %d is its last sample, unless that is too old or stale', (at, expected) => {
    expect(given('{__name__=~".+"}', at, series)).toEqual(expected);
  });

  test('in a range excludes staleness markers', () => {
    expect(given('count_over_time(a[5m])', 2 * MINUTE, series)).toEqual({ '': 2 });
  });
});

const requests = load(MINUTE, {
  'n{job="api",instance="0",group="canary"}': [300],
  'n{job="api",instance="1",group="canary"}': [400],
  'n{job="app",instance="0",group="canary"}': [700],
  'n{job="api",instance="0",group="production"}': [100],
  'n{job="api",instance="1",group="production"}': [200],
});

describe('operators', () => {
  test.each<[string, unknown]>([
    ['-2^---1*3', { '': -1.5 }],
    ['2/-2^---1*3+2', { '': -10 }],
    ['2^3^2', { '': 512 }],
    ['0 == bool 1', { '': 0 }],
    ['7 % 4', { '': 3 }],
    ['sum by (job) (n)', { '{job="api"}': 1_000, '{job="app"}': 700 }],
    ['SUM(n) BY (job) > 800', { '{job="api"}': 1_000 }],
    ['800 > sum by (job) (n)', { '{job="app"}': 700 }],
    ['sum without (instance, job) (n)', { '{group="canary"}': 1_400, '{group="production"}': 300 }],
    ['avg(n)', { '': 340 }],
    ['min(n) + max(n) - count(n)', { '': 795 }],
    ['n{group="production"} > 150', { 'n{group="production", instance="1", job="api"}': 200 }],
    ['n{group="production"} > bool 150', {
      '{group="production", instance="0", job="api"}': 0,
      '{group="production", instance="1", job="api"}': 1,
    }],
    ['n{group="canary"} / on (instance, job) n{group="production"}', {
      '{instance="0", job="api"}': 3,
      '{instance="1", job="api"}': 2,
    }],
    ['n{group="canary"} / ignoring (group) n{group="production"}', {
      '{instance="0", job="api"}': 3,
      '{instance="1", job="api"}': 2,
    }],
    ['n{group="canary"} and ignoring (group) n{group="production",instance="0"}', {
      'n{group="canary", instance="0", job="api"}': 300,
    }],
    ['n{group="canary"} unless on (job) n{group="production"}', {
      'n{group="canary", instance="0", job="app"}': 700,
    }],
    ['sum(n{job="app"}) or sum(n)', { '': 700 }],
    ['absent(n{job="api"})', {}],
    ['absent(n{job="none",group=~"x"})', { '{job="none"}': 1 }],
    ['absent(sum(nothing))', { '': 1 }],
    ['n{job="app"} / 0', { '{group="canary", instance="0", job="app"}': Infinity }],
  ])('%s', (expression, expected) => {
    expect(given(expression, 0, requests)).toEqual(expected);
  }); // prettier-ignore

  test('reject ambiguous matches', () => {
    expect(() => given('n / on (job) n', 0, requests)).toThrow(EvaluationError);
  });

  test('reject two results with the same labels', () => {
    const two = load(MINUTE, { a: [1], b: [2] });
    expect(() => given('-{__name__=~"a|b"}', 0, two)).toThrow('two results');
  });
});

describe('as in Prometheus', () => {
  test('min_over_time and max_over_time ignore NaN if there is another value', () => {
    const ratios = load(MINUTE, { r: [Number.NaN, 3, Number.NaN, 2] });
    expect(given('min_over_time(r[5m])', 4 * MINUTE, ratios)).toEqual({ '': 2 });
    expect(given('max_over_time(r[5m])', 4 * MINUTE, ratios)).toEqual({ '': 3 });
  });

  test('an empty left side matches nothing, even with duplicates on the right', () => {
    const many = load(MINUTE, { 'b{job="x", i="1"}': [1], 'b{job="x", i="2"}': [1] });
    expect(given('a / on (job) b', 0, many)).toEqual({});
  });

  test.each(['[[:alpha:]]+', String.raw`\\Aabc`, String.raw`\\pL+`])(
    'a regular expression that means something else in JavaScript is rejected: %s',
    (form) => {
      expect(() => given(`a{j=~"${form}"}`, 0, [])).toThrow(
        'a regular expression that means the same in RE2 and JavaScript',
      );
    },
  );
});
