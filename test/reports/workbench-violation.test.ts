import { describe, expect, test } from '@jest/globals';
import { parseDesign, scenarioOf } from '../../design/index.ts';
import { CHECK_TYPES } from '../../design/language/check-types.ts';
import { length } from '../../explain/base/quantity.ts';
import { binAt, midpoints, peakOf } from '../../reports/base/time-bins.ts';
import { healthAt, linkAt, partAt } from '../../reports/map/snapshot.ts';
import { verdictTone } from '../../reports/workbench/checks-table.ts';
import { narrationAt } from '../../reports/workbench/narration.ts';
import { firstChart, headlineMarkup, leadingCheck, openingTime } from '../../reports/workbench/violation.ts';
import { outcomeOf } from '../../reports/workbench/worker/observe.ts';
import { sum } from '../../sim/base/collections.ts';
import { run, s } from '../../sim/index.ts';
import { withShortTimers } from '../support/short-timers.ts';

const SLOW = `
  users: { type: clients, rate: 30/s, calls: api }
  api: { type: server, latency: 20ms }
faults: [{ crash: api, at: 4s }]
checks:
  { latency: p99 < 5ms, p50: 5ms, p90: 5ms, p95: 5ms, p99: 5ms, p999: 1s, availability: 99%, error rate: 1%,
    recovery: within 1s, metrics: goodput >= 100/s }`;
const LAGGING = `
  users: { type: clients, rate: 30/s, reads: 50%, keys: 2, calls: db }
  db: { type: kv store, replicas: "2, async", replication lag: 1s, read from: replicas }
faults: [{ link delay: db.1 -> db.2, by: 200ms, at: 4s, for: 2s }]
checks:
  { reads: never stale, read your writes: always, monotonic reads: always, replication lag: p99 < 100ms,
    convergence: within 200ms }`;
const SPLIT = `
  a: { type: clients, rate: 30/s, reads: 0%, calls: db }
  b: { type: clients, rate: 30/s, reads: 0%, calls: db }
  db: { type: postgres, replicas: 2, failover policy: no majority }
faults: [{ partition: [[db.1, a], [db.2, db.3, b]], at: 2s, for: 2s }]
checks: { writes: never lost, primaries: at most one }`;
const RACING = `
  users: { type: clients, rate: 30/s, reads: 0%, keys: 1, calls: api }
  api: { type: server, calls: [{ db: { as: read } }, slow, db] }
  slow: { type: server, latency: 50ms }
  db: { type: quorum store }
checks: { updates: never lost, lost updates: none, concurrent writes: kept }`;
const QUEUED = `
  users: { type: clients, rate: 15/s, reads: 0%, keys: 2, calls: jobs }
  jobs: { type: queue, visibility timeout: 200ms, max attempts: 2 }
  workers: { type: workers, queue: jobs, instances: 4, latency: exponential 150ms, calls: [mail, bank] }
  mail: { type: courier, deduplication: no }
  bank: { type: payment service, idempotency keys: ignored }
faults: [{ crash: mail, at: 4s, for: 1s }]
checks:
  { message order: per key, messages: never lost, effects: exactly once, payments: charged once, queue delay: p99 < 10ms,
    completion time: p99 < 100ms }`;
const LIMITED = `
  users: { type: clients, rate: 40/s, calls: lb }
  lb: { type: load balancer, calls: gate }
  gate: { type: rate limiter, instances: 2, rate: 5/s, algorithm: sliding window log, counters: local, calls: api }
  api: { type: server }
checks: { rate limit: kept }`;
const LOCKED = `
  editors: { type: workers, instances: 2, lock: page, service time: 300ms, calls: [keeper, page] }
  keeper: { type: lock service, lease: 800ms }
  page: { type: kv store, fencing: no }
faults: [{ pause: editors.1, at: 3s, for: 1500ms }, { pause: editors.2, at: 4400ms, for: 2s }]
checks: { locks: mutual exclusion }`;
const LISTED = `
  users: { type: clients, rate: 20/s, reads: 0%, calls: api }
  api: { type: server, calls: [db, clicks] }
  db: { type: sql database }
  reader: { type: paginator, source: db, pagination: offset }
  clicks: { type: stream }
  sums: { type: window aggregator, source: clicks, size: 1s }
faults: [{ wipe: clicks, at: 5s, for: 200ms }]
checks: { pages: each row once, windows: exactly once }`;

