import { describe, expect, test } from '@jest/globals';
import { ConfigError, readParams, run, type RunResult } from '../../sim/index.ts';
import { designSchema, designToTypeScript, scenarioOf } from '../../design/index.ts';
import { addressOf, fieldAt, paramNames } from '../../design/language/field-address.ts';
import { COMPONENT_TYPES } from '../../design/language/component-types.ts';
import { specialValues } from '../../design/core/special-values.ts';
import { designIn, problemPlaces, scenarioIn, SMALL_DESIGNS } from './small-designs.ts';
import { oneIn } from '../support/one-in.ts';

const designWith = (parts: string, rest = ''): string =>
  `question: x\nduration: 5s\ncomponents:\n  users: { type: clients, rate: 20/s, calls: api }\n  ${parts}\n${rest}\n`;
const runOf = (source: string, params = {}): RunResult => run(scenarioIn(source), { seed: '1', params });
const successes = ({ operations }: RunResult): number => operations.filter(({ outcome }) => outcome === 'ok').length;

test('the small designs contain every component type', () => {
  const types = Object.values(SMALL_DESIGNS).flatMap((source) => designIn(source).components.map(({ is }) => is));
  expect(new Set(types)).toEqual(new Set(COMPONENT_TYPES.map(({ key }) => key)));
});

oneIn(3, Object.keys(SMALL_DESIGNS))('the models accept every special value of every field in %s @slow', (name) => {
  const design = designIn(SMALL_DESIGNS[name] as string);
  // A steady state would repeat many of these runs at a greater length.
  const scenario = { ...scenarioOf(design), steadyState: undefined };
  const failures: string[] = [];
  const tried = new Set<string>();
  for (const param of paramNames(design)) {
    const address = addressOf(design, param);
    const field = fieldAt(design, address);
    const owner =
      address.section ??
      (address.to === undefined ? design.components.find(({ name }) => name === address.part).is : 'call');
    for (const [word, value] of specialValues(field)) {
      const key = JSON.stringify([owner, field.key, value]);
      if (value === null || tried.has(key)) continue;
      const params = { [param]: word };
      try {
        readParams(scenario.params, params);
      } catch (error) {
        // The value conflicts with another field of this component, so it is tried on the next one.
        if (error instanceof ConfigError && error.field === 'params') continue;
        throw error;
      }
      tried.add(key);
      try {
        run(scenario, { seed: '1', params, limits: { maxEvents: 200_000 } });
      } catch (error) {
        failures.push(`${param}=${word}: ${String(error)}`);
      }
    }
  }
  expect(failures).toEqual([]);
  expect(tried.size).toBeGreaterThan(10);
});

describe('a default can be written as it is printed', () => {
  test.each([
    ['api: { type: server% }', ', threads: no limit, zones: none, region: none, mtbf: never, cores: default'],
    [
      'api: { type: server, calls: { db: { retries: 2% } } }\n  db: { type: kv store }',
      ', circuit breaker: none, for: all, cache: none',
    ],
    ['api: { type: kv store% }', ', replicas: none, service time: none, engine: none'],
    ['api: { type: queue% }', ', service time: none'],
    ['api: { type: load balancer, calls: b% }\n  b: { type: server }', ', health check: none, retries: all'],
    ['api: { type: server }\n  c: { type: cache% }', ', ttl: never'],
    ['api: { type: card ledger, calls: b }\n  b: { type: card provider% }', ', settlement interval: once a day'],
    ['api: { type: event store }\n  r: { type: event handler, source: api% }', ', emits: no event'],
    ['api: { type: queue }\n  w: { type: workers, queue: api% }', ', inbox: none, lock: none'],
  ])('%s with %s', (parts, fields) => {
    expect(designIn(designWith(parts.replace('%', fields))).components).toEqual(
      designIn(designWith(parts.replace('%', ''))).components,
    );
  });

  test('`after` may precede the expiry of a cache', () => {
    const { components } = designIn(designWith('api: { type: server }\n  c: { type: cache, ttl: after 10s }'));
    expect(components[2]?.values).toEqual({ expires: 10e6 });
  });
});

