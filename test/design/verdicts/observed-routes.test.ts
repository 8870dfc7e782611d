/** Data checks evaluate what each component acknowledged in the run, by any route, and list the components that they evaluated. */
import { describe, expect, test } from '@jest/globals';
import * as checks from '../../../design/index.ts';
import { checkTexts } from '../../../reports/summary/check-texts.ts';
import { defineActor, run } from '../../../sim/index.ts';
import { runDesign, statuses, verdictOf } from '../../support/short-timers.ts';

const design = (components, check, faults = '', clients = 'reads: 0%') => `question: Does it hold?
duration: 5s
components:
  buyers: { type: clients, rate: 30/s, until: 3s, calls: shop, ${clients} }
  ${components.join('\n  ')}
faults: [${faults}]
checks: { ${check} }`;

const shop = (fields) => `shop: { type: server, ${fields} }`;
const ORDERS = 'orders: { type: postgres, replicas: "1, async", replication lag: 400ms }';
const OTHER = 'other: { type: kv store }';
const DURABLE = 'writes: never lost';
const FRESH = 'reads: never stale';
const DESTROY = '{ destroy: orders.1, at: 2s }';

describe('writes', () => {
  test.each([
    ['calls: other, endpoints: { buy: { calls: orders }, look: {} }', ', endpoints: [buy, look]'],
    ['calls: { orders: { fallback: other } }', ''],
    ['calls: [other, { orders: { share: 50% } }]', ''],
    ['calls: [other, { orders: { optional: yes } }]', ''],
    ['calls: [other, { orders: { async: yes } }]', ''],
  ])('are lost in a failover, and only then, with %s', (calls, endpoints) => {
    const [healthy, broken] = ['', DESTROY].map((fault) =>
      runDesign(
        `network: { reset on crash: yes }\n${design([shop(calls), ORDERS, OTHER], DURABLE, fault, `reads: 0%${endpoints}`)}`,
      ),
    );
    expect(healthy.status).toBe('held');
    expect(statuses(broken)).toEqual({ 'writes (orders)': 'violated', 'writes (other)': 'held' });
    expect(verdictOf(broken, 'writes (orders)')).toMatchObject({
      components: ['orders'],
      witness: { lost: { by: { node: 'orders.1' } } },
    });
  });

  test.each(['sql database', 'kv store', 'kv store, engine: lsm', 'kv store, engine: btree', 'kv store, shards: 2'])(
    'are lost in a wipe but not in a restart of a %s, although every key is written again',
    (type) => {
      const parts = [shop('calls: orders'), `orders: { type: ${type} }`];
      const wipe = '{ wipe: orders, at: 1500ms, for: 10ms }';
      const restart = '{ restart: orders, at: 2s }';
      const results = [restart, wipe, `${wipe}, ${restart}`, `${wipe}, { crash: orders, at: 4s }`].map((faults) =>
        runDesign(design(parts, DURABLE, faults, 'reads: 0%, keys: 2')),
      );
      expect(results.map(({ status }) => status)).toEqual(['held', 'violated', 'violated', 'violated']);
      expect(results[0].digest).toBe(runDesign(design(parts, FRESH, restart, 'reads: 0%, keys: 2')).digest);
    },
  );

  test('of workers without a queue are checked @slow', () => {
    const parts = [shop('calls: other'), OTHER, ORDERS, 'cron: { type: workers, calls: orders }'];
    expect(statuses(runDesign(design(parts, DURABLE, DESTROY)))['writes (orders)']).toBe('violated');
  });

  test('a store without traffic is skipped, unless the check names it', () => {
    const parts = [shop('calls: { orders: { fallback: other } }'), ORDERS, OTHER];
    expect(runDesign(design(parts, DURABLE)).notApplicable).toMatchObject([{ id: 'writes (other)', idle: true }]);
    expect(runDesign(design(parts, `${DURABLE} for orders and other`)).status).toBe('undecided');
  });

  test.each(['at: 2s', 'at: 0s, for: 4500ms'])('a store that took traffic and crashes %s is undecided', (when) => {
    const result = runDesign(
      design(
        [shop('calls: [orders, { other: { async: yes, optional: yes } }]'), ORDERS, OTHER],
        DURABLE,
        `{ crash: other, ${when} }`,
      ),
    );
    expect(statuses(result)).toEqual({ 'writes (orders)': 'held', 'writes (other)': 'undecided' });
    expect(verdictOf(result, 'writes (other)').components).toBeUndefined();
  });

  test('an event store shares the verdict of the only other store', () => {
    const parts = [shop('calls: [events, other]'), 'events: { type: event store }', OTHER];
    const verdict = verdictOf(runDesign(design(parts, DURABLE, '{ wipe: events, at: 2s, for: 10ms }')), 'writes');
    expect(verdict).toMatchObject({ status: 'violated', components: ['events', 'other'] });
    expect(checkTexts(verdict)).toContainEqual(expect.stringContaining('events, other'));
  });

  test('a custom component that acknowledges a write and drops it has lost it', () => {
    const actor = defineActor({ role: 'server', init: () => ({}), on: { ask: () => ({ by: 'shop' }) } });
    const text = `uses: { sink: ./sink.ts }\n${design(['shop: { type: sink, calls: other }', OTHER], DURABLE)}`;
    const scenario = checks.scenarioOf(checks.parseDesign(text, 'design').design, { sink: () => ({ actor }) });
    expect(run(scenario, { seed: '1' }).status).toBe('violated');
  });
});

