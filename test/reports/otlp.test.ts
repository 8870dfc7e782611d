import { describe, expect, test } from '@jest/globals';
import { otlpSpans } from '../../reports/index.ts';
import splitBrainDesigns from '../../scenarios/split-brain.ts';
import { ConfigError, crash, run, runWithSpans } from '../../sim/index.ts';
import { designOf } from '../support/design.ts';
import { otlpOfDesign } from '../support/otlp-of-design.ts';
import { KIND, spansIn } from '../support/otlp-spans.ts';
import { runWithTraffic } from '../support/run-design.ts';
import { toyScenario } from '../support/toy-scenario.ts';

const SHOP = `
duration: 6s
components:
  users: { type: clients, rate: 100/s, keys: 20, reads: 70%, calls: front }
  front: { type: load balancer, health check: every 100ms, calls: api }
  api:
    type: server
    instances: 2
    cores: 1
    threads: 2
    service time: exponential 14ms
    calls:
      db: { cache: hot, pool: 1 }
      svc1: { async: yes }
      jobs: { for: writes }
  hot: { type: cache, ttl: 200ms }
  db: { type: kv store, shards: 2, service time: exponential 3ms }
  jobs: { type: queue }
  mailer: { type: workers, queue: jobs, service time: exponential 20ms, calls: svc2 }
  svc1: { type: server, service time: 2ms }
  svc2: { type: server, service time: 2ms }
`;

const of = (spans, service, kind) => spans.filter((span) => span.service === service && span.kind === kind);
const mean = (spans) => spans.reduce((sum, { start, end }) => sum + end - start, 0) / spans.length;

describe('the spans of a design', () => {
  const { text, result } = otlpOfDesign(SHOP);
  const spans = spansIn(text);
  const requests = result.operations.filter(({ background }) => !background);

  test('form one tree for each request', () => {
    expect(new Set(spans.map(({ spanId }) => spanId)).size).toBe(spans.length);
    const roots = spans.filter(({ parentSpanId }) => parentSpanId === undefined);
    expect(roots.map(({ service, start, end }) => [service, start, end])).toEqual(
      requests.map(({ invokedAt, completedAt }) => ['users', invokedAt, completedAt]),
    );
    expect(new Set(spans.map(({ traceId }) => traceId)).size).toBe(roots.length);
    expect(spans.filter((span) => span.parentSpanId && span.parent?.traceId !== span.traceId)).toEqual([]);
  });

  test('nest calls in their own request, although it waited for a thread, a core and a connection', () => {
    const nested = spans.filter(
      ({ kind, attributes }) => kind === KIND.server || (kind === KIND.client && attributes['peer.service'] !== 'svc1'),
    );
    expect(nested.filter(({ start, end, parent }) => start < parent.start || end > parent.end)).toEqual([]);
    for (const { parent, children } of of(spans, 'api', KIND.server)) {
      expect([parent.kind, parent.service]).toEqual([KIND.client, 'front']);
      const callsTo = (peer) => children.filter(({ attributes }) => attributes['peer.service'] === peer).length;
      expect([callsTo('svc1'), callsTo('jobs')]).toEqual([1, parent.name === 'write' ? 1 : 0]);
    }
    // Without queueing, a request would take about 17 ms.
    expect(mean(of(spans, 'api', KIND.server))).toBeGreaterThan(25_000);
  });

  test('name the component and the node', () => {
    const instancesOf = (name) => [...new Set(of(spans, name, KIND.server).map(({ instance }) => instance))].sort();
    expect(['api', 'db', 'svc1', 'svc2'].map(instancesOf)).toEqual([
      ['api.1', 'api.2'],
      ['db-1', 'db-2'],
      ['svc1'],
      ['svc2'],
    ]);
  });

  test('mark the calls to stores and caches', () => {
    const systems = of(spans, 'api', KIND.client).map(({ attributes: a }) => [a['peer.service'], a['db.system']]);
    expect(Object.fromEntries(systems)).toEqual({ db: 'orrery', hot: 'memcached', svc1: undefined });
  });

  test('put each job under the span that published its message', () => {
    const jobs = of(spans, 'mailer', KIND.consumer);
    expect(jobs.length).toBe(requests.filter(({ f }) => f === 'write').length);
    for (const { attributes, parent, links, children } of jobs) {
      expect([parent.kind, links[0].spanId, children.length]).toEqual([KIND.producer, parent.spanId, 1]);
      expect(attributes['messaging.destination.name']).toBe('jobs');
      expect(attributes['messaging.message.id']).toBe(parent.attributes['messaging.message.id']);
    }
  });

  test('include health checks only on request, and then as internal spans', () => {
    expect(spans.filter(({ name }) => name === 'health')).toEqual([]);
    const checks = spansIn(otlpSpans(result, { background: true })).filter(({ name }) => name === 'health');
    expect(checks.length).toBeGreaterThan(100);
    expect(checks.every(({ kind, attributes }) => kind === KIND.internal && attributes['orrery.background'])).toBe(
      true,
    );
  });

  test('keep the traces of a window whole', () => {
    const window = spansIn(otlpSpans(result, { from: 2e6, to: 3e6 }));
    const traces = new Set(spans.filter(({ start, end }) => end >= 2e6 && start <= 3e6).map(({ traceId }) => traceId));
    const idsOf = (list) => list.map(({ spanId }) => spanId).sort();
    expect(idsOf(window)).toEqual(idsOf(spans.filter(({ traceId }) => traces.has(traceId))));
    expect(window.length).toBeLessThan(spans.length / 3);
  });

  test('do not change the run @slow', () => {
    expect(result.digest).toBe(runWithTraffic(SHOP).digest);
    expect(otlpOfDesign(SHOP).text === text).toBe(true);
  });
});

