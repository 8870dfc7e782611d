/** `orrery init --from`: the scenario that a Compose project becomes. */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, test } from '@jest/globals';
import { transformSync } from 'esbuild';
import * as fc from 'fast-check';
import { initFromCompose } from '../../cli/commands/init-from.ts';
import { prismaCommands } from '../../compose/commands/prisma.ts';
import { scenarioText } from '../../compose/scenario-text.ts';
import { EnvFiles } from '../../compose/env/secrets.ts';
import * as programs from '../../entries/programs.ts';
import { ConfigError } from '../../sim/index.ts';
import { temporaryFolder } from '../support/folders.ts';

const scratch = temporaryFolder('init-from');

/** Evaluates a scenario, and returns the arguments of its `machines` call. The real factories validate theirs. */
function argumentsIn(text, folder = '.') {
  const factory = (name) => (options) => {
    programs[name](options);
    return { [name]: options ?? {} };
  };
  const machines = (_world, entries, options) => ({ entries, ...options });
  const orrery = { defineScenario: (spec) => spec, holds() {}, s() {} };
  const names = ['postgres', 'redis', 's3', 'sqs', 'aws', 'kafka', 'httpLoad', 'smtp', 'httpStub'];
  const exports = {
    ...orrery,
    machines,
    envFile: programs.envFile,
    ...Object.fromEntries(names.map((name) => [name, factory(name)])),
  };
  const module = { exports: {} };
  const define = { 'import.meta.dirname': JSON.stringify(folder) };
  new Function('require', 'module', transformSync(text, { loader: 'ts', format: 'cjs', define }).code)(
    () => exports,
    module,
  );
  return {
    ...module.exports.default.build({ world: { uses: new Map() } }),
    spare: module.exports.default.nemesis.limits.spare,
  };
}

const APP = {
  'package.json': '{ "scripts": { "start": "node server.js", "migrate": "node migrate.js" } }',
  'server.js': '',
  'migrate.js': '',
  Dockerfile: 'FROM node:22\nWORKDIR /app\nCOPY . .\nCMD npm start',
};

function init(compose, files = APP, options = {}) {
  const folder = mkdtempSync(join(scratch, 'shop-'));
  for (const [name, text] of Object.entries({ ...files, 'compose.yaml': compose })) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  }
  const lines = [];
  initFromCompose({ folder, from: [folder], ...options }, { out: (line) => lines.push(line) });
  const text = readFileSync(join(folder, 'compose.orrery.ts'), 'utf8');
  return { folder, text, out: lines.join('\n'), ...argumentsIn(text, folder) };
}

const withApp = (services) => `services:\n  app: { build: . }\n${services}`;

test('a built service gets the command, folder and variables of its stage, and its replicas and names', () => {
  const Dockerfile = `ARG VERSION=22
    FROM node:\${VERSION} AS build
    WORKDIR /repo
    COPY . .
    FROM node:22-slim AS run
    ARG PORT=1
    ENV PORT=$PORT GREETING="hello world" \\
      # A comment.
      MODE=image
    WORKDIR /srv
    COPY --from=build /repo/apps/api/package*.json ./
    COPY --from=build --chown=node /repo/apps/api/dist ./dist
    ENTRYPOINT ["tini", "--"]
    CMD ["node", "/srv/dist/main.js"]
    FROM nginx`;
  const { entries, names } = init(
    `services:
      api:
        build: { context: ., target: run, args: { PORT: 8080 } }
        container_name: shop-api
        networks: { default: { aliases: [api.internal] } }
        environment: [MODE=compose]
        ports: ['9229:9229', '80:8080']
        healthcheck: { test: curl -f http://localhost:8080/health }
        restart: unless-stopped`,
    {
      Dockerfile,
      'apps/api/package.json': '{}',
      'apps/api/src/main.ts': '',
      'compose.override.yaml': 'services: { api: { deploy: { replicas: 3 } } }',
    },
  );
  expect(entries).toEqual({
    api: {
      command: 'node src/main.ts',
      cwd: 'apps/api',
      workdir: '/srv',
      instances: 3,
      node: { supervisor: expect.any(Object) },
      env: { PORT: '8080', GREETING: 'hello world', MODE: 'compose' },
    },
    users: { httpLoad: { url: 'http://api:8080/health', explore: true, openapi: true } },
  });
  expect(names).toEqual({ 'shop-api': 'api', 'api.internal': 'api' });
});

