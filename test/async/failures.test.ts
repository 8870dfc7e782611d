/** Errors and shared memory end the run, with the user's line. */
import { EventEmitter } from 'node:events';
import { PassThrough } from 'node:stream';
import { expect, test } from '@jest/globals';
import { ConfigError, run } from '../../sim/index.ts';
import { notesOf, now, play, scenarioOf, sleep } from './play.ts';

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

test.each([
  ['a name that no node has', (node) => node.call('bb', 'x'), /unknown node bb.*b/],
  ['a body without a message', (node) => node.send('b', { n: 1 }), /name of a message/],
  ['a message without a handler', (node) => (node.listen({ vote: ignore }), node.call('a', 'vot')), /no handler.*vote/],
])('%s is an error, even if the node catches it', async (_, act, message) => {
  const main = async (node) => node.id === 'a' && (await (async () => act(node))().catch(ignore));
  expect(await errorOf(main, { ids: ['a', 'b'] }).catch(String)).toMatch(message);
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
