/** `fillInto` on hand-written designs. */
import { describe, expect, test } from '@jest/globals';
import { parse } from 'yaml';
import { parseDesign } from '../../../design/index.ts';
import { distribution } from '../../../design/core/value-types.ts';
import { fillInto } from '../../../learn/into/index.ts';
import { compile, ms } from '../../../sim/index.ts';

const design = (lines, rest = '') => `question: x\ncomponents:\n${lines.map((line) => `  ${line}\n`).join('')}${rest}`;

const USERS = 'users: { type: clients, rate: 5/s, calls: api }';
const LEARNED_USERS = 'users: { type: clients, rate: 47/s, calls: { api: { timeout: 60s } } }';

function fill(existing, learned) {
  const { text, warnings } = fillInto(existing, learned, 'shop.yaml');
  expect(parseDesign(text, 'shop').problems).toEqual([]);
  expect(fillInto(text, learned, 'shop.yaml').text).toBe(text);
  return { text, warnings, ...parse(text.replace('>=', ''), { merge: true }) };
}

const filled = (existing, learned, recorded = '') =>
  fill(design([USERS, ...existing]), design([LEARNED_USERS, ...learned], recorded));

describe('the text', () => {
  const LEARNED = design([LEARNED_USERS, 'api: { type: server, cores: 4 (3 to 6), service time: 8ms ±4% }']);
  const EXISTING = `# Our shop.
question: x
parts:
    users: { is: clients, rps: 5, calls: api }

    # The API.
    api:
        is: server
        work: 1ms | 20ms # measured in May
        cpus: 2 # guess
        max queue: 50
    spare:   {is: server,   zones: [ a,b ]}      # aligned

faults:
- {crash: api,   at: 3s}
checks:
    availability: >= 99.9%   # agreed
`;

  test('changes only in the values that were recorded', () => {
    const expected = EXISTING.replace('rps: 5', 'rps: 47/s')
      .replace('1ms |', '8ms ±4% |')
      .replace('2 # guess', '4 (3 to 6)');
    expect(fill(EXISTING, LEARNED).text).toBe(expected);
  });

  test('keeps a byte order mark and CRLF', () => {
    const windows = (text) => `\ufeff${text.replaceAll('\n', '\r\n')}`;
    expect(fillInto(windows(EXISTING), LEARNED, 'shop.yaml').text).toBe(windows(fill(EXISTING, LEARNED).text));
  });

  test('may be JSON', () => {
    const json = JSON.stringify(parse(design([USERS, 'api: { type: server }'])));
    expect(fill(json, LEARNED).components.api['service time']).toBe('8ms ±4%');
  });

  test('does not change the other users of an anchor', () => {
    const { components } = filled(
      [
        'base: &base { type: server, latency: 9ms, service time: &time 2ms }',
        'api: &api { <<: *base, threads: &n 7 }',
        'twin: *api',
        'other: { type: server, cores: *n, service time: *time }',
      ],
      ['api: { type: server, threads: 3, service time: 8ms }'],
    );
    expect(components).toMatchObject({
      base: { latency: '9ms', 'service time': '2ms' },
      twin: { latency: '9ms', 'service time': '2ms', threads: 7 },
      other: { cores: 7, 'service time': '2ms' },
    });
    expect(components.api).toEqual({ type: 'server', threads: 3, 'service time': '8ms' });
  });
});

