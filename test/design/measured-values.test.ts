/** The YAML forms for measurements: percentiles, uncertain values and `recorded`. */
import { describe, expect, test } from '@jest/globals';
import {
  designToTypeScript,
  parseDesign,
  scaledDistribution,
  scenarioOf,
  uncertainFields,
} from '../../design/index.ts';
import { distribution } from '../../design/core/value-types.ts';
import { scaleOf } from '../../design/language/field-scale.ts';
import { withParams } from '../../design/language/overrides.ts';
import { ms, run } from '../../sim/index.ts';
import { requestsBetween } from '../support/run-design.ts';

const source = (api, rest = '') => `question: x
duration: 6s
network: { latency: 1us }
components:
  users: { type: clients, rate: 500/s, calls: api }
  api: { type: server, ${api} }
  db: { type: kv store }
${rest}`;

const problemsIn = (api, rest = '') => parseDesign(source(api, rest), 'design').problems;
function designOf(api, rest = '') {
  const { design, problems } = parseDesign(source(api, rest), 'design');
  expect(problems).toEqual([]);
  return design;
}
const runOf = (design, params = {}) => run(scenarioOf(design), { seed: '1', params });

describe('percentiles', () => {
  const TEXT = 'percentiles p0 1ms p50 4ms p90 12ms p99.9 70ms p100 90ms';

  test('are interpolated linearly', () => {
    const requests = requestsBetween(runOf(designOf(`cores: unlimited, service time: ${TEXT}`)));
    const shareBelow = (time) =>
      requests.filter((one) => one.completedAt - one.invokedAt < time).length / requests.length;
    for (const [time, share] of [
      [2.5, 0.25],
      [4, 0.5],
      [8, 0.7],
      [12, 0.9],
    ])
      expect(Math.abs(shareBelow(ms(time)) - share)).toBeLessThan(1.95 / Math.sqrt(requests.length));
  });

  test('keep their shape when `capacity` scales them', () => {
    const scale = scaleOf(distribution, distribution.parse('percentiles p0 0 p50 2ms p100 8ms'));
    expect([scale.start, scale.valueAt(ms(6))]).toEqual([ms(3), 'percentiles p0 0s p50 4ms p100 16ms']);
  });

  test('are converted to TypeScript', () => {
    expect(designToTypeScript(designOf(`service time: ${TEXT}`))).toMatch(/kind: 'empirical'[^]*\[0\.999, '70ms'\]/);
  });
});

describe('uncertain values', () => {
  const UNCERTAIN = `cores: 4 (3 to 6), threads: 20 (20 to unlimited), service time: exponential 2ms ±4%,
    endpoints: { get home: { latency: 10ms +-10% | 5ms, calls: [db, { db: { network delay: 1ms ± 50 % } }] } }`;

  test('run as their estimates', () => {
    const certain = UNCERTAIN.replaceAll(/ \(.*?\)| (?:±|\+-).*?%/g, '');
    expect(uncertainFields(designOf(certain))).toEqual([]);
    expect(runOf(designOf(UNCERTAIN)).digest).toBe(runOf(designOf(certain)).digest);
  });

  test('are listed with bounds that are valid parameters', () => {
    const design = designOf(UNCERTAIN);
    const fields = uncertainFields(design);
    expect(fields.map(({ param, value, optimistic, pessimistic }) => [param, value, optimistic, pessimistic])).toEqual([
      ['api.cores', '4', '6', '3'],
      ['api.threads', '20', 'unlimited', '20'],
      ['api.service-time', 'exponential 2ms', 'exponential 1.92ms', 'exponential 2.08ms'],
      ['api.endpoints.get-home.latency', '10ms', '9ms', '11ms'],
      ['api.endpoints.get-home.db#2.network-delay', '1ms', '500us', '1.5ms'],
    ]);
    const partsWith = (params) => withParams(design, params).components;
    for (const { param, value, optimistic } of fields) {
      expect(partsWith({ [param]: value })).toEqual(partsWith({}));
      expect(partsWith({ [param]: optimistic })).not.toEqual(partsWith({}));
    }
  });

  test.each([
    ['8ms', 1.5, '12ms'],
    ['exponential 25ms ±4%', 0.5, 'exponential 12.5ms'],
    ['between 1ms and 2s', 2, 'between 2ms and 4s'],
    ['lognormal median 8ms p99 60ms', 0, 'lognormal median 1us p99 2us'],
    ['percentiles p0 1ms p99.9 7ms p100 9ms', 3, 'percentiles p0 3ms p99.9 21ms p100 27ms'],
  ])('%s times %d is %s', (text, factor, scaled) => {
    expect(scaledDistribution(text, factor)).toBe(scaled);
  });

  test('only a distribution can be scaled, and only by a number of at least 0', () => {
    expect(() => scaledDistribution('fast', 2)).toThrow(/fast/);
    expect(() => scaledDistribution('1ms', NaN)).toThrow(/factor/);
  });
});

test.each([
  ['service time: percentiles p50 4ms p100 9ms', /from p0 to p100/],
  ['service time: percentiles p0 4ms p50 3ms p100 9ms', /do not decrease/],
  ['service time: percentiles p0 1ms p90 3ms p50 4ms p100 9ms', /ascend/],
  ['service time: p50 4ms p99 9ms', /`percentiles p0/],
  ['service time: percentiles p0 1ms p100 2000h', /at most 1,000h/],
  ['service time: 5ms ±100%', /below 100%/],
  ['service time: 5ms ±1ms', /`5ms ±5%`/],
  ['cores: 4 (5 to 6)', /range that includes it/],
  ['cores: 4 (3-6)', /`4 \(3 to 6\)`/],
  ['cores: 4 (0 to 6)', /at least 1/],
  ['instances: 4 (3 to 6)', /an integer/],
])('rejects %s', (api, message) => {
  const path = `components.api.${api.split(':')[0]}`;
  expect(problemsIn(api)).toMatchObject([{ line: 6, path, message: expect.stringMatching(message) }]);
});

describe('recorded values', () => {
  const API = 'endpoints: { home: {} }';

  test('are parsed, and do not affect a run', () => {
    const recorded = `recorded:
  users: { rate: 90/min, requests: 4230, p50: 20ms, p95: 83ms, p99: 127ms, error rate: 0.5% }
  api.home: { p50: 1.5ms }`;
    const design = designOf(API, recorded);
    expect(design.recorded).toEqual({
      users: { rate: 1.5, requests: 4230, p50: ms(20), p95: ms(83), p99: ms(127), errorRate: 0.005 },
      'api.home': { p50: 1500 },
    });
    expect(runOf(design).digest).toBe(runOf(designOf(API)).digest);
  });

  test.each([
    ['{ api.hoem: { p50: 1ms } }', 'recorded.api.hoem', /did you mean.*api\.home/],
    ['{ users: { p50: 1 } }', 'recorded.users.p50', /a duration/],
    ['{ users: { p50: 1ms | 2ms } }', 'recorded.users.p50', /a duration/],
    ['{ users: { error rat: 1% } }', 'recorded.users.error rat', /did you mean.*error rate/],
    ['{ users: { p50: 9ms, p99: 2ms } }', 'recorded.users', /at most/],
    ['[users]', 'recorded', /a map/],
  ])('%s is rejected', (recorded, path, message) => {
    expect(problemsIn(API, `recorded: ${recorded}`)).toMatchObject([{ path, message: expect.stringMatching(message) }]);
  });
});
