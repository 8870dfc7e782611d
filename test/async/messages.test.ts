/** Messages, calls and operations, among async nodes and with actors and models. */
import { expect, test } from '@jest/globals';
import { client, kvStore, loadBalancer, openLoop, roundRobin } from '../../models/index.ts';
import { always, asyncNodes, CallError, crash, kill, linearizable, register, reject } from '../../sim/index.ts';
import { notesOf, now, play, sleep } from './play.ts';

const ids = ['a', 'b'];

/** `a` runs `caller`, and `b` listens with `handler`. */
const between = (caller, handler) => (node, note) => (node.id === 'a' ? caller(node, note) : node.listen(handler));

test('a call gets the reply, and the handler gets the message, the body and the sender', async () => {
  const main = between(
    async ({ call, peers }, note) => note(await call(peers[0], 'echo', { n: 1 })),
    async (...args) => (await sleep(10), args),
  );
  expect(await notesOf(main, { ids })).toEqual([['echo', { n: 1 }, 'a']]);
});

test('an object can handle messages, with its methods', async () => {
  class Counter {
    total = 0;
    add(n) {
      return (this.total += n);
    }
  }
  const main = between(async (node, note) => {
    node.send('b', 'add', 2);
    await sleep(10);
    note(await node.call('b', 'add', 3));
  }, new Counter());
  expect(await notesOf(main, { ids })).toEqual([5]);
});

test('messages wait for listen, in their order', async () => {
  const main = async (node, note) => {
    if (node.id === 'a') for (const n of [1, 2, 3]) await sleep(10, node.send('b', 'n', n));
    else await sleep(100).then(() => node.listen((_, n) => note([n, now()])));
  };
  expect(await notesOf(main, { ids })).toEqual([1, 2, 3].map((n) => [n, 100]));
});

test('nodes get copies, and an instance becomes plain data', async () => {
  class Point {
    list = [1];
  }
  const kept = { list: [1] };
  const main = between(
    async (node, note) => {
      const body = new Point();
      const replying = node.call('b', 'keep', body);
      body.list.push(2);
      const [isPoint, list, reply] = await replying;
      reply.list.push(2);
      note([isPoint, list, kept.list]);
    },
    (_, body) => [body instanceof Point, body.list, kept],
  );
  expect(await notesOf(main, { ids })).toEqual([[false, [1], [1]]]);
});

test('a handler answers with an error by throwing reject, and the caller gets a real Error', async () => {
  const main = between(
    (node, note) => node.call('b', 'vote').catch(note),
    async () => {
      throw reject('not-leader', 'b follows c', { leader: 'c' });
    },
  );
  const [error] = await notesOf(main, { ids });
  expect([error instanceof Error, error instanceof CallError]).toEqual([true, true]);
  expect({ ...error }).toMatchObject({ code: 'not-leader', message: 'b follows c', detail: { leader: 'c' } });
});

test.each([
  [undefined, 500],
  ['2s', 2000],
])('a call with the timeout %s fails after %i ms, with an unknown effect', async (timeout, time) => {
  const caller = (node, note) => node.call('b', 'x', 0, timeout).catch((e) => note([e.code, e.definite, now()]));
  expect(
    await notesOf(
      between(caller, () => sleep(3000)),
      { ids },
    ),
  ).toEqual([['timeout', false, time]]);
});

test('on a stream, a kill resets the call that the node is handling', async () => {
  const main = between(
    (node, note) => node.call('b', 'x', 0, '3s').catch(({ code }) => note([code, now()])),
    () => sleep(2000),
  );
  const around = (world) => world.links({ transport: 'stream' });
  expect(await notesOf(main, { ids, around, faults: [kill({ node: 'b', at: '1s' })] })).toEqual([['reset', 1000]]);
});

test('an async node and an actor call each other', async () => {
  const seen = [];
  const around = (world, [a]) =>
    world.node('actor', {
      actor: {
        role: 'other',
        init: () => ({}),
        flows: {
          *double(n, ctx) {
            seen.push(ctx.sender.id);
            return 2 * (yield* ctx.call(a, 'increment', n));
          },
        },
      },
    });
  const main = async (node, note) => {
    node.listen({ increment: async (n) => n + 1 });
    note(await node.call('actor', 'double', 1));
  };
  expect([await notesOf(main, { around }), seen]).toEqual([[4], ['a']]);
});

