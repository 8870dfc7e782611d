import { describe, expect, test } from '@jest/globals';
import { designToTypeScript, parseDesign, scenarioOf } from '../../design/index.ts';
import { run, s } from '../../sim/index.ts';
import { counterOf, requestsBetween, withShortTimers } from '../support/short-timers.ts';

const sourceOf = (components, actions, faults = []) =>
  [
    'question: x',
    'duration: 7s',
    'components:',
    ...components.map((line) => `  ${line}`),
    ...(actions.length === 0 ? [] : [`actions: [${actions.map((one) => `{ ${one} }`).join(', ')}]`]),
    `faults: [${faults.map((one) => `{ ${one} }`).join(', ')}]`,
  ].join('\n');

function designOf(source) {
  const { design, problems } = parseDesign(source, 'design');
  expect(problems).toEqual([]);
  return design;
}

const runOf = (source, params = {}, options = {}) =>
  run(scenarioOf(withShortTimers(designOf(source))), { seed: '1', params, ...options });
const served = (result, from, to) => requestsBetween(result, from, to).filter(({ outcome }) => outcome === 'ok').length;
const expectAbout = (count, expected) => expect(Math.abs(count - expected)).toBeLessThanOrEqual(2);

const limited = (rate = '20/s') => [
  'users: { type: clients, rate: 300/s, calls: gate }',
  `gate: { type: rate limiter, rate: ${rate}, calls: api }`,
  'api: { type: server }',
];
const RAISE = 'set limit: gate, to: 60/s, at: 3s';

describe('set limit', () => {
  test.each([
    ['an action', sourceOf(limited(), [RAISE])],
    ['a step of the rate', sourceOf(limited('[20/s, 60/s from 3s]'), [])],
  ])('%s raises the limit at its time, without a burst, and leaves a mark', (_form, source) => {
    const result = runOf(source);
    expectAbout(served(result, 2, 3), 20);
    expectAbout(served(result, 3, 5), 120);
    expect(JSON.stringify(result.metrics.marks.filter(({ name }) => name === 'action 1'))).toContain(String(s(3)));
  });

  test('a lowered limit also cuts the tokens that have built up', () => {
    const result = runOf(sourceOf(limited('unlimited'), ['set limit: gate, to: 10/s, at: 2s']));
    expectAbout(served(result, 2, 6), 10 + 40);
  });

  test('the new limit survives a restart of the limiter', () => {
    expectAbout(served(runOf(sourceOf(limited(), [RAISE], ['restart: gate, at: 4s'])), 5, 6), 60);
  });

  test('the operator retries while the limiter is down, and keeps the order of the actions', () => {
    const actions = ['set limit: gate, to: 40/s, at: 3.1s', RAISE];
    const result = runOf(sourceOf(limited(), actions, ['crash: gate, at: 2s, for: 2s']));
    expectAbout(served(result, 5, 6), 40);
    expect(counterOf(result, 'operator.actions', 'orders')).toBe(2);
    expect(counterOf(result, 'operator.actions', 'retries')).toBeGreaterThan(0);
  });
});

