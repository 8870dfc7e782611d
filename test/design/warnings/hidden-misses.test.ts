/** The design's own objectives apply to each endpoint, shard and period. Without an objective there is no warning. */
import { expect, test } from '@jest/globals';
import { runDesign } from '../../support/run-design.ts';
import { design, warningsOf } from './warned-design.ts';

test('an endpoint that misses the SLO of all requests by far is a warning @slow', () => {
  const text = (fields, checks) =>
    design([`api: { type: server, endpoints: { home: {}, pay: { ${fields} } } }`], {
      users: 'endpoints: { home: 90%, pay: 10% }',
      checks,
      seconds: 100,
    });
  expect(warningsOf(text('error rate: 15%', 'availability: 98%'))).toEqual(['hidden-miss pay']);
  expect(warningsOf(text('error rate: 15%', 'availability: 90%'))).toEqual([]);
  const slow = 'latency: exponential 100ms';
  expect(warningsOf(text(slow, 'p95: 120ms'))).toEqual(['hidden-miss pay']);
  expect(warningsOf(text(slow, 'p95: 400ms'))).toEqual([]);
});

test('an endpoint that an average hides is a warning, unless a check names it', () => {
  const text = (rate, checks) =>
    design([`api: { type: server, endpoints: { home: {}, export: { error rate: ${rate} } } }`], {
      users: 'endpoints: { home: 94%, export: 6% }',
      checks,
    });
  expect(warningsOf(text('100%', 'availability: 85%'))).toEqual(['hidden-miss export']);
  expect(warningsOf(text('0%', 'availability: 85%'))).toEqual([]);
  expect(warningsOf(text('60%', 'availability: { api.export: 5% }'))).toEqual([]);
});

test('an endpoint that a percentile hides is a warning, unless it is fast or has its own limit @slow', () => {
  const text = (latency, checks = 'p90: 300ms') =>
    design([`api: { type: server, endpoints: { home: {}, export: { latency: ${latency} } } }`], {
      users: 'endpoints: { home: 96%, export: 4% }',
      checks,
      seconds: 20,
    });
  expect(warningsOf(text('600ms'))).toEqual(['hidden-miss export']);
  expect(warningsOf(text('100ms'))).toEqual([]);
  expect(warningsOf(text('600ms', 'p90: 300ms, p50: { api.export: 1s }'))).toEqual([]);
});

test('the availability of an endpoint says nothing about its latency', () => {
  const text = (check) =>
    design(['api: { type: server, endpoints: { home: {}, export: { latency: 700ms } } }'], {
      users: 'endpoints: { home: 94%, export: 6% }',
      checks: `p90: 100ms, ${check}`,
    });
  expect(warningsOf(text('availability: 50% for api.export'))).toEqual(['hidden-miss export']);
  expect(warningsOf(text('p50: 800ms for api.export'))).toEqual([]);
});

test('writes or a shard that stay down are a warning, however few their requests', () => {
  const text = (faults) =>
    design(['api: { type: server, calls: db }', 'db: { type: kv store, shards: 8 }'], {
      users: 'reads: 90%, keys: 10000, skew: uniform',
      checks: 'availability: 80%',
      seconds: 20,
      faults,
    });
  expect(warningsOf(text('{ crash: db-3, at: 2s, for: 16s }'))).toEqual(['hidden-miss db-3']);
  expect(warningsOf(text('{ disk full: db, at: 8s }'))).toEqual(['hidden-miss writes']);
  expect(warningsOf(text('{ crash: db-3, at: 12s, for: 2s }'))).toEqual([]);
});

test('failures that outlast their fault are a warning, unless `recovery` allows them @slow', () => {
  const text = (time, recovery = '') =>
    design(
      [
        `api: { type: server, calls: { db: { circuit breaker: opens after 3 failures for ${time} } } }`,
        'db: { type: kv store }',
      ],
      { faults: '{ kill: db, at: 3s, for: 1s }', checks: `availability: 70%${recovery}`, seconds: 50 },
    );
  expect(warningsOf(text('12s'))).toEqual(['hidden-miss availability']);
  expect(warningsOf(text('3s'))).toEqual([]);
  expect(warningsOf(text('12s', ', recovery: within 15s'))).toEqual([]);
});

test('an outage that a long run dilutes is a warning, unless a window covers it @slow', () => {
  const text = (checks) =>
    design(['api: { type: server }'], { faults: '{ crash: api, at: 100s, for: 4s }', seconds: 560, checks });
  expect(warningsOf(text('availability: 99%'))).toEqual(['hidden-miss availability']);
  expect(warningsOf(text('availability: 50% in every 20s'))).toEqual([]);
});

test.each(['error rate: 20%', 'latency: 2s'])('clients without an objective give no warning at `%s`', (fields) => {
  const parts = [
    'api: { type: server }',
    'staff: { type: clients, rate: 40/s, calls: { office: { timeout: 5s } } }',
    `office: { type: server, ${fields} }`,
  ];
  expect(warningsOf(design(parts, { checks: 'availability: 90% for users' }))).toEqual([]);
});

test.each(['1', '2', '3', '4', '5'])('errors within the budget give no warning by chance, with seed %s', (seed) => {
  const text = design(['api: { type: server, error rate: 7%, calls: db }', 'db: { type: kv store, shards: 8 }'], {
    users: 'reads: 80%',
    seconds: 60,
  });
  expect(runDesign(text, { seed })).toMatchObject({ status: 'held', diagnostics: [] });
});

test('a busy period of a steady queue is chance, and one after a fault is not @slow', () => {
  const parts = ['api: { type: queue }', 'w: { type: workers, queue: api, service time: exponential 40ms }'];
  const text = (faults) => design(parts, { faults, checks: 'queue delay: p80 < 800ms', seconds: 300 });
  expect(['', '{ pause: w, at: 50s, for: 3s }'].map(text).map(warningsOf)).toEqual([[], ['hidden-miss queue delay']]);
});
