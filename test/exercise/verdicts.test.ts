/** Each check of an exercise passes correct classes, and finds their bugs with a short counterexample. */
import { once } from 'node:events';
import { describe, expect, test } from '@jest/globals';
import { stepsOf } from '../../explain/trace/steps.ts';
import { replayOptionsOf, reproOf } from '../../sim/index.ts';
import { callsOf, counterexample, exerciseOf, play, runsOf, systemOf, withStatus } from './play.ts';
import { sleep, SYSTEMS } from './systems.ts';

const BUGS = Object.entries(SYSTEMS).flatMap(([name, { bugs = {} }]) =>
  Object.entries(bugs).map(([bug, check]) => [name, bug, check]),
);

async function expectCorrect(name, count) {
  const results = await runsOf(systemOf(name), count);
  expect(results.filter(({ status }) => status !== 'held').flatMap(({ verdicts }) => verdicts)).toEqual([]);
  const held = new Set(results.flatMap((result) => withStatus(result, 'held')));
  const unobserved = results.flatMap(({ notApplicable = [] }) => notApplicable.map(({ check }) => check));
  expect(unobserved.filter((check) => !held.has(check))).toEqual([]);
}

test.each(Object.keys(SYSTEMS))('the correct %s passes, and reaches each check', (name) => expectCorrect(name, 15));

test.each(Object.keys(SYSTEMS))('the correct %s passes many runs @slow', (name) => expectCorrect(name, 200));

test.each(BUGS)('%s: the bug “%s” violates “%s”, with few calls', async (name, bug, check) => {
  const scenario = systemOf(name, bug);
  const { trial, result } = await counterexample(scenario, check);
  expect(callsOf(trial.limited.choices).length).toBeLessThanOrEqual(8);
  const repro = JSON.parse(JSON.stringify(reproOf(result)));
  const again = await play(scenario, {}, { seed: repro.seed, record: true, ...replayOptionsOf(repro) });
  expect([again.digest, withStatus(again, 'violated')]).toEqual([result.digest, expect.arrayContaining([check])]);
});

test('a main action that fails on a new instance too leaves the run undecided', async () => {
  const result = await play(exerciseOf(() => ({ pop: () => Promise.reject(new Error('empty')) })));
  expect([result.status, withStatus(result, 'undecided')]).toEqual(['undecided', ['pop works at full capacity again']]);
});

test('a run in which no call succeeds does not pass', async () => {
  const scenario = exerciseOf((t) => ({ take: t.longPoll(() => new Promise(() => {})) }));
  expect((await runsOf(scenario, 1))[0].status).toBe('undecided');
});

test('the guarantee of a fake that never starts has no verdict', async () => {
  const result = await play(exerciseOf((t) => (t.fake('task', { atOnce: 1 }), { use() {} })));
  expect(withStatus(result, 'held')).not.toContain('task has at most 1 call at once');
  expect(result.notApplicable).toMatchObject([{ check: 'task has at most 1 call at once' }]);
});

test.each([
  ['setUp', () => new Promise(() => {})],
  ['the work of t.calm', (t) => (t.calm(() => new Promise(() => {})), { use() {} })],
])('%s must settle', async (name, setUp) => {
  const { verdicts } = await play(exerciseOf(setUp));
  expect(verdicts.find(({ status }) => status === 'violated')).toMatchObject({
    check: 'every call settles',
    message: expect.stringContaining(name),
  });
});

test('a call may wait for a long timer while the class polls', async () => {
  const scenario = exerciseOf(() => (setInterval(() => {}, 10), { use: ({ id }) => id === 1 && sleep(120_000) }));
  expect((await play(scenario, { 'call 1': { action: 'use' } })).status).toBe('held');
});

test.each([
  ['an exception in a timer', () => void setTimeout(() => assertNothing(), 1), 'uncaughtException'],
  ['a rejection', () => void Promise.reject(new Error('lost')), 'unhandledRejection'],
])('%s is unhandled, unless the class listens for it', async (_, use, event) => {
  const listening = exerciseOf(() => (process.on(event, () => {}), { use }));
  expect(withStatus(await play(exerciseOf(() => ({ use }))), 'violated')).toEqual(['no error is unhandled']);
  expect((await play(listening)).status).toBe('held');
});

function assertNothing() {
  throw new Error('nothing');
}

test.each([
  ['needless wait', () => sleep(100)],
  [
    'signal not passed on',
    ({ id, signal }, task) => Promise.race([task(id, new AbortController().signal), once(signal, 'abort')]),
  ],
  ['work after the cancellation', ({ id, signal }, task) => (sleep(100).then(() => task(id)), once(signal, 'abort'))],
])('a cancelled call does not stop: %s', async (kind, use) => {
  const setUp = (t, _, task = t.fake('task')) => ({
    idle() {},
    use: t.cancellable((call) => call.signal && use(call, task)),
  });
  const { verdicts } = await play(exerciseOf(setUp), {
    'call 1': { action: 'use', cancel: 5 },
    'task(1) #1': { wait: 100 },
  });
  expect(verdicts.filter(({ status }) => status === 'violated')).toMatchObject([{ witness: { facts: { kind } } }]);
});

