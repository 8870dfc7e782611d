// Prints the orders of concurrent callbacks as `probe: order,order,…`. The arguments are a folder and the rounds.
import crypto from 'node:crypto';
import dns from 'node:dns';
import { once } from 'node:events';
import fs from 'node:fs';
import net from 'node:net';
import { MessageChannel } from 'node:worker_threads';
import zlib from 'node:zlib';

const [folder, rounds] = process.argv.slice(2);
const file = `${folder}/data`;
const { promises } = fs;
fs.writeFileSync(file, 'data');
const fd = fs.openSync(file, 'r+');

// Unlike TCP, a Unix socket delivers its data within the call, even on a loaded machine.
const server = net.createServer().listen(`${folder}/socket`);
await once(server, 'listening');

async function socketPair() {
  const client = net.connect(server.address());
  const [[peer]] = await Promise.all([once(server, 'connection'), once(client, 'connect')]);
  return [client, peer];
}

/** Each of these calls `act` in one phase of the event loop. */
const PHASES = {
  timer: (act) => setTimeout(act, 1),
  io: (act) => fs.stat(file, act),
  immediate: (act) => setImmediate(act),
  close: (act) => new MessageChannel().port1.once('close', act).close(),
};

const JOBS = {
  stat: (done) => fs.stat(file, done),
  'promised stat': (done) => promises.stat(file).then(done),
  fsync: (done) => fs.fsync(fd, done),
  opendir: (done) => fs.opendir(folder, (_error, directory) => done(directory.closeSync())),
  randomBytes: (done) => crypto.randomBytes(8, done),
  pbkdf2: (done) => crypto.pbkdf2('a', 'b', 1, 8, 'sha256', done),
  digest: (done) => crypto.subtle.digest('SHA-256', Buffer.from('a')).then(done),
  deflate: (done) => zlib.createDeflate().write('a', done),
  lookup: (done) => dns.lookup('localhost', done),
};

/** Calls `start` in a phase, with a callback for each name. Returns the names in the order of their calls. */
function race(phase, names, start) {
  return new Promise((resolve) => {
    const order = [];
    const callbacks = names.map((name) => () => order.push(name) === names.length && resolve(order.join(' ')));
    PHASES[phase](() => start(...callbacks));
  });
}

const twoImmediates = (first, second) => setImmediate(() => (first(), setImmediate(second)));

/** Races an event of a connection against two immediates. */
async function withSockets(phase, start) {
  const sockets = await socketPair();
  const order = await race(phase, ['event', 'first', 'second'], (event, first, second) => {
    start(event, ...sockets);
    twoImmediates(first, second);
  });
  for (const socket of sockets) socket.destroy();
  return order;
}

const probes = {};

for (const phase of Object.keys(PHASES)) {
  probes[`${phase}, stat`] = () =>
    race(phase, ['event', 'first', 'second'], (event, first, second) => {
      JOBS.stat(event);
      twoImmediates(first, second);
    });
  probes[`${phase}, socket close`] = () => withSockets(phase, (event, client) => client.once('close', event).destroy());
  probes[`${phase}, message`] = () => {
    const { port1, port2 } = new MessageChannel();
    return race(phase, ['event', 'first', 'second'], (event, first, second) => {
      twoImmediates(first, second);
      port2.once('message', event);
      port1.postMessage('a');
    }).finally(() => port1.close());
  };
}

for (const [name, job] of Object.entries(JOBS)) {
  probes[`${name} and immediate`] = () =>
    race('io', ['job', 'immediate', 'tick'], (done, immediate, tick) => {
      job(done);
      setImmediate(immediate);
      process.nextTick(tick);
    });
  probes[`${name} twice`] = () => race('io', ['a', 'b'], (a, b) => (job(a), job(b)));
}