describe('components', () => {
  test('match by name in any spelling, and numbered ones share the instances', () => {
    const { components, warnings } = filled(
      [
        'api: { type: server, calls: [Cart_Service, lb] }',
        'Cart_Service: { type: server }',
        'lb: { type: load balancer, calls: [web1, web2] }',
        'web1: { type: server }',
        'web2: { type: server }',
      ],
      [
        'api: { type: server, calls: [cart, { web-svc: { share: 30% } }] }',
        'cart: { type: server, service time: 3ms, error rate: 2% }',
        'web-svc: { type: server, instances: 4, service time: 5ms }',
      ],
    );
    expect(components).toMatchObject({
      api: { calls: ['Cart_Service', { lb: { share: '30%' } }] },
      Cart_Service: { 'service time': '3ms', 'error rate': '2%' },
      web1: { instances: 2, 'service time': '5ms' },
      web2: { instances: 2, 'service time': '5ms' },
    });
    expect(warnings).toEqual([expect.stringContaining('"lb"')]);
  });

  test('match by type and callers only if that is unambiguous', () => {
    const stores = ['a: { type: sql database }', 'b: { type: sql database }'];
    const learned = [
      'api: { type: server, calls: postgresql }',
      'postgresql: { type: sql database, service time: 7ms }',
    ];
    expect(filled(['api: { type: server, calls: b }', ...stores], learned).components.b['service time']).toBe('7ms');
    const { text, warnings } = filled(['api: { type: server, calls: [a, b] }', ...stores], learned);
    expect(text).not.toContain('7ms');
    expect(warnings).toContainEqual(expect.stringMatching(/"postgresql".* only in the recording/));
  });

  const withQueries = (type) =>
    filled(
      ['api: { type: server, calls: db }', `db: { type: ${type} }`],
      [
        'api: { type: server, calls: [{ db: { endpoint: select, times: 3 } }, { db: { endpoint: update } }] }',
        'db: { type: server, endpoints: { select: { service time: 2ms }, update: { service time: 4ms, latency: 6ms } } }',
      ],
      'recorded: { api: { rate: 47/s } }',
    );

  test('of type sql database keep the time of each operation', () => {
    const { components, warnings } = withQueries('sql database');
    expect(components.api.calls).toEqual([{ db: { endpoint: 'select', times: 3 } }, { db: { endpoint: 'update' } }]);
    expect(components.db.endpoints).toEqual({ select: { 'service time': '2ms' }, update: { 'service time': '10ms' } });
    expect(warnings).toEqual([]);
  });

  test.each([
    ['', 'no', 0],
    [', deduplication: yes', 'yes', 1],
  ])('of type queue%s have deduplication: %s if several places publish', (stated, expected, warnings) => {
    const parts = (fields) => [
      'api: { type: server, calls: jobs }',
      `jobs: { type: queue${fields} }`,
      'mailer: { type: workers, queue: jobs }',
    ];
    const result = filled(parts(stated), parts(', deduplication: no'));
    expect([result.components.jobs.deduplication, result.warnings.length]).toEqual([expected, warnings]);
  });

  test('without endpoints get the mixture of the recorded ones, with a warning', () => {
    const { components, warnings } = withQueries('kv store');
    expect(warnings).toEqual([expect.stringContaining('"db"')]);
    expect(components.api.calls).toEqual([{ db: { times: 3 } }, 'db']);
    expect(compile(distribution.parse(components.db['service time'])).mean / ms(4)).toBeCloseTo(1, 1);
  });

  test.each([
    [4, 4, 0],
    [8, '3 (2 to 6)', 1],
  ])('with %d stated cores have %s', (cores, expected, warnings) => {
    const result = filled([`api: { type: server, cores: ${cores} }`], ['api: { type: server, cores: 3 (2 to 6) }']);
    expect([result.components.api.cores, result.warnings.length]).toEqual([expected, warnings]);
  });

  test('and calls on only one side are reported, and the structure stays', () => {
    const { components, warnings } = filled(
      ['api: { type: server, calls: ads }', 'ads: { type: server }', 'stock: { type: server }'],
      ['api: { type: server, calls: [stock, tax] }', 'stock: { type: server }', 'tax: { type: server }'],
    );
    expect(components.api.calls).toBe('ads');
    expect(warnings.map((one) => one.match(/"\w+"/g).join(' '))).toEqual([
      '"tax"',
      '"ads"',
      '"api" "stock"',
      '"api" "ads"',
    ]);
  });
});

