/** A Compose project starts from a fresh checkout: without an env file, a build or its tables. */
import { sign, verify } from 'node:crypto';
import { parseEnv } from 'node:util';
import { expect, test } from '@jest/globals';
import { installCommands } from '../../cli/compose/needs.ts';
import { PROJECT_FILES as files } from '../../cli/host/project-files.ts';
import { readContainers } from '../../compose/containers.ts';
import { planOf } from '../../compose/plan/plan.ts';
import { startOf } from '../../programs/node/project/program.ts';
import { temporaryProjects } from './project.ts';
import { simulate } from './simulate.ts';

const project = temporaryProjects();
const Dockerfile = 'FROM node:22\nWORKDIR /app\nCOPY . .\nCMD npm start';
const WITH_DATABASE = 'services: { db: { image: postgres }, app: { build: . } }';
const scripts = (more) => ({ 'package.json': { scripts: { start: 'node app.js', ...more } } });

function plan(text, given, path = 'compose.yaml') {
  const folder = project({ Dockerfile, 'app.js': '', ...scripts({}), ...given, [path]: text });
  const whole = planOf(readContainers([{ name: `${folder}/${path}`, text }], { files }), files, folder);
  const { entries, setup } = whole;
  const options = Object.fromEntries(entries.map((entry) => [entry.name, entry.options]));
  return { ...options, folder, whole, setup: setup.map((step) => step.options.command) };
}

test.each(['env-cmd node', 'dotenv -o -- node', 'env-cmd -f local/.env node', 'node --env-file=local/.env'])(
  '%s loads the password that the database has',
  (launcher) => {
    const text = '# Was hunter-one.\nDB_PASSWORD=hunter-two';
    const { app, db, folder } = plan(
      'services: { db: { image: postgres, environment: [POSTGRES_PASSWORD=$DB_PASSWORD] }, app: { build: . } }',
      { ...scripts({ start: `${launcher} app.js` }), '.env': text, 'local/.env': text },
    );
    expect(db.password).toBe('hunter-two');
    expect(startOf(app, 'app', folder).env.DB_PASSWORD).toBe(db.password);
  },
);

test.each([
  'npm run prod --workspace=api',
  'yarn workspace api prod',
  'pnpm --filter api prod',
  'npm --prefix api run prod',
  'cd api && nodemon',
  'concurrently -k "tsc -w" "npm run prod -w api"',
  'cd api && tsc-watch --onSuccess "node dist/main.js"',
  'cd api && run-s preprod prod',
])('%s runs the source of an unbuilt workspace', (start) => {
  const { app, folder } = plan(WITH_DATABASE, {
    'package.json': { workspaces: ['api'], scripts: { start } },
    'api/package.json': { name: 'api', main: 'dist/main.js', scripts: { preprod: 'tsc', prod: 'node dist/main' } },
    'api/src/main.ts': '',
  });
  expect(startOf(app, 'app', folder)).toMatchObject({ main: '/app/api/src/main.ts', cwd: '/app/api' });
});

test.each(['.env.example', '.example.env', 'env.sample', '.env-dist'])(
  '%s is completed to fit the services',
  (name) => {
    const compose = 'services: { db: { image: postgres, environment: [POSTGRES_PASSWORD=pw] }, app: { build: . } }';
    const example = 'DB_HOST=localhost\nDB_PASS=yours\nDATABASE_URL=\nJWT_SECRET=\nSENTRY_DSN=\nADMIN_PASSWORD=Abc-1';
    expect(parseEnv(plan(compose, { [name]: example }).app.files['.env'])).toEqual({
      DB_HOST: 'db',
      DB_PASS: 'pw',
      DATABASE_URL: 'postgres://postgres:pw@db:5432/postgres',
      JWT_SECRET: expect.stringMatching(/^\w{32}$/),
      SENTRY_DSN: '',
      ADMIN_PASSWORD: 'Abc-1',
    });
    expect(plan(compose, { [name]: example, '.env': example }).app.files).toBeUndefined();
  },
);

