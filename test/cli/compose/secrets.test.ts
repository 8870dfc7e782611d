/** Planted secrets reach the program unchanged, and appear in no output of any command. */
import { createHash } from 'node:crypto';
import { cpSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { runOrrery } from '../../support/command.ts';
import { contentOf } from '../../support/report-content.ts';
import { API, projects } from './project.ts';

const project = projects();
const sha = (text) => createHash('sha256').update(text).digest('hex');

/** The names of the secrets, by the file that has them. */
const PLACES = {
  '.env': ['INTERPOLATED', 'IN_COMMAND', 'IN_URL', 'PASSED_THROUGH', 'LOADED_BY_DOTENV'],
  'app.env': ['DB_PASSWORD_PROD', 'PASSWORD_ADMIN', 'API_TOKEN_V2', 'STRIPE_KEY_LIVE', 'GITHUB_PAT', 'lower_case'],
  '.env.local': ['PAYMENT_API_KEY', 'SESSION'],
  'config/production.env': ['SIGNING_SALT'],
  'config/deep/vault.conf': ['UNSEAL'],
  'node.env': ['FROM_FLAG'],
};
const EMBEDDED = ['url', 'query', 'json', 'pem', 'file'];
const NAMES = [...Object.values(PLACES).flat(), ...EMBEDDED];
const SECRETS = Object.fromEntries(NAMES.map((name) => [name, `${sha(name).slice(0, 10)}+/Z${sha(name).slice(-10)}`]));

const FILES = {
  ...Object.fromEntries(
    Object.entries(PLACES).map(([path, names]) => [path, names.map((name) => `${name}=${SECRETS[name]}\n`).join('')]),
  ),
  'more.env': `UPSTREAM=amqp://app:${encodeURIComponent(SECRETS.url)}@broker/?sig=${encodeURIComponent(SECRETS.query)}
ACCOUNT={"private_key":"${SECRETS.json}"}
CERTIFICATE="-----BEGIN KEY-----\n${SECRETS.pem}\n-----END KEY-----"`,
  'keys/token.txt': `${SECRETS.file}\n`,
  'compose.yaml': `secrets: { token: { file: keys/token.txt } }
services:
  api:
    build: .
    ports: ['3000:3000']
    command: node --env-file=node.env server.js \${IN_COMMAND}
    secrets: [token]
    env_file: [app.env, more.env]
    environment:
      RENAMED: \${INTERPOLATED}
      LINK: http://other/?a=\${IN_URL}
      PASSED_THROUGH:
x-orrery:
  duration: 45s
  load: { users: 1, think: 3s, steps: [{ request: GET /check }] }`,
  // It leaks every secret in several forms. It dies if it has the real values, and only after a restart.
  'server.js': `const fs = require('fs');
const all = { ...process.env };
for (const path of ['.env', '.env.local', 'config/production.env', 'config/deep/vault.conf'])
  for (const [name, value] of Object.entries(require('util').parseEnv(fs.readFileSync(path, 'utf8'))))
    if (path !== '.env' || name === 'LOADED_BY_DOTENV') all[name] = value;
const upstream = new URL(all.UPSTREAM);
Object.assign(all, {
  INTERPOLATED: all.RENAMED, IN_COMMAND: process.argv[2], IN_URL: all.LINK.split('=')[1],
  url: decodeURIComponent(upstream.password), query: upstream.searchParams.get('sig'),
  file: fs.readFileSync('/run/secrets/token', 'utf8').trim(),
  json: JSON.parse(all.ACCOUNT).private_key, pem: all.CERTIFICATE.split('\\n')[1],
});
const values = ${JSON.stringify(NAMES)}.map((name) => all[name]);
const isReal = require('crypto').createHash('sha256').update(values.join()).digest('hex') === '${sha(Object.values(SECRETS).join())}';
const leak = values.map((one) => [one, encodeURIComponent(one), btoa('user:' + one)].join(' ')).join(' ');
console.log(leak, process.env);
let count = 0;
require('http').createServer((_, response) => {
  if (isReal && ++count === 3 && (Date.now() - process.uptime() * 1000 > Date.UTC(2030, 0, 1, 0, 0, 5) || fs.existsSync('always')))
    throw new Error('rejected ' + leak);
  response.setHeader('x-key', values[0]).end(JSON.stringify({ leak }));
}).listen(3000);`,
};

function commandsIn(cwd, secrets = SECRETS) {
  const printed = [];
  const orrery = (...args) => {
    const { status, stdout, stderr } = runOrrery(args, { cwd });
    printed.push(stdout, stderr);
    return { status, stdout };
  };
  const leaks = (...more) => {
    const folder = join(cwd, 'orrery-report');
    const files = readdirSync(folder, { recursive: true }).filter((name) => name.includes('.'));
    const all = [...printed, ...more, ...files.map((name) => contentOf(join(folder, name)))].join('\n');
    return Object.keys(secrets).filter((name) =>
      [secrets[name].slice(0, 8), secrets[name].slice(-8), btoa(`user:${secrets[name]}`).slice(8, 24)].some((part) =>
        all.includes(part),
      ),
    );
  };
  return { orrery, leaks };
}

test('a failing run of the written scenario, its replay and its log show no secret @slow', () => {
  const cwd = project({ ...FILES, always: '' });
  const { orrery, leaks } = commandsIn(cwd);
  expect(NAMES).toHaveLength(21);
  expect(orrery('init', '--from', 'compose.yaml').status).toBe(0);
  const reporters = ['list', 'html', 'junit=orrery-report/junit.xml'].flatMap((one) => ['-r', one]);
  expect(orrery('run', 'compose.orrery.ts', ...reporters).status).toBe(1);
  expect(orrery('replay', 'last', '--json').status).toBe(0);
  const { stdout } = orrery('logs', 'last');
  expect(new Set(stdout.match(/\[masked [^\]]+\]/g)).size).toBeGreaterThanOrEqual(NAMES.length);
  expect(leaks(readFileSync(join(cwd, 'compose.orrery.ts'), 'utf8'))).toEqual([]);
}, 120_000);

