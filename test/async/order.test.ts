/** Callbacks run in the order that plain Node gives them. */
import { EventEmitter, once } from 'node:events';
import * as timers from 'node:timers/promises';
import { promisify } from 'node:util';
import { afterEach, expect, jest, test } from '@jest/globals';
import * as fc from 'fast-check';
import { pause } from '../../sim/index.ts';
import { notesOf, now, play, sleep } from './play.ts';

const WITHIN_TURN = {
  resolved: (run) => Promise.resolve().then(run),
  catch: (run) => Promise.reject(new Error('expected')).catch(run),
  finally: (run) =>
    Promise.resolve()
      .finally(() => {})
      .then(run),
  await: async (run) => run(await Promise.resolve()),
  nested: (run) => (async () => Promise.resolve())().then(run),
  // oxlint-disable-next-line unicorn/no-thenable -- It takes one more job than a value.
  thenable: (run) => Promise.resolve({ then: (resolve) => resolve() }).then(run),
  all: (run) => Promise.all([1, Promise.resolve()]).then(run),
  race: (run) => Promise.race([Promise.resolve(), 1]).then(run),
  generator: (run) => (async function* () {})().next().then(run),
  microtask: (run) => queueMicrotask(run),
  tick: (run) => process.nextTick(run),
  event(run) {
    const emitter = new EventEmitter();
    once(emitter, 'event').then(run);
    process.nextTick(() => emitter.emit('event'));
  },
};

const IMMEDIATES = {
  immediate: (run) => setImmediate(run),
  promisedImmediate: (run) => timers.setImmediate().then(run),
};

/** Node keeps the order of timers only if they have the same delay. */
const TIMEOUTS = {
  timeout: (run) => setTimeout(run, 0),
  promisedTimeout: (run) => timers.setTimeout(1).then(run),
  interval(run) {
    const timer = setInterval(() => (clearInterval(timer), run()), 1);
  },
};

const STEPS = { ...WITHIN_TURN, ...IMMEDIATES, ...TIMEOUTS };

/** A program is a list of steps, each with the program that its callback runs. */
const programs = (kinds) =>
  fc.letrec((tie) => ({
    program: fc.array(fc.tuple(fc.constantFrom(...kinds), tie('body')), { minLength: 1, maxLength: 4 }),
    body: fc.oneof({ maxDepth: 3 }, fc.constant([]), tie('program'), tie('program')),
  })).program;

/** Returns the paths of the steps in the order in which their callbacks ran. */
const execute = (program) =>
  new Promise((resolve) => {
    const order = [];
    let open = 0;
    const start = (steps, path) =>
      steps.forEach(([kind, body], i) => {
        open++;
        STEPS[kind](() => {
          order.push(`${path}/${i} ${kind}`);
          start(body, `${path}/${i} ${kind}`);
          if (--open === 0) resolve(order);
        });
      });
    setImmediate(start, program, '');
  });

const simulated = async (program) => (await notesOf((_, note) => execute(program).then(note)))[0];

test.each([
  ['immediates', IMMEDIATES],
  ['timeouts', TIMEOUTS],
])('promises, microtasks, ticks and %s run in the order of plain Node', (_, later) => {
  const kinds = Object.keys({ ...WITHIN_TURN, ...later });
  const property = async (program) => expect(await simulated(program)).toEqual(await execute(program));
  return fc.assert(fc.asyncProperty(programs(kinds), property), { numRuns: 150 });
});

/** Returns the order of the callbacks within each turn, by the timer that began it. A turn is never interrupted. */
function turnsOf(order) {
  const turns = {};
  let turn = (turns[''] = []);
  for (const path of order) {
    if (!(path.split(' ').at(-1) in WITHIN_TURN)) turn = turns[path] = [];
    turn.push(path);
  }
  return turns;
}

test('with both immediates and timeouts, each turn has the order of plain Node', () => {
  const property = async (program) =>
    expect(turnsOf(await simulated(program))).toEqual(turnsOf(await execute(program)));
  return fc.assert(fc.asyncProperty(programs(Object.keys(STEPS)), property), { numRuns: 150 });
});

test('an immediate that a timer sets runs before a timeout, and timeouts run by their due times', async () => {
  const main = (_, note) => {
    for (const delay of [30, 10, 20]) setTimeout(note, delay, delay);
    setTimeout(() => (setTimeout(note, 0, 'timeout'), setImmediate(note, 'immediate')), 1);
  };
  expect(await notesOf(main)).toEqual(['immediate', 'timeout', 10, 20, 30]);
});

const saved = { setTimeout, clearTimeout, sleep: promisify(setTimeout) };

test.each([
  ['a promise around setTimeout', () => sleep(70)],
  ['setTimeout of timers/promises', () => timers.setTimeout(70)],
  ['scheduler.wait', () => timers.scheduler.wait(70)],
  ['a saved setTimeout', () => new Promise((resolve) => saved.setTimeout.call(undefined, resolve, 70))],
  ['a promisified setTimeout', () => saved.sleep(70)],
  ['AbortSignal.timeout', () => once(AbortSignal.timeout(70), 'abort')],
  ['an aborted sleep', () => timers.setTimeout(900, 0, { signal: AbortSignal.timeout(70) }).catch(() => {})],
  [
    'setInterval of timers/promises',
    async () => {
      for await (const _ of timers.setInterval(35)) if (now() >= 70) break;
    },
  ],
  [
    'a saved timer that is refreshed',
    () =>
      new Promise((resolve) => {
        const timer = saved.setTimeout.call(undefined, resolve, 40);
        setTimeout(() => timer.refresh(), 30);
      }),
  ],
])('%s follows the node’s clock', async (_, wait) => {
  const main = async (_node, note) => note((await wait(), now()));
  expect(await notesOf(main)).toEqual([70]);
  const [late] = await notesOf(main, { faults: [pause({ node: 'a', at: '1ms', for: '999ms' })] });
  expect(late).toBeGreaterThanOrEqual(1000);
});

test('a saved timer gives the same run as the global one, and does not fire afterwards', async () => {
  const fired = jest.fn();
  const using = (host) => () => {
    host.clearTimeout.call(undefined, host.setTimeout.call(undefined, fired, 10));
    host.setTimeout.call(undefined, () => host.setTimeout.call(undefined, fired, 2), 999);
  };
  const first = await play(using(saved), { duration: '1s' });
  const second = await play(using(globalThis), { duration: '1s' });
  await sleep(20);
  expect([first.status, first.digest, fired.mock.calls]).toEqual(['held', second.digest, []]);
});

test('a long chain of promise jobs takes no virtual time', async () => {
  const main = async (_, note) => {
    for (let i = 0; i < 10_000; i++) await Promise.resolve();
    note(now());
  };
  expect(await notesOf(main)).toEqual([0]);
});

afterEach(() => void jest.useRealTimers());

test('the runner’s fake timers do not hold the callbacks of a node', async () => {
  jest.useFakeTimers();
  const main = async (_, note) => {
    await new Promise((resolve) => process.nextTick(resolve));
    await new Promise((resolve) => queueMicrotask(resolve));
    await sleep(5);
    await timers.setTimeout(5);
    note('done');
  };
  expect(await notesOf(main)).toEqual(['done']);
});
