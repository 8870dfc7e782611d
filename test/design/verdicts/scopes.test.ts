/**
 * Every check has a scope. It distinguishes user requests from jobs, and the keys and messages of one component from
 * those of another.
 */
import { describe, expect, test } from '@jest/globals';
import { machinesOf, parseDesign } from '../../../design/index.ts';
import {
  capacity,
  measureAvailability,
  runMetrics,
  ms,
  parseObjective,
  replay,
  reproOf,
  run,
  weakPoints,
  withId,
} from '../../../sim/index.ts';
import { summariseRun } from '../../../reports/index.ts';
import { checkTexts } from '../../../reports/summary/check-texts.ts';
import { runDesign, scenarioFrom, statuses, verdictOf } from '../../support/run-design.ts';

const design = (parts, rest, length = '6s') =>
  `question: Does it hold?\nduration: ${length}\ncomponents:${parts}\n${rest}`;

const TWO_GROUPS = `
  Web-Users: { type: clients, rate: 200/s, calls: api }
  batch: { type: clients, rate: 2/s, calls: reports }
  api: { type: server, cores: 4, mtbf: every 999h }
  reports: { type: server, cores: 50, service time: 600ms, mtbf: every 9h }`;

describe('latency', () => {
  test('is evaluated for each client group, so that a large group does not hide a small one', () => {
    const { status, scopes, measured } = verdictOf(
      runDesign(design(TWO_GROUPS, 'checks: { latency: 95% within 200ms }')),
      'latency',
    );
    expect([status, measured.value]).toEqual(['violated', 0]);
    expect(scopes.map((one) => [one.scope, one.status])).toEqual([
      ['Web-Users', 'held'],
      ['batch', 'violated'],
    ]);
  });

  test.each([
    ['99% within 200ms for Web-Users', { 'latency (Web-Users)': 'held' }],
    ['99% within 200ms for Web-Users and batch', { 'latency (Web-Users)': 'held', 'latency (batch)': 'violated' }],
    [
      '{ Web-Users: 99% within 200ms, batch: 99% within 1s }',
      { 'latency (Web-Users)': 'held', 'latency (batch)': 'held' },
    ],
  ])('can name its clients: %s', (target, expected) => {
    expect(statuses(runDesign(design(TWO_GROUPS, `checks:\n  latency: ${target}`)))).toEqual(expected);
  });

  test.each([
    ['latency', true],
    ['latency (batch)', true],
    ['latency (Web-Users)', false],
  ])('expect can name %s', (name, met) => {
    const rest = `checks:\n  latency: 99% within 200ms for Web-Users and batch\nexpect: { violated: ["${name}"] }`;
    expect(runDesign(design(TWO_GROUPS, rest)).expectation.met).toBe(met);
  });

  test.each([
    ['bach', /batch/],
    ['api', /Web-Users, batch/],
  ])('rejects the scope %s with a suggestion', (scope, suggestion) => {
    const { problems } = parseDesign(design(TWO_GROUPS, `checks:\n  recovery: within 2s for ${scope}`), 'design');
    expect(problems).toMatchObject([{ path: 'checks.recovery', line: 9, message: expect.stringMatching(suggestion) }]);
  });
});

const JOBS = `
  users: { type: clients, rate: 20/s, reads: 0%, until: 4s, calls: jobs }
  jobs: { type: queue }
  worker: { type: workers, queue: jobs, service time: 100ms }`;

describe('background jobs', () => {
  test('are not counted as user requests, and their queue delay can be checked', () => {
    const result = runDesign(design(JOBS, 'checks: { latency: 100% within 50ms, queue delay: 90% within 1s }', '12s'));
    expect(statuses(result)).toEqual({ latency: 'held', 'queue delay': 'violated' });
    expect(runMetrics(result).get('latency.max')).toBeLessThan(ms(50));
    expect(statuses(runDesign(design(JOBS, 'checks: { queue delay: 100% within 5s }', '12s')))).toEqual({
      'queue delay': 'held',
    });
  });

  test('a message that is never delivered counts as late', () => {
    const rest = 'faults: [{ crash: worker, at: 0s }]\nchecks: { queue delay: 50% within 1s }';
    expect(verdictOf(runDesign(design(JOBS, rest)), 'queue delay')).toMatchObject({
      status: 'violated',
      measured: { value: 0 },
    });
  });
});

