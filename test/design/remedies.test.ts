/** The search for changes under which the checks of a failed design hold. */
import { readFileSync } from 'node:fs';
import { describe, expect, test } from '@jest/globals';
import { CALL_OPTIONS } from '../../design/framework/calls.ts';
import { PLACEMENT } from '../../design/framework/standard-fields.ts';
import { parseDesign, scenarioOf } from '../../design/index.ts';
import { COMPONENT_TYPES } from '../../design/language/component-types.ts';
import { withParams } from '../../design/language/overrides.ts';
import { candidatesOf } from '../../design/remedies/candidates.ts';
import { hasSideEffects, measure } from '../../design/remedies/trial-metrics.ts';
import { findRemedies } from '../../design/remedies/find-remedies.ts';
import { DECISIONS } from '../../design/remedies/owners.ts';
import { longRunOf, withFaultsVaried } from '../../design/remedies/variations.ts';
import { writeParam } from '../../design/remedies/write-param.ts';
import { specialValues } from '../../design/core/special-values.ts';
import { parseValue } from '../../design/core/yaml-tree.ts';
import { crash, s, slow } from '../../sim/index.ts';
import { oneIn } from '../support/one-in.ts';

function designOf(text) {
  const { design, problems } = parseDesign(text, 'design');
  expect(problems).toEqual([]);
  return design;
}

const BASE = { seed: '1', params: {} };

function remediesOf(text, seed = BASE.seed) {
  const design = designOf(text);
  const scenario = scenarioOf(design);
  const search = findRemedies(design, { ...BASE, seed });
  let step = search.next([]);
  while (!step.done) step = search.next(step.value.trials.map((trial) => measure(scenario, trial)));
  return step.value;
}

const optionsOf = (changes) => changes.map(({ param, value }) => `${param}=${value}`);

function candidatesFor(text) {
  const design = designOf(text);
  return optionsOf(candidatesOf(design, {}, measure(scenarioOf(design), BASE)));
}

function remediesOfFixture(name) {
  const text = readFileSync(`test/fixtures/designs/${name}.yaml`, 'utf8');
  return remediesOf(text, scenarioOf(designOf(text)).seed).remedies;
}

const DOUBLE_CHARGE = `duration: 6s
components:
  users: { type: clients, rate: 10/s, reads: 0%, calls: { bank: { timeout: 300ms, retries: 2 } } }
  bank: { type: payment service, idempotency keys: ignored }
faults: [{ link delay: bank -> users, by: 400ms, at: 2s, for: 1s }]
checks: { payments: charged once }`;

