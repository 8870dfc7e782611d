import { describe, expect, test } from '@jest/globals';
import { capacityCells } from '../../reports/experiment/rows.ts';
import { entryText, stepsOf, summariseRun } from '../../reports/index.ts';
import { checkTexts } from '../../reports/summary/check-texts.ts';
import { runWithTraffic } from '../support/run-design.ts';

const textOf = (result, summary = true): string => entryText({ result, replayCommand: 'orrery run' }, { summary });
const stepsText = (result): string =>
  stepsOf(result)
    .map(({ text }) => text)
    .join('\n');

const outage = (checks: string) =>
  runWithTraffic(`
duration: 8s
components:
  visitors from overseas: { type: clients, rate: 20/s, calls: web }
  web: { type: server, latency: exponential 130ms }
faults: [{ crash: web, at: 3s, for: 2s }]
checks: { ${checks} }`);

describe('a latency SLO that failed requests violate', () => {
  const result = outage('p95: 3s');

  test('keeps the column of its percentile in a table that is too wide', () => {
    const headOf = (one): string => /^ +client .*/m.exec(textOf(one))?.[0] ?? '';
    expect(headOf(result)).toContain('p95');
    expect(headOf(result).length).toBeLessThanOrEqual(120);
    expect(headOf(outage('p99: 3s'))).not.toContain('p95');
  });

  test('counts the failed requests, also in a window', () => {
    expect(result.verdicts[0]?.message).toMatch(/\([1-9]\d failed, 0 too slow\)/);
    expect(outage('latency: 95% within 3s in every 2s').verdicts[0]?.message).toMatch(/\([1-9]\d failed, 0 too slow\)/);
  });

  test.each([true, false])('is stated once (summary: %s)', (summary) => {
    expect(textOf(result, summary).match(/within 3 ?s/g)).toHaveLength(1);
  });
});

describe('the result of a check', () => {
  const measured = { metric: 'lag', value: 2_500_000, comparison: '<=', threshold: 1_000_000, unit: 'us' } as const;
  const linesOf = (message: string, more = {}) =>
    checkTexts({ check: 'fresh', status: 'violated', message, measured, ...more });

  test('has the measurement unless the message gives the value and the threshold', () => {
    expect(linesOf('the lag was 2500ms, above 1s')).toHaveLength(1);
    expect(linesOf('the lag was 2500ms')).toHaveLength(2);
    expect(linesOf('too far behind')[1]).toMatch(/2\.5 s.*1 s/);
  });

  test('has one line for each scope, and keeps what the message adds to them', () => {
    const scopes = [{ scope: 'a', check: 'fresh', kind: 'slo', status: 'held', message: 'fine' }];
    expect(linesOf('a: fine', { scopes, status: 'held' })).toEqual(['a: fine']);
    expect(linesOf('a: fine; the backlog grows', { scopes })).toEqual(['a (held): fine', 'the backlog grows']);
  });

  test('does not run the baseline and the recovery time together', () => {
    const { verdicts } = outage('recovery: within 2s');
    expect(verdicts[0]?.status).toBe('held');
    expect(verdicts[0]?.message).not.toMatch(/\/s \d/);
  });
});

describe('the steps', () => {
  test('name a wipe once, and do not blame unsynced data', () => {
    const text = stepsText(
      runWithTraffic(`
duration: 4s
components:
  users: { type: clients, rate: 10/s, reads: 0%, calls: db }
  db: { type: kv store }
faults: [{ wipe: db, at: 2s, for: 100ms }]
checks: { writes: never lost }`),
    );
    expect(text.match(/wipe db/g)).toHaveLength(1);
    expect(text).not.toMatch(/not (synced|persisted)/);
  });

  test('and the summary have no internal names of operations, sessions and errors', () => {
    const text = textOf(
      runWithTraffic(`
duration: 4s
components:
  buyers: { type: clients, rate: 20/s, reads: 0%, calls: shop }
  shop: { type: outbox service, publish: after commit, calls: [db, events] }
  db: { type: sql database }
  events: { type: queue }
  billing: { type: workers, queue: events }
faults: [{ crash: events, at: 2s, for: 500ms }]
checks: { availability: 99% }`),
    );
    expect(text).toMatch(/request buyers-\d+/);
    expect(text).not.toMatch(/\bdo k\d|buyers\/\d|not-announced/);
  });
});

test('a component is counted by the instances that ran at once', () => {
  const result = runWithTraffic(`
duration: 12s
components:
  users: { type: clients, rate: 5/s, calls: lb }
  lb: { type: load balancer, health check: every 1s, calls: api }
  api: { type: server, instances: 3, drain: 1s, startup time: 500ms }
  v2: { type: release, target: api, at: 1s, max surge: 1, max unavailable: 1 }`);
  const api = summariseRun(result).components.find(({ name }) => name === 'api');
  expect(api?.instances.length).toBe(6);
  expect(textOf(result)).toContain('api ×4');
});

test('the final metrics of a node have a label, and omit unknown values', () => {
  const base = outage('');
  const figures = [
    { scope: 'web', name: 'false alarms', value: 2 },
    { scope: 'web', name: 'seconds to detect', value: null },
    { scope: 'lb', name: 'hit ratio', value: 0.5 },
  ];
  const result = { ...base, metrics: { ...base.metrics, figures } };
  expect(textOf(result)).toMatch(/metrics +web \(server\): false alarms = 2\n/);
  expect(textOf(result)).not.toContain('hit ratio');
  expect(textOf(result, false)).toContain('hit ratio');
});

test('an experiment counts the runs in which a check held', () => {
  const figures = { 'checks.recovery': { n: 3, mean: 2 / 3, halfWidth: 1.4 } };
  const { head, rows } = capacityCells('rate', [{ load: 5, met: true, durations: [], figures }] as never);
  expect([head[1], rows[0]?.[1]]).toEqual(['recovery held', '2 of 3 runs']);
});

test.each([
  ['>=', 0.997, 3, true],
  ['>=', 0.98, 3, false],
  ['<=', 0.98, 3, true],
  ['<=', 0, 0, false],
])('a missed objective %s 0.99 with a mean of %d in %d runs blames the interval: %s', (relation, mean, n, blames) => {
  const missed = [{ figure: 'ok', relation, limit: 0.99 }];
  const figures = { ok: { n, mean, halfWidth: 0.02 } };
  const { rows } = capacityCells('rate', [{ load: 5, met: false, missed, durations: [], figures }] as never);
  expect(rows[0].at(-1).includes('interval')).toBe(blames);
});
