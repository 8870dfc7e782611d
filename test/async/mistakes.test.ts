/** A wrong use of the API is an error. */
import { expect, test } from '@jest/globals';
import { ConfigError, crash, reject } from '../../sim/index.ts';
import { notesOf, now, play, sleep } from './play.ts';

const ignore = () => {};

test.each([
  ['returns a promise', (node) => node.show(async () => ({ leads: true }))],
  ['reads the storage', (node) => node.show(() => ({ value: node.storage.get('x') }))],
  ['sends a message', (node) => node.show(() => node.send('a', 'x'))],
])('a function of show that %s is a mistake in the set-up', async (_, main) => {
  await expect(play(main)).rejects.toThrow(ConfigError);
});

test.each([
  ['a generator as the function', function* () {}, undefined],
  ['a phase that is no function', ignore, { phase: 'leader' }],
  ['an unknown onExit', ignore, { onExit: true }],
])('%s is rejected', async (_, main, options) => {
  await expect(play(main, { options })).rejects.toThrow(ConfigError);
});

test.each([
  [
    'a promise in a message',
    (node) => node.send('a', 'job', { parts: [sleep(1)] }),
    /field parts\[0\] of the message job/,
  ],
  ['a promise as the body', (node) => node.call('a', 'job', sleep(1)), /the message job is a promise/],
  [
    'a promise in a reply',
    (node) => (node.listen(() => ({ n: sleep(1) })), node.call('a', 'x')),
    /field n of the reply/,
  ],
  ['a promise on a connection', async (node) => (await node.connect('a')).send(sleep(1)), /is a promise/],
  [
    'a promise in storage',
    (node) => node.storage.put('k', new Map([['n', sleep(1)]])),
    /get\(n\) of the stored value k/,
  ],
  ['a promise in a batch', (node) => node.storage.batch([{ type: 'put', key: 'k', value: sleep(1) }]), /is a promise/],
  ['a promise as an input', (node) => node.operation({ f: 'write', input: sleep(1) }, ignore), /input .* promise/],
  ['options as the timeout', (node) => node.call('a', 'x', 1, { timeout: 5 }), /timeout of node\.call/],
  ['NaN as the timeout', (node) => node.call('a', 'x', 1, NaN), /timeout of node\.call/],
  ['a number as the key', ({ storage }) => storage.get(1), /key of storage\.get/],
  ['a string as the range', ({ storage }) => storage.list('a'), /storage\.list/],
  ['a record as the batch', ({ storage }) => storage.batch({ a: 1 }), /storage\.batch/],
  ['an unknown change', ({ storage }) => storage.batch([{ type: 'del', key: 'a' }]), /batch\[0\]\.type/],
  ['a generator as a handler', (node) => node.listen({ *vote() {} }), /vote is a generator/],
  ['an object for show', (node) => node.show({}), /node\.show must be a function/],
])('%s fails the run, even if the node catches the error', async (_, act, message) => {
  const main = (node) => (async () => act(node))().catch(ignore);
  expect((await play(main)).error).toMatch(message);
});

class Job {
  ready = sleep(1);
  cancel = ignore;
}

test.each([
  ['a function that is never called', (node) => (node.listen(ignore), node.send('a', 'job', { log: ignore }))],
  ['a stored function', ({ storage }) => storage.put('k', [ignore])],
  ['a promise in a shown field', (node) => node.show(() => ({ status: Promise.resolve('leader') }))],
  [
    'show without a return',
    (node) =>
      node.show(() => {
        ignore(node.id);
      }),
  ],
  ['an unknown field of an invocation', (node) => node.operation({ f: 'write', value: 1 }, ignore)],
  ['a returned error', (node) => (node.listen(() => reject('busy')), node.call('a', 'x'))],
  [
    'a listener for data',
    async (node) => (node.accept((connection) => connection.on('data', ignore)), (await node.connect('a')).send(1)),
  ],
])('%s is an error with its line, unless the project accepts it', async (_, main) => {
  const error = await play(main).catch((thrown) => thrown);
  expect([error instanceof ConfigError, error.message]).toEqual([
    true,
    expect.stringMatching(/^mistakes\.test\.ts:\d+: /),
  ]);
  const around = ({ exceptions }) => exceptions.set(`async-api ${error.field}`, 'accepted');
  expect(await play(main, { around })).toMatchObject({ status: 'held', actorWarnings: [{ code: 'async-api' }] });
});

test.each([
  ['a shown object that has a promise', (node, ready = sleep(1)) => node.show(() => ({ ready }))],
  ['a state that is not there yet', (node, state = undefined) => node.show(() => state)],
  ['the unused result of a one-way message', (node) => (node.listen(() => ignore), node.send('a', 'x'))],
  ['the promises and functions of an instance', ({ storage }) => storage.put('job', new Job())],
  ['a record with toJSON', ({ storage }) => storage.put('job', { toJSON: ignore })],
])('%s is no mistake', async (_, main) => {
  expect((await play((node) => main(node))).status).toBe('held');
});

test('a call with an infinite timeout waits for its reply', async () => {
  const main = async ({ id, listen, call }, note) => {
    if (id === 'a') listen(() => sleep(3000));
    else note(await call('a', 'x', undefined, Infinity).then(() => now() >= 3000));
  };
  const setting = { ids: ['a', 'b', 'c'], options: { clock: { driftPpm: -100 } } };
  expect(await notesOf(main, { ...setting, faults: [crash({ node: 'c', at: '4s' })] })).toEqual([true, true]);
});

test('listeners that are added late get the messages and then the close', async () => {
  const main = async ({ id, accept, connect }, note) => {
    if (id === 'b')
      return accept(async (connection) => {
        await sleep(20);
        connection.on('message', note).on('close', () => note('close'));
      });
    const connection = await connect('b');
    connection.send('hello');
    connection.close();
  };
  expect(await notesOf(main, { ids: ['a', 'b'] })).toEqual(['hello', 'close']);
});
