/** Harm that no listed check covers gives a warning, and its harmless counterpart gives none. */
import { describe, expect, test } from '@jest/globals';
import { runDesign } from '../verdicts/run-design.ts';
import { design, warningsOf } from './warned-design.ts';

const rowOf = (text, name) => runDesign(text).ledger.find(({ component }) => component === name);

describe('effects that happen twice', () => {
  const billing = (timeout) => [
    'api: { type: server, calls: bills }',
    `bills: { type: queue, visibility timeout: ${timeout} }`,
    'biller: { type: workers, queue: bills, concurrency: 40, latency: exponential 200ms, calls: bank }',
    'bank: { type: payment service, idempotency keys: ignored }',
  ];

  test('a second charge is a warning without a check', () => {
    expect(warningsOf(design(billing('400ms')))).toEqual([expect.stringMatching(/bank.*more than once.*payments/)]);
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

describe('deferred work for a plain server', () => {
  test.each([
    ['an async call', 'api: { type: server, calls: { search: { async: yes } } }'],
    ['a webhook', 'api: { type: webhook sender, calls: { search: { retries: 0 } } }'],
  ])('%s that fails is a loss', (_name, caller) => {
    const text = (rate) => design([caller, `search: { type: server, error rate: ${rate} }`]);
    expect(warningsOf(text('30%'))).toEqual([expect.stringMatching(/effects of search are lost/)]);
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

test('any dead letter that nothing consumes is a warning', () => {
  const text = (share, ...others) =>
    design([
      ...others,
      'api: { type: server, calls: jobs }',
      'jobs: { type: queue, visibility timeout: 100ms, max attempts: 2, dead letter queue: parked }',
      'parked: { type: queue }',
      `worker: { type: workers, queue: jobs, poison messages: ${share} }`,
    ]);
  expect(warningsOf(text('1%'))).toEqual([expect.stringMatching(/^[1-4] of .* wait in parked/)]);
  expect(warningsOf(text('1%', 'operator: { type: workers, queue: parked }'))).toEqual([]);
  expect(warningsOf(text('0%'))).toEqual([]);
});

test.each(['optional: yes', 'fallback: empty'])('writes that a call with %s drops are a warning', (option) => {
  const text = (faults) =>
    design([`api: { type: server, calls: { audit: { ${option}, timeout: 50ms } } }`, 'audit: { type: kv store }'], {
      faults,
    });
  expect(warningsOf(text('{ isolate: audit, at: 3s, for: 2s }'))).toEqual([expect.stringMatching(/audit.*optional/)]);
  expect(warningsOf(text(''))).toEqual([]);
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
    expect(warningsOf(text(`{ ${fault}, at: 4s }`))).toEqual([expect.stringMatching(/origin.*hide/)]);
  });

  test('is a warning if its fault is marked as permanent', () => {
    expect(warningsOf(text('{ crash: origin, at: 4s, permanent: yes }'))).toEqual([
      expect.stringMatching(/origin.*hide/),
    ]);
  });

  test('is no warning if it returns', () => {
    expect(warningsOf(text('{ crash: origin, at: 4s, for: 2s }'))).toEqual([]);
  });
});

test('an endpoint that an average hides is a warning, unless a check names it', () => {
  const text = (rate, checks) =>
    design([`api: { type: server, endpoints: { home: {}, export: { error rate: ${rate} } } }`], {
      users: 'endpoints: { home: 94%, export: 6% }',
      checks,
    });
  expect(warningsOf(text('100%', 'availability: 85%'))).toEqual([expect.stringMatching(/endpoint export failed/)]);
  expect(warningsOf(text('0%', 'availability: 85%'))).toEqual([]);
  expect(warningsOf(text('60%', 'availability: { api.export: 5% }'))).toEqual([]);
});

test('writes or a shard that stay down are a warning, however few their requests', () => {
  const text = (faults) =>
    design(['api: { type: server, calls: db }', 'db: { type: kv store, shards: 8 }'], {
      users: 'reads: 90%, keys: 10000, skew: uniform',
      checks: 'availability: 80%',
      seconds: 20,
      faults,
    });
  expect(warningsOf(text('{ crash: db-3, at: 12s }'))).toContainEqual(expect.stringMatching(/keys of db-3 failed/));
  expect(warningsOf(text('{ disk full: db, at: 8s }'))).toEqual([expect.stringMatching(/writes failed/)]);
  expect(warningsOf(text('{ crash: db-3, at: 12s, for: 2s }'))).toEqual([]);
});

test('optional reads are a warning if they keep failing, and not after a brief outage', () => {
  const text = (end) =>
    design(['api: { type: server, calls: { tips: { fallback: empty } } }', 'tips: { type: server }'], {
      users: 'reads: 100%',
      faults: `{ kill: tips, at: 6s${end} }`,
    });
  expect(warningsOf(text(''))).toEqual([expect.stringMatching(/calls from api to tips failed/)]);
  expect(warningsOf(text(', for: 2s'))).toEqual([]);
});

test('windows that are counted twice are a warning without their check @slow', () => {
  const text = (emit) =>
    design(
      [
        'api: { type: stream, checkpoint interval: 3s }',
        `sums: { type: window aggregator, source: api, size: 500ms, emit: ${emit} }`,
      ],
      { faults: '{ crash: sums, at: 5500ms, for: 500ms }' },
    );
  expect(warningsOf(text('immediately'))).toEqual([expect.stringContaining('windows: exactly once')]);
  expect(warningsOf(text('on checkpoint'))).toEqual([]);
});

test('messages that a rate limit defers again and again leave the check undecided @slow', () => {
  const statusAt = (limit) =>
    runDesign(
      design(
        [
          'api: { type: queue, visibility timeout: 15s, max attempts: 50, dead letter queue: parked }',
          'parked: { type: queue }',
          'sender: { type: workers, queue: api, concurrency: 4, calls: quota }',
          `quota: { type: rate limiter, rate: ${limit}/s, calls: post }`,
          'post: { type: mailer }',
        ],
        { checks: 'messages: never lost' },
      ),
    ).status;
  expect([statusAt(14), statusAt(60)]).toEqual(['undecided', 'held']);
});

test('charges of requests that then fail are a warning', () => {
  const text = (order) =>
    design([`api: { type: server, calls: [${order}] }`, 'bank: { type: payment service }', 'db: { type: kv store }'], {
      faults: '{ kill: db, at: 3s, for: 2s }',
      checks: 'availability: 60%',
    });
  expect(warningsOf(text('bank, db'))).toEqual([expect.stringMatching(/took effect at bank but not at db/)]);
  expect(warningsOf(text('db, bank'))).toEqual([]);
});

test('the dropped messages of a second publisher are a warning, unless the queue keeps both', () => {
  const text = (fields) =>
    design([
      'api: { type: server, calls: [one, two] }',
      'one: { type: server, calls: jobs }',
      'two: { type: server, calls: jobs }',
      `jobs: { type: queue${fields} }`,
      'worker: { type: workers, queue: jobs }',
    ]);
  for (const fields of ['', ', deduplication: yes'])
    expect(warningsOf(text(fields))).toEqual([expect.stringMatching(/jobs dropped/)]);
  expect(warningsOf(text(', deduplication: no'))).toEqual([]);
});

test('writes in a store that stays down are a warning without a check', () => {
  const text = (end) =>
    design(['api: { type: server, calls: db }', 'db: { type: kv store }'], {
      users: 'reads: 0%, until: 4s',
      faults: `{ crash: db, at: 5s${end} }`,
    });
  expect(warningsOf(text('')).filter((one) => one.includes('cannot be read'))).toHaveLength(1);
  expect(warningsOf(text(', for: 1s')).filter((one) => one.includes('cannot be read'))).toEqual([]);
});

test.each([13, 17])('a long window that is open at the end of %i s is no backlog @slow', (seconds) => {
  const parts = ['api: { type: stream }', 'sums: { type: window aggregator, source: api, size: 10s }'];
  expect(runDesign(design(parts, { checks: 'windows: exactly once', seconds: seconds - 0.5 })).status).toBe('held');
});

test('an endpoint that a percentile hides is a warning, unless it is fast or has its own limit @slow', () => {
  const text = (latency, checks = 'p90: 300ms') =>
    design([`api: { type: server, endpoints: { home: {}, export: { latency: ${latency} } } }`], {
      users: 'endpoints: { home: 96%, export: 4% }',
      checks,
      seconds: 20,
    });
  expect(warningsOf(text('600ms'))).toEqual([expect.stringMatching(/endpoint export took longer than 300/)]);
  expect(warningsOf(text('100ms'))).toEqual([]);
  expect(warningsOf(text('600ms', 'p90: 300ms, p50: { api.export: 1s }'))).toEqual([]);
});

describe.each(['kv store', 'sql database'])('a replica of a %s that is cut off from its primary', (type) => {
  const text = (source, end = '') =>
    design(['api: { type: server, calls: db }', `db: { type: ${type}, replicas: "1, async", read from: ${source} }`], {
      users: 'reads: 70%',
      faults: `{ partition partial: [[db.1, db.2]], at: 2s${end} }`,
      seconds: 12,
    });

  test('is a warning if it still answers reads @slow', () => {
    expect(warningsOf(text('replicas'))).toEqual([expect.stringMatching(/out of date/)]);
  });

  test('is a warning about its lag if it answers none @slow', () => {
    expect(warningsOf(text('primary'))).toEqual([expect.stringMatching(/replication lag/)]);
  });

  test('is no warning if it catches up before its reads are very stale @slow', () => {
    expect(warningsOf(text('replicas', ', for: 1s'))).toEqual([]);
    expect(warningsOf(text('replicas', ', for: 4s'))).toEqual([expect.stringMatching(/out of date/)]);
    expect(warningsOf(text('primary', ', for: 7s'))).toEqual([]);
  });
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

describe('reads that stay out of date', () => {
  const text = (ttl, checks) => `question: q
duration: 20s
components:
  readers: { type: clients, rate: 30/s, keys: 5, calls: api }
  editors: { type: clients, rate: 1/s, keys: 5, reads: 0%, calls: db }
  api: { type: server, calls: { db: { cache: pages } } }
  pages: { type: cache, ttl: ${ttl} }
  db: { type: kv store }
checks: { availability: 90%${checks ?? ''} }`;

  test('are a warning, unless a short TTL or a check says how stale they may be @slow', () => {
    expect(warningsOf(text('1h'))).toEqual([expect.stringMatching(/reads: at most 5s stale/)]);
    expect(warningsOf(text('15s'))).toEqual([expect.stringMatching(/reads: at most 5s stale/)]);
    expect(warningsOf(text('4s'))).toEqual([]);
    expect(warningsOf(text('1h', ', reads: at most 1h stale'))).toEqual([]);
  });

  test('violate a limit below the TTL, and not one above it', () => {
    const statusAt = (limit) => runDesign(text('8s', `, reads: at most ${limit} stale`)).status;
    expect([statusAt('4s'), statusAt('9s')]).toEqual(['violated', 'held']);
  });
});

test('a release that stops every request is a warning, and a rolling one or a fault is not', () => {
  const servers = ['api: { type: load balancer, calls: web }', 'web: { type: server, instances: 3 }'];
  const release = (strategy) => `v2: { type: release, target: web, at: 3s, startup time: 2s, strategy: ${strategy} }`;
  const options = { checks: 'availability: 80%', users: 'reads: 100%', seconds: 20 };
  expect(warningsOf(design([...servers, release('all at once')], options))).toEqual([
    expect.stringMatching(/every request failed/),
  ]);
  expect(warningsOf(design([...servers, release('rolling')], options))).toEqual([]);
  expect(warningsOf(design(servers, { ...options, faults: '{ crash: web, at: 3s, for: 2s }' }))).toEqual([]);
});

test('latency that stays high after a fault has healed is a warning', () => {
  const text = (delay) =>
    design(
      [
        `api: { type: dns, policy: failover, ttl: 1s, health check: { every: 500ms }, fail back: { after: ${delay} }, calls: [near, far] }`,
        'near: { type: server }',
        'far: { type: server, latency: 60ms }',
      ],
      { faults: '{ crash: near, at: 4s, for: 3s }', checks: 'availability: 70%', seconds: 20 },
    );
  expect(warningsOf(text('1h'))).toEqual([expect.stringMatching(/latency has risen/)]);
  expect(warningsOf(text('1s'))).toEqual([]);
});

test('sessions that a restart loses are a warning', () => {
  const text = (faults) =>
    design(['api: { type: server, sessions: in memory }'], { users: 'keys: 30', checks: 'availability: 70%', faults });
  expect(warningsOf(text('{ restart: api, at: 4s }'))).toEqual([expect.stringMatching(/logged out/)]);
  expect(warningsOf(text(''))).toEqual([]);
});

test('an overloaded server that no request waits for is a warning @slow', () => {
  const text = (time) =>
    design(
      [
        'api: { type: server, calls: { index: { async: yes, timeout: none } } }',
        `index: { type: server, service time: ${time} }`,
      ],
      { users: 'reads: 100%', seconds: 30 },
    );
  expect(warningsOf(text('80ms'))).toContainEqual(expect.stringMatching(/index has no spare capacity/));
  expect(warningsOf(text('30ms'))).toEqual([]);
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
  expect(warningsOf(text('0.6%'))).toEqual([expect.stringMatching(/took effect at bank/)]);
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
  expect(warningsOf(text('before commit'))).toEqual([expect.stringMatching(/took effect at van/)]);
  expect(warningsOf(text('after commit'))).toEqual([]);
});

test('a job that reads its own key from a lagging replica is a warning @slow', () => {
  const text = (source) =>
    design([
      'api: { type: server, calls: [db, jobs] }',
      'db: { type: kv store, replicas: "1, async", replication lag: 300ms }',
      'jobs: { type: queue }',
      `worker: { type: workers, queue: jobs, calls: { db: { for: reads, read from: ${source} } } }`,
    ]);
  expect(warningsOf(text('replicas'))).toEqual([expect.stringContaining('reads: never stale')]);
  expect(warningsOf(text('primary'))).toEqual([]);
});

test('a retry of a charge without idempotency keys is a warning, even if none happened', () => {
  const text = (retries, keys) =>
    design(
      [
        `api: { type: server, calls: { bank: { retries: ${retries} } } }`,
        `bank: { type: payment service, idempotency keys: ${keys} }`,
      ],
      { checks: 'payments: charged once' },
    );
  expect(warningsOf(text(2, 'ignored'))).toEqual([expect.stringMatching(/api retries calls to bank/)]);
  expect([warningsOf(text(0, 'ignored')), warningsOf(text(2, 'durable'))]).toEqual([[], []]);
});

test('an outage that a long run dilutes is a warning, unless a window covers it @slow', () => {
  const text = (checks) =>
    design(['api: { type: server }'], { faults: '{ crash: api, at: 100s, for: 4s }', seconds: 560, checks });
  expect(warningsOf(text('availability: 99%'))).toEqual([expect.stringMatching(/every request failed/)]);
  expect(warningsOf(text('availability: 50% in every 20s'))).toEqual([]);
});

test('a release that makes the service slower or less reliable within its SLO is a warning @slow', () => {
  const text = (change) =>
    design(
      [
        'api: { type: load balancer, health check: 200ms, calls: web }',
        'web: { type: server, instances: 2, service time: 5ms, drain: 1s }',
        `v2: { type: release, target: web, at: 10s${change} }`,
      ],
      { checks: 'availability: 80%', seconds: 40 },
    );
  expect(warningsOf(text(', slowdown: 8x'))).toEqual([expect.stringMatching(/worse.*latency has risen/)]);
  expect(warningsOf(text(', error rate: 8%'))).toEqual([expect.stringMatching(/worse.*requests of users failed/)]);
  expect(warningsOf(text(''))).toEqual([]);
});
