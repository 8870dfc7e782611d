/** Work either finishes in the simulation, or is refused before it starts. */
import { exec, execSync, spawnSync } from 'node:child_process';
import crypto from 'node:crypto';
import { createSocket } from 'node:dgram';
import { lookup, Resolver } from 'node:dns/promises';
import { once } from 'node:events';
import fs from 'node:fs';
import { request } from 'node:http';
import { connect, createServer } from 'node:net';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { PassThrough } from 'node:stream';
import { promisify } from 'node:util';
import threads from 'node:worker_threads';
import zlib from 'node:zlib';
import { expect, test } from '@jest/globals';
import { crash } from '../../sim/index.ts';
import { temporaryFolders } from '../support/folders.ts';
import { notesOf, now, play, sleep, refusalOf } from './play.ts';
import { gapsOf } from '../support/gaps.ts';

const newFolder = temporaryFolders('real-io');
const HERE = /^real-io\.test\.ts:\d+: .*real I\/O/;
const ignore = () => {};

/** The work starts only after a reboot, in a later turn, and the node catches its error. */
async function laterRefusalOf(act) {
  const main = async () => now() > 0 && (await sleep(5).then(act).catch(ignore));
  expect((await play(main)).status).toBe('held');
  const error = await refusalOf(play(main, { faults: [crash({ node: 'a', at: '1s', for: '1s' })] }));
  await sleep(20);
  return error;
}

// Libraries save these before any run.
const { unlinkSync, truncateSync, symlinkSync } = fs;
const { unlink, rm, writeFile } = fs.promises;
const rename = promisify(fs.rename);
const savedSpawn = spawnSync;
const { Worker } = threads;

test.each([
  ['unlink', (file) => unlink(file)],
  ['unlinkSync', (file) => unlinkSync(file)],
  ['truncateSync', (file) => truncateSync(file)],
  ['symlinkSync', (file) => symlinkSync(file, `${file}2`)],
  ['rm', (file) => rm(file, { recursive: true })],
  ['rmSync', (file) => fs.rmSync(file)],
  ['cpSync', (file) => fs.cpSync(file, `${file}2`)],
  ['writeFile', (file) => writeFile(file, '')],
  ['writeFileSync', (file) => fs.writeFileSync(file, '')],
  ['a promisified rename', (file) => rename(file, `${file}2`)],
  ['a read that creates its file', (file) => fs.readFileSync(`${file}2`, { encoding: 'utf8', flag: 'a+' })],
  ['a write stream', (file) => fs.createWriteStream(file).on('error', ignore).end('x')],
  ['an asynchronous read', (file) => fs.readFile(file, ignore)],
  ['a watcher', (file) => fs.watch(file)],
  ['exec', (file) => exec(`rm ${file}`)],
  ['execSync', (file) => execSync(`rm ${file}`)],
  ['a saved spawnSync', (file) => savedSpawn('rm', [file])],
  ['a worker', (file) => new threads.Worker(`require('fs').rmSync(${JSON.stringify(file)})`, { eval: true })],
  ['a saved Worker', (file) => new Worker(`require('fs').rmSync(${JSON.stringify(file)})`, { eval: true })],
  ['a server', (file) => createServer().listen(`${file}.socket`)],
])('%s is refused, and changes no file', async (_, act) => {
  const folder = newFolder({ log: 'data' });
  const error = await laterRefusalOf(() => act(join(folder, 'log')));
  // Node opens a stream's file in a later tick, in which the stack has no line of the caller.
  expect(error).toMatch(/real I\/O/);
  expect([fs.readdirSync(folder), fs.readFileSync(join(folder, 'log'), 'utf8')]).toEqual([['log'], 'data']);
});

test('a descriptor or a handle from before the run takes no bytes', async () => {
  const file = join(newFolder({ log: '' }), 'log');
  const handle = await fs.promises.open(file, 'w');
  const errors = [
    await laterRefusalOf(() => handle.write('x')),
    await laterRefusalOf(() => fs.writeSync(handle.fd, 'x')),
  ];
  await handle.close();
  expect([...errors, fs.readFileSync(file, 'utf8')]).toEqual([
    expect.stringMatching(HERE),
    expect.stringMatching(HERE),
    '',
  ]);
});

