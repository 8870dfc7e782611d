/**
 * Reproduces the double charge without the simulator, on a real PostgreSQL and Redis that it starts on loopback. It
 * kills the worker after a charge and starts it again. `node reality.js` reports 2 charges, and
 * `BUG=none node reality.js` reports 1. It needs `redis-server` and PostgreSQL's `pg_config` on the PATH.
 */
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import pg from 'pg';

const HOST = '127.0.0.1';
const here = import.meta.dirname;
const folder = mkdtempSync(join(tmpdir(), 'orders-'));
const children = [];

async function freePort() {
  const server = createServer().listen(0, HOST);
  await once(server, 'listening');
  const { port } = server.address();
  await once(server.close(), 'close');
  return String(port);
}

/** Starts a process, and returns it with a promise for the line that shows that it is ready. */
function start(command, args, ready, options) {
  const child = spawn(command, args, { cwd: folder, ...options });
  children.push(child);
  let output = '';
  const seen = new Promise((resolve, reject) => {
    for (const stream of [child.stdout, child.stderr])
      stream.on('data', (text) => ready.test((output += text)) && resolve());
    child.on('error', reject).on('exit', () => reject(new Error(`${command} exited:\n${output}`)));
  });
  seen.catch(() => {});
  return { child, seen };
}

async function retried(attempt) {
  for (let left = 300; ; left--) {
    try {
      return await attempt();
    } catch (error) {
      if (left === 0) throw error;
      await sleep(100);
    }
  }
}

const [dbPort, redisPort, apiPort] = [await freePort(), await freePort(), await freePort()];
const env = {
  BUG: process.env.BUG ?? 'double-charge',
  HOST,
  PORT: apiPort,
  DATABASE_URL: `postgres://shop@${HOST}:${dbPort}/postgres`,
  REDIS_URL: `redis://${HOST}:${redisPort}`,
};
const run = (file) => start(process.execPath, [join(here, file)], /is paid/, { env });

try {
  const bin = execFileSync('pg_config', ['--bindir'], { encoding: 'utf8' }).trim();
  // PostgreSQL does not run as root.
  const user = process.getuid() === 0 ? { uid: 65_534, gid: 65_534 } : {};
  if ('uid' in user) chmodSync(folder, 0o733);
  execFileSync(join(bin, 'initdb'), ['-D', 'data', '-U', 'shop', '-A', 'trust', '-N'], { cwd: folder, ...user });
  await start(join(bin, 'postgres'), ['-D', 'data', '-h', HOST, '-p', dbPort, '-k', ''], /ready to accept/, user).seen;
  await start('redis-server', ['--bind', HOST, '--port', redisPort, '--save', ''], /Ready to accept/).seen;

  const db = new pg.Client(env.DATABASE_URL);
  await db.connect();
  for (const name of readdirSync(join(here, 'migrations')).sort())
    await db.query(readFileSync(join(here, 'migrations', name), 'utf8'));

  run('api.js');
  const worker = run('worker.js');
  const order = { method: 'POST', headers: { 'content-type': 'application/json' }, body: '{"id":"1","product":"tea"}' };
  await retried(() => fetch(`http://${HOST}:${apiPort}/orders`, order));
  await worker.seen;
  worker.child.kill('SIGKILL');
  await run('worker.js').seen;

  const { rowCount } = await db.query('select from charges');
  console.log(`1 order, ${rowCount} ${rowCount === 1 ? 'charge' : 'charges'}`);
  await db.end();
} finally {
  for (const child of children.reverse())
    if (child.pid !== undefined && child.kill('SIGINT')) await once(child, 'exit');
  rmSync(folder, { recursive: true, force: true });
}
