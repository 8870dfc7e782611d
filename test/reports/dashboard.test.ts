import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { binAt, binLength, chooseBins, totalsPerBin, type Series } from '../../reports/base/time-bins.ts';
import { timeTicks } from '../../reports/dashboard/axes.ts';
import { chartSvg } from '../../reports/dashboard/chart.ts';
import { dashboardOf, type DashboardData, type Subject } from '../../reports/dashboard/dashboard-data.ts';
import { markerList, panelFrame, subjectButtons } from '../../reports/dashboard/dashboard-markup.ts';
import { panelsOf } from '../../reports/dashboard/panels.ts';
import { countedRequests } from '../../reports/dashboard/request-series.ts';
import { htmlReport } from '../../reports/index.ts';
import { bundledScenarios } from '../../scenarios/index.ts';
import { run, s, type RunResult } from '../../sim/index.ts';
import { designOf } from '../support/design.ts';
import { runWithTraffic } from '../support/run-design.ts';

const TIMED = { traffic: { latency: true } };
const sum = (values: readonly number[]): number => values.reduce((a, b) => a + b, 0);
const dashboard = (result: RunResult): DashboardData => dashboardOf(result) as DashboardData;
const named = ({ clients, components }: DashboardData, name: string): Subject =>
  [...clients, ...components].find((one) => one.name === name) as Subject;
/** Returns the mean of the bins from one time to another, in seconds. */
function during({ bins }: DashboardData, series: Series = [], from: number, to: number): number {
  const values = series.slice(binAt(bins, s(from)), binAt(bins, s(to))).filter((value) => value !== null);
  return sum(values) / values.length;
}

const outage = runWithTraffic(
  `
duration: 12s
components:
  users: { type: clients, rate: 150/s, reads: 100%, keys: 50, calls: { lb: { timeout: 1s } } }
  admins: { type: clients, rate: 20/s, reads: 100%, keys: 50, calls: panel }
  panel: { type: server, service time: 1ms, calls: { other: { cache: redis } } }
  redis: { type: cache, capacity: 25 keys }
  other: { type: kv store }
  lb: { type: load balancer, health check: every 100ms, calls: api }
  api: { type: server, instances: 2, cores: 2, service time: 4ms, calls: { db: { timeout: 200ms } } }
  db: { type: kv store, cores: 8, service time: 20ms }
  v2: { type: release, target: panel, at: 9s }
faults:
  - { pause: db, at: 4s, for: 3s }
checks:
  latency: { users: 99% within 300ms, admins: 50% within 2s }`,
  TIMED,
);
const data = dashboard(outage);

