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
import { runDesign, scenarioFrom, statuses, verdictOf } from './run-design.ts';

const design = (parts, rest, length = '6s') => `question: Does it hold?\nrun: ${length}\nparts:${parts}\n${rest}`;

const TWO_GROUPS = `
  Web-Users: { is: clients, rate: 200/s, calls: api }
  batch: { is: clients, rate: 2/s, calls: reports }
  api: { is: server, cores: 4, fails: every 999h }
  reports: { is: server, cores: 50, work: 600ms, fails: every 9h }`;

describe('latency', () => {
  test('is evaluated for each client group, so that a large group does not hide a small one', () => {
    const { status, scopes, measured } = verdictOf(
      runDesign(design(TWO_GROUPS, 'promises: { latency: 95% within 200ms }')),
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
    expect(statuses(runDesign(design(TWO_GROUPS, `promises:\n  latency: ${target}`)))).toEqual(expected);
  });

  test.each([
    ['latency', true],
    ['latency (batch)', true],
    ['latency (Web-Users)', false],
  ])('expect can name %s', (name, met) => {
    const rest = `promises:\n  latency: 99% within 200ms for Web-Users and batch\nexpect: { broken: ["${name}"] }`;
    expect(runDesign(design(TWO_GROUPS, rest)).expectation.met).toBe(met);
  });

  test.each([
    ['bach', /batch/],
    ['api', /Web-Users, batch/],
  ])('rejects the scope %s with a suggestion', (scope, suggestion) => {
    const { problems } = parseDesign(design(TWO_GROUPS, `promises:\n  recovery: within 2s for ${scope}`), 'design');
    expect(problems).toMatchObject([
      { path: 'promises.recovery', line: 9, message: expect.stringMatching(suggestion) },
    ]);
  });
});

const JOBS = `
  users: { is: clients, rate: 20/s, reads: 0%, until: 4s, calls: jobs }
  jobs: { is: queue }
  worker: { is: workers, takes from: jobs, work: 100ms }`;

describe('background jobs', () => {
  test('are not counted as user requests, and their queue delay can be checked', () => {
    const result = runDesign(
      design(JOBS, 'promises: { latency: 100% within 50ms, queue delay: 90% within 1s }', '12s'),
    );
    expect(statuses(result)).toEqual({ latency: 'held', 'queue delay': 'violated' });
    expect(runMetrics(result).get('latency.max')).toBeLessThan(ms(50));
    expect(statuses(runDesign(design(JOBS, 'promises: { queue delay: 100% within 5s }', '12s')))).toEqual({
      'queue delay': 'held',
    });
  });

  test('a message that is never delivered counts as late', () => {
    const rest = 'faults: [{ crash: worker, at: 0s }]\npromises: { queue delay: 50% within 1s }';
    expect(verdictOf(runDesign(design(JOBS, rest)), 'queue delay')).toMatchObject({
      status: 'violated',
      measured: { value: 0 },
    });
  });
});

describe('two stores with the same keys', () => {
  const parts = `
  buyers: { is: clients, rate: 30/s, reads: 50%, keys: 2, calls: orders }
  orders: { is: store }
  readers: { is: clients, rate: 30/s, reads: 50%, keys: 9, calls: mails }
  mails: { is: store }`;
  const checks = 'promises: { reads: never stale, writes: never lost }';

  test('are checked separately', () => {
    expect(statuses(runDesign(design(parts, checks)))).toEqual({
      reads: 'held',
      'writes (orders)': 'held',
      'writes (mails)': 'held',
    });
  });

  test('only the one that loses its disk is blamed', () => {
    const faults = 'faults: [{ wipe: mails, at: 3s, for: 100ms }, { wipe: mails, at: 5500ms, for: 100ms }]';
    const result = runDesign(design(parts, `${faults}\n${checks}\nexpect: { broken: [reads, writes] }`));
    expect(statuses(result)).toEqual({ reads: 'violated', 'writes (orders)': 'held', 'writes (mails)': 'violated' });
    expect(verdictOf(result, 'reads').scopes.map(({ status }) => status)).toEqual(['held', 'violated']);
    expect(result.expectation).toMatchObject({ met: true, checks: ['reads', 'writes (mails)'] });
    const named = runDesign(
      design(parts, `${faults}\npromises: { reads: never stale for orders, writes: never lost for buyers }`),
    );
    expect(statuses(named)).toEqual({ 'reads (orders)': 'held', 'writes (buyers)': 'held' });
  });

  test('do not share entries in one cache', () => {
    const cached = `
  buyers: { is: clients, rate: 10/s, reads: 80%, keys: 2, calls: shop }
  shop: { is: server, calls: { orders: { cached in: redis } } }
  readers: { is: clients, rate: 10/s, keys: 2, calls: inbox }
  inbox: { is: server, calls: { mails: { cached in: redis } } }
  redis: { is: cache }
  orders: { is: store }
  mails: { is: store }`;
    expect(statuses(runDesign(design(cached, 'promises: { reads: never stale for mails }')))).toEqual({
      'reads (mails)': 'held',
    });
  });
});

test('a write is checked when a worker has stored it', () => {
  const parts = `${JOBS.replace('work: 100ms', 'calls: db')}\n  db: { is: store }`;
  expect(runDesign(design(parts, 'promises: { writes: never lost }')).status).toBe('held');
  expect(
    runDesign(design(parts, 'faults: [{ wipe: db, at: 5s, for: 100ms }]\npromises: { writes: never lost }')).status,
  ).toBe('violated');
});

test('a request that an optional call or a load balancer takes elsewhere is not lost', () => {
  const parts = `
  users: { is: clients, rate: 30/s, calls: front }
  front: { is: balancer, calls: [old, new] }
  old: { is: server, calls: cards }
  new: { is: server, calls: { mail: { optional: yes, timeout: 50ms } } }
  cards: { is: payments }
  mail: { is: courier }`;
  const rest = 'faults: [{ crash: mail, at: 2s, for: 1s }]\npromises: { payments: charged once, effects: once each }';
  expect(statuses(runDesign(design(parts, rest)))).toEqual({ payments: 'held', effects: 'held' });
});

describe('experiments', () => {
  const takenDown = (text, options) =>
    weakPoints(scenarioFrom(text), options)
      .filter(({ takesDown, kind, nodes }) => takesDown && kind === 'kill' && nodes.length === 1)
      .map(({ nodes, downFor }) => [nodes[0], downFor]);

  test('weak-points does not count jobs as requests', () => {
    const parts = `
  users: { is: clients, rate: 20/s, calls: web }
  web: { is: server }
  cron: { is: workers, work: 10ms }`;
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
    const text = design(TWO_GROUPS.replace('cores: 4', 'work: 10ms').replace('200/s', '50/s'), '');
    expect(highest(text, 'api.cores', 'latency.p50 <= 200ms')).toBeUndefined();
    expect(highest(text, 'Web-Users.rate', 'Web-Users/latency.p50 <= 200ms')).toBeGreaterThan(70);
  });

  test('capacity counts a rejected request as late', () => {
    const parts = `
  users: { is: clients, rate: 20/s, calls: gate }
  gate: { is: limiter, lets in: 50/s, calls: api }
  api: { is: server, cores: 8 }`;
    expect(highest(design(parts, ''), 'users.rate', 'latency.p99 <= 200ms')).toBeLessThan(70);
  });

  test('throughput is measured while the load is offered', () => {
    const figures = runMetrics(runDesign(design(TWO_GROUPS.replace('calls: api', 'until: 4s, calls: api'), '', '30s')));
    expect(figures.get('Web-Users/goodput')).toBeGreaterThan(170);
  });
});

describe('check ids', () => {
  const scenario = scenarioFrom(
    design(TWO_GROUPS, 'promises: { latency: 99% within 200ms }\nexpect: { broken: [latency] }', '3s'),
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
  const verdict = verdictOf(runDesign(design(TWO_GROUPS, 'promises: { latency: 95% within 200ms }')), 'latency');
  expect(checkTexts(verdict)).toEqual([
    expect.stringMatching(/^Web-Users.* 100 %/),
    expect.stringMatching(/^batch.* 0 %/),
  ]);
});

test('the summary names the database as the bottleneck across a failover', () => {
  const parts = `
  users: { is: clients, rate: 100/s, calls: api }
  api: { is: server, work: 5ms, calls: db }
  db: { is: database, cores: 1, work: 7ms, replicas: "1, semi-sync" }`;
  for (const faults of ['[]', '[{ crash: db.1, at: 8s }]']) {
    const { bottleneck, components } = summariseRun(runDesign(design(parts, `faults: ${faults}`, '16s')));
    expect(bottleneck.component).toBe('db');
    // 100/s × 7 ms, within three standard errors of the 700 requests of each primary.
    expect(Math.abs(components.find(({ name }) => name === 'db').utilisation - 0.7)).toBeLessThan(0.08);
  }
});

test('a command to an outbox service is not a write of its key', () => {
  const parts = `
  editors: { is: clients, rate: 20/s, reads: 50%, keys: 2, calls: api }
  api: { is: server, calls: { audit: { for: writes }, shop: {} } }
  audit: { is: store }
  buyers: { is: clients, rate: 20/s, keys: 2, calls: shop }
  shop: { is: outbox service, tells: after commit, calls: [db, events] }
  db: { is: database }
  events: { is: queue }`;
  expect(statuses(runDesign(design(parts, 'promises: { reads: never stale }')))).toEqual({ reads: 'held' });
});

describe.each(['store', 'database', 'store, replicas: "1, sync"'])('writes that workers apply to a %s', (store) => {
  test.each([
    [
      'an outbox',
      'front: { is: outbox service, calls: [own, jobs] }, relay: { is: relay, calls: [own, jobs] }, own: { is: database }',
    ],
    [
      'events sent after commit',
      'front: { is: outbox service, tells: after commit, calls: [own, jobs] }, own: { is: database }',
    ],
    ['webhooks', 'front: { is: webhooks, calls: jobs }'],
    ['an event store', 'front: { is: event store }, handler: { is: reactor, follows: front, calls: jobs }'],
  ])('are not reported as lost when they come through %s @slow', (_, front) => {
    const parts = (other) => ` { ${other} ${front},
  users: { is: clients, rate: 20/s, reads: 20%, keys: 20, calls: front },
  jobs: { is: queue },
  workers: { is: workers, takes from: jobs, calls: db },
  db: { is: ${store} } }`;
    for (const other of ['', 'admins: { is: clients, rate: 20/s, reads: 20%, keys: 20, calls: db },']) {
      const { verdicts } = runDesign(design(parts(other), 'promises: { writes: never lost }'));
      expect(verdicts.filter(({ status }) => status !== 'held')).toEqual([]);
      expect(verdicts.length).toBeGreaterThan(0);
    }
  });
});
