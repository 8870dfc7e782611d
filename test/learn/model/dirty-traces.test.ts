/** Recordings with defects give the design that a clean recording gives. */
import { describe, expect, test } from '@jest/globals';
import { learnDesign } from '../../../learn/index.ts';
import { call, callsOf, expectNear, learn, query, server, span, traces } from './recordings.ts';

const page = () =>
  server('front', 'GET /', 0, 40, [call('front', 'cart', 'get', 2, 13), call('front', 'prices', 'list', 15, 36)]);
const clean = traces(100, page);
const body = ({ yaml: { components, recorded } }) => ({ components, recorded });
const shifted = (spans, service, by) =>
  spans.map((one) => (one.service === service ? { ...one, start: one.start + by, end: one.end + by } : one));

/** Removes spans and gives their children to their parents. */
function without(spans, matches) {
  const parents = new Map(spans.filter(matches).map(({ id, parent }) => [id, parent]));
  return spans.filter((one) => !matches(one)).map((one) => ({ ...one, parent: parents.get(one.parent) ?? one.parent }));
}

describe('the same design', () => {
  const expected = body(learn(clean));

  test('a clean recording gives own times, network delays and the rate', () => {
    const { users, front, cart } = expected.components;
    expect([users.rate, front['service time'], cart['service time']]).toEqual(['5/s', '8ms', '10ms']);
    expect(callsOf(front)).toEqual([
      { to: 'cart', timeout: '60s', 'network delay': '1ms' },
      { to: 'prices', timeout: '60s', 'network delay': '1ms' },
    ]);
  });

  test.each([
    ['clock skew', shifted(shifted(clean, 'cart', 5_000_000), 'prices', -70_000)],
    ['no kinds', clean.map((one) => ({ ...one, kind: 'unknown', peer: undefined }))],
    [
      'client spans with the service name of their library',
      clean.map((one) => (one.kind === 'client' ? { ...one, service: 'http-client' } : one)),
    ],
    ['duplicated spans', [...clean, ...clean]],
    ['spans in another order', clean.toReversed()],
    [
      'internal, nested server and nested client spans',
      traces(100, () =>
        server('front', 'GET /', 0, 40, [
          server('front', 'router', 1, 39, [
            span('front', 'internal', 'render', 1, 14, {}, [call('front', 'cart', 'get', 2, 13)]),
            span('front', 'client', 'sdk', 14, 37, {}, [call('front', 'prices', 'list', 15, 36)]),
          ]),
        ]),
      ),
    ],
  ])('%s', (_, spans) => expect(body(learn(spans))).toEqual(expected));

  test('a client span with the service name of its callee is one call to that callee', () => {
    const recording = (service, fields) =>
      traces(100, () => server('front', 'GET /', 0, 40, [span(service, 'client', 'get', 2, 13, fields)]));
    expect(body(learn(recording('stock', {})))).toEqual(body(learn(recording('front', { peer: 'stock' }))));
  });

  test('a proxy that has only client spans stays a component', () => {
    const proxied = span('front', 'client', 'get', 2, 20, {}, [call('egress', 'cart', 'get', 4, 18)]);
    expect(learn(traces(100, () => server('front', 'GET /', 0, 40, [proxied]))).components).toHaveProperty('egress');
  });

  test('lost spans of a callee do not add a component', () => {
    const { components, warnings } = learn(clean.filter((one) => one.service !== 'cart' || one.trace > 't3'));
    expect(components).toEqual(expected.components);
    expect(warnings).toHaveLength(1);
  });
});

describe('missing spans', () => {
  test.each([
    ['no client spans', without(clean, ({ kind }) => kind === 'client')],
    ['no client spans and clock skew', without(shifted(clean, 'prices', 900_000), ({ kind }) => kind === 'client')],
    ['missing parents', clean.filter(({ kind }) => kind !== 'client')],
  ])('%s', (_, spans) => {
    const { components, simulate } = learn(spans);
    expect(Object.keys(components).sort()).toEqual(['cart', 'front', 'prices', 'users']);
    expect(callsOf(components.front)).toEqual(['cart', 'prices'].map((to) => ({ to, timeout: '60s' })));
    expectNear(simulate(200).users.p50Us, 40_000);
  });

  test('requests whose caller is in no span come from clients', () => {
    const { components } = learn(clean.filter(({ service }) => service !== 'front'));
    expect(Object.values(components).flatMap(({ rate }) => rate ?? [])).toHaveLength(2);
  });

  test('callees without spans are learned from the client spans', () => {
    const root = () =>
      server('api', 'GET /', 0, 40, [
        query('api', 'postgresql', 'SELECT', 1, 4),
        span('api', 'client', 'POST', 5, 35, { peer: 'pay.example.com' }),
      ]);
    const { components, simulate } = learn(traces(50, root));
    expect(components.postgresql).toMatchObject({ type: 'sql database', 'service time': '3ms' });
    expect(components['pay-example-com']).toMatchObject({ type: 'server', 'service time': '30ms' });
    expectNear(simulate(200).users.p50Us, 40_000, 0.02);
  });
});

