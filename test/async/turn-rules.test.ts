/** The rules of a node's turns: whose code may run, which error counts, and which work may remain at the end. */
import { AsyncResource } from 'node:async_hooks';
import { once } from 'node:events';
import timers from 'node:timers/promises';
import { expect, test } from '@jest/globals';
import { blockingCalls } from '../../sim/async/blocking-calls.ts';
import { toError, unhandled } from '../../sim/async/errors.ts';
import { RealWork } from '../../sim/async/real-work.ts';
import { deferWrites } from '../../sim/async/zlib-streams.ts';
import { always, CallError, inOwnTurn, reject, run } from '../../sim/index.ts';
import { originalOf } from '../../sim/world/host/calls.ts';
import { notesOf, now, play, scenarioOf, sleep } from './play.ts';

const ignore = () => {};
const errorOf = async (main, setting) => (await play(main, setting).catch((error) => ({ error: String(error) }))).error;
const fail = (text) => () => {
  throw new Error(text);
};

test.each([
  ['nothing', ignore, true],
  ['a read', ({ storage }) => storage.get('x'), true],
  ['a range', ({ storage }) => storage.list(), true],
  ['a write before show', ({ storage }) => storage.put('x', 1), true],
  ['a write after show', (node) => (node.show(() => ({})), node.storage.put('x', 1)), false],
  ['a message', (node) => node.send('a', 'm'), false],
  ['listen', (node) => node.listen(ignore), false],
  ['a timer', () => sleep(1), false],
])('whether a node is still loading its state after %s', async (_, act, isLoading) => {
  let world;
  const main = async (node, note) => {
    await act(node);
    await node.storage.get('y');
    note(world.named('a').eventLoop.isLoading);
  };
  expect(await notesOf(main, { around: (own) => (world = own) })).toEqual([isLoading]);
});

test.each([
  ['nothing', ignore, 'fail'],
  ['a read', ({ storage }) => storage.get('x'), 'fail'],
  ['a write', ({ storage }) => storage.put('x', 1), 'info'],
  ['a message', (node) => node.send('a', 'm'), 'info'],
])('the outcome of an operation whose fetch cannot start after %s', async (_, act, outcome) => {
  // The standard blocks this port, so not even a real fetch would look up the name.
  const work = async (node) => (await act(node), fetch('http://nowhere.test:9/'));
  const main = (node) => node.operation({ f: 'save' }, () => work(node)).catch(ignore);
  const { operations } = await play(main, { options: { hosts: { 'nowhere.test': false } } });
  expect(operations[0].outcome).toBe(outcome);
});

test('the first error of a turn is the one that is reported', async () => {
  const main = (node) => {
    node.show(fail('third'));
    for (const text of ['first', 'second']) process.nextTick(fail(text));
  };
  expect(await errorOf(main)).toMatch(/first/);
});

test('after a mistake, the listeners for errors are no longer called', async () => {
  const heard = [];
  const main = (node) => {
    for (const event of ['uncaughtException', 'unhandledRejection']) process.on(event, () => heard.push(event));
    process.nextTick(() => node.send('nobody', 'm'));
    void Promise.resolve().then(fail('later'));
  };
  expect([await errorOf(main), heard]).toEqual([expect.stringContaining('nobody'), []]);
});

test('a rejection that a timer throws fails the run', async () => {
  const main = () =>
    setTimeout(() => {
      throw reject('full');
    });
  expect(await errorOf(main)).toMatch(/full/);
});

test('a check must not use the API of a node, and after the run it does nothing', async () => {
  let api;
  const checks = () => [always('meddles', () => (api?.send('a', 'm'), true))];
  expect(await errorOf((node) => sleep(1).then(() => (api = node)), { checks })).toMatch(/outside its own code/);
  await play((node) => void (api = node));
  expect(() => [api.send('a', 'm'), api.listen(ignore), api.accept(ignore), api.storage.get('x')]).not.toThrow();
});

