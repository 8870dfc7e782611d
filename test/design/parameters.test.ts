import { describe, expect, test } from '@jest/globals';
import {
  capacity,
  ConfigError,
  parseObjective,
  parseRepro,
  sweepPoints,
  readParams,
  replay,
  reproOf,
  run,
  type Capacity,
  type CapacityOptions,
  type Probe,
} from '../../sim/index.ts';
import { defineComponent, designToTypeScript, machinesOf, scenarioOf } from '../../design/index.ts';
import { serverNode } from '../../models/index.ts';
import { designIn, scenarioIn } from './small-designs.ts';

const SHOP = `question: x
duration: 4s
components:
  users: { type: clients, rate: 20/s, reads: 50%, calls: web shop }
  web shop: { type: server, instances: 2, cores: 1 | 2, calls: db }
  db: { type: kv store }
  spare: { type: kv store }
  hot: { type: cache }
faults:
  - { slow: web shop.1, by: 10x, at: 2s, for: 1s }
checks: { latency: 99% within 5ms }
expect: { violated: [latency] }
`;
const shop = scenarioIn(SHOP);

function errorOf(params: Record<string, unknown>): ConfigError {
  try {
    readParams(shop.params, params);
  } catch (error) {
    if (error instanceof ConfigError) return error;
    throw error;
  }
  throw new Error('the parameters were accepted');
}

describe('any field is a parameter', () => {
  test.each([
    ['users.rate', '70/s', 'rate: 20/s', 'rate: 70/s'],
    ['users.rate', '[10/s, 50/s from 2s]', 'rate: 20/s', 'rate: [10/s, 50/s from 2s]'],
    ['users.rate', ['10/s', '50/s from 2s'], 'rate: 20/s', 'rate: [10/s, 50/s from 2s]'],
    ['web-shop.instances', 3, 'instances: 2', 'instances: 3'],
    ['web-shop.service-time', 'exponential 3ms', 'instances: 2', 'instances: 2, service time: exponential 3ms'],
    ['web-shop.zones', 'east,west', 'instances: 2', 'instances: 2, zones: [east, west]'],
    ['web-shop.db.cache', 'hot', 'calls: db', 'calls: { db: { cache: hot } }'],
    ['web-shop.calls', 'spare', 'calls: db', 'calls: spare'],
    ['db.replicas', '1, sync', 'db: { type: kv store', 'db: { type: kv store, replicas: "1, sync"'],
    ['faults.0.by', '20ms', 'by: 10x', 'by: 20ms'],
    ['faults.0.slow', 'web shop', 'web shop.1', 'web shop'],
    ['faults', 'none', /faults:\n.*\n/, ''],
    ['network.latency', '3ms', 'checks:', 'network: { latency: 3ms }\nchecks:'],
    ['checks.latency', '50% within 1s', '99% within 5ms', '50% within 1s'],
    ['checks.writes', 'never lost', '5ms }', '5ms, writes: never lost }'],
    ['duration', '5s', 'duration: 4s', 'duration: 5s'],
  ])('%s=%s gives the same run as the edited file', (name, value, from, to) => {
    const outcome = ({ digest, verdicts, engine }) => ({ digest, verdicts, reached: engine.reached });
    const given = outcome(run(shop, { seed: '1', params: { [name]: value } }));
    expect(given).toEqual(outcome(run(scenarioIn(SHOP.replace(from, to)), { seed: '1' })));
    expect(given).not.toEqual(outcome(run(shop, { seed: '1' })));
  });

  test('only variants are declared, and results add only the parameters that were given', () => {
    expect(Object.keys(shop.params)).toEqual(['web-shop.cores']);
    expect(readParams(shop.params)).toEqual({ 'web-shop.cores': '1' });
    expect(readParams(shop.params, { 'web-shop.cores': 8, 'components.web shop.calls.db.Timeout': '2s' })).toEqual({
      'web-shop.cores': '8',
      'web-shop.db.timeout': '2s',
    });
  });

  test('a repro stores the parameters', () => {
    const result = run(shop, { seed: '1', params: { 'users.rate': '30/s', duration: '3500ms' } });
    expect(replay(shop, parseRepro(JSON.parse(JSON.stringify(reproOf(result))))).outcome).toBe('identical');
  });

  test('the TypeScript conversion and the machine count use the parameters', () => {
    const design = designIn(SHOP);
    expect(designToTypeScript(design, { duration: '9s', 'users.rate': '33/s' })).toMatch(/duration: '9s'[^]*rate: 33/);
    expect(machinesOf(design, { 'web-shop.instances': '5' })[0]?.nodes).toHaveLength(5);
  });

  test('an option of a custom component is a parameter', () => {
    const source = SHOP.replace('spare: { type: kv store }', 'spare: { type: own, with: { errorRate: 0, tag: a } }');
    const seen: unknown[] = [];
    const own = defineComponent(({ options }) => (seen.push(options), serverNode({})));
    const scenario = scenarioOf(designIn(`${source}uses: { own: ./own.ts }`), { own });
    run(scenario, { seed: '1', params: { 'spare.with.errorRate': '0.5' } });
    expect(seen).toEqual([{ errorRate: 0.5, tag: 'a' }]);
  });

  test('a fault on the first instance still applies when only one instance is left', () => {
    expect(run(shop, { seed: '1', params: { 'web-shop.instances': 1 } }).schedule).toMatchObject([
      { node: 'web shop' },
    ]);
  });

  test('`expect` applies only to the design as written', () => {
    const expectation = (params) => shop.expect(readParams(shop.params, params));
    expect(expectation({ 'users.rate': '20 /s', duration: '4000ms' })).toMatchObject({ checks: ['latency'], also: [] });
    expect(expectation({ 'faults.0.by': 'none' })).toMatchObject({ checks: [], also: ['latency'] });
  });
});