Object.assign(probes, {
  'socket data': () =>
    withSockets('io', (event, client, peer) => {
      peer.once('data', event);
      client.write('a');
    }),
  'timer and immediate': () =>
    race('io', ['timer', 'immediate'], (timer, immediate) => (setTimeout(timer, 0), setImmediate(immediate))),
  'overdue timer and immediate': () =>
    race('io', ['timer', 'immediate'], (timer, immediate) => {
      setTimeout(timer, 0);
      // The flushes block a simulated process, and the wait a real one.
      for (let i = 0; i < 3; i++) fs.fsyncSync(fd);
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 2);
      setImmediate(immediate);
    }),
  'timer and stat': () => race('io', ['timer', 'stat'], (timer, stat) => (setTimeout(timer, 1), JOBS.stat(stat))),
  'stat and 20 immediates': () =>
    race('io', ['stat', 'chain'], (stat, chain) => {
      const next = (left) => (left === 0 ? chain() : setImmediate(next, left - 1));
      JOBS.stat(stat);
      next(20);
    }),
  'stat and 1000 ticks': () =>
    race('timer', ['stat', 'chain'], (stat, chain) => {
      const next = (left) => (left === 0 ? chain() : process.nextTick(next, left - 1));
      JOBS.stat(stat);
      next(1000);
    }),
  'two stats in a row and an immediate': () =>
    race('timer', ['a', 'b', 'immediate'], (a, b, immediate) => {
      JOBS.stat(() => (a(), JOBS.stat(b)));
      setImmediate(immediate);
    }),
  'one poll or two': () =>
    race('io', ['stat', 'stat', 'immediate'], (a, b, immediate) => {
      let isFirst = true;
      for (const done of [a, b])
        JOBS.stat(() => {
          done();
          if (isFirst) setImmediate(immediate);
          isFirst = false;
        });
    }),
  'one stat and two in a row': () =>
    race('io', ['one', 'two'], (one, two) => (JOBS.stat(one), JOBS.stat(() => JOBS.stat(two)))),
  'two reads': () => race('io', ['a', 'b'], (a, b) => (fs.readFile(file, a), fs.readFile(file, b))),
  'two streams': () =>
    race('io', ['a', 'b'], (...ends) => ends.forEach((end) => fs.createReadStream(file).on('close', end).resume())),
  'costly and cheap': () =>
    race('io', ['costly', 'cheap'], (costly, cheap) => {
      crypto.pbkdf2('a', 'b', 20_000, 8, 'sha256', costly);
      JOBS.pbkdf2(cheap);
    }),
  'fifth job': async () => {
    const order = await race('io', ['hash', 'hash', 'hash', 'hash', 'stat'], (...callbacks) => {
      for (const hash of callbacks.slice(0, 4)) crypto.pbkdf2('a', 'b', 2_000, 8, 'sha256', hash);
      JOBS.stat(callbacks[4]);
    });
    return `${order.split(' ')[0]} first`;
  },
  'two writes': async () => {
    const path = `${folder}/mixed`;
    await Promise.all([promises.writeFile(path, 'long'), promises.writeFile(path, 'S')]);
    return promises.readFile(path, 'utf8');
  },
  'two appends': async () => {
    const path = `${folder}/appended`;
    await promises.writeFile(path, '');
    await Promise.all([promises.appendFile(path, 'a'), promises.appendFile(path, 'b')]);
    return promises.readFile(path, 'utf8');
  },
  'mkdir and stat': async () => {
    const path = `${folder}/made`;
    const [, stat] = await Promise.allSettled([promises.mkdir(path), promises.stat(path)]);
    await promises.rmdir(path);
    return stat.reason?.code ?? 'found';
  },
  'mkdir and the next statement': async () => {
    const path = `${folder}/made`;
    const made = promises.mkdir(path);
    const exists = fs.existsSync(path);
    await made.then(() => promises.rmdir(path));
    return exists ? 'found' : 'ENOENT';
  },
  'reused path': async () => {
    const path = Buffer.from(file);
    const stat = new Promise((resolve) => fs.stat(path, resolve));
    path.fill('x');
    return (await stat)?.code ?? 'found';
  },
  'reused password': async () => {
    const password = Buffer.from('a');
    const key = new Promise((resolve) => crypto.pbkdf2(password, 'b', 1, 8, 'sha256', (_error, key) => resolve(key)));
    password.fill('x');
    return (await key).equals(crypto.pbkdf2Sync('a', 'b', 1, 8, 'sha256')) ? 'copied' : 'changed';
  },
  'reused data': async () => {
    const data = Buffer.from('o');
    const written = new Promise((resolve) => fs.writev(fd, [data], 0, resolve));
    data.fill('n');
    await written;
    return fs.readFileSync(file, 'utf8')[0] === 'o' ? 'old' : 'new';
  },
});

const seen = {};
for (let round = 0; round < Number(rounds); round++)
  for (const [name, probe] of Object.entries(probes)) (seen[name] ??= []).push(await probe());
for (const [name, orders] of Object.entries(seen)) console.log(`${name}: ${orders.join(',')}`);
server.close();
