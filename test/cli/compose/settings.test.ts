/** `x-orrery`, and the defaults that a Compose file gets without it. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { parse } from 'yaml';
import { initProject } from '../../../cli/commands/init.ts';
import { isComposeFile } from '../../../harness/load/loaded-scenario.ts';
import { composeScenario, readPlan } from '../../../cli/compose/read-plan.ts';
import { SETTINGS } from '../../../compose/settings/settings-schema.ts';
import { composeSchema } from '../../../scripts/compose-schema.mjs';
import { isAccepted } from '../../../sim/base/errors.ts';
import { API, projects } from './project.ts';

const project = projects();
const WITH_DB = `${API}  db: { image: postgres }\n`;

function planOf(compose, files = {}, name = 'compose.yaml') {
  const { plan, text } = composeScenario(join(project({ 'compose.yaml': compose, ...files }), name));
  return { ...plan, text, options: Object.fromEntries(plan.entries.map((one) => [one.name, one.options])) };
}

test('override files are merged in order, whichever file is named and wherever the project is', () => {
  const compose = `${API}x-orrery: { duration: 50s, load: { users: 2, think: 1s } }`;
  const files = {
    '.env': 'ADMIN=a@b.test',
    'compose.override.yml': 'x-orrery: { duration: 70s, load: { users: 5 } }',
    'compose.orrery.yaml': 'x-orrery: { duration: 2m, login: { email: $ADMIN, password: a$$b } }',
  };
  const { seconds, options, text } = planOf(compose, files);
  expect(seconds).toBe(120);
  expect(options.users).toMatchObject({ users: 5, think: '1s', login: { email: 'a@b.test', password: 'a$b' } });
  expect(planOf(compose, files, 'compose.orrery.yaml').text).toBe(text);
});

test('settings change, add and remove services, and give set-up steps, checks and stubs', () => {
  const { options, setup, checks } = planOf(
    `${WITH_DB}  kv: { image: redis }
  extra: { image: redis, profiles: [more] }
x-orrery:
  profiles: [more]
  services: { kv: false, api: { environment: { A: b }, ports: [4000], alias: { x: ./job.js } }, worker: { command: node job.js } }
  setup: [sql, node job.js]
  checks: { empty: select 1 }
  stubs: { 'pay.test:8080': { POST /charges: { status: 201 } } }`,
    { 'job.js': '', 'sql/1.sql': '' },
  );
  expect(Object.keys(options)).toEqual(['db', 'extra', 'api', 'worker', 'pay-test-stub', 'users']);
  expect(options).toMatchObject({
    db: { migrations: ['sql/1.sql'] },
    api: { env: { A: 'b' }, alias: { x: './job.js' } },
    worker: { command: 'node job.js' },
    'pay-test-stub': { hosts: ['pay.test'], port: 8080, responses: { 'POST /charges': { status: 201 } } },
    users: { url: 'http://api:4000/' },
  });
  expect(setup).toMatchObject([{ options: { command: 'node job.js', env: { A: 'b' } } }]);
  expect(checks).toEqual([{ title: 'empty', service: 'db', sql: 'select 1' }]);
});

test.each([
  ['lod: {}', /:5:3 .*did you mean load/],
  ['load: []', /:5:3 .*a map/],
  ['load: { login: false }', /:5:11 .*x-orrery\.login/],
  ['load: { users: many }', /:5:11 .*"many"/],
  ['load: { duplicates: 2 }', /:5:11 .*duplicates/],
  ['load: { service: apj }', /:5:11 .*api/],
  ['load: { url: "http://localhost:3000" }', /:5:11 .*api/],
  ['load: { openapi: none.yaml }', /:5:11 .*none/],
  ['login: [{ request: nonsense }]', /:5:13 .*nonsense/],
  ['login: { password: $UNSET }', /:5:12 .*UNSET/],
  ['defaultChecks: { leeks: false }', /:5:\d+ .*leaks/],
  ['duration: 5s', /:5:3 .*at least/],
  ['services: { apj: false }', /:5:15 .*api/],
  ['setup: [python seed.py]', /:5:11 .*python/],
  ['checks: { a: { service: api, sql: x } }', /:5:18 .*db/],
  ['stubs: { a.test: { GET /: { status: 7 } } }', /:5:\d\d .*7/],
  ['profiles: [none]', /:5:14 /],
  ['{}\nx-orery: {}', /:6:1 .*x-orrery/],
])('%j is rejected with its position', (setting, message) => {
  expect(() => planOf(`${WITH_DB}x-orrery:\n  ${setting}`)).toThrow(message);
});

test('any settings give a plan or a ConfigError @slow', async () => {
  const key = fc.constantFrom(
    ...'api url steps request command ports environment __proto__ constructor'.split(' '),
    '',
  );
  const leaf = fc.oneof(key, fc.jsonValue({ maxDepth: 0 }));
  const value = fc.anything({ key, values: [leaf], maxDepth: 2, maxKeys: 2 });
  const accepted = (
    await fc.sample(fc.tuple(fc.constantFrom(...Object.keys(SETTINGS.entries)), value), { seed: 1, numRuns: 200 })
  ).map(([name, given]) => {
    const folder = project({ 'compose.yaml': `${WITH_DB}x-orrery: ${JSON.stringify({ [name]: given })}` });
    return isAccepted(() => readPlan([join(folder, 'compose.yaml')], folder));
  });
  expect(new Set(accepted)).toEqual(new Set([true, false]));
});

test('the JSON Schema describes every setting, and rejects others', () => {
  const [settings] = composeSchema(SETTINGS).properties['x-orrery'].anyOf;
  expect(settings.additionalProperties).toBe(false);
  for (const key of Object.keys(SETTINGS.entries)) expect(settings.properties[key].description).toMatch(/\w/);
});

test("the service's own OpenAPI document is found, and otherwise the service is asked", () => {
  const document = 'openapi: 3.0.0\npaths:\n  /a: { get: {} }\n';
  const others = {
    'test/openapi.yaml': document,
    'b/package.json': '{}',
    'b/openapi.yaml': document,
    'api.json': '{}',
  };
  expect(planOf(API, others).options.users.openapi).toBe(true);
  expect(planOf(API, { ...others, 'docs/v1.yml': document }).options.users.openapi).toBe('docs/v1.yml');
});

test('mail images and SMTP addresses become smtp()', () => {
  const withEnv = (env, more = '') => planOf(`services:\n  api: { build: ., environment: ${env} }\n${more}`).options;
  expect(withEnv('[SMTP_HOST=smtp.example.test, SMTP_PORT=26]').mail).toEqual({
    hosts: ['smtp.example.test'],
    port: [26],
    auth: false,
  });
  expect(withEnv('["URL=smtp://a:b@localhost:1025"]').api.env.URL).toBe('smtp://a:b@mail:1025');
  expect(Object.keys(withEnv('[MAIL_HOST=box]', '  box: { image: axllent/mailpit }'))).toEqual(['box', 'api']);
  expect(withEnv('[MAIL_IMAP_HOST=a.test, SMTP_HOST=]').mail).toBeUndefined();
});

test('a project does not run without a database or the packages that it needs', () => {
  expect(() => planOf(`${API}  db: { image: 'mariadb:11' }`)).toThrow(/MySQL \(db\)/);
  expect(() => planOf('services: { api: { build: ., environment: ["U=mongodb://a.test"] } }')).toThrow(/MongoDB/);
  expect(planOf(`${WITH_DB}  unused: { image: mongo }`).unsupported).toEqual([]);
  const files = { 'package.json': '{ "dependencies": { "absent": "1" } }', 'yarn.lock': '' };
  expect(() => planOf(API, files)).toThrow(/yarn install/);
  expect(() => planOf(API, { ...files, '.pnp.cjs': '' })).toThrow(/nodeLinker node-modules/);
});

test('a design is not a Compose file, whatever its name', () => {
  const folder = project({ 'compose.orrery.yaml': 'components: {}', 'stack.yml': API });
  expect(['compose.orrery.yaml', 'stack.yml'].map((name) => isComposeFile(join(folder, name)))).toEqual([false, true]);
});

test('init writes valid settings and a workflow with two searches, or a design if the project cannot run', () => {
  const init = (compose, ci) => {
    const folder = project({ 'compose.yaml': compose, 'schema.prisma': 'generator a { provider = "prisma-client" }' });
    initProject({ folder, ci }, { out() {} });
    return (name) => join(folder, name);
  };
  const path = init(WITH_DB, 'github');
  const { on, jobs } = parse(readFileSync(path('.github/workflows/orrery.yml'), 'utf8'));
  expect(Object.keys(on)).toEqual(expect.arrayContaining(['pull_request', 'schedule']));
  expect(jobs.scenarios.steps.filter(({ run }) => run?.includes('search compose.yaml --strict --time'))).toHaveLength(
    2,
  );
  expect(jobs.scenarios.steps).toContainEqual({ run: 'npx prisma generate' });
  expect(composeScenario(path('compose.yaml')).files).toHaveLength(2);
  expect(parse(readFileSync(init(WITH_DB, 'gitlab')('.gitlab-ci.yml'), 'utf8')).scenarios.rules).toHaveLength(2);
  expect(existsSync(init('services: { a: { image: mongo } }', 'none')('first-design.orrery.yaml'))).toBe(true);
});

test('settings in an included file are rejected with their position', () => {
  const compose = `${API}include: [a.yaml]`;
  const files = { 'a.yaml': 'include: [b/b.yaml]' };
  const db = 'services: { db: { image: postgres } }\n';
  expect(planOf(compose, { ...files, 'b/b.yaml': db }).options.db).toBeDefined();
  expect(() => planOf(compose, { ...files, 'b/b.yaml': `${db}x-orrery: { duration: 50s }` })).toThrow(/b\.yaml:2:1 /);
});

test('set-up steps keep their order, and their services keep their aliases', () => {
  const { options, setup, names } = planOf(
    `services: { api: { build: ., hostname: web }, db: { image: postgres, hostname: pg } }
x-orrery: { setup: [a.sql, node job.js, b.sql, node job.js] }`,
    { 'job.js': '', 'a.sql': '', 'b.sql': '' },
  );
  const job = { command: 'node job.js' };
  expect(options.db.migrations).toEqual(['a.sql']);
  expect(setup.map((step) => step.options)).toMatchObject([job, { service: 'db', sql: ['b.sql'] }, job]);
  expect(names).toEqual({ web: 'api', pg: 'db' });
});