describe('reads', () => {
  const MIX = 'reads: 60%, keys: 10';
  const STORES = ['orders: { type: kv store }', OTHER];

  test('through a CDN are checked against the store of their endpoint', () => {
    const origin = 'origin: { type: server, endpoints: { a: { calls: orders } } }';
    const parts = ['shop: { type: cdn, instances: 2, calls: origin }', origin, ...STORES];
    expect(runDesign(design(parts, FRESH, '', `${MIX}, endpoint: a`)).status).toBe('violated');
  });

  test.each([
    'orders: { cache: memo }, audit: {}',
    'orders: { cache: memo }, other: {}',
    'orders: { cache: memo }, other: { cache: memo }',
    'memo: {}, orders: {}, audit: {}',
    'orders: { cache: memo, optional: yes }',
    'orders: { cache: memo, async: yes }',
    'back: { cache: memo, endpoint: a }, audit: {}',
  ])('with %s are stale if, and only if, a writer bypasses the cache', (calls) => {
    const parts = (callee) => [
      shop(`calls: { ${calls} }`),
      `staff: { type: clients, rate: 5/s, reads: 0%, keys: 10, calls: ${callee} }`,
      ...(calls.startsWith('back') ? ['back: { type: server, endpoints: { a: { calls: orders } } }'] : []),
      'audit: { type: server }',
      'memo: { type: cache }',
      ...STORES,
    ];
    const status = (callee) => runDesign(design(parts(callee), `${FRESH} for buyers`, '', MIX)).status;
    expect(['shop', 'orders'].map(status)).toEqual(['held', 'violated']);
  });

  test.each(['stale', 'other'])('from the fallback %s are stale although another call follows', (fallback) => {
    const parts = [
      shop(`calls: { orders: { fallback: ${fallback} }, audit: {} }`),
      'audit: { type: server }',
      ...STORES,
    ];
    const status = (faults) => runDesign(design(parts, FRESH, faults, MIX)).status;
    expect(['', '{ kill: orders, at: 2s }'].map(status)).toEqual(['held', 'violated']);
  });

  test.each([
    ['edge: {}', 'edge: { type: cdn, instances: 2, calls: orders }', 'violated'],
    ['edge: {}', 'edge: { type: cdn, calls: orders }', 'held'],
    [
      'orders: { for: reads }, back: { for: writes, async: yes }',
      'back: { type: server, service time: 300ms, cores: 16, calls: orders }',
      'violated',
    ],
    ['orders: { for: reads, cache: memo }', 'memo: { type: cache }', 'held'],
  ])('with %s before another call, and %s, are %s', (calls, part, status) => {
    expect(runDesign(design([shop(`calls: { ${calls}, other: {} }`), part, ...STORES], FRESH, '', MIX)).status).toBe(
      status,
    );
  });

  test('of an outbox service need not return a write that reached it as a job', () => {
    const parts = [
      'shop: { type: outbox service, publish: after commit, calls: [orders, events] }',
      'staff: { type: clients, rate: 20/s, reads: 10%, keys: 10, calls: jobs }',
      'worker: { type: workers, queue: jobs, calls: shop }',
      'jobs: { type: queue }',
      'events: { type: queue }',
      ORDERS,
    ];
    expect(runDesign(design(parts, FRESH, '', MIX)).verdicts[0].status).toBe('held');
  });

  test('of a spare store are stale once it is used', () => {
    const parts = [shop('calls: { orders: { fallback: other } }'), ...STORES];
    expect(runDesign(design(parts, FRESH, '', MIX)).verdicts).toMatchObject([
      { status: 'held', components: ['orders'] },
    ]);
    expect(statuses(runDesign(design(parts, FRESH, '{ kill: orders, at: 2s }', MIX))).reads).toBe('violated');
  });

  test.each([
    ['shop: { type: load balancer, calls: [orders, other] }', '', 'violated'],
    [shop('calls: { orders: { for: writes }, other: { for: reads } }'), '', 'violated'],
    [shop('endpoints: { a: { calls: orders }, b: { calls: other } }'), ', endpoints: [a, b]', 'held'],
    [shop('calls: [orders, { other: { share: 50% } }]'), '', 'held'],
  ])('of two stores behind %s%s are %s', (front, endpoints, status) => {
    expect(runDesign(design([front, ...STORES], FRESH, '', MIX + endpoints)).status).toBe(status);
  });
});

describe('a queue that loses messages', () => {
  const parts = [
    shop('endpoints: { buy: { calls: jobs }, mail: { calls: post } }'),
    'jobs: { type: queue }',
    'worker: { type: workers, queue: jobs, service time: 150ms, calls: back }',
    'back: { type: server, endpoints: { buy: { calls: cards }, mail: { calls: post } } }',
    'cards: { type: payment service }',
    'post: { type: courier }',
  ];

  test('violates the checks of the components that they were bound for, and its delay', () => {
    const all = 'messages: never lost, payments: charged once, effects: exactly once, queue delay: < 2s';
    const result = runDesign(design(parts, all, '{ wipe: jobs, at: 2500ms, for: 10ms }', 'endpoints: [buy, mail]'));
    expect(statuses(result)).toEqual({
      messages: 'violated',
      payments: 'violated',
      effects: 'held',
      'queue delay': 'violated',
    });
  });
});
