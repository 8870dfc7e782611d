import { parseDesign } from '../../../design/index.ts';
import { designToTypeScript } from '../../../design/to-typescript.ts';
import { ms } from '../../../sim/index.ts';
import { runDesign, statuses, verdictOf } from '../../support/short-timers.ts';

const SITE = `question: q
duration: 8s
components:
  users: { type: clients, rate: 50/s, reads: 50%, calls: { api: { timeout: 300ms } } }
  api: { type: server, service time: exponential 4ms, calls: { db: { timeout: 50ms, retries: 1 }, jobs: { for: writes } } }
  db: { type: kv store, replicas: "1, async", service time: 1ms }
  jobs: { type: queue }
  mailer: { type: workers, queue: jobs }
`;

const parsed = (checks) => parseDesign(`${SITE}checks: ${checks}\n`, 'design');
const checksOf = (checks) => {
  const { design, problems } = parsed(checks);
  expect(problems).toEqual([]);
  return Object.fromEntries(design.checks.map(({ name, value }) => [name, value]));
};
const valueOf = (result, title) => verdictOf(result, title).measured.value;
const sum = (values = []) => values.reduce((a, b) => a + b, 0);

describe('syntax', () => {
  const p50 = { share: 0.5, within: ms(50) };
  const p99 = { share: 0.99, within: ms(200) };

  test.each([
    '{ latency: "p99 < 200ms, p50 < 50ms" }',
    '{ latency: median under 50ms and 99% within 200ms }',
    '{ latency: [p50 < 50ms, p99 < 200ms] }',
    '{ latency: { p50: 50ms, p99: < 200ms } }',
    '[p50 < 50ms, latency p99 < 200ms, p99 latency below 1s]',
    '[{ latency: p50 < 50ms }, p99 <= 200ms]',
  ])('%s', (checks) => expect(checksOf(checks)).toEqual({ latency: [p50, p99] }));

  test.each([
    ['{ availability: 50% }', { availability: { share: 0.5 } }],
    ['[availability >= 50%]', { availability: { share: 0.5 } }],
    ['[50% availability for api]', { availability: { scopes: { api: { share: 0.5 } } } }],
    ['{ errors: below 1% }', { 'error rate': { share: 0.01, exclusive: true } }],
    ['error rate <= 1%', { 'error rate': { share: 0.01 } }],
    ['{ error-rate: 0% }', { 'error rate': { share: 0 } }],
    ['{ p99: { db: 200ms } }', { p99: { scopes: { db: p99 } } }],
    ['[p99 < 200ms, p50 < 50ms for db]', { latency: { scopes: { '*': p99, db: p50 } } }],
    ['{ latency: { db: { p99: 200ms } } }', { latency: { scopes: { db: p99 } } }],
    ['[p99 queue delay < 200ms]', { 'queue delay': p99 }],
    ['{ replication lag: < 1s }', { 'replication lag': { share: 1, within: ms(1000) } }],
    ['[writes never lost]', { writes: 'never lost' }],
  ])('%s', (checks, expected) => expect(checksOf(checks)).toEqual(expected));

  test.each([
    ['{ availability: 99.9 }', 'checks.availability'],
    ['{ availability: < 99% }', 'checks.availability'],
    ['{ availability: 101% }', 'checks.availability'],
    ['{ error rate: < 0% }', 'checks.error rate'],
    ['{ latency: p101 < 1s }', 'checks.latency'],
    ['[fast]', 'checks'],
    ['[error rate < 1%, errors < 2%]', 'checks.errors'],
    ['[p99 < 1s | p99 < 2s, p50 < 1s]', 'checks.latency'],
    ['{ latency: p99 < 1s for api.search }', 'checks.latency'],
    ['{ latency: p99 < 1s for users.search }', 'checks.latency'],
    ['{ replication lag: < 1s for api }', 'checks.replication lag'],
  ])('%s is rejected', (checks, path) => {
    expect(parsed(checks).problems).toMatchObject([{ path, line: 9 }]);
  });

  test('variants, parameters and `expect` can name scopes @slow', () => {
    const text = `${SITE}checks:
  - availability >= 99%
  - p99 < 1us for db | p99 < 1s for db
  - errors: { api: < 1% | 0% }
expect: { violated: [p99 (db)] }`;
    const asWritten = runDesign(text);
    expect(statuses(asWritten)).toEqual({
      availability: 'held',
      'latency (db)': 'violated',
      'error rate (api)': 'held',
    });
    expect(asWritten.expectation.met).toBe(true);
    const params = { 'checks.latency': 'p99 < 1s for db', 'checks.p50.api': '1us', 'checks.errors.api': '0%' };
    expect(statuses(runDesign(text, { params }))).toMatchObject({ 'latency (db)': 'held', 'p50 (api)': 'violated' });
  });

  test('every check is converted to TypeScript', () => {
    const { design } = parsed('[errors < 1% for db, queue delay < 1s for api and users, replication lag < 1s]');
    expect(designToTypeScript(design)).toMatch(/forCalls\([^]*atMost: 0.01[^]*requestQueueDelay\([^]*replicationLag\(/);
  });
});

describe('requests of clients', () => {
  test('availability, error rate and each percentile agree with the history', () => {
    const result = runDesign(`${SITE}faults: [{ pause: api, at: 3s, for: 1s }]
checks: [availability >= 99%, error rate < 50%, p50 < 50ms, p99 < 200ms]`);
    const requests = result.operations.filter(({ background }) => !background);
    const share = (fits) => requests.filter((one) => one.outcome === 'ok' && fits(one)).length / requests.length;
    const within = (limit) => share(({ invokedAt, completedAt }) => completedAt - invokedAt <= limit);
    expect(statuses(result)).toEqual({ availability: 'violated', 'error rate': 'held', latency: 'violated' });
    expect(valueOf(result, 'availability')).toBe(within(Infinity));
    expect(valueOf(result, 'error rate')).toBeCloseTo(1 - within(Infinity), 12);
    expect(verdictOf(result, 'latency').scopes).toMatchObject([
      { scope: 'p50', status: 'held', measured: { value: within(ms(50)) } },
      { scope: 'p99', status: 'violated', measured: { value: within(ms(200)) } },
    ]);
  });

  test('requests that hang count as errors', () => {
    const result = runDesign(`${SITE.replace('timeout: 300ms', 'timeout: 1h')}faults: [{ pause: api, at: 3s }]
checks: { availability: 99% }`);
    expect(result.operations.filter(({ outcome }) => outcome === 'fail' || outcome === 'info')).toEqual([]);
    expect(valueOf(result, 'availability')).toBeLessThan(0.4);
  });
});

describe('calls to a component', () => {
  test('errors agree with the traffic counts, although retries hide them from users', () => {
    const result = runDesign(
      `question: q
duration: 8s
components:
  users: { type: clients, rate: 40/s, calls: api }
  api: { type: server, calls: { back: { timeout: 30ms, retries: 5 } } }
  back: { type: server, instances: 2, service time: exponential 8ms }
faults: [{ kill: back.1, at: 3s, for: 2s }]
checks: { error rate: { users: < 1%, back: < 1% } }`,
      { traffic: true },
    );
    const count = (...fields) =>
      sum(
        result.traffic.links
          .filter(({ from }) => from === 'api')
          .flatMap((link) => fields.map((one) => sum(link[one]))),
      );
    expect(Math.min(count('timedOut'), count('refused', 'failed'))).toBeGreaterThan(10);
    expect(valueOf(result, 'error rate (back)')).toBe(count('timedOut', 'refused', 'failed') / count('calls'));
    expect(statuses(result)).toEqual({ 'error rate (users)': 'held', 'error rate (back)': 'violated' });
  });

  test('latency is that of the only caller', () => {
    const result = runDesign(`${SITE}checks: { latency: p90 < 10ms for users and api }`);
    expect(valueOf(result, 'latency (api)')).toBe(valueOf(result, 'latency (users)'));
    expect(valueOf(result, 'latency (api)')).toBeLessThan(0.9);
  });

  test('health checks, probes, replication and long polls are not requests', () => {
    const result = runDesign(`question: q
duration: 5s
components:
  users: { type: clients, rate: 20/s, calls: lb }
  lb: { type: load balancer, health check: every 100ms, calls: api }
  api: { type: server, calls: { db: { for: writes }, jobs: { for: writes } } }
  db: { type: kv store, replicas: "1, async" }
  jobs: { type: queue }
  mailer: { type: workers, queue: jobs }
  watch: { type: monitor, calls: api }
checks: { availability: 99% for api and db and jobs, replication lag: < 1s, queue delay: < 1s for users }`);
    expect(verdictOf(result, 'availability (api)').message).toContain(` ${result.operations.length} calls`);
    expect(Object.values(statuses(result))).toEqual(['held', ...Array(4).fill('undecided')]);
  });

  test('an endpoint has its own figures, without the probes that pass through its server', () => {
    const result = runDesign(`question: q
duration: 6s
components:
  searchers: { type: clients, rate: 30/s, endpoint: search, calls: api }
  buyers: { type: clients, rate: 30/s, endpoint: buy, calls: api }
  api:
    type: server
    cores: 4
    liveness probe: { every: 200ms, through: db }
    calls: db
    endpoints: { search: { service time: exponential 20ms }, buy: { service time: 1ms } }
  db: { type: server }
checks:
  latency: p90 < 30ms for searchers, api.search, api.buy
  availability: 99% for db, db.buy`);
    expect(valueOf(result, 'latency (api.search)')).toBe(valueOf(result, 'latency (searchers)'));
    expect(statuses(result)).toMatchObject({ 'latency (api.search)': 'violated', 'latency (api.buy)': 'held' });
    const buys = result.operations.filter(({ client }) => client.startsWith('buyers'));
    expect(verdictOf(result, 'availability (db)').message).toContain(` ${result.operations.length} calls`);
    expect(verdictOf(result, 'availability (db.buy)').message).toContain(` ${buys.length} calls`);
  });

  test('a successful failover within a replica group is one request', () => {
    const result = runDesign(`question: q
duration: 8s
components:
  users: { type: clients, rate: 50/s, reads: 50%, calls: db }
  db: { type: kv store, replicas: "2, async" }
faults: [{ kill: db.1, at: 3s }]
checks: { availability: 99% for users and db }`);
    expect(result.metrics.counters.find(({ name }) => name === 'next address').value).toBeGreaterThan(10);
    expect(verdictOf(result, 'availability (db)').message).toBe(
      verdictOf(result, 'availability (users)').message.replace('requests', 'calls'),
    );
  });
});

describe('queue delay', () => {
  test.each(['cores: 1', 'cores: 4, threads: 1'])("of a server with %s follows Lindley's recursion", (fields) => {
    const result = runDesign(`question: q
duration: 10s
network: { latency: 1ms }
components:
  users: { type: clients, rate: 80/s, calls: api }
  api: { type: server, service time: 10ms, ${fields} }
checks: { queue delay: p99 < 15ms for api }`);
    let free = 0;
    const waits = result.operations.map(({ invokedAt }) => {
      const start = Math.max(free, invokedAt);
      free = start + ms(10);
      return start - invokedAt;
    });
    expect(valueOf(result, 'queue delay (api)')).toBe(waits.filter((wait) => wait <= ms(15)).length / waits.length);
  });

  test('of a client group counts only its messages', () => {
    const result = runDesign(`question: q
duration: 12s
network: { latency: 1us }
components:
  users: { type: clients, rate: 10/s, reads: 0%, until: 5s, calls: jobs }
  users-2: { type: clients, rate: [0/s, 100/s from 3s, 0/s from 4s], reads: 0%, calls: jobs }
  jobs: { type: queue, deduplication: yes }
  sidekiq: { type: workers, queue: jobs, service time: 40ms }
checks: { queue delay: p99 < 1s for users and users-2 }`);
    const started = new Map(result.operations.filter((one) => one.background).map((one) => [one.input, one.invokedAt]));
    for (const group of ['users', 'users-2']) {
      const own = result.operations.filter(({ client }) => client.split('/')[0] === group);
      const inTime = own.filter(({ input, invokedAt }) => started.get(input) - invokedAt <= ms(1000));
      expect(valueOf(result, `queue delay (${group})`)).toBe(inTime.length / own.length);
    }
  });
});

describe.each(['kv store', 'sql database'])('replication lag of a %s', (type) => {
  const lagged = (limit, faults = 'none') =>
    runDesign(`question: q
duration: 8s
components:
  users: { type: clients, rate: 30/s, reads: 0%, calls: db }
  db: { type: ${type}, replicas: "2, async", replication lag: 300ms }
faults: ${faults}
checks: { replication lag: ${limit} }`);

  test('is the configured lag, for each write and replica', () => {
    const tight = lagged('p1 < 280ms');
    const loose = lagged('< 500ms');
    expect([valueOf(tight, 'replication lag'), valueOf(loose, 'replication lag')]).toEqual([0, 1]);
    expect(verdictOf(loose, 'replication lag').message).toContain(` ${2 * loose.operations.length} `);
  });

  test('counts the writes that a stopped replica has not applied', () => {
    const result = lagged('p99 < 1s', '[{ pause: db.3, at: 4s }]');
    const writes = result.operations.length;
    const missed = result.operations.filter(({ completedAt }) => completedAt > ms(3700)).length;
    expect(Math.abs((1 - valueOf(result, 'replication lag')) * 2 * writes - missed)).toBeLessThan(5);
  });

  test('does not wait for a primary that has failed', () => {
    expect(lagged('p90 < 2s', '[{ kill: db.1, at: 3s }]').verdicts[0].status).toBe('held');
  });
});

test('a latency violation of a component separates failed calls from slow ones', () => {
  const result = runDesign(`
question: Why is it late?
duration: 5s
components:
  users: { type: clients, rate: 40/s, calls: { api: { retries: 0 } } }
  api: { type: server, latency: 50ms, error rate: 30% }
checks: { latency: p99 < 10ms for api, error rate: { api: < 60% } }`);
  const count = (isOk) => result.operations.filter(({ outcome }) => (outcome === 'ok') === isOk).length;
  expect(verdictOf(result, 'latency (api)').message).toContain(`(${count(false)} failed, ${count(true)} too slow)`);
  expect(verdictOf(result, 'error rate (api)').measured.exclusive).toBe(true);
});
