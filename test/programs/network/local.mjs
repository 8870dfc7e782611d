/** Uses sockets within one machine. It must print the same in plain Node and on a simulated machine. */
import { AsyncLocalStorage } from 'node:async_hooks';
import dgram from 'node:dgram';
import dns from 'node:dns';
import { once } from 'node:events';
import fs from 'node:fs';
import http from 'node:http';
import net from 'node:net';
import os from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';

const HOST = '127.0.0.1';
const errorOf = async (emitter) => (await once(emitter, 'error'))[0].code;
const textOf = async (stream) => Buffer.concat(await stream.toArray()).toString();
async function listening(server, ...where) {
  await once(server.listen(...(where.length > 0 ? where : [0, HOST])), 'listening');
  return server;
}
async function pair() {
  const server = await listening(net.createServer());
  const client = net.connect(server.address().port, HOST);
  const [[accepted]] = await Promise.all([once(server, 'connection'), once(client, 'connect')]);
  server.close();
  return [client, accepted];
}
async function udp(options = {}, port = 0) {
  const socket = dgram.createSocket({ type: 'udp4', ...options });
  await once(socket.bind(port, HOST), 'listening');
  return socket;
}

const cases = {
  async 'port in use'() {
    const server = await listening(net.createServer());
    const code = await errorOf(net.createServer().listen(server.address().port, HOST));
    server.close();
    return code;
  },
  async addresses() {
    const [client, accepted] = await pair();
    const seen = [client.localAddress, accepted.remoteAddress, accepted.remotePort === client.localPort];
    client.destroy();
    return seen;
  },
  async 'writes of one tick arrive together'() {
    const [client, accepted] = await pair();
    client.setNoDelay().write('a');
    client.end('b');
    return String(await once(accepted, 'data'));
  },
  async 'a reader that pauses holds up the writer'() {
    const [client, accepted] = await pair();
    let isWritten = false;
    client.end(Buffer.alloc(20e6), () => (isWritten = true));
    await sleep(30);
    const seen = [isWritten, client._handle.writeQueueSize > 0];
    client.destroy();
    accepted.destroy();
    return seen;
  },
  async 'closing with unread data resets'() {
    const server = await listening(
      net.createServer({ pauseOnConnect: true }, (s) => setTimeout(() => s.destroy(), 30)),
    );
    const client = net.connect(server.address().port, HOST);
    client.write('unread');
    const code = await errorOf(client);
    server.close();
    return code;
  },
  async 'Unix socket'() {
    const folder = fs.mkdtempSync(`${os.tmpdir()}/sockets-`);
    const socketPath = `${folder}/api.sock`;
    const missing = await errorOf(net.connect(socketPath));
    const server = await listening(
      http.createServer((request, response) => request.pipe(response)),
      socketPath,
    );
    const request = http.request({ socketPath, method: 'POST' }).end('x'.repeat(500_000));
    const [{ length }] = await Promise.all([
      once(request, 'response').then(([body]) => textOf(body)),
      once(request, 'finish'),
    ]);
    const seen = [missing, length, fs.statSync(socketPath).isSocket()];
    seen.push(await errorOf(net.createServer().listen(socketPath)));
    await once(server.close(), 'close');
    seen.push(fs.readdirSync(folder));
    fs.rmdirSync(folder);
    return seen;
  },
  async 'UDP errors'() {
    const [gone, socket] = [await udp(), await udp()];
    const { port } = gone.address();
    const taken = dgram.createSocket('udp4');
    const seen = [await errorOf(taken.bind(port, HOST))];
    seen.push(await new Promise((done) => socket.send(Buffer.alloc(65_508), port, HOST, (error) => done(error.code))));
    gone.close();
    socket.connect(port, HOST, () => socket.send('anybody?'));
    seen.push(await errorOf(socket));
    socket.setRecvBufferSize(10_000);
    seen.push(socket.getRecvBufferSize());
    for (const one of [socket, taken]) one.close();
    return seen;
  },
  async 'UDP reuseAddr'() {
    const first = await udp({ reuseAddr: true });
    const second = await udp({ reuseAddr: true }, first.address().port);
    first.send('hello', first.address().port, HOST);
    const [message] = await once(second, 'message');
    for (const one of [first, second]) one.close();
    return String(message);
  },
  async 'async context of a lookup'() {
    const storage = new AsyncLocalStorage();
    return new Promise((done) => storage.run('kept', () => dns.lookup('LOCALHOST', 4, () => done(storage.getStore()))));
  },
  async 'a name server of the program'() {
    // It responds to everything over UDP with "truncated", and over TCP with one address.
    const respond = (query, flags, records) =>
      Buffer.from([
        query[0],
        query[1],
        flags,
        0x80,
        0,
        1,
        0,
        records.length && 1,
        0,
        0,
        0,
        0,
        ...question(query),
        ...records,
      ]);
    const question = (query) => query.subarray(12, query.indexOf(0, 12) + 5);
    const overTcp = await listening(
      net.createServer((socket) =>
        socket.once('data', (framed) => {
          const response = respond(framed.subarray(2), 0x81, [0xc0, 12, 0, 1, 0, 1, 0, 0, 0, 7, 0, 4, 192, 0, 2, 5]);
          socket.end(Buffer.from([0, response.length, ...response]));
        }),
      ),
    );
    const { port } = overTcp.address();
    const overUdp = await udp({}, port);
    overUdp.on('message', (query, from) => overUdp.send(respond(query, 0x83, []), from.port, from.address));
    const resolver = new dns.promises.Resolver();
    resolver.setServers([`${HOST}:${port}`]);
    const seen = [await resolver.resolve4('shop.test', { ttl: true })];
    for (const one of [overTcp, overUdp]) one.close();
    return [...seen, await resolver.resolve4('other.test').catch(({ code }) => code)];
  },
};

for (const [name, run] of Object.entries(cases)) console.log(`${name}: ${JSON.stringify(await run())}`);
