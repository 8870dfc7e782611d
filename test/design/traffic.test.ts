import { describe, expect, test } from '@jest/globals';
import { defineComponent, designToTypeScript, parseDesign, scenarioOf } from '../../design/index.ts';
import { rateSchedule, stepsOf } from '../../design/core/rate-schedule.ts';
import { parseValue } from '../../design/core/yaml-tree.ts';
import { rateOption, requestCounter } from '../../design/framework/load-profile.ts';
import { scaleOf } from '../../design/language/field-scale.ts';
import { client, openLoop, requestMix } from '../../models/index.ts';
import { defineActor, defineScenario, holds, run, s } from '../../sim/index.ts';
import { designOf, problemPaths, requestsBetween, runLines } from '../support/run-design.ts';

const withClients = (fields, seconds = 5, server = 'service time: none') => ({
  seconds,
  parts: [`users: { type: clients, calls: api, ${fields} }`, `api: { type: server, ${server} }`],
});

/** A Poisson count is within four standard deviations of its mean. */
const expectCount = (count, mean) => expect(Math.abs(count - mean)).toBeLessThanOrEqual(4 * Math.sqrt(mean));

const cycle = (min, max, period, peak) => (t) =>
  min + ((max - min) * (1 + Math.cos((2 * Math.PI * (t - peak)) / period))) / 2;

const SCHEDULES = [
  ['[100/s, ramp to 500/s from 2s over 4s]', (t) => Math.min(500, 100 + 100 * Math.max(0, t - 2))],
  ['ramp to 400/s over 8s', (t) => Math.min(400, 50 * t)],
  ['[400/s, ramp down to 0/s over 4s at 3s, 60/s at 7s]', (t) => (t < 3 ? 400 : t < 7 ? 400 - 100 * (t - 3) : 60)],
  ['[ramp to 400/s over 8s, spike to 900/s at 3s for 2s]', (t) => (t >= 3 && t < 5 ? 900 : Math.min(400, 50 * t))],
  ['{ min: 50/s, max: 450/s, period: 8s }', cycle(50, 450, 8, 4)],
  [
    '[30/s, { min: 0/s, max: 300/s, period: 6s, peak at: 2s, from: 3s }, spike to 0/s at 7s for 1s]',
    (t) => (t < 3 ? 30 : t >= 7 && t < 8 ? 0 : cycle(0, 300, 6, 2)(t)),
  ],
  ['200/s from 4s', (t) => (t < 4 ? 0 : 200)],
];

function integrate(rate, from, until) {
  let sum = 0;
  for (let i = 0; i < 4000; i++) sum += rate(from + ((i + 0.5) * (until - from)) / 4000);
  return (sum * (until - from)) / 4000;
}

describe('rate schedules', () => {
  test.each(SCHEDULES)('clients follow %s, and the size estimate is its integral', (text, rate) => {
    const result = runLines(withClients(`rate: ${text}`, 10));
    const counter = requestCounter(stepsOf(rateSchedule.parse(parseValue(text))));
    for (let from = 1; from < 9; from++) {
      const expected = integrate(rate, from, from + 1);
      expectCount(requestsBetween(result, from, from + 1).length, expected);
      expect(counter(s(from), s(from + 1))).toBeCloseTo(expected, 2);
    }
  });

  test.each(SCHEDULES.slice(0, -1))('capacity scales %s by its peak', (text, rate) => {
    const scale = scaleOf(rateSchedule, rateSchedule.parse(parseValue(text)));
    const doubled = scale.valueAt(scale.start * 2);
    const shape = rateOption(stepsOf(rateSchedule.parse(parseValue(doubled))), (models) => models);
    expect(scale.amountOf(doubled)).toBe(scale.start * 2);
    for (let t = 0.25; t < 10; t += 0.5) expect(shape.at(s(t))).toBeCloseTo(2 * rate(t), 4);
  });

  test('each field of a cycle is a parameter, and explain prints its rates as numbers', () => {
    const design = designOf(withClients('rate: { min: 10/s, max: 30/s | 90/s, period: 4s }'));
    expect(design.variants.map(({ param }) => param)).toEqual(['users.rate.max']);
    expect(designToTypeScript(design, { 'users.rate.min': '20/s' })).toMatch(/mean: 25, swing: 0.2, period: '4s'/);
    expect(() => run(scenarioOf(design), { seed: '1', params: { 'users.rate.min': '40/s' } })).toThrow(/users\.rate/);
  });

  test.each([
    ['rate: [100/s, ramp to 500/s from 2s over 4s, 10/s from 3s]', 'components.users.rate'],
    ['rate: [1/s, spike to 5/s at 1s for 2s, spike to 9/s at 2s for 1s]', 'components.users.rate'],
    ['rate: ramp to 5/s over 0s', 'components.users.rate'],
    ['rate: ramp to 9000000/s over 4s', 'components.users.rate'],
    ['rate: { min: 9/s, max: 5/s }', 'components.users.rate'],
    ['rate: { min: 9/s, max: 50 }', 'components.users.rate.max'],
    ['rate: { min: 1000000/s, max: 9000000/s, period: 1s }', 'components.users.rate'],
    ['keys: 5', 'components.users'],
    ['rate: 5/s, users: 5', 'components.users.users'],
    ['rate: 5/s, think time: 1s', 'components.users.think time'],
    ['users: 100000, think time: none', 'components.users.users'],
    ['rate: 5/s, skew: 11', 'components.users.skew'],
    ['rate: 5/s, priority: urgent', 'components.users.priority'],
    ['rate: 5/s, endpoint: search', 'components.users.endpoint'],
    ['rate: 5/s, endpoints: { a: 20%, b: 20% }', 'components.users.endpoints'],
  ])('rejects %s', (fields, path) => {
    expect(problemPaths(withClients(fields))).toEqual([path]);
  });
});

