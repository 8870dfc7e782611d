/** The plans and the advice for projects with a misleading error or setting. */
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { withOverrides } from '../../../cli/compose/files.ts';
import { readPlan } from '../../../cli/compose/read-plan.ts';
import { scenarioText } from '../../../compose/scenario-text.ts';
import { runOrrery } from '../../support/command.ts';
import { API, projects } from './project.ts';

const project = projects();
const planIn = (folder) => readPlan(withOverrides(join(folder, 'compose.yaml')), folder);
const run = (files) => runOrrery(['run', 'compose.yaml'], { cwd: project(files) });
const DATABASE = "  db: { image: 'postgres:16', environment: { POSTGRES_PASSWORD: test }, ports: ['5432:5432'] }\n";

test('a missing variable comes before a caught addon, and a package may ask for uname @slow', () => {
  const { status, stdout, stderr } = run({
    'speedup.node': '',
    'node_modules/payments/index.js': "require('child_process').exec('uname -a', () => {});",
    'server.js': `require('payments');
      try { require('./speedup.node'); } catch {}
      console.error('SHOP_REGION is required');
      process.exit(1);`,
  });
  expect([status, stderr]).toEqual([3, expect.stringMatching(/^Next: .*environment: \{ SHOP_REGION/m)]);
  expect(stdout + stderr).not.toContain('uname');
}, 60_000);

test('a failed set-up step shows the message of an error with many fields @slow', () => {
  const { stdout, stderr } = run({
    'compose.yaml': `${API}  cache: { image: redis }\nx-orrery: { setup: [node seed.js] }`,
    'seed.js': `console.error(Object.assign(new Error('no such shelf'), Array(40).fill('field')));
      process.exit(1);`,
  });
  expect(stdout + stderr).toContain('no such shelf');
}, 60_000);

test.each([
  ['/auth/register', /^Next: .*400 invitation is required.*429.*rate limit/m],
  ['/notes', /POST \/notes gets "429.*rate limit/m],
])(
  'a limiter in front of %s is named @slow',
  (path, advice) => {
    const schema = {
      type: 'object',
      required: ['email', 'password'],
      properties: { email: { type: 'string' }, password: { type: 'string' } },
    };
    const post = { requestBody: { content: { 'application/json': { schema } } }, responses: {} };
    const isSignUp = path !== '/notes';
    const { stdout, stderr } = run({
      'compose.yaml': `${API}x-orrery: { load: { users: 1, think: 5s } }`,
      'openapi.json': JSON.stringify({
        openapi: '3.0.0',
        paths: { [path]: { post }, ...(isSignUp && { '/auth/login': { post } }) },
      }),
      'server.js': `let left = ${Number(isSignUp)};
      require('http').createServer(({ method }, response) => {
        if (method === 'POST' && left-- > 0) response.writeHead(400).end('{"message":"invitation is required"}');
        else response.writeHead(429).end();
      }).listen(3000);`,
    });
    expect(stdout + stderr).toMatch(advice);
  },
  60_000,
);

test('two proxies in front of one service give it one load', () => {
  const proxy = (port) =>
    `{ image: nginx, ports: ['${port}:80'], volumes: ['./nginx.conf:/etc/nginx/conf.d/default.conf'] }`;
  const folder = project({
    'compose.yaml': `${API}  site: ${proxy(8080)}\n  office: ${proxy(8081)}`,
    'nginx.conf': 'server { listen 80; location /api/ { proxy_pass http://api:3000; } }',
  });
  expect(planIn(folder).entries.filter(({ factory }) => factory === 'httpLoad')).toHaveLength(1);
});

test.each([
  ['.env.example', '.env.development', 'north'],
  ['.env.example', '.env.docker', 'NAME'],
  ['.env', '.env.development', 'NAME'],
])('with %s and %s, a program on the host gets the region %s', (first, second, region) => {
  const folder = project({
    'compose.yaml': `services:\n${DATABASE}`,
    'package.json': '{ "scripts": { "start": "node server.js" } }',
    [first]: 'REGION=NAME\nAPI_TOKEN=example',
    [second]: 'REGION=north\nAPI_TOKEN=k8Zq2mXv91LpTr5w',
  });
  const plan = planIn(folder);
  expect(plan.entries.find(({ factory }) => factory === undefined).options.env.REGION).toBe(region);
  expect(scenarioText(plan, folder)).not.toContain('k8Zq2mXv91LpTr5w');
});

test.each([
  ['===', 1],
  ['!==', 0],
])("synchronize: true if the environment %s 'test' leaves %d migrations, with a note", (operator, steps) => {
  const folder = project({
    'compose.yaml': API + DATABASE,
    'package.json': '{ "scripts": { "migrate": "node migrate.js" } }',
    'migrate.js': '',
    'app.module.ts': `if (process.env.NODE_ENV ${operator} 'test') {\n  options = {\n    synchronize: true,\n  };\n}`,
  });
  const { setup, notes } = planIn(folder);
  expect(setup).toHaveLength(steps);
  expect(notes.join()).toContain('npm run migrate');
});

test("a workspace's Prisma seed runs after the migrations at the top", () => {
  const folder = project({
    'compose.yaml': API + DATABASE,
    'prisma/migrations/1/migration.sql': 'create table shelves (id int);',
    'apps/api/package.json': '{ "prisma": { "seed": "node seed.js" } }',
    'apps/api/seed.js': '',
  });
  expect(planIn(folder).setup).toMatchObject([{ options: { command: 'node seed.js', cwd: 'apps/api' } }]);
});
