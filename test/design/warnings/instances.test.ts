/** A dead dependency or a killed instance gives a warning, although requests succeed. */
import { describe, expect, test } from '@jest/globals';
import { design, warningsOf } from './warned-design.ts';

const READS = 'reads: 100%';

test.each(['stale', 'spare'])('a circuit breaker that stays open behind `fallback: %s` is a warning', (fallback) => {
  const text = (time) =>
    design(
      [
        `api: { type: server, calls: { main: { fallback: ${fallback}, circuit breaker: opens after 3 failures for ${time} } } }`,
        'main: { type: server }',
        'spare: { type: server }',
      ],
      { faults: '{ crash: main, at: 3s, for: 1s }', users: 'keys: 3' },
    );
  expect(warningsOf(text('10m'))).toEqual(['dead-dependency main']);
  expect(warningsOf(text('1s'))).toEqual([]);
});

describe.each([
  ['a CDN', 'api: { type: cdn, ttl: 60s, calls: origin }', 'destroy: origin'],
  [
    'stale responses',
    'api: { type: server, calls: { origin: { timeout: 50ms, fallback: stale } } }',
    'isolate: origin',
  ],
])('a source behind %s', (_name, front, fault) => {
  const text = (faults) => design([front, 'origin: { type: server }'], { users: 'keys: 3', faults });

  test('is a warning if it stays down', () => {
    expect(warningsOf(text(`{ ${fault}, at: 4s }`))).toEqual(['dead-dependency origin']);
  });

  test('is a warning if its fault is marked as permanent', () => {
    expect(warningsOf(text('{ crash: origin, at: 4s, permanent: yes }'))).toEqual(['dead-dependency origin']);
  });

  test('is no warning if it returns', () => {
    expect(warningsOf(text('{ crash: origin, at: 4s, for: 2s }'))).toEqual([]);
  });
});

test('optional reads are a warning if they keep failing, and not after a brief outage', () => {
  const text = (end) =>
    design(['api: { type: server, calls: { tips: { fallback: empty } } }', 'tips: { type: server }'], {
      users: 'reads: 100%',
      faults: `{ kill: tips, at: 6s${end} }`,
    });
  expect(warningsOf(text(''))).toEqual(['dead-dependency tips']);
  expect(warningsOf(text(', for: 2s'))).toEqual([]);
});

test('an instance that runs out of memory is a warning', () => {
  const text = (memory) =>
    design(
      [
        'api: { type: server, calls: { web: { optional: yes } } }',
        `web: { type: server, instances: 3, latency: 400ms, memory: ${memory}, memory per request: 10MB, restart backoff: 100ms, startup time: 50ms }`,
      ],
      { faults: '{ slow: web.1, by: 3x, at: 3s, for: 1s }', users: READS },
    );
  expect(warningsOf(text('65MB'))).toEqual(['killed-instance web']);
  expect(warningsOf(text('1GB'))).toEqual([]);
});

test('a liveness probe may kill a hung instance, but not a healthy one @slow', () => {
  const text = (through, faults) =>
    design(
      [
        'api: { type: server, calls: { web: { retries: 4, timeout: 100ms } } }',
        `web: { type: server, instances: 3, grace period: 1s, liveness probe: { every: 500ms, failure threshold: 1${through} }, calls: { tips: { optional: yes } } }`,
        'tips: { type: server, error rate: 2% }',
      ],
      { faults, users: READS, seconds: 20 },
    );
  expect(warningsOf(text(', through: tips', ''))).toEqual(['killed-instance web']);
  expect(warningsOf(text('', '{ pause: web.1, at: 3s, for: 5s }'))).toEqual([]);
});

test('an optional read may stay down if a fault says so, but not without one', () => {
  const text = (latency, faults) =>
    design(
      [
        'api: { type: server, calls: { tips: { optional: yes, timeout: 50ms } } }',
        `tips: { type: server, latency: ${latency} }`,
      ],
      { users: READS, faults },
    );
  expect(warningsOf(text('1ms', '{ kill: tips, at: 4s }'))).toEqual([]);
  expect(warningsOf(text('80ms', ''))).toEqual(['dead-dependency tips']);
});