describe('calls', () => {
  const optionsAfter = (stated, learned, recorded = '') => {
    const { components, warnings } = filled(
      [`api: { type: server, calls: { db: { ${stated} } } }`, 'db: { type: server }'],
      [`api: { type: server, calls: [{ db: { ${learned} } }] }`, 'db: { type: server }'],
      recorded,
    );
    return [components.api.calls.db, warnings.length];
  };

  test.each([
    ['timeout: 200ms, retries: 2, pool: 5', 'timeout: 60s', { timeout: '200ms', retries: 2, pool: 5 }, 0],
    [
      'timeout: 200ms, retries: 2, backoff: 1ms',
      'timeout: 204ms, retries: 1, backoff: 9ms',
      { timeout: '200ms', retries: 2, backoff: '1ms' },
      1,
    ],
    [
      'timeout: 200ms, retries: 1',
      'timeout: 500ms, retries: 3, backoff: 9ms',
      { timeout: '500ms', retries: 3, backoff: '9ms' },
      2,
    ],
    ['timeout: 200ms, retries: 2', 'timeout: 200ms', { timeout: '200ms', retries: 0 }, 1],
    ['', 'timeout: 300ms', { timeout: '300ms' }, 0],
    ['share: 10%, times: 2, for: reads', 'timeout: 60s, times: 5', { times: 5 }, 1],
  ])('with { %s } and the recorded { %s }', (stated, learned, options, warnings) => {
    expect(optionsAfter(stated, learned)).toEqual([options, warnings]);
  });

  test('lose a timeout that recorded calls exceeded', () => {
    const recorded = 'recorded: { db: { p99: 900ms } }';
    expect(optionsAfter('timeout: 200ms', 'timeout: 60s', recorded)).toEqual([{ timeout: '60s' }, 1]);
  });

  test('get the recorded stages, with the options of the design', () => {
    const { components } = filled(
      [
        'api: { type: server, parallel: yes, calls: { b: {}, a: { retries: 1 } } }',
        'a: { type: server }',
        'b: { type: server }',
      ],
      [
        'api: { type: server, calls: [a, x, { b: { parallel: yes } }, { a: { parallel: yes } }] }',
        ...'abx'.split('').map((name) => `${name}: { type: server }`),
      ],
    );
    expect(components.api).toEqual({
      type: 'server',
      calls: [{ a: { retries: 1 } }, 'b', { a: { retries: 1, parallel: 'yes' } }],
    });
  });

  test("get a network delay without the design's own round trip", () => {
    const lines = (calls) => [`api: { type: server, calls: ${calls} }`, 'db: { type: server }'];
    const { components, network } = fill(
      design([USERS, ...lines('db')], 'network: { latency: 1ms }'),
      design([LEARNED_USERS, ...lines('{ db: { network delay: 5ms } }')], 'network: { latency: none }'),
    );
    expect([components.api.calls, network]).toEqual([[{ db: { 'network delay': '3ms' } }], { latency: '1ms' }]);
  });
});

describe('a cache', () => {
  const STORES = ['memo: { type: cache }', 'db: { type: sql database }'];
  const LISTED = ['api: { type: server, calls: [memo, db] }', ...STORES];
  const recorded = (calls, fields = '') => [
    `api: { type: server, calls: ${calls} }`,
    `redis: { type: cache, ${fields} }`,
    'postgresql: { type: sql database }',
  ];

  test('gets the recorded hit rate', () => {
    const { components, warnings } = filled(LISTED, recorded('{ postgresql: { cache: redis } }', 'hit rate: 80%'));
    expect([components.memo['hit rate'], warnings]).toEqual(['80%', []]);
  });

  test('gets its hit rate from the share of the calls behind it', () => {
    const learned = recorded('[redis, { postgresql: { share: 20% } }, { redis: { share: 20% } }]');
    const { components } = filled(LISTED, learned.with(1, 'redis: { type: server }'));
    expect([components.memo['hit rate'], components.api.calls]).toEqual(['80%', ['memo', { db: { cache: 'memo' } }]]);
  });

  test('is no longer in front of a store that every request calls', () => {
    const { components, warnings } = filled(LISTED, recorded('[redis, postgresql]').with(1, 'redis: { type: server }'));
    expect([components.api.calls, warnings]).toEqual([['db', 'memo'], [expect.stringContaining('"memo"')]]);
  });

  test('that the design lacks leaves only its misses', () => {
    const existing = ['api: { type: server, calls: db }', STORES[1]];
    const { components } = filled(existing, recorded('{ postgresql: { cache: redis } }', 'hit rate: 80%'));
    expect(components.api.calls).toEqual([{ db: { share: '20%' } }]);
  });
});

