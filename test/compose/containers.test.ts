/** Containers at run time: small Compose projects are planned, and their programs run. */
import { expect, test } from '@jest/globals';
import { readPlan } from '../../cli/compose/read-plan.ts';
import { crash, kill, terminate } from '../../sim/index.ts';
import { temporaryProjects } from '../programs/project.ts';
import { simulate } from '../programs/simulate.ts';

const project = temporaryProjects();
const DOCKERFILE = 'FROM node:22\nWORKDIR /app\nCOPY . .';

/** A service with `run` is built, and runs that code. */
function plan(services, { files = {}, ...top } = {}) {
  const sources = {};
  const built = Object.entries(services).map(([name, { run, ...rest }]) => {
    if (run === undefined) return [name, rest];
    sources[`${name}.js`] = `const fs = require('fs');\n${run}`;
    return [name, { build: '.', command: ['node', `${name}.js`], ...rest }];
  });
  const compose = { services: Object.fromEntries(built), ...top };
  const folder = project({ Dockerfile: DOCKERFILE, 'compose.yaml': compose, ...sources, ...files });
  const planned = readPlan([`${folder}/compose.yaml`], folder);
  return { ...planned, folder, containers: planned.options.containers };
}

function run({ folder, entries, containers }, options = {}) {
  const programs = entries.flatMap(({ name, factory, options: own }) => (factory === undefined ? [[name, own]] : []));
  return simulate(folder, Object.fromEntries(programs), { settings: { containers, defaultChecks: true }, ...options });
}

const IDLE = 'setInterval(() => {}, 1e6);';
const code = (call) => `try { ${call}; console.log('ok'); } catch (error) { console.log(error.code); }`;
const exits = (status) => `console.log('start'); process.exitCode = ${status};`;
const undecided = ({ verdicts }) => verdicts.filter(({ status }) => status !== 'held').map(({ check }) => check);

test('a restart policy decides which exits are followed by a start, and how often @slow', async () => {
  const planned = plan({
    done: { run: exits(0), restart: 'on-failure' },
    limited: { run: exits(1), restart: 'on-failure:2' },
    deployed: {
      run: exits(1),
      restart: 'no',
      deploy: { restart_policy: { condition: 'on-failure', max_attempts: 1 } },
    },
    always: { run: exits(0), restart: 'unless-stopped' },
    never: { run: exits(1) },
    seed: { run: exits(1), restart: 'on-failure:3' },
  });
  const { lines } = await run(planned, { duration: '2s', faults: [crash({ node: 'done', at: '1s', for: '100ms' })] });
  const starts = planned.entries.map(({ name }) => [name, lines(name).length]);
  expect(Object.fromEntries(starts)).toEqual({ done: 1, limited: 3, deployed: 2, always: 5, never: 1, seed: 4 });
}, 30_000);

test('containers see the same files in a volume, at their own paths, and nothing else of each other', async () => {
  const { lines } = await run(
    plan(
      {
        writer: {
          volumes: ['uploads:/data', './logs:/var/logs', '/scratch'],
          run: `setTimeout(() => {
          fs.mkdirSync('/data/a');
          for (const path of ['/data/a/b.js', '/var/logs/new', '/scratch/c', '/tmp/d']) fs.writeFileSync(path, 'exports.n = 7');
          ${code("fs.renameSync('/tmp/d', '/data/d')")}
        }, 100); ${IDLE}`,
        },
        reader: {
          volumes: ['uploads:/mnt/in:ro', '.:/app', '/scratch'],
          run: `fs.watch('/mnt/in', (_, name) => console.log('changed', name, Math.round(performance.now() / 100)));
          setTimeout(() => {
            console.log(require('/mnt/in/a/b.js').n, fs.realpathSync('/mnt/in/a/../a/b.js'));
            console.log(fs.readdirSync('logs').join(), fs.readdirSync('/scratch').length, fs.existsSync('/tmp/d'));
            ${code("fs.writeFileSync('/mnt/in/a/b.js', '')")}
          }, 2000);`,
        },
        heir: { volumes_from: ['writer'], run: "setTimeout(() => console.log(fs.existsSync('/scratch/c')), 2000)" },
      },
      { files: { 'logs/old': '' }, volumes: { uploads: null } },
    ),
    { faults: [crash({ node: 'writer', at: '1s' })] },
  );
  expect(lines('writer')).toEqual(['EXDEV']);
  expect(lines('reader')).toEqual(['changed a 1', '7 /mnt/in/a/b.js', 'new,old 0 false', 'EROFS']);
  expect(lines('heir')).toEqual(['true']);
}, 30_000);

