/** The arguments that the API of a node rejects, and the code that may no longer use it. */
import { Resolver } from 'node:dns';
import { expect, test } from '@jest/globals';
import { always, crash, inOwnTurn, reject, run } from '../../sim/index.ts';
import { defineModel } from '../../sim/world/actors/actor.ts';
import { notesOf, now, play, scenarioOf, sleep, refusalOf } from './play.ts';

const ids = ['a', 'b'];
const ignore = () => {};
const caught = (work) => (async () => work())().catch(ignore);
const around = (world) => world.node('actor', { actor: { role: 'other', init: () => ({}) } });

test.each([
  [(node) => node.connect('actor'), /needs an async node/],
  [(node) => node.send('a', ''), /name of a message/],
  [(node) => node.operation('read', ignore), /expects an invocation/],
  [(node) => node.operation({ f: 'read' }), /expects an invocation/],
  [(node) => node.operation({ f: 'read', longPoll: 1 }, ignore), /longPoll/],
  [(node) => node.accept('handler'), /node\.accept must be a function/],
  [(node) => node.show({}), /node\.show must be a function/],
  [({ storage }) => storage.get(1), /key of storage\.get/],
  [({ storage }) => storage.put(1, 1), /key of storage\.put/],
  [({ storage }) => storage.delete(1), /key of storage\.delete/],
  [({ storage }) => storage.list({ end: 1 }), /end of storage\.list/],
  [({ storage }) => storage.list({ limit: -1 }), /limit of storage\.list/],
  [({ storage }) => storage.list({ limit: 0.5 }), /limit of storage\.list/],
  [({ storage }) => storage.list({ reverse: 'yes' }), /storage\.list\.reverse/],
  [({ storage }) => storage.batch({}), /storage\.batch/],
  [({ storage }) => storage.batch([{ type: 'set', key: 'a' }]), /storage\.batch\[0\]\.type/],
  [({ storage }) => storage.batch([{ type: 'delete', key: 1 }]), /key of storage\.batch\[0\]/],
  [(node) => node.send('a', 'm', { jobs: new Set([sleep(1)]) }), /the field jobs\[…\] of the message m is a promise/],
  [(node) => node.send('a', 'm', new Map([['k', [sleep(1)]]])), /the field get\(k\)\[0\] of the message m/],
  [() => process.kill(0, 0), /a signal to another process/],
])('the mistake %# fails the run with %s, even if the node catches it', async (act, message) => {
  const result = await play((node) => caught(() => act(node)), { around }).catch((error) => ({ error: String(error) }));
  expect(result.error).toMatch(message);
});

test.each([
  ['call', (node) => node.call('b', 'x')],
  ['connect', (node) => node.connect('b')],
  ['operation', (node, note) => node.operation({ f: 'late' }, () => note('work'))],
  ['send on a connection', (_node, _note, connection) => connection.send('late')],
  ['console', () => console.log('late')],
])('after process.exit, %s has no effect', async (_, act) => {
  const notes = [];
  const note = (value) => void notes.push(value);
  const main = async (node) => {
    if (node.id === 'b') return [node.listen(note), node.accept((one) => (note('connected'), one.on('message', note)))];
    const connection = await node.connect('b');
    await sleep(10);
    try {
      process.exit();
    } finally {
      void act(node, note, connection);
    }
  };
  const { operations, output } = await play(main, { ids, options: { onExit: 'stop' } });
  expect([notes, operations, output?.lines ?? []]).toEqual([['connected'], [], []]);
});

test.each([
  ['returns', () => 'done'],
  ['fails', () => Promise.reject(reject('full'))],
])('an operation that %s after process.exit has an unknown outcome', async (_, end) => {
  const main = (node) => node.operation({ f: 'save' }, () => (caught(() => process.exit()), end()));
  expect((await play(main, { options: { onExit: 'stop' } })).operations[0].outcome).toBe('info');
});

test('a callback of an earlier boot that uses its API is an error that says so', async () => {
  let first;
  const main = (node) => (now() > 0 ? first.send('a', 'x') : void (first = node));
  const faults = [crash({ node: 'a', at: '1s', for: '100ms' })];
  expect((await play(main, { faults }).catch((error) => ({ error: String(error) }))).error).toMatch(
    /earlier incarnation/,
  );
});

test('a handler that rejects a one-way message is no error, and null is the default timeout', async () => {
  const main = (node, note) => {
    node.listen({ refuse: () => Promise.reject(reject('no')), wait: () => sleep(900) });
    node.send('a', 'refuse');
    return node.call('a', 'wait', 0, null).catch(() => note(now()));
  };
  expect(await notesOf(main)).toEqual([500]);
});

test('a connection closes once, drops its unread messages, and shows its state', async () => {
  const main = async (node, note) => {
    if (node.id === 'b') return node.accept((connection) => connection.send('unread'));
    const connection = await node.connect('b');
    await sleep(50);
    note(JSON.stringify(connection));
    connection.on('close', () => note(JSON.stringify(connection)));
    for (const _ of [1, 2]) connection.close();
    connection.on('message', note);
  };
  expect(await notesOf(main, { ids })).toEqual(['"[connection to b]"', '"[closed connection to b]"']);
});

