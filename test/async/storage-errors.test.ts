/** What becomes of a node whose code gets an error from its storage. */
import { expect, test } from '@jest/globals';
import { diskFull, fsyncFail, reject } from '../../sim/index.ts';
import { notesOf, now, play, sleep } from './play.ts';

const options = { bootTime: '100ms' };
const faults = [diskFull({ node: 'a', at: '0s', for: '50ms' })];
const later = (error) => sleep(5).then(() => Promise.reject(error));

/** Returns the status of the run, and the number of boots. */
async function outcomeOf(handle, setting = {}) {
  let boots = 0;
  const main = async ({ storage }) => {
    boots++;
    await sleep(10);
    await storage.put('x', 1).catch(handle);
  };
  const { status } = await play(main, { options, faults, ...setting });
  return [status, boots];
}

test.each([
  ['is not caught', undefined],
  ['is thrown again later', later],
  ['is the cause of a later one', (cause) => later(new Error('not saved', { cause }))],
  ['is quoted by a later one', ({ message }) => later(new Error(`not saved: ${message}`))],
  ['is replaced in its turn', () => Promise.reject(new Error('not saved'))],
  [
    'is thrown by a timer',
    (error) =>
      setTimeout(() => {
        throw error;
      }, 5),
  ],
  ['leads to an exit', () => sleep(5).then(() => process.exit(1))],
])('an error that %s crashes the node, and is no finding', async (_, handle) => {
  expect(await outcomeOf(handle)).toEqual(['held', 2]);
});

test('a failed fsync crashes the node too', async () => {
  expect(await outcomeOf(undefined, { faults: [fsyncFail({ node: 'a', at: '0s', for: '50ms' })] })).toEqual([
    'held',
    2,
  ]);
});

test('a node that catches the error continues, and one that is meant to stop stays down', async () => {
  expect(await outcomeOf(() => {})).toEqual(['held', 1]);
  const [status, boots] = await outcomeOf(() => process.exit(1), { options: { ...options, onExit: 'stop' } });
  expect([status === 'violated', boots]).toEqual([false, 1]);
});

test.each([
  ['a programming error in the handler', (error) => error.missing.field],
  ['an unrelated error afterwards', () => later(new Error('the invariant is broken'))],
])('%s fails the run', async (_, handle) => {
  expect(await outcomeOf(handle)).toEqual(['violated', 1]);
});

test.each([
  ['does not catch it crashes its node', undefined, ['boot', 'reset', 'boot']],
  ['rejects the request replies', () => Promise.reject(reject('no-space')), ['boot', 'rejected']],
])('a handler that %s', async (_, handle, expected) => {
  const main = async ({ id, listen, call, storage }, note) => {
    if (id === 'b') return sleep(10).then(() => call('a', 'save').catch(({ kind }) => note(kind)));
    note('boot');
    listen({ save: () => storage.put('x', 1).catch(handle) });
  };
  const around = (world) => world.links({ transport: 'stream' });
  expect(await notesOf(main, { ids: ['a', 'b'], options, faults, around })).toEqual(expected);
});

test.each([
  ['does not catch it crashes its node', undefined, ['boot', 'TypeError', 'boot']],
  ['catches it responds', () => new Response(null, { status: 507 }), ['boot', 507]],
])('a server that %s', async (_, handle, expected) => {
  const main = async ({ id, serve, storage }, note) => {
    if (id === 'b') {
      await sleep(10);
      const { status, name } = await fetch('http://a/').catch((error) => error);
      return note(status ?? name);
    }
    note('boot');
    serve({ fetch: () => storage.put('x', 1).catch(handle) });
  };
  const around = (world) => world.links({ transport: 'stream' });
  expect(await notesOf(main, { ids: ['a', 'b'], options, faults, around })).toEqual(expected);
});

test.each([
  [false, 'fail'],
  [true, 'info'],
])(
  'an operation that a full disk ends, and that has sent a message: %s, has the outcome %s',
  async (sends, outcome) => {
    const main = async ({ id, operation, send, storage }) => {
      if (id === 'b' || now() > 0) return;
      await sleep(10);
      const work = () => (sends && send('b', 'copy'), storage.put('x', 1));
      await operation({ f: 'write' }, work).catch(() => {});
    };
    const { operations } = await play(main, { ids: ['a', 'b'], faults });
    expect(operations.map((one) => one.outcome)).toEqual([outcome]);
  },
);
