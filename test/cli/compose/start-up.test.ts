/** What Orrery finds out about a project's start-up, and the settings that it then suggests. */
import { execSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from '@jest/globals';
import { parse } from 'yaml';
import { withOverrides } from '../../../cli/compose/files.ts';
import { nextStepLine } from '../../../cli/compose/next-step.ts';
import { readPlan } from '../../../cli/compose/read-plan.ts';
import { runOrrery } from '../../support/command.ts';
import { API, projects } from './project.ts';

const project = projects();
const planIn = (folder) => readPlan(withOverrides(join(folder, 'compose.yaml')), folder);
const optionsOf = (plan, name) => plan.entries.find((one) => one.name === name).options;
const programsOf = (plan) => plan.entries.filter(({ factory }) => factory === undefined).map(({ name }) => name);
const run = (cwd) => runOrrery(['run', 'compose.yaml'], { cwd });

const DOCUMENT = "{ openapi: '3.0.0', paths: { '/tea': { get: { responses: { 200: { description: 'ok' } } } } } }";

test('the suggested settings fix a variable, a caught addon and the port, and the document is found @slow @long', () => {
  const folder = project({
    'stub.js': '',
    'compose.yaml': API.replace('build:', 'env_file: .env, build:'),
    '.env.example': 'TEA_KIND=',
    'server.js': `const swaggerPath = '/spec';
      if (!process.env.TEA_KIND) {
        console.error('Set TEA_KIND.\\nThe configuration is invalid.');
        process.exit(1);
      }
      try {
        require('./build/Release/kettle');
        const answer = ({ url }, response) =>
          response.writeHead([swaggerPath, '/tea'].includes(url) ? 200 : 404).end(JSON.stringify(${DOCUMENT}));
        require('http').createServer(answer).listen(4321);
      } catch {
        setInterval(() => {}, 10_000);
      }`,
  });
  const settings = { load: { users: 1, think: '5s' }, services: { api: {} } };
  for (const cause of ['TEA_KIND', 'kettle', '4321']) {
    const { status, stderr } = run(folder);
    const line = /^Next: .*x-orrery: (.*)$/m.exec(stderr)?.[1];
    expect([status, line]).toEqual([3, expect.stringContaining(cause)]);
    const { load, services } = parse(line);
    Object.assign(settings.load, load);
    Object.assign(settings.services.api, services?.api);
    writeFileSync(join(folder, 'compose.orrery.yaml'), `x-orrery: ${JSON.stringify(settings)}`);
  }
  expect(run(folder)).toMatchObject({ status: 0, stdout: expect.stringContaining('in /spec succeeded') });
}, 120_000);

test.each([
  ['lack a value', 'needs MAIL_HOST, TEA_KIND and CUP_SIZE', ['MAIL_HOST']],
  ['are required', 'TEA_KIND is required (ERR_BAD_CONFIG), and CUP_SIZE is fine', ['TEA_KIND']],
  ['have a value', 'CUP_SIZE must be a number', []],
])('the suggested settings have only the variables of an error that need a value, if some %s', (_, message, names) => {
  const folder = project({ '.env.example': 'MAIL_HOST=\nCUP_SIZE=large' });
  const verdicts = [{ check: 'api starts', scope: 'api', status: 'undecided', reason: 'start-up-failed', message }];
  const line = nextStepLine(planIn(folder), { nodes: [], diagnostics: [], verdicts } as never, folder);
  const settings = parse(/x-orrery: (.*)/.exec(line)?.[1] ?? '{}');
  expect(Object.keys(settings.services?.api.environment ?? {})).toEqual(names);
});

test.each([
  ["package 'teapot' imported from /app/server.js", 'teapot'],
  ["module '@tea/pot/lid'", '@tea/pot'],
  ["module './teapot'", undefined],
  ["module 'src/teapot'", undefined],
  ["module 'kettle/lid'", undefined],
])('after "Cannot find %s", the package to install is %s', (error, name) => {
  const folder = project({ 'src/cup.js': '', 'node_modules/kettle/index.js': '' });
  const verdicts = [{ scope: 'api', status: 'undecided', reason: 'start-up-failed', message: `Cannot find ${error}` }];
  const line = nextStepLine(planIn(folder), { nodes: [], diagnostics: [], verdicts } as never, folder);
  expect(/install the package ([^\s,]+)/.exec(line)?.[1]).toBe(name);
});

test.each([{}, { 'openapi.yaml': DOCUMENT }])('steps add to the usual load only with explore, given %j', (files) => {
  const steps = [{ request: 'POST /tea', user: 'other' }];
  const [usual, only, both] = [{}, { steps }, { steps, explore: true }].map((load) =>
    planIn(project({ ...files, 'compose.orrery.yaml': `x-orrery: ${JSON.stringify({ load })}` })),
  );
  expect(optionsOf(both, 'users')).toEqual({ ...optionsOf(usual, 'users'), steps });
  expect(optionsOf(only, 'users').openapi).toBeUndefined();
  expect([usual, only, both].map(({ notes }) => notes.join().includes('load.explore'))).toEqual([false, true, false]);
});

test("a program's alias and files are not reported as unknown attributes", () => {
  const settings = 'x-orrery: { services: { api: { alias: { a: ./server.js }, files: { b: c } } } }';
  expect(planIn(project({ 'compose.orrery.yaml': settings })).notes).toEqual(planIn(project()).notes);
});

describe('an OpenAPI document that is no file', () => {
  const adviceIn = (folder, document?) => {
    const sessions = [{ load: 'users', document, advice: document === undefined ? ['list steps'] : [] }];
    return nextStepLine(planIn(folder), { nodes: [], diagnostics: [], verdicts: [], sessions } as never, folder);
  };

  test.each([
    ["SwaggerModule.setup('handbook', app, document);", ['/handbook-json']],
    ["app.setGlobalPrefix('v2'); SwaggerModule.setup('/a', app, d, { useGlobalPrefix: true });", ['/v2/a-json']],
    ["app.use(\n  '/help/api',\n  swaggerUi.serve,\n);", ['/help/api']],
    ["app.get('/v3/openapi.json', (_, response) => response.json(spec));", ['/v3/openapi.json']],
    ["app.register(swaggerUi, { routePrefix: '/explorer' });", ['/explorer']],
    ["app.doc('/contract', { openapi: '3.0.0' });", ['/contract']],
    ["app.use('/docs', swaggerUi.serve); app.use('/users', users);", true],
    ["app.register(files, { routePrefix: '/static' });", true],
  ])('is looked for at the route in %j', (code, openapi) => {
    expect(optionsOf(planIn(project({ 'routes.js': code })), 'users').openapi).toEqual(openapi);
  });

  test('is written to a file by the suggested command, if it is a module', () => {
    const folder = project({ 'manual/api.js': `module.exports = ${DOCUMENT};` });
    execSync(adviceIn(folder).split('run: ')[1], { cwd: folder });
    expect(Object.keys(JSON.parse(readFileSync(join(folder, 'openapi.json'), 'utf8')).paths)).toEqual(['/tea']);
    expect(optionsOf(planIn(folder), 'users').openapi).toBe('openapi.json');
  });

  const COMMENTS = { 'tea.js': '/**\n * @swagger\n * /tea:\n */' };
  test.each([
    ['comments', COMMENTS, 'tea.js'],
    ['a script', { ...COMMENTS, 'package.json': '{ "scripts": { "openapi:export": "node x" } }' }, 'openapi:export'],
    [
      'options',
      { ...COMMENTS, 'options.js': "module.exports = { definition: { openapi: '3.0.0' }, apis: ['*.js'] };" },
      "require('swagger-jsdoc')",
    ],
    [
      'a route that is off in production',
      {
        'compose.yaml': "services: { api: { build: ., ports: ['3000'], environment: [NODE_ENV=production] } }",
        'main.js': "if (process.env.NODE_ENV !== 'production') SwaggerModule.setup('docs', app, document);",
      },
      'NODE_ENV: development',
    ],
  ])('is named from %s, unless the service serves it', (_, files, named) => {
    const folder = project(files);
    expect([adviceIn(folder), adviceIn(folder, '/docs')]).toEqual([expect.stringContaining(named), undefined]);
  });
});

describe('a Compose file with only a database', () => {
  const backend = '{ "scripts": { "start": "node ../../server.js" }, "dependencies": { "express": "5" } }';
  const planWith = (settings, files = {}) =>
    planIn(
      project({
        'compose.yaml': `services: { db: { image: postgres } }\nx-orrery: { services: { ${settings} } }`,
        'services/cups/package.json': backend,
        'services/pots/package.json': backend,
        ...files,
      }),
    );

  test.each([
    ['', ['cups', 'pots']],
    ['cups: false, pots: { environment: { A: b } }', ['pots']],
    ['kettle: { command: node server.js }', ['kettle']],
  ])('runs the backends of its monorepo, with the settings %j', (settings, names) => {
    expect(programsOf(planWith(settings))).toEqual(names);
  });

  const application = (root) => ({ type: 'application', root, sourceRoot: `${root}/src` });
  const NEST = {
    'package.json': '{ "scripts": { "start": "nest start" }, "devDependencies": { "@nestjs/cli": "11" } }',
    'nest-cli.json': JSON.stringify({
      ...application('apps/pots'),
      monorepo: true,
      projects: { pots: application('apps/pots'), cups: application('apps/cups') },
    }),
    'apps/pots/src/main.ts': '',
    'apps/cups/src/main.ts': '',
    'services/cups/package.json': '{}',
    'services/pots/package.json': '{}',
  };

  test.each([
    ['packages', { 'apps/api/package.json': backend }],
    ['NestJS applications', NEST],
  ])('names the other %s if one is the application, and the suggested settings run them', (_, files) => {
    const plan = planWith('', files);
    expect(programsOf(plan)).toEqual(['app']);
    const [, app, other] = /list (app: \{\}) and services such as (.*\})/.exec(plan.notes.join('\n'));
    expect(programsOf(planWith(`${app}, ${other}`, files))).toEqual(['app', 'cups']);
  });
});

