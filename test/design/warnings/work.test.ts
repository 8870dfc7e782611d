/** Work that is lost, repeated, reordered, half done or stuck is reported, and its harmless counterpart is not. */
import { describe, expect, test } from '@jest/globals';
import { runDesign } from '../../support/short-timers.ts';
import { design, warningsOf } from './warned-design.ts';

const rowOf = (text, name) => runDesign(text).ledger.find(({ component }) => component === name);

describe('effects that happen twice', () => {
  const billing = (timeout) => [
    'api: { type: server, calls: bills }',
    `bills: { type: queue, visibility timeout: ${timeout} }`,
    'biller: { type: workers, queue: bills, concurrency: 40, latency: exponential 200ms, calls: bank }',
    'bank: { type: payment service, idempotency keys: ignored }',
  ];

  test('a second charge fails without a check', () => {
    expect(warningsOf(design(billing('400ms')))).toEqual(['repeated-work bank']);
    expect(warningsOf(design(billing('30s')))).toEqual([]);
  });

  test('an item that both a warehouse and its fallback sell is done twice', () => {
    const shop = [
      'api: { type: server, calls: { east: { timeout: 50ms, fallback: west } } }',
      'east: { type: warehouse, stock: 1000 }',
      'west: { type: warehouse, stock: 1000 }',
    ];
    expect(
      rowOf(design(shop, { faults: '{ link delay: east -> api, by: 200ms, at: 3s, for: 2s }' }), 'east').repeated,
    ).toBeGreaterThan(20);
    expect(rowOf(design(shop, { faults: '{ isolate: east, at: 3s, for: 2s }' }), 'east').repeated).toBeLessThan(3);
  });
});

describe('a retry after a late response', () => {
  const text = (store, seconds = 4) =>
    design(['api: { type: server, calls: { db: { timeout: 100ms, retries: 5 } } }', `db: { ${store} }`], {
      faults: '{ link delay: db -> api, by: 150ms, at: 2s, for: 200ms }',
      seconds,
    });

  test.each(['type: sql database', 'type: kv store', 'type: kv store, replicas: 1'])(
    'is applied again by %s',
    (store) => {
      const { ledger } = runDesign(text(`${store}, deduplication: no`));
      const [{ repeated, done, acknowledged }] = ledger;
      expect(repeated).toBeGreaterThan(0);
      expect(done + repeated).toBe(acknowledged);
      expect(warningsOf(text(`${store}, deduplication: no`))).toEqual([]);
      expect(runDesign(text(`${store}, deduplication: yes`))).toMatchObject({
        ledger: [{ repeated: 0 }],
        diagnostics: [],
      });
    },
  );

  test('adds a message to a log, which is no warning', () => {
    const { ledger, diagnostics } = runDesign(text('type: partitioned log, deduplication: no'));
    expect(ledger[0].repeated).toBeGreaterThan(0);
    expect(diagnostics).toEqual([]);
    expect(runDesign(text('type: partitioned log, deduplication: yes')).ledger[0].repeated).toBe(0);
  });

  test('is not confused with the write of a second component', () => {
    const components = [
      'api: { type: server, calls: [db, audit] }',
      'audit: { type: server, calls: db }',
      'db: { type: kv store, deduplication: no }',
    ];
    expect(runDesign(design(components, { seconds: 3 })).ledger).toMatchObject([{ repeated: 0 }]);
  });
});

test('jobs that run again without a second effect are a metric @slow', () => {
  const text = (timeout) =>
    design([
      `api: { type: queue, visibility timeout: ${timeout} }`,
      'worker: { type: workers, queue: api, concurrency: 40, latency: 300ms }',
    ]);
  expect(warningsOf(text('200ms'))).toEqual([]);
  expect(['200ms', '5s'].map((time) => rowOf(text(time), 'api').repeated > 0)).toEqual([true, false]);
});

test("a repeated effect in the system's own database fails @slow", () => {
  const text = (inbox) =>
    design([
      'api: { type: queue, visibility timeout: 250ms }',
      `w: { type: workers, queue: api, concurrency: 20, latency: exponential 100ms, inbox: ${inbox}, calls: db }`,
      'db: { type: sql database }',
    ]);
  expect(warningsOf(text('no'))).toEqual(['repeated-work w']);
  expect(warningsOf(text('yes'))).toEqual([]);
});

