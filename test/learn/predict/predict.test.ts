/** Predictions are checked against the formulas for M/M/c queues, and against further runs. */
import { describe, expect, test } from '@jest/globals';
import { simulator } from '../../../cli/learn/simulator.ts';
import { parseDesign } from '../../../design/index.ts';
import { withParams } from '../../../design/language/overrides.ts';
import { predict, type Question } from '../../../learn/predict/index.ts';
import { predictionInterval } from '../../../learn/predict/interval.ts';
import type { Prediction, Range } from '../../../learn/predict/prediction.ts';
import { peakToMean, withLoadFor, withLoad } from '../../../learn/predict/what-if.ts';
import { metricCells, uncertainCells } from '../../../reports/prediction/cells.ts';
import { ConfigError } from '../../../sim/index.ts';

function designOf(components: string, rest = 'duration: 22s') {
  const text = `question: What if?\nnetwork: { latency: none }\ncomponents:\n${components}\n${rest}`;
  const { design, problems } = parseDesign(text, 'test');
  expect(problems).toEqual([]);
  return design;
}

const station = (server: string, rest?: string, clients = 'rate: 40/s') =>
  designOf(
    `  users: { type: clients, ${clients}, calls: { api: { timeout: 1m } } }\n  api: { type: server, ${server} }`,
    rest,
  );

const FOUR = 'cores: 4, service time: exponential 25ms';
const simulate = simulator();
const ask = (design: ReturnType<typeof designOf>, question: Partial<Question> = {}) =>
  predict(design, { seed: '1', replications: 5, ...question }, simulate);
const rowOf = ({ rows }: Prediction, name: string, kind?: string) =>
  rows.find((row) => row.name === name && (kind === undefined || row.kind === kind))!;
const codes = ({ warnings }: Prediction) => warnings.map(({ code }) => code);
const expectNear = (value: number, expected: number, tolerance: number) =>
  expect(Math.abs(value / expected - 1)).toBeLessThan(tolerance);
const contains = ({ low, high }: Range, value: number) => low <= value && value <= high;

/** The quantile of the response time of an M/M/c queue, in µs. */
function responseTime(q: number, lambda: number, mu: number, c: number): number {
  let erlangB = 1;
  for (let k = 1; k <= c; k++) erlangB = ((lambda / mu) * erlangB) / (k + (lambda / mu) * erlangB);
  const waits = erlangB / (1 - (lambda / (c * mu)) * (1 - erlangB));
  const nu = c * mu - lambda;
  const tail = (t: number) =>
    (1 - waits) * Math.exp(-mu * t) + (waits * (nu * Math.exp(-mu * t) - mu * Math.exp(-nu * t))) / (nu - mu);
  let t = 0;
  while (tail(t) > 1 - q) t += 1e-5;
  return t * 1e6;
}

describe('an M/M/4 queue @slow', () => {
  test.each([
    ['more load', { load: 2.5 }, 100, 40, 4],
    ['a slower server', { slower: { api: 2 } }, 40, 20, 4],
    ['fewer cores', { params: { 'api.cores': '3' }, load: 1.5 }, 60, 40, 3],
  ])('with %s has the latency and the limit of the formulas', (_, question, lambda, mu, c) => {
    const prediction = ask(station(FOUR, 'duration: 42s'), question);
    for (const { predicted } of [rowOf(prediction, 'users'), rowOf(prediction, 'api')]) {
      for (const [range, q] of [
        [predicted.p50Us!, 0.5],
        [predicted.p95Us!, 0.95],
      ] as const) {
        expectNear(range.value, responseTime(q, lambda, mu, c), 0.08);
        expect(contains(range, responseTime(q, lambda, mu, c))).toBe(true);
      }
      expectNear(predicted.throughputPerSecond!.value, lambda, 0.04);
    }
    const [{ utilisation, load, ratePerSecond }] = prediction.saturation as [Prediction['saturation'][0]];
    expectNear(utilisation.value, lambda / (c * mu), 0.04);
    expectNear(ratePerSecond.value, c * mu, 0.04);
    expectNear(load.value, (c * mu) / 40, 0.04);
    expect(prediction.warnings).toEqual([]);
  });

  test('has ranges that contain nine of ten further runs, and are not much wider than their spread', () => {
    const design = station(FOUR, 'duration: 12s');
    const p95s = Array.from(
      { length: 60 },
      (_, i) => simulate(withLoad(design, 2.5), `other/${i}`).rows[0]!.metrics.p95Us!,
    );
    const ranges = Array.from({ length: 12 }, (_, i) => predictionInterval('p95Us', p95s.slice(5 * i, 5 * i + 5)));
    const trials = ranges.flatMap((range, i) =>
      p95s.filter((_, k) => Math.floor(k / 5) !== i).map((us) => contains(range, us)),
    );
    expect(trials.filter(Boolean).length / trials.length).toBeGreaterThanOrEqual(0.9);
    const { low, high } = rowOf(ask(design, { load: 2.5, replications: 12 }), 'users').predicted.p95Us!;
    expect(high / low).toBeLessThan((Math.max(...p95s) / Math.min(...p95s)) * 1.5);
  });

  test('is reported as near saturation, and then as saturated', () => {
    expect(codes(ask(station(FOUR, 'duration: 12s'), { load: 3.5 }))).toEqual(['saturated']);
    expect(codes(ask(station(FOUR, 'duration: 12s'), { load: 5 }))).toEqual(['saturated']);
  });

  test('has a latency curve that rises up to its limit', () => {
    const { curve } = ask(station(FOUR, 'duration: 12s'), { hasCurve: true });
    expectNear(curve[0]!.latency.p50Us!.value, responseTime(0.5, 40 * curve[0]!.load, 40, 4), 0.15);
    expectNear(curve.at(-1)!.load, 3.8, 0.06);
    expect(curve.at(-1)!.latency.p50Us!.value).toBeGreaterThan(2 * curve[0]!.latency.p50Us!.value);
  });
});