test('a socket makes no connection and sends no bytes', async () => {
  const seen = [];
  const server = createServer((socket) => (seen.push('connection'), socket.on('data', () => seen.push('data'))));
  const datagrams = createSocket('udp4').on('message', () => seen.push('datagram'));
  await Promise.all([
    once(server.listen(0, '127.0.0.1'), 'listening'),
    once(datagrams.bind(0, '127.0.0.1'), 'listening'),
  ]);
  const { port } = server.address();
  const open = connect(port, '127.0.0.1');
  await once(server, 'connection');
  const acts = [
    () => open.write('x'),
    () => connect(port, '127.0.0.1').end('x'),
    () => request({ host: '127.0.0.1', port, agent: false }).on('error', ignore).end(),
    () => datagrams.send('x', datagrams.address().port, '127.0.0.1'),
  ];
  try {
    for (const act of acts) expect(await laterRefusalOf(act)).toMatch(HERE);
    await expect(play(() => fetch(`http://127.0.0.1:${port}`))).rejects.toThrow('127.0.0.1');
    expect(seen).toEqual(['connection']);
  } finally {
    open.destroy();
    server.close();
    datagrams.close();
  }
});

test('a channel or a zlib stream from outside the node is refused', async () => {
  const { port1, port2 } = new MessageChannel();
  const gzip = zlib.createGzip();
  expect([await laterRefusalOf(() => port1.postMessage(1)), threads.receiveMessageOnPort(port2)]).toEqual([
    expect.stringMatching(HERE),
    undefined,
  ]);
  expect(await laterRefusalOf(() => gzip.write('x'))).toMatch(HERE);
  port1.close();
});

const resolver = new Resolver();
resolver.setServers(['127.0.0.1:9']);

test.each([
  ['a lookup', () => lookup('localhost')],
  ['a DNS query', () => resolver.resolve4('localhost')],
  ['a BroadcastChannel', () => new BroadcastChannel('x')],
])('%s is refused', async (_, act) => {
  expect(await laterRefusalOf(act)).toMatch(HERE);
});

const newFlag = () => new Int32Array(new SharedArrayBuffer(4));

test.each([
  ['chdir', () => process.chdir('.')],
  ['Atomics.waitAsync', () => Atomics.waitAsync(newFlag(), 0, 0, 1)],
])('%s is refused as unsupported', async (name, act) => {
  expect(await laterRefusalOf(act)).toContain(name);
});

test('a blocking wait is a gap if it has taken time', async () => {
  const codesOf = async (value) => gapsOf(await play(() => Atomics.wait(newFlag(), 0, value, 1)))[0]?.code;
  expect([await codesOf(0), await codesOf(1)]).toEqual(['host-time', undefined]);
});

test('shared memory arrives as a copy', async () => {
  const main = async ({ listen, call }, note) => {
    const flag = newFlag().fill(1);
    listen((_, copy) => Atomics.add(copy, 0, 1));
    note([await call('a', 'add', flag), flag[0]]);
  };
  expect(await notesOf(main)).toEqual([[1, 1]]);
});

test('waiting for input is refused, but looking at the stream is not', async () => {
  expect(await laterRefusalOf(() => createInterface(process.stdin))).toMatch(/stdin is real I\/O/);
  expect((await play(() => process.stdin.isTTY)).status).toBe('held');
});

const EMPTY_MODULE = new Uint8Array([0, 97, 115, 109, 1, 0, 0, 0]);
const TEXT = 'tea '.repeat(50_000);
const BYTES = new TextEncoder().encode('tea');
const { subtle } = crypto;
const hex = (bytes) => Buffer.from(bytes).toString('hex');
const through = (data, stream) => new Response(new Blob([data]).stream().pipeThrough(stream));

async function sealed() {
  const material = await subtle.importKey('raw', BYTES, 'PBKDF2', false, ['deriveKey']);
  const derivation = { name: 'PBKDF2', hash: 'SHA-256', salt: BYTES, iterations: 10 };
  const key = await subtle.deriveKey(derivation, material, { name: 'AES-GCM', length: 128 }, false, ['encrypt']);
  return hex(await subtle.encrypt({ name: 'AES-GCM', iv: new Uint8Array(12) }, key, BYTES));
}

