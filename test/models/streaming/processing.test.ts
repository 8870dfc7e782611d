import { describe, expect, test } from '@jest/globals';
import { constant, crash, defineScenario, holds, linkDelay, ms, run, s, uniform } from '../../../sim/index.ts';
import {
  checkpointCoordinator,
  client,
  eventPattern,
  eventSource,
  matchPattern,
  emptyPatternState,
  openLoop,
  recordedEvents,
  resultSink,
  sessionWindows,
  slidingWindows,
  addToPattern,
  tumblingWindows,
  windowResults,
  windowWorker,
} from '../../../models/index.ts';

const SECOND = tumblingWindows('1s');

/** Runs two sources, two workers and a sink, and returns their final states. */
function processed({ worker = {}, source = {}, devices = {}, faults = [], until = s(6), duration = s(10), watch }) {
  const end = {};
  run(
    defineScenario({
      name: 'streaming',
      question: 'What do the windows say?',
      duration,
      recovery: false,
      build({ world }) {
        const sources = ['s1', 's2'].map((name) =>
          world.node(name, { actor: eventSource({ idleAfter: ms(500), ...source, ...source[name] }) }),
        );
        world.node('coordinator', { actor: checkpointCoordinator({ sources }) });
        const sink = world.node('sink', { actor: resultSink({ workers: 2 }) });
        for (const part of [1, 2]) {
          const actor = windowWorker({ sources, sink, windowing: SECOND, part, parts: 2, ...worker });
          world.node(`w${part}`, { actor });
        }
        sources.forEach((target, i) => {
          const workload = openLoop({ rate: 50, until: devices[target.id]?.until ?? until });
          const operations = recordedEvents({ keys: 4, delay: devices.delay ?? constant(ms(5)) });
          world.node(`d${i + 1}`, { actor: client({ ...operations, ...devices.does, target, workload }) });
        });
        return {};
      },
      faults: () => faults,
      checks: () => [
        {
          name: 'end',
          kind: 'history',
          promise: 'none',
          watches: () => (watch === undefined ? [] : ['sink']),
          begin: (view) => ({
            handled: () => watch?.(view),
            finish() {
              for (const { id, state } of view.nodes) end[id] = structuredClone(state);
              return { check: 'end', kind: 'history', status: 'held', message: '' };
            },
          }),
        },
      ],
      expect: holds(),
    }),
    { seed: '1' },
  );
  return end;
}

const eventsOf = (source, length = Infinity) =>
  source.log.slice(0, length).flatMap((entry) => (entry.kind === 'event' ? [entry.event] : []));

const textOf = ({ key, start, end, value }) => `${key} ${start}–${end}: ${value}`;
const found = ({ sink }) => [...sink.rows.values()].map(textOf).toSorted();

/** Computes the expected results from all events except those that the sink knows were too late. */
function expected({ s1, s2, sink }, rule = {}) {
  const missed = new Set(sink.missed.map(({ id, start }) => `${id} ${start}`));
  return windowResults(
    { windowing: SECOND, aggregate: 'sum', ...rule },
    [...eventsOf(s1), ...eventsOf(s2)],
    ({ id }, { start }) => !missed.has(`${id} ${start}`),
  )
    .map(textOf)
    .toSorted();
}

test('each window’s result is the aggregate of its events', () => {
  const end = processed({});
  expect(expected(end).length).toBeGreaterThan(20);
  expect(found(end)).toEqual(expected(end));
  expect(end.sink.missed).toEqual([]);
});

describe('events that arrive behind the watermark', () => {
  const late = { devices: { delay: uniform(0, ms(900)) }, source: { outOfOrder: ms(50) } };

  test('are dropped and reported without allowed lateness', () => {
    const end = processed(late);
    expect(end.sink.missed.length).toBeGreaterThan(20);
    expect(found(end)).toEqual(expected(end));
  });

  test('update the results of windows within the allowed lateness', () => {
    const end = processed({ ...late, worker: { lateness: s(1) } });
    expect(end.sink.missed).toEqual([]);
    expect(found(end)).toEqual(expected(end));
  });
});

describe('an idle source', () => {
  const quiet = { devices: { s2: { until: s(1.5) } } };
  const newest = (end) => Math.max(...[...end.sink.rows.values()].map((row) => row.end));

  test('holds back all results', () => {
    expect(newest(processed({ ...quiet, source: { idleAfter: undefined } }))).toBe(s(1));
  });

  test('holds back nothing when its watermark follows its clock', () => {
    expect(newest(processed(quiet))).toBe(s(6));
  });
});

/** Frequent crashes, timed to fall between outputs, checkpoints and deliveries. */
const diesOften = (node) =>
  Array.from({ length: 12 }, (_, i) => crash({ node, at: s(1) + i * ms(373), for: ms(60 + 17 * i) }));

