/** A check that a longer run would violate is undecided, and the run that it advises violates it. */
import { describe, expect, test } from '@jest/globals';
import { capacity } from '../../../sim/index.ts';
import { noticedIn, runDesign, scenarioFrom, statuses } from '../../support/run-design.ts';

const design = (rate, components, rest, duration = '12s') => `
question: Would a longer run pass?
duration: ${duration}
components:
  users: { type: clients, rate: ${rate}, reads: 0%, calls: { front: { timeout: 8s } } }
  ${components.join('\n  ')}
${rest}`;

const queue = (fields = '') => [`front: { type: queue${fields} }`, 'w: { type: workers, queue: front, latency: 40ms }'];
const SERVER = ['front: { type: server, service time: 40ms }'];
const POOL = [
  'front: { type: server, calls: { db: { pool: 1, timeout: 1m } } }',
  'db: { type: server, latency: 40ms }',
];
const LOG = [
  'front: { type: partitioned log, partitions: 1 }',
  'reader: { type: log processor, source: front, service time: 40ms }',
];

function advisedSeconds({ verdicts }) {
  const [, amount, unit] = /run for at least (\d+)(s|m)/.exec(verdicts[0].message);
  return Number(amount) * (unit === 'm' ? 60 : 1);
}

describe.each([
  ['latency behind a server', SERVER, 'p99: 7s'],
  ['availability behind a server', SERVER, 'availability: 99%'],
  ['errors behind a pool', POOL, 'error rate: < 1%'],
  ['the wait for a core', SERVER, 'queue delay: p99 < 7s for front'],
  ['the delay of a queue', queue(), 'queue delay: p99 < 10s'],
  ['the lag of a log', LOG, 'queue delay: p99 < 10s'],
  ['availability in front of a bounded queue', queue(', max length: 250'), 'availability: 99%'],
  ['a limit on the length of a queue', queue(), 'metrics: front/waiting.max <= 250'],
  ['a limit on a latency metric', SERVER, 'metrics: latency.p99 <= 7s'],
])('%s', (_name, components, check) => {
  const at = (rate, duration) => runDesign(design(rate, components, `checks: { ${check} }`, duration));

  test('is undecided above the service rate, and violated in a longer run @slow', () => {
    const result = at('36/s');
    expect(result.status).toBe('undecided');
    expect(at('36/s', '2m').status).toBe('violated');
  });

  test('holds below the service rate', () => expect(at('17/s').status).toBe('held'));
});

test('a replica that falls behind leaves its lag undecided @slow', () => {
  const store = ['front: { type: kv store, replicas: 1, apply time: 40ms }'];
  const at = (rate) => runDesign(design(rate, store, 'checks: { replication lag: p99 < 20s }')).status;
  expect([at('15/s'), at('40/s')]).toEqual(['held', 'undecided']);
});

test('goodput has not recovered while a backlog of requests grows', () => {
  const slowed = (factor) =>
    design(
      '23/s',
      ['front: { type: server, service time: 10ms }'],
      `faults: [{ slow: front, by: ${factor}, at: 4s }]\nchecks: { recovery: within 3s }`,
    );
  expect(runDesign(slowed('2x')).status).toBe('held');
  expect(runDesign(slowed('6x')).status).not.toBe('held');
});

test('a late fault neither hides an overload nor looks like one @slow', () => {
  const rest = 'faults: [{ slow: w, by: 2x, at: 16s, for: 1s }]\nchecks: { queue delay: p99 < 15s }';
  const components = ['front: { type: queue }', 'w: { type: workers, queue: front, service time: 20ms }'];
  const at = (rate) => runDesign(design(rate, components, rest, '20s')).status;
  expect([at('35/s'), at('80/s')]).toEqual(['held', 'undecided']);
});

