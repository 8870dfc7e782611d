/** The calls, endpoints and load of a learned design reproduce the recording. */
import { describe, expect, test } from '@jest/globals';
import { parseDesign, scenarioOf } from '../../../design/index.ts';
import { RandomStream, run } from '../../../sim/index.ts';
import { call, callsOf, expectNear, learn, query, server, span, traces } from './recordings.ts';

const api = (end, children, fields = {}) => server('api', 'GET /', 0, end, children, fields);
const to = (callee, from, end, fields = {}) => call('api', callee, 'get', from, end, [], fields);
const perRequest = (rows, name) => rows[name].requests / rows.users.requests;
const FAILED = { isError: true };

describe('order', () => {
  test('stages of parallel calls, and a call that outlives its request', () => {
    const root = () => api(45, [to('a', 1, 11), to('b', 12, 22), to('c', 12, 32), to('log', 33, 90), to('d', 34, 44)]);
    const { components, simulate } = learn(traces(50, root));
    expect(callsOf(components.api).map((one) => [one.to, one.parallel, one.async].join())).toEqual([
      'a,,',
      'b,,',
      'c,yes,',
      'log,,yes',
      'd,,',
    ]);
    expectNear(simulate(200).users.p50Us, 45_000);
  });

  test('the rare routes of a gateway exclude each other', () => {
    const root = (n) => (n % 8 < 3 ? api(102, [to(`rare${n % 8}`, 1, 101)]) : api(12, [to('usual', 1, 11)]));
    const rows = learn(
      traces(40, root, (n) => 2_000 * n),
      { cores: { rare0: 9, rare1: 9, rare2: 9 } },
    ).simulate(500);
    expectNear(rows.users.p99Us, 102_000);
  });

  test('start times in milliseconds do not make short calls parallel', () => {
    const root = () =>
      api(
        3,
        ['a', 'b', 'c'].map((name, i) => query('api', name, 'q', 0.6 * i, 0.6 * i + 0.6)),
      );
    const spans = traces(200, root, (n) => 200.137 * n).map((one) => {
      const early = one.start % 1_000;
      return { ...one, start: one.start - early, end: one.end - early };
    });
    expect(callsOf(learn(spans).components.api).map((one) => [one.to, one.parallel].join())).toEqual([
      'a,',
      'b,',
      'c,',
    ]);
  });

  test.each([
    ['in series', 1],
    ['three at a time', 3],
    ['all at once', 6],
  ])('six repeats %s', (_, width) => {
    const startOf = (i) => 1 + 10 * Math.floor(i / width);
    const repeats = Array.from({ length: 6 }, (_one, i) => to('item', startOf(i), startOf(i) + 10));
    const end = 2 + 60 / width;
    const rows = learn(
      traces(
        20,
        () => api(end, repeats),
        (n) => 5_000 * n,
      ),
      { cores: { item: 6 } },
    ).simulate(200);
    expectNear(perRequest(rows, 'item'), 6, 0.01);
    expectNear(rows.users.p50Us, 1_000 * end);
  });
});

describe('concurrency', () => {
  const queries = (from, count) =>
    Array.from({ length: count }, (_, i) => query('api', 'postgresql', 'q', from + 10.05 * i, from + 10.05 * i + 10));

  test('a loop of queries in requests that never overlap shows no limit of the database', () => {
    const { components } = learn(
      traces(
        200,
        () => api(102, queries(0.5, 10)),
        (n) => 400 * n,
      ),
    );
    expect(components.postgresql.cores).toMatch(/to unlimited/);
  });

  test('queries that start late because they wait for one connection show a limit of their caller', () => {
    const random = new RandomStream('pool', 'test');
    const starts = [0];
    const waits = [0];
    for (let n = 1; n < 1_000; n++) {
      starts.push(starts[n - 1] - 25 * Math.log(1 - random.next()));
      waits.push(Math.max(0, starts[n - 1] + waits[n - 1] + 10.05 - starts[n]));
    }
    const root = (n) => api(waits[n] + 11, queries(waits[n] + 0.5, 1));
    expect(learn(traces(1_000, root, (n) => starts[n])).components).toMatchObject({
      api: { threads: '1 (1 to 2)' },
      postgresql: { cores: '1 (1 to unlimited)' },
    });
  });
});