describe('a crash', () => {
  test.each(['w1', 's1', 'sink', 'coordinator'])('of %s neither loses an event nor counts one twice', (node) => {
    const end = processed({ faults: diesOften(node) });
    expect(found(end)).toEqual(expected(end));
    expect(end.sink.missed).toEqual([]);
  });

  test('duplicates results if the worker emits before its checkpoint', () => {
    const end = processed({ faults: diesOften('w1'), worker: { emit: 'at-once' } });
    expect([...end.sink.rows.values()].some(({ answers }) => answers > 1)).toBe(true);
  });

  test('loses events if the worker saves its positions separately from its state', () => {
    const end = processed({ faults: diesOften('w1'), worker: { positions: 'apart' } });
    const sum = (texts) => texts.reduce((total, text) => total + Number(text.split(': ')[1]), 0);
    expect(sum(found(end))).toBeLessThan(sum(expected(end)));
  });
});

test.each([
  ['sliding windows, of which an event is in several', { windowing: slidingWindows('2s', '500ms'), aggregate: 'max' }],
  ['sessions, which late events make longer', { windowing: sessionWindows('60ms'), aggregate: 'count' }],
] as const)('%s, survive crashes too', (_what, rule) => {
  const end = processed({
    faults: [...diesOften('w1'), ...diesOften('sink')],
    devices: { delay: uniform(0, ms(300)) },
    source: { outOfOrder: ms(50) },
    worker: { ...rule, lateness: s(1) },
  });
  expect(expected(end, rule).length).toBeGreaterThan(40);
  expect(found(end)).toEqual(expected(end, rule));
});

test('each match of a pattern is reported once, despite crashes of any node', () => {
  const isSmall = ({ value }) => value < 5;
  const pattern = eventPattern({ steps: [isSmall, (event) => !isSmall(event)], within: '200ms' });
  const end = processed({
    faults: [...diesOften('w1'), ...diesOften('sink')],
    worker: { windowing: undefined, pattern },
  });
  const all = emptyPatternState();
  for (const event of [...eventsOf(end.s1), ...eventsOf(end.s2)]) addToPattern(all, event);
  const matches = matchPattern(pattern, all, s(1_000)).map(
    ({ key, events }) => `${key} ${events[0].time}–${events.at(-1).time}`,
  );
  expect(matches.length).toBeGreaterThan(20);
  const rows = [...end.sink.rows.values()].flatMap(({ key, start, end: last, value }) =>
    Array(value).fill(`${key} ${start}–${last}`),
  );
  expect(rows.toSorted()).toEqual(matches.toSorted());
});

test('the table always reflects a consistent cut through all sources', () => {
  const seen = new Set();
  const windowing = tumblingWindows('100ms');
  const watch = (view) => {
    const [s1, s2, sink] = ['s1', 's2', 'sink'].map((node) => view.state(node));
    if (s1 === undefined || s2 === undefined || sink === undefined || seen.has(sink.checkpoint)) return;
    const { checkpoint } = sink;
    const cuts = [s1, s2].map(({ log }) =>
      log.slice(
        0,
        log.findIndex((entry) => entry.kind === 'barrier' && entry.checkpoint === checkpoint),
      ),
    );
    seen.add(checkpoint);
    if (checkpoint === 0) return;
    const watermark = Math.min(
      ...cuts.map((log) => Math.max(0, ...log.flatMap((entry) => (entry.kind === 'watermark' ? [entry.time] : [])))),
    );
    const events = cuts.flatMap((log) => eventsOf({ log }));
    const complete = windowResults({ windowing, aggregate: 'sum' }, events).filter((w) => w.end <= watermark);
    expect(found({ sink })).toEqual(complete.map(textOf).toSorted());
  };
  // Barriers reach one source long before the other.
  const delay = linkDelay({ from: 'coordinator', to: 's2', at: 0, for: s(10), extra: constant(ms(150)) });
  processed({ watch, worker: { windowing }, faults: [delay, ...diesOften('w1')] });
  expect(seen.size).toBeGreaterThan(8);
});

test('an event without a time is rejected and does not stall the stream', () => {
  const { operation } = recordedEvents({ keys: 4 });
  const does = {
    operation(ctx, n, draws) {
      const request = operation(ctx, n, draws);
      return n % 10 === 0 ? { ...request, payload: { ...request.payload, time: NaN } } : request;
    },
  };
  const end = processed({ devices: { does } });
  expect(eventsOf(end.s1).length).toBeGreaterThan(200);
  expect(eventsOf(end.s1).filter(({ time }) => Number.isNaN(time))).toEqual([]);
  expect(found(end)).toEqual(expected(end));
});

describe('a worker is rejected', () => {
  const node = { id: 'n', index: 0 };
  const options = { sources: [node], sink: node, windowing: SECOND };
  test.each([
    ['without sources', { sources: [] }, /windowWorker\.sources.*at least one source/s],
    ['with a part that there is not', { part: 3, parts: 2 }, /windowWorker\.part: got 3/],
    ['with a windowing that is none', { windowing: '1s' }, /windowWorker\.windowing: got .*tumblingWindows/s],
    ['with a misspelt option', { latenes: '1s' }, /latenes.*lateness/s],
  ])('%s', (_what, wrong, message) => {
    expect(() => windowWorker({ ...options, ...wrong })).toThrow(message);
  });
});
