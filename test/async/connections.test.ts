/** Connections keep their order, and break as streams do. */
import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import {
  connectionReset,
  crash,
  destroy,
  nemesisOf,
  kill,
  partition,
  partitionOneWay,
  pause,
  stall,
} from '../../sim/index.ts';
import { notesOf, now, scenarioOf, sleep } from './play.ts';

const ids = ['a', 'b'];
const second = () => Math.round(now() / 1000);

/** `a` connects once and sends a number every second. Both ends note what they see. */
const chat = async (node, note) => {
  const follow = (connection) => {
    connection.on('message', (n) => note(`${node.id} gets ${n} at ${second()} s`));
    connection.on('close', (error) => note(`${node.id} closes at ${second()} s: ${error?.code}`));
  };
  if (node.id === 'b') return node.accept(follow);
  if (now() > 0) return;
  const connection = await node.connect('b');
  follow(connection);
  for (const n of [1, 2, 3]) connection.send(await sleep(1000).then(() => n));
};

const chatUnder = (...faults) => notesOf(chat, { ids, faults, duration: '30s' });
const cut = (length) => partition({ groups: [['a'], ['b']], at: '1500ms', for: length });

test('a short partition only delays messages', async () => {
  expect(await chatUnder(cut('3s'))).toEqual(['b gets 1 at 1 s', 'b gets 2 at 5 s', 'b gets 3 at 5 s']);
});

test('a long partition closes the sender’s end, and the idle end notices nothing', async () => {
  expect(await chatUnder(cut('20s'))).toEqual(['b gets 1 at 1 s', 'a closes at 17 s: reset']);
});

test('a reset closes both ends, also of an idle connection', async () => {
  const notes = await chatUnder(connectionReset({ from: 'a', to: 'b', at: '1200ms' }));
  expect(notes).toEqual(['b gets 1 at 1 s', 'a closes at 1 s: reset', 'b closes at 1 s: reset']);
});

test.each([
  ['a', 'b'],
  ['b', 'a'],
])('a kill of %s closes the end of %s', async (node, other) => {
  const notes = await chatUnder(kill({ node, at: '1200ms', for: '100ms' }));
  expect(notes).toEqual(['b gets 1 at 1 s', `${other} closes at 1 s: reset`]);
});

test('after a crash, an idle end notices nothing, and one that sends waits for the boot or gives up', async () => {
  const down = (node, time) => chatUnder(crash({ node, at: '1200ms', for: time }));
  expect(await down('a', '100ms')).toEqual(['b gets 1 at 1 s']);
  expect(await down('b', '4s')).toEqual(['b gets 1 at 1 s', 'a closes at 5 s: reset']);
  expect(await down('b', '20s')).toEqual(['b gets 1 at 1 s', 'a closes at 17 s: reset']);
});

test('a node that has rebooted unnoticed resets the connection at its next message', async () => {
  const faults = [
    cut('400ms'),
    crash({ node: 'b', at: '1600ms', for: '10ms' }),
    crash({ node: 'b', at: '1750ms', for: '10ms' }),
  ];
  expect(await chatUnder(...faults)).toEqual(['b gets 1 at 1 s', 'a closes at 2 s: reset']);
});

test('a node that is killed with a message unsent runs no handler, and its peer gets the reset', async () => {
  const notes = await chatUnder(cut('1s'), kill({ node: 'a', at: '2100ms', for: '10ms' }));
  expect(notes).toEqual(['b gets 1 at 1 s', 'b closes at 3 s: reset']);
});

test('a stall holds the next message, and only while it lasts', async () => {
  const notes = await chatUnder(stall({ node: 'a', at: '1500ms', for: '2500ms' }));
  expect(notes).toEqual(['b gets 1 at 1 s', 'b gets 2 at 4 s', 'b gets 3 at 4 s']);
});

test('a paused node learns of a reset when it resumes', async () => {
  const faults = [pause({ node: 'b', at: '1100ms', for: '3s' }), connectionReset({ from: 'a', to: 'b', at: '1200ms' })];
  expect((await chatUnder(...faults)).at(-1)).toBe('b closes at 4 s: reset');
});

test('close delivers what was sent, and messages wait for accept and for a listener', async () => {
  const main = async (node, note) => {
    if (node.id === 'b') {
      await sleep(100);
      return node.accept((connection) => {
        connection.on('message', note).on('close', (error) => note(`b closes: ${error}`));
      });
    }
    const connection = await node.connect('b');
    connection.on('close', (error) => note(`a closes: ${error} ${connection.isOpen}`));
    for (const n of [1, 2]) connection.send(n);
    connection.close();
    connection.send(3);
  };
  expect(await notesOf(main, { ids })).toEqual(['a closes: undefined false', 1, 2, 'b closes: undefined']);
});

test.each([
  ['is killed', kill({ node: 'b', at: '0s' }), 0],
  ['has crashed', crash({ node: 'b', at: '0s' }), 15],
  ['is gone', destroy({ node: 'b', at: '0s' }), 15],
  ['is unreachable', partition({ groups: [['a'], ['b']], at: '0s' }), 15],
  ['cannot answer', partitionOneWay({ from: 'b', to: 'a', at: '0s' }), 15],
])('connect rejects if the peer %s', async (_, fault, time) => {
  const main = async (node, note) => {
    if (node.id === 'a') await sleep(10).then(() => node.connect('b').catch(({ code }) => note([code, second()])));
  };
  expect(await notesOf(main, { ids, faults: [fault], duration: '30s' })).toEqual([['refused', time]]);
});

/** Each node keeps a connection to the other open, on which both ends count up. */
const counting = async (node, note) => {
  const count = (connection) => {
    let sent = 0;
    let expected = 0;
    let closes = 0;
    const timer = setInterval(() => [0, 1].forEach(() => connection.send(sent++)), 250);
    connection.on('message', (n) => note(n === expected++ && closes === 0 ? now() : 'out of order'));
    connection.on('close', () => (clearInterval(timer), ++closes > 1 && note('closed twice')));
    return new Promise((resolve) => connection.once('close', resolve));
  };
  node.accept(count);
  for (;;) await node.connect(node.peers[0]).then(count, () => sleep(200));
};

test.each(['datagram', 'stream'])(
  'on %s links, any faults leave no gap or duplicate, and traffic resumes',
  (transport) => {
    const setting = { ids, duration: '40s', around: (world) => world.links({ transport }) };
    const nemesis = nemesisOf(scenarioOf(counting, setting));
    const profiles = nemesis.profiles.filter(({ name }) => !['clocks', 'mixed'].includes(name));
    return fc.assert(
      fc.asyncProperty(fc.constantFrom(...profiles), fc.nat(), async (profile, k) => {
        const faults = nemesis.draw(profile, '1', k);
        const notes = await notesOf(counting, { ...setting, faults, seed: `${k}`, duration: '60s' });
        expect(notes.filter((note) => typeof note === 'string')).toEqual([]);
        expect(notes.filter((time) => time > 59_000).length).toBeGreaterThanOrEqual(24);
      }),
      { numRuns: 40 },
    );
  },
);