test('after an exit, a node neither replies nor shows a new state, and it exits once', async () => {
  const seen = new Set();
  const main = async (node, note) => {
    if (node.id === 'b') return node.call('a', 'quit').then(note, () => note('no reply'));
    let state = 'running';
    node.show(() => (seen.add(state), { state }));
    process.on('exit', note);
    const exit = async (code) => process.exit(code);
    node.listen(() => {
      void Promise.allSettled([3, 4].map(exit));
      state = 'exited';
    });
  };
  const notes = await notesOf(main, { ids: ['a', 'b'], options: { onExit: 'stop' } });
  expect([notes, [...seen]]).toEqual([[3, 'no reply'], ['running']]);
});

test('a failure is an ordinary error with the frames of its operation, and any reason can be unhandled', () => {
  const site = { stack: 'Error: site\n    at start (app.ts:1:1)' };
  const error = toError(new CallError('timeout', 'timeout', 'too late', false), site);
  expect([error.stack, unhandled(site).stack.split('\n')[1]]).toEqual([
    'CallError: too late\n    at start (app.ts:1:1)',
    '    at start (app.ts:1:1)',
  ]);
  expect([error instanceof Error, error instanceof CallError, unhandled(null).cause]).toEqual([true, true, null]);
  expect(Object.assign(error, { name: 'Wrapped', stack: 'own' })).toMatchObject({ name: 'Wrapped', stack: 'own' });
});

test.each([
  ['a set', (work) => new Set([work]), (set) => [...set]],
  ['a map', (work) => new Map([[1, work]]), (map) => [...map.values()]],
  ['a list', (work) => [work], (list) => list],
  ['a field', (work) => work, (work) => [work]],
])('a function in %s of an instance cannot be called by the receiver', async (_, wrap, unwrap) => {
  const calls = [];
  const main = (node) => {
    node.listen((_message, body) => unwrap(body.part).forEach((work) => work()));
    node.send('a', 'm', Object.assign(new (class Job {})(), { part: wrap(() => calls.push('called')) }));
  };
  expect([await errorOf(main), calls]).toEqual([expect.stringContaining('is a function'), []]);
});

test('the error about a function names the whole message, or its field', async () => {
  const errorFor = (body) => play((node) => (node.listen(ignore), node.send('a', 'm', body))).catch(String);
  expect(await errorFor(ignore)).toMatch(/: the message m is a function/);
  expect(await errorFor({ done: ignore })).toMatch(/: the field done of the message m is a function/);
});

test('a cleared timer of Node does not fire, and the others do', async () => {
  const [saved, clear] = [setTimeout, clearTimeout].map(originalOf);
  const main = (_, note) => {
    clear(saved(note, 5, 'cleared'));
    saved(note, 10, 'kept');
  };
  expect(await notesOf(main)).toEqual(['kept']);
});

test('a message that is named like a method of all objects has no handler', async () => {
  expect(await errorOf((node) => (node.listen({}), node.send('a', 'toString')))).toMatch(/no handler/);
  expect(await errorOf((node) => (node.listen({}), node.send('a', 'health')))).toMatch(/no handler/);
});

test('Node’s own timers follow the node’s clock, and can be aborted', async () => {
  const main = async (_, note) => {
    note([
      await timers.setTimeout(10, 'plain'),
      await timers.setTimeout(10, 'options', {}),
      await timers.setImmediate('soon'),
      now(),
    ]);
    const signal = AbortSignal.timeout(25);
    const aborted = timers.setTimeout(100, 'late', { signal }).catch(({ name }) => name);
    try {
      for await (const tick of timers.setInterval(10, 'tick', { signal })) note([tick, now()]);
    } catch {
      note([await aborted, now()]);
    }
  };
  const ends = [
    ['plain', 'options', 'soon', 20],
    ['tick', 30],
    ['tick', 40],
    ['AbortError', 45],
  ];
  expect(await notesOf(main)).toEqual(ends);
});

test('an aborted timer of Node leaves no event', async () => {
  const digestOf = async (delay) => {
    const main = () => timers.setTimeout(delay, 0, { signal: AbortSignal.timeout(5) }).catch(ignore);
    return (await play(main)).digest;
  };
  expect(await digestOf(100)).toBe(await digestOf(200));
});

test('a saved timer gets its arguments, can be refreshed, and does not outlast the run', async () => {
  const saved = originalOf(setTimeout);
  const fired = [];
  const main = async () => {
    const timer = saved((text) => fired.push([text, now()]), 20, 'refreshed');
    await sleep(10);
    timer.refresh();
  };
  const count = () => process.getActiveResourcesInfo().filter((type) => type === 'Timeout').length;
  const [before, , after] = await inOwnTurn(() => [count(), run(scenarioOf(main)), count()]);
  expect([fired.at(-1), after]).toEqual([['refreshed', 30], before]);
});