describe('the actions section', () => {
  const source = sourceOf(limited(), ['set limit: gate, to: 60/s | 90/s | none, at: 3s']);

  test('has variants and parameters, and stays when the faults are replaced', () => {
    expectAbout(served(runOf(source, { 'actions.0.to': '90/s' }, { faults: [] }), 3, 4), 90);
    expectAbout(served(runOf(source, { 'actions.0.at': '4s' }), 3, 4), 20);
    expect(() => runOf(source, { 'actions.0.at': '9s' })).toThrow(/actions\.0\.at/);
    expect(() => runOf(source, { 'actions.0.set-limit': 'api' })).toThrow(/rate limiter/);
  });

  test.each([{ actions: 'none' }, { 'actions.0.to': 'none' }])(
    'with %j, the design runs as without actions',
    (params) => {
      expect(runOf(source, params).digest).toBe(runOf(sourceOf(limited(), [])).digest);
    },
  );

  test('is printed by explain', () => {
    expect(designToTypeScript(designOf(source))).toMatch(/scheduledOperator\([^]*at: '3s'[^]*rate: 60, per: 1000000/);
  });

  test.each([
    ['set limit: api, to: 5/s, at: 1s', 'actions.0.set limit'],
    ['set limit: gat, to: 5/s, at: 1s', 'actions.0.set limit'],
    ['set limit: gate.1, to: 5/s, at: 1s', 'actions.0.set limit'],
    ['set limit: gate, to: 5, at: 1s', 'actions.0.to'],
    ['set limit: gate, to: 9000000000/h, at: 1s', 'actions.0.to'],
    ['set limit: gate, at: 1s', 'actions.0'],
    ['set limit: gate, to: 5/s, at: 7s', 'actions.0.at'],
    ['crash: gate, at: 1s', 'actions.0'],
    ['scale: gate, to: 2, at: 1s', 'actions.0.scale'],
  ])('rejects %s', (action, path) => {
    expect(parseDesign(sourceOf(limited(), [action]), 'x').problems.map((one) => one.path)).toEqual([path]);
  });
});

describe('scale', () => {
  const workers = (fields = '') => [
    'users: { type: clients, rate: 60/s, calls: jobs }',
    'jobs: { type: queue }',
    `crew: { type: workers, queue: jobs, service time: 100ms, ${fields} }`,
  ];
  const done = ({ operations }, from, to) =>
    operations.filter(({ f, invokedAt }) => f === 'process' && invokedAt >= s(from) && invokedAt < s(to));

  test('adds and removes workers, which finish their jobs and remember the order', () => {
    const actions = ['scale: crew, to: 3, at: 2s', 'scale in: crew, to: 0, at: 5s'];
    const result = runOf(sourceOf(workers(), actions, ['restart: crew.3, at: 2.5s', 'restart: crew.1, at: 6s']));
    expectAbout(done(result, 1, 2).length, 10);
    expectAbout(done(result, 3, 5).length, 59);
    expect(done(result, 5.1, 7)).toEqual([]);
    expect(done(result, 3, 7).every(({ outcome }) => outcome === 'ok')).toBe(true);
  });

  test('applies to workers with an inbox', () => {
    const components = [...workers('inbox: yes, calls: db'), 'db: { type: sql database }'];
    const result = runOf(sourceOf(components, ['scale: crew, to: 2, at: 4s']));
    const times = result.operations.filter(({ client }) => client.startsWith('crew.2')).map((one) => one.invokedAt);
    expect(Math.floor(Math.min(...times) / s(1))).toBe(4);
  });
});

test('flush empties the named cache nodes', () => {
  const components = [
    'users: { type: clients, rate: 100/s, keys: 20, skew: uniform, calls: api }',
    'api: { type: server, calls: { db: { cache: redis } } }',
    'redis: { type: cache, instances: 2 }',
    'db: { type: kv store }',
  ];
  const extraMisses = (target) => {
    const [before, after] = [[], [`flush: ${target}, at: 3s`]].map((actions) => runOf(sourceOf(components, actions)));
    return ['redis.1', 'redis.2'].map((node) => counterOf(after, node, 'misses') - counterOf(before, node, 'misses'));
  };
  const [first, second] = extraMisses('redis');
  expectAbout(first + second, 20);
  expect(extraMisses('redis.2')).toEqual([0, second]);
});

describe('failover', () => {
  const stored = (type, fields) => [
    'users: { type: clients, rate: 40/s, reads: 0%, calls: api }',
    'api: { type: server, calls: db }',
    `db: { type: ${type}, ${fields} }`,
  ];
  const primaries = ({ nodes }) => nodes.filter(({ phase }) => phase === 'primary').map(({ id }) => id);

  test.each(['kv store', 'sql database'])('switches a %s over and back without losing a write @slow', (type) => {
    const components = stored(type, 'replicas: 2, replication lag: 100ms, zones: [a, b, c]');
    const there = runOf(`${sourceOf(components, ['failover: db, to: c, at: 2s'])}\nchecks: { writes: durable }`);
    expect(primaries(there)).toEqual(['db.3']);
    expect(there.verdicts.map(({ status }) => status)).toEqual(['held']);
    expect(primaries(runOf(sourceOf(components, ['failover: db, at: 2s', 'fail back: db, at: 4s'])))).toEqual(['db.1']);
  });

  test('promotes a replica of every shard by hand', () => {
    const components = stored('kv store', 'replicas: 1, shards: 2, failover: never');
    const result = runOf(sourceOf(components, ['failover: db, at: 4s'], ['crash: [db-1.1, db-2.1], at: 2s']));
    expect(served(result, 2.1, 3)).toBe(0);
    expect(served(result, 5, 6)).toBe(requestsBetween(result, 5, 6).length);
  });

  test.each([
    ['cores: 1', 'failover: db, at: 1s', 'actions.0.failover'],
    ['replicas: 1', 'failover: db, to: db.3, at: 1s', 'actions.0.to'],
  ])('with %s, rejects %s', (fields, action, path) => {
    const { problems } = parseDesign(sourceOf(stored('kv store', fields), [action]), 'x');
    expect(problems.map((one) => one.path)).toEqual([path]);
  });
});