describe('several databases on one server', () => {
  const files = {
    'init.sql': 'create database cups; create database pots;',
    'compose.yaml': `services:
      db:
        image: postgres
        environment: { POSTGRES_PASSWORD: pw }
        volumes: ['./init.sql:/docker-entrypoint-initdb.d/init.sql']
      cups: { build: ., env_file: .env }
      pots: { build: ., environment: { DATABASE_URL: 'postgres://postgres:pw@db/pots' } }`,
    '.env.example': 'DATABASE_URL=postgres://me:mine@localhost/cups',
  };

  test("keep the name from a service's example, if an init script creates that database", () => {
    expect(optionsOf(planIn(project(files)), 'cups').env.DATABASE_URL).toBe('postgres://postgres:pw@db:5432/cups');
  });

  test.each([
    ['', {}],
    [', POSTGRES_DB: main', { database: 'main' }],
  ])('each get the migrations of their service, after an init script that runs in the default one%s', (main, named) => {
    const names = ['cups', 'pots'];
    const service = (name) => `${name}:
        image: node
        working_dir: /app/${name}
        volumes: ['.:/app']
        command: sh -c "npx prisma migrate deploy && node ../server.js"
        environment: { DATABASE_URL: 'postgres://postgres:pw@db/${name}' }`;
    const pathOf = (name) => `${name}/prisma/migrations/1/migration.sql`;
    const plan = planIn(
      project({
        ...files,
        ...Object.fromEntries(names.map((name) => [pathOf(name), 'create table stock (id int);'])),
        'compose.yaml': files['compose.yaml']
          .replace(/cups:.*/s, names.map(service).join('\n      '))
          .replace('pw }', `pw${main} }`),
      }),
    );
    const migrations = ['init.sql', ...names.map((database) => ({ database, path: pathOf(database) }))];
    expect(optionsOf(plan, 'db')).toEqual({ ...named, password: 'pw', migrations });
  });

  test('need the name in a check', () => {
    const planWith = (check) =>
      planIn(project({ ...files, 'compose.orrery.yaml': `x-orrery: { checks: { a: ${check} } }` }));
    expect(planWith('{ database: pots, sql: select 1 }').checks).toMatchObject([{ service: 'db', database: 'pots' }]);
    expect(() => planWith('select 1')).toThrow(/cups, pots/);
  });
});
