/** A shortened list of percentiles gives the same samples as the original, within 1 %. */
import { expect, test } from '@jest/globals';
import { distribution } from '../../design/core/value-types.ts';
import { shortDistribution } from '../../learn/output/short-distribution.ts';
import { compile, RandomStream } from '../../sim/index.ts';

function summaryOf(text: string): number[] {
  const sampler = compile(distribution.parse(text)!);
  const random = new RandomStream('1', 'test');
  const samples = Float64Array.from({ length: 100_000 }, () => sampler.sample(random)).sort();
  return [sampler.mean, ...[0.5, 0.95, 0.99].map((fraction) => samples[fraction * samples.length]!)];
}

test.each([
  'percentiles p0 3.74ms p1 4.56ms p2 4.89ms p5 5.08ms p20 5.41ms p50 5.76ms p70 6.26ms p85 6.88ms p90 7.67ms p93 9.81ms p97 11.2ms p100 14.7ms',
  'percentiles p0 0.816ms p50 1.45ms p60 1.69ms p65 3.09ms p70 76.5ms p75 91.2ms p98 95.7ms p100 214ms',
  'percentiles p0 0ms p60 0ms p70 1.01ms p80 2.03ms p99.9 4.11ms p100 1.23s',
])('%s gets shorter', (text) => {
  const short = shortDistribution(text);
  expect(short.length).toBeLessThan(text.length);
  const after = summaryOf(short);
  for (const [i, value] of summaryOf(text).entries())
    expect(Math.abs(after[i]! - value)).toBeLessThanOrEqual(0.01 * value);
});

test('points on a straight line are dropped, and other distributions stay', () => {
  expect(shortDistribution('percentiles p0 10ms p25 15ms p50 20ms p100 30ms')).toBe('percentiles p0 10ms p100 30ms');
  expect(shortDistribution('exponential 12.3ms')).toBe('exponential 12.3ms');
});
