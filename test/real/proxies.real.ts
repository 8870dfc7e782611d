/** Records which requests a real nginx and a real HAProxy on loopback retry. */
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { connect } from 'node:net';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { makeFolder } from '../support/folders.ts';
import { casesOf, KILLED, outcomeOf } from './proxy-cases.ts';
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

async function killableServer() {
  const code = `const server = http.createServer({ keepAliveTimeout: 60_000 }, (_, response) => response.end());
    server.listen(0, '127.0.0.1', () => fs.writeSync(1, String(server.address().port)));`;
  const child = spawn(process.execPath, ['-e', code]);
  const exited = once(child, 'exit');
  const port = Number((await once(child.stdout, 'data'))[0]);
  return { port, close: () => child.kill('SIGKILL') && exited };
}

function nginx(folder, port, cases) {
  const upstreams = cases.map(
    ({ ports }, i) => `upstream case${i} { ${ports.map((one) => `server 127.0.0.1:${one};`).join(' ')} keepalive 4; }`,
  );
  const locations = cases.map(
    ({ setting }, i) => `location = /${i} { proxy_pass http://case${i}; proxy_next_upstream ${setting}; }`,
  );
  const paths = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map((name) => `${name}_temp_path ${folder};`);
  const text = `daemon off; master_process off; pid ${folder}/pid; events {}
    http {
      access_log off; proxy_connect_timeout 1s; proxy_read_timeout 3s; ${paths.join(' ')}
      proxy_http_version 1.1; proxy_set_header Connection "";
      ${upstreams.join('\n')}
      server { listen 127.0.0.1:${port}; ${locations.join('\n')} }
    }`;
  return { text, args: ['-p', folder, '-c', 'conf', '-e', join(folder, 'errors')] };
}

function haproxy(folder, port, cases) {
  const backends = cases.flatMap(({ setting, ports }, i) => [
    `backend case${i}`,
    `retry-on ${setting}`,
    ...ports.map((one, n) => `server s${n} 127.0.0.1:${one}`),
  ]);
  const lines = [
    'global',
    'maxconn 200',
    'nbthread 1',
    'defaults',
    'mode http',
    'balance roundrobin',
    'retries 1',
    'option redispatch',
    'timeout connect 1s',
    'timeout server 3s',
    'timeout client 30s',
    'frontend main',
    `bind 127.0.0.1:${port}`,
    ...cases.map((_, i) => `use_backend case${i} if { path /${i} }`),
    ...backends,
  ];
  return { text: `${lines.join('\n')}\n`, args: ['-db', '-f', join(folder, 'conf')] };
}

async function compare(product, configure) {
  const folder = makeFolder(product);
  const healthy = await listening((_request, response) => response.end());
  const backends = {
    'accepts no connection': await silentMachine(),
    'refuses connections': { port: await freePort(), close() {} },
    'never responds': await listening(() => {}),
    'responds with an error': await listening((_request, response) => response.writeHead(500).end()),
    [KILLED]: await killableServer(),
  };
  const cases = casesOf(product).map((one) => ({ ...one, ports: [backends[one.state].port, healthy.port] }));
  const port = await freePort();
  const { text, args } = configure(folder, port, cases);
  writeFileSync(join(folder, 'conf'), text);
  const proxy = spawn(product, args, { stdio: 'ignore' });
  const send = (path, method) => fetch(`http://127.0.0.1:${port}/${path}`, { method });
  // HAProxy passes some failures on by closing the connection.
  const isServed = (i, method) =>
    send(i, method).then(
      ({ ok }) => ok,
      () => false,
    );
  // Round robin sends one of two requests to each backend.
  const sendTwo = async (i, method) => [await isServed(i, method), await isServed(i, method)];
  try {
    for (let tries = 0; tries < 300 && !(await send('ready', 'GET').catch(() => false)); tries++) await sleep(100);
    await Promise.all(cases.flatMap(({ state }, i) => (state === KILLED ? sendTwo(i, 'GET') : [])));
    await backends[KILLED].close();
    await sleep(200);
    const observe = async ({ name, method }, i) => [name, outcomeOf(await sendTwo(i, method))];
    const { stdout, stderr } = spawnSync(product, ['-v'], { encoding: 'utf8' });
    const version = `${product} ${/\d+\.\d+\.\d+/.exec(stdout + stderr)[0]}`;
    expectRecorded(product, version, Object.fromEntries(await Promise.all(cases.map(observe))));
  } finally {
    proxy.kill('SIGKILL');
    await Promise.all([healthy, ...Object.values(backends)].map(({ close }) => close()));
    rmSync(folder, { recursive: true });
  }
}

realTest('nginx retries as recorded', { nginx: succeeds('nginx', '-v') }, () => compare('nginx', nginx));
realTest('HAProxy retries as recorded', { haproxy: succeeds('haproxy', '-v') }, () => compare('haproxy', haproxy));
