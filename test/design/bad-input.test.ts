import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { ConfigError, run, SimulationError } from '../../sim/index.ts';
import { designToTypeScript, machinesOf, parseDesign, scenarioOf } from '../../design/index.ts';
import { paramNames } from '../../design/language/field-address.ts';
import { designIn, problemPlaces, scenarioIn, SMALL_DESIGNS } from './small-designs.ts';

const designWith = (parts: string, rest = ''): string =>
  `question: x\nduration: 5s\ncomponents:\n  users: { type: clients, rate: 20/s, calls: api }\n  ${parts}\n${rest}\n`;
const withoutPlaces = (source: string) => ({ ...designIn(source), places: undefined });

describe('anchors, aliases and merge keys', () => {
  test('work in every section', () => {
    const aliased = `question: x
x-defaults: { a: &small { cores: 2, service time: 2ms }, b: &large { cores: 8, instances: 2 | 3 }, c: &type server }
duration: &long 5s
components:
  users: { type: clients, rate: 5/s, calls: { &name api: &quick { timeout: 100ms } } }
  *name : &api { <<: [*small, *large], type: *type, service time: 3ms, calls: &calls { db: *quick } }
  twin: *api
  third: { cores: 1, <<: *api }
  fourth: { type: server, calls: { <<: *calls, third: { <<: *quick, retries: 1 } } }
  db: { type: kv store }
faults:
  - &crash { crash: *name, at: 2s, for: *long }
  - { <<: *crash, at: 3s }
checks: { <<: { &check latency: 99% within 1s } }
expect: { violated: [*check] }
`;
    const api = 'instances: 2 | 3, service time: 3ms, calls: { db: { timeout: 100ms } }';
    const plain = `question: x
duration: 5s
components:
  users: { type: clients, rate: 5/s, calls: { api: { timeout: 100ms } } }
  api: { type: server, cores: 2, ${api} }
  twin: { type: server, cores: 2, ${api} }
  third: { type: server, cores: 1, ${api} }
  fourth: { type: server, calls: { db: { timeout: 100ms }, third: { timeout: 100ms, retries: 1 } } }
  db: { type: kv store }
faults: [{ crash: api, at: 2s, for: 5s }, { crash: api, at: 3s, for: 5s }]
checks: { latency: 99% within 1s }
expect: { violated: [latency] }
`;
    expect(withoutPlaces(aliased)).toEqual(withoutPlaces(plain));
  });

  test.each([
    ['an unknown alias', 'api: { type: server, service time: *usual }', '5:38'],
    ['an alias before its anchor', 'api: *later\n  b: &later { type: server }', '5:8'],
    ['an alias inside its anchor', 'api: &self { type: server, calls: *self }', '5:37'],
    ['a merge of a scalar', 'api: { type: &type server, <<: *type }', '5:30'],
    ['a duplicate key', 'api: { type: server }\n  api: { type: kv store }', '6:3'],
    ['an alias of the wrong type', 'api: { type: &type server, cores: *type }', '5:37 components.api.cores'],
  ])('%s is reported at its position', (_what, parts, place) => {
    expect(problemPlaces(designWith(parts))).toEqual([place]);
  });

  const levels = (count: number, next: (previous: string) => string): string =>
    Array.from({ length: count }, (_, i) => `x-${i}: &a${i} ${i === 0 ? '{ a: 1 }' : next(`*a${i - 1}`)}`).join('\n');

  test.each([
    ['an alias bomb', levels(30, (alias) => `[${Array(9).fill(alias).join(', ')}]`)],
    ['a merge bomb', levels(30, (alias) => `{ <<: [${Array(9).fill(alias).join(', ')}] }`)],
    ['nesting through aliases', levels(500, (alias) => `[${alias}]`)],
    ['nested brackets', `x-a: ${'['.repeat(50_000)}${']'.repeat(50_000)}`],
    ['nested dashes', `x-a:\n  ${'- '.repeat(50_000)}a`],
    ['nested indentation', Array.from({ length: 200 }, (_, i) => `${' '.repeat(i)}x-a:`).join('\n')],
    ['a huge file', `# ${'a'.repeat(1_000_000)}`],
  ])('%s is rejected with one error', (_what, rest) => {
    expect(problemPlaces(designWith('api: { type: server }', rest))).toHaveLength(1);
  });
});