async function portEvents() {
  const events = [];
  const { port1, port2 } = new MessageChannel();
  port2.postMessage(1);
  await sleep(10);
  port1.onmessage = ({ data }) => events.push(data);
  port1.on('message', (data) => void Promise.resolve().then(() => events.push(`after ${data}`)));
  port2.postMessage(2);
  port2.close();
  await once(port1, 'close');
  return events;
}

const failureOf = (promise) => promise.then(ignore, (error) => [error.name, error.code, error instanceof DOMException]);

test.each([
  ['synchronous work', () => [hex(crypto.pbkdf2Sync('a', 'b', 1, 8, 'sha256')), hex(zlib.gzipSync('text'))]],
  ['a synchronous read', () => fs.readFileSync(new URL(import.meta.url), 'utf8').length],
  ['structuredClone', () => structuredClone({ a: 1 })],
  ['a stream', async () => String(await new PassThrough().end('text').toArray())],
  ['a Blob', async () => (await new Response(new Blob([TEXT, new Blob(['x'])]).slice(2)).blob()).text()],
  ['WebAssembly', async () => Object.keys(await WebAssembly.instantiate(EMPTY_MODULE)).sort()],
  ['zlib', async () => String(await promisify(zlib.gunzip)(await promisify(zlib.gzip)(TEXT)))],
  ['Brotli', async () => hex(await promisify(zlib.brotliCompress)('tea'))],
  ['an error of zlib', () => failureOf(promisify(zlib.gunzip)('no archive'))],
  [
    'compression streams',
    async () =>
      through(await through(TEXT, new CompressionStream('gzip')).blob(), new DecompressionStream('gzip')).text(),
  ],
  ['a digest', async () => hex(await subtle.digest('SHA-256', BYTES))],
  ['a derived key', sealed],
  ['an error of crypto.subtle', () => failureOf(subtle.digest('no hash', BYTES))],
  ['a wrong argument of crypto.subtle', () => failureOf(subtle.digest('SHA-256', 'text'))],
  ['scrypt', async () => (await promisify(crypto.scrypt)('a', 'b', 8, { N: 16 })).toString('hex')],
  ['a wrong argument of pbkdf2', () => failureOf(promisify(crypto.pbkdf2)('a', 'b', -1, 8, 'sha256'))],
  ['a MessageChannel', portEvents],
])('%s gives the same result as in Node', async (_, act) => {
  expect(await notesOf(async (_node, note) => note(await sleep(1).then(act)))).toEqual([await act()]);
});

async function signature() {
  const algorithm = { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' };
  const { privateKey, publicKey } = await subtle.generateKey(algorithm, false, ['sign', 'verify']);
  const signed = await subtle.sign(algorithm, privateKey, BYTES);
  expect(await subtle.verify(algorithm, publicKey, signed, BYTES)).toBe(true);
  return hex(signed);
}

test.each([
  ['random bytes', async () => hex(await promisify(crypto.randomBytes)(8))],
  ['a signature', signature],
  [
    'a key pair',
    () => new Promise((done) => crypto.generateKeyPair('ed25519', {}, (_, key) => done(key.export({ format: 'jwk' })))),
  ],
  [
    'a promisified key pair',
    async () => (await promisify(crypto.generateKeyPair)('x25519', {})).publicKey.export({ format: 'jwk' }),
  ],
])('%s follows the seed', async (_, act) => {
  const results = [];
  for (const seed of ['1', '1', '2']) results.push(await notesOf(async (_node, note) => note(await act()), { seed }));
  expect(results[0]).toHaveLength(1);
  expect(results[1]).toEqual(results[0]);
  expect(results[2]).not.toEqual(results[0]);
});

test('a crash ends the work of the thread pool', async () => {
  const main = (_node, note) => void (now() === 0 && crypto.pbkdf2('a', 'b', 20_000, 8, 'sha256', () => note(now())));
  const faults = [crash({ node: 'a', at: '1ms', for: '1ms' })];
  expect([await notesOf(main), await notesOf(main, { faults })]).toEqual([[6], []]);
});

test('a wait for a promise from outside the nodes is a gap, unless it settles', async () => {
  const codesOf = async (promise) => gapsOf(await play(async () => await promise)).map(({ code }) => code);
  expect([await codesOf(new Promise(ignore)), await codesOf(Promise.resolve())]).toEqual([['host-async'], []]);
});