test('migrations in an entry script or a service of their own run first, and only once', () => {
  const { entries, setup, spare } = init(
    `x-node: &node { image: 'node:22', volumes: ['.:/code'], working_dir: /code, restart: on-failure }
services:
  db: { image: postgres }
  schema: { <<: *node, command: 'sh -c "npm ci && npx prisma migrate deploy && npm run migrate"' }
  api:
    <<: *node
    entrypoint: ./start.sh
    command: [npm, start]
    depends_on: { schema: { condition: service_completed_successfully } }`,
    {
      ...APP,
      'prisma/migrations/1_init/migration.sql': '',
      'start.sh': '#!/bin/sh\nset -e\nuntil nc -z db 5432; do sleep 1; done\nexport A=b\nnode migrate.js\nexec "$@"\n',
    },
  );
  expect(entries).toEqual({
    db: { postgres: { migrations: ['prisma/migrations/1_init/migration.sql'] } },
    api: { command: 'npm start', cwd: '.', workdir: '/code', env: { A: 'b' }, node: expect.any(Object) },
  });
  expect(setup).toEqual([
    { command: 'npm run migrate', cwd: '.', workdir: '/code' },
    { command: 'node migrate.js', cwd: '.', workdir: '/code', env: { A: 'b' } },
  ]);
  expect(spare).toBeUndefined();
});

test.each([
  ['package.json', '{ "prisma": { "schema": "db/schema", "seed": "node migrate.js" } }'],
  [
    'prisma.config.ts',
    "load({ path: '.env' }); export default { migrations: { path: join('db', 'migrations'), seed: 'node migrate.js' } }",
  ],
])("Prisma's migrations and seed command are read from %s", (file, text) => {
  const { entries, setup } = init(
    `services:
  db: { image: postgres }
  api: { build: ., command: 'sh -c "npx prisma migrate deploy && npx prisma migrate dev && npx prisma db seed && node server.js"' }`,
    { ...APP, [file]: text, 'db/migrations/1_init/migration.sql': '' },
  );
  expect(entries.db.postgres.migrations).toEqual(['db/migrations/1_init/migration.sql']);
  expect(setup).toMatchObject([{ command: 'node migrate.js' }]);
});

test('a Prisma project must have a generated client, and the pg adapter for the native engine', () => {
  const folder = mkdtempSync(join(scratch, 'prisma-'));
  const after = (name, text = '') => {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
    return prismaCommands(folder, 'add');
  };
  const generate = 'npx prisma generate';
  const add = 'add -E @prisma/adapter-pg@6.1.0';
  const schema = 'generator a { provider = "prisma-client-js" } datasource b { provider = "postgresql" }';
  const manifest = (range) => JSON.stringify({ dependencies: { '@prisma/client': range } });
  expect(after('package.json', manifest('^7.0.0'))).toEqual([]);
  expect(after('prisma/schema.prisma', schema)).toEqual([generate]);
  expect(after('package.json', manifest('^6.0.0'))).toEqual([expect.stringContaining('adapter-pg@'), generate]);
  expect(after('node_modules/@prisma/client/package.json', '{ "version": "6.1.0" }')).toEqual([generate]);
  expect(after('node_modules/@prisma/client/runtime/query_engine_bg.postgresql.js')).toEqual([add, generate]);
  expect(after('node_modules/.prisma/client/schema.prisma')).toEqual([add]);
  expect(after('node_modules/@prisma/adapter-pg/index.js')).toEqual([]);
});

test.each([
  ['a server does not wait for it', '', 'worker: { build: . }'],
  ['it calls a program', ', environment: { API_URL: "http://api:3000" }', ''],
])('a migration stays a machine if %s', (_, more, other) => {
  const { entries, setup } = init(`services:
  db: { image: postgres }
  migrate: { build: ., command: npm run migrate${more} }
  api: { build: ., depends_on: { migrate: { condition: service_completed_successfully } } }
  ${other}`);
  expect([setup, entries.api.startAfter]).toEqual([undefined, ['migrate']]);
});

