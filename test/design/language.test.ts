import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { FAULT_KINDS, run } from '../../sim/index.ts';
import { parseDesign, scenarioOf } from '../../design/index.ts';
import { COMPONENT_TYPES } from '../../design/language/component-types.ts';
import { FAULT_TYPES } from '../../design/language/fault-types.ts';
import { problemsIn, scenarioIn, STORM } from './language-samples.ts';

describe('a YAML design', () => {
  test('is a scenario whose variants are parameters', () => {
    const scenario = scenarioIn(STORM);
    expect(scenario.params['app.checkout.retries']?.choices).toEqual(['4', '0']);
    const statusWith = (retries) =>
      run(scenario, { seed: '1', params: { 'app.checkout.retries': retries } }).verdicts.map(({ check, status }) => [
        check,
        status,
      ]);
    expect(statusWith('4')).toEqual([['recovery', 'violated']]);
    expect(statusWith('0')).toEqual([['recovery', 'held']]);
  });

  test('reports all errors together, each with its location and a suggestion', () => {
    const source = `question: x
components:
  a: { type: clients, rate: 5, calls: b }
  b: { type: server, instance: 3, cals: a }
  c: { type: cash }
faults:
  - { crsh: b, at: 1s, for: 2s }
`;
    expect(problemsIn(source)).toEqual([
      expect.stringContaining('3:29 components.a.rate: expected a rate such as 250/s'),
      '4:22 components.b.instance: unknown field "instance"; did you mean instances?',
      '4:35 components.b.cals: unknown field "cals"; did you mean calls?',
      expect.stringContaining('5:14 components.c.type: unknown component type "cash"; did you mean cache?'),
      expect.stringContaining('7:5 faults.0: unknown fault type "crsh"; did you mean crash?'),
    ]);
  });

  test('reports unknown names together with invalid fields', () => {
    const source = `question: x
components:
  a: { type: clients, rate: 5, calls: bb }
  b: { type: server, instance: 3, calls: databse }
  database: { type: kv store }
faults:
  - { crash: databse, at: 1s, for: 2s }
checks: { payments: charged once }
expect: { violated: [paymants] }
`;
    expect(problemsIn(source)).toEqual([
      expect.stringContaining('3:29 components.a.rate: expected a rate such as 250/s'),
      '3:39 components.a.calls.bb: unknown component "bb"; did you mean b?',
      '4:22 components.b.instance: unknown field "instance"; did you mean instances?',
      '4:42 components.b.calls.databse: unknown component "databse"; did you mean database?',
      '7:7 faults.0.crash: unknown component "databse"; did you mean database?',
      '8:11 checks.payments: there is nothing to check; add a component of type payment service',
      '9:1 expect: "paymants" is not listed under `checks`; did you mean payments?',
    ]);
  });

  test.each([
    ['a call', 'a: { type: clients, rate: 5/s, cals: b }\n  b: { type: server, instances: 3 }'],
    ['the type of a callee', 'a: { type: clients, rate: 5/s, calls: b }\n  b: { type: sorver }'],
    ['the number of instances', 'a: { type: clients, rate: 5/s, calls: b }\n  b: { type: server, instance: 3 }'],
    ['a check', 'a: { type: clients, rate: 5/s, calls: b }\n  b: { type: server, instances: 3 }', 'latncy'],
  ])('reports an error in %s without follow-up errors', (_what, parts, latency = 'latency') => {
    const source = `question: x
components:
  ${parts}
faults: [{ crash: b.3, at: 1s }]
checks: { ${latency}: 90% within 1s }
expect: { violated: [latency] }
`;
    expect(problemsIn(source)).toHaveLength(1);
  });

  test.each(['{ slow: b, by: 0x, at: 1s }', '{ link delay: a -> b, by: 0ms, at: 1s }'])(
    'rejects %s, which has no effect, at its location',
    (fault) => {
      const source = `question: x\ncomponents:\n  a: { type: clients, rate: 5/s, calls: b }\n  b: { type: server }\nfaults: [${fault}]\n`;
      expect(problemsIn(source)).toEqual([expect.stringContaining('faults.0.by: expected a factor')]);
    },
  );

  test.each([
    [
      'a cycle of calls',
      'b: { type: server, calls: c }\n  c: { type: server, calls: b }',
      'the calls form a cycle: b → c → b',
    ],
    [
      'a cache of the wrong type',
      'b: { type: server, calls: { d: { cache: e } } }\n  d: { type: kv store }\n  e: { type: queue }',
      'expected a component of type cache, but "e" has type queue',
    ],
    [
      'an unknown cache in a variant',
      'b: { type: server, calls: { d: { cache: c | e } } }\n  c: { type: cache }\n  d: { type: kv store }',
      'unknown component "e"',
    ],
    [
      'an unknown queue in a variant',
      'b: { type: queue }\n  c: { type: workers, queue: b | bb }',
      'unknown component "bb"; did you mean b?',
    ],
    [
      'a component with the name of a shard',
      'b: { type: server, calls: d }\n  d: { type: kv store, shards: 1 | 2 }\n  d-2: { type: kv store }',
      'a shard of "d" has this name',
    ],
    [
      'an unknown component',
      'b: { type: server, calls: databse }\n  database: { type: kv store }',
      'unknown component "databse"; did you mean database?',
    ],
    [
      'a call to workers',
      'b: { type: server, calls: w }\n  w: { type: workers }',
      '"w" has type workers and cannot be called; call the queue',
    ],
  ])('reports %s', (_what, parts, message) => {
    const source = `question: x\ncomponents:\n  a: { type: clients, rate: 5/s, calls: b }\n  ${parts}\n`;
    expect(problemsIn(source).join('\n')).toContain(message);
  });

  test('reports an unknown instance, a fault after the end, and a check that applies to no component', () => {
    const source = `${STORM}  writes: never lost\n`.replace(
      'slow: database, by: 10x, at: 4s',
      'slow: database.9, by: 10x, at: 20s',
    );
    expect(problemsIn(source)).toEqual([
      '9:7 faults.0.slow: unknown instance "database.9"; expected one of database',
      '9:34 faults.0.at: the fault starts after the end of the run; use an earlier time or a longer `duration`',
      '12:3 checks.writes: there is nothing to check; add a component of type event store or kv store or quorum store or raft store or sql database',
    ]);
  });

  test('names the component when a model rejects its options', () => {
    const { design } = parseDesign(STORM, 'design');
    const components = design.components.map((part) =>
      part.name === 'database' ? { ...part, values: { cores: 0 } } : part,
    );
    expect(() => run(scenarioOf({ ...design, components }), { seed: '1' })).toThrow(
      /^line 7, components\.database: server\.servers: got 0/,
    );
  });

  test.each([
    ['letter case', 'duration: 14s', 'Duration: 14S'],
    ['a quoted number', 'cores: 2', 'cores: "2"'],
    ['a decimal comma', 'duration: 14s', 'duration: 14,0 s'],
    ['a narrow space', 'service time: 1ms', 'service time: 1\u202fms'],
    ['a byte order mark', '\nquestion', '\ufeffquestion'],
    ['carriage returns', '\n', '\r\n'],
    ['single carriage returns', '\n', '\r'],
    ['a Markdown code fence', '\nquestion', '```yaml\nquestion'],
    ['wide letters', 'type: server', 'type: ｓｅｒｖｅｒ'],
    ['blank lines', '\ncomponents:', '\n\n   \n\ncomponents:'],
  ])('means the same with %s', (_what, from, to) => {
    const { places: _, ...design } = parseDesign(STORM, 'design').design;
    const { design: other, problems } = parseDesign(STORM.replaceAll(from, to), 'design');
    expect(problems).toEqual([]);
    expect({ ...other, places: undefined }).toEqual({ ...design, places: undefined });
  });

  test('explains that a comma ends a value in a flow map', () => {
    expect(problemsIn(STORM.replace('service time: 1ms', 'service time: 1,5ms')).join()).toContain(
      'a comma ends the value before it',
    );
  });

  test('reports the location of a tab in indentation', () => {
    expect(problemsIn('question: x\ncomponents:\n\ta: { type: server }\n').join()).toMatch(/^3:1.*[Tt]ab/);
  });

  test('never throws, whatever the input @slow', async () => {
    const pieces = fc.constantFrom(
      'components',
      'type',
      ':',
      ' ',
      '\n',
      '  ',
      '{',
      '}',
      '[',
      ']',
      ',',
      '-',
      '&a',
      '*a',
      '|',
      '"',
      '#',
      '?',
      '~',
      '1ms',
      'constructor',
      '__proto__',
      'calls',
      '\t',
      '!!x',
      '%',
    );
    await fc.assert(
      fc.property(fc.array(pieces, { maxLength: 30 }), fc.nat(STORM.length), (typed, at) => {
        const source = STORM.slice(0, at) + typed.join('') + STORM.slice(at);
        const { problems } = parseDesign(source, 'design');
        for (const { line, column, length } of problems)
          expect(Math.min(line, column, length)).toBeGreaterThanOrEqual(1);
      }),
      { numRuns: 400 },
    );
  });
});