test.each(['.env', '.env.local'])('a missing %s without an example is guessed from the sources', (name) => {
  const compose = 'services: { db: { image: postgres, environment: [POSTGRES_PASSWORD=pw] }, kv: { image: redis } }';
  const given = {
    ...scripts({ start: `node --env-file=${name} app.js` }),
    'app.js': `use(env.POSTGRES_URL, process.env['REDIS_URL'], env.WEB_URL, env.PORT, env.JWT_SECRET);
      use(env.SENTRY_DSN, env.DB_HOST ?? 'localhost', env.APP_SECRET, { APP_SECRET: z.string().optional() });`,
  };
  const { app, folder } = plan(compose, given);
  expect(app.env).toEqual({
    POSTGRES_URL: 'postgres://postgres:pw@db:5432/postgres',
    REDIS_URL: 'redis://kv:6379',
    WEB_URL: 'http://localhost:3000',
    PORT: '3000',
    JWT_SECRET: expect.stringMatching(/^\w{32}$/),
  });
  expect(startOf(app, 'app', folder).env).toMatchObject(app.env);
  const settings = 'x-orrery: { services: { app: { environment: { REDIS_URL: own } } } }';
  expect(plan(`${compose}\n${settings}`, given).app.env.REDIS_URL).toBe('own');
  expect(plan(compose, { ...given, '.env': 'A=b' }).app.env).toEqual({ A: 'b' });
});

test('variables are also guessed from a configuration service and a validation schema', () => {
  const { app, mail } = plan('services: { db: { image: postgres, environment: [POSTGRES_USER=me] } }', {
    'app.js': `use(config.get('DB_HOST'), config.getOrThrow<string>('MAIL_HOST'), config.get('DB_NAME', 'own'), {
      DB_USER: Joi.string().required(),
      GITHUB_CALLBACK_URL: z.url(),
      JWT_SECRET: Joi.string()
        .default('own'),
    });`,
  });
  expect(app.env).toEqual({
    DB_HOST: 'db',
    DB_USER: 'me',
    MAIL_HOST: 'mail',
    GITHUB_CALLBACK_URL: 'http://localhost:3000',
  });
  expect(mail).toBeDefined();
});

test.each([
  ["use({ required: ['OTHER', 'NODE_ENV'] })", 'development'],
  ['use({ NODE_ENV: z.string() })', 'development'],
  ["use({ NODE_ENV: z.enum(['a', 'b']).default('a') })", undefined],
  ["use({ required: [] }, env.NODE_ENV, config.get('NODE_ENV'))", undefined],
])('NODE_ENV is guessed only if a schema requires it: %s', (source, value) => {
  expect(plan('services: { db: { image: postgres } }', { 'app.js': source }).app.env?.NODE_ENV).toBe(value);
});

test('a container without any env file gets its database and its published port', () => {
  const compose = `services: { db: { image: postgres },
    app: { build: ., ports: ['80:5000'], environment: [DB_HOST=$DB_HOST, DB_TYPE=$DB_TYPE] } }`;
  const given = { 'app.js': 'listen(process.env.PORT || 3000)' };
  expect(plan(compose, given).app.env).toEqual({ DB_HOST: 'db', DB_TYPE: 'postgres', PORT: '5000' });
  expect(plan(compose, { ...given, '.env': 'A=b' }).app.env).toEqual({ DB_HOST: '', DB_TYPE: '' });
  expect(plan(compose.replace('5000', '3000'), given).app.env.PORT).toBeUndefined();
});

test("Sequelize's default layout is migrated and seeded, which needs its command line", () => {
  const given = {
    'package.json': { scripts: { start: 'node app.js' }, dependencies: { sequelize: '6' } },
    'config/config.json': { development: { dialect: 'postgres' } },
    'migrations/1.js': 'exports.up = (queryInterface) => {};',
    'seeders/1.js': '',
  };
  const needs = ({ whole, folder }) => installCommands(whole, folder).join();
  expect(plan(WITH_DATABASE, given).setup).toEqual(['sequelize db:migrate', 'sequelize db:seed:all']);
  expect(needs(plan(WITH_DATABASE, given))).toContain('sequelize-cli');
  expect(needs(plan(WITH_DATABASE, { ...given, 'node_modules/.bin/sequelize': '' }))).not.toContain('sequelize-cli');
  expect(plan(WITH_DATABASE, { ...given, 'app.js': 'db.sequelize.sync();' }).setup).toEqual([]);
});

test('a value in the Compose file is kept, even if the example has it too', () => {
  const compose = 'services: { db: { image: postgres }, app: { build: ., environment: { DB_NAME: other } } }';
  expect(plan(compose, { '.env.example': 'DB_NAME=other' }).app.env).toEqual({ DB_NAME: 'other' });
});