test('redeliveries that a fault causes are no warning @slow', () => {
  const text = design(
    [
      'api: { type: queue, visibility timeout: 6s }',
      'worker: { type: workers, queue: api, concurrency: 4, calls: db }',
      'db: { type: kv store }',
    ],
    { faults: '{ crash: db, at: 2s, for: 700ms }', seconds: 12 },
  );
  expect(warningsOf(text)).toEqual([]);
});

describe('deferred work for a plain server', () => {
  test.each([
    ['an async call', 'api: { type: server, calls: { search: { async: yes } } }'],
    ['a webhook', 'api: { type: webhook sender, calls: { search: { retries: 0 } } }'],
  ])('%s that fails is a loss', (_name, caller) => {
    const text = (rate) => design([caller, `search: { type: server, error rate: ${rate} }`]);
    expect(warningsOf(text('30%'))).toEqual(['lost-work search']);
    expect(warningsOf(text('0%'))).toEqual([]);
  });

  test('a response that comes too late is no loss', () => {
    const slow = [
      'api: { type: server, calls: { search: { async: yes, timeout: 10ms } } }',
      'search: { type: server, latency: 50ms }',
    ];
    expect(rowOf(design(slow), 'search')).toMatchObject({ lost: 0 });
  });
});

test.each(['optional: yes', 'fallback: empty'])('writes that a call with %s drops are a metric', (option) => {
  const text = (faults) =>
    design([`api: { type: server, calls: { audit: { ${option}, timeout: 50ms } } }`, 'audit: { type: kv store }'], {
      faults,
    });
  const isolated = text('{ isolate: audit, at: 3s, for: 2s }');
  expect(rowOf(isolated, 'audit').optionalLost).toBeGreaterThan(0);
  expect(warningsOf(isolated)).toEqual([]);
});

test('a projection that skips gaps loses events, and one that tracks them does not @slow', () => {
  const text = (gaps) => `question: q
duration: 6s
components:
  users: { type: clients, rate: 300/s, reads: 0%, keys: 100000, skew: uniform, calls: events }
  events: { type: event store }
  view: { type: projection, source: events, gaps: ${gaps} }
faults: [{ disk slow: events, by: 5x, at: 2s, for: 2s }]
checks: { writes: never lost }`;
  expect(rowOf(text('skipped'), 'view').lost).toBeGreaterThan(0);
  const { acknowledged, done } = rowOf(text('tracked'), 'view');
  expect(done).toBe(acknowledged);
});

test('the dropped messages of a second publisher are lost, unless the queue keeps both', () => {
  const text = (fields) =>
    design([
      'api: { type: server, calls: [one, two] }',
      'one: { type: server, calls: jobs }',
      'two: { type: server, calls: jobs }',
      `jobs: { type: queue${fields} }`,
      'worker: { type: workers, queue: jobs }',
    ]);
  expect(warningsOf(text(', deduplication: yes'))).toEqual(['lost-work jobs']);
  expect(warningsOf(text(''))).toEqual([]);
});

test('an older write that replaces a newer one is a warning if the clients share keys @slow', () => {
  const text = (ordered, keys) =>
    design(
      [
        `api: { type: webhook sender, ordered: ${ordered}, calls: partner }`,
        'partner: { type: server, error rate: 5%, calls: db }',
        'db: { type: kv store }',
      ],
      { users: `reads: 0%${keys}` },
    );
  expect(warningsOf(text('no', ', keys: 8'))).toEqual(['reordered-work db']);
  expect(warningsOf(text('yes', ', keys: 8'))).toEqual([]);
  expect(warningsOf(text('no', ''))).toEqual([]);
});

test('windows that are counted twice fail without their check @slow', () => {
  const text = (emit) =>
    design(
      [
        'api: { type: stream, checkpoint interval: 3s }',
        `sums: { type: window aggregator, source: api, size: 500ms, emit: ${emit} }`,
      ],
      { faults: '{ crash: sums, at: 5500ms, for: 500ms }' },
    );
  expect(warningsOf(text('immediately'))).toEqual(['wrong-result sums']);
  expect(warningsOf(text('on checkpoint'))).toEqual([]);
});