test('a check has the host’s process, and its output is attributed to the checks', async () => {
  const { pid } = process;
  const seen = new Set();
  const check = () => {
    process.once('orrery-test', (value) => seen.add(value)).emit('orrery-test', process.pid);
    if (seen.size === 1) console.log('from a check');
    return seen.add('checked').size > 0;
  };
  const { output } = await play(() => sleep(1), { checks: () => [always('host', check)] });
  expect([[...seen], output.lines]).toMatchObject([[pid, 'checked'], [{ node: '(checks)', text: 'from a check' }]]);
});

test('a check’s timers fire in the order of their times, before the first event at that time', async () => {
  const fired = [];
  let isSet = false;
  const check = () => {
    if (isSet) return true;
    const cancelled = setTimeout(() => fired.push('cancelled'), 9);
    for (const delay of [10, 5, 11]) setTimeout(() => fired.push(delay) && clearTimeout(cancelled), delay);
    return (isSet = true);
  };
  await play(() => sleep(10).then(() => fired.push('node')), { checks: () => [always('timers', check)] });
  expect(fired).toEqual([5, 10, 'node', 11]);
});

test('a function in a cyclic message is found', async () => {
  const body = { callback: ignore };
  await expect(play((node) => node.send('a', 'm', Object.assign(body, { self: body })))).rejects.toThrow(/callback/);
});

test('a node’s own handler gets the message health from an async node', async () => {
  const main = async (node, note) => {
    node.listen((message) => `own ${message}`);
    note(await node.call('a', 'health'));
  };
  expect(await notesOf(main)).toEqual(['own health']);
});

test.each([
  ['listens', (node) => node.listen({})],
  ['only serves the web', (node) => node.serve({ fetch: () => new Response() })],
])('a node that %s passes the health check of a model', async (_, main) => {
  const replies = [];
  const around = (world, [node]) => {
    function* probe(ctx) {
      yield* ctx.sleep('10ms');
      replies.push(yield* ctx.call(node, 'health', {}));
    }
    const start = (_state, ctx) => ctx.spawn(probe(ctx));
    world.node('model', { actor: defineModel({ role: 'model', init: () => ({}), start }) });
  };
  await play(main, { around });
  expect(replies).toEqual([{ ok: true }]);
});

test('shrinking withholds neither essential operations nor background jobs', async () => {
  const main = (node) =>
    Promise.allSettled(['essential', 'background', 'longPoll'].map((f) => node.operation({ f, [f]: true }, ignore)));
  const { operations } = await inOwnTurn(() => run(scenarioOf(main), { operations: { only: { a: [] } } }));
  expect(operations.map(({ f }) => f)).toEqual(['essential', 'background']);
});

test('an operation that shrinking has kept waits for its original time', async () => {
  const main = async (node) => {
    for (const input of [0, 1, 2]) await node.operation({ f: 'add', input }, () => sleep(100)).catch(ignore);
  };
  const only = { a: [{ n: 1, at: 100_000 }] };
  const { operations } = await inOwnTurn(() => run(scenarioOf(main), { operations: { only } }));
  expect(operations).toMatchObject([{ input: 1, invokedAt: 100_000 }]);
});

test('a handle of the host that no replaced function has refused fails the run at the end of its turn', async () => {
  expect(await refusalOf(play(() => void new Resolver()))).toMatch(/api-rules\.test\.ts:\d+.* is real I\/O/);
});

test.each([
  ['a rejection', () => reject('full'), ['fail', 'full']],
  ['another error', () => new RangeError('bad'), ['info', 'RangeError: bad']],
])('the history has the outcome and the reason of an operation that throws %s', async (_, errorOf, expected) => {
  const main = (node) => caught(() => node.operation({ f: 'save' }, () => Promise.reject(errorOf())));
  const [{ outcome, error }] = (await play(main)).operations;
  expect([outcome, error]).toEqual(expected);
});

test('the API and the storage of a node are left out of the state that shows them', async () => {
  const main = (node, note) => note(JSON.stringify({ node, storage: node.storage, n: 1 }));
  expect(await notesOf(main)).toEqual(['{"n":1}']);
});

test('an unknown node is rejected with a similar name, or else with all names', async () => {
  const errorFor = async (to) => (await play((node) => node.send(to, 'm'), { ids: ['leader', 'follower'] })).error;
  const names = async (to) => (await errorFor(to)).split(`node ${to}`)[1].match(/leader|follower/g);
  expect([await names('leeder'), await names('x')]).toEqual([['leader'], ['leader', 'follower']]);
});

test('messages and the segments of connections count as traffic', async () => {
  const main = async (node) => {
    if (node.id === 'b') return [node.listen(ignore), node.accept(ignore)];
    node.send('b', 'm');
    (await node.connect('b')).send('data');
  };
  const { traffic } = await inOwnTurn(() => run(scenarioOf(main, { ids }), { traffic: { every: '5s' } }));
  expect(traffic.links).toMatchObject([
    { from: 'a', to: 'b', messages: [3] },
    { from: 'b', to: 'a', messages: [1] },
  ]);
});