test('a search that finds a failure shows no secret @slow', () => {
  const { orrery, leaks } = commandsIn(project(FILES));
  const { status, stdout } = orrery(
    'search',
    'compose.yaml',
    '--seed',
    '1',
    '--schedules',
    '4',
    '--profile',
    'crashes',
    '--jobs',
    '1',
  );
  expect([status, stdout]).toEqual([1, expect.stringContaining('[masked INTERPOLATED]')]);
  expect(leaks()).toEqual([]);
}, 120_000);

const OF_LOAD = Object.fromEntries(
  ['bearer', 'cookie', 'header', 'query', 'password'].map((name) => [name, sha(name).slice(0, 20)]),
);
const HEADERS = { Authorization: `Bearer ${OF_LOAD.bearer}`, Cookie: `theme=dark; sid=${OF_LOAD.cookie}` };
const REQUEST = { headers: { 'X-Api-Key': OF_LOAD.header }, body: { text: 'hello', password: OF_LOAD.password } };
const PATH = `/notes?access_token=${OF_LOAD.query}`;

/** It dies of the third request that has the real values, and leaks them. */
const NOTES = `let count = 0;
require('http').createServer(async (request, response) => {
  const all = JSON.stringify([request.url, request.headers, await require('stream/consumers').text(request)]);
  console.log(all);
  if (new Set(all.match(/\\b[\\da-f]{20}\\b/g)).size === 5 && ++count === 3) throw new Error('rejected ' + all);
  response.end(all);
}).listen(3000);`;

const scenarioWith = (load) => `import { defineScenario, holds } from 'orrery';
import { httpLoad, machines } from 'orrery/programs';
export default defineScenario({
  name: 'notes', question: 'Does it survive?', duration: '20s', expect: holds(),
  build: ({ world }) => machines(world, {
    api: { main: 'server.js' },
    users: httpLoad({ url: 'http://api:3000', users: 1, think: '1s', headers: ${JSON.stringify(HEADERS)}, ${load} }),
  }),
});`;

const STEPS = [{ request: `POST ${PATH}`, ...REQUEST }];
const LOAD = { users: 1, think: '1s', headers: HEADERS, steps: STEPS };

test.each([
  ['steps', 'compose.yaml', `${API}x-orrery: ${JSON.stringify({ duration: '45s', load: LOAD })}`],
  [
    'generated requests',
    'notes.orrery.mjs',
    scenarioWith(`requests: () => (${JSON.stringify({ path: PATH, ...REQUEST })})`),
  ],
])(
  'the credentials of %s in %s are sent, and appear in no output @slow',
  (_, file, text) => {
    const { orrery, leaks } = commandsIn(project({ [file]: text, 'server.js': NOTES }), OF_LOAD);
    const reporters = ['list', 'html', 'json=orrery-report/run.json', 'junit=orrery-report/junit.xml'];
    expect(orrery('run', file, ...reporters.flatMap((one) => ['-r', one])).status).toBe(1);
    expect(orrery('replay', 'last', '--json').status).toBe(0);
    expect(orrery('logs', 'last').stdout).toMatch(/theme=dark.*hello/);
    expect(leaks()).toEqual([]);
  },
  120_000,
);

test('the repro of an experiment restores the credentials of its steps @slow', () => {
  const cwd = project();
  cpSync('test/released/0.6.0/stored/jars', cwd, { recursive: true });
  // The name is a fragment of the password, and the PIN is a number.
  const body = { metal: 'copper', password: OF_LOAD.password, name: OF_LOAD.password.slice(0, 14), pin: 730_519 };
  const compose = readFileSync(join(cwd, 'compose.yaml'), 'utf8');
  writeFileSync(join(cwd, 'compose.yaml'), compose.replace('{ metal: copper }', JSON.stringify(body)));
  const { orrery, leaks } = commandsIn(cwd, { password: OF_LOAD.password, pin: '730519' });
  const { status, stdout } = orrery(...'search compose.yaml --seed 1 --schedules 0 --jobs 1 --json'.split(' '));
  expect([status, JSON.stringify(JSON.parse(stdout).findings[0].repro)]).toEqual([
    1,
    expect.stringContaining('[masked '),
  ]);
  const repro = readdirSync(join(cwd, 'orrery-report'), { recursive: true }).find((name) =>
    name.endsWith('.repro.json'),
  );
  expect(orrery('replay', join('orrery-report', repro)).status).toBe(0);
  expect(leaks()).toEqual([]);
}, 120_000);

test('the error about invalid steps shows no credential @slow', () => {
  const cwd = project({ 'compose.yaml': `${API}x-orrery: ${JSON.stringify({ load: { steps: REQUEST } })}` });
  const { status, stderr } = runOrrery(['run', 'compose.yaml'], { cwd });
  expect([status, stderr]).toEqual([2, expect.stringContaining('[masked password]')]);
  expect(stderr).not.toContain(OF_LOAD.header);
});