/** For each check: a design that violates it, its chart, and the number in its verdict that the chart adds up to. */
const CASES = {
  ...Object.fromEntries(['latency', 'p50', 'p90', 'p95', 'p99'].map((name) => [name, [SLOW, /Latency/]])),
  // Only failures miss this limit.
  p999: [SLOW, /Error rate/],
  availability: [SLOW, /Error rate/],
  'error rate': [SLOW, /Error rate/],
  recovery: [SLOW, /Throughput/],
  metrics: [SLOW, /Throughput/],
  reads: [LAGGING, /Stale/],
  'read your writes': [LAGGING, /Stale/],
  'monotonic reads': [LAGGING, /monotonic/],
  'replication lag': [LAGGING, /Wait/],
  convergence: [LAGGING, /differences/],
  writes: [SPLIT, /Lost/, /^(\d+) of/],
  primaries: [SPLIT, /Primaries/],
  updates: [RACING, /Lost/, /(\d+) of \d+ updates/],
  'lost updates': [RACING, /Lost/, /(\d+) of \d+ updates/],
  'concurrent writes': [RACING, /Discarded/, /discarded (\d+)/],
  'message order': [QUEUED, /order/],
  messages: [QUEUED, /Lost/, /^(\d+) of/],
  effects: [QUEUED, /Duplicated/, /(\d+) requests/],
  payments: [QUEUED, /Duplicated/, /(\d+) requests/],
  'queue delay': [QUEUED, /Wait/],
  'completion time': [QUEUED, /Completion/],
  'rate limit': [LIMITED, /Admitted/],
  locks: [LOCKED, /former holders/],
  pages: [LISTED, /First violation/],
  windows: [LISTED, /Lost|First violation/],
};

function open(source) {
  const { design: written, problems } = parseDesign(`question: Why?\nduration: 8s\ncomponents:${source}`, 'a');
  expect(problems).toEqual([]);
  const design = withShortTimers(written);
  const outcome = outcomeOf(scenarioOf(design), { title: '', params: {} }, () => {});
  const { bins } = outcome.dashboard ?? outcome.map;
  const tones = midpoints(bins).map((at) => narrationAt(outcome, design, at).tone);
  return { design, outcome, bins, tones, map: outcome.map };
}

const runs = {};
const opened = (source) => (runs[source] ??= open(source));
const checkOf = (type) => opened(CASES[type][0]).outcome.promises.find(({ check }) => check.split(' (')[0] === type);

