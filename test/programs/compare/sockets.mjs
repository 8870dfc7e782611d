/**
 * Prints the events at each end of a connection, and must print the same in real Node and on a simulated machine. The
 * kernel decides which end is notified first, so each end has its own line.
 */
import dns from 'node:dns/promises';
import { once } from 'node:events';
import http from 'node:http';
import net from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';

const HOST = '127.0.0.1';

/** Collects the events of a socket. */
function watched(socket) {
  const seen = [];
  for (const event of ['connect', 'end', 'finish', 'timeout']) socket.on(event, () => seen.push(event));
  socket.on('data', (data) => seen.push(`${data.length} bytes`));
  socket.on('error', ({ code }) => seen.push(`error ${code}`));
  socket.on('close', (hadError) => seen.push(hadError ? 'close after an error' : 'close'));
  return seen;
}

async function between(what, atServer, atClient, options = {}) {
  let served = [];
  const server = net.createServer(options, (socket) => {
    served = watched(socket);
    atServer(socket);
  });
  await once(server.listen(0, HOST), 'listening');
  const client = net.connect({ port: server.address().port, host: HOST, ...options });
  const seen = watched(client);
  await once(client, 'connect');
  await atClient(client);
  await sleep(80);
  client.destroy();
  server.close();
  await sleep(20);
  console.log(`${what}\n  server: ${served.join(', ')}\n  client: ${seen.join(', ')}`);
}

const nothing = () => {};
await between('the server ends', (socket) => socket.end('bye'), nothing);
await between('the client ends', nothing, (socket) => socket.end('bye'));
const late = (socket) => socket.on('end', () => setTimeout(() => socket.end('late'), 10));
await between('half open', late, (socket) => socket.end('hello'), { allowHalfOpen: true });
await between('the server resets', (socket) => setTimeout(() => socket.resetAndDestroy(), 10), nothing);
await between('nobody speaks', nothing, (socket) => socket.setTimeout(20));
await between('destroyed with an error', nothing, (socket) =>
  socket.destroy(Object.assign(new Error('own'), { code: 'OWN' })),
);

const closed = net.createServer();
await once(closed.listen(0, HOST), 'listening');
const { port: closedPort } = closed.address();
await new Promise((done) => closed.close(done));
const refused = net.connect(closedPort, HOST);
const refusal = watched(refused);
await new Promise((done) => refused.on('close', done));
console.log(`refused\n  client: ${refusal.join(', ')}`);

const asked = [];
const server = http.createServer({ keepAliveTimeout: 200 }, (request, response) => {
  asked.push(`${request.method} ${request.url}`);
  if (request.url === '/silent') return;
  if (request.url === '/cut') {
    response.writeHead(200, { 'content-length': 100 }).write('half');
    setTimeout(() => response.destroy(), 10);
  } else if (request.url === '/echo') request.pipe(response);
  else response.setHeader('set-cookie', ['a=1', 'b=2']).end('hello');
});
await once(server.listen(0, HOST), 'listening');
const agent = new http.Agent({ keepAlive: true, maxSockets: 1 });

const ask = (path, { body, ...options } = {}) =>
  new Promise((answered) => {
    const say = (...words) => answered(console.log(`${path}:`, ...words));
    const request = http.request({ host: HOST, port: server.address().port, path, agent, ...options });
    request.on('timeout', () => request.destroy());
    request.on('error', ({ code }) => say(code));
    request.on('response', async (response) => {
      try {
        let size = 0;
        for await (const chunk of response) size += chunk.length;
        say(response.statusCode, size, Object.keys(response.headers).join(' '), request.reusedSocket);
      } catch ({ code }) {
        say('cut off', code);
      }
    });
    request.end(body);
  });

await ask('/first');
await ask('/second');
await ask('/silent', { timeout: 40 });
await ask('/cut');
await ask('/echo', { method: 'POST', body: 'x'.repeat(300_000) });
await ask('/expect', { method: 'PUT', body: 'x', headers: { expect: '100-continue' } });
console.log(asked.join(', '));
agent.destroy();
await new Promise((done) => server.close(done));

console.log((await dns.lookup('localhost', { family: 4 })).address);
process.exit();