test('a saturated component does not hide the limit of the one behind it @slow', () => {
  const design = designOf(
    `  users: { type: clients, rate: 50/s, calls: api }
  api: { type: server, service time: 10ms, calls: db }
  db: { type: server, service time: 8ms }`,
    'duration: 12s',
  );
  const { saturation } = ask(design, { load: 4 });
  expect(saturation.map(({ component }) => component)).toEqual(['api', 'db']);
  expectNear(saturation[0]!.ratePerSecond.value, 100, 0.03);
  expectNear(saturation[1]!.ratePerSecond.value, 125, 0.03);
  expectNear(saturation[1]!.utilisation.value, 1.6, 0.1);
});

test('ranges span the ends of uncertain values, unless a parameter sets them', () => {
  const design = station('cores: 4 (2 to unlimited), service time: 25ms ±10%', 'duration: 12s');
  const open = ask(design);
  expect(open.uncertain).toHaveLength(2);
  expectNear(open.saturation[0]!.ratePerSecond.low, 2 / 0.0275, 0.03);
  expect(open.saturation[0]!.ratePerSecond.high).toBe(Infinity);
  expect(contains(rowOf(open, 'users').predicted.p50Us!, 23_000)).toBe(true);
  const known = ask(design, { params: { 'api.cpus': '4' }, slower: { api: 2 } });
  expect(known.uncertain.map(({ param }) => param)).toEqual(['api.service-time']);
  expectNear(known.saturation[0]!.ratePerSecond.low, 4 / 0.055, 0.03);
  expectNear(known.saturation[0]!.ratePerSecond.high, 4 / 0.045, 0.03);
});

test('a replay that misses the recording is marked, and widens the range but does not move the estimate', () => {
  const recorded = 'duration: 12s\nrecorded:\n  users: { rate: 40/s, p50: 15ms }\n  api: { p50: 10.5ms }';
  const prediction = ask(station('cores: 8, service time: 10ms', recorded), { slower: { api: 2 } });
  const users = rowOf(prediction, 'users');
  expect([users.disagrees, rowOf(prediction, 'api').disagrees]).toEqual([['p50Us'], []]);
  expectNear(users.replayed!.p50Us!, 10_000, 0.02);
  expectNear(users.predicted.p50Us!.value, 20_000, 0.02);
  expectNear(users.predicted.p50Us!.high, 30_000, 0.02);
  expect(codes(prediction)).toEqual(['replay-disagrees']);
});

test('entry endpoints, workers and queue delay are predicted @slow', () => {
  const design = designOf(
    `  users: { type: clients, rate: 40/s, endpoints: { home: 75%, buy: 25% }, calls: api }
  api: { type: server, cores: unlimited, endpoints: { home: { service time: 5ms }, buy: { service time: 20ms, calls: jobs } } }
  jobs: { type: queue }
  mail: { type: workers, queue: jobs, service time: exponential 25ms }`,
    'duration: 62s',
  );
  const prediction = ask(design, { slower: { api: 2, mail: 2 } });
  expectNear(rowOf(prediction, 'api.home').predicted.p50Us!.value, 10_000, 0.04);
  expectNear(rowOf(prediction, 'api.buy').predicted.p50Us!.value, 40_000, 0.04);
  expectNear(rowOf(prediction, 'mail').predicted.throughputPerSecond!.value, 10, 0.06);
  // In an M/M/1 queue at 50 %, half a message waits on average, and P(wait > t) = 0.5 exp(-10 t).
  const { backlog, p95Us } = rowOf(prediction, 'jobs', 'queue').predicted;
  expectNear(backlog!.value, 0.5, 0.25);
  expectNear(p95Us!.value, (Math.log(10) / 10) * 1e6, 0.2);
  expect(prediction.saturation.map(({ component }) => component)).toEqual(['mail']);
});