describe('frequency', () => {
  test('independent calls get shares, and a fractional mean gets an extra call', () => {
    const root = (n) =>
      api(40, [
        ...(n % 5 === 0 ? [to('a', 1, 6)] : []),
        to('b', 7, 12),
        to('b', 13, 18),
        ...(n % 4 === 0 ? [to('b', 19, 24)] : []),
      ]);
    const { components, simulate } = learn(traces(200, root));
    expect(callsOf(components.api)).toMatchObject([
      { to: 'a', share: '20%' },
      { to: 'b', times: 2 },
      { to: 'b', share: '25%' },
    ]);
    expectNear(perRequest(simulate(), 'b'), 2.25);
  });

  test('light and heavy requests with one name become two endpoints, also behind a gateway', () => {
    const heavy = [to('a', 2, 32), to('b', 33, 63), to('c', 64, 94)];
    const root = (n) => {
      const end = n % 4 === 0 ? 96 : 5;
      return server('gateway', 'proxy', 0, end + 1, [
        call('gateway', 'api', 'page', 0.5, end, n % 4 === 0 ? heavy : []),
      ]);
    };
    const { components, simulate } = learn(traces(200, root));
    expect(Object.values(components.users.endpoints)).toEqual(['75%', '25%']);
    const rows = simulate();
    expectNear(rows.users.p50Us, 6_000);
    expectNear(rows.users.p95Us, 97_000, 0.1);
    expect(rows.c.requests).toBe(rows.a.requests);
  });

  test('rare endpoints are merged', () => {
    const { components } = learn(traces(400, (n) => server('api', n % 2 ? 'home' : `item/${n}`, 0, 5)));
    expect(Object.keys(components.api.endpoints)).toHaveLength(20);
    expect(components.users.endpoints).toMatchObject({ home: '50%', other: '45.5%' });
  });
});

