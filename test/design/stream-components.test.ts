import { readFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { run } from '../../sim/index.ts';
import { parseDesign, scenarioOf } from '../../design/index.ts';
import { withShortTimers } from '../support/short-timers.ts';

const example = (name) => readFileSync(`examples/designs/${name}.yaml`, 'utf8');

const document = (parts, rest = '') => `question: x
duration: 8s
components:
  app: { type: clients, rate: 40/s, reads: 0%, until: 4s, calls: { a: { timeout: 100ms, retries: 3 } } }
  ${parts.join('\n  ')}
${rest}
`;

function ran(source) {
  const { design, problems } = parseDesign(source, 'x');
  expect(problems).toEqual([]);
  return run(scenarioOf(withShortTimers(design)), { seed: '1' });
}

test.each([
  ['immediately', 'violated'],
  ['on checkpoint', 'held'],
])('with `emit: %s`, the check of a crashing window aggregator is %s', (answers, status) => {
  expect(ran(example('counted-twice').replace('immediately | on checkpoint', answers)).status).toBe(status);
});

test.each(['slide: every 250ms', 'sessions: yes'])('windows with %s count each event once', (kind) => {
  const parts = ['a: { type: stream }', `b: { type: window aggregator, source: a, size: 1s, ${kind} }`];
  const rest = 'faults: [{ crash: b.results, at: 3s, for: 1s }]\nchecks: { windows: exactly once }';
  expect(ran(document(parts, rest)).status).toBe('held');
});

test.each([
  ['before', 'violated'],
  ['after', 'violated'],
  ['transactional', 'held'],
])('with `commit: %s`, the check of a crashing log processor is %s @slow', (commits, status) => {
  expect(ran(example('billed-twice').replace('after | transactional', commits)).status).toBe(status);
});

test('a log appends a request once, however often its response is late', () => {
  const rest = 'faults: [{ clog: a -> app, at: 2s, for: 1s }]\nchecks: { effects: exactly once }';
  expect(
    ran(document(['a: { type: partitioned log, deduplication: yes }', 'b: { type: log processor, source: a }'], rest))
      .status,
  ).toBe('held');
});

test('a write to a log without brokers times out with an unknown outcome', () => {
  const source = document(['a: { type: partitioned log }'], 'faults: [{ crash: a.brokers, at: 500ms }]');
  const [first] = ran(source.replace('100ms, retries: 3', '6s')).operations;
  expect([first.outcome, Math.round((first.completedAt - first.invokedAt) / 1e6)]).toEqual(['info', 3]);
});

test.each([
  ['offset', 'violated'],
  ['cursor', 'held'],
  ['snapshot', 'held'],
])('with `pagination: %s`, the check of a growing list is %s', (by, status) => {
  const parts = [
    'a: { type: sql database, isolation: repeatable read }',
    `b: { type: paginator, source: a, pagination: ${by} }`,
  ];
  expect(ran(document(parts, 'checks: { pages: each row once }')).status).toBe(status);
});

test('the pages of an empty list are not evaluated', () => {
  const parts = ['a: { type: server }', 'db: { type: sql database }', 'b: { type: paginator, source: db }'];
  expect(ran(document(parts, 'checks: { pages: each row once }')).verdicts).toMatchObject([{ unjudged: true }]);
});

test.each([
  ['lsm', 'crash', 'held'],
  ['btree', 'crash', 'held'],
  ['lsm', 'wipe', 'violated'],
  ['btree', 'wipe', 'violated'],
])('with the engine %s and a %s fault, the check for lost writes is %s', (engine, fault, status) => {
  const rest = `faults: [{ ${fault}: a, at: 3s, for: 200ms }]\nchecks: { writes: never lost }`;
  expect(ran(document([`a: { type: kv store, engine: ${engine} }`], rest)).status).toBe(status);
});

test.each([
  [
    'an engine with replicas',
    ['a: { type: kv store, engine: lsm, replicas: "1, async" }'],
    '',
    '`engine` or `replicas`',
  ],
  [
    'a sliding session',
    ['a: { type: stream }', 'b: { type: window aggregator, source: a, size: 1s, sessions: yes, slide: every 1s }'],
    '',
    'cannot slide',
  ],
  [
    'a gap between windows',
    ['a: { type: stream }', 'b: { type: window aggregator, source: a, size: 1s, slide: every 2s }'],
    '',
    'at most `size`',
  ],
  [
    'a snapshot under read committed',
    ['a: { type: sql database }', 'b: { type: paginator, source: a, pagination: snapshot }'],
    '',
    'a new snapshot for each page',
  ],
  [
    'clients that stop before they start',
    ['a: { type: partitioned log }', 'b: { type: clients, rate: 1/s, until: 1s, calls: a }'],
    '',
    'start at 1s',
  ],
  [
    'a processor of a queue',
    ['a: { type: queue }', 'b: { type: log processor, source: a }'],
    '',
    'of type partitioned log',
  ],
  ['a fourth broker', ['a: { type: partitioned log }'], 'faults: [{ crash: a.brokers.4, at: 1s }]', 'a.brokers.3'],
])('%s is rejected', (_, parts, rest, said) => {
  expect(parseDesign(document(parts, rest), 'x').problems).toMatchObject([{ message: expect.stringContaining(said) }]);
});

test('events that a stream acknowledged and then lost are reported as missing from the windows', () => {
  const faults = 'faults: [{ crash: b, at: 500ms, for: 3s }, { wipe: a, at: 3s, for: 100ms }]';
  const parts = ['a: { type: stream }', 'b: { type: window aggregator, source: a, size: 1s }'];
  expect(ran(document(parts, `${faults}\nchecks: { windows: exactly once }`)).status).toBe('violated');
});

test.each([
  ['clients of another part', 'others: { type: clients, rate: 9/s, calls: c }\n  c: { type: stream }'],
  ['the probes of a monitor', 'watch: { type: monitor, calls: a }'],
])('a log processor is not expected to have effects for %s', (_, beside) => {
  const parts = ['a: { type: partitioned log }', 'b: { type: log processor, source: a }', beside];
  expect(ran(document(parts, 'checks: { effects: exactly once }')).status).toBe('held');
});

test('the listings of a paginator do not count as late requests', () => {
  const parts = ['a: { type: sql database }', 'b: { type: paginator, source: a }'];
  expect(ran(document(parts, 'checks: { latency: 99% within 20ms }')).status).toBe('held');
});

const WINDOWS = ['a: { type: stream }', 'b: { type: window aggregator, source: a, size: 1s }'];

test('events that clock skew makes late are reported as missing from the windows', () => {
  const faults = 'faults: [{ clock-offset: a, by: 3s, at: 1500ms, for: 500ms }]';
  expect(ran(document(WINDOWS, `${faults}\nchecks: { windows: exactly once }`)).status).toBe('violated');
});

test('a window check that holds reports the number of events counted', () => {
  const { verdicts, operations } = ran(document(WINDOWS, 'checks: { windows: exactly once }'));
  expect(verdicts[0].message).toContain(`${operations.length} events`);
});

test.each([
  ['payment service', 'payments: charged once', []],
  ['webhook receiver', 'effects: exactly once', []],
  ['stream', 'windows: exactly once', [WINDOWS[1]]],
  ['queue', 'messages: never lost', ['b: { type: workers, queue: a }']],
])(
  'the check of a %s holds for clients that also write to a store, and for those that do not',
  (kind, promise, more) => {
    const parts = [
      `a: { type: ${kind} }`,
      'web: { type: clients, rate: 20/s, reads: 50%, until: 4s, calls: api }',
      'api: { type: server, calls: { a: { for: writes }, db: {} } }',
      'db: { type: kv store }',
    ];
    expect(ran(document([...parts, ...more], `checks: { ${promise} }`)).status).toBe('held');
  },
);
