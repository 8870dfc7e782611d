/** Logs and their consumers are measured like queues, and waiting times include what still waits. */
import { describe, expect, test } from '@jest/globals';
import { summariseRun } from '../../reports/index.ts';
import { runMetrics } from '../../sim/index.ts';
import { runDesign, statuses } from '../support/run-design.ts';

const design = (components, rest = '', rate = 30) => `
question: Does the consumer keep up?
duration: 7s
components:
  users: { type: clients, rate: ${rate}/s, reads: 0%, calls: front }
  ${components.join('\n  ')}
${rest}`;

function summarise(text) {
  const result = runDesign(text, { traffic: true });
  const summary = summariseRun(result);
  return { result, ...summary, row: (name) => summary.components.find((one) => one.name === name) };
}

const LOG = 'front: { type: partitioned log, partitions: 2 }';
const CONSUMERS = {
  'log processor': [LOG, 'reader: { type: log processor, source: front, instances: 2 }'],
  'window aggregator': ['front: { type: stream }', 'reader: { type: window aggregator, source: front, size: 1s }'],
  projection: ['front: { type: event store }', 'reader: { type: projection, source: front }'],
  'event handler': ['front: { type: event store }', 'reader: { type: event handler, source: front }'],
  'outbox relay': [
    'front: { type: outbox service, calls: db }',
    'db: { type: sql database }',
    'reader: { type: outbox relay, calls: [db, jobs] }',
    'jobs: { type: queue }',
    'w: { type: workers, queue: jobs }',
  ],
};
const DELAY = 'checks: { queue delay: p99 < 1s for reader }';

describe.each(Object.entries(CONSUMERS))('%s', (_type, components) => {
  test('has a short lag, and its polls are not throughput @slow', () => {
    const { result, row, clients, bottleneck } = summarise(design(components, DELAY));
    expect(result.status).toBe('held');
    expect(row('reader').queue.waitingAtEnd).toBe(0);
    expect(bottleneck?.saturated).not.toBe(true);
    for (const name of ['front', 'reader'])
      expect(row(name).throughputPerSecond / clients[0].throughputPerSecond).toBeCloseTo(1, 1);
  });

  test('falls behind while it is down @slow', () => {
    const { result, row, bottleneck } = summarise(design(components, `${DELAY}\nfaults: [{ crash: reader, at: 3s }]`));
    expect(result.status).toBe('violated');
    expect(row('reader').queue.waitingAtEnd).toBeGreaterThan(60);
    expect(row('reader').queue.delay.maxUs).toBeGreaterThan(3_500_000);
    expect(bottleneck).toMatchObject({ component: 'reader', saturated: true });
  });
});

test('a log processor at twice its capacity is the saturated bottleneck @slow', () => {
  const processor = 'reader: { type: log processor, source: front, instances: 2, service time: 130ms }';
  const { result, row, bottleneck } = summarise(design([LOG, processor], 'checks: { queue delay: p99 < 1s }'));
  expect(statuses(result)).toEqual({ 'queue delay': 'violated' });
  expect(row('reader').utilisation).toBeGreaterThan(0.9);
  expect(bottleneck).toMatchObject({ component: 'reader', saturated: true, queue: 'front' });
  const lag = result.metrics.gauges.find(({ scope, name }) => scope === 'reader.1' && name === 'waiting');
  expect(Math.max(...lag.series.max)).toBeGreaterThan(60);
});

test('a webhook sender with a slow receiver has a lag', () => {
  const components = [
    'front: { type: webhook sender, calls: { shop: { timeout: 10s } } }',
    'shop: { type: server, latency: 600ms }',
  ];
  const { result, bottleneck } = summarise(design(components, 'checks: { queue delay: p99 < 1s }'));
  expect(result.status).toBe('violated');
  expect(bottleneck).toMatchObject({ component: 'front', saturated: true });
});

test('the wait in a queue includes the messages that still wait', () => {
  const components = ['front: { type: queue }', 'w: { type: workers, queue: front }'];
  const { result, bottleneck } = summarise(design(components, 'faults: [{ destroy: w, at: 2s }]'));
  expect(bottleneck.component).toBe('w');
  expect(bottleneck.wait.meanUs).toBeGreaterThan(2_000_000);
  expect(runMetrics(result).get('front/queue.delay.max')).toBeGreaterThan(4_500_000);
});

test.each([
  ['cpu.wait', 'front: { type: kv store, service time: 1m }'],
  ['threads.wait', 'front: { type: server, threads: 1, latency: 1m }'],
])('%s includes the requests that still wait', (metric, component) => {
  const text = design([component]).replace('calls: front', 'calls: { front: { timeout: 1m } }');
  expect(runMetrics(runDesign(text)).get(`front/${metric}.max`)).toBeGreaterThan(5_000_000);
});

test('a dead-letter queue without consumers is not the bottleneck', () => {
  const { bottleneck, row } = summarise(
    design([
      'front: { type: queue, visibility timeout: 100ms, max attempts: 1, dead letter queue: parked }',
      'parked: { type: queue }',
      'w: { type: workers, queue: front, latency: 10ms, poison messages: 20% }',
    ]),
  );
  expect(row('parked').queue.waitingAtEnd).toBeGreaterThan(10);
  expect(bottleneck).toMatchObject({ component: 'w', saturated: false });
});
