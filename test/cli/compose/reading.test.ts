/** A Compose scenario gets the values that Compose would give it, or a note. */
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { parse } from 'yaml';
import { inputFiles } from '../../../cli/commands/import.ts';
import { composeFileIn, withOverrides } from '../../../cli/compose/files.ts';
import { readPlan } from '../../../cli/compose/read-plan.ts';
import { readText } from '../../../harness/host/files.ts';
import { PROJECT_FILES } from '../../../cli/host/project-files.ts';
import { gitlabWorkflow } from '../../../cli/project/templates/ci-workflows.ts';
import { readContainers } from '../../../compose/containers.ts';
import { API, projects } from './project.ts';

const project = projects();

function read(compose, files = {}, named?) {
  const folder = project({ 'compose.yaml': compose, ...files });
  const paths = withOverrides(named ? join(folder, named) : composeFileIn(folder));
  const loaded = readContainers(
    paths.map((name) => ({ name, text: readText(name, 'file') })),
    { files: PROJECT_FILES },
  );
  const notes = loaded.notes({ programs: ['api'], servers: ['db'] });
  return { ...loaded, folder, notes, ...loaded.containers.find(({ name }) => name === 'api') };
}

const api = (attributes, rest = '') => `services:\n  api: { image: node, ${attributes} }\n${rest}`;

test('an env file can refer to earlier files and to `environment`', () => {
  const { env } = read(api('env_file: [a.env, b.env, { path: c.env, format: raw }], environment: { NAME: shop }'), {
    'a.env': 'HOST=db',
    'b.env': 'URL=$HOST/$NAME\nZONE\n',
    '.env': 'ZONE=north',
    'c.env': 'RAW="$HOST"',
  });
  expect(env).toEqual({ HOST: 'db', NAME: 'shop', URL: 'db/shop', ZONE: 'north', RAW: '"$HOST"' });
});

test('null and the short form of depends_on replace earlier values', () => {
  const { env, service } = read(
    api(
      'command: a, environment: { A: x, B: x }, depends_on: { db: { condition: service_healthy } }',
      '  db: { image: postgres }',
    ),
    {
      'compose.override.yaml': api('command: null, environment: { A: null, B: null }, depends_on: [db]'),
      '.env': 'B=outer',
    },
  );
  expect(env).toEqual({ B: 'outer' });
  expect(service).toMatchObject({ command: null, depends_on: { db: { condition: 'service_started' } } });
});

test('numbers reach the program as Compose prints them, but request bodies keep theirs', () => {
  const { env, settings } = read(
    api(
      'environment: { A: 12345678901234567890, B: 010, C: 1.10, D: 1e6 }',
      'x-orrery: { load: { values: { a: 1234567.5 } } }',
    ),
  );
  expect(env).toEqual({ A: '12345678901234567890', B: '8', C: '1.1', D: '1e+06' });
  expect(settings.data.load.values).toEqual({ a: 1234567.5 });
});

test('COMPOSE_PROJECT_NAME is the name of the project', () => {
  const compose = api('environment: [A=$COMPOSE_PROJECT_NAME]', 'name: shop');
  expect(read(compose).env.A).toBe('shop');
  expect(read(compose, { '.env': 'COMPOSE_PROJECT_NAME=other' }).env.A).toBe('other');
  const early = { '.env': 'A=$COMPOSE_PROJECT_NAME\nCOMPOSE_PROJECT_NAME=other' };
  expect(read(api('environment: [A]'), early).env.A).toBe('other');
});

test('COMPOSE_FILE selects the files, unless another is named', () => {
  const files = {
    '.env': 'COMPOSE_FILE=ops/a.yaml:ops/b.yaml\nOUTER=1',
    'ops/a.yaml': api('environment: [A=$OUTER]'),
    'ops/a.override.yaml': api('environment: [UNLISTED=1]'),
    'ops/b.yaml': api('environment: [B=2]'),
    'ops/a.orrery.yaml': 'x-orrery: { services: { api: { environment: [C=3] } } }',
  };
  for (const named of [undefined, 'ops/b.yaml', 'ops/a.orrery.yaml'])
    expect(read(API, files, named).env).toEqual({ A: '1', B: '2', C: '3' });
  expect(read(API, files, 'compose.yaml')).toMatchObject({ env: {}, notes: [expect.stringContaining('ops/a.yaml')] });
});

test('volumes have their long form, and $PWD is the project', () => {
  const { service, folder } = read(
    api(
      'volumes: ["${PWD}:/app", "$PWD/../b:/b:ro", "/var/log:/log", "data:/data/", "same:/same", /cache]',
      'volumes: { data: null, same: { name: x } }',
    ),
  );
  expect(service.volumes).toEqual([
    { type: 'bind', source: folder, target: '/app' },
    { type: 'bind', source: join(folder, '../b'), target: '/b', read_only: true },
    { type: 'bind', host: '/var/log', target: '/log' },
    { type: 'volume', name: 'data', target: '/data' },
    { type: 'volume', name: 'x', target: '/same' },
    { type: 'volume', target: '/cache' },
  ]);
});

