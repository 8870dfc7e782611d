/** `fillInto` on imported Compose files, with a design that is learned from the spans of a simulated system. */
import { readFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { parse } from 'yaml';
import { designFromCompose, parseDesign, scenarioOf } from '../../../design/index.ts';
import { learnDesign } from '../../../learn/index.ts';
import { fillInto } from '../../../learn/into/index.ts';
import { SpanReader } from '../../../learn/read/index.ts';
import { quantilesOf } from '../../../learn/base/collections.ts';
import { otlpSpans } from '../../../reports/exports/otlp-spans.ts';
import { runWithSpans } from '../../../sim/spans/run-with-spans.ts';
import { run } from '../../../sim/index.ts';
import { requestsBetween, successRate } from '../../support/run-design.ts';

const SYSTEM = `question: x
duration: 40s
components:
  users: { type: clients, rate: 30/s, endpoints: { home: 50%, item: 50% }, calls: api }
  buyers: { type: clients, rate: 8/s, reads: 0%, endpoint: buy, calls: api }
  api:
    type: server
    instances: 2
    endpoints:
      home: { service time: 5ms, calls: [{ prices: { times: 2, parallel: yes } }] }
      item: { service time: 3ms, calls: [prices, { postgresql: { cache: redis } }] }
      buy: { service time: 8ms, calls: [prices, orders] }
  prices: { type: server, cores: 2, service time: between 8ms and 16ms }
  postgresql: { type: sql database, service time: 4ms }
  redis: { type: cache, hit rate: 80% }
  orders: { type: queue }
  mailer: { type: workers, queue: orders, service time: 20ms }
`;

const COMPOSE = `services:
  nginx: { image: nginx, ports: ['80:80'], depends_on: [api] }
  api:
    build: .
    deploy: { replicas: 2 }
    environment:
      DATABASE_URL: postgres://db/shop
      REDIS_URL: redis://memo
      PRICES_URL: http://prices-service
      AMQP_URL: amqp://rabbit
  prices-service: { build: ./prices }
  db: { image: postgres }
  memo: { image: redis }
  rabbit: { image: rabbitmq }
  email-worker: { build: ./mail, command: node worker.js, environment: { AMQP_URL: 'amqp://rabbit' } }
`;

function scenarioIn(text) {
  const { design, problems } = parseDesign(text, 'shop');
  expect(problems).toEqual([]);
  return scenarioOf(design);
}

const recording = runWithSpans(scenarioIn(SYSTEM), { seed: '1' });
const reader = new SpanReader('spans.json');
reader.add(otlpSpans(recording));
const learned = learnDesign(reader.end().spans, { source: 'spans.json' }).text;

test('an imported design behaves like the recorded system @slow', () => {
  const imported = designFromCompose(COMPOSE);
  const { text } = fillInto(imported, learned, 'shop.yaml');
  const result = run(scenarioIn(text), { seed: '2' });
  const latencies = (one) => quantilesOf(requestsBetween(one).map((each) => each.completedAt - each.invokedAt));
  const ratios = [0.5, 0.95].map((fraction) => latencies(result)(fraction) / latencies(recording)(fraction));
  for (const ratio of [...ratios, requestsBetween(result).length / requestsBetween(recording).length])
    expect(Math.abs(ratio - 1)).toBeLessThan(0.1);
  expect(successRate(result)).toBe(1);
  const before = parse(imported);
  const after = parse(text);
  expect(after.checks).toEqual(before.checks);
  for (const [name, { type }] of Object.entries(before.components)) expect(after.components[name].type).toBe(type);
  expect(Math.abs(parseFloat(after.components.memo['hit rate']) - 80)).toBeLessThan(5);
  expect(Object.keys(after.recorded)).toEqual(expect.arrayContaining(['users', 'api', 'db', 'email-worker']));
  expect(fillInto(text, learned, 'shop.yaml').text).toBe(text);
});

test('an imported design that differs from the recorded system still runs', () => {
  const imported = designFromCompose(readFileSync('examples/orders/compose.yaml', 'utf8'));
  const { text, warnings } = fillInto(imported, learned, 'orders.yaml');
  expect(warnings).toContainEqual(expect.stringMatching(/^"prices".* only in the recording/));
  expect(successRate(run(scenarioIn(text), { seed: '1', params: { duration: '5s' } }))).toBe(1);
});
