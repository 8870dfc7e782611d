// Usage: tcp-client.mjs HOST CASE. The faults of each case are in ../tcp-cases.ts.
import { once } from 'node:events';
import net from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import tls from 'node:tls';

const [host, name] = process.argv.slice(2);
const [ECHO, SENTENCES, CLOSES, RESETS, NEVER_READS, HALF_CLOSES, WATCHED, REPORT, CLOSED] = Array.from(
  { length: 9 },
  (_, i) => 7000 + i,
);
const show = (label, value) => console.log(`${label}: ${value}`);

/** A real run asks the test to start and heal faults. In a simulation, they start every 20 s. */
const ask = (verb) => (process.send(verb), once(process, 'message'));
const fault = () => (process.send ? ask('start') : sleep(20_001 - Math.floor(performance.now() % 20_000)));
const heal = () => (process.send ? ask('heal') : sleep(10));

async function open(port, options) {
  const socket = net.connect({ host, port, ...options }).on('error', () => {});
  await once(socket, 'connect');
  return socket;
}

const nextEvent = (socket) =>
  new Promise((done) =>
    socket
      .once('data', done)
      .once('end', () => done('end'))
      .once('error', ({ code }) => done(code)),
  );

/** Returns the milliseconds until the response to a request. */
async function request(socket, ...parts) {
  const start = performance.now();
  for (const part of parts) socket.write(part);
  await once(socket, 'data');
  return performance.now() - start;
}

/** A busy machine only adds delays, so the fastest attempt shows the kernel's timing. */
async function fastest(attempts, measure) {
  let best = Infinity;
  for (let i = 0; i < attempts; i++) best = Math.min(best, await measure());
  return best;
}

/** Opens a connection that has measured its round-trip time. */
async function warm(options) {
  const socket = await open(SENTENCES, options);
  await fastest(30, () => request(socket, '.'));
  return socket;
}

async function stalls(options, ...parts) {
  const socket = await warm(options);
  let slow = 0;
  for (let i = 0; i < 20; i++) if ((await request(socket, ...parts)) > 35) slow++;
  return slow > 12;
}

const afterDrops = (size) =>
  fastest(4, async () => {
    const socket = await warm({ noDelay: true });
    await fault();
    return request(socket, '.'.padStart(size));
  });

const cases = {
  async closing() {
    show('closed port', await open(CLOSED).catch(({ code }) => code));
    const closed = await open(CLOSES, { allowHalfOpen: true });
    show('peer closes', await nextEvent(closed));
    const write = () => new Promise((done) => closed.write('x', (error) => done(error?.code ?? 'ok')));
    show('first write after that', await write());
    let result = 'ok';
    while (result === 'ok') result = await sleep(50).then(write);
    show('later write', result);
    const reset = await open(RESETS);
    reset.write('x');
    show('peer resets', await nextEvent(reset));
    show('response after a half-close', await nextEvent((await open(HALF_CLOSES)).end()));
  },

  async nagle() {
    show('one write stalls', await stalls({}, 'a.'));
    show('one long write stalls', await stalls({}, '.'.padStart(100_000)));
    show('two writes stall', await stalls({}, 'a', '.'));
    show('two writes with noDelay stall', await stalls({ noDelay: true }, 'a', '.'));
    show('a long and a short write stall', await stalls({}, 'a'.repeat(2_500), '.'));
    show('a short and a long write stall', await stalls({}, 'a', '.'.padStart(4_000)));
    show('the first request stalls', (await fastest(10, async () => request(await open(SENTENCES), 'a', '.'))) > 35);
    for (const method of ['end', 'setNoDelay']) {
      const time = await fastest(5, async () => {
        const socket = await warm();
        const response = request(socket, 'a', '.');
        socket[method]();
        return response;
      });
      show(`two writes and ${method}() stall`, time > 35);
    }
    const secure = await fastest(30, async () => {
      const socket = tls.connect({ host, port: 7443, servername: 'server', ca: JSON.parse(process.env.IDENTITY).ca });
      await once(socket, 'secureConnect');
      return request(socket, '.');
    });
    show('the first request over TLS stalls', secure > 35);
    await import('./tcp-server.mjs');
    await sleep(10);
    show('two writes on loopback stall', await stalls({ host: '127.0.0.1' }, 'a', '.'));
  },

  async backlog() {
    await once(net.createServer().listen({ port: 7100, backlog: 2 }), 'listening');
    const start = performance.now();
    const connect = () => open(7100, { host: '127.0.0.1' }).then(() => performance.now() - start);
    const times = await Promise.all(Array.from({ length: 5 }, connect));
    show(
      'five attempts with a backlog of two',
      times.map((time) => (time < 950 ? 'at once' : 'retried')),
    );
  },

  async loss() {
    const [stream, bulk] = [await open(ECHO, { noDelay: true }), await open(ECHO)];
    await fault();
    const [sent, delays] = [[], []];
    stream.on('data', (data) => data.forEach(() => delays.push(performance.now() - sent[delays.length])));
    while (delays.length < 1_000) {
      sent.push(performance.now());
      stream.write('x');
      await sleep(3);
    }
    show('a busy stream often stalls', delays.filter((delay) => delay > 100).length > 250);
    const data = Buffer.alloc(1_000_000, 'a pattern of odd length');
    show('a transfer arrives intact', Buffer.concat(await bulk.end(data).toArray()).equals(data));
  },

  async 'lost burst'() {
    show('three lost packets wait for a timeout', (await afterDrops(4_000)) > 190);
  },

  async 'lost packet'() {
    show('one lost packet waits for a timeout', (await afterDrops(200)) > 190);
  },

  async 'lost retransmissions'() {
    const time = await afterDrops(200);
    show('the fourth transmission is between 0.7 and 1.3 s', time > 700 && time < 1_300);
  },

  async partition() {
    const [busy, idle] = [await warm({ noDelay: true }), await warm()];
    await fault();
    const response = request(busy, '.');
    const attempt = open(ECHO).then(() => 'connected');
    show('attempt during a partition', await Promise.race([attempt, sleep(2_400, 'pending')]));
    await heal();
    busy.write('more');
    show('backoff outlasts the partition despite a new write', (await response) > 2_600);
    show('attempt afterwards', await attempt);
    show('idle connection afterwards', await nextEvent(idle.end('.')));
  },

  async 'keep-alive'() {
    const socket = await open(WATCHED);
    await fault();
    const start = performance.now();
    show('unanswered probes', await nextEvent(socket.setKeepAlive(true, 1_000)));
    const time = performance.now() - start;
    show('they take between 9 and 16 s', time > 9_000 && time < 16_000);
    await heal();
    show('the peer sees', await nextEvent(await open(REPORT)));
  },

  async reboot() {
    const [reader, writer, prober] = [await warm(), await warm(), await warm()];
    // A delayed acknowledgement would provoke a reset.
    await sleep(1_000);
    const read = nextEvent(reader);
    await fault();
    writer.write('.');
    show('write to a half-open connection', await nextEvent(writer));
    show('keep-alive on it', await nextEvent(prober.setKeepAlive(true, 1_000)));
    show('read from it', await Promise.race([read, sleep(500, 'pending')]));
  },

  async kill() {
    const unread = await open(NEVER_READS);
    await request(unread, 'x');
    const events = [await warm(), unread].map(nextEvent);
    await fault();
    show('peer is killed', await events[0]);
    show('peer is killed with unread data', await events[1]);
  },
};

await cases[name]();
process.exit();