describe('the target of a check for one client group', () => {
  const groups = (latency: string) =>
    scenarioIn(`question: x
duration: 3s
components:
  users: { type: clients, rate: 20/s, calls: api }
  batch: { type: clients, rate: 20/s, calls: slow }
  api: { type: server }
  slow: { type: server, cores: 9, service time: 100ms }
checks: { latency: ${latency} }
`);
  const statuses = (latency: string, params = {}) =>
    Object.fromEntries(
      run(groups(latency), { seed: '1', params }).verdicts.map(({ check, status }) => [check, status]),
    );

  test('may have variants', () => {
    const latency = '{ users: 99% within 50ms, batch: none | 99% within 50ms }';
    expect(statuses(latency)).toEqual({ 'latency (users)': 'held' });
    expect(statuses(latency, { 'checks.latency.batch': '99% within 50ms' })).toEqual({
      'latency (users)': 'held',
      'latency (batch)': 'violated',
    });
  });

  test('is a parameter that leaves the targets of other groups unchanged', () => {
    expect(statuses('99% within 1us', { 'checks.latency.batch': '99% within 1s' })).toEqual({
      'latency (users)': 'violated',
      'latency (batch)': 'held',
    });
    expect(statuses('99% within 1us', { 'checks.latency': '{ batch: 99% within 1s }' })).toEqual({
      'latency (batch)': 'held',
    });
  });
});

describe('a parameter is validated like the file', () => {
  test.each([
    ['users.rte', 'users.rate'],
    ['user.rate', 'users.rate'],
    ['rate', 'users.rate'],
    ['web-shop.db.timout', 'web-shop.db.timeout'],
    ['faults.1.by', 'faults.0.by'],
    ['network.latncy', 'network.latency'],
  ])('%s suggests %s', (name, suggestion) => {
    expect(errorOf({ [name]: '1' }).expected).toContain(`did you mean ${suggestion}?`);
  });

  test.each([
    ['users.rate', '70'],
    ['users.rate', ''],
    ['users.rate', '[1/s'],
    ['web-shop.cores', '1 | 2'],
    ['web-shop.instances', '1000000'],
    ['web-shop.spare.timeout', '1s'],
    ['db.fencing', 'constructor'],
    ['__proto__', '1'],
    ['db.constructor', '1'],
  ])('%s=%s is rejected under its name', (name, value) => {
    expect(errorOf({ [name]: value }).field).toBe(`params.${name}`);
  });

  test.each([
    [{ 'db.replication-lag': '5ms' }, 'components.db.replication lag'],
    [{ 'db.engine': 'lsm', 'db.replicas': '1, sync' }, 'components.db.engine'],
    [{ 'web-shop.db.cache': 'spare' }, 'components.web shop.calls.db.cache'],
    [{ 'web-shop.calls': 'web shop' }, 'components.web shop.calls.web shop'],
    [{ duration: '2s' }, 'faults.0.at'],
    [{ 'faults.0.slow': 'web shop.2', 'web-shop.instances': '1' }, 'faults.0.slow'],
    [{ 'checks.payments': 'charged once' }, 'checks.payments'],
    [{ 'users.rate': '100000/s', duration: '1h' }, 'components.users.rate'],
  ])('%j is inconsistent at %s', (params, path) => {
    expect(errorOf(params).expected).toContain(`\n  ${path}: `);
  });

  test('two spellings of one name are rejected', () => {
    expect(errorOf({ 'users.rate': '1/s', 'components.users.rate': '2/s' }).field).toBe('params.components.users.rate');
  });

  test('a sweep checks all its combinations first', () => {
    expect(sweepPoints(shop, { grid: { 'checks.latency': ['none'], 'db.cores': [1, 2] } })).toEqual([
      { 'checks.latency': 'none', 'db.cores': '1' },
      { 'checks.latency': 'none', 'db.cores': '2' },
    ]);
    expect(() => sweepPoints(shop, { grid: { duration: ['4s', '1s'] } })).toThrow(ConfigError);
  });
});