test('the idle slots of workers cost nothing, and the busy ones are all simulated @slow', () => {
  const workers = (fields: string) =>
    designOf(
      `  users: { type: clients, rate: 100/s, reads: 0%, calls: jobs }
  jobs: { type: queue }
  mail: { type: workers, queue: jobs, cores: unlimited, service time: 200ms, ${fields} }`,
      'duration: 12s',
    );
  const unlimited = simulator()(workers('concurrency: unlimited'), '1');
  const ample = simulator()(workers('concurrency: 60'), '1');
  const delayOf = ({ rows }: typeof ample) => rows.find(({ kind }) => kind === 'queue')!.metrics.p99Us!;
  expect(unlimited.events).toBeLessThan(2 * ample.events);
  expectNear(delayOf(unlimited), delayOf(ample), 0.2);
  expect(unlimited.usage.has('mail')).toBe(false);
  expectNear(simulator()(workers('concurrency: 200'), '1').usage.get('mail')!.utilisation, 0.1, 0.1);
});

test('the load factor applies to every step and to closed-loop users', () => {
  const steps = station(FOUR, 'duration: 12s', 'rate: [10/s, 70/s from 6s]');
  const prediction = ask(steps, { load: 2 });
  expectNear(rowOf(prediction, 'users').predicted.throughputPerSecond!.value, 80, 0.06);
  expect(codes(prediction)).toEqual(['saturated']);
  const closed = ask(station('cores: 8, service time: 1ms', 'duration: 12s', 'users: 20'), { load: 3 });
  expectNear(rowOf(closed, 'users').predicted.throughputPerSecond!.value, 60, 0.1);
});

test('a long design is withLoadFor to a bounded amount of work, and keeps its mix of rates', () => {
  const design = withParams(station(FOUR, 'duration: 1h', 'rate: [10/s, 30/s from 30m]'), {});
  expectNear(peakToMean(withLoadFor(design, 10_000_000)), peakToMean(design), 0.001);
  const sample = simulate(withLoadFor(design, 3_000_000), '1');
  let events = 0;
  const counting = (one: typeof design) => {
    events += one.run / 5;
    return { ...sample, events: one.run / 5 };
  };
  const prediction = predict(design, { seed: '1' }, counting);
  expect(codes(prediction)).toContain('undetermined');
  expect(events).toBeLessThan(10_000_000);
  expect(predict(design, { seed: '1', params: { duration: '1h' } }, counting).durationUs).toBe(design.run);
});

test.each<Partial<Question>>([
  { slower: { apy: 2 } },
  { slower: { users: 2 } },
  { params: { 'api.cors': '2' } },
  { load: 1_000 },
])('%j is rejected', (question) => expect(() => ask(station(FOUR, 'duration: 10m'), question)).toThrow(ConfigError));

test('percentiles of too few simulated or recorded requests are marked, and shown without a number', () => {
  const recorded = 'duration: 22s\nrecorded: { api: { requests: 12, p50: 20ms } }';
  const prediction = ask(station(FOUR, recorded, 'rate: 2/s'));
  expect(rowOf(prediction, 'users').tooFewRequests).toEqual(['p99Us']);
  expect(rowOf(prediction, 'api').tooFewRequests).toEqual(['p95Us', 'p99Us']);
  expect(rowOf(prediction, 'api').predicted.p99Us).toBeDefined();
  const [users = []] = metricCells(prediction, 'predicted').rows;
  expect(users.slice(2, 5).map((cell) => /\d/.test(cell))).toEqual([true, true, false]);
});

test('an uncertain distribution is shown with the means of its ends', () => {
  const prediction = ask(station('cores: 4 (3 to 6), service time: between 10ms and 30ms ±10%', 'duration: 4s'));
  expect(uncertainCells(prediction).rows).toEqual([
    ['api.cores', '4', '3 to 6'],
    ['api.service-time', 'mean 20 ms', '18 ms to 22 ms'],
  ]);
});