describe('limits', () => {
  test.each([
    ['api: { type: server, instances: 10001 }', '5:35 components.api.instances'],
    ['api: { type: server, instances: 1 | 99999999 }', '5:35 components.api.instances'],
    ['api: { type: server, service time: exponential 1250000h }', '5:38 components.api.service time'],
    ['api: { type: server, cores: 1000001 }', '5:31 components.api.cores'],
    ['api: { type: kv store, replicas: "999999999, sync" }', '5:36 components.api.replicas'],
    ['api: { type: partitioned log, partitions: 1000000 }', '5:45 components.api.partitions'],
    ['api: { type: lock service, instances: 999 }', '5:41 components.api.instances'],
    ['api: { type: queue }\n  w: { type: workers, concurrency: 1000000 }', '6:36 components.w.concurrency'],
    [
      'api: { type: queue }\n  w: { type: workers, instances: 1000, concurrency: 1000 }',
      '6:40 components.w.concurrency',
    ],
    [
      'api: { type: server, calls: d }\n  d: { type: kv store, shards: 1000, replicas: "99, async" }',
      '6:24 components.d.shards',
    ],
    [
      'api: { type: server, instances: 5000, calls: b }\n  b: { type: server, instances: 5000 }',
      '5:48 components.api.calls.b',
    ],
    ['api: { type: server }\n  b: { type: clients, rate: 1/s | 9000000/s, calls: api }', '6:23 components.b.rate'],
    [`api: { type: server }\n  b: { type: clients, rate: ${'9'.repeat(400)}/s, calls: api }`, '6:29 components.b.rate'],
    [
      'api: { type: load balancer, health check: every 1us, calls: b }\n  b: { type: server, instances: 9 }',
      '5:31 components.api.health check',
    ],
    [
      'api: { type: stream }\n  w: { type: window aggregator, source: api, size: 1h, slide: 1ms }',
      '6:56 components.w.slide',
    ],
    ['api: { type: server }\nfaults: [{ traffic spike: users, by: 999999x, at: 2s }]', '6:34 faults.0.by'],
    [`api: { type: server }\nfaults: [&f { traffic spike: users, by: 100x, at: 2s }, *f, *f]`, '6:37 faults.2.by'],
  ])('%s is rejected at its line', (parts, place) => {
    expect(problemPlaces(designWith(parts))).toEqual([place]);
  });

  test('thousands of instances with sessions and a fault on each take linear time @slow', () => {
    const parts = 'api: { type: server, instances: 3000, sessions: in memory }';
    const scenario = scenarioIn(designWith(parts, 'faults: [{ crash: api, at: 2s, for: 1s }]'));
    const { faults } = run(scenario, { seed: '1' });
    expect(faults.filter(({ struck }) => struck.length === 2)).toHaveLength(3000);
  });

  test('a design with a trillion keys runs', () => {
    const scenario = scenarioIn(designWith('api: { type: server }').replace('20/s', '20/s, keys: 1000000000000'));
    const ranks = run(scenario, { seed: '1' }).operations.map(({ key }) => Number(String(key).slice(1)));
    expect(ranks.every((rank) => Number.isInteger(rank) && rank >= 1 && rank <= 1e12)).toBe(true);
    expect(Math.max(...ranks)).toBeGreaterThan(1e10);
  });
});

