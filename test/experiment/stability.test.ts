import { describe, expect, test } from '@jest/globals';
import { scenarioOf } from '../../design/index.ts';
import { experimentCsv, sweepPage, sweepText } from '../../reports/index.ts';
import { s, stabilitySweep } from '../../sim/index.ts';
import { designOf } from '../support/run-design.ts';

/** A server that completes 50 requests per second, whose clients retry once after a second. */
const retrying = (fault = 'clog: app -> db, at: 4s, for: 1s') =>
  scenarioOf(
    designOf({
      seconds: 30,
      parts: [
        'app: { type: clients, rate: 10/s, calls: { db: { timeout: 1s, retries: 1, backoff: 1ms } } }',
        'db: { type: server, service time: 20ms }',
      ],
      faults: [fault],
    }),
  );

function mapped(grid, params = {}, scenario = retrying()) {
  const points = [];
  const sweep = stabilitySweep(scenario, { seed: '1', replications: 1, metrics: ['ok'], grid, params });
  for (;;) {
    const next = sweep.next();
    if (next.done) return { points, map: next.value, classes: next.value?.cells.map(({ stability }) => stability) };
    points.push(next.value);
  }
}

// A fluid model with load λ and capacity μ = 50/s. Requests that wait longer than the timeout of 1 s are sent twice, so a
// backlog above μ · 1 s sustains itself if 2λ > μ. A clog of T > 1 s leaves a backlog of λ(2T − 1).
describe('a sweep over load and fault length', () => {
  const grid = { 'app.rate': ['15/s', '33/s', '65/s'], 'faults.0.for': ['100ms', '6s'] };
  let shared;
  const swept = () => (shared ??= mapped(grid));

  test('is stable below μ/2, vulnerable or metastable up to μ, and overloaded above it @slow', () => {
    expect(swept().classes).toEqual(['stable', 'stable', 'vulnerable', 'metastable', 'overloaded', 'overloaded']);
    expect(swept().map.faultParams).toEqual(['faults.0.for']);
  });

  test('measures the time in which the backlog drains at μ − 2λ', () => {
    // (15 · 11 − 50) / 20 = 5.75 s. The number of arrivals has a standard deviation that is worth 1.4 s.
    expect(Math.abs(swept().map.cells[1].recoveryUs - s(5.75))).toBeLessThan(s(3));
  });

  test('shows every cell in the terminal, the HTML report and the CSV', () => {
    const { points, map, classes } = swept();
    const rows = sweepText(points, map)
      .split('\n')
      .filter((line) => /^\d+\/s +\D/.test(line));
    expect(rows.map((row) => row.match(/··|░░|▓▓|██/g).join(' '))).toEqual(['·· ··', '░░ ▓▓', '██ ██']);
    const head = { title: 't', question: 'q', seed: '1', replications: 1, command: 'c' };
    const page = sweepPage(head, points, { style: '' }, map);
    expect([...page.matchAll(/<td class="is-(\w+)"/g)].map(([, name]) => name)).toEqual(classes);
    const csv = experimentCsv(points.map((one, i) => ({ at: one.at, replicated: one, stability: classes[i] })));
    expect(
      csv
        .trim()
        .split('\r\n')
        .map((line) => line.split(',').at(-1)),
    ).toEqual(['stability', ...classes]);
  });
});

test('a backlog that is still draining, or a run that ends too soon, is undecided and not metastable', () => {
  // After 15 s the backlog is 18 · 29 = 522, and it drains at 14/s.
  const { map } = mapped({ 'faults.0.for': ['15s', '25s', '40s'] }, { 'app.rate': '18/s' });
  expect(map.cells.map(({ stability, runs }) => [stability, runs.undecided])).toEqual(Array(3).fill(['undecided', 1]));
});

test('a queue that grows without any timeout is overloaded', () => {
  const params = { 'app.rate': '60/s', 'app.db.timeout': '100s' };
  expect(mapped({ 'faults.0.for': ['1ms', '2ms'] }, params).classes).toEqual(['overloaded', 'overloaded']);
});

test('there is no map unless a parameter changes only the faults', () => {
  const short = { duration: '6s' };
  expect(mapped({ 'app.rate': ['5/s', '6/s'] }, short).map).toBeUndefined();
  const crashed = retrying('crash: db, at: 4s, for: 1s');
  expect(mapped({ 'db.instances': [1, 2] }, short, crashed).map).toBeUndefined();
});

describe('a system that is down at the end of the run', () => {
  const classOf = (parts, fault, seconds = 20) => {
    const scenario = scenarioOf(designOf({ seconds, parts, faults: [`${fault}, at: 3s, for: 1s`] }));
    return mapped({ 'faults.0.for': ['1ms', '3s'] }, {}, scenario).classes[1];
  };
  const users = 'users: { type: clients, rate: 20/s, calls: web }';

  test.each([
    ['an open breaker', '{ timeout: 100ms, circuit breaker: { window: 10 } }', ''],
    ['a slow start', '{}', ', startup time: 50s'],
  ])('is not metastable while it waits for %s @slow', (_what, call, fields) => {
    const parts = [users, `web: { type: server, calls: { stock: ${call} } }`, `stock: { type: server${fields} }`];
    expect([classOf(parts, 'crash: stock'), classOf(parts, 'crash: stock', 90)]).toEqual(['undecided', 'stable']);
  });

  test('is metastable if retries keep a short bounded queue full', () => {
    const parts = [
      'users: { type: clients, rate: 14/s, calls: { web: { timeout: 160ms, retries: 8, backoff: 1ms } } }',
      'web: { type: server, service time: 40ms, max queue: 9 }',
    ];
    expect(classOf(parts, 'slow: web, by: 10x')).toBe('metastable');
  });
});