describe('the series of a client group', () => {
  test('agree with a direct calculation from the history in every bin', () => {
    const { bins } = data;
    const { offered, successful, errorRate, latency } = named(data, 'users').requests ?? {};
    const own = outage.operations.filter(({ client }) => client.startsWith('users'));
    const start = (one: (typeof own)[number]): number => one.intendedAt ?? one.invokedAt;
    const near = (value: number | null | undefined, exact: number, error: number): void =>
      expect(Math.abs((value ?? NaN) - exact)).toBeLessThanOrEqual(exact * error);
    for (let bin = 0; bin < bins.count; bin++) {
      const ended = own.filter((one) => one.outcome !== 'pending' && binAt(bins, one.completedAt) === bin);
      const ok = ended.filter(({ outcome }) => outcome === 'ok');
      const took = ok.map((one) => one.completedAt - start(one)).sort((a, b) => a - b);
      const seconds = binLength(bins, bin) / 1e6;
      near(offered?.[bin], own.filter((one) => binAt(bins, start(one)) === bin).length / seconds, 0.005);
      near(successful?.[bin], ok.length / seconds, 0.005);
      if (ended.length > 0) near(errorRate?.[bin], 1 - ok.length / ended.length, 0.005);
      for (const q of [50, 95, 99] as const) {
        if (ok.length === 0) expect(latency?.[`p${q}`][bin]).toBeNull();
        else near(latency?.[`p${q}`][bin], took[Math.ceil((took.length * q) / 100) - 1] as number, 0.013);
      }
    }
  });

  test('are separate from those of other groups, and add up to the total', () => {
    expect(data.clients.map(({ name }) => name)).toEqual(['All clients', 'users', 'admins']);
    const [all = 0, ...each] = data.clients.map(({ requests }) => requests?.totals.offered ?? 0);
    expect(all).toBe(sum(each));
    expect(during(data, named(data, 'users').requests?.errorRate, 4.7, 6.8)).toBe(1);
    expect(during(data, named(data, 'admins').requests?.errorRate, 4.7, 6.8)).toBe(0);
  });

  test('have the SLO lines of that group only', () => {
    const lines = data.clients.map(({ slos }) =>
      slos.map(({ chart, value, isViolated }) => [chart, value, isViolated]),
    );
    expect(lines).toEqual([[], [['latency', 300_000, true]], [['latency', 2_000_000, false]]]);
  });

  test('show failed requests in the latency chart, within its axis', () => {
    const panel = panelsOf(named(data, 'users')).find(({ unit }) => unit === 'duration');
    const failed = during(data, panel?.lines.find(({ shape }) => shape === 'crosses')?.values, 4.7, 6.8);
    expect(failed).toBeGreaterThan(200_000);
    expect(failed).toBeLessThan(panel?.axis.ticks.at(-1) ?? 0);
    expect(panel?.lines.map(({ name }) => name)).toEqual(['p99', 'p50', 'failed after']);
  });

  test('show requests that never get a response', () => {
    const hung = dashboard(
      runWithTraffic(`
duration: 6s
components:
  users: { type: clients, rate: 20/s, calls: { api: { timeout: 60s } } }
  api: { type: server }
faults:
  - { pause: api, at: 2s, for: 60s }`),
    );
    const waits = hung.clients[0]?.requests?.latency?.unanswered;
    expect(during(hung, waits, 2.5, 3.5) / 1e6).toBeCloseTo(3, 0);
  });

  test('do not turn the last timeouts after the load has stopped into an outage', () => {
    const bins = { width: 10, count: 5, end: 50 };
    const errorRate = (offered: number[], successful: number[], failed: number[]): Series =>
      countedRequests(bins, {
        offered: [{ bucketUs: 10, values: offered }],
        successful: [{ bucketUs: 10, values: successful }],
        failed: [{ bucketUs: 10, values: failed }],
      }).errorRate;
    expect(errorRate([100, 100, 100], [95, 95, 95], [0, 5, 5, 5])).toEqual([0, 0.05, 0.05, 0.0952, null]);
    expect(errorRate([100], [], [0, 0, 0, 100])).toEqual([null, null, null, 1, null]);
  });
});

describe('the series of a component', () => {
  test('have the latency that its callers see, without health checks', () => {
    const p50 = (name: string): number => during(data, named(data, name).requests?.latency?.p50, 1.5, 3.8) / 1_000;
    expect(p50('db')).toBeGreaterThan(19.5);
    expect(p50('db')).toBeLessThan(23);
    expect(p50('api') - p50('db')).toBeGreaterThan(3);
    expect(p50('api') - p50('db')).toBeLessThan(8);
    expect(during(data, named(data, 'api').requests?.errorRate, 4.7, 6.8)).toBe(1);
  });

  test('follow the utilisation law', () => {
    const { requests, utilisation } = named(data, 'db');
    const expected = (during(data, requests?.successful, 1.5, 3.8) * 0.02) / 8;
    expect(during(data, utilisation?.[0]?.values, 1.5, 3.8)).toBeCloseTo(expected, 1);
  });

  test('have the hit rate of a cache that holds half of the keys', () => {
    expect(Math.abs(during(data, named(data, 'redis').hitRate, 4, 8.5) - 0.5)).toBeLessThan(0.15);
    expect(named(data, 'db').hitRate).toBeUndefined();
  });

  test('show a backlog that grows at the difference of the rates, and the jobs of a worker', () => {
    const backlog = dashboard(
      runWithTraffic(
        `
duration: 10s
components:
  users: { type: clients, rate: 100/s, reads: 0%, calls: api }
  api: { type: server, calls: jobs }
  jobs: { type: queue }
  mailer: { type: workers, queue: jobs, concurrency: 1, service time: 50ms }`,
        TIMED,
      ),
    );
    const { requests, queues } = named(backlog, 'jobs');
    const [accepted, done] = [requests, named(backlog, 'mailer').requests].map((one) =>
      during(backlog, one?.successful, 3, 8),
    );
    const growth = (during(backlog, queues?.[0]?.values, 7, 9) - during(backlog, queues?.[0]?.values, 2, 4)) / 5;
    expect(Math.abs((done as number) - 20)).toBeLessThan(2);
    expect(Math.abs(growth - ((accepted as number) - (done as number)))).toBeLessThan(8);
  });

  test('have rates but no latency in a run that only counted traffic', () => {
    const { latency: _latency, ...traffic } = outage.traffic as NonNullable<RunResult['traffic']>;
    const { requests } = named(dashboard({ ...outage, traffic }), 'db');
    expect(requests?.latency).toBeUndefined();
    expect(requests?.totals).toEqual(named(data, 'db').requests?.totals);
  });
});

