/** The components and calls that the importer infers. */
import { expect, test } from '@jest/globals';
import { compose, imported } from './imported.ts';

const DB = { image: 'postgres:17' };
const REDIS = { image: 'redis:7' };
const PUBLIC = { ports: ['80:80'] };

test.each([
  [{ environment: ['URL=postgres://u:p@ss@data:5432/x'] }, true],
  [{ environment: ['SPRING_DATASOURCE_URL=jdbc:postgresql://data/x'] }, true],
  [{ environment: ['X=user:pw@tcp(data:3306)/x'] }, true],
  [{ environment: ['ConnectionStrings__Main=Host=data;Database=x'] }, true],
  [{ environment: ['PGHOST=data'] }, true],
  [{ environment: ['X=other:1234,data:1234'] }, true],
  [{ command: ['serve', '--db-host', 'data'] }, true],
  [{ environment: ['POSTGRES_DB=data', 'DB_USER=data', 'MODE=data'] }, false],
  [{ environment: ['CORS_ORIGIN=http://data', 'NO_PROXY=data:80', 'DOCS_URL=https://example.com/data'] }, false],
  [{ command: 'load data' }, false],
])('whether %j names a host: %s', (web, isCalled) => {
  const { edges } = imported(compose({ web: { ...web, ...PUBLIC }, second: {}, data: DB }));
  expect(edges.includes('web > data')).toBe(isCalled);
});

test('a database with the name of the application as a value does not call it', () => {
  const source = compose({
    db: { image: 'mariadb:11', environment: ['MARIADB_DATABASE=wiki'] },
    wiki: { ...PUBLIC, environment: ['DB_HOST=db'] },
  });
  expect(imported(source).edges).toEqual(['users > wiki', 'wiki > db']);
});

test.each([
  ['bitnami/postgresql:16', 'sql database'],
  ['registry.example.com:5000/mongo@sha256:abc', 'kv store'],
  ['mcr.microsoft.com/mssql/server', 'sql database'],
  ['confluentinc/cp-kafka', 'queue'],
  ['postgrest/postgrest', 'server'],
  ['example/mongo-api', 'server'],
  ['redis-labs/shop', 'server'],
])('the image %s is a %s', (image, type) => {
  expect(imported(compose({ web: { depends_on: ['x'] }, x: { image } })).components.x.type).toBe(type);
});

test('telemetry, load generators, admin tools and jobs are not components', () => {
  const { edges, names, text } = imported(
    compose({
      shop: { depends_on: { db: {}, traces: {}, prepare: { condition: 'service_completed_successfully' } } },
      other: { depends_on: ['db'] },
      db: DB,
      prepare: { depends_on: ['db'] },
      traces: { image: 'jaegertracing/all-in-one', depends_on: ['spans'], ports: ['16686:16686'] },
      spans: { image: 'elasticsearch:8' },
      stats: { image: 'prometheuscommunity/postgres-exporter', depends_on: ['db'] },
      console: { image: 'adminer', depends_on: ['db'], ...PUBLIC },
      swarm: { image: 'locustio/locust', command: '--host http://shop' },
    }),
  );
  expect(names).toEqual(['db', 'other', 'shop', 'users']);
  expect(edges).toEqual(['other > db', 'shop > db', 'users > shop']);
  for (const name of ['prepare', 'traces', 'spans', 'stats', 'console', 'swarm'])
    expect(text).toMatch(new RegExp(`^#.*${name}`, 'm'));
});

test('a proxy balances over copies of one application, and routes to different ones', () => {
  const front = (backends) =>
    imported(compose({ front: { image: 'nginx', ...PUBLIC, depends_on: Object.keys(backends) }, ...backends }))
      .components.front;
  expect(front({ left: { build: 'app' }, right: { build: './app' } })).toMatchObject({
    type: 'load balancer',
    calls: ['left', 'right'],
  });
  expect(front({ shop: { build: 'a' }, blog: { build: 'b' } })).toMatchObject({
    type: 'server',
    endpoints: { shop: { calls: 'shop' }, blog: { calls: 'blog' } },
  });
});

test.each([
  [
    'nginx.conf',
    'upstream pool { server a:80; server b:80; }\n# proxy_pass http://c;\nlocation /x { proxy_pass http://pool; }\nlocation / { proxy_pass http://${LAST}:80/; }',
  ],
  [
    'haproxy.cfg',
    'frontend f\n  default_backend pool\nbackend pool\n  server s1 a:80 check\n  server s2 b:80\nbackend rest\n  server s d:80',
  ],
  ['Caddyfile', ':80 {\n  reverse_proxy /x/* a:80 b:80\n  reverse_proxy {$LAST}:80\n}'],
  [
    'envoy.yaml',
    '- lb_endpoints:\n  - socket_address: { address: a }\n  - socket_address: { address: b }\n- lb_endpoints:\n  - socket_address:\n      address: d',
  ],
])('the routes in a mounted %s take precedence over depends_on', (file, text) => {
  const front = {
    image: 'example/front',
    ...PUBLIC,
    volumes: [`./${file}:/etc/${file}:ro`],
    environment: ['LAST=d'],
    depends_on: ['c'],
  };
  const { components } = imported(compose({ front, a: {}, b: {}, c: { ports: ['81:81'] }, d: {} }), { [file]: text });
  const [group = '', ...others] = Object.keys(components.front.calls);
  expect(others).toEqual(['d']);
  expect(components[group]).toMatchObject({ type: 'load balancer', calls: ['a', 'b'] });
});

