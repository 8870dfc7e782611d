/** The importer follows the Compose specification. */
import { describe, expect, test } from '@jest/globals';
import { parseEnvFile } from '../../../project/compose/env-file.ts';
import { interpolate } from '../../../project/compose/variables.ts';
import { designFromCompose } from '../../../design/index.ts';
import { ConfigError } from '../../../sim/index.ts';
import { compose, imported } from './imported.ts';

const DB = { image: 'postgres:17' };

describe('interpolation', () => {
  const values = { SET: 'a', EMPTY: '' };
  const variables = { get: (name) => values[name], onUnset() {} };

  test.each([
    ['$SET/${SET}b', 'a/ab'],
    ['${EMPTY:-d} ${EMPTY-d} ${UNSET-d} ${SET:-d}', 'd  d a'],
    ['${EMPTY:+r} ${EMPTY+r} ${UNSET+r} ${SET:+r}', ' r  r'],
    ['${UNSET:-${EMPTY:-${SET}}}:1', 'a:1'],
    ['$$SET $${SET} 5$ $1', '$SET ${SET} 5$ $1'],
    ['${SET:?needed}${UNSET:?needed}', 'a'],
  ])('%s', (text, expected) => expect(interpolate(text, variables, 'x')).toBe(expected));

  test('env files have comments, quotes, `export` and references to earlier lines', () => {
    const text = `\ufeff# A=no\r\nexport A=db # note\r\nB="$A:1 # kept"\r\nC='$A'\r\nD=\r\nE = a#b\r\nF="x\nG=y"`;
    expect(Object.fromEntries(parseEnvFile(text, () => undefined, '.env'))).toEqual({
      A: 'db',
      B: 'db:1 # kept',
      C: '$A',
      D: '',
      E: 'a#b',
      F: 'x\nG=y',
    });
  });

  test('the shell overrides .env, which overrides defaults', () => {
    const source = compose({ web: { deploy: { replicas: '${N:-3}' } } });
    const instances = (files, options?) => imported(source, files, options).components.web.instances;
    expect([
      instances({}),
      instances({ '.env': 'N=4' }),
      instances({ '.env': 'N=4' }, { environment: { N: '5' } }),
      instances({ '.env': 'N=4', 'prod.env': 'N=6' }, { envFiles: ['prod.env'] }),
    ]).toEqual([3, 4, 5, 6]);
  });

  test('an unset variable and a missing env file are warnings', () => {
    const { warnings } = imported(
      compose({ web: { environment: ['A=$MISSING'], env_file: ['a.env', { path: 'b.env', required: false }] } }),
    );
    expect(warnings).toEqual([expect.stringContaining('MISSING'), expect.stringContaining('a.env')]);
  });
});

test('`environment` overrides `env_file`, and a variable without a value comes from .env', () => {
  const web = { env_file: 'web.env', environment: ['A_HOST=b', 'C_HOST'] };
  const { edges } = imported(compose({ web, a: DB, b: DB, c: DB, d: DB }), {
    'web.env': 'A_HOST=a\nD_HOST=d',
    '.env': 'C_HOST=c',
  });
  expect(edges).toEqual(['users > web', 'web > b', 'web > c', 'web > d']);
});

test('`extends` inherits from the same file and from others, with their paths', () => {
  const { edges, components } = imported(
    compose({
      web: { extends: { file: 'base/app.yaml', service: 'app' }, depends_on: ['orders'] },
      db: DB,
      orders: { extends: 'db' },
    }),
    {
      'base/app.yaml': compose({ root: { scale: 2 }, app: { extends: { service: 'root' }, env_file: './app.env' } }),
      'base/app.env': 'DB_HOST=db',
    },
  );
  expect(edges).toEqual(['users > web', 'web > db', 'web > orders']);
  expect(components).toMatchObject({ web: { instances: 2 }, orders: { type: 'sql database' } });
});

test('an included file has its own folder and .env', () => {
  const { components } = imported(`include: [data/compose.yaml]\n${compose({ web: { depends_on: ['store'] } })}`, {
    'data/compose.yaml': compose({ store: { image: '${IMAGE}' } }),
    'data/.env': 'IMAGE=mongo:8',
  });
  expect(components).toMatchObject({ web: { calls: { store: {} } }, store: { type: 'kv store' } });
});