test('configs and secrets have their files and contents', () => {
  const { configs, secrets, folder } = read(
    `${API}configs: { a: { content: "$A!" } }\nsecrets: { b: { file: b.txt }, c: { environment: A } }`,
    { '.env': 'A=1' },
  );
  expect({ configs, secrets }).toEqual({
    configs: { a: { content: '1!' } },
    secrets: { b: { file: `${folder}/b.txt` }, c: { environment: 'A', content: '1' } },
  });
});

test('a command ends at an operator of the shell, with a note', () => {
  expect(read(api('command: node "a b.js" && node c.js'))).toMatchObject({
    service: { command: ['node', 'a b.js'] },
    notes: [expect.stringContaining('sh -c')],
  });
});

test('a command that a later file replaces gets no note', () => {
  expect(read(api('command: a && b'), { 'compose.override.yaml': api('command: c') }).notes).toEqual([]);
});

test.each([
  [api('enviroment: [A=1]'), /^api: enviroment .*environment\?/],
  [api('healthcheck: { intervall: 1s }'), /healthcheck\.interval\?/],
  [api('depends_on: { api: { conditon: x } }'), /depends_on\.api\.condition\?/],
  [api('', 'volume: { a: null }'), /volumes\?/],
  [
    api('read_only: true, deploy: { resources: { limits: { memory: 1g } } }'),
    /^api: .*read_only, deploy\.resources\.limits/,
  ],
  [api('environment: [{ A: 1 }]'), /environment/],
  [api('depends_on: { a: { required: false } }', '  a: { image: node }'), /required/],
  [api('network_mode: none'), /network_mode/],
  [api('', 'volumes: { a: { external: true } }'), /volumes\.a\.external/],
  [api('networks: [front]', '  db: { image: redis }'), /^api: .*db/],
  [api('ports: ["1-3:1-2"]'), /1-3:1-2/],
])('%j gets a note', (compose, note) => expect(read(compose).notes).toEqual([expect.stringMatching(note)]));

test('attributes that take effect, are irrelevant or are off get no note', () => {
  const others = '  db: { image: redis, user: redis }\n  ui: { image: adminer, dns: [a] }\nversion: "3"\nx-a: 1';
  expect(
    read(
      api('read_only: false, dns: [], logging: { driver: none }, x-b: 1, env_file: ./a.env, volumes: ["/a"]', others),
      { 'a.env': '' },
    ).notes,
  ).toEqual([]);
});

test('x-orrery accepts the forms that Compose does', () => {
  const { settings } = read(
    `${API}x-account: &account { password: 012345 }
x-orrery:
  duration: 1m30s
  checks:
  setup: node seed.js
  login: { <<: *account, admin: True }
  defaultChecks: { leaks: "\${LEAKS:-false}" }
  load: { users: "\${USERS:-2}", think: 1s500ms, exclude: DELETE /*, headers: { version: 1.10 } }`,
    { 'compose.override.yaml': 'x-orrery:\n  load:' },
  );
  expect(settings.data).toEqual({
    duration: '90s',
    setup: ['node seed.js'],
    login: { password: '012345', admin: 'True' },
    defaultChecks: { leaks: false },
    load: { users: 2, think: '1.5s', exclude: ['DELETE /*'], headers: { version: '1.10' } },
  });
  expect(() => read(`${API}x-orrery: { duration: 120 }`)).toThrow(/:3:13 .*unit/);
  expect(() => read(`${API}x-orrery: { load: { users: "\${A:-many}" } }`)).toThrow(/:3:21 .*many/);
});

test("GitLab's workflow expands nothing in the name of the folder", () => {
  const { script, artifacts } = parse(gitlabWorkflow({ commands: [], folder: '$shop' })).scenarios;
  expect(script).toEqual(["cd '$shop'"]);
  expect(artifacts.paths).toEqual(['?shop/orrery-report']);
});

test('a plan has the notes on its programs, and none on a service that is left out', () => {
  const folder = project({
    'compose.yaml': 'services: { api: { build: ., user: node }, ui: { image: adminer, domainname: a } }',
  });
  const { notes } = readPlan([join(folder, 'compose.yaml')], folder);
  expect(notes.filter((note) => /user|domainname/.test(note))).toEqual([expect.stringMatching(/^api: .*user/)]);
});

test('the import of a folder follows COMPOSE_FILE', () => {
  const folder = project({ '.env': 'COMPOSE_FILE=a.yaml:b.yaml' });
  expect(inputFiles(folder)).toEqual([join(folder, 'a.yaml'), join(folder, 'b.yaml')]);
});