test('replicas share a volume and its SQLite database, and a restart empties only a tmpfs', async () => {
  const planned = plan(
    {
      app: {
        deploy: { replicas: 2 },
        volumes: ['data:/data'],
        tmpfs: ['/cache:size=1m'],
        run: `const db = new (require('node:sqlite').DatabaseSync)('/data/db');
        db.exec('pragma journal_mode = wal; create table if not exists starts (n); insert into starts values (1)');
        console.log(db.prepare('select count(*) n from starts').get().n, fs.existsSync('/cache/a'), fs.existsSync('/tmp/a'));
        for (const path of ['/cache/a', '/tmp/a']) fs.writeFileSync(path, '');
        setTimeout(() => db.exec('begin immediate'), process.env.HOSTNAME === 'app-2' ? 1500 : 1e6); ${IDLE}`,
      },
    },
    { volumes: { data: null } },
  );
  const faults = [
    kill({ node: 'app-1', at: '1s', for: '100ms' }),
    crash({ node: 'app-2', at: '2s' }),
    kill({ node: 'app-1', at: '3s', for: '100ms' }),
  ];
  const { lines } = await run(planned, { faults });
  const counts = (node) => lines(node).filter((line) => /^\d/.test(line));
  expect(counts('app-1')).toEqual(['1 false false', '3 false true', '4 false true']);
  expect(counts('app-2')).toEqual(['2 false false']);
}, 30_000);

test('a program is at its WORKDIR, with the files that are copied, mounted or granted to it alone', async () => {
  const show = "console.log(process.cwd(), require('./config.js'), fs.readdirSync('conf').join(), process.env.PLACE);";
  const read = (path) => `console.log(fs.readFileSync('${path}', 'utf8'));`;
  const { lines } = await run(
    plan(
      {
        copied: {
          run: show + read('/usr/src/app/lib.js') + read('/etc/app/extra'),
          command: 'node --env-file=.env copied.js',
        },
        mounted: {
          volumes: ['.:/usr/src/app', './docker/config.js:/usr/src/app/config.js', './docker/conf:/usr/src/app/conf'],
          secrets: ['token'],
          configs: [{ source: 'motd', target: '/etc/motd' }],
          run: show + read('/run/secrets/token') + read('/etc/motd'),
        },
        plain: { volumes: ['.:/usr/src/app'], run: show },
      },
      {
        secrets: { token: { file: './docker/conf/extra' } },
        configs: { motd: { content: 'welcome' } },
        files: {
          Dockerfile:
            'FROM node:22\nWORKDIR /usr/src/app\nCOPY . .\nCOPY docker/env .env\nCOPY docker/conf conf\nCOPY docker/conf/extra /etc/app/',
          'config.js': "module.exports = 'laptop'",
          'lib.js': 'exports.a = 1',
          '.env': 'PLACE=laptop',
          'conf/usual': '',
          'docker/env': 'PLACE=image',
          'docker/config.js': "module.exports = 'mount' + require('./lib.js').a",
          'docker/conf/extra': 'abc',
        },
      },
    ),
  );
  expect(lines('copied')).toEqual(['/usr/src/app laptop extra,usual image', 'exports.a = 1', 'abc']);
  expect(lines('mounted')).toEqual(['/usr/src/app mount1 extra undefined', 'abc', 'welcome']);
  expect(lines('plain')).toEqual(['/usr/src/app laptop usual undefined']);
}, 30_000);

test("the steps of an entry script see each other's files", async () => {
  const files = { 'first.js': "require('fs').writeFileSync('made', 'yes')" };
  const api = { run: "console.log(fs.readFileSync('made', 'utf8'))", command: 'sh -c "node first.js && node api.js"' };
  expect((await run(plan({ api }, { files }))).lines('api')).toEqual(['yes']);
}, 30_000);

test('a package keeps its place in a mounted repository', async () => {
  const api = { image: 'node', working_dir: '/repo/api', volumes: ['.:/repo'], command: 'node main.js' };
  const main =
    "console.log(__dirname, require('../lib/a.js') === require('/repo/lib/a.js'), require('fs').existsSync('../lib'))";
  const { lines } = await run(
    plan({ api }, { files: { 'api/package.json': {}, 'api/main.js': main, 'lib/a.js': '' } }),
  );
  expect(lines('api')).toEqual(['/repo/api true true']);
}, 30_000);

