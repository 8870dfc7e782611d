/** Records which requests a real nginx on loopback retries. */
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { connect } from 'node:net';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { makeFolder } from '../support/folders.ts';
import { CASES, outcomeOf } from './nginx-cases.ts';
import { expectRecorded, realTest, succeeds } from './recording.ts';

async function listening(handler) {
  const server = createServer(handler).listen(0, '127.0.0.1');
  await once(server, 'listening');
  return { port: server.address().port, close: () => once(server.close().closeAllConnections() ?? server, 'close') };
}

async function freePort() {
  const { port, close } = await listening();
  await close();
  return port;
}

/** Linux ignores a handshake while the backlog is full, which looks like a machine that is off. */
async function silentMachine() {
  const code = `const server = net.createServer().listen({ host: '127.0.0.1', port: 0, backlog: 1 }, () => {
    fs.writeSync(1, String(server.address().port));
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);
  });`;
  const child = spawn(process.execPath, ['-e', code]);
  const port = Number((await once(child.stdout, 'data'))[0]);
  const sockets = [0, 1].map(() => connect(port, '127.0.0.1').on('error', () => {}));
  await Promise.all(sockets.map((socket) => once(socket, 'connect')));
  return { port, close: () => child.kill('SIGKILL') };
}

function configuration(folder, port, backends, healthy) {
  const upstreams = CASES.map(
    ({ state }, i) => `upstream case${i} { server 127.0.0.1:${backends[state]}; server 127.0.0.1:${healthy}; }`,
  );
  const locations = CASES.map(
    ({ setting }, i) => `location = /${i} { proxy_pass http://case${i}; proxy_next_upstream ${setting}; }`,
  );
  const paths = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map((name) => `${name}_temp_path ${folder};`);
  return `daemon off; master_process off; pid ${folder}/pid; events {}
    http {
      access_log off; proxy_connect_timeout 1s; proxy_read_timeout 3s; ${paths.join(' ')}
      ${upstreams.join('\n')}
      server { listen 127.0.0.1:${port}; ${locations.join('\n')} }
    }`;
}

realTest('nginx retries as recorded', { nginx: succeeds('nginx', '-v') }, async () => {
  const folder = makeFolder('nginx');
  const healthy = await listening((_request, response) => response.end());
  const hung = await listening(() => {});
  const silent = await silentMachine();
  const backends = {
    'accepts no connection': silent.port,
    'refuses connections': await freePort(),
    'never responds': hung.port,
  };
  const port = await freePort();
  writeFileSync(join(folder, 'nginx.conf'), configuration(folder, port, backends, healthy.port));
  const nginx = spawn('nginx', ['-p', folder, '-c', 'nginx.conf', '-e', join(folder, 'errors')], { stdio: 'ignore' });
  const send = (path, method) => fetch(`http://127.0.0.1:${port}/${path}`, { method });
  try {
    for (let tries = 0; tries < 300 && !(await send('ready', 'GET').catch(() => false)); tries++) await sleep(100);
    // Round robin sends one of two requests to each backend.
    const observe = async ({ name, method }, i) => [
      name,
      outcomeOf([(await send(i, method)).ok, (await send(i, method)).ok]),
    ];
    const version = spawnSync('nginx', ['-v'], { encoding: 'utf8' }).stderr.replace('nginx version: ', '').trim();
    expectRecorded('nginx', version, Object.fromEntries(await Promise.all(CASES.map(observe))));
  } finally {
    nginx.kill('SIGKILL');
    await Promise.all([healthy, hung, silent].map(({ close }) => close()));
    rmSync(folder, { recursive: true });
  }
});