test('every decision is a field of its owner, and its values are valid', () => {
  const all = [...COMPONENT_TYPES.flatMap(({ fields }) => fields), ...CALL_OPTIONS];
  const fieldsOf = (scope) =>
    ({ call: CALL_OPTIONS, placement: PLACEMENT })[scope] ??
    COMPONENT_TYPES.find(({ name }) => name === scope)?.fields ??
    all.flatMap(({ name, type }) => (name === scope ? (type.fields ?? []) : []));
  const wrong = Object.entries(DECISIONS).flatMap(([scope, decisions]) =>
    Object.entries(decisions).flatMap(([name, { values = {} }]) => {
      const field = fieldsOf(scope).find((one) => one.name === name);
      if (field === undefined) return `${scope}: ${name}`;
      const isValid = (text) =>
        specialValues(field).has(text) ||
        field.type.parse(/^[{[]/.test(text) ? parseValue(text) : text.replace('#', '1')) !== undefined;
      return Object.keys(values).flatMap((text) => (isValid(text) ? [] : `${scope}: ${name}=${text}`));
    }),
  );
  expect(wrong).toEqual([]);
});

test('no candidate changes a fact, a fault or an objective, or removes a limit', () => {
  const design = designOf(`duration: 4s
components:
  users: { type: clients, rate: 50/s, calls: gate }
  gate: { type: rate limiter, rate: 40/s, calls: api }
  api: { type: server, threads: 2 | unlimited, max queue: 5, service time: 30ms | 1ms, calls: { db: { pool: 2 } } }
  db: { type: sql database, replicas: 1, replication lag: 200ms }
faults: [{ slow: db, by: 10x, at: 2s }]
checks: [availability >= 99%, rate limit: kept]`);
  const candidates = candidatesOf(design, {}, measure(scenarioOf(design), BASE));
  const options = optionsOf(candidates);
  expect(options).toEqual(expect.arrayContaining(['api.threads=8', 'api.db.pool=8', 'api.instances=2']));
  const forbidden =
    /^(faults|checks|users\.rate|gate\.rate|users\.gate\.pool)|service-time|replication-lag|=(none|never|unlimited)$/;
  expect(options.filter((option) => forbidden.test(option))).toEqual([]);
});

test.each([
  ['1ms', true],
  ['30ms', false],
])('with a service time of %s, more retries are tried: %s', (time, expected) => {
  const design = designOf(`duration: 4s
components:
  users: { type: clients, rate: 50/s, calls: api }
  api: { type: server, service time: ${time}, error rate: 10% }
checks: [availability >= 99%]`);
  const options = optionsOf(candidatesOf(design, {}, measure(scenarioOf(design), BASE)));
  expect(options.includes('users.api.retries=2')).toBe(expected);
});

test('a policy that removes a hazard is found, and a timeout that only outlasts the fault is not shown', () => {
  const { remedies, before } = remediesOf(DOUBLE_CHARGE);
  expect(optionsOf(remedies)[0]).toBe('bank.idempotency-keys=durable');
  expect(optionsOf(remedies).filter((option) => option.includes('timeout'))).toEqual([]);
  expect([remedies[0].after.completed, remedies[0].caveats]).toEqual([before.completed, []]);
});

test('more capacity is shown only if no other change helps @slow', () => {
  const text = (server) => `duration: 6s
components:
  users: { type: clients, rate: 60/s, calls: api }
  api: { type: server, ${server} }
checks: [p99 < 500ms, availability >= 99%]`;
  const kindsOf = (server) => remediesOf(text(server)).remedies.map(({ kind }) => kind);
  expect([kindsOf('service time: 20ms'), kindsOf('threads: 1, latency: 20ms')]).toEqual([['capacity'], ['tuned']]);
});

test('a duration with a minimum is tried @slow', () => {
  const { remedies } = remediesOf(readFileSync('test/fixtures/designs/poll-loop.yaml', 'utf8'));
  expect(optionsOf(remedies)).toEqual(['group.max-poll-interval=20s']);
});

test('a design that no single change helps lists what was tried, and one that holds tries nothing', () => {
  const text = `duration: 4s
components:
  users: { type: clients, rate: 20/s, calls: api }
  api: { type: server, latency: 100ms }
checks: [p99 < 50ms]`;
  const { remedies, tried } = remediesOf(text);
  expect([remedies, tried.length > 5]).toEqual([[], true]);
  expect(remediesOf(text.replace('50ms', '1s'))).toEqual({ remedies: [], tried: [], runs: 1 });
});

test('a change under which little happens has side effects', () => {
  const scenario = scenarioOf(
    designOf(`duration: 6s
components:
  users: { type: clients, rate: 50/s, calls: gate }
  gate: { type: rate limiter, rate: 100/s, calls: api }
  api: { type: server }`),
  );
  const withRate = (rate) => measure(scenario, { seed: '1', params: { 'gate.rate': rate } });
  expect(['5/s', '200/s'].map((rate) => hasSideEffects(withRate(rate), withRate('100/s')))).toEqual([true, false]);
});

describe('a missing timeout', () => {
  const text = (call) => `duration: 3s
components:
  users: { type: clients, rate: 20/s, calls: { web: { timeout: 2s | 9s } } }
  web: { type: server, calls: { api: { timeout: 1s } } }
  api: { type: server, calls: { geo: { ${call} } } }
  geo: { type: server }
faults: [{ crash: geo, at: 1s }]
checks: [p99 < 200ms]`;

  test.each(['timeout: none', 'optional: yes'])('is the first change of its call with `%s`', (call) => {
    const [first] = candidatesFor(text(call).replace(' | 9s', ''));
    expect(first).toBe('api.geo.timeout=50ms');
  });

  const longer = ['users.web.timeout=9s', 'users.web.timeout=8s', 'users.web.retries=2', 'web.api.timeout=4s'];

  test.each([
    ['timeout: none', []],
    ['timeout: 500ms', longer],
  ])('with `%s` behind them, callers may wait longer by %j', (call, expected) => {
    const options = candidatesFor(text(call));
    expect(longer.filter((one) => options.includes(one))).toEqual(expected);
  });

  test("is the first change of a limiter's store", () => {
    const [first] = candidatesFor(`duration: 3s
components:
  users: { type: clients, rate: 20/s, calls: gate }
  gate: { type: rate limiter, rate: 100/s, instances: 2, counters: shared, store timeout: none, calls: api }
  api: { type: server }
faults: [{ crash: gate.store, at: 1s }]
checks: [p99 < 200ms]`);
    expect(first).toBe('gate.store-timeout=50ms');
  });

  test('is the first remedy @slow', () => {
    expect(optionsOf(remediesOfFixture('call-without-timeout'))[0]).toBe('gateway.counters.timeout=50ms');
  });
});

describe('a balancer with a dead backend', () => {
  const text = (reads, checks = '', duration = '10s') => `duration: ${duration}
components:
  users: { type: clients, rate: 20/s, reads: ${reads}, calls: { lb: { timeout: 3s } } }
  lb: { type: load balancer, timeout: 1s, retry on: unreachable, health check: 1s, calls: api }
  api: { type: server, instances: 3, calls: { mail: { for: writes } } }
  mail: { type: courier }
intended: { ineffective-setting: A load without writes sends no mail. }
faults: [{ crash: api.1, at: 2s, for: 4s }]
checks: { availability: 99.9%${checks} }`;

  test.each([
    ['100%', 'lb.retry-on=timeouts'],
    ['50%', 'lb.connect-timeout=200ms'],
  ])('with %s reads gets %s first @slow', (reads, expected) => {
    expect(optionsOf(remediesOf(text(reads)).remedies)[0]).toBe(expected);
  });

  test('is never offered a retry of writes that have timed out', () => {
    const candidates = candidatesFor(text('50%', ', effects: exactly once', '7s'));
    expect(candidates.filter((one) => one.endsWith('timeouts'))).toEqual(['lb.retry-on=timeouts']);
  });
});

test('a bulkhead is first, and threads that a slower dependency would exhaust are not shown @slow @long', () => {
  const params = remediesOfFixture('more-threads').map(({ param }) => param);
  expect([params[0], params.includes('web.threads')]).toEqual(['web.endpoints.pay.psp.bulkhead', false]);
});

test('a number that only outlasts the fault names its length @slow', () => {
  const remedies = remediesOfFixture('outage-drops-jobs');
  expect(optionsOf(remedies)).toContain('jobs.visibility-timeout=16s');
  for (const { outlastsUs, caveats } of remedies)
    expect([outlastsUs, caveats[0]]).toEqual([s(8), expect.stringContaining('8s')]);
});

oneIn(2, [
  [
    'jobs.dead-letter-queue=dead',
    `  shop: { type: clients, rate: 10/s, reads: 0%, until: 5s, calls: jobs }
  jobs: { type: queue, visibility timeout: 500ms, max attempts: 2 }
  dead: { type: queue }
  mailers: { type: workers, queue: jobs, poison messages: 20% }
checks: { messages: never lost }`,
  ],
  [
    'api.zones=[a, b]',
    `  users: { type: clients, rate: 20/s, calls: { lb: { timeout: 3s } } }
  lb: { type: load balancer, zones: b, retries: 2, timeout: 200ms, calls: api }
  api: { type: server, instances: 2, zones: a }
faults: [{ zone outage: a, at: 2s, for: 4s }]
checks: [availability >= 95%]`,
  ],
  [
    'api.instances=4',
    `  users: { type: clients, rate: 40/s, calls: { lb: { timeout: 3s } } }
  lb: { type: load balancer, health check: 250ms, retries: 1, calls: api }
  api: { type: server, instances: 2, service time: 35ms }
faults: [{ kill: api.1, at: 2s, for: 6s }]
checks: [p95 < 500ms]`,
  ],
])('the structural change %s is first @slow', (expected, text) => {
  expect(optionsOf(remediesOf(`duration: 10s\ncomponents:\n${text}`).remedies)[0]).toBe(expected);
});

describe('variations', () => {
  const design = designOf(DOUBLE_CHARGE);

  test('stretch the faults of the design, or those that replace them, and lengthen the run', () => {
    const { run, faults } = withParams(design, withFaultsVaried(design, BASE, s(1), 3).params);
    expect([run, faults[0].values]).toMatchObject([s(9), { at: s(3), for: s(3) }]);
    expect(JSON.stringify(faults[0].values.by)).toContain('1200000');
    const given = { ...BASE, faults: [crash({ node: 'bank', at: '2s', for: '1s' })] };
    expect(withFaultsVaried(design, given, 0, 3).faults).toMatchObject([{ at: s(2), for: s(3) }]);
  });

  test.each([
    ['slow: bank, by: 40x', 3, { factor: 120 }],
    ['slow: bank, by: 2x', 1 / 3, { factor: 1 }],
    ['link delay: bank -> users, by: 5x', 3, { factor: 15 }],
    ['disk slow: bank, by: 5x', 3, 15],
    ['traffic spike: users, by: 5x', 3, 5],
  ])('with `%s`, a scale of %d gives %j', (fault, scale, by) => {
    const slowed = designOf(DOUBLE_CHARGE.replace('link delay: bank -> users, by: 400ms', fault));
    expect(withParams(slowed, withFaultsVaried(slowed, BASE, 0, scale).params).faults[0].values.by).toEqual(by);
  });

  test('multiply the factor of a slowdown in a schedule', () => {
    const given = { ...BASE, faults: [slow({ node: 'bank', factor: 4, at: '2s', for: '1s' })] };
    expect(withFaultsVaried(design, given, 0, 3).faults).toMatchObject([{ factor: 12 }]);
  });

  test.each([
    ['300ms', s(12), undefined],
    ['10s', s(23), undefined],
    ['10m', s(12), 'timeout'],
  ])('with a timer of %s, the long run takes %d µs and does not outlast %s', (timeout, durationUs, slowerTimer) => {
    const trial = { ...BASE, params: { 'users.bank.timeout': timeout } };
    expect(longRunOf(design, trial)).toMatchObject({ durationUs, slowerTimer });
  });
});

describe('writing a change into the text', () => {
  const TEXT = `# A shop.
components:
  users: { type: clients, rate: 5/s, calls: lb } # open loop
  lb: { type: load balancer, calls: [api] }
  api:
    type: server
    replicas: 2 # two zones
    autoscale: { max: 4 }
    calls:
      db: { timeout: 2s }
  db:
    type: kv store
    replicas: 1, async
    replication lag: 1s
`;

  test.each([
    ['users.lb.retries', '2', 'calls: { lb: { retries: 2 } } } # open loop'],
    ['lb.policy', 'least connections', 'type: load balancer, policy: least connections, calls'],
    ['lb.outlier-detection', '{ always eject one: yes }', 'outlier detection: { always eject one: yes }, calls'],
    ['api.zones', '[a, b]', 'type: server\n    zones: [a, b]\n'],
    ['api.instances', '4', 'replicas: 4 # two zones'],
    ['api.threads', '8', 'type: server\n    threads: 8\n    replicas'],
    ['api.autoscale.max', '8', '{ max: 8 }'],
    ['api.db.timeout', '8s', 'db: { timeout: 8s }'],
    ['db.replicas', '1, sync', '    replicas: "1, sync"\n'],
  ])('%s=%s', (param, value, expected) => {
    const { from, until, text } = writeParam(TEXT, designOf(TEXT), param, value);
    expect(TEXT.slice(0, from) + text + TEXT.slice(until)).toContain(expected);
  });

  test('gives no edit if it would also change another component', () => {
    const text = `components:
  users: { type: clients, rate: 5/s, calls: lb }
  lb: { type: load balancer, calls: [a, b] }
  a: &server { type: server, threads: 2 }
  b: *server`;
    expect(['a.threads', 'b.threads'].map((param) => writeParam(text, designOf(text), param, '8'))).toEqual([
      undefined,
      undefined,
    ]);
  });
});