test('server spans last as long as the requests that the CPU has measured', () => {
  const { text, result } = otlpOfDesign(`
duration: 11s
components:
  users: { type: clients, rate: 80/s, calls: api }
  api: { type: server, cores: 1, service time: exponential 10ms }
`);
  const served = of(spansIn(text), 'api', KIND.server);
  const { counters, gauges, histograms } = result.metrics;
  const named = (list, wanted) => list.find(({ name }) => name === wanted);
  const waiting = Number(named(histograms, 'cpu.wait').histogram.sum);
  // By Little's law, the total times of working and waiting are in the ratio of the mean levels.
  const working = (waiting * named(gauges, 'cpu.busy').mean) / named(gauges, 'cpu.queue').mean;
  expect(served.length).toBe(named(counters, 'served').value);
  expect(mean(served)).toBeCloseTo((waiting + working) / served.length, 3);
});

test('each attempt is a client span in its request’s trace, with a status code only if a response came', () => {
  const { text, result } = otlpOfDesign(
    `
duration: 5s
components:
  users: { type: clients, rate: 50/s, calls: { api: { timeout: 30ms, retries: 2 } } }
  api: { type: server, cores: 50, service time: exponential 20ms, error rate: 20% }
`,
    { faults: [crash({ node: 'api', at: '2s', for: '200ms' })] },
  );
  const spans = spansIn(text);
  const attempts = of(spans, 'users', KIND.client);
  const endings = attempts.map(
    ({ status, attributes: a }) => `${status.code} ${a['error.type']} ${a['http.response.status_code']}`,
  );
  expect([...new Set(endings)].sort()).toEqual([
    '0 undefined 200',
    '2 error 500',
    '2 reset undefined',
    '2 timeout undefined',
  ]);
  const timeouts = attempts.filter(({ attributes }) => attributes['error.type'] === 'timeout');
  expect(mean(timeouts)).toBe(30_000);
  expect(timeouts.some(({ end, children: [served] }) => served?.end > end)).toBe(true);
  const roots = of(spans, 'users', KIND.internal);
  expect(roots.length).toBe(result.operations.length);
  expect([...new Set(roots.map(({ children }) => children.length))].sort()).toEqual([1, 2, 3]);
  expect(spans.filter(({ attributes }) => attributes['orrery.unfinished'])).toEqual([]);
});

test('spans are named after endpoints', () => {
  const { text } = otlpOfDesign(`
duration: 3s
components:
  users: { type: clients, rate: 50/s, endpoints: { home: 50%, search: 50% }, calls: api }
  api: { type: server, cores: 9, endpoints: { home: { service time: 1ms }, search: { service time: 2ms } } }
`);
  const spans = spansIn(text);
  expect([...new Set(spans.map(({ name }) => name))].sort()).toEqual(['home', 'search']);
  expect(mean(of(spans, 'api', KIND.server).filter(({ name }) => name === 'search'))).toBe(2000);
});

test('one-way messages belong to the request or the timer that caused them @slow', () => {
  const result = runWithSpans(designOf(splitBrainDesigns, 'split-brain'), {
    seed: 'split1',
    params: { think: '200ms' },
  });
  const spans = spansIn(otlpSpans(result));
  const appends = spans.filter(({ name }) => name === 'append');
  expect(appends.some(({ parent }) => parent.kind === KIND.server)).toBe(true);
  expect(appends.some(({ parent }) => parent.attributes['orrery.background'] && !parent.parentSpanId)).toBe(true);
  expect(appends.some(({ status }) => status.message === 'dropped: partition')).toBe(true);
  expect(spans.filter((span) => span.parentSpanId && !(span.parent.start <= span.start))).toEqual([]);
});

describe('the start', () => {
  const result = runWithSpans(toyScenario, { seed: 'toy' });

  test('moves every span and gives it another trace id @slow', () => {
    const [usual] = spansIn(otlpSpans(result));
    const [later] = spansIn(otlpSpans(result, { start: new Date('2026-01-01T00:00:01Z') }));
    expect([later.start - usual.start, later.end - usual.end]).toEqual([1e6, 1e6]);
    expect(later.traceId).not.toBe(usual.traceId);
  });

  test.each([new Date(NaN), new Date(-1), '2026-01-01'])('cannot be %p', (start) => {
    expect(() => otlpSpans(result, { start })).toThrow(ConfigError);
  });
});

test('a message has the row that it has in a recorded run @slow', () => {
  const rowsOf = (result) =>
    spansIn(otlpSpans(result))
      .filter(({ name, attributes }) => name === 'add' && attributes['peer.service'])
      .map(({ attributes }) => attributes['orrery.row']);
  const rows = rowsOf(runWithSpans(toyScenario, { seed: 'toy' }));
  expect(rows.length).toBeGreaterThan(100);
  expect(rows).toEqual(rowsOf(run(toyScenario, { seed: 'toy', record: true })));
});