test('a deliberate TypeError is no programming error', async () => {
  const scenario = exerciseOf(() => ({ use() {}, fetch: () => Promise.reject(new TypeError('fetch failed')) }));
  expect((await play(scenario, { 'call 1': { action: 'fetch' } })).status).toBe('held');
});

describe.each([
  ['a cause', (cause) => new Error('failed', { cause })],
  ['an AggregateError', (error) => new AggregateError([new Error('first'), error])],
  ['the error of a SuppressedError', (error) => new SuppressedError(error, new Error('first'))],
  ['the suppressed error', (error) => new SuppressedError(new Error('last'), error)],
  ['several wrappers', (cause) => new AggregateError([new Error('inner', { cause })])],
  ['a cycle', (error) => (error.cause = new Error('outer', { cause: error }))],
])('inside %s', (_, wrap) => {
  test.each([
    [ReferenceError, ['no call throws a programming error']],
    [Error, []],
  ])('%p violates %j', async (Class, violated) => {
    const scenario = exerciseOf(() => ({ use() {}, save: () => Promise.reject(wrap(new Class('x'))) }));
    expect(withStatus(await play(scenario, { 'call 1': { action: 'save' } }), 'violated')).toEqual(violated);
  });
});

test('a failed expectation in an action is one', async () => {
  const scenario = exerciseOf(() => ({ use() {}, peek: () => expect(1).toBe(2) }));
  const result = await play(scenario, { 'call 1': { action: 'peek' } });
  expect(withStatus(result, 'violated')).toEqual(['no call throws a programming error']);
});

test('so is the use of a private field by an unbound method', async () => {
  class Queue {
    #isPaused = false;
    pause() {
      this.#isPaused = !this.#isPaused;
    }
  }
  const result = await play(
    exerciseOf(() => ({ use() {}, pause: new Queue().pause })),
    { 'call 1': { action: 'pause' } },
  );
  expect(withStatus(result, 'violated')).toEqual(['no call throws a programming error']);
});

test('the steps are the calls, fakes and cancellations in order, with their lines', async () => {
  const choices = {
    'call 1': { action: 'use' },
    'call 2': { action: 'use' },
    'call 3': { action: 'use', cancel: -2 },
    'call 4': { action: 'use', at: 5 },
    'task(1) #1': { wait: 50 },
    'task(2) #1': { wait: 50 },
  };
  const steps = stepsOf(
    await play(systemOf('semaphore', 'releases for a cancelled waiter'), choices, { record: true }),
  );
  const subjects = ['#1', '#2', '#3', 'task(1)', 'task(2)', '#3', '#3', '#4', 'task(4)'];
  expect(steps.slice(0, -1).map(({ text }) => text.split(' ')[0])).toEqual(subjects);
  expect(steps.at(-1)).toMatchObject({ kind: 'violation', at: 5_000 });
  expect(steps[3].source).toMatch(/^systems\.ts:\d+$/);
});

test('reads that only miss do not show that a cache is fresh', async () => {
  const setUp = (t, _, db = t.store('db', { reads: 'get', writes: 'set' })) => ({
    get: async ({ key }) => void (await db.get(key)),
    set: ({ key, id }) => db.set(key, id),
  });
  const result = await play(exerciseOf(setUp), { 'call 1': { action: 'set' }, 'call 2': { action: 'get', at: 9 } });
  expect(result.notApplicable).toMatchObject([{ check: 'no get is older than a completed set' }]);
});

test.each([
  ['a batch', (id) => [id], []],
  ['a job', (id) => ({ id }), []],
  ['a batch with a duplicate', (id) => [{ id }, { id }], ['task runs once for each accepted push']],
])('a task can be %s', async (_, taskOf, violated) => {
  const setUp = (t, __, task = t.fake('task', { onceFor: 'push' })) => ({ push: ({ id }) => task(taskOf(id)) });
  expect(withStatus(await play(exerciseOf(setUp), { 'call 1': { action: 'push' } }), 'violated')).toEqual(violated);
});

test('a failure after a long timeout of the class is shrunk', async () => {
  const setUp = (t, _, task = t.fake('task'), isBroken = false) => ({
    async use() {
      if (isBroken) await sleep(30_000).then(() => Promise.reject(new Error('timeout')));
      await task().catch(() => (isBroken = true));
    },
  });
  const { trial } = await counterexample(exerciseOf(setUp), 'use works at full capacity again');
  expect(callsOf(trial.limited.choices)).toHaveLength(1);
});

test('a large limit is exceeded with the fewest calls', async () => {
  const setUp = (t, _, task = t.fake('task', { atOnce: 10 })) => ({ use: () => task() });
  const { trial } = await counterexample(exerciseOf(setUp), 'task has at most 10 calls at once');
  expect(callsOf(trial.limited.choices)).toHaveLength(11);
});