test('a server does not wait for a worker in the background', () => {
  const { entries, spare } = init(
    'services: { app: { build: ., command: sh -c "node migrate.js; node worker.js & node server.js" } }',
    { ...APP, 'worker.js': '' },
  );
  expect(entries['app-step2']).toEqual({ command: 'node worker.js', cwd: '.', startAfter: ['app-step1'] });
  expect([entries.app.startAfter, spare]).toEqual([['app-step1'], ['app-step1']]);
});

test('databases get their users, init scripts and settings', () => {
  const { entries, out } = init(
    withApp(`  db:
    image: postgis/postgis:16-3.4
    command: postgres -c max_connections=20
    environment: { POSTGRES_USER: shop, POSTGRES_PASSWORD: pw }
    volumes: ['./sql:/docker-entrypoint-initdb.d', './seed.sql:/docker-entrypoint-initdb.d/0.sql:ro']
  other: { image: bitnami/postgresql, environment: { POSTGRESQL_DATABASE: d, POSTGRESQL_PASSWORD_FILE: /run/secrets/p } }
  cache:
    image: valkey/valkey
    command: valkey-server /etc/v.conf --requirepass pw --save "" --port 6380 --nonsense 1
    volumes: ['./v.conf:/etc/v.conf']
  queue: { image: 'redis:7', command: [--appendonly, 'yes'] }
  exporter: { image: oliver006/redis_exporter }`),
    { ...APP, 'sql/a.sql': '', 'sql/b.sh': '', 'seed.sql': '', 'v.conf': '# Small.\nmaxmemory 10mb\n' },
  );
  const migrations = ['seed.sql', 'sql/a.sql'];
  expect(entries.db.postgres).toEqual({
    user: 'shop',
    password: 'pw',
    maxConnections: 20,
    migrations,
  });
  expect(entries.other.postgres).toEqual({ database: 'd', password: 'secret' });
  expect(entries.cache.redis).toEqual({
    password: 'pw',
    persistence: 'none',
    maxMemory: '10mb',
    config: { port: '6380' },
  });
  expect(entries.queue.redis).toEqual({ persistence: 'aof-everysec' });
  for (const word of ['sql/b.sh', 'nonsense', 'exporter']) expect(out.split('Left out')[1]).toContain(word);
});

test('setup containers and scripts give buckets, queues and topics', () => {
  const { entries } = init(
    withApp(`  files: { image: minio/minio, command: server /data }
  buckets: { image: minio/mc, depends_on: [files], entrypoint: '/bin/sh -c "mc alias set m http://files:9000 a b; mc mb -p m/photos"' }
  cloud: { image: localstack/localstack, volumes: ['./init.sh:/etc/localstack/init/ready.d/init.sh'] }
  mq: { image: softwaremill/elasticmq-native, volumes: ['./mq.conf:/opt/elasticmq.conf'] }
  broker:
    image: confluentinc/cp-kafka
    environment: { KAFKA_ADVERTISED_LISTENERS: 'HOST://localhost:9092,INNER://broker:29092' }
  second: { image: confluentinc/cp-kafka }
  topics: { image: confluentinc/cp-kafka, command: kafka-topics --create --topic orders --partitions 3 }`),
    {
      ...APP,
      'init.sh': 'awslocal s3 mb s3://logs\nawslocal sqs create-queue \\\n  --queue-name jobs\n',
      'mq.conf': 'queues {\n  mail { delay = 0 seconds }\n  audit { fifo = true }\n}\naws { region = x }',
    },
  );
  expect(entries).toEqual({
    app: expect.any(Object),
    files: { s3: { buckets: ['photos'] } },
    cloud: {
      aws: { buckets: ['logs'], queues: ['jobs'], hosts: expect.arrayContaining(['localhost.localstack.cloud']) },
    },
    mq: { sqs: { queues: { mail: { delay: '0s' }, 'audit.fifo': {} } } },
    broker: { kafka: { brokers: 2, port: 29_092, topics: { orders: { partitions: 3 } } } },
  });
});

