/** What each end of a connection learns when it ends, and what the result records about that. */
import { expect, test } from '@jest/globals';
import { connectionReset, crash, kill, partition, s } from '../../sim/index.ts';
import { notesOf, now, play, sleep } from './play.ts';

const ids = ['a', 'b'];
const ignore = () => {};
const second = () => Math.round(now() / 1_000);
const pair =
  (client, server = ignore) =>
  async (node, note) => {
    if (node.id !== 'a') return node.accept((connection) => server(connection, note));
    if (now() === 0) await client(await node.connect('b'), note);
  };
const listen = (connection, note) =>
  connection.on('message', note).on('close', (error) => note(error?.code ?? 'closed'));

test.each([
  ['stays idle', ignore, undefined],
  ['closes it', (connection) => sleep(3_000).then(connection.close), 3],
  ['sends, and gets a reset', (connection) => sleep(4_000).then(connection.send), 4],
])('the result has the connection to a crashed peer whose holder %s', async (_, client, until) => {
  const faults = [crash({ node: 'b', at: '1s', for: '1s' })];
  const { deadConnections } = await play(pair(client), { ids, faults });
  const rounded = deadConnections.map((one) => ({ ...one, until: one.until && Math.round(one.until / s(1)) }));
  expect(rounded).toEqual([{ holder: 'a', peer: 'b', since: s(1), until }]);
});

test.each([
  ['a kill, which resets it', ignore, [kill({ node: 'b', at: '1s', for: '1s' })]],
  ['its close', (connection) => connection.close(), [crash({ node: 'b', at: '1s', for: '1s' })]],
  [
    'a close that has not arrived',
    (connection) => sleep(500).then(connection.close),
    [partition({ groups: [['a'], ['b']], at: '400ms' }), crash({ node: 'b', at: '1s', for: '1s' })],
  ],
])('a connection is not recorded as dead after %s', async (_, client, faults) => {
  expect((await play(pair(client), { ids, faults })).deadConnections).toBeUndefined();
});

test('a reset affects only the open connections between its nodes', async () => {
  const main = async (node, note) => {
    if (node.id !== 'a') return node.accept(ignore);
    for (const peer of ['b', 'c']) (await node.connect(peer)).on('close', () => note(`${peer} at ${second()} s`));
  };
  const faults = ['1s', '2s'].map((at) => connectionReset({ from: 'a', to: 'b', at }));
  const notes = [];
  const result = await play((node) => main(node, (text) => notes.push(text)), { ids: [...ids, 'c'], faults });
  expect([notes, result.faults.map(({ effects }) => effects > 0)]).toEqual([['b at 1 s'], [true, false]]);
});

test('a server that accepts late gets the messages and then the reset', async () => {
  const main = async (node, note) => {
    if (node.id === 'a') return (await node.connect('b')).send('early');
    await sleep(2_000);
    node.accept((connection) => listen(connection, note));
  };
  const faults = [connectionReset({ from: 'a', to: 'b', at: '1s' })];
  expect(await notesOf(main, { ids, faults })).toEqual(['early', 'reset']);
});

test('a listener for close is called although messages are unread, and only once', async () => {
  const server = (connection, note) => {
    connection.on('close', () => note('closed'));
    setTimeout(() => connection.on('message', note), 1_000);
  };
  const client = (connection) => [connection.send('unread'), connection.close()];
  expect(await notesOf(pair(client, server), { ids })).toEqual(['closed', 'unread']);
});

test('if both ends close at once, each closes once and without an error', async () => {
  const close = (connection, note) => sleep(1_000 - now()).then(listen(connection, note).close);
  expect(await notesOf(pair(close, close), { ids })).toEqual(['closed', 'closed']);
});

test('an open connection outlasts the time limit of connect, and a node can connect to itself', async () => {
  const main = async (node, note) => {
    node.accept((connection) => listen(connection, note));
    const connection = await node.connect('a');
    await sleep(20_000);
    connection.send([connection.isOpen, connection.peer]);
  };
  expect(await notesOf(main, { duration: '30s' })).toEqual([[true, 'a']]);
});

test('several messages to a crashed peer end in one close', async () => {
  const client = async (connection, note) => {
    connection.on('close', () => note([second(), connection.isOpen]));
    for (const n of [1, 2, 3]) connection.send(await sleep(2_000).then(() => n));
  };
  const faults = [crash({ node: 'b', at: '1s', for: '25s' })];
  expect(await notesOf(pair(client), { ids, faults, duration: '30s' })).toEqual([[17, false]]);
});

test('a failed connect is definite, and makes its operation fail', async () => {
  const main = (node) => node.id === 'a' && node.operation({ f: 'open' }, () => node.connect('b')).catch(ignore);
  const { operations } = await play(main, { ids, faults: [kill({ node: 'b', at: '0s' })] });
  expect(operations.map(({ outcome }) => outcome)).toEqual(['fail']);
});

test.each([
  ['onmessage', (connection) => (connection.onmessage = ignore), true],
  ['data', (connection) => connection.on('data', ignore), true],
  ['data and message', (connection) => connection.on('data', ignore).on('message', ignore), false],
  ['no listener yet', ignore, false],
])('messages that arrive at %s', async (_, server, isMistake) => {
  const main = pair((connection) => connection.send(1), server);
  expect(
    await play(main, { ids }).then(
      () => false,
      () => true,
    ),
  ).toBe(isMistake);
});

test('a reset is not answered, so two ends that have forgotten their connection fall silent', async () => {
  const faults = ids.map((node) => kill({ node, at: '500ms', for: '1ms' }));
  const eventsIn = async (duration) => (await play(pair(ignore), { ids, faults, duration })).engine.events;
  expect(await eventsIn('4s')).toBe(await eventsIn('2s'));
});

test('messages that wait for a listener are followed by the close', async () => {
  const server = (connection, note) => setTimeout(listen, 1_000, connection, note);
  const client = (connection) => [connection.send(1), connection.send(2), connection.close()];
  expect(await notesOf(pair(client, server), { ids })).toEqual([1, 2, 'closed']);
});