describe('two stores with the same keys', () => {
  const parts = `
  buyers: { type: clients, rate: 30/s, reads: 50%, keys: 2, calls: orders }
  orders: { type: kv store }
  readers: { type: clients, rate: 30/s, reads: 50%, keys: 9, calls: mails }
  mails: { type: kv store }`;
  const checks = 'checks: { reads: never stale, writes: never lost }';

  test('are checked separately', () => {
    expect(statuses(runDesign(design(parts, checks)))).toEqual({
      reads: 'held',
      'writes (orders)': 'held',
      'writes (mails)': 'held',
    });
  });

  test('only the one that loses its disk is blamed', () => {
    const faults = 'faults: [{ wipe: mails, at: 3s, for: 100ms }, { wipe: mails, at: 5500ms, for: 100ms }]';
    const result = runDesign(design(parts, `${faults}\n${checks}\nexpect: { violated: [reads, writes] }`));
    expect(statuses(result)).toEqual({ reads: 'violated', 'writes (orders)': 'held', 'writes (mails)': 'violated' });
    expect(verdictOf(result, 'reads').scopes.map(({ status }) => status)).toEqual(['held', 'violated']);
    expect(result.expectation).toMatchObject({ met: true, checks: ['reads', 'writes (mails)'] });
    const named = runDesign(
      design(parts, `${faults}\nchecks: { reads: never stale for orders, writes: never lost for buyers }`),
    );
    expect(statuses(named)).toEqual({
      'reads (orders)': 'held',
      'writes (buyers)': 'held',
      'no acknowledged work is lost (mails)': 'violated',
    });
  });

  test('do not share entries in one cache', () => {
    const cached = `
  buyers: { type: clients, rate: 10/s, reads: 80%, keys: 2, calls: shop }
  shop: { type: server, calls: { orders: { cache: redis } } }
  readers: { type: clients, rate: 10/s, keys: 2, calls: inbox }
  inbox: { type: server, calls: { mails: { cache: redis } } }
  redis: { type: cache }
  orders: { type: kv store }
  mails: { type: kv store }`;
    expect(statuses(runDesign(design(cached, 'checks: { reads: never stale for mails }')))).toEqual({
      // Nothing writes mails, so only an entry of the other store could violate the check.
      'reads (mails)': 'undecided',
    });
  });
});

test('a write is checked when a worker has stored it', () => {
  const parts = `${JOBS.replace('service time: 100ms', 'calls: db')}\n  db: { type: kv store }`;
  expect(runDesign(design(parts, 'checks: { writes: never lost }')).status).toBe('held');
  expect(
    runDesign(design(parts, 'faults: [{ wipe: db, at: 5s, for: 100ms }]\nchecks: { writes: never lost }')).status,
  ).toBe('violated');
});

test('a request that an optional call or a load balancer takes elsewhere is not lost', () => {
  const parts = `
  users: { type: clients, rate: 30/s, calls: front }
  front: { type: load balancer, calls: [old, new] }
  old: { type: server, calls: cards }
  new: { type: server, calls: { mail: { optional: yes, timeout: 50ms } } }
  cards: { type: payment service }
  mail: { type: courier }`;
  const rest = 'faults: [{ crash: mail, at: 2s, for: 1s }]\nchecks: { payments: charged once, effects: exactly once }';
  expect(statuses(runDesign(design(parts, rest)))).toEqual({ payments: 'held', effects: 'held' });
});

describe('experiments', () => {
  const takenDown = (text, options) =>
    weakPoints(scenarioFrom(text), options)
      .filter(({ takesDown, kind, nodes }) => takesDown && kind === 'kill' && nodes.length === 1)
      .map(({ nodes, downFor }) => [nodes[0], downFor]);

  test('weak-points does not count jobs as requests', () => {
    const parts = `
  users: { type: clients, rate: 20/s, calls: web }
  web: { type: server }
  cron: { type: workers, service time: 10ms }`;
    expect(takenDown(design(parts, ''))).toEqual([['web', undefined]]);
  });

  test('weak-points evaluates each client group, or the named ones', () => {
    const text = design(TWO_GROUPS.replace('200/s', '60/s').replace('2/s', '4/s'), '');
    expect(takenDown(text)).toEqual([
      ['api', ['Web-Users']],
      ['reports', ['batch']],
    ]);
    expect(takenDown(text, { clients: ['Web-Users'] })).toEqual([['api', undefined]]);
  });

  test('journey reports the availability and latency of the worst client group', () => {
    const text = design(TWO_GROUPS, '');
    const machines = machinesOf(parseDesign(text, 'design').design);
    const { availability, p99 } = measureAvailability(scenarioFrom(text), { machines, sites: [] });
    expect(availability).toBeCloseTo(0.9, 3);
    expect(p99).toBeGreaterThan(ms(590));
  });

  const highest = (text, load, slo) => {
    const search = capacity(scenarioFrom(text), {
      seed: '1',
      replications: 2,
      precision: 0.2,
      load,
      objectives: [parseObjective(slo)],
    });
    for (let step = search.next(); ; step = search.next()) if (step.done) return step.value.highest;
  };

  test('capacity holds each client group to an objective, or the named one', () => {
    const text = design(TWO_GROUPS.replace('cores: 4', 'service time: 10ms').replace('200/s', '50/s'), '');
    expect(highest(text, 'api.cores', 'latency.p50 <= 200ms')).toBeUndefined();
    expect(highest(text, 'Web-Users.rate', 'Web-Users/latency.p50 <= 200ms')).toBeGreaterThan(70);
  });

  test('capacity counts a rejected request as late', () => {
    const parts = `
  users: { type: clients, rate: 20/s, calls: gate }
  gate: { type: rate limiter, rate: 50/s, calls: api }
  api: { type: server, cores: 8 }`;
    expect(highest(design(parts, ''), 'users.rate', 'latency.p99 <= 200ms')).toBeLessThan(70);
  });

  test('throughput is measured while the load is offered', () => {
    const figures = runMetrics(runDesign(design(TWO_GROUPS.replace('calls: api', 'until: 4s, calls: api'), '', '30s')));
    expect(figures.get('Web-Users/goodput')).toBeGreaterThan(170);
  });
});

