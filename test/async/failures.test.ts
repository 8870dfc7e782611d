/** Errors, real I/O and shared memory end the run, with the user's line. */
import { execSync } from 'node:child_process';
import { pbkdf2, pbkdf2Sync, randomBytes, randomFill } from 'node:crypto';
import { lookup } from 'node:dns/promises';
import { EventEmitter } from 'node:events';
import { existsSync, readFile, writeFileSync } from 'node:fs';
import { stat } from 'node:fs/promises';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { PassThrough } from 'node:stream';
import { promisify } from 'node:util';
import { gzip, gzipSync } from 'node:zlib';
import { expect, test } from '@jest/globals';
import { ConfigError, crash, run } from '../../sim/index.ts';
import { temporaryFolder } from '../support/folders.ts';
import { notesOf, now, play, scenarioOf, sleep } from './play.ts';

const folder = temporaryFolder('async');
const HERE = /^failures\.test\.ts:\d+: a \(peer\)/;
const ignore = () => {};

function boom() {
  throw new Error('boom');
}

const errorOf = async (main, setting) => (await play(main, setting)).error;

test.each([
  ['the function', boom],
  ['the async function', async () => boom(await sleep(1))],
  ['a floating promise', () => void sleep(1).then(boom)],
  ['a timer', () => void setTimeout(boom, 1)],
  ['a microtask', () => queueMicrotask(boom)],
  ['a tick', () => process.nextTick(boom)],
  ['a handler', (node) => (node.listen(boom), node.call('a', 'x').catch(ignore))],
  ['show', (node) => node.show(boom)],
  ['accept', (node) => (node.accept(async () => boom()), node.connect('a'))],
  ['an emitter without a listener', () => new EventEmitter().emit('error', new Error('boom'))],
  ['a stream', () => void new PassThrough().destroy(new Error('boom'))],
])('an error in %s ends the run, and the next run works', async (_, main) => {
  const error = await errorOf(main);
  expect([error, error]).toEqual([expect.stringMatching(HERE), expect.stringMatching(/boom$/)]);
  expect(await notesOf(async (_node, note) => note(await sleep(1).then(now)))).toEqual([1]);
});

test('a call that times out without a handler is cited at its line', async () => {
  const error = await errorOf((node) => void node.call('a', 'nobody listens'));
  expect([error, error]).toEqual([
    expect.stringMatching(HERE),
    expect.stringMatching(/UnhandledRejection.*nobody listens/),
  ]);
});

test('a rejection that gets its handler within the turn is no error', async () => {
  const main = async () => {
    const failing = Promise.reject(new Error('boom'));
    await Promise.resolve();
    await failing.catch(ignore);
  };
  expect((await play(main)).status).toBe('held');
});

test('a node’s listeners neither hide a rejection nor stay on the process', async () => {
  const before = process.listenerCount('unhandledRejection');
  const main = () => (process.on('unhandledRejection', ignore), Promise.reject(new Error('boom')));
  expect([await errorOf(main), process.listenerCount('unhandledRejection')]).toEqual([
    expect.stringMatching(/boom/),
    before,
  ]);
});

test.each([
  ['a name that no node has', (node) => node.call('bb', 'x'), /unknown node bb.*b/],
  ['a body without a message', (node) => node.send('b', { n: 1 }), /name of a message/],
  ['a message without a handler', (node) => (node.listen({ vote: ignore }), node.call('a', 'vot')), /no handler.*vote/],
])('%s is an error, even if the node catches it', async (_, act, message) => {
  const main = async (node) => node.id === 'a' && (await (async () => act(node))().catch(ignore));
  expect(await errorOf(main, { ids: ['a', 'b'] }).catch(String)).toMatch(message);
});

const file = join(folder, 'written');

test.each([
  ['fs', () => readFile(file, ignore)],
  ['fs/promises', () => stat(file)],
  ['a synchronous write', () => writeFileSync(file, '')],
  ['a child process', () => execSync('true')],
  ['a server', () => createServer().listen(join(folder, 'socket'))],
  ['DNS', () => lookup('localhost')],
  ['fetch', () => fetch('http://127.0.0.1:9')],
  ['crypto.subtle', () => crypto.subtle.digest('SHA-256', new Uint8Array(1))],
  ['the thread pool', () => pbkdf2('a', 'b', 1, 8, 'sha256', ignore)],
  ['zlib', () => promisify(gzip)('text')],
])('real I/O with %s is an error in every run, also after a fault and if it is caught', async (_, act) => {
  const main = async () => now() > 0 && (await (async () => act())().catch(ignore));
  expect((await play(main)).status).toBe('held');
  const error = await errorOf(main, { faults: [crash({ node: 'a', at: '1s', for: '1s' })] });
  expect([error, error]).toEqual([expect.stringMatching(HERE), expect.stringMatching(/real I\/O/)]);
  expect(existsSync(file)).toBe(false);
});

const EMPTY_MODULE = new Uint8Array([0, 97, 115, 109, 1, 0, 0, 0]);

test.each([
  ['synchronous work', () => [pbkdf2Sync('a', 'b', 1, 8, 'sha256'), gzipSync('text'), structuredClone({})]],
  ['random bytes', () => Promise.all([promisify(randomBytes)(4), promisify(randomFill)(Buffer.alloc(4))])],
  ['a stream', () => new PassThrough().end('text').toArray()],
  ['a web stream', () => new Response('text').text()],
  ['WebAssembly', () => WebAssembly.instantiate(EMPTY_MODULE)],
  ['the console', () => console.log('text')],
])('%s is no I/O, and finishes', async (_, act) => {
  const main = async (_node, note) => note(await act());
  const first = await notesOf(main);
  const second = await notesOf(main);
  expect([first.length, JSON.stringify(first)]).toEqual([1, JSON.stringify(second)]);
});

test('a promise that two nodes share is an error that names the file form', async () => {
  let shared;
  const main = async (node) => {
    await (shared ??= sleep(10));
    node.send('a', 'hello');
  };
  expect(await errorOf(main, { ids: ['a', 'b'] })).toMatch(/a runs code of b.*main: /);
});

test('a run inside a promise job names the remedy', () => {
  expect(() => run(scenarioOf(ignore))).toThrow(ConfigError);
  expect(() => run(scenarioOf(ignore))).toThrow(/inOwnTurn/);
});