describe('the capacity of a design', () => {
  const queue = scenarioIn(`question: x
duration: 12s
components:
  users: { type: clients, rate: 20/s, calls: api }
  api: { type: server, service time: exponential 10ms }
`);
  function search(
    options: Partial<CapacityOptions>,
    slo: string,
    scenario = queue,
  ): { probes: Probe[]; answer: Capacity } {
    const steps = capacity(scenario, { seed: '1', load: 'users.rate', objectives: [parseObjective(slo)], ...options });
    const probes: Probe[] = [];
    for (let step = steps.next(); ; step = steps.next()) {
      if (step.done === true) return { probes, answer: step.value };
      probes.push(step.value);
    }
  }

  // M/M/1: the mean latency is 1 / (μ − λ), plus about 0.5 ms on the network.
  test('is found above the written rate, with more runs close to the limit @slow', () => {
    const { probes, answer } = search({ precision: 0.1, maxReplications: 20 }, 'latency.mean <= 20.5ms');
    expect(answer.unit).toBe('/s');
    expect(answer.highest).toBeGreaterThanOrEqual(42);
    expect(answer.highest).toBeLessThanOrEqual(52);
    expect(probes[0]).toMatchObject({ load: 20, value: '20/s', figures: { 'latency.mean': { n: 5 } } });
    expect(probes.at(-1)?.figures['latency.mean']?.n).toBe(20);
  });

  test('takes two runs far from the limit, and continues them close to it @slow', () => {
    const { probes } = search({ precision: 0.1, replications: 2, maxReplications: 20 }, 'latency.mean <= 20.5ms');
    const runs = probes.map((probe) => probe.runs['latency.mean']);
    const far = search({ to: '25/s', replications: 2, maxReplications: 20 }, 'latency.mean <= 10s').probes;
    expect([far[0].runs['latency.mean'].length, runs.at(-1).length]).toEqual([2, 20]);
    const [whole] = search(
      { from: probes.at(-1).value, to: '60/s', replications: 20, precision: 0.9 },
      'latency.mean <= 20.5ms',
    ).probes;
    expect(runs.at(-1)).toEqual(whole.runs['latency.mean']);
  });

  test('is found below the written service time, which stays exponential', () => {
    const { probes, answer } = search({ load: 'api.service-time', precision: 0.1 }, 'latency.mean <= 5ms');
    expect(answer.highest).toBeGreaterThan(3_500);
    expect(answer.highest).toBeLessThan(4_500);
    expect(probes.map(({ value }) => value).slice(0, 3)).toEqual(
      ['10ms', '5ms', '2.5ms'].map((time) => `exponential ${time}`),
    );
  });

  test('counts failed requests as late', () => {
    const options = { params: { 'users.api.timeout': '100ms' }, replications: 1, precision: 0.2 };
    expect(search(options, 'latency.p99 <= 200ms').answer.lowestMissed).toBeLessThanOrEqual(80);
  });

  test('holds for every client group, unless the objective names one', () => {
    const groups = scenarioIn(`question: x
duration: 6s
components:
  users: { type: clients, rate: 40/s, calls: api }
  batch: { type: clients, rate: 5/s, calls: reports }
  api: { type: server, service time: 10ms }
  reports: { type: server, cores: 9, service time: 300ms }
`);
    const highest = (slo: string) => search({ replications: 1, precision: 0.2 }, slo, groups).answer.highest;
    expect(highest('latency.p50 <= 50ms')).toBeUndefined();
    expect(highest('users/latency.p50 <= 50ms')).toBeGreaterThanOrEqual(80);
  });

  test('stays within bounds that have units, and counts in integers', () => {
    expect(search({ from: '60/min', to: '5/s', replications: 1 }, 'ok >= 1').probes.map(({ load }) => load)).toEqual([
      1, 5,
    ]);
    const { answer } = search({ load: 'users.api.retries', from: 0, to: '3', replications: 1 }, 'ok >= 1');
    expect(answer).toEqual({ highest: 3, lowestMissed: undefined });
  });

  test.each([{ load: 'api.sessions' }, { load: 'api.cors' }, { from: '5ms' }, { from: '9/s', to: '8/s' }])(
    'rejects %j',
    (options) => {
      expect(() => search(options, 'ok >= 1')).toThrow(ConfigError);
    },
  );
});