describe('check ids', () => {
  const scenario = scenarioFrom(
    design(TWO_GROUPS, 'checks: { latency: 99% within 200ms }\nexpect: { violated: [latency] }', '3s'),
  );
  const reworded = {
    ...scenario,
    checks: (built) =>
      scenario.checks(built).map((check) =>
        withId('latency', {
          ...check,
          name: 'Latency SLO',
          begin: (view) => ({ finish: () => ({ ...check.begin(view).finish(), check: 'Latency SLO' }) }),
        }),
      ),
  };

  test('a repro and an expectation survive the rewording of a title', () => {
    const repro = reproOf(run(scenario, { seed: '1' }));
    const { outcome, result } = replay(reworded, repro);
    expect([outcome, result.expectation.met]).toEqual(['identical', true]);
    expect(result.verdicts).toMatchObject([{ id: 'latency', check: 'Latency SLO' }]);
    expect(reproOf(result).violated).toEqual(['latency']);
  });

  test('a title is a valid id', () => {
    const repro = { ...reproOf(run(reworded, { seed: '1' })), violated: ['Latency SLO'] };
    expect(replay(reworded, repro).outcome).toBe('identical');
  });
});

test('the summary shows the measured value of each client group', () => {
  const verdict = verdictOf(runDesign(design(TWO_GROUPS, 'checks: { latency: 95% within 200ms }')), 'latency');
  expect(checkTexts(verdict)).toEqual([
    expect.stringMatching(/^Web-Users.* 100 %/),
    expect.stringMatching(/^batch.* 0 %/),
  ]);
});

test('the summary names the database as the bottleneck across a failover', () => {
  const parts = `
  users: { type: clients, rate: 100/s, calls: api }
  api: { type: server, service time: 5ms, calls: db }
  db: { type: sql database, cores: 1, service time: 7ms, replicas: "1, semi-sync" }`;
  for (const faults of ['[]', '[{ crash: db.1, at: 8s }]']) {
    const { bottleneck, components } = summariseRun(runDesign(design(parts, `faults: ${faults}`, '16s')));
    expect(bottleneck.component).toBe('db');
    // 100/s × 7 ms, within three standard errors of the 700 requests of each primary.
    expect(Math.abs(components.find(({ name }) => name === 'db').utilisation - 0.7)).toBeLessThan(0.08);
  }
});

test('a command to an outbox service is not a write of its key', () => {
  const parts = `
  editors: { type: clients, rate: 20/s, reads: 50%, keys: 2, calls: api }
  api: { type: server, calls: { audit: { for: writes }, shop: {} } }
  audit: { type: kv store }
  buyers: { type: clients, rate: 20/s, keys: 2, calls: shop }
  shop: { type: outbox service, publish: after commit, calls: [db, events] }
  db: { type: sql database }
  events: { type: queue }`;
  expect(statuses(runDesign(design(parts, 'checks: { reads: never stale }')))).toMatchObject({ reads: 'held' });
});

describe.each(['kv store', 'sql database', 'kv store, replicas: "1, sync"'])(
  'writes that workers apply to a %s',
  (store) => {
    test.each([
      [
        'an outbox',
        'front: { type: outbox service, calls: own }, relay: { type: outbox relay, calls: [own, jobs] }, own: { type: sql database }',
      ],
      [
        'events sent after commit',
        'front: { type: outbox service, publish: after commit, calls: [own, jobs] }, own: { type: sql database }',
      ],
      ['webhooks', 'front: { type: webhook sender, calls: jobs }'],
      ['an event store', 'front: { type: event store }, handler: { type: event handler, source: front, calls: jobs }'],
    ])('are not reported as lost when they come through %s @slow', (_, front) => {
      const parts = (other) => ` { ${other} ${front},
  users: { type: clients, rate: 20/s, reads: 20%, keys: 20, calls: front },
  jobs: { type: queue },
  workers: { type: workers, queue: jobs, calls: db },
  db: { type: ${store} } }`;
      for (const other of ['', 'admins: { type: clients, rate: 20/s, reads: 20%, keys: 20, calls: db },']) {
        const { verdicts } = runDesign(design(parts(other), 'checks: { writes: never lost }'));
        expect(verdicts.filter(({ status }) => status !== 'held')).toEqual([]);
        expect(verdicts.length).toBeGreaterThan(0);
      }
    });
  },
);
