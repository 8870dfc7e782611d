/** Each boot has its own process: its exit, its listeners, its environment and its async context. */
import { AsyncLocalStorage } from 'node:async_hooks';
import { hostname } from 'node:os';
import { expect, test } from '@jest/globals';
import { unreachable } from '../../programs/assert/index.ts';
import { always, crash, defineActor, defineScenario, holds, inOwnTurn, run, SimulationError } from '../../sim/index.ts';
import { notesOf, now, play, scenarioOf, sleep } from './play.ts';

const ignore = () => {};
const faults = [crash({ node: 'a', at: '1s', for: '100ms' })];

function caught(act) {
  try {
    act();
  } catch {
    // The code continues, as it would after any other error.
  }
}

const EXITS = [
  ['exit', () => process.exit(0)],
  ['abort', () => process.abort()],
  ['kill', () => process.kill(process.pid)],
];

test.each(EXITS)('process.%s fails the run, even if the node catches it', async (name, end) => {
  const { error } = await play(() => sleep(5).then(() => caught(end)));
  expect(error).toMatch(new RegExp(`^process\\.test\\.ts:\\d+: a .*process\\.${name}\\(.*onExit`));
});

test.each(EXITS.slice(0, 2))('process.%s fails the run of an actor too', (_, end) => {
  const actor = defineActor({ role: 'worker', init: () => ({}), start: () => caught(end) });
  const scenario = defineScenario({
    name: 'exit',
    question: 'Does the host survive?',
    duration: '1s',
    build: ({ world }) => void world.node('w', { actor }),
    checks: () => [always('nothing', () => true)],
    expect: holds(),
  });
  expect(() => run(scenario)).toThrow(SimulationError);
});

test.each([
  ['stop', ['boot 0', 'exit 3']],
  ['restart', ['boot 0', 'exit 3', 'boot 1', 'kept true', 'late undefined']],
])('with onExit: %j, an exit ends only the node, and nothing after it has an effect', async (onExit, expected) => {
  const main = async ({ id, storage, send, listen }, note) => {
    if (id === 'b') return listen(note);
    note(`boot ${Math.sign(now())}`);
    if (now() > 0) return [note(`kept ${await storage.get('kept')}`), note(`late ${await storage.get('late')}`)];
    process.on('exit', (code) => note(`exit ${code}`));
    setTimeout(note, 50, 'timer');
    void storage.put('kept', true);
    try {
      process.exit(3);
    } finally {
      void storage.put('late', true);
      send('b', 'message');
      unreachable('after the exit');
    }
  };
  expect(await notesOf(main, { ids: ['a', 'b'], options: { onExit } })).toEqual(expected);
});

test.each([
  ['unhandledRejection', () => void Promise.reject(new Error('boom'))],
  ['uncaughtException', () => void Promise.reject(new Error('boom'))],
  ['uncaughtException', () => void setTimeout(() => JSON.parse('boom'), 1)],
  ['uncaughtException', () => process.nextTick(() => JSON.parse('boom'))],
])('a listener for %s gets the errors of its own boot', async (event, fail) => {
  const before = process.listenerCount(event);
  const notes = [];
  const main = ({ id }) => {
    if (id === 'a' && now() === 0) process.on(event, ({ message }) => notes.push(message));
    fail();
  };
  const statuses = [];
  for (const setting of [{}, { ids: ['a', 'b'] }, { faults }]) statuses.push((await play(main, setting)).status);
  expect([statuses, notes[0], process.listenerCount(event)]).toEqual([
    ['held', 'violated', 'violated'],
    expect.stringMatching(/boom/),
    before,
  ]);
});

test('a listener hides neither real I/O nor a mistake', async () => {
  const main = (node) => (process.on('uncaughtException', ignore), node.send('nobody', 'x'));
  expect((await play(main)).error).toMatch(/unknown node/);
});

test('each boot has its own environment, and the host keeps its own', async () => {
  const { env, exitCode } = process;
  const main = async ({ id }, note) => {
    const before = process.env.ORRERY_TEST_ID;
    process.env.ORRERY_TEST_ID = id;
    env.ORRERY_TEST_SAVED = id;
    process.exitCode = 7;
    delete process.env.PATH;
    await sleep(1);
    note([before, { ...process.env }.ORRERY_TEST_ID, 'PATH' in process.env].join());
    delete env.ORRERY_TEST_OTHER;
  };
  env.ORRERY_TEST_OTHER = 'kept';
  const all = { ...env };
  const first = await notesOf(({ id }, note) => main({ id }, note), { ids: ['a', 'b'] });
  expect([first, { ...process.env }, process.exitCode]).toEqual([[',a,false', ',b,false'], all, exitCode]);
  delete env.ORRERY_TEST_OTHER;
  const counting = (_, note) => note((process.env.ORRERY_TEST_ID = Number(process.env.ORRERY_TEST_ID ?? 0) + 1));
  expect(await notesOf(counting, { faults })).toEqual([1, 1]);
});

test('a check that reads a node’s variable of the environment sees it', async () => {
  const checks = () => [always('unset', () => process.env.ORRERY_TEST_ID === undefined)];
  const { status } = await play(() => void (process.env.ORRERY_TEST_ID = 'a'), { checks });
  expect(status).toBe('violated');
});

test('each boot has its own process id, and each node its own host name', async () => {
  const notes = await notesOf((_, note) => note(`${hostname()} ${process.pid}`), { ids: ['a', 'b'], faults });
  expect(notes).toEqual(['a 1000', 'b 1001', 'a 1002']);
});

test('writes to the standard streams are the output of the run, and call back', async () => {
  const main = async () => {
    await new Promise((resolve) => process.stdout.write('first\n', resolve));
    process.stderr.write(Buffer.from('second'));
  };
  const { lines } = (await play(main)).output;
  expect(lines.map(({ stream, text }) => `${stream} ${text}`)).toEqual(['stdout first', 'stderr second']);
});

test('a store passes neither between requests, nodes and boots, nor to or from the caller', async () => {
  const storage = new AsyncLocalStorage();
  const seen = new Set();
  const main = async ({ id, listen, call }) => {
    seen.add(storage.getStore());
    if (id === 'a') listen(() => void (seen.add(storage.getStore()), storage.enterWith('request')));
    storage.enterWith(id);
    if (id === 'b')
      for (let i = 0; i < 20; i++)
        await call('a', 'x')
          .catch(ignore)
          .then(() => sleep(100));
  };
  const scenario = scenarioOf(main, { ids: ['a', 'b'] });
  const after = await inOwnTurn(() => storage.run('test', () => (run(scenario, { faults }), storage.getStore())));
  storage.disable();
  expect([seen, after]).toEqual([new Set([undefined]), 'test']);
});

test('a store follows awaits, timers, calls and the handlers that were registered with it', async () => {
  const storage = new AsyncLocalStorage();
  const main = ({ id, listen, call, accept, connect }, note) =>
    storage.run(id, async () => {
      const say = (place) => void note(`${id} ${place} ${storage.getStore()}`);
      if (id === 'a') {
        listen(() => (say('handler'), storage.enterWith('other')));
        return accept((connection) => connection.on('message', () => (say('message'), connection.send(1))));
      }
      for (const _ of [1, 2]) await call('a', 'x');
      (await connect('a')).on('message', () => setTimeout(say, 1, 'timer')).send(1);
    });
  expect(await notesOf(main, { ids: ['a', 'b'] })).toEqual(['a handler a', 'a handler a', 'a message a', 'b timer b']);
  // With `--no-async-context-frame`, each promise would visit the instance for as long as it is enabled.
  expect(storage.enabled).toBeFalsy();
});