test('setup scripts can have loops, functions and variables, and what cannot be read is listed', () => {
  const script = String.raw`NAMES=(
      "one" two
    )
    for name in "@{NAMES[@]}"; do awslocal s3 mb "s3://$name"; done
    cat <<EOF
      it's text
EOF
    add() {
      local name=$1
      URL=$(awslocal sqs create-queue --queue-name $name-dead.fifo)
      ARN="$(awslocal sqs get-queue-attributes --queue-url "$URL" | jq -r .Attributes.QueueArn)"
      awslocal sqs create-queue --queue-name $name.fifo --attributes ContentBasedDeduplication=true,VisibilityTimeout=@{2:-9}
      awslocal sqs set-queue-attributes --queue-url http://localhost:4566/0/$name.fifo --attributes \
        "{\"RedrivePolicy\":\"{\\\"deadLetterTargetArn\\\":\\\"$ARN\\\",\\\"maxReceiveCount\\\":3}\"}"
    }
    add jobs
    awslocal sqs create-queue --queue-name "$(hostname)"`.replaceAll('@{', '${');
  const { entries, out } = init(
    `services:
      app: { build: ., environment: [AWS_ACCESS_KEY_ID, AWS_REGION=eu-west-1] }
      cloud: { image: localstack/localstack, volumes: ['./init.sh:/etc/localstack/init/ready.d/init.sh'] }
      mq: { image: softwaremill/elasticmq, volumes: ['./mq.conf:/opt/elasticmq.conf'] }`,
    {
      ...APP,
      'init.sh': script,
      'mq.conf': 'queues { a { defaultVisibilityTimeout = 2 minutes\n deadLettersQueue { name = "b" } } }',
    },
  );
  const jobs = { visibilityTimeout: '9s', contentBasedDeduplication: true, deadLetterQueue: 'jobs-dead.fifo' };
  expect(entries.cloud.aws).toEqual({
    hosts: expect.any(Array),
    buckets: ['one', 'two'],
    queues: { 'jobs-dead.fifo': {}, 'jobs.fifo': { ...jobs, maxReceiveCount: 3 } },
  });
  expect(entries.mq.sqs.queues).toEqual({ a: { visibilityTimeout: '120s', deadLetterQueue: 'b' } });
  expect(entries.app.env).toEqual({ AWS_ACCESS_KEY_ID: 'test', AWS_REGION: 'eu-west-1' });
  expect(out).toMatch(/- cloud: .*hostname/);
});

test('clients get the ports on which PostgreSQL and Kafka listen, and the database of their migrations', () => {
  const { entries, names } = init(
    `services:
      db: { image: postgres, command: -p 5433 }
      kafka: { image: apache/kafka, environment: { KAFKA_ADVERTISED_LISTENERS: 'A://kafka:19092' } }
      kafka-1: { image: apache/kafka }
      kafka-2: { image: apache/kafka }
      app:
        build: .
        command: sh -c "npx drizzle-kit migrate && npm start"
        environment: [DATABASE_URL=postgres://db:1@db:5433/shop, PGHOST=db, PGPORT=5433, 'BROKERS=kafka-1:1,kafka-2:2']`,
    { ...APP, 'drizzle.config.ts': "export default { out: './sql' }", 'sql/0000_a.sql': '' },
  );
  expect(entries.db.postgres).toEqual({ database: 'shop', migrations: ['sql/0000_a.sql'] });
  expect(entries.app.env).toEqual({
    DATABASE_URL: 'postgres://db:1@db:5432/shop',
    PGHOST: 'db',
    PGPORT: '5432',
    BROKERS: 'kafka-1:19092,kafka-2:19092',
  });
  expect(names).toBeUndefined();
});

test('a proxy with one route is a DNS name, and one with several is left out', () => {
  const compose = `services:
    a: { build: ., environment: { SELF: 'http://proxy/x' } }
    b: { build: . }
    proxy: { image: nginx, ports: ['80:80'], volumes: ['./nginx.conf:/etc/nginx/nginx.conf'] }`;
  const one = init(compose, {
    ...APP,
    'nginx.conf': 'upstream u {\nserver a:3000;\nserver b:3000;\n}\nproxy_pass http://u;',
  });
  expect(one.names).toEqual({ proxy: ['a', 'b'] });
  expect(one.entries.a.env).toEqual({ SELF: 'http://proxy:3000/x' });
  expect(one.entries.users.httpLoad.url).toEqual(['http://a:3000/', 'http://b:3000/']);
  const two = init(compose, { ...APP, 'nginx.conf': 'proxy_pass http://a:3000;\nproxy_pass http://b:4000;' });
  expect(two.names).toBeUndefined();
  expect([two.entries.users, two.entries['b-users']].map((load) => load.httpLoad.url)).toEqual([
    'http://a:3000/',
    'http://b:4000/',
  ]);
});