test('a Dockerfile gives the base image, the command and the configuration', () => {
  const { edges } = imported(
    compose({ a: { build: 'a', ...PUBLIC }, b: { depends_on: ['r'] }, c: { build: 'c', depends_on: ['r'] }, r: REDIS }),
    {
      'a/Dockerfile': 'FROM node AS build\nFROM nginx\nCOPY site.conf /etc/nginx/conf.d/',
      'a/site.conf': 'location / { proxy_pass http://b; }',
      'c/Dockerfile': 'FROM ruby\nCMD ["bundle", "exec", "sidekiq"]',
    },
  );
  expect(edges).toEqual(['a > b', 'b > r', 'r > c', 'users > a']);
});

test('Traefik takes its routes from labels', () => {
  const source = compose({
    edge: { image: 'traefik:v3', ...PUBLIC },
    a: { labels: ['traefik.enable=true'], depends_on: ['edge'] },
    b: { labels: { 'traefik.enable': false } },
  });
  expect(imported(source).edges).toEqual(['edge > a', 'users > edge']);
});

test('Redis is a queue with a worker, a cache with a database, and otherwise a store', () => {
  const web = { ...PUBLIC, depends_on: ['r', 'db'] };
  const queued = imported(
    compose({
      web,
      other: { command: 'celery -A shop worker', depends_on: ['r', 'db', 'web'], image: 'web' },
      r: REDIS,
      db: DB,
    }),
  );
  expect(queued.edges).toEqual(['other > db', 'r > other', 'users > web', 'web > db', 'web > r']);
  expect(queued.components.web.calls.r).toEqual({ for: 'writes' });
  expect(imported(compose({ web, r: REDIS, db: DB })).components.web.calls).toEqual({ db: { cache: 'r' } });
  expect(imported(compose({ web: { depends_on: ['r'] }, r: REDIS })).components.r.type).toBe('kv store');
});

test('a flag such as --worker-class does not make a worker, but an uncalled client of a broker is one', () => {
  const { components } = imported(
    compose({
      web: { ...PUBLIC, command: 'gunicorn --worker-class gevent', depends_on: ['mq'] },
      billing: { depends_on: ['mq'] },
      mq: { image: 'rabbitmq' },
    }),
  );
  expect(components).toMatchObject({ web: { type: 'server' }, billing: { type: 'workers', queue: 'mq' } });
});

test('a worker never feeds its own queue', () => {
  const { edges, warnings } = imported(
    compose({
      web: { ...PUBLIC, depends_on: ['mq'] },
      worker: { depends_on: ['mq'], environment: ['API=http://web'] },
      mq: { image: 'nats' },
    }),
  );
  expect(edges).toEqual(['mq > worker', 'users > web', 'web > mq']);
  expect(warnings).toHaveLength(1);
});

test('a primary and its replica are one database, but two numbered databases are not', () => {
  const { components, names } = imported(
    compose({
      web: { depends_on: ['pg-replica', 'db1', 'db2'] },
      'pg-primary': DB,
      'pg-replica': DB,
      db1: DB,
      db2: DB,
    }),
  );
  expect(names).toEqual(['db1', 'db2', 'pg-primary', 'users', 'web']);
  expect(components['pg-primary'].replicas).toBe('1, async');
});

test('a managed database is added, an unknown host is a warning, and no password is written', () => {
  const { components, warnings, text } = imported(
    compose({
      web: {
        environment: [
          'DATABASE_URL=postgres://u:hunter2@main.db.example.com/x',
          'PAY_URL=https://u:hunter2@pay.example.com',
        ],
      },
    }),
  );
  expect(components).toMatchObject({ web: { calls: { main: {} } }, main: { type: 'sql database' } });
  expect(warnings).toContainEqual(expect.stringContaining('pay.example.com'));
  expect(text).not.toContain('hunter2');
});

test('a call from an address is a fact, and other calls and all invented numbers are marked as guesses', () => {
  const { text } = imported(
    compose({ web: { environment: ['A_HOST=a'], depends_on: ['b'] }, a: DB, b: DB, 'web-db': DB }),
  );
  const lines = (key) => text.split('\n').filter((line) => line.trim().startsWith(key));
  expect(lines('a: {')).toEqual([expect.not.stringContaining('guess')]);
  for (const key of ['b: {', 'web-db: {', 'rate:', 'cores:', 'service time:', 'latency:'])
    expect(lines(key).map((line) => line.includes('# guess'))).toEqual(expect.arrayContaining([true]));
});

test('a worker uses the database of the application whose code it runs, and the queue that is named after it', () => {
  const mq = { image: 'rabbitmq' };
  const { edges } = imported(
    compose({
      shop: { image: 'shop', ...PUBLIC, depends_on: ['db'] },
      mails: { image: 'shop', command: 'rq worker', depends_on: ['audit-mq', 'mails-mq'] },
      db: DB,
      'audit-mq': mq,
      'mails-mq': mq,
    }),
  );
  expect(edges).toEqual([
    'mails > audit-mq',
    'mails > db',
    'mails-mq > mails',
    'shop > db',
    'shop > mails-mq',
    'users > shop',
  ]);
});

test('without any evidence, a front end calls the only backend, which uses the database', () => {
  const { edges, warnings } = imported(compose({ frontend: PUBLIC, orders: {}, postgres: DB }));
  expect(edges).toEqual(['frontend > orders', 'orders > postgres', 'users > frontend']);
  expect(warnings).toEqual([expect.stringContaining('orders')]);
});