test('a dependent starts when the health check first succeeds, and never after its retries have failed', async () => {
  const server = (ms) =>
    `require('http').createServer((_, response) => response.writeHead(performance.now() > ${ms} ? 200 : 503).end()).listen(80)`;
  const after = (name, condition = 'service_healthy') => ({
    run: 'console.log(Math.round((Date.now() - Date.UTC(2030, 0)) / 1000))',
    depends_on: { [name]: { condition } },
  });
  const healthcheck = { test: 'wget -q --spider http://localhost/ready || exit 1', interval: '1s', retries: 3 };
  const result = await run(
    plan({
      http: { run: server(1500), healthcheck },
      late: { run: server(3500), healthcheck },
      file: {
        run: `setTimeout(() => fs.writeFileSync('ready', ''), 2500); ${IDLE}`,
        healthcheck: { test: ['CMD', 'test', '-f', 'ready'] },
      },
      a: after('http'),
      b: after('late'),
      c: after('file'),
      d: after('c', 'service_started'),
    }),
  );
  expect(['a', 'b', 'c', 'd'].map(result.lines)).toEqual([['2'], [], ['3'], ['3']]);
  expect(undecided(result)).toEqual(['b starts']);
}, 30_000);

test.each([
  ['curl -fsS localhost:$$PORT/up || exit 1', { port: 81, path: '/up' }],
  ['curl http://127.0.0.1:$${OTHER:-82}/up', { port: 82 }],
  ['nc -z localhost 83', { port: 83 }],
  ['node probe.js', { port: 81, path: '/ready' }],
  [`node -e "fetch('http://localhost:84/a').then((r) => process.exit(r.ok ? 0 : 1))"`, { port: 84, path: '/a' }],
  ['./unknown', { port: 81 }],
])('the health check %j is %j', (command, expected) => {
  const files = { 'probe.js': "require('http').get({ port: process.env.PORT || 1, path: '/ready' })" };
  const api = { run: '', environment: { PORT: 81 }, healthcheck: { test: command } };
  const { containers } = plan(
    { api, web: { run: '', depends_on: { api: { condition: 'service_healthy' } } } },
    { files },
  );
  expect(containers.api.healthcheck).toEqual({ ...expected, within: '90s', ...(expected.path && { retries: 3 }) });
});

test('a server refuses connections while it starts, which only a program without a way to recover fails', async () => {
  const connect = "require('net').connect(80, 'db', () => console.log('connected'))";
  const planned = plan({
    db: { run: "require('net').createServer().listen(80)" },
    once: { run: connect },
    guessed: { run: connect, ports: ['1:1'] },
    restarted: { run: connect, restart: 'on-failure' },
    retries: { run: `const again = () => ${connect}.on('error', () => setTimeout(again, 300)); again();` },
    waits: { run: connect, depends_on: { db: { condition: 'service_healthy' } } },
  });
  planned.containers.db.startsIn = '800ms';
  const result = await run(planned);
  for (const name of ['guessed', 'restarted', 'retries', 'waits']) expect(result.lines(name).at(-1)).toBe('connected');
  expect(undecided(result)).toEqual(['once starts']);
  expect(result.diagnostics).toMatchObject([
    { code: 'early-start', subject: 'once' },
    { code: 'early-start', subject: 'guessed' },
  ]);
}, 30_000);

test('a program waits for a database only if its files say so', () => {
  const healthy = { db: { condition: 'service_healthy' } };
  const { containers } = plan(
    {
      db: { image: 'postgres' },
      early: { run: '', depends_on: ['db'] },
      healthy: { run: '', depends_on: healthy },
      script: { run: '', command: 'sh start.sh' },
      tool: { image: 'busybox', depends_on: healthy },
      indirect: { run: '', depends_on: ['tool'] },
    },
    { files: { 'start.sh': 'sleep 5\nexec node script.js' } },
  );
  expect(containers.db.startsIn).toBeDefined();
  expect(containers.early.dependsOn).toBeUndefined();
  for (const name of ['healthy', 'script', 'indirect']) expect(containers[name].dependsOn).toEqual({ db: 'healthy' });
});

test('a database and its client get the same password from a secret', () => {
  const db = { image: 'postgres', secrets: ['pw'], environment: { POSTGRES_PASSWORD_FILE: '/run/secrets/pw' } };
  const { entries } = plan(
    { db, api: { run: '', secrets: ['pw'] } },
    { secrets: { pw: { file: 'pw.txt' } }, files: { 'pw.txt': 'marigold\n' } },
  );
  expect(entries.map(({ options }) => options.password ?? options.mounts)).toEqual([
    'marigold',
    { '/run/secrets/pw': 'pw.txt' },
  ]);
});