test('poison messages leave the delay undecided if they accumulate', () => {
  const workers = 'w: { type: workers, queue: front, service time: 15ms, poison messages: 15% }';
  const at = (attempts) => {
    const front = `front: { type: queue, visibility timeout: 1s, max attempts: ${attempts} }`;
    return runDesign(design('20/s', [front, workers], 'checks: { queue delay: p95 < 5s }')).verdicts[0].status;
  };
  expect([at(2), at(100)]).toEqual(['held', 'undecided']);
});

test('a finite burst is undecided only if it cannot drain in time', () => {
  const burst = (limit) =>
    design('150/s', queue(), `checks: { queue delay: p99 < ${limit} }`, '8s').replace('reads:', 'until: 4s, reads:');
  expect(runDesign(burst('9s')).status).toBe('undecided');
  expect(runDesign(burst('30s')).status).toBe('held');
});

test.each([
  ['a ramp', '[5/s, ramp to 60/s from 1s over 11s]', ['front: { type: server, latency: 800ms }'], 'p99: 900ms'],
  ['a spike that drains', '[10/s, spike to 60/s at 6s for 3s]', queue(), 'queue delay: p99 < 10s'],
  ['a cycle', '{ min: 1/s, max: 36/s, period: 5s, peak at: 10s }', queue(), 'queue delay: p99 < 10s'],
  ['long requests', '20/s', ['front: { type: server, latency: 4s }'], 'p99: 5s'],
])('%s is no growing backlog', (_name, rate, components, check) => {
  expect(runDesign(design(rate, components, `checks: { ${check} }`)).status).toBe('held');
});

test('errors that continue at the end are undecided, and errors that have stopped are not', () => {
  const crash = (fields) =>
    runDesign(
      design(
        '40/s',
        ['front: { type: server }'],
        `faults: [{ crash: front, ${fields} }]\nchecks: { availability: 80% }`,
      ),
    );
  expect(crash('at: 10s').status).toBe('undecided');
  expect(crash('at: 9s, for: 1s').status).toBe('held');
});

describe('a release', () => {
  const release = (server, fields, duration) =>
    runDesign(
      design(
        '20/s',
        [`front: { type: server, instances: 3, ${server} }`, `next: { type: release, target: front, ${fields} }`],
        'checks: { availability: 95%, p90: 1s }',
        duration,
      ),
    );
  const SURGE = 'at: 3s, max surge: 1, max unavailable: 0';

  test('that has served nothing leaves every check undecided, and fails in the advised run @slow', () => {
    const result = release('startup time: 15s', `${SURGE}, error rate: 100%`);
    expect(statuses(result)).toEqual({ availability: 'undecided', p90: 'undecided' });
    expect(release('startup time: 15s', `${SURGE}, error rate: 100%`, `${advisedSeconds(result)}s`).status).toBe(
      'violated',
    );
  });

  test('that has replaced only some instances is undecided if the rest would do harm @slow', () => {
    const server = 'startup time: 7s, drain: 1s';
    expect(statuses(release(server, `${SURGE}, error rate: 20%`)).availability).toBe('undecided');
    expect(release(server, SURGE)).toMatchObject({ status: 'held', diagnostics: [] });
  });

  test('is undecided if it cannot be run to its end', () => {
    expect(release('startup time: 10h, drain: 1s', SURGE).status).toBe('undecided');
  });

  test('that has finished, or never becomes ready, is judged', () => {
    expect(release('startup time: 1s, drain: 1s', SURGE).status).toBe('held');
    expect(statuses(release('drain: 1s', `${SURGE}, startup time: never`)).availability).toBe('held');
  });
});