describe('failures', () => {
  test('an error that is passed on counts only where it began', () => {
    const root = (n) =>
      n % 10 === 0 ? api(12, [to('a', 1, 11, FAILED)], FAILED) : api(23, [to('a', 1, 11), to('b', 12, 22)]);
    const { components, simulate } = learn(traces(200, root));
    expect([components.api['error rate'], components.a['error rate']]).toEqual([undefined, '10%']);
    expect(callsOf(components.api)).toEqual(
      ['a', 'b'].map((name) => ({ to: name, timeout: '60s', 'network delay': '1ms' })),
    );
    expectNear(perRequest(simulate(), 'b'), 0.9);
  });

  test('a request that continues after a failed call still makes its later calls', () => {
    const root = () => api(23, [to('a', 1, 11, FAILED), to('b', 12, 22, FAILED)], FAILED);
    const rows = learn(traces(50, root)).simulate(100);
    expect([perRequest(rows, 'b'), rows.users.errorRate]).toEqual([expect.closeTo(1, 1), 1]);
  });

  test('a call whose failure the request survives is optional', () => {
    const { components } = learn(traces(100, (n) => api(12, [to('ads', 1, 11, n % 5 === 0 ? FAILED : {})])));
    expect(callsOf(components.api)).toMatchObject([{ to: 'ads', optional: 'yes' }]);
  });

  test('failed attempts show the retries and the backoff, but no timeout', () => {
    const attempts = (failures) =>
      Array.from({ length: Math.min(3, failures + 1) }, (_, i) =>
        to('a', 1 + 30 * i, 11 + 30 * i, i < failures ? FAILED : {}),
      );
    const root = (n) => {
      const failures = [3, 2, 1, 1][n % 20] ?? 0;
      return api(12 + 30 * Math.min(2, failures), attempts(failures), failures === 3 ? FAILED : {});
    };
    const { components } = learn(traces(200, root));
    expect(callsOf(components.api)).toEqual([
      { to: 'a', timeout: '60s', retries: 2, backoff: '20ms', 'network delay': '1ms' },
    ]);
    expect(components.api['service time']).toBe('2ms');
  });

  test('calls that always succeeded after a retry hardly ever fail in the design, with a warning', () => {
    const root = (n) => (n % 3 === 0 ? api(23, [to('a', 1, 11, FAILED), to('a', 12, 22)]) : api(12, [to('a', 1, 11)]));
    const { simulate, warnings } = learn(traces(600, root));
    const rows = simulate(2_000);
    expect(rows.users.errorRate).toBeLessThan(0.005);
    expectNear(perRequest(rows, 'a'), 4 / 3);
    expect(warnings).toHaveLength(1);
  });

  test('a few retries that chance explains are kept as recorded', () => {
    const root = (n) => (n % 50 === 0 ? api(23, [to('a', 1, 11, FAILED), to('a', 12, 22)]) : api(12, [to('a', 1, 11)]));
    const { components, warnings } = learn(traces(600, root));
    expect([callsOf(components.api)[0].retries, warnings]).toEqual([1, []]);
  });

  test('an operation that succeeded after the timeout of another one does not get that timeout', () => {
    const attempt = (operation, from, end, fields) =>
      span('api', 'client', operation, from, end, { peer: 'a', ...fields });
    const root = (n) => {
      const scan = attempt('scan', 1, n % 20 === 0 ? 56 : 21);
      return n % 10 === 1
        ? api(111, [scan, attempt('get', 60, 110, { ...FAILED, hasResponse: false })], FAILED)
        : api(71, [scan, attempt('get', 60, 70)]);
    };
    expect(callsOf(learn(traces(200, root)).components.api).map(({ timeout }) => timeout)).toEqual(['60s', '50ms']);
  });

  test.each([
    ['a recorded callee', [server('a', 'get', 1.5, 150)], (end) => to('a', 1, end)],
    ['a callee without spans', [], (end) => span('api', 'client', 'get', 1, end, { peer: 'a' })],
  ])('abandoned attempts show the timeout of %s', (_, callee, answered) => {
    const abandoned = span('api', 'client', 'get', 1, 81, { ...FAILED, hasResponse: false, peer: 'a' }, callee);
    const root = (n) => (n % 10 === 0 ? api(82, [abandoned], FAILED) : api(12, [answered(11)]));
    const { components, simulate } = learn(traces(200, root), { cores: { a: 10 } });
    expect(callsOf(components.api)).toMatchObject([{ timeout: '80ms' }]);
    expect(components.a['error rate']).toBeUndefined();
    expectNear(simulate(2_000).users.errorRate, 0.1, 0.25);
  });
});

const lookup = (n, load) =>
  n % 4 === 0
    ? api(25, [query('api', 'redis', 'GET', 1, 2), load, query('api', 'redis', 'SET', 23, 24)])
    : api(4, [query('api', 'redis', 'GET', 1, 2)]);
const job = (service, fields = {}) =>
  span(service, 'consumer', 'process', 10, 60, fields, [call(service, 'smtp', 'send', 20, 50)]);
const order = (consumers) =>
  server('api', 'POST /', 0, 5, [span('api', 'producer', 'send', 1, 4, { destination: 'orders' }, consumers)]);

