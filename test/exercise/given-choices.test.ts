/** The behaviour of fakes and calls under given choices, and how the steps describe it. */
import { expect, test } from '@jest/globals';
import { describeError, describeValue, plainCopy } from '../../sim/exercise/values.ts';
import { now } from '../async/play.ts';
import { exerciseOf, play } from './play.ts';

const ignore = () => {};

/** Plays `use`, which gets the fake `task`. Returns the result, and its events before the calm phase as lines. */
async function using(use, choices, options = {}, fields = {}) {
  const setUp = (t, _, task = t.fake('task', options)) => ({ idle() {}, use: (call) => use(task, call) });
  const result = await play(exerciseOf(setUp, fields), { 'call 1': { action: 'use' }, ...choices });
  const { events, spans } = result.exercise;
  const workload = events.slice(
    0,
    events.findIndex(({ text }) => text.startsWith('the calm phase')),
  );
  const lines = workload.map(({ at, span, text }) => [at / 1_000, spans[span]?.label ?? [], text].flat().join(' '));
  return { ...result, lines };
}

/** Notes how and when the fake has ended, relative to its return. */
function observe(task, isCallback, ...args) {
  let phase = 'at once';
  return new Promise((resolve) => {
    const end = (error, value) => resolve(`${error?.message ?? value} ${phase} at ${now()}`);
    try {
      if (isCallback) task(...args, end);
      else task(...args).then((value) => end(null, value), end);
    } catch (error) {
      end(error);
    }
    phase = 'later';
  });
}

test.each([
  [{}, {}, 'task-x later at 0', '0 task(x) returns task-x'],
  [{}, { wait: 7 }, 'task-x later at 7', '7 task(x) returns task-x'],
  [{}, { wait: -2 }, 'task-x later at 0', '0 task(x) returns task-x after 2 microtasks'],
  [{}, { fails: true }, 'task failed later at 0', '0 task(x) fails'],
  [{ fails: false }, { fails: true }, 'task-x later at 0', '0 task(x) returns task-x'],
  [{ synchronous: true }, { fails: true }, 'task failed at once at 0', '0 task(x) throws'],
  [{ synchronous: true }, { fails: true, wait: 7 }, 'task failed later at 7', '7 task(x) fails'],
  [{ callback: true }, {}, 'task-x later at 0', '0 task(x) returns task-x after 1 microtask'],
  [{ callback: true }, { fails: true, wait: 7 }, 'task failed later at 7', '7 task(x) fails'],
  [{ callback: true, synchronous: true }, {}, 'task-x at once at 0', '0 task(x) returns task-x'],
  [{ callback: true, synchronous: true }, { fails: true }, 'task failed at once at 0', '0 task(x) fails'],
])('a fake with %j and the choice %j gives “%s”', async (options, choice, expected, step) => {
  const use = (task) => observe(task, options.callback, 'x');
  const { operations, lines } = await using(use, { 'task(x) #1': choice }, options);
  expect([operations[0].output, lines[2]]).toEqual([expected, step]);
});

test.each([
  ['an argument', {}, (signal) => signal, 5, 'at 5'],
  ['an option', {}, (signal) => ({ signal }), 5, 'at 5'],
  ['an argument, before the start', {}, (signal) => signal, 'before', 'later at 0'],
  ['an argument of a callback, before the start', { callback: true }, (signal) => signal, 'before', 'later at 0'],
])('a fake stops when a signal aborts in %s', async (_, options, wrap, cancel, end) => {
  const use = (task, { signal }) => observe(task, options.callback, 'x', wrap(signal));
  const choices = { 'call 1': { action: 'use', cancel }, 'task(x) #1': { wait: 50 } };
  const { operations, lines } = await using(use, choices, options);
  expect(operations[0].output).toMatch(new RegExp(`aborted.* ${end}$`));
  expect(lines.filter((line) => line.includes('task(x)'))).toHaveLength(2);
});