test('blank signing keys become a matching pair @slow', () => {
  const { app } = plan(WITH_DATABASE, { '.env.example': 'JWT_PRIVATE_KEY=\nJWT_PUBLIC_KEY_BASE64=' });
  const env = parseEnv(app.files['.env']);
  const data = Buffer.from('data');
  expect(verify('sha256', data, atob(env.JWT_PUBLIC_KEY_BASE64), sign('sha256', data, env.JWT_PRIVATE_KEY))).toBe(true);
});

test('migrations and seeds run unless a container or a setting takes care of them', () => {
  const names = ['migration', 'migration:revert', 'migration:run:test', 'migration:run', 'db:seed', 'db:seed:undo'];
  const given = { ...scripts(Object.fromEntries(names.map((name) => [name, 'node app.js']))), 'migrations/1.js': '' };
  expect(plan(WITH_DATABASE, given).setup).toEqual(['npm run migration:run', 'npm run db:seed']);
  expect(plan(`${WITH_DATABASE}\nx-orrery: { setup: [] }`, given).setup).toEqual([]);
  const own = Dockerfile.replace('CMD', 'CMD npm run migration &&');
  expect(plan(WITH_DATABASE, { ...given, Dockerfile: own }).setup).toEqual(['npm run migration']);
});

test("drizzle's journal selects the migrations", () => {
  const given = {
    'drizzle.config.ts': '',
    'drizzle/0.sql': '',
    'drizzle/stray.sql': '',
    'drizzle/meta/_journal.json': {},
  };
  expect(plan(WITH_DATABASE, given).db.migrations).toEqual(['drizzle']);
});

test('a pattern in the build folder finds the sources @slow', async () => {
  const { app, folder } = plan(WITH_DATABASE, {
    'ormconfig.json': { entities: ['dist/**/*.entity{.ts,.js}'] },
    'src/user.entity.ts': 'export class User {}',
    'src/other.ts': '',
    'tsconfig.json': { compilerOptions: { module: 'commonjs' } },
    'app.js': `for (const name of require('fs').readdirSync('dist'))
      console.log(require('./dist/' + name).User === require('./src/user.entity.ts').User);`,
  });
  expect((await simulate(folder, { app })).lines()).toEqual(['true']);
});

test('an application on the host reaches and serves localhost, unlike one in a container @slow', async () => {
  const call = (to) =>
    `setTimeout(() => require('net').connect(${to}, () => console.log('ok')).on('error', (e) => console.log(e.code)), 300);`;
  const { app, users, folder } = plan(
    "services: { db: { image: postgres, ports: ['5433:5432'] } }",
    {
      'app.js': `require('net').createServer().listen(4100, 'localhost');${call("5433, 'localhost'")}`,
      'other.js': `require('net').createServer().listen(5432);${call("4100, 'app'")}`,
    },
    'infra/docker/compose.yaml',
  );
  expect(users.url).toContain('app:4100');
  for (const [hostPorts, outcome] of [
    [app.hostPorts, 'ok'],
    [undefined, 'ECONNREFUSED'],
  ]) {
    const { lines } = await simulate(folder, { app: { ...app, hostPorts }, db: { main: 'other.js' } });
    for (const name of ['app', 'db']) expect(lines(name)).toContain(outcome);
  }
  for (const hostPorts of [{ 1: 'db' }, { db: 'db:1' }, { 1: 'db:65536' }, ['db:1']])
    expect(() => startOf({ ...app, hostPorts }, 'app', folder)).toThrow(/app\.hostPorts/);
});

test("a script can wait at its exit for a logger's worker that polls with a timer @slow", async () => {
  const folder = project({
    'seed.js': `const { Worker, workerData } = require('worker_threads');
      const cells = workerData ?? new Int32Array(new SharedArrayBuffer(8));
      if (workerData) setInterval(() => cells[0] && Atomics.notify(cells, 1), 500);
      else {
        new Worker(__filename, { workerData: cells });
        process.on('exit', () => console.log(++cells[0], Atomics.wait(cells, 1, 0, 5), Atomics.wait(cells, 1, 0, 1000)));
        setTimeout(() => process.exit(), 200);
      }`,
  });
  expect((await simulate(folder, { app: { main: 'seed.js' } })).lines()).toEqual(['1 timed-out ok']);
});

test('of several example env files, the one that names the services is read', () => {
  const { app } = plan(WITH_DATABASE, {
    'env-example-a': 'KIND=a\nSTORE=mongodb://mongo:27017',
    'env-example-b': 'KIND=b\nSTORE=postgres://user@db:5432/shop',
    'env-example-c': 'KIND=c\nSTORE=localhost',
  });
  expect(parseEnv(app.files['.env']).KIND).toBe('b');
});