test('clients get the endpoint mix behind a load balancer that has spans, under the names of the design', () => {
  const { components, recorded } = fill(
    design(
      [
        'visitors: { type: clients, rate: 1/s, calls: gateway }',
        'gateway: { type: load balancer, calls: api }',
        'api: { type: server, latency: 9ms, endpoints: { Home: {} } }',
      ],
      'recorded: { gateway: { p50: 1s } }',
    ),
    design(
      [
        'users: { type: clients, rate: 47/s, endpoints: { a: 60%, b: 40% }, calls: gateway }',
        'gateway: { type: server, endpoints: { a: { calls: { api: { endpoint: get-home } } }, b: { calls: { api: { endpoint: buy } } } } }',
        'api: { type: server, endpoints: { get-home: { service time: 2ms }, buy: { service time: 3ms } } }',
      ],
      'recorded: { users: { p50: 5ms }, gateway.a: { p50: 4ms }, api.get-home: { p50: 3ms } }',
    ),
  );
  expect(components.visitors).toMatchObject({ rate: '47/s', endpoints: { Home: '60%', buy: '40%' } });
  expect(components.api).toEqual({
    type: 'server',
    endpoints: { Home: { 'service time': '2ms' }, buy: { 'service time': '3ms' } },
  });
  expect(recorded).toEqual({ visitors: { p50: '5ms' }, 'api.Home': { p50: '3ms' } });
});

test('a number that would make the design invalid is left out, and the others are filled in', () => {
  const { components, warnings } = fill(
    design([USERS, 'api: { type: server, instances: 3 }'], 'faults: [{ crash: api.3, at: 2s }]'),
    design([LEARNED_USERS, 'api: { type: server, instances: 2, service time: 8ms }']),
  );
  expect(components).toMatchObject({ users: { rate: '47/s' }, api: { instances: 3, 'service time': '8ms' } });
  expect(warnings).toEqual([expect.stringMatching(/instances of "api".*api\.3/)]);
});

test('an invalid or unrelated design is an error that names the file', () => {
  const learned = design([LEARNED_USERS, 'api: { type: server }']);
  expect(() => fillInto(design(['api: { type: sever }']), learned, 'shop.yaml')).toThrow(/shop\.yaml:3:16.*sever/);
  expect(() => fillInto(design(['web: { type: server }']), learned, 'shop.yaml')).toThrow(/shop\.yaml.*api/);
});

test.each([
  ['shared', 'random'],
  ['in memory', undefined],
])('random routing to servers with %s sessions becomes %s', (sessions, expected) => {
  const servers = (options, fields) => [
    `api: { type: server, instances: 2, service time: 1ms, ${fields} calls: { b: { ${options} } } }`,
    `b: { type: server, instances: 3, ${fields} service time: 1ms }`,
  ];
  const { components } = fill(
    design([USERS, ...servers('timeout: 2s', `sessions: ${sessions},`)]),
    design([LEARNED_USERS.replace('timeout', 'routing: random, timeout'), ...servers('routing: random', '')]),
  );
  expect([components.users.calls[0].api?.routing, components.api.calls.b.routing]).toEqual([expected, expected]);
});