test('the stop signal reaches a program only through process 1, and SIGKILL follows after the grace period', async () => {
  const ticks = 'setInterval(() => console.log(Math.round(performance.now() / 1000)), 999);';
  const handles = `${ticks} for (const name of ['SIGTERM', 'SIGINT']) process.on(name, () => { console.log(name); process.exit(); });`;
  const services = {
    handler: { run: handles },
    other: { run: handles, stop_signal: 'INT' },
    deaf: { run: ticks, stop_grace_period: '3s' },
    tini: { run: ticks, init: true },
    shell: { run: handles, command: 'sh start.sh' },
    both: { run: handles, command: 'sh start.sh', init: true },
  };
  const faults = Object.keys(services).map((node) => terminate({ node, at: '1.5s' }));
  const result = await run(plan(services, { files: { 'start.sh': 'node shell.js' } }), { faults, duration: '13s' });
  const last = Object.keys(services).map((name) => [name, result.lines(name).at(-1)]);
  expect(Object.fromEntries(last)).toEqual({
    handler: 'SIGTERM',
    other: 'SIGINT',
    deaf: '4',
    tini: '1',
    shell: '11',
    both: '1',
  });
  expect(result.faults.find(({ text }) => text.includes('deaf')).text).toMatch(/\b3 ?s/);
}, 30_000);

test('the name of a container resolves unless its process has stopped', async () => {
  const lookups = `setInterval(() => require('dns').lookup('prices', (error) => console.log(error?.code ?? 'found')), 1000)`;
  const faults = [kill({ node: 'prices', at: '1.5s', for: '1s' }), crash({ node: 'prices', at: '3.5s' })];
  const { lines, diagnostics } = await run(plan({ api: { run: lookups }, prices: { run: IDLE } }), {
    faults,
    duration: '4.5s',
  });
  expect(lines('api')).toEqual(['found', 'ENOTFOUND', 'found', 'found']);
  expect(diagnostics).toEqual([]);
}, 30_000);

test.each([
  [{ web: {} }, 'containers'],
  [{ api: { restart: 'sometimes' } }, 'api.restart'],
  [{ api: { dependsOn: { db: 'healthy' } } }, 'api.dependsOn'],
  [{ api: { volumes: { data: {} } } }, 'api.volumes'],
  [{ api: { healthcheck: { path: '/' } } }, 'api.healthcheck.port'],
  [{ api: { stopSignal: 'TERM' } }, 'api.stopSignal'],
])(
  'the containers %j are rejected',
  async (containers, place) => {
    await expect(run({ ...plan({ api: { run: '' } }), containers })).rejects.toThrow(place);
  },
  30_000,
);

/** Runs `script`, kills its container after a second, and starts it again. */
async function restarted(script, steps, { web = '' } = {}) {
  const sources = Object.entries({ ...steps, 'web.js': `${web}\nconsole.log('web'); ${IDLE}` });
  const files = Object.fromEntries(sources.map(([name, text]) => [name, `const fs = require('fs');\n${text}`]));
  const api = { build: '.', restart: 'always', volumes: ['vol:/v'], entrypoint: ['sh', '-c', script] };
  const planned = plan({ api }, { files, volumes: { vol: null } });
  const faults = [kill({ node: 'api', at: '1s', for: '100ms' })];
  const result = await run(planned, { duration: '2s', faults });
  return { result, lines: result.lines, notes: planned.notes.join('\n') };
}

const LOCKS = { web: "fs.writeFileSync('/v/lock', '', { flag: 'wx' });" };
const UNLOCK = { 'unlock.js': "fs.rmSync('/v/lock', { force: true }); console.log('unlock');" };

test('a restart repeats the programs of the entry script @slow', async () => {
  const cleared = await restarted('node unlock.js && exec node web.js', UNLOCK, LOCKS);
  expect(cleared.lines('api')).toEqual(['web', 'unlock', 'web']);
  const prep = { 'prep.js': "fs.mkdirSync('/v/x')" };
  const looping = await restarted('node prep.js && exec node web.js', prep);
  expect(looping.lines('api').filter((line) => line === 'web')).toEqual(['web']);
  expect(undecided(looping.result)).toContain('no program dies of an uncaught error');
}, 30_000);