describe('spans lost at random', () => {
  const seats = () => call('web', 'seats', 'find', 2, 22, [query('seats', 'postgresql', 'SELECT', 10, 20)]);
  const pay = () => call('web', 'payments', 'charge', 23, 53, [query('payments', 'postgresql', 'INSERT', 45, 50)]);
  const root = (n) =>
    n % 4 === 0
      ? server('web', 'book', 0, 55, [seats(), pay()])
      : server('web', 'search', 0, 30, [seats(), call('web', 'prices', 'list', 2, 28)]);
  const complete = shifted(shifted(traces(600, root), 'seats', -7_000), 'payments', 30_000);
  const behindGateway = complete.map((one) => ({ ...one, parent: one.parent ?? 'gateway' }));
  const targets = (owner) => callsOf(owner).map(({ to, endpoint, parallel }) => ({ to, endpoint, parallel }));
  const structure = ({ components }) =>
    Object.fromEntries(
      Object.entries(components).flatMap(([name, component]) => [
        [name, component.type === 'clients' ? Object.keys(component.calls) : targets(component)],
        ...Object.entries(component.endpoints ?? {}).map(([endpoint, one]) => [`${name}.${endpoint}`, targets(one)]),
      ]),
    );
  const expected = structure(learn(complete));

  function lossy(spans, loss, seed) {
    let state = seed;
    return spans.filter(() => (state = (state * 48_271) % 2_147_483_647) / 2_147_483_647 >= loss);
  }

  test.each([
    [0.003, 11],
    [0.006, 222],
    [0.01, 3_333],
    [0.01, 44_444],
  ])('a loss of %s with seed %s keeps the structure @slow', (loss, seed) => {
    for (const spans of [complete, behindGateway]) expect(structure(learn(lossy(spans, loss, seed)))).toEqual(expected);
  });

  test.each([
    ['web', 'server'],
    ['web', 'client'],
    ['payments', 'server'],
  ])('a lost span of %s of kind %s is rebuilt with its times @slow', (service, kind) => {
    const lost = complete.find((one) => one.trace === 't8' && one.service === service && one.kind === kind);
    const learned = learn(complete.filter((one) => one !== lost));
    expect(body(learned)).toEqual(body(learn(complete)));
    expect(learned.warnings).toContainEqual(expect.stringMatching(/^1 lost span/));
  });

  test('a fragment without its callers is left out and counted', () => {
    const learned = learn(complete.filter(({ trace, operation }) => trace !== 't8' || operation === 'INSERT'));
    expect(structure(learned)).toEqual(expected);
    expect(learned.warnings).toContainEqual(expect.stringMatching(/^1 trace fragment/));
  });

  test('a rare call through a service without spans is not a loss', () => {
    const proxied = span('web', 'client', 'proxy', 1, 29, {}, [server('prices', 'list', 2, 28, [], { parent: 'x' })]);
    const spans = traces(200, (n) => (n % 50 === 1 ? server('web', 'old', 0, 30, [proxied]) : root(n)));
    expect(structure(learn(spans))['web.old']).toEqual([{ to: 'prices' }]);
  });
});

describe('sampling', () => {
  const sampled = clean.map((one) => (one.parent === undefined ? { ...one, sampling: 0.25 } : one));

  test('the rate is scaled by what the spans state, or by the option', () => {
    expect(learn(sampled).components.users.rate).toBe('20/s');
    expect(learn(sampled, { sampling: 0.1 }).components.users.rate).toBe('50/s');
    expect(learn(sampled).yaml.recorded.cart).toMatchObject({ rate: '20/s', requests: 100 });
  });

  test('each trace has its own weight in the mix', () => {
    const spans = traces(100, (n) => server('api', n % 2 ? 'a' : 'b', 0, 5, [], { sampling: n % 2 ? 0.25 : 1 }));
    expect(learn(spans).components.users.endpoints).toEqual({ a: '80%', b: '20%' });
  });

  test.each([0, 1.5, NaN])('a sampling of %s is rejected', (sampling) =>
    expect(() => learnDesign(clean, { source: 'test', sampling })).toThrow(/sampling/),
  );
});

