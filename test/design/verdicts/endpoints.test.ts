/** A healthy majority of requests, or a long healthy run, must not hide an outage. */
import { describe, expect, test } from '@jest/globals';
import { withSlos } from '../../../cli/experiment/objectives.ts';
import { weakPointsText } from '../../../reports/index.ts';
import { summariseLoad } from '../../../reports/summary/run-summary.ts';
import { clientTable } from '../../../reports/summary/tables.ts';
import { summaryBlocks } from '../../../reports/summary/text.ts';
import {
  baselineRun,
  capacity,
  ConfigError,
  crash,
  faultImpact,
  parseDuration,
  run,
  s,
  schedule,
  topologyOf,
} from '../../../sim/index.ts';
import { singlePointOf } from '../../../sim/search/results/single-point.ts';
import { runDesign, scenarioFrom, statuses, verdictOf } from '../../support/run-design.ts';

const shop = ({ rate = 60, pay = 5, call = '{}', bank = 1, faults = '', checks = 'recovery within 2s' } = {}) => `
question: Can users pay?
duration: 20s
components:
  users: { type: clients, rate: ${rate}/s, endpoints: { pay: ${pay}%, browse: ${100 - pay}% }, calls: { web: { timeout: never } } }
  web: { type: server, endpoints: { pay: { calls: { bank: ${call} } }, browse: {} } }
  bank: { type: server, instances: ${bank} }
faults: [${faults}]
checks: [${checks}]`;

const stuck = {
  call: '{ circuit breaker: opens after 2 failures for 60s }',
  faults: '{ crash: bank, at: 5s, for: 2s }',
};
const killed = (scenario, node, seed = '1') =>
  faultImpact(scenario, { kind: 'kill', nodes: [node] }, baselineRun(scenario, { seed }));

describe('recovery', () => {
  test('is violated by a rare endpoint that stays down, which has its own row', () => {
    const result = runDesign(shop(stuck));
    expect(verdictOf(result, 'recovery')).toMatchObject({ status: 'violated', measured: { value: null } });
    const summary = summariseLoad(result);
    const total = result.operations.filter(({ endpoint }) => endpoint === 'pay').length;
    expect(summary.clients[0]).toMatchObject({
      recovery: { status: 'not recovered', service: 'degraded' },
      endpoints: [
        { name: 'browse', errorRate: 0, recovery: { service: 'up', longestOutageUs: 0 } },
        { name: 'pay', requests: { total }, recovery: { service: 'down' } },
      ],
    });
    expect(clientTable(summary).rows).toHaveLength(3);
    const [lines] = summaryBlocks(summary, { dim: String });
    expect(lines.filter(({ length }) => length > 120)).toEqual([]);
  });

  test('reports the end of the whole load for a rare endpoint', () => {
    const result = runDesign(shop({ faults: '{ kill: bank, at: 5s }' }));
    const [, time] = /ended, after (\S+)/.exec(verdictOf(result, 'recovery').message);
    expect(5 + parseDuration(time, 'time') / s(1)).toBeCloseTo(result.operations.at(-1).completedAt / s(1), 2);
  });

  test('has an outage beside it if a rare endpoint fails only twice', () => {
    const options = { rate: 20, pay: 10 };
    const [first, second] = runDesign(shop(options)).operations.filter(
      ({ endpoint, invokedAt }) => endpoint === 'pay' && invokedAt > s(5),
    );
    const length = second.invokedAt - first.invokedAt;
    const faults = `{ crash: bank, at: ${first.invokedAt}us, for: ${length + 5_000}us }`;
    expect(runDesign(shop({ ...options, faults })).recovery[0].longestOutageUs).toBe(length);
  });

  test('is the same if the run drops its history', () => {
    const text = shop({ rate: 150, faults: stuck.faults, checks: 'recovery within 2s, errors < 1% in every 2s' });
    const [kept, dropped] = ['keep', 'auto'].map((history) => runDesign(text, { history }));
    expect(dropped.operations).toEqual([]);
    expect([dropped.verdicts, summariseLoad(dropped)]).toEqual([kept.verdicts, summariseLoad(kept)]);
  });

  test.each([
    ['errors', { faults: '{ crash: web, at: 4s, for: 8s }' }, 8],
    ['errors of half the requests', { pay: 90, bank: 2, faults: '{ crash: bank.1, at: 4s, for: 8s }' }, 8],
    ['a stall', { faults: '{ pause: web, at: 4s, for: 3s }' }, 3],
    ['two faults', { faults: '{ crash: web, at: 4s, for: 2s }, { crash: web, at: 10s, for: 4s }' }, 4],
  ])('has the longest outage beside it after %s', (_, options, seconds) => {
    const [{ timeUs, longestOutageUs }] = runDesign(shop(options)).recovery;
    expect(timeUs).toBeLessThan(s(0.5));
    expect(longestOutageUs / s(1)).toBeCloseTo(seconds, 0);
  });
});