test.each([
  'rm -f /v/lock; mkdir -p /tmp/a/b; touch /tmp/a/b/c; exec node web.js',
  '[ -f /v/lock ] && rm /v/lock; rm -rf /tmp/a; mkdir -p /tmp/a/b && touch /tmp/a/b/c && exec node web.js',
])('file commands take effect at each start: %s @slow', async (script) => {
  const { lines } = await restarted(script, {}, { web: `${LOCKS.web} fs.unlinkSync('/tmp/a/b/c');` });
  expect(lines('api')).toEqual(['web', 'web']);
});

test('a step that a restart omits gets a note, and a warning if the restart fails @slow', async () => {
  const script = '[ -f /app/done ] || node unlock.js; rm -f /v/l*; exec node web.js';
  const failed = await restarted(script, UNLOCK, LOCKS);
  expect(failed.notes).toMatch(/"node unlock.js" is not repeated/);
  expect(JSON.stringify(failed.result)).toMatch(/may be a false alarm.*api-step1; rm -f/);
  expect(JSON.stringify((await restarted(script, UNLOCK)).result)).not.toMatch(/false alarm/);
}, 30_000);

test.each([
  ['node m.js || true; exec node web.js', 2],
  ['node m.js; exec node web.js', 2],
  ['set -e; node m.js; exec node web.js', 0],
  ['node m.js && exec node web.js', 0],
])('after a failed step, "%s" starts its server %i times @slow', async (script, count) => {
  const { lines, result } = await restarted(script, { 'm.js': "throw new Error('no')" });
  expect(lines('api').filter((line) => line === 'web')).toHaveLength(count);
  expect(undecided(result).length === 0).toBe(count > 0);
});

test('a container has its host name, and the default name that another mentions @slow', async () => {
  const api = { hostname: 'front', run: "console.log(require('os').hostname(), process.env.HOSTNAME)" };
  const planned = plan({ api, job: { run: '', environment: { URL: 'http://shop-api-1:80' } } }, { name: 'shop' });
  expect(planned.names).toEqual({ front: 'api', 'shop-api-1': 'api' });
  expect((await run(planned)).lines('api')).toEqual(['front front']);
});

test('a max_attempts that Docker rejects gets a note, and a script that starts nothing is named', () => {
  const deploy = { restart_policy: { condition: 'any', max_attempts: 2 } };
  expect(plan({ api: { run: '', deploy } }).notes.join()).toMatch(/max_attempts/);
  const api = { run: '', entrypoint: ['sh', '-c', ': $${NEED:?}; exec node api.js'] };
  expect(() => plan({ api })).toThrow(/command of api starts none[^]*NEED/);
});

test('a step that the script retries is not an allowed failure', () => {
  const script = 'for i in 1 2 3; do node api.js && break; done; exec node api.js serve';
  expect(plan({ api: { run: '', entrypoint: ['sh', '-c', script] } }).containers['api-step1'].mayFail).toBeUndefined();
});

test("files in root's home get a note unless HOME is set", () => {
  const notes = (environment) => plan({ api: { run: '', volumes: ['./conf:/root/.conf'], environment } }).notes.join();
  expect([notes({}), notes({ HOME: '/root' })].map((text) => text.includes('HOME='))).toEqual([true, false]);
});

test('a restart_policy without a condition never restarts, even beside restart', () => {
  const { containers, notes } = plan({
    api: { run: '', restart: 'always', deploy: { restart_policy: { max_attempts: 3 } } },
  });
  expect(containers).toEqual(plan({ api: { run: '', restart: 'no' } }).containers);
  expect(notes.join()).toMatch(/condition/);
});

test.each([{ links: ['api:backend'] }, { volumes_from: ['api:ro'] }, { network_mode: 'service:api' }])(
  '%j implies depends_on',
  (setting) => {
    expect(plan({ api: { run: '' }, web: { run: '', ...setting } }).containers.web.dependsOn).toEqual({
      api: 'started',
    });
  },
);

test('the time that failed health checks take extends their limit', async () => {
  const healthcheck = { test: 'wget -q http://localhost/', interval: '100ms', timeout: '1s', retries: 3 };
  const server = (ignored) => ({
    run: `let count = 0; require('http').createServer((_, response) => ++count > ${ignored} && response.end()).listen(80)`,
    healthcheck,
  });
  const after = (name) => ({ run: "console.log('up')", depends_on: { [name]: { condition: 'service_healthy' } } });
  const { lines } = await run(plan({ slow: server(2), stuck: server(3), a: after('slow'), b: after('stuck') }));
  expect(['a', 'b'].map(lines)).toEqual([['up'], []]);
}, 30_000);