describe('an SLO with too few requests', () => {
  const resultOf = (check, errors, load = '30/s') =>
    runDesign(design(load, [`front: { type: server, error rate: ${errors} }`], `checks: { ${check} }`), { seed: '2' });

  test.each(['availability: 99.9%', 'error rate: < 0.1%', 'p99.9: 1s'])('holds in a longer run: %s', (check) => {
    expect(resultOf(check, '0.001%')).toMatchObject({ status: 'held', diagnostics: [] });
  });

  test('is undecided if the longer run misses it', () => {
    expect(resultOf('availability: 99.9%', '0.5%', '3/s').verdicts).toMatchObject([
      { status: 'undecided', reason: 'worsening' },
    ]);
  });

  test('is undecided if the longer run would be too large @slow @long', () => {
    expect(noticedIn(resultOf('availability: 99.99999%', '0.000001%'))).toMatchObject([{ code: 'short-run' }]);
  });

  test('gets a longer load if its load is finite', () => {
    const statusWith = (errors) => resultOf('availability: 99.9%', errors, '5/s, until: 3s').status;
    expect(['0.001%', '0.5%'].map(statusWith)).toEqual(['held', 'undecided']);
  });
});

test.each([
  ['a worker', queue()],
  ['a bounded queue', queue(', max length: 10')],
  ['a server', SERVER],
  ['a pool', POOL],
])('the capacity of %s that serves 25/s is close to that and not above it @slow', (_name, components) => {
  const search = capacity(scenarioFrom(design('16/s', components, '', '20s')), {
    seed: 'rate',
    replications: 3,
    load: 'users.rate',
    precision: 0.04,
    objectives: [{ figure: 'ok', relation: '>=', limit: 0.5 }],
  });
  let step = search.next();
  while (!step.done) step = search.next();
  expect(step.value.highest).toBeLessThanOrEqual(25);
  expect(step.value.highest).toBeGreaterThan(19);
});

test('windows are undecided if an aggregator stays down, and hold if it returns @slow', () => {
  const parts = ['front: { type: stream }', 'sums: { type: window aggregator, source: front, size: 1s, instances: 2 }'];
  const statusWith = (end) =>
    statuses(
      runDesign(design('20/s', parts, `faults: [{ crash: sums.2, at: 6s${end} }]\nchecks: { windows: exactly once }`)),
    );
  expect(statusWith('')).toEqual({ windows: 'undecided' });
  expect(statusWith(', for: 1s')).toEqual({ windows: 'held' });
});

test('a check is undecided if a backlog grows once an unfinished release has finished @slow', () => {
  const parts = (slowdown) => [
    'front: { type: server, instances: 3, service time: 50ms }',
    `v2: { type: release, target: front, at: 10s, startup time: 1s, slowdown: ${slowdown} }`,
  ];
  const statusAt = (slowdown) =>
    runDesign(design('40/s', parts(slowdown), 'checks: { availability: 70% }').replace('timeout: 8s', 'timeout: 1m'))
      .status;
  expect([statusAt('2x'), statusAt('1x')]).toEqual(['undecided', 'held']);
});

test.each([
  ['a cycle that peaks after the end', (rate) => `{ min: 5/s, max: ${rate}/s, period: 200s }`, SERVER],
  ['a ramp that ends after the end', (rate) => `[5/s, ramp to ${rate}/s from 2s over 100s]`, SERVER],
  [
    'a late step that a burst allowance hides',
    (rate) => `[5/s, ${rate}/s from 10s]`,
    ['front: { type: rate limiter, rate: 40/s, calls: api }', 'api: { type: server }'],
  ],
])('%s is tested in a longer run @slow', (_name, load, components) => {
  const statusAt = (rate) => runDesign(design(load(rate), components, 'checks: { availability: 99% }')).status;
  expect([statusAt(50), statusAt(15)]).toEqual(['undecided', 'held']);
});

test('scaling in after the end leaves availability undecided, unless the instances drain @slow', () => {
  const scaling = 'autoscale: { min: 1, max: 4, cpu: 50%, every: 1s, stabilisation window: 15s }';
  const statusWith = (drain) => {
    const servers = [
      'front: { type: load balancer, retries: 0, health check: 200ms, calls: web }',
      `web: { type: server, instances: 4, latency: 300ms, ${scaling}${drain} }`,
    ];
    return runDesign(design('60/s', servers, 'checks: { availability: 99.9% }')).status;
  };
  expect([statusWith(''), statusWith(', drain: 2s')]).toEqual(['undecided', 'held']);
});