describe('the language', () => {
  test('has every fault type of the engine, except those for programs and custom actors', () => {
    // No component handles signals, so SIGTERM would bypass a server's `drain`. Designs restart servers with a `release`.
    const signals = ['terminate', 'rolling-restart', 'failover', 'split-writes', 'connection-close'];
    expect([...FAULT_TYPES.map(({ kind }) => kind), ...signals, 'fault-point'].toSorted()).toEqual(
      [...FAULT_KINDS].toSorted(),
    );
  });

  const SAMPLES = {
    by: { slow: '10x', 'link-delay': '20ms', 'clock-offset': '-2s', 'clock-step': '200ms' },
    every: '2s',
    down: '100ms',
    mtbf: '200ms',
    mttr: '100ms',
    up: '500ms',
    probability: '10%',
    extra: '5ms',
    'bytes per second': '10 MB/s',
    ppm: 100,
    share: '50%',
    errors: '50%',
  };
  const TARGETS = {
    nodes: 'api',
    together: '[api.1, db]',
    clients: 'app',
    link: 'api -> db',
    sides: '[[api.1], [db, api.2]]',
    pairs: '[[api.1, db]]',
    zone: 'east',
    region: 'here',
  };

  test.each(FAULT_TYPES.map(({ kind }) => kind))('schedules a fault of the type %s', (kind) => {
    const { target, fields, isInstant } = FAULT_TYPES.find((type) => type.kind === kind);
    const given = fields
      .filter(({ isRequired }) => isRequired)
      .map(
        ({ key: name }) =>
          `${name}: ${typeof SAMPLES[name] === 'object' ? (SAMPLES[name][kind] ?? '4x') : SAMPLES[name]}`,
      );
    const fault = [
      `${kind.replaceAll('-', ' ')}: ${TARGETS[target]}`,
      'at: 2s',
      ...(isInstant ? [] : ['for: 1s']),
      ...given,
    ];
    const scenario = scenarioIn(`
question: x
duration: 4s
components:
  app: { type: clients, rate: 50/s, reads: 50%, calls: api }
  api: { type: server, instances: 2, zones: [east, west], region: here, calls: db }
  db: { type: kv store, zones: east, region: here }
faults: [{ ${fault.join(', ')} }]
checks: { latency: 1% within 1s }
`);
    const { schedule, operations } = run(scenario, { seed: '1' });
    expect(schedule.length).toBeGreaterThan(0);
    expect(schedule.every((one) => one.kind === kind)).toBe(true);
    expect(operations.some(({ outcome }) => outcome === 'ok')).toBe(true);
  });

  // A projection rejects writes, and only its ledger can call a card provider. shop-components.test.ts covers both.
  const CALLED = COMPONENT_TYPES.filter(
    ({ key, notCallable }) => notCallable === undefined && !['projection', 'card provider'].includes(key),
  ).map(({ key }) => key);
  const CALLERS = COMPONENT_TYPES.filter(({ calls }) => calls !== undefined && calls.only === undefined).map(
    ({ key }) => key,
  );
  const NEEDS = {
    limiter: 'rate: 1000/s',
    balancer: '',
    server: '',
    warehouse: 'stock: 1000',
    'card ledger': 'calls: cards',
  };
  // DNS forwards no request, and only clients can call it. dns.test.ts covers it.
  const pairs = CALLERS.filter((kind) => kind !== 'monitor')
    .flatMap((caller) => CALLED.map((callee) => [caller, callee]))
    .filter((pair) => !pair.includes('dns name'));

  test.each(pairs)('passes requests from %s to %s @slow', (caller, callee) => {
    const before = CALLERS.includes(callee) ? 'calls: end' : callee === 'outbox service' ? 'calls: base' : '';
    const front = { workers: 'queue', clients: 'back', reactor: 'log', processor: 'log' }[caller] ?? 'front';
    const takes = { reactor: 'source: log', processor: 'source: log' }[caller] ?? NEEDS[caller];
    const locks = callee === 'lock service';
    const lines = [
      `app: { type: clients, rate: 20/s, reads: 50%, calls: ${front} }`,
      caller === 'workers'
        ? `front: { type: workers, queue: queue, calls: [back${locks ? ', end' : ''}]${locks ? ', lock: page' : ''} }\n  queue: { type: queue }`
        : caller === 'clients'
          ? 'spare: { type: kv store }'
          : `front: { type: ${caller}, ${[takes, 'calls: back'].filter(Boolean).join(', ')} }`,
      `back: { type: ${callee}${[NEEDS[callee], before]
        .filter(Boolean)
        .map((text) => `, ${text}`)
        .join('')} }`,
      'end: { type: kv store }',
      `log: { type: ${caller === 'processor' ? 'partitioned log' : 'event store'} }`,
      ...(callee === 'card ledger' ? ['cards: { type: card provider }'] : []),
      ...(callee === 'outbox service'
        ? [
            'base: { type: sql database }',
            'later: { type: queue }',
            'relay: { type: outbox relay, calls: [base, later] }',
          ]
        : []),
    ];
    const scenario = scenarioIn(
      `question: x\nduration: 5s\ncomponents:\n  ${lines.join('\n  ')}\nchecks: { latency: 90% within 1s }\nintended: { stuck-work: No queue has workers. }\n`,
    );
    const { verdicts, operations, traffic } = run(scenario, { seed: '1', traffic: true });
    expect(verdicts.map(({ status }) => status)).toEqual(['held']);
    const through = traffic.links.filter(
      ({ from, to }) => from === (caller === 'clients' ? 'app' : 'front') && to.startsWith('back'),
    );
    expect(through.flatMap(({ answered }) => answered ?? []).reduce((sum, n) => sum + n, 0)).toBeGreaterThan(20);
    const done = operations.filter(
      ({ f, outcome }) => (f === 'process') === (caller === 'workers') && outcome === 'ok',
    );
    expect(done.length).toBeGreaterThan(20);
  });
});