describe('caches and queues', () => {
  test('a load only on a miss becomes a cache with a hit rate', () => {
    const { components, simulate } = learn(traces(200, (n) => lookup(n, query('api', 'postgresql', 'SELECT', 2, 22))));
    expect(components.redis).toMatchObject({ type: 'cache', 'hit rate': '75%' });
    expect(callsOf(components.api)).toMatchObject([{ to: 'postgresql', cache: 'redis' }]);
    const rows = simulate(2_000);
    expectNear(perRequest(rows, 'postgresql'), 0.25, 0.12);
    expectNear(rows.users.p50Us, 4_000);
    expectNear(rows.users.p95Us, 25_000);
  });

  test.each([
    ['a database', query('api', 'postgresql', 'SELECT', 2, 22), 'postgresql'],
    ['a service', to('origin', 2, 22), 'origin'],
  ])('a cache in front of %s still absorbs reads if other requests publish messages @slow', (_, load, name) => {
    const rows = learn(traces(500, (n) => (n % 5 === 0 ? order([job('mailer')]) : lookup(n, load)))).simulate(2_000);
    expectNear(perRequest(rows, name), 0.25, 0.12);
    expectNear(rows.smtp.requests, rows.writers.requests, 0.01);
    expectNear(rows.writers.p50Us, 5_000, 0.1);
  });

  test('each consuming service gets every message', () => {
    const { components, simulate } = learn(traces(50, () => order([job('mailer'), job('billing')])));
    expect(components.mailer).toMatchObject({ type: 'workers', queue: 'orders-mailer' });
    const rows = simulate(300);
    expectNear(perRequest(rows, 'smtp'), 2, 0.02);
    expectNear(rows.billing.p50Us, 50_000, 0.1);
  });

  const publish = (service, from) =>
    span(service, 'producer', 'send', from, from + 2, { destination: 'orders' }, [
      span('mailer', 'consumer', 'process', from + 3, from + 8),
    ]);
  const via = (caller, callee, from, inner) => call(caller, callee, 'post', from, from + 9, [inner]);
  const deep = (middle, from) =>
    call('api', middle, 'post', from, from + 14, [via(middle, 'outbox', from + 2, publish('outbox', from + 4))]);

  test.each([
    ['one service', [publish('api', 1), publish('api', 20)]],
    ['two services', [publish('api', 1), via('api', 'stock', 20, publish('stock', 22))]],
    ['a service that is reached on two paths', [deep('left', 1), deep('right', 20)]],
  ])('two messages of one request from %s are both processed', (_, children) => {
    const rows = learn(traces(50, () => api(40, children))).simulate(200);
    expectNear(perRequest(rows, 'mailer'), 2, 0.02);
  });

  test('a consumer in another trace is found by its link', () => {
    const spans = traces(50, () => order([job('mailer')]));
    const linked = spans.map((one) => {
      if (one.service === 'api') return one;
      const link = one.kind === 'consumer' ? { parent: undefined, link: { trace: one.trace, id: one.parent } } : {};
      return { ...one, ...link, trace: `${one.trace}-job` };
    });
    expect(learn(linked).components).toEqual(learn(spans).components);
  });

  test('messages without a producer come from clients', () => {
    const rows = learn(traces(50, () => job('mailer'))).simulate(300);
    expectNear(rows.smtp.requests, rows.producers.requests, 0.02);
  });
});

describe('load', () => {
  test('a change of rate becomes a step', () => {
    const spans = traces(
      1_000,
      () => api(1, []),
      (n) => (n < 200 ? 100 * n : 20_000 + 25 * (n - 200)),
    );
    expect(learn(spans).components.users.rate).toEqual(['10/s', expect.stringMatching(/^40(\.\d)?\/s from 21s$/)]);
  });

  test('stated cores are exact, and an unknown service is reported', () => {
    const { components, warnings } = learn(
      traces(20, () => api(5, [])),
      { cores: { api: 3, apo: 2 } },
    );
    expect(components.api.cores).toBe(3);
    expect(warnings).toEqual([expect.stringContaining('apo')]);
  });
});

test.each([
  [0, ['held', 'held']],
  [3, ['held', 'held']],
  [40, ['held', 'held']],
  [100, []],
])('the placeholder checks allow for %d %% of recorded errors', (percent, statuses) => {
  const { text } = learn(traces(200, (n) => api(5, [], { isError: n % 100 < percent })));
  const { design } = parseDesign(text, 'learned');
  const { verdicts } = run(scenarioOf({ ...design, run: 200_000_000 }), { seed: '1' });
  expect(verdicts.map(({ status }) => status)).toEqual(statuses);
});