describe('closed-loop users', () => {
  test.each(['500ms', 'exponential 500ms'])('send N / (Z + R) requests per second from the start with %s', (think) => {
    const result = runLines(withClients(`users: 100, think time: ${think}`));
    expectCount(requestsBetween(result, 1, 1.25).length, 50);
    expectCount(requestsBetween(result, 1, 4).length, 600);
  });

  test('slow down with a saturated server', () => {
    const result = runLines(withClients('users: 20, think time: none', 5, 'service time: 10ms'));
    const requests = requestsBetween(result, 2, 4);
    expect(requests).toHaveLength(200);
    expect(requests.every(({ outcome }) => outcome === 'ok')).toBe(true);
  });

  test('without think time let time pass while a circuit breaker rejects every request', () => {
    const result = runLines({
      seconds: 3,
      parts: [
        'users: { type: clients, users: 1, think time: none, calls: { api: { circuit breaker: after 1 failure for 9s } } }',
        'api: { type: server }',
      ],
      faults: ['crash: api, at: 500ms'],
    });
    expect(requestsBetween(result).length).toBeLessThanOrEqual(1000);
  });
});

describe('requests', () => {
  const recorder = (seen) =>
    defineActor({ role: 'server', init: () => ({}), on: { ask: (_s, ask) => (seen.push(ask), { by: 'api' }) } });

  test.each([
    ['uniform', 1 / 4],
    ['2', 1 / (1 + 1 / 4 + 1 / 9 + 1 / 16)],
  ])('with skew %s, the first key has its Zipf share', (skew, share) => {
    const requests = requestsBetween(runLines(withClients(`rate: 300/s, keys: 4, skew: ${skew}`)));
    expectCount(requests.filter(({ key }) => key === 'k1').length, requests.length * share);
  });

  test('carry the priority of their client group', () => {
    const seen = [];
    const source = `question: x\nduration: 3s\nuses: { spy: ./spy.ts }\ncomponents:
  a: { type: clients, rate: 20/s, priority: low, calls: api }
  b: { type: clients, rate: 20/s, priority: 7, calls: api }
  c: { type: clients, rate: 20/s, calls: api }
  api: { type: spy }`;
    run(scenarioOf(parseDesign(source, 'x').design, { spy: defineComponent(() => ({ actor: recorder(seen) })) }), {
      seed: '1',
    });
    const kinds = new Set(seen.map(({ operation, priority }) => `${operation[0]} ${priority}`));
    expect([...kinds].toSorted()).toEqual(['a 3', 'b 7', 'c undefined']);
  });

  test('name endpoints in proportion to their weights', () => {
    const seen = [];
    const mix = requestMix({
      endpoints: [
        ['search', 1],
        ['home', 4],
      ],
    });
    const build = ({ world }) => {
      const target = world.node('api', { actor: recorder(seen) });
      world.node('users', { actor: client({ ...mix, target, workload: openLoop({ rate: 1000 }) }) });
    };
    run(defineScenario({ name: 'mix', question: 'x', duration: '1s', build, checks: () => [], expect: holds() }), {
      seed: '1',
    });
    expectCount(seen.filter(({ endpoint }) => endpoint === 'search').length, seen.length / 5);
    expect(() => requestMix({ endpoints: [['home', 0]] })).toThrow(/endpoints/);
  });
});

describe('endpoints', () => {
  const server = 'cores: 99, service time: none, endpoints: { search: { latency: 50ms }, home: {} }';

  test('get their share of the requests', () => {
    const requests = requestsBetween(
      runLines(withClients('rate: 200/s, endpoints: { search: 20%, home: 80% }', 5, server)),
    );
    expectCount(requests.filter((one) => one.completedAt - one.invokedAt >= 50_000).length, requests.length / 5);
  });

  test('must exist on a server that the clients reach, in every variant', () => {
    expect(problemPaths(withClients('rate: 5/s, endpoint: home | search', 5, server))).toEqual([]);
    expect(problemPaths(withClients('rate: 5/s, endpoint: home | serch', 5, server))).toEqual([
      'components.users.endpoint',
    ]);
  });
});
