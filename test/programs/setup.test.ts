/** Set-up steps run once, and every run starts with the state that they leave in the services. */
import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { expect, test } from '@jest/globals';
import { temporaryProjects } from './project.ts';

const project = temporaryProjects();

/** Returns a project whose `run` starts a new process, as a later search would. */
function projectWith(services, setup, files) {
  const folder = project({
    ...files,
    node_modules: { link: resolve('node_modules') },
    'scenario.ts': `import { always, defineScenario, holds, choice } from 'orrery';
      import { aws, machines, postgres, redis } from 'orrery/programs';
      export default defineScenario({
        name: 'shop', question: 'Is it prepared?', duration: '2s', recovery: false, expect: holds(),
        params: { v: choice('a', ['a', 'b', 'c', 'd', 'e', 'f', 'g']) }, checks: () => [always('runs', () => true)],
        build: ({ world, params: { v } }) => machines(world, { ${services}, app: { main: 'app.js' } }, { setup: ${setup} }),
      });`,
    'driver.mjs': `import { writeFileSync } from 'node:fs';
      import { runFile } from ${JSON.stringify(resolve('dist/programs/index.js'))};
      const results = [];
      for (const { write, ...options } of JSON.parse(process.argv[2])) {
        if (write) writeFileSync(...write);
        results.push(await runFile('scenario.ts', options).then(
          ({ digest, uses, output }) => ({ digest, uses, lines: output.lines.filter(({ node }) => node === 'app').map(({ text }) => text) }),
          ({ message }) => message));
      }
      console.log(JSON.stringify(results));`,
  });
  const home = project({});
  const cache = join(home, 'orrery/setup');
  const entries = () => readdirSync(cache).map((name) => join(cache, name));
  const run = (runs = [{}], XDG_CACHE_HOME = home) => {
    const options = { cwd: folder, env: { ...process.env, XDG_CACHE_HOME }, encoding: 'utf8' };
    return JSON.parse(execFileSync(process.execPath, ['driver.mjs', JSON.stringify(runs)], options));
  };
  const write = (name, text) => writeFileSync(join(folder, name), text);
  return { folder, run, write, entries, writeTimes: () => entries().map((file) => statSync(file).mtimeMs) };
}

const command = (text) =>
  `const socket = require('net').connect(6379, 'cache'); socket.write(${text} + '\\r\\n');
   socket.on('data', (reply) => { console.log(String(reply).trim().split('\\r\\n').at(-1)); socket.end(); });`;

const seeded = () =>
  projectWith('cache: redis({ replicas: 1 })', "{ main: 'seed.js', env: { V: v } }", {
    'seed.js': `const fs = require('fs');
      const parts = [process.env.V, require('./word'), fs.existsSync('flag'), ...fs.readdirSync('data').map((name) => fs.readFileSync('data/' + name))];
      ${command("'SELECT 2\\r\\nSET key ' + parts.join()")}`,
    'word.json': '"json"',
    'data/1': 'x',
    'app.js': command("'SELECT 2\\r\\nGET key'"),
  });

test('a result is the same with a cold, warm, corrupt or unwritable cache @slow @long', () => {
  const { folder, run, write, entries, writeTimes } = seeded();
  const cold = run();
  expect(cold[0].lines).toEqual(['a,json,false,x']);
  expect(Object.keys(cold[0].uses)).toEqual(expect.arrayContaining(['seed.js', 'word.json', 'data/', 'data/1']));
  const written = writeTimes();
  write('unrelated.txt', '');
  expect(run([{ seed: 'other' }, {}])[1]).toEqual(cold[0]);
  expect(writeTimes()).toEqual(written);
  const [entry] = entries();
  writeFileSync(entry, readFileSync(entry, 'latin1').replace('a,json', 'z,json'), 'latin1');
  expect(run()).toEqual(cold);
  expect(run([{}], join(folder, 'app.js'))).toEqual(cold);
}, 120_000);