describe('a violated check @slow', () => {
  test.each(CHECK_TYPES.map(({ key }) => key))(
    '%s has the headline and the first chart, and nothing is green',
    (type) => {
      const [source, title, total] = CASES[type];
      const { outcome, tones } = opened(source);
      const check = checkOf(type);
      expect(check).toMatchObject({ status: 'violated' });
      expect(leadingCheck(outcome, check.check)).toBe(check);
      expect(headlineMarkup(outcome, check).text).toContain(type);
      expect([verdictTone(outcome), ...tones]).not.toContain('good');
      expect(firstChart(outcome, check, []).title).toMatch(title);
      if (total) expect(sum(check.chart.values)).toBe(Number(total.exec(check.sentence)[1]));
    },
  );

  test.each([
    'reads',
    'monotonic reads',
    'primaries',
    'message order',
    'effects',
    'payments',
    'queue delay',
    'rate limit',
  ])('the chart of %s exceeds its limit at the time of the violation', (type) => {
    const { from, chart } = checkOf(type);
    const bin = binAt(opened(CASES[type][0]).bins, from);
    expect(chart.values[bin]).toBeGreaterThan(chart.limits?.[bin] ?? 0);
  });

  test('the peaks of the charts are the numbers of the verdicts', () => {
    for (const { sentence, chart } of ['queue delay', 'replication lag'].map(checkOf))
      expect(sentence).toContain(length(peakOf(chart.values)));
    expect(peakOf(checkOf('rate limit').chart.values)).toBe(parseInt(checkOf('rate limit').sentence));
    expect(opened(LAGGING).outcome.staleReads[0]).toContain(`: ${parseInt(checkOf('reads').chart.remark)} of`);
  });

  test('a run outside the workbench has the same digest and no plots', () => {
    const { design, outcome } = opened(QUEUED);
    const scenario = scenarioOf(design);
    const { digest, verdicts } = run(scenario, { seed: scenario.seed });
    expect([digest, verdicts.filter((verdict) => 'plot' in verdict)]).toEqual([outcome.digest, []]);
  });

  test('a split brain opens on its two primaries, although requests fail and writes are lost', () => {
    const { outcome, design, map } = opened(SPLIT);
    const at = openingTime(outcome, design);
    expect(leadingCheck(outcome)).toMatchObject({ check: 'primaries', from: at });
    expect(healthAt(map, map.parts[2], s(1))).toMatchObject({ text: 'primary #1', tone: 'lead' });
    expect(healthAt(map, map.parts[2], at + map.bins.width).text).toMatch(/^primary #1, #\d/);
  });

  test('the sentence has the numbers of the chart and the arrow at every time', () => {
    for (const { outcome, design, map, bins } of [SPLIT, LIMITED].map(opened))
      for (const [bin, at] of midpoints(bins).entries()) {
        const { fare } = narrationAt(outcome, design, at);
        const { clients } = outcome.dashboard;
        const { name, requests } = clients.find((one) => fare.includes(`from ${one.name} `)) ?? clients[0];
        const charted = [requests.offered[bin], requests.successful[bin]];
        for (const [, number, percent] of fare.matchAll(/(\d+(?:\.\d)?)( %)?/g)) {
          const candidates = percent ? [100 * (1 - requests.errorRate[bin])] : charted;
          expect(Math.min(...candidates.map((value) => Math.abs(value - number)))).toBeLessThan(0.51);
        }
        expect(fare).not.toMatch(/%.*complete/);
        const link = map.links.find(({ from }) => map.parts[from].name === name);
        if (link && clients.length === 1) expect(linkAt(map, link, at).rate).toBeCloseTo(charted[0], 0);
      }
  });
});

test.each([
  ['availability: 99%', undefined],
  ['availability: 99%, read your writes: always', 'undecided'],
])('with %s, the run is green only if every check held', (checks, status) => {
  const { outcome, tones } = open(`
  users: { type: clients, rate: 20/s, reads: 100%, calls: db }
  db: { type: kv store }
checks: { ${checks} }`);
  expect(leadingCheck(outcome)?.status).toBe(status);
  expect([verdictTone(outcome), ...tones].includes('good')).toBe(status === undefined);
  expect(firstChart(outcome, leadingCheck(outcome), [])).toBeUndefined();
});

test.each(['crash', 'isolate'])('a cache shows the hit rate of its chart, and none during a fault: %s', (fault) => {
  const { outcome, map, bins } = open(`
  users: { type: clients, rate: 30/s, keys: 20, calls: api }
  api: { type: server, calls: [redis, db] }
  redis: { type: cache }
  db: { type: kv store }
faults: [{ ${fault}: redis, at: 4s, for: 2s }]`);
  const { hitRate } = outcome.dashboard.components.find(({ name }) => name === 'redis');
  for (const labelAt of [partAt, healthAt]) {
    expect(labelAt(map, map.parts[2], s(2)).text).toBe(`${Math.round(100 * hitRate[binAt(bins, s(2))])} % hits`);
    expect(labelAt(map, map.parts[2], s(4.01)).tone).not.toBe('calm');
    expect(labelAt(map, map.parts[2], s(5)).text).not.toContain('% hits');
  }
});