test('an application that runs on the host reaches the services by their names', () => {
  const { entries } = init(
    `services: { db: { image: postgres, ports: ['5433:5432'] }, kv: { image: redis, ports: ['6379:6379'] } }`,
    {
      ...APP,
      '.env.example': 'DATABASE_URL=postgres://localhost:5433/postgres\nREDIS_HOST=127.0.0.1\nPORT=4000',
    },
  );
  expect(entries.app.env).toEqual({ DATABASE_URL: 'postgres://db:5432/postgres', REDIS_HOST: 'kv', PORT: '4000' });
  expect(entries.users.httpLoad.url).toBe('http://app:4000/');
});

test('the default of PORT is found in any source file', () => {
  const files = { ...APP, 'src/boot.js': 'const port = process.env.PORT || 4100;' };
  expect(init('services: { db: { image: postgres } }', files).entries.users.httpLoad.url).toBe('http://app:4100/');
});

test("the project's own published image runs from the sources, and a process manager is replaced by its script", () => {
  const { entries } = init(
    'services: { db: { image: redis }, web: { image: ghcr.io/acme/shop:1, environment: [A=b] } }',
    {
      'package.json': '{ "name": "@acme/shop", "scripts": { "start": "pm2 start pm2.json" } }',
      'pm2.json': '{ "apps": [{ "script": "server.js" }] }',
      'server.js': '',
    },
  );
  expect(entries).toEqual({ db: { redis: {} }, web: { command: 'node server.js', cwd: '.', env: { A: 'b' } } });
});

test('no secret of the shell or of an env file is written or printed, and passwords still match', () => {
  process.env.ORRERY_TEST_TOKEN = 'hunter2-of-the-shell';
  const { entries, text, out } = init(
    `services:
      db: { image: postgres, environment: { POSTGRES_PASSWORD: '\${DB_PASSWORD}' } }
      app: { build: ., env_file: app.env, environment: [ORRERY_TEST_TOKEN, 'COPY=\${ORRERY_TEST_TOKEN}'] }`,
    {
      ...APP,
      '.env': 'DB_PASSWORD=hunter2@db',
      'app.env': `DATABASE_URL=postgres://postgres:hunter2%40db@db/postgres\nexport STRIPE_KEY='hunter2'\nTOKEN_TTL=3600
        PRIVATE_KEY="line\nhunter2"\nHOOK=https://example.test/x?token=hunter2\nOTHER=${'hunter2'.repeat(6)}`,
    },
  );
  delete process.env.ORRERY_TEST_TOKEN;
  expect(text + out).not.toContain('hunter2');
  expect(entries.db.postgres.password).toBe('hunter2@db');
  expect(entries.app.env).toMatchObject({
    DATABASE_URL: 'postgres://postgres:hunter2%40db@db/postgres',
    PRIVATE_KEY: 'line\nhunter2',
  });
  expect(entries.app.env.TOKEN_TTL).toBe('3600');
});

test('everything that is left out is listed in the terminal and in the scenario', () => {
  const { text, out, entries } = init(
    withApp(`  docs: { image: couchdb }
  debug: { build: ., profiles: [tools] }
  web: { build: ., command: vite }
  api: { build: ., environment: { URL: 'http://docs/x' }, extra_hosts: ['a:10.1.1.1'] }`),
  );
  expect(Object.keys(entries)).toEqual(['app', 'api']);
  for (const part of [/- docs: /, /- debug: .*tools/, /- web: .*vite/, /- api: .*docs/, /- api: .*extra_hosts/])
    for (const shown of [text, out]) expect(shown).toMatch(part);
});

