import { readFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { run } from '../../sim/index.ts';
import { parseDesign, scenarioOf } from '../../design/index.ts';

const example = (name) => readFileSync(`examples/designs/${name}.yaml`, 'utf8');

const document = (parts, rest = '') => `question: x
run: 8s
parts:
  app: { is: clients, rate: 40/s, reads: 0%, until: 4s, calls: { a: { timeout: 100ms, retries: 3 } } }
  ${parts.join('\n  ')}
${rest}
`;

function ran(source) {
  const { design, problems } = parseDesign(source, 'x');
  expect(problems).toEqual([]);
  return run(scenarioOf(design), { seed: '1' });
}

test.each([
  ['at once', 'violated'],
  ['with checkpoint', 'held'],
])('crashing windows that answer %s have %s their promise', (answers, status) => {
  expect(ran(example('counted-twice').replace('at once | with checkpoint', answers)).status).toBe(status);
});

test.each(['slides: every 250ms', 'sessions: yes'])('windows with %s count each event once', (kind) => {
  const parts = ['a: { is: stream }', `b: { is: windows, follows: a, size: 1s, ${kind} }`];
  const rest = 'faults: [{ crash: b.results, at: 3s, for: 1s }]\npromises: { windows: each event once }';
  expect(ran(document(parts, rest)).status).toBe('held');
});

test.each([
  ['before', 'violated'],
  ['after', 'violated'],
  ['together', 'held'],
])('a crashing processor that commits %s has %s its promise', (commits, status) => {
  expect(ran(example('billed-twice').replace('after | together', commits)).status).toBe(status);
});

test('a log takes a request once, however often its answer is late', () => {
  const rest = 'faults: [{ clog: a -> app, at: 2s, for: 1s }]\npromises: { effects: once each }';
  expect(ran(document(['a: { is: log }', 'b: { is: processor, follows: a }'], rest)).status).toBe('held');
});

test('a log without brokers gives up, and does not say that the message is not there', () => {
  const source = document(['a: { is: log }'], 'faults: [{ crash: a.brokers, at: 500ms }]');
  const [first] = ran(source.replace('100ms, retries: 3', '6s')).operations;
  expect([first.outcome, Math.round((first.completedAt - first.invokedAt) / 1e6)]).toEqual(['info', 3]);
});

test.each([
  ['offset', 'violated'],
  ['cursor', 'held'],
  ['snapshot', 'held'],
])('pages of a growing list by %s have %s their promise', (by, status) => {
  const parts = ['a: { is: database, isolation: repeatable read }', `b: { is: page reader, lists: a, by: ${by} }`];
  expect(ran(document(parts, 'promises: { pages: each row once }')).status).toBe(status);
});

test('pages of an empty list are not judged', () => {
  const parts = ['a: { is: server }', 'db: { is: database }', 'b: { is: page reader, lists: db }'];
  expect(ran(document(parts, 'promises: { pages: each row once }')).verdicts).toMatchObject([{ unjudged: true }]);
});

test.each([
  ['lsm', 'crash', 'held'],
  ['btree', 'crash', 'held'],
  ['lsm', 'wipe', 'violated'],
  ['btree', 'wipe', 'violated'],
])('writes to an %s store over a %s are %s', (engine, fault, status) => {
  const rest = `faults: [{ ${fault}: a, at: 3s, for: 200ms }]\npromises: { writes: never lost }`;
  expect(ran(document([`a: { is: store, engine: ${engine} }`], rest)).status).toBe(status);
});

test.each([
  ['an engine with replicas', ['a: { is: store, engine: lsm, replicas: "1, async" }'], '', '`engine` or `replicas`'],
  [
    'a sliding session',
    ['a: { is: stream }', 'b: { is: windows, follows: a, size: 1s, sessions: yes, slides: every 1s }'],
    '',
    'do not slide',
  ],
  [
    'a gap between windows',
    ['a: { is: stream }', 'b: { is: windows, follows: a, size: 1s, slides: every 2s }'],
    '',
    'at most their `size`',
  ],
  [
    'a snapshot under read committed',
    ['a: { is: database }', 'b: { is: page reader, lists: a, by: snapshot }'],
    '',
    'keeps no snapshot',
  ],
  [
    'an end before the beginning',
    ['a: { is: log }', 'b: { is: clients, rate: 1/s, until: 1s, calls: a }'],
    '',
    'begin at 1s',
  ],
  ['a processor of a queue', ['a: { is: queue }', 'b: { is: processor, follows: a }'], '', 'a is no log'],
  ['a fourth broker', ['a: { is: log }'], 'faults: [{ crash: a.brokers.4, at: 1s }]', 'a.brokers.3'],
])('%s is refused', (_, parts, rest, said) => {
  expect(parseDesign(document(parts, rest), 'x').problems).toMatchObject([{ message: expect.stringContaining(said) }]);
});

test('events that a stream has acknowledged and lost are missed in the windows', () => {
  const faults = 'faults: [{ crash: b, at: 500ms, for: 3s }, { wipe: a, at: 3s, for: 100ms }]';
  const parts = ['a: { is: stream }', 'b: { is: windows, follows: a, size: 1s }'];
  expect(ran(document(parts, `${faults}\npromises: { windows: each event once }`)).status).toBe('violated');
});

test.each([
  ['clients of another part', 'others: { is: clients, rate: 9/s, calls: c }\n  c: { is: stream }'],
  ['the probes of a monitor', 'watch: { is: monitor, calls: a }'],
])('a processor owes no effect to %s', (_, beside) => {
  const parts = ['a: { is: log }', 'b: { is: processor, follows: a }', beside];
  expect(ran(document(parts, 'promises: { effects: once each }')).status).toBe('held');
});

test('the lists of a page reader are no late requests', () => {
  const parts = ['a: { is: database }', 'b: { is: page reader, lists: a }'];
  expect(ran(document(parts, 'promises: { latency: 99% within 20ms }')).status).toBe('held');
});

const WINDOWS = ['a: { is: stream }', 'b: { is: windows, follows: a, size: 1s }'];

test('events that a clock has made late are missed in the windows', () => {
  const faults = 'faults: [{ clock-offset: a, by: 3s, at: 1500ms, for: 500ms }]';
  expect(ran(document(WINDOWS, `${faults}\npromises: { windows: each event once }`)).status).toBe('violated');
});

test('windows that hold say how many events they have counted', () => {
  const { verdicts, operations } = ran(document(WINDOWS, 'promises: { windows: each event once }'));
  expect(verdicts[0].message).toContain(`what ${operations.length} events add up to`);
});

test.each([
  ['payments', 'payments: charged once', []],
  ['endpoint', 'effects: once each', []],
  ['stream', 'windows: each event once', [WINDOWS[1]]],
  ['queue', 'messages: never lost', ['b: { is: workers, takes from: a }']],
])(
  'a part that is %s keeps its promise to clients that also write to a store, and to those that do not',
  (kind, promise, more) => {
    const parts = [
      `a: { is: ${kind} }`,
      'web: { is: clients, rate: 20/s, reads: 50%, until: 4s, calls: api }',
      'api: { is: server, calls: { a: { for: writes }, db: {} } }',
      'db: { is: store }',
    ];
    expect(ran(document([...parts, ...more], `promises: { ${promise} }`)).status).toBe('held');
  },
);