describe('`uses`', () => {
  const using = (file: string): string => designWith('api: { type: own }', `uses: { own: ${JSON.stringify(file)} }`);

  test.each([
    'data:text/javascript,export default 1',
    'DATA:text/javascript,//a.js',
    ' data:text/javascript,//a.js',
    'https://example.invalid/part.js',
    '//example.invalid/part.js',
    'file:///part.js',
    'node:fs',
    'yaml',
    '@scope/part',
    '#internal',
    '',
  ])('rejects %j', (file) => {
    expect(problemPlaces(using(file))).toEqual(['6:9 uses.own']);
  });

  test.each([
    ['./part.ts', './part.ts'],
    ['../lib/part', '../lib/part'],
    ['/opt/part.js', '/opt/part.js'],
    ['lib/part.ts', './lib/part.ts'],
  ])('reads %s as a file', (file, path) => {
    expect(designIn(using(file)).uses).toEqual({ own: path });
  });
});

describe('no input causes an internal error @slow', () => {
  const HOSTILE = [
    ...['', '~', 'none', 'never', 'unlimited', 'default', 'yes', '0', '1', '2', '-1', '1.5', '1e99', '.inf', '.nan'],
    ...['0ms', '1us', '0.5us', '999h', '1250000h', '0/s', '0.000001/s', '0%', '100%', '0.0001x', '1000000x', '1 | 1'],
    ...[
      'none | 1',
      '1s | none',
      'constructor',
      '__proto__',
      'toString',
      '"*"',
      '*nowhere',
      '&a []',
      '{}',
      '[[]]',
      '[~]',
    ],
    ...[
      '{ toString: 1 }',
      '[{ valueOf: 1, toString: 1 }]',
      '{ [a]: b }',
      '!!binary aGk=',
      '!!set { a }',
      '!!omap [a: 1]',
    ],
    ...[
      'users',
      'api',
      'db',
      'db.1',
      'orders',
      'jobs',
      '[api, api]',
      '[db, db]',
      'store',
      'server',
      'queue',
      '"1, sync"',
    ],
  ];
  const RUNS = Number(process.env['ORRERY_MUTATIONS'] ?? 150);

  /** Bad input may be rejected, and a run may reach a limit. Nothing else may be thrown. */
  function tolerate(act: () => unknown): void {
    try {
      act();
    } catch (error) {
      const isLimit = error instanceof SimulationError && /^max-|livelock/.test(error.rule);
      if (!(error instanceof ConfigError) && !isLimit) throw error;
    }
  }

  function useInEveryWay(source: string, params: Record<string, string> = {}): void {
    const { design, problems } = parseDesign(source, 'design');
    for (const { line, column } of problems) expect(Math.min(line, column)).toBeGreaterThanOrEqual(1);
    if (problems.length > 0) return;
    const carried = JSON.parse(JSON.stringify(design));
    tolerate(() => run(scenarioOf(carried), { seed: '1', params, limits: { maxEvents: 5_000 } }));
    tolerate(() => (designToTypeScript(design, params), machinesOf(design, params)));
  }

  const sources = fc.constantFrom(...Object.values(SMALL_DESIGNS));
  const hostile = fc.constantFrom(...HOSTILE);
  const choices = fc.array(fc.tuple(fc.noBias(fc.nat()), fc.noBias(hostile)), { minLength: 1, maxLength: 2 });

  test('when keys and values of a design are replaced', async () => {
    await fc.assert(
      fc.property(sources, choices, (original, edits) => {
        const source = edits.reduce((text, [nth, replacement]) => {
          const tokens = [...text.matchAll(/"[^"]*"|[\w%/.][\w%/. >-]*[\w%/.]|\w/g)];
          const { index, 0: token } = tokens[nth % tokens.length] as RegExpExecArray;
          return text.slice(0, index) + replacement + text.slice(index + token.length);
        }, original);
        useInEveryWay(source);
      }),
      { numRuns: 3 * RUNS },
    );
  });

  test('when any field is given any value', async () => {
    await fc.assert(
      fc.property(sources, choices, (source, edits) => {
        const names = paramNames(designIn(source));
        useInEveryWay(source, Object.fromEntries(edits.map(([nth, value]) => [names[nth % names.length], value])));
      }),
      { numRuns: 2 * RUNS },
    );
  });
});