describe('a single point of failure', () => {
  test('is found behind a cache, by a scan and by a search @slow', () => {
    const scenario = scenarioFrom(`
question: Does the cache replace the database?
duration: 10s
components:
  users: { type: clients, rate: 80/s, reads: 80%, calls: web }
  web: { type: server, calls: [memo, orders] }
  memo: { type: cache, hit rate: 50% }
  orders: { type: sql database }`);
    const impact = killed(scenario, 'orders');
    expect(impact.service).toMatchObject([
      { level: 'degraded' },
      { kind: 'reads', level: 'degraded' },
      { kind: 'writes', level: 'down' },
    ]);
    expect(weakPointsText([impact])).toMatch(/single point of failure: orders\n/);
    const blamed = (node) =>
      singlePointOf({
        trial: { faults: schedule([crash({ node, at: '3s', for: '1s' })]) },
        property: 'availability',
        topology: topologyOf(scenario, {}),
        runWith: (faults, seed = '1') => ({ result: run(scenario, { seed, faults }) }),
      });
    expect(['orders', 'memo'].map(blamed)).toEqual(['orders', undefined]);
  });

  test.each(['1', '2', '3'])('of a rare endpoint is distinguished from one of two instances, with seed %s', (seed) => {
    const [one, two] = [1, 2].map((bank) => scenarioFrom(shop({ rate: 5, pay: 8, bank })));
    expect([killed(one, 'bank', seed).takesDown, killed(two, 'bank.1', seed).takesDown]).toEqual([true, false]);
  });
});

describe('a window', () => {
  const statusOf = (checks) => runDesign(shop({ rate: 20, faults: '{ pause: web, at: 5s, for: 2s }', checks })).status;

  test.each([
    ['p80 <= 100ms', 'held'],
    ['p80 <= 100ms in every 4s', 'violated'],
    ['p80 <= 100ms, p80 <= 3s per 4s', 'held'],
    ['p80 <= 100ms for web.browse over any 4s window', 'violated'],
    ['{ p50: 100ms in every 2s for users }', 'violated'],
    ['availability >= 99%, availability >= 90% in every 1s', 'held'],
    ['errors < 1% in every 1m', 'undecided'],
  ])('%s is %s', (checks, status) => expect(statusOf(checks)).toBe(status));

  test('must have a length', () => expect(() => statusOf('errors < 1% in every 0s')).toThrow(/checks.errors/));

  test('applies to queue delay', () => {
    const text = (window) => `
question: Do jobs wait?
duration: 20s
components:
  users: { type: clients, rate: 10/s, reads: 0%, calls: jobs }
  jobs: { type: queue }
  crew: { type: workers, consumes: jobs }
faults: [{ pause: crew, at: 5s, for: 2s }]
checks: { queue delay: p70 < 200ms${window} }`;
    expect(['', ' in every 2s'].map((window) => runDesign(text(window)).status)).toEqual(['held', 'violated']);
  });
});

describe('the SLO grammar', () => {
  const scenario = scenarioFrom(shop({ rate: 10, faults: '{ crash: web, at: 5s, for: 1s }' }));
  const objectivesOf = (text) => withSlos(scenario, {}, [text]).objectives;

  test.each([
    ['p99 <= 200ms', 'latency.p99 <= 200ms'],
    ['95% within 1s for users', 'latency.p95<=1s for users'],
    ['availability: 99.9%', 'ok >= 0.999'],
    ['success rate at least 50% for users', 'ok >= 0.5 for users'],
  ])('reads %s as %s, in a flag and in a design', (...texts) => {
    expect(objectivesOf(texts[0])).toEqual(objectivesOf(texts[1]));
    const [first, second] = texts.map((text) => runDesign(shop({ rate: 2, checks: `"${text}"` })));
    expect([statuses(first), first.verdicts[0].measured]).toEqual([statuses(second), second.verdicts[0].measured]);
  });

  test.each(['goodput', 'fail', 'web/errors', '*/writes'])('keeps a limit on the metric %s', (figure) => {
    expect(objectivesOf(`${figure} <= 3`)).toEqual([{ figure, relation: '<=', limit: 3 }]);
  });

  test.each(['p99 <= 200', 'fast', ''])('rejects %j', (text) => expect(() => objectivesOf(text)).toThrow(ConfigError));

  test.each([
    ['errors < 30%', true],
    ['errors < 30% in every 1s', false],
    ['errors < 30% in every 10s for web', true],
  ])('lets a capacity search evaluate %s', (text, met) => {
    const { objectives, params } = withSlos(scenario, {}, [text]);
    const probes = capacity(scenario, { seed: '1', load: 'users.rate', replications: 1, objectives, params });
    expect(probes.next().value.met).toBe(met);
  });
});