test('a promise in an actor beside async nodes is still no pass', async () => {
  const start = () => void Promise.resolve().then(() => {});
  const around = (world) => world.node('actor', { actor: { role: 'other', init: () => ({}), start } });
  expect((await play(() => sleep(1), { around })).status).toBe('undecided');
});

test('async nodes stand behind the balancer, pass its health checks, and use a store of the library', async () => {
  const served = new Set();
  const main = (node) =>
    node.listen(async (message) => {
      served.add(`${node.id} ${message}`);
      await node.call('db', 'put', { key: 'x', value: 1 });
      return node.call('db', 'get', { key: 'x' });
    });
  const around = (world, backends) => {
    world.node('db', { actor: kvStore() });
    const active = { interval: 100_000, timeout: 50_000, down: 1, up: 1 };
    const target = world.node('lb', { actor: loadBalancer({ backends, policy: roundRobin(), active }) });
    const workload = openLoop({ rate: 20, until: 4_000_000 });
    world.node('c', { actor: client({ target, workload, operation: () => ({ message: 'request', payload: {} }) }) });
  };
  const { operations } = await play(main, { ids, around });
  expect([...served].sort()).toEqual(['a request', 'b request']);
  expect(new Set(operations.map(({ outcome }) => outcome))).toEqual(new Set(['ok']));
});

test('an operation is ok, failed or unknown, and concurrent ones have their own sessions', async () => {
  const main = async (node) => {
    const attempt = (work) => node.operation({ f: 'write', key: 'x', input: 1 }, work).catch(() => {});
    await attempt(() => 'done');
    await attempt(() => Promise.reject(reject('full')));
    await Promise.all([attempt(() => Promise.reject(new Error('lost'))), attempt(() => sleep(2000))]);
  };
  const { operations } = await play(main, { faults: [crash({ node: 'a', at: '1s' })] });
  expect(operations.map(({ client: name, outcome }) => `${name} ${outcome}`)).toEqual([
    'a ok',
    'a fail',
    'a info',
    'a/2 info',
  ]);
});

test.each([
  ['held', (value) => value],
  ['violated', () => 0],
])('the history of async clients can be %s', async (status, read) => {
  const main = (node) => {
    let value = null;
    node.listen({ write: (next) => void (value = next), read: () => read(value) });
  };
  const around = (world) =>
    asyncNodes(world, 'client', ['ann'], async (node) => {
      await node.operation({ f: 'write', input: 1 }, () => node.call('a', 'write', 1));
      await node.operation({ f: 'read' }, () => node.call('a', 'read'));
    });
  expect((await play(main, { around, checks: () => [linearizable(register())] })).status).toBe(status);
});

test('checks see the shown object after each turn, with its getters', async () => {
  class Lamp {
    #isOn = false;
    get isOn() {
      return this.#isOn;
    }
    async blink() {
      this.#isOn = true;
      await Promise.resolve();
      this.#isOn = false;
      await sleep(100);
      this.#isOn = true;
    }
  }
  const main = (node) => {
    const lamp = new Lamp();
    node.show(() => lamp);
    return lamp.blink();
  };
  const checks = ({ nodes }) => [always('off', (view) => !view.state(nodes[0]).isOn)];
  expect((await play(main, { checks })).verdicts[0]).toMatchObject({ status: 'violated', witness: { at: 100_000 } });
});

test('options apply to each node', async () => {
  const options = (id) => ({ zone: `zone-${id}`, phase: ({ leads }) => (leads ? 'leader' : 'follower') });
  const { nodes } = await play((node) => node.show(() => ({ leads: node.id === 'b' })), { ids, options });
  expect(nodes.map(({ zone, phase }) => [zone, phase])).toEqual([
    ['zone-a', 'follower'],
    ['zone-b', 'leader'],
  ]);
});

test.each([
  [{ ids: [] }, /ids/],
  [{ ids: ['a', 'a'] }, /placed twice/],
  [{ options: { zones: 'z' } }, /zones.*zone/],
  [{ options: { storageErrors: true } }, /storageErrors/],
  [{ main: './peer.ts' }, /\{ main: /],
  [{ main: { file: './peer.ts' } }, /file|main/],
])('%j is rejected', async ({ main = () => {}, ...setting }, message) => {
  await expect(play(main, setting)).rejects.toThrow(message);
});