test('a step runs again when any of its inputs changes @slow', () => {
  const { run, write } = seeded();
  const printed = (runs) => run(runs).flatMap(({ lines }) => lines);
  expect(
    printed([
      {},
      { params: { v: 'b' } },
      { write: ['data/1', 'y'] },
      { write: ['data/2', 'z'] },
      { write: ['flag', ''] },
    ]),
  ).toEqual(['a,json,false,x', 'b,json,false,x', 'a,json,false,y', 'a,json,false,y,z', 'a,json,true,y,z']);
  write('word.json', '"edit"');
  expect(printed()).toEqual(['a,edit,true,y,z']);
  write('word.js', 'module.exports = "shadow"');
  expect(printed()).toEqual(['a,shadow,true,y,z']);
}, 120_000);

test('a server that migrates at start-up and a seed script prepare PostgreSQL, S3 and SQS @slow @long', () => {
  const clients = `import pg from 'pg';
    const db = new pg.Pool({ host: 'db', user: 'postgres' });
    const call = async (path, options) => (await fetch('http://cloud/' + path, options)).text();
    const sqs = (name, input) => call('', { method: 'POST', headers: { 'x-amz-target': 'AmazonSQS.' + name }, body: JSON.stringify(input) });`;
  const { run } = projectWith(
    "db: postgres({ migrations: 'schema.sql' }), cloud: aws()",
    "[{ main: 'server.js', until: 'listening' }, { command: 'node seed.js' }]",
    {
      'package.json': { type: 'module' },
      'schema.sql': 'create table item (id serial, token uuid unique default gen_random_uuid())',
      'server.js': `${clients} await db.query('alter table item add at timestamptz default now()');
        await call('files', { method: 'PUT' }); await sqs('CreateQueue', { QueueName: 'jobs' });
        process.on('SIGTERM', () => {}); (await import('net')).createServer().listen(80);`,
      'seed.js': `${clients} await db.query('insert into item default values'); await db.end();
        await call('files/a', { method: 'PUT', body: 'object' }); await sqs('SendMessage', { QueueUrl: 'jobs', MessageBody: 'message' });`,
      'app.js': `${clients} await db.query('insert into item default values');
        const { rows } = await db.query('select * from item order by at');
        console.log(rows.map(({ id }) => id).join(), await call('files/a'), JSON.parse(await sqs('ReceiveMessage', { QueueUrl: 'jobs' })).Messages[0].Body);
        await call('files/a', { method: 'DELETE' });`,
    },
  );
  const [cold, again] = run([{}, {}]);
  expect(cold).toMatchObject({ lines: ['1,2 object message'] });
  expect([again, ...run()]).toEqual([cold, cold]);
}, 180_000);

test('a failed or invalid step is an error with its output, and is not cached @slow', () => {
  const steps = `({ a: { main: 'fails.js' }, b: { main: 'app.js', timeout: '1s' }, c: [{ main: 'calls.js' }],
    d: { main: 'empty.js', until: 'listening' }, e: { main: 'app.js', until: 'ready' }, f: 'seed.js', g: { main: 'app.js' } })[v]`;
  const { run, entries } = projectWith("...(v !== 'g' && { cache: redis() })", steps, {
    'fails.js': 'console.error("no such column"); process.exit(3)',
    'calls.js': 'require("net").connect(80, "app")',
    'empty.js': '',
    'app.js': 'require("net").createServer().listen(80)',
  });
  expect(run([...'abcdefg'].map((v) => ({ params: { v } })))).toEqual(
    [
      /fails\.js.*code 3.*no such column/s,
      /until: 'listening'/,
      /setup\[0\].*ECONNREFUSED/s,
      /listens.*code 0/,
      /setup\.until/,
      /main:/,
      /startAfter/,
    ].map((text) => expect.stringMatching(text)),
  );
  expect(entries()).toEqual([]);
}, 120_000);