test('any text of the project stays data @slow', async () => {
  const text = fc.string({
    unit: fc.oneof(fc.constantFrom(...'\'"\\`$\n\r\u2028*/{}'), fc.string({ unit: 'binary', maxLength: 1 })),
  });
  const property = fc.property(text, text, (key, value) => {
    const entries = [{ name: key, options: { env: { [key]: value } } }];
    const written = scenarioText({
      name: 'a',
      seconds: 1,
      checks: [],
      unsupported: [],
      entries,
      setup: [],
      names: {},
      jobs: [],
      envFiles: new EnvFiles({}, ''),
      notes: [`${value}\nthrow 1`],
    });
    expect(argumentsIn(written).entries).toEqual({ [key]: { env: { [key]: value } } });
  });
  await fc.assert(property, { seed: 1, numRuns: 30 });
});

test('services restart as their containers do', () => {
  const { entries } = init(withApp('  db: { image: postgres, restart: always }\n  kv: { image: redis }'));
  expect([entries.db.postgres, entries.kv.redis]).toEqual([{ node: { supervisor: expect.any(Object) } }, {}]);
});

test('packages count as installed only if they are there', () => {
  const files = { ...APP, 'package.json': '{ "main": "server.js", "dependencies": { "absent": "1" } }' };
  const outWith = (name) => init(withApp(''), { ...files, [`node_modules/${name}/package.json`]: '{}' }).out;
  expect(outWith('orrery')).toMatch(/- app: install/);
  expect(outWith('absent')).not.toMatch(/- app: install/);
});

test('the scenario follows its env files, also for values that are interpolated, rewritten or in a command', () => {
  const dotenv = (word) =>
    `SIZE=${word.length}\nREGION=${word}\nAPI_KEY=${word}-1\nSMTP_HOST=localhost\n# ${word}-old\n`;
  const appEnv = (word) => `DATABASE_URL=postgres://app:${word}%2F2@host.docker.internal:5433/shop\n`;
  const { folder, text, out } = init(
    `services:
      db: { image: postgres, ports: ['5433:5432'] }
      app:
        build: .
        command: node server.js --key=\${API_KEY}
        env_file: app.env
        environment:
          POOL: \${SIZE}
          BUCKET: 'a\`$\${b}-\${REGION}'`,
    { ...APP, '.env': dotenv('orchid'), 'app.env': appEnv('orchid') },
  );
  expect(text + out).not.toContain('orchid');
  writeFileSync(join(folder, '.env'), dotenv('tulip'));
  writeFileSync(join(folder, 'app.env'), appEnv('tulip'));
  expect(argumentsIn(text, folder).entries.app).toMatchObject({
    command: expect.stringContaining('--key=tulip-1'),
    env: { POOL: '5', BUCKET: 'a`${b}-tulip', DATABASE_URL: 'postgres://app:tulip%2F2@db:5432/shop' },
    files: { '.env': dotenv('tulip').replace('localhost', 'mail') },
  });
  writeFileSync(join(folder, '.env'), '');
  expect(() => argumentsIn(text, folder)).toThrow(ConfigError);
  rmSync(join(folder, '.env'));
  expect(() => argumentsIn(text, folder)).toThrow(/there is no/);
});

test('settings that are named like secrets, and secrets of equal length, reach the program as written', () => {
  const env = { BCRYPT_SALT: '12', TLS_KEY: 'tls/a.pem', A_SECRET: 'first-0001', B_SECRET: 'other-0002' };
  const lines = Object.entries(env).map(([name, value]) => `${name}=${value}\n`);
  const { entries } = init('services: { app: { build: ., env_file: app.env } }', { ...APP, 'app.env': lines.join('') });
  expect(entries.app.env).toEqual(env);
});

test('an existing scenario is kept', () => {
  const { folder, text } = init(withApp(''));
  writeFileSync(join(folder, 'compose.yaml'), withApp('  db: { image: postgres }'));
  expect(() => initFromCompose({ folder, from: [folder] }, { out() {} })).toThrow(ConfigError);
  expect(readFileSync(join(folder, 'compose.orrery.ts'), 'utf8')).toBe(text);
});

test.each([
  ['', /Compose file/],
  ['services: [', /compose\.yaml:1/],
  ['services: { a: 1 }', /services\.a/],
  ['services: { "a b": { build: . } }', /"a b"/],
  ['apiVersion: v1\nkind: Pod', /orrery import/],
  ['services: { a: { image: mongo } }', /Node service[^]*MongoDB/],
])('bad input is rejected: %j', (compose, message) => {
  expect(() => init(compose)).toThrow(message);
});