describe('a failed request', () => {
  const twoStores = (call, crashed) =>
    design(
      [
        `api: { type: server, calls: [db, { index: { ${call} } }] }`,
        'db: { type: sql database }',
        'index: { type: kv store }',
      ],
      { faults: `{ crash: ${crashed}, at: 2s, for: 150ms }`, checks: 'availability: 70%', seconds: 5 },
    );

  test('is a warning if only the first of two stores has it', () => {
    expect(warningsOf(twoStores('retries: 0', 'index'))).toEqual(['half-done-work index']);
  });

  test('is none if neither store has it, or if a retry completes it', () => {
    expect(warningsOf(twoStores('retries: 0', 'db'))).toEqual([]);
    expect(warningsOf(twoStores('retries: 4, backoff: 100ms', 'index'))).toEqual([]);
  });

  test('is a warning if it has taken stock, and none if it fails before that', () => {
    const text = (calls) =>
      design(
        [
          `api: { type: server, calls: [${calls}] }`,
          'shelf: { type: warehouse, stock: 1000 }',
          'till: { type: server, error rate: 3% }',
        ],
        { checks: 'availability: 70%', seconds: 5 },
      );
    expect(warningsOf(text('shelf, till'))).toEqual(['half-done-work shelf']);
    expect(warningsOf(text('till, shelf'))).toEqual([]);
  });
});

test('charges of requests that then fail are a warning', () => {
  const text = (order) =>
    design([`api: { type: server, calls: [${order}] }`, 'bank: { type: payment service }', 'db: { type: kv store }'], {
      faults: '{ kill: db, at: 3s, for: 2s }',
      checks: 'availability: 60%',
    });
  expect(warningsOf(text('bank, db'))).toEqual(['half-done-work db']);
  expect(warningsOf(text('db, bank'))).toEqual([]);
});

test('a few charges of requests that then fail for certain are a warning @slow', () => {
  const text = (rate) =>
    design(
      [
        'api: { type: server, calls: [bank, seats] }',
        'bank: { type: payment service }',
        `seats: { type: server, error rate: ${rate} }`,
      ],
      { checks: 'payments: charged once', seconds: 100 },
    );
  expect(warningsOf(text('0.6%'))).toEqual(['half-done-work bank']);
  expect(warningsOf(text('0%'))).toEqual([]);
});

test('parcels for orders that were never committed are a warning @slow', () => {
  const text = (publish) =>
    design(
      [
        `api: { type: outbox service, publish: ${publish}, calls: [db, orders] }`,
        'db: { type: sql database }',
        'orders: { type: queue }',
        'packer: { type: workers, queue: orders, calls: van }',
        'van: { type: courier }',
      ],
      { faults: '{ partition: [[db], [api]], at: 4s, for: 1s }', checks: 'effects: exactly once' },
    );
  expect(warningsOf(text('before commit'))).toEqual(['half-done-work van']);
  expect(warningsOf(text('after commit'))).toEqual([]);
});

test('a provider that has never answered is skipped if its fallback takes every charge, and not if it has charged', () => {
  const statusWith = (faults) =>
    runDesign(
      design(
        [
          'api: { type: server, calls: { first: { timeout: 100ms, fallback: second } } }',
          'first: { type: payment service }',
          'second: { type: payment service }',
        ],
        { faults, checks: 'payments: charged once' },
      ),
    ).status;
  expect(statusWith('{ crash: first, at: 500ms, permanent: yes }')).toBe('held');
  const lateReplies = '{ link delay: first -> api, by: 500ms, at: 500ms }, { crash: first, at: 5s, permanent: yes }';
  expect(statusWith(lateReplies)).not.toBe('held');
});

test.each([
  [1, 'violated'],
  [200, 'held'],
])('a repeated write fails only if a read returns it: %i keys', (keys, status) => {
  const result = runDesign(`question: q
duration: 4s
components:
  users: { type: clients, rate: 50/s, reads: 50%, keys: ${keys}, calls: api }
  api: { type: server, calls: { db: { timeout: 100ms, retries: 5 } } }
  db: { type: kv store, deduplication: no }
faults: [{ link delay: api -> db, by: 500ms, at: 2s, for: 200ms }]
checks: { reads: linearizable }`);
  expect(result.ledger[0].repeated).toBeGreaterThan(0);
  expect([result.status, result.diagnostics.map(({ code }) => code)]).toEqual([status, []]);
});