test('each use of a fake has its own result and label', async () => {
  const use = async (task) => [await task('x'), await task('x'), await task(), await task(ignore)];
  const { operations, exercise } = await using(use);
  expect(operations[0].output).toEqual(['task-x', 'task-x-2', 'task-1', 'task-2']);
  const labels = exercise.spans.slice(1, 5).map(({ label }) => label);
  expect(labels).toEqual(['1st task(x)', '2nd task(x)', '1st task()', '2nd task()']);
});

test.each([
  [() => {}, '#1 use() returns', { outcome: 'ok' }],
  [({ id }) => id, '#1 use(1) returns 1', { input: 1, output: 1 }],
  [async ({ key }) => key, '#1 use(b) resolves with b', { key: 'b' }],
  [async ({ id, key }) => (id && key ? undefined : 'none'), '#1 use(b, 1) resolves', { key: 'b', input: 1 }],
  [() => Promise.reject(new Error('no')), '#1 use() rejects with Error: no', { outcome: 'info' }],
  [() => void new URL('x'), '#1 use() throws TypeError: Invalid URL', { outcome: 'info' }],
])('a call is recorded with the arguments that it reads: %#', async (use, step, operation) => {
  const { operations, lines } = await using((_, call) => use(call), { 'call 1': { action: 'use', key: 'b' } });
  expect([operations[0], lines[1]]).toMatchObject([operation, `0 ${step}`]);
});

test.each([
  [{ cancel: 0 }, '0 #1 use() is cancelled at once'],
  [{ cancel: 30 }, '30 #1 use() is cancelled'],
  [{ cancel: -2 }, '0 #1 use() is cancelled after 2 microtasks'],
  [{ cancel: 0, ends: 1 }, '10 #1 use() is cancelled right after a fake has ended'],
  [{ cancel: -1, ends: 2 }, '30 #1 use() is cancelled 1 microtask after a fake has ended'],
  [{ cancel: 0, ends: 3 }, undefined],
  [{}, undefined],
])('the choice %j cancels a call: %s', async (choice, expected) => {
  const use = (task, call) => call.signal && task('x').then(() => task('y'));
  const waits = { 'task(x) #1': { wait: 10 }, 'task(y) #1': { wait: 20 } };
  const { lines } = await using(use, { 'call 1': { action: 'use', ...choice }, ...waits });
  expect(lines.filter((line) => line.includes('cancelled'))).toEqual(expected === undefined ? [] : [expected]);
});

test('a call has one signal, however often it reads it', async () => {
  const { operations } = await using((_, call) => new Set([call.signal, call.signal]).size);
  expect(operations[0].output).toBe(1);
});

test('a signal that an action reads after an await is cancelled from then on', async () => {
  const use = (task, call) => task('x').then(() => call.signal.aborted);
  const { lines } = await using(use, { 'call 1': { action: 'use', cancel: 5 }, 'task(x) #1': { wait: 10 } });
  expect(lines.at(-1)).toBe('15 #1 use() is cancelled');
});

test.each([
  ['at its own time', { at: 40 }, 100, 40, 'probe/2'],
  ['after the end of another', { after: 'call 1', gap: 5, at: 40 }, 100, 105, 'probe'],
  ['without waiting forever for another', { after: 'call 1' }, 3_000, 2_000, 'probe/2'],
  ['at its own time if the other was removed', { after: 'call 9', gap: 5, at: 140 }, 100, 140, 'probe'],
])('a call starts %s, once', async (_, choice, wait, at, client) => {
  const choices = { 'call 2': { action: 'use', ...choice }, 'task(1) #1': { wait } };
  const { operations } = await using((task, { id }) => task(id), choices);
  const [first, ...others] = operations.filter(({ f }) => f === 'use');
  expect(others).toMatchObject([{ invokedAt: at * 1_000, client: client.replace('probe', first.client) }]);
});

test.each([
  [{}, [2, 'timer']],
  [{ late: true }, ['timer', 2]],
])('a call with %j and a timer of the class at the same time run as %j', async (choice, expected) => {
  const seen = [];
  const use = (_, { id }) => (id === 1 ? void setTimeout(() => seen.push('timer'), 9) : seen.push(id));
  await using(use, { 'call 1': { action: 'use', at: 1 }, 'call 2': { action: 'use', at: 10, ...choice } });
  expect(seen.slice(0, 2)).toEqual(expected);
});