describe('shapes that a design cannot have', () => {
  test('a call of a service to itself is part of the request', () => {
    const inner = call('api', 'api', 'inner', 5, 25, [query('api', 'mysql', 'SELECT', 10, 20)]);
    const { components, warnings } = learn(traces(20, () => server('api', 'outer', 0, 30, [inner])));
    expect(Object.keys(components)).toEqual(['users', 'api', 'mysql']);
    expect(components.api['service time']).toBe('20ms');
    expect(warnings).toHaveLength(1);
  });

  test('a cycle gets a second component, which shares the callees outside the cycle', () => {
    const callback = call('b', 'a', 'hook', 10, 30, [query('a', 'mysql', 'SELECT', 15, 20)]);
    const root = () =>
      server('a', 'start', 0, 50, [call('a', 'b', 'work', 5, 35, [callback]), query('a', 'mysql', 'SELECT', 40, 45)]);
    const { components, warnings, simulate } = learn(traces(20, root));
    expect(Object.keys(components)).toEqual(['users', 'a', 'b', 'a-callback', 'mysql']);
    expect(warnings).toHaveLength(1);
    const rows = simulate(200);
    expectNear(rows.users.p50Us, 50_000);
    expectNear(rows.mysql.requests, 2 * rows.users.requests);
  });

  test('a very deep trace through two services', () => {
    const [first] = clean;
    const spans = Array.from({ length: 20_000 }, (_, i) => ({
      ...first,
      id: `${i}`,
      parent: i === 0 ? undefined : `${i - 1}`,
      service: i % 2 ? 'b' : 'a',
    }));
    expect(Object.keys(learn(spans).components)).toHaveLength(7);
  });

  test('spans that are their own ancestors', () => {
    const spans = traces(1, page);
    spans[0].parent = spans.at(-1).id;
    expect(Object.keys(learn(spans).components)).toHaveLength(4);
  });
});

test('more instances than a design can link are merged @slow', () => {
  const spans = traces(1_200, page).map((one) => ({ ...one, instance: one.trace }));
  const { components, warnings } = learn(spans, { cores: { cart: 2 } });
  expect(components.cart).toMatchObject({ instances: 300, cores: 8 });
  expect(warnings).toHaveLength(3);
});

test('a single slow trace gets a rate at which nothing queues', () => {
  const { warnings, simulate } = learn(traces(1, () => server('api', 'report', 0, 3_000)));
  expect(warnings).toEqual([expect.stringContaining('20 requests'), expect.stringContaining('`rate`')]);
  expectNear(simulate(100).users.p50Us, 3_000_000);
});

test('an instrumented load generator becomes the clients, with its timeout and retries', () => {
  const timedOut = span('k6', 'client', 'GET', 0, 50, { isError: true, hasResponse: false }, [
    server('api', 'GET', 0.5, 90),
  ]);
  const root = (n) =>
    n % 10 === 0
      ? span('k6', 'internal', 'iteration', 0, 71, {}, [timedOut, call('k6', 'api', 'GET', 60, 71)])
      : span('k6', 'internal', 'iteration', 0, 11, {}, [call('k6', 'api', 'GET', 0, 11)]);
  const { components, yaml } = learn(traces(100, root));
  expect(Object.keys(components)).toEqual(['users', 'api']);
  expect(components.users).toMatchObject({
    rate: '5/s',
    calls: { api: { timeout: '50ms', retries: 1, backoff: '10ms' } },
  });
  expect(yaml.recorded.api.requests).toBe(110);
});

test('text from the recording appears only in unique names and comments', () => {
  const names = ['users', 'a: b\nc: [', 'A B C', 'true', '123', '', '__proto__', 'none', '日本語'];
  const root = () =>
    server(
      'api',
      'x\u2028y',
      0,
      99,
      names.map((name, i) => call('api', name, name, 10 * i, 10 * i + 5)),
    );
  const { components, simulate } = learn(traces(20, root), { source: 'x\nquestion: y' });
  expect(Object.keys(components)).toHaveLength(names.length + 2);
  expect(Object.keys(simulate(20))).toHaveLength(names.length + 2);
});

test.each(['Cart', 'cart.', ' cart', 'ｃａｒｔ'])('a service that is once spelled "%s" is reported', (service) => {
  const at = clean.findIndex((one) => one.service === 'cart');
  const { warnings } = learn(clean.with(at, { ...clean[at], service }));
  expect(warnings).toContainEqual(expect.stringContaining(`"${service}" and "cart"`));
});
