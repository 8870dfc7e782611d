// Reproduces the queue bugs without Orrery: the same adapters, a real server on loopback, and a proxy for the worker.
// Usage: node reality.js CASE [--no-fault]. It needs redis-server, or initdb and postgres, on the PATH.
import { execFileSync, fork, spawn } from 'node:child_process';
import { once } from 'node:events';
import { chownSync, mkdtempSync, rmSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

const CASES = {
  'bull:half-open': forgetConnections,
  'bee-queue:half-open': forgetConnections,
  'bee-queue:restart': restartServer,
  'graphile-worker:reset': () => (onReply = (link) => link.request.includes('delete from') && reset(link)),
  'groupmq:restart': restartServer,
  'groupmq:reset': () => (onReply = (link, reply) => reply.includes('{"id":1}') && reset(link)),
  'node-resque:reset': () => (onReply = (link, reply) => reply.includes('"args":[1]') && reset(link)),
  'pg-boss:half-open': () => (onReply = (link) => /SKIP LOCKED/.test(link.request) && forgetConnections()),
};

const [name, flag] = process.argv.slice(2);
if (!Object.hasOwn(CASES, name)) throw new Error(`Specify one of ${Object.keys(CASES).join(', ')}`);
const adapter = `./${name.split(':')[0]}.js`;
const links = [];
/** Injects a fault in place of a response, and returns true if it did. */
let onReply;
let server, startServer;

function reset({ client }) {
  client.resetAndDestroy();
  return true;
}

/** A machine that has rebooted sends nothing on its old connections, and resets them when data arrives. */
function forgetConnections() {
  for (const link of links) {
    link.isForgotten = true;
    link.upstream.destroy();
  }
  return true;
}

async function restartServer() {
  server.kill();
  await once(server, 'exit');
  server = startServer();
  await sleep(3000);
}

function relay(client, port) {
  const upstream = connect(port, '127.0.0.1');
  const link = { client, upstream, request: '', isForgotten: false };
  links.push(link);
  client.on('data', (data) => (link.isForgotten ? reset(link) : upstream.write((link.request = data))));
  upstream.on('data', (data) => (onReply?.(link, data) ? (onReply = undefined) : client.write(data)));
  client.on('error', () => {}).on('close', () => upstream.destroy());
  upstream.on('error', () => {}).on('close', () => link.isForgotten || client.destroy());
}

async function listen(listener) {
  await once(listener.listen(0, '127.0.0.1'), 'listening');
  return listener.address().port;
}

function prepareServer(cwd, port) {
  const options = { cwd, stdio: 'ignore' };
  if (!/^(graphile|pg)-/.test(name))
    return () => spawn('redis-server', ['--bind', '127.0.0.1', '--port', port, '--appendonly', 'yes'], options);
  // PostgreSQL does not run as root.
  if (process.getuid() === 0) chownSync(cwd, (options.uid = 65534), (options.gid = 65534));
  execFileSync('initdb', ['-D', 'data', '-U', 'postgres', '--no-sync'], options);
  return () => spawn('postgres', ['-D', 'data', '-h', '127.0.0.1', '-p', port, '-k', cwd], options);
}

async function startClient(role, port) {
  const urls = {
    REDIS_URL: `redis://127.0.0.1:${port}`,
    DATABASE_URL: `postgres://postgres@127.0.0.1:${port}/postgres`,
  };
  const child = fork(import.meta.filename, [name, role], { env: { ...process.env, ...urls } });
  await Promise.race([once(child, 'message'), once(child, 'exit')]);
  return child;
}

async function observe(port) {
  const seen = { accepted: [], rejected: [], handled: [] };
  const producer = await startClient('producer', port);
  const worker = await startClient('worker', await listen(createServer((client) => relay(client, port))));
  for (const child of [producer, worker]) child.on('message', ([list, id]) => seen[list].push(id));
  // Job 0 precedes the fault.
  producer.send(0);
  await sleep(7000);
  if (flag !== '--no-fault') await CASES[name]();
  for (let id = 1; id <= 6; id++) producer.send(await sleep(200, id));
  for (let left = 100; left > 0 && new Set(seen.handled).size < 7 && worker.exitCode === null; left--)
    await sleep(1000);
  for (const child of [producer, worker]) child.kill('SIGKILL');
  console.log(JSON.stringify({ ...seen, workerExitCode: worker.exitCode }));
}

if (process.send) {
  process.on('disconnect', () => process.exit());
  const { enqueue, handle } = await import(adapter);
  process.on('message', (id) =>
    enqueue(id).then(
      () => process.send(['accepted', id]),
      () => process.send(['rejected', id]),
    ),
  );
  process.send('ready');
  if (flag === 'worker') await handle(async (id) => void process.send(['handled', await sleep(200, id)]));
} else {
  const folder = mkdtempSync(join(tmpdir(), 'bugs-found-'));
  const probe = createServer();
  const port = await listen(probe);
  probe.close();
  startServer = prepareServer(folder, port);
  server = startServer();
  try {
    await observe(await sleep(3000, port));
  } finally {
    server.kill('SIGINT');
    await once(server, 'exit');
    rmSync(folder, { recursive: true });
  }
  process.exit();
}