test('the wall clock steps only while calls are still to come', async () => {
  const choices = {
    'call 1': { action: 'use', at: 100 },
    'clock step 1': { at: 10, by: -30 },
    'clock step 2': { at: 200, by: 50 },
  };
  const { lines } = await using(() => now(), choices, {}, { clockSteps: '1s' });
  expect(lines).toEqual(['10 the wall clock steps back by 30ms', '100 #1 use() is called', '100 #1 use() returns 70']);
});

test('a step of the clock has its direction, and one without an amount does nothing', async () => {
  const choices = {
    'call 1': { action: 'use', at: 100 },
    'clock step 1': { at: 5 },
    'clock step 2': { at: 9, by: 50 },
  };
  const { lines } = await using(() => now(), choices, {}, { clockSteps: '1s' });
  expect([lines[0], lines[2]]).toEqual(['9 the wall clock steps forward by 50ms', '100 #1 use() returns 150']);
});

test('no call follows a closing one, and the class need not work again', async () => {
  const scenario = exerciseOf((t) => ({ use() {}, close: t.closing(ignore) }));
  const { operations, status } = await play(scenario, { 'call 1': { action: 'close' }, 'call 2': { action: 'use' } });
  expect([operations.map(({ f }) => f), status]).toEqual([['close'], 'held']);
});

test('a fake does not fail during the set-up', async () => {
  const scenario = exerciseOf(async (t) => (await t.fake('connect')(), { use() {} }));
  expect((await play(scenario, { 'connect() #1': { fails: true, wait: 5 } })).status).toBe('held');
});

test('a ping and a use fail during an outage, which ends by itself or with the workload', async () => {
  const ok = (promise) => promise.then(Boolean.bind(null, 1), Boolean.bind(null, 0));
  const use = async (task) => [await ok(task.ping()), await ok(task())];
  const calls = Object.fromEntries([0, 20, 25, 50].map((at, i) => [`call ${i + 1}`, { action: 'use', at }]));
  const during = async (outage) => {
    const choices = { ...calls, 'outage of task': { down: true, at: 10, ...outage } };
    const { operations, exercise } = await using(use, choices, { avoided: { within: '1s' } });
    const notes = exercise.events.filter(({ kind, text }) => kind === 'note' && text.includes('task'));
    return [operations.slice(0, 4).map(({ output }) => output.filter(Boolean).length), notes.map(({ at }) => at / 1e3)];
  };
  expect(await during({ for: 30 })).toEqual([
    [2, 0, 0, 2],
    [10, 21, 40],
  ]);
  expect(await during({})).toEqual([
    [2, 0, 0, 0],
    [10, 21, 2_050],
  ]);
});

class Pool {}
const cyclic = [];
cyclic.push(cyclic);

test.each([
  [ignore, '[function]'],
  [[1n, Symbol('s'), null], '["1n","Symbol(s)",null]'],
  ['two words', '"two words"'],
  [{ pool: new Pool(), other: new (class {})() }, '{"other":"[object]","pool":"[Pool]"}'],
  [Object.create(null, { shown: { value: 1, enumerable: true }, hidden: { value: 2 } }), '{"shown":1}'],
  [cyclic, '["[circular]"]'],
])('the value %# is described as %s', (value, expected) => {
  expect(describeValue(value)).toBe(expected);
});

test('the copy of a large value is whole', () => {
  const rows = Array.from({ length: 2_000 }, (_, n) => ({ n }));
  expect(plainCopy(rows)).toEqual(rows);
});

test('an error is described by its name and message, and any other reason by its value', () => {
  const reasons = [new RangeError('far'), new RangeError(), { message: 'plain' }, { code: 1 }, undefined];
  expect(reasons.map(describeError)).toEqual([
    'RangeError: far',
    'RangeError',
    'Error: plain',
    '{"code":1}',
    'undefined',
  ]);
});