test('later files merge by key, and can reset or override', () => {
  const base = compose({
    web: { ports: ['80:80'], environment: ['A_HOST=a', 'B_HOST=b'], depends_on: ['c'] },
    a: DB,
    b: DB,
    c: DB,
    d: DB,
  });
  const callees = (override) =>
    Object.keys(imported([base, `services:\n  web: ${override}`]).components.web.calls)
      .sort()
      .join('');
  expect(callees('{ environment: { B_HOST: d } }')).toBe('acd');
  expect(callees('{ depends_on: { d: {} } }')).toBe('abcd');
  expect(callees('{ depends_on: !override [d] }')).toBe('abd');
  expect(callees('{ environment: !reset null }')).toBe('c');
  expect(imported([base, 'services:\n  d: !reset null']).names).not.toContain('d');
});

test('profiles and zero replicas switch services off', () => {
  const source = compose({ web: {}, a: { profiles: ['x'] }, b: { profiles: ['y'] }, old: { deploy: { replicas: 0 } } });
  expect(imported(source).names).toEqual(['users', 'web']);
  expect(imported(source, {}, { profiles: ['x'] }).names).toEqual(['a', 'users', 'web']);
  expect(imported(source, { '.env': 'COMPOSE_PROFILES=x,y' }).names).toEqual(['a', 'b', 'users', 'web']);
  expect(() => imported(source, {}, { profiles: ['z'] })).toThrow(ConfigError);
});

test('a service has aliases, and is only known on its networks', () => {
  const { edges, warnings } = imported(
    compose({
      web: {
        networks: ['back'],
        links: ['c:linked'],
        environment: { A_HOST: 'alias', B_HOST: 'box', C_HOST: 'linked', D_URL: 'http://d' },
      },
      a: { ...DB, networks: { back: { aliases: ['alias'] } } },
      b: { ...DB, networks: ['back'], container_name: 'box' },
      c: { ...DB, networks: ['back'] },
      d: DB,
    }),
  );
  expect(edges).toEqual(['users > web', 'web > a', 'web > b', 'web > c']);
  expect(warnings[0]).toContain('D_URL');
});

test.each([
  ['8080:80'],
  ['127.0.0.1:8080:80/tcp'],
  ['[::1]:8080:80'],
  ['8080-8081:80-81'],
  [{ target: 80, published: '8080' }],
])('users arrive at the published port %j', (port) =>
  expect(imported(compose({ a: { ports: [9000] }, b: { ports: [port] } })).edges).toEqual(['users > b']),
);

test('limits, health checks and the grace period carry over', () => {
  const web = {
    deploy: { replicas: 2, resources: { limits: { cpus: '3', memory: '1.5G' } } },
    healthcheck: { test: 'true', interval: '1m30s', retries: 5 },
    stop_grace_period: '20s',
  };
  expect(imported(compose({ web })).components.web).toMatchObject({
    instances: 2,
    cores: 3,
    memory: '1536Mi',
    'readiness probe': { every: '90s', timeout: '30s', 'failure threshold': 5 },
    'grace period': '20s',
  });
});

test.each([
  ['no services', 'volumes: {}', 'services'],
  ['a list of services', 'services: [a]', 'services'],
  ['a count that is a word', compose({ a: { scale: 'many' } }), 'services.a.scale'],
  ['a duration without a unit', compose({ a: { stop_grace_period: 5 } }), 'stop_grace_period'],
  ['an unclosed variable', compose({ a: { image: '${A' } }), 'services.a.image'],
  ['an unknown base', compose({ a: { extends: 'b' } }), 'services.a.extends'],
  ['a cycle of bases', compose({ a: { extends: 'b' }, b: { extends: 'a' } }), 'extends'],
  ['a missing file', 'include: [missing.yaml]', 'include'],
  ['a cycle of includes', 'include: [loop.yaml]', 'loop.yaml: include'],
  ['only inactive services', compose({ a: { scale: 0 } }), 'input.yaml'],
])('%s is rejected at its place', (_what, source, place) => {
  expect(() => imported(source, { 'loop.yaml': 'include: [./loop.yaml]' })).toThrow(
    expect.objectContaining({ name: 'ConfigError', field: expect.stringContaining(place) }),
  );
});

test('without access to files, a reference to one is a warning', () => {
  expect(designFromCompose(`include: [other.yaml]\n${compose({ web: {} })}`)).toMatch(/^# warning: .*other\.yaml/m);
});

test.each([
  ['cassandra:5', 'cassandra'],
  ['scylladb/scylla', 'cassandra'],
  ['quay.io/coreos/etcd:v3.5', 'etcd'],
  ['mongo:7', 'kv store'],
])('the image %s becomes a %s', (image, type) => {
  const { components } = imported(
    compose({ web: { image: 'shop', ports: ['80:80'], depends_on: ['data'] }, data: { image } }),
  );
  expect(components.data.type).toBe(type);
});