test('beside async nodes, a check has the host’s platform objects', async () => {
  const { stdin } = process;
  const seen = new Set();
  const check = () => {
    const registry = new FinalizationRegistry(ignore);
    const token = {};
    registry.register(seen, 1, token);
    return !!seen.add(registry.unregister(token) && process.stdin === stdin && new Blob([]).stream().locked === false);
  };
  await play(() => sleep(1), { checks: () => [always('host', check)] });
  expect([...seen]).toEqual([true]);
});

test('each call of a thread whose code cannot be loaded fails with the reason @slow', () => {
  const call = blockingCalls('no/such/entry', 'A thread', RangeError);
  expect(call).toThrow(RangeError);
  expect(call).toThrow('no/such/entry');
});

test('a closed port emits close once on each end, and gets no more messages', async () => {
  const main = async (_, note) => {
    const { port1, port2 } = new MessageChannel();
    port1.on('message', note).on('close', () => note('first'));
    port2.on('close', () => note('second'));
    port2.postMessage('unread');
    port1.close();
    port1.close();
    await once(port2, 'close');
    port2.postMessage('late');
  };
  expect(await notesOf(main)).toEqual(['first', 'second']);
});

/** Returns the error about a resource, which stands for one that Node has created in a turn. */
function leftOver(type, resource, stack = '') {
  const work = new RealWork({ world: { cleanUps: [] }, site: () => ({ stack }) });
  work.created(undefined, type, resource);
  const loop = { node: { actor: { spec: {} } } };
  const error = work.pending(loop);
  expect(work.pending(loop)).toBeUndefined();
  return error?.message;
}

test.each([
  ['FSREQCALLBACK', {}, /file/],
  ['TCPWRAP', {}, /socket/],
  ['QUERYWRAP', {}, /DNS/],
  ['PROCESSWRAP', {}, /child process/],
  ['LATERWRAP', {}, /LATERWRAP/],
  ['MESSAGEPORT', { listenerCount: () => 1 }, /message port/],
  ['HASHREQUEST', { ondone: ignore }, /thread pool/],
  ['HASHREQUEST', {}, /thread pool/, '    at SubtleCrypto.digest (node:internal/crypto/webcrypto:1:1)'],
])('a resource of type %s that still waits is an error, and does not keep the process alive', (...row) => {
  const [type, fields, name, stack] = row;
  let hasRef = true;
  expect([leftOver(type, { ...fields, unref: () => (hasRef = false) }, stack), hasRef]).toEqual([
    expect.stringMatching(name),
    false,
  ]);
});

test('synchronous jobs, idle ports, scopes and the standard streams are no work', () => {
  const errors = [
    leftOver('HASHREQUEST', {}),
    leftOver('MESSAGEPORT', {}),
    leftOver('MESSAGEPORT', { listenerCount: () => 0 }),
    leftOver('scope', new AsyncResource('scope')),
    leftOver('PIPEWRAP', {}, '    at getStdout (node:internal/bootstrap/switches/is_main_thread:1:1)'),
  ];
  expect(errors.filter(Boolean)).toEqual([]);
});

test.each([
  [false, false, ['write', 'written']],
  [false, true, ['write', 'written', 'close']],
  [true, false, ['write', 'error']],
  [true, true, ['write', 'error', 'close']],
])(
  'a zlib write that fails (%s) and is closed meanwhile (%s) calls back once, before the close',
  (fails, isClosed, expected) => {
    const calls = [];
    const note = (name) => () => void calls.push(name);
    const onerror = note('error');
    const writeSync = () => (calls.push('write'), fails && stream.onerror('bad data'));
    const stream = { init: ignore, close: note('close'), onerror, writeSync };
    let finish;
    deferWrites(stream, (_cost, done) => (finish = done));
    stream.init(15, note('written'));
    stream.write(0, undefined, 0, 100);
    if (isClosed) stream.close();
    finish();
    expect([calls, stream.onerror]).toEqual([expected, onerror]);
  },
);