describe('a keyword that differs from the default', () => {
  test('`timeout: none` waits for a slow response', () => {
    const source = designWith('api: { type: server, cores: unlimited, service time: 11s }').replace(
      /duration: .*/,
      'duration: 16s',
    );
    expect(successes(runOf(source))).toBe(0);
    expect(successes(runOf(source, { 'users.api.timeout': 'none' }))).toBeGreaterThan(30);
  });

  test('`rate: none` sends nothing', () => {
    expect(runOf(designWith('api: { type: server }'), { 'users.rate': 'none' }).operations).toEqual([]);
  });

  test('`until: never` sends to the end of the run', () => {
    const { operations } = runOf(designWith('api: { type: server }'), { 'users.until': 'never' });
    expect(operations.at(-1)?.invokedAt).toBeGreaterThan(4.5e6);
  });

  test('`rate: unlimited` on a rate limiter rejects nothing', () => {
    const result = runOf(
      designWith('api: { type: rate limiter, rate: unlimited | 1/s, calls: b }\n  b: { type: server }'),
    );
    expect(successes(result)).toBe(result.operations.length);
  });

  test('a component that is named `none` keeps its name', () => {
    const source = designWith(
      'api: { type: server, calls: { db: { cache: none } } }\n  db: { type: kv store }\n  none: { type: cache }',
    );
    expect(designIn(source).components[1]?.calls[0]?.values).toEqual({ 'cached in': 'none' });
  });

  test.each(['instances: none', 'cores: never', 'instances: unlimited', 'service time: unlimited'])(
    '`%s` is rejected',
    (field) => {
      expect(problemPlaces(designWith(`api: { type: server, ${field} }`))).toHaveLength(1);
    },
  );
});

describe('a fault', () => {
  test.each([
    ['{ crash: api, at: never | 2s }', 'faults.0.at', '2s'],
    ['{ crash: none | api, at: 2s }', 'faults.0.crash', 'api'],
    ['{ crash: api, at: 2s, for: none | 1s }', 'faults.0.for', '1s'],
    ['{ slow: api, by: none | 5x, at: 2s }', 'faults.0.by', '5x'],
    ['{ loss: users -> api, probability: off | 5%, at: 2s }', 'faults.0.probability', '5%'],
    ['{ partition: "none | [[users], [api]]", at: 2s }', 'faults.0.partition', '[[users], [api]]'],
    [
      '{ bandwidth: users -> api, bytes per second: unlimited | 1 kB/s, at: 2s }',
      'faults.0.bytes-per-second',
      '1 kB/s',
    ],
  ])('%s is off unless its second variant is chosen', (fault, param, value) => {
    const source = designWith('api: { type: server }', `faults: [${fault}]`);
    expect(runOf(source).schedule).toEqual([]);
    expect(runOf(source, { [param]: value }).schedule).toHaveLength(1);
  });

  test('with `for: unlimited` lasts to the end', () => {
    const source = designWith('api: { type: server }', 'faults: [{ crash: api, at: 2s, for: unlimited | 1s }]');
    expect(runOf(source).schedule[0]).not.toHaveProperty('for');
    expect(runOf(source, { 'faults.0.for': '1s' }).schedule[0]).toMatchObject({ for: '1s' });
    expect(designToTypeScript(designIn(source), { 'faults.0.at': 'never' })).not.toContain('crash');
  });
});

test('a check that is `none` is not evaluated, even if it is expected to fail', () => {
  const source = designWith(
    'api: { type: server }',
    'checks: { latency: none | 99% within 1us }\nexpect: { violated: [latency] }',
  );
  expect(runOf(source)).toMatchObject({ verdicts: [], expectation: { met: true } });
  expect(runOf(source, { 'checks.latency': '99% within 1us' })).toMatchObject({
    status: 'violated',
    expectation: { met: true },
  });
});

test('a variant that removes a field which another one needs is rejected at once', () => {
  const parts =
    'api: { type: queue }\n  w: { type: workers, queue: api | none, inbox: yes, calls: d }\n  d: { type: sql database }';
  expect(problemPlaces(designWith(parts))).toEqual(['6:42 components.w.inbox']);
});

test.each(['none | 1, async', '1, async | none'])('`replication lag` may accompany `replicas: %s`', (replicas) => {
  const source = designWith(`api: { type: kv store, replicas: "${replicas}", replication lag: 5ms }`);
  expect(runOf(source, { 'api.replicas': 'none' }).nodes).toHaveLength(2);
  expect(designToTypeScript(designIn(source), { 'api.replicas': '1, async' })).toContain("lag: '5ms'");
});

test('the JSON Schema lists keywords, variants and limits', () => {
  const {
    definitions,
    properties: { faults },
  } = designSchema();
  const server = definitions.component.anyOf.find(
    ({ properties }) => properties.type.anyOf?.[0].enum[0] === 'server',
  ).properties;
  expect(server.threads.anyOf).toContainEqual({ enum: expect.arrayContaining(['no limit', 'unlimited']) });
  expect(server.instances.anyOf[0]).toMatchObject({ maximum: 10_000 });
  expect(faults.items.anyOf[0].properties.at.anyOf).toEqual(
    expect.arrayContaining([{ enum: expect.arrayContaining(['never']) }, { type: 'string', pattern: ' \\| ' }]),
  );
});