describe('the dashboard', () => {
  test('marks faults, rollouts and operator actions in time order', () => {
    const marks = [{ scope: 'ops', name: 'action 1', value: 'flush', changes: [[s(8), 'flush'] as const] }];
    const { markers } = dashboard({ ...outage, metrics: { ...outage.metrics, marks } });
    expect(
      markers.map(({ kind, at, until }) => [kind, Math.round(at / 1e6), until && Math.round(until / 1e6)]),
    ).toEqual([
      ['fault', 4, 7],
      ['action', 8, undefined],
      ['rollout', 9, 10],
    ]);
  });

  test('has one marker for a fault on several instances, and the SLO lines of components and endpoints', () => {
    const scoped = dashboard(
      runWithTraffic(`
duration: 4s
components:
  users: { type: clients, rate: 20/s, endpoint: search, calls: lb }
  lb: { type: load balancer, calls: api }
  api: { type: server, instances: 3, endpoints: { search: { service time: 1ms } } }
faults:
  - { crash: api, at: 2s, for: 500ms }
checks:
  p99: { api.search: 100ms }
  availability: { users: 75% }`),
    );
    const lines = (name: string) => named(scoped, name).slos.map(({ chart, value }) => [chart, value]);
    expect(scoped.markers.map(({ text }) => text)).toEqual(['crash api']);
    expect(['users', 'lb', 'api'].map(lines)).toEqual([[['errors', 0.25]], [], [['latency', 100_000]]]);
  });

  test('lists the failing components first, and no control nodes', () => {
    const names = data.components.map(({ name }) => name);
    expect(names.slice(0, 3).toSorted()).toEqual(['api', 'db', 'lb']);
    expect(names).not.toContain('v2');
  });

  test('is plain data, and absent without clients', () => {
    expect(JSON.parse(JSON.stringify(data))).toEqual(data);
    expect(
      dashboardOf({ ...outage, operations: [], metrics: { counters: [], gauges: [], histograms: [] } }),
    ).toBeUndefined();
  });

  test('draws finite coordinates and escapes names', () => {
    const name = '<img src=x>"';
    const marked = { ...data, markers: [{ kind: 'action', text: name, at: 0 } as const] };
    for (const one of [...data.clients, ...data.components]) {
      const subject = { ...one, name, slos: one.slos.map((line) => ({ ...line, label: name })) };
      const charts = panelsOf(subject).flatMap((panel) => [
        chartSvg(panel, marked, 300),
        panelFrame(panel, subject, data.bins),
      ]);
      for (const markup of [...charts, subjectButtons([subject], 'all', 0), markerList(marked)])
        expect(markup && markup.text).not.toMatch(/NaN|Infinity|undefined|<img/);
    }
  });

  test('has bounded bins and ticks for a run of any length, and resampling keeps totals', async () => {
    const values = fc.array(fc.nat(100), { maxLength: 40 });
    await fc.assert(
      fc.property(
        fc.integer({ min: 1, max: 1e6 }),
        fc.nat(7),
        fc.nat(1e6),
        values,
        (digits, power, requests, counts) => {
          const end = digits * 10 ** power;
          const bins = chooseBins(end, requests);
          expect(bins.count).toBeLessThanOrEqual(128);
          expect(sum(totalsPerBin(bins, [{ bucketUs: Math.ceil(end / 37), values: counts }]))).toBeCloseTo(sum(counts));
          const labels = timeTicks(end, 6).map(([, label]) => label);
          expect(new Set(labels).size).toBe(labels.length);
          expect(labels.length).toBeLessThanOrEqual(7);
        },
      ),
    );
  });
});

describe('a report', () => {
  const order = (result: RunResult): readonly string[] => {
    const page = htmlReport(result, { assets: { script: '', style: '' }, replayCommand: '' });
    return [...page.matchAll(/<section id="(dashboard|space-time)"/g)].map(([, id]) => id as string);
  };

  test('of a service starts with the dashboard if an SLO is missed or all checks hold', () => {
    expect(order(outage)).toEqual(['dashboard', 'space-time']);
    expect(order({ ...outage, status: 'held', verdicts: [] })).toEqual(['dashboard', 'space-time']);
  });

  test('of a service starts with the diagram if the failure is about ordering', () => {
    const stale = { check: 'linearizable', kind: 'history', status: 'violated', message: '' } as const;
    expect(order({ ...outage, verdicts: [stale] })).toEqual(['space-time', 'dashboard']);
  });

  test('of a protocol has no dashboard', () => {
    const scenario = designOf(bundledScenarios, 'lease-drift');
    expect(order(run(scenario, { seed: scenario.seed }))).toEqual(['space-time']);
  });
});
