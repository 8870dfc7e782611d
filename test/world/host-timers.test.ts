/** `setTimeout`, `setInterval` and `setImmediate` in actors. */
import { AsyncLocalStorage } from 'node:async_hooks';
import * as timers from 'node:timers';
import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { always, crash, defineScenario, finalState, holds, pause, run } from '../../sim/index.ts';

/** Runs `start` at every boot of the node `a`, whose state is `{ count: 0 }`. */
const starting = (start, { checks = () => [], clock = {}, duration = '1s' } = {}) =>
  defineScenario({
    name: 'timers',
    question: 'When do they fire?',
    duration,
    build: ({ world }) => ({
      node: world.node('a', { clock, actor: { role: 'owner', init: () => ({ count: 0 }), start } }),
    }),
    checks: ({ node }) => checks((view) => view.state(node)),
    expect: holds(),
  });

/** Returns the true times in milliseconds at which the callback ran. */
function firings(set, { faults = [], ...options } = {}) {
  const times = [];
  const scenario = starting((_, ctx) => void set(() => times.push(ctx.trueTime / 1000)), options);
  expect(run(scenario, { faults }).actorWarnings).toBeUndefined();
  return times;
}

test.each([
  ['setTimeout', (note) => setTimeout(note, 150), [150]],
  ['setInterval', (note) => setInterval(note, 300), [300, 600, 900]],
  ['setImmediate', (note) => setImmediate(note), [0.01]],
  ['node:timers', (note) => timers.setTimeout(note, 5), [5]],
  ['AbortSignal.timeout', (note) => AbortSignal.timeout(70).addEventListener('abort', note), [70]],
  ['a timer without a reference', (note) => setTimeout(note, 5).unref(), [5]],
  ['a fraction', (note) => setTimeout(note, 2.9), [2]],
  ['delays out of range', (note) => [0, -1, NaN, undefined, 2 ** 31].map((d) => setTimeout(note, d)), [1, 1, 1, 1, 1]],
  ['a timer after the end', (note) => setTimeout(note, 5_000), []],
])('%s follows virtual time', (_, set, times) => {
  expect(firings(set)).toEqual(times);
});

test('a timer follows the drift of its node’s clock', () => {
  expect(firings((note) => setInterval(note, 500), { clock: { driftPpm: 250_000 } })).toEqual([400, 800]);
});

test('a pause holds an interval, which then fires once', () => {
  const faults = [pause({ node: 'a', at: '100ms', for: '550ms' })];
  expect(firings((note) => setInterval(note, 200), { faults })).toEqual([650, 850]);
});

test('a timer that is cleared while a pause holds it does not fire', () => {
  const set = (note) => {
    const later = setTimeout(note, 300);
    setTimeout(() => clearTimeout(later), 200);
  };
  expect(firings(set, { faults: [pause({ node: 'a', at: '100ms', for: '500ms' })] })).toEqual([]);
});

test('a crash ends a timer, and its handle cannot start it again', () => {
  const handles = [];
  const set = (note) => {
    for (const old of handles) old.refresh();
    handles.push(setInterval(note, 300));
  };
  // The node boots again at 600 ms.
  expect(firings(set, { faults: [crash({ node: 'a', at: '400ms', for: '100ms' })] })).toEqual([300, 900]);
});

test('a callback’s changes are checked at once, and are in the trace under the line that set the timer', () => {
  const start = (state) => {
    state.timer = setTimeout(() => state.count++, 100);
    setTimeout(() => state.count--, 200);
  };
  const scenario = starting(start, { checks: (state) => [always('zero', (view) => state(view).count === 0)] });
  const { verdicts, trace, digest } = run(scenario, { record: true });
  expect(verdicts).toMatchObject([{ status: 'violated', witness: { at: 100_000 } }]);
  const row = trace.kind.findIndex((kind) => trace.kinds[kind] === 'timer');
  expect(trace.strings[trace.label[row]]).toMatch(/^setTimeout at host-timers\.test\.ts:\d+$/);
  expect(trace.patches[row + 1]).toEqual([{ op: 'replace', path: ['count'], value: 1 }]);
  expect(run(scenario).digest).toBe(digest);
});

test('a callback can use its context, and gets the clock of its node', () => {
  const start = (_, ctx) =>
    void setTimeout(() => {
      ctx.update((state) => void (state.count = Date.now() - Date.UTC(2030, 0)));
      ctx.spawn(function* () {
        yield* ctx.sleep('1ms');
        ctx.update((state) => void state.count++);
      });
    }, 100);
  const checks = (state) => [finalState('counted', (view) => state(view).count === 5_101)];
  expect(run(starting(start, { checks, clock: { offset: 5e6 } })).status).toBe('held');
});

test('a callback keeps the store of an AsyncLocalStorage', () => {
  const storage = new AsyncLocalStorage();
  const seen = [];
  const later = (delay) => setTimeout(() => seen.push(storage.getStore()), delay);
  run(starting(() => void [storage.run('a', later, 1), later(2), storage.run('b', later, 3)]));
  storage.disable();
  expect(seen).toEqual(['a', undefined, 'b']);
});

test('an immediate has a reference until it is cleared', () => {
  const start = () => {
    const immediate = setImmediate(() => {});
    expect([immediate.hasRef(), clearImmediate(immediate), immediate.hasRef()]).toEqual([true, undefined, false]);
  };
  run(starting(start));
});

test('an exception in a callback ends the run', () => {
  const start = () => void setTimeout(() => JSON.parse('{'), 100);
  expect(() => run(starting(start))).toThrow(/timer setTimeout, at 0\.1000 s threw SyntaxError/);
});

test('a callback that is no function is rejected as in Node', () => {
  const start = () =>
    expect(() => setTimeout('1 + 1')).toThrow(expect.objectContaining({ code: 'ERR_INVALID_ARG_TYPE' }));
  run(starting(start));
});

test('a loop of immediates can wait for the clock', () => {
  const poll = (note) => (performance.now() >= 3 ? note() : setImmediate(poll, note));
  expect(firings(poll)).toEqual([3]);
});

test('the timer of a check runs in true time, and leaves the digest as it is', () => {
  // Like a cache that reads the clock at most once in a millisecond.
  let cached;
  const now = () => {
    if (cached === undefined) setTimeout(() => (cached = undefined), 1);
    return (cached ??= performance.now());
  };
  const start = (state) => void setInterval(() => (state.count = performance.now()), 300);
  const checks = (state) => [always('current', (view) => now() >= state(view).count)];
  const result = run(starting(start, { checks }));
  expect(result.status).toBe('held');
  expect(result.digest).toBe(run(starting(start)).digest);
});

/**
 * Runs a program in which all timers have one delay, because Node orders the others by real time. Each callback performs the
 * next group of actions.
 */
function interpret(groups, log, done) {
  const handles = [];
  let next = 0;
  const act = ([action, target]) => {
    const handle = handles[target % handles.length];
    const id = handles.length;
    function callback(...args) {
      log.push([id, args, this === handles[id], this.hasRef()]);
      if (next >= groups.length) clearInterval(this);
      else groups[next++].forEach(act);
    }
    if (action === 'timeout') handles.push(setTimeout(callback, 1, target, 'x'));
    else if (action === 'interval') handles.push(setInterval(callback, 1));
    else if (handle === undefined) return;
    else if (action === 'clear') clearTimeout(handle);
    else if (action === 'clear by number') clearInterval(Number(handle));
    else handle[action]();
  };
  groups[next++].forEach(act);
  return () => handles.every((handle) => handle._destroyed) && done();
}

test('generated programs of timers run in the order of plain Node @slow', async () => {
  const actions = fc.constantFrom(
    'timeout',
    'timeout',
    'interval',
    'clear',
    'clear by number',
    'close',
    'unref',
    'ref',
  );
  const programs = fc.array(fc.array(fc.tuple(actions, fc.nat(9)), { maxLength: 4 }), { minLength: 1, size: 'medium' });
  await fc.assert(
    fc.asyncProperty(programs, async (groups) => {
      const real = [];
      await new Promise((resolve) => {
        const watch = setInterval(() => poll(), 3);
        const poll = interpret(groups, real, () => resolve(clearInterval(watch)));
      });
      const simulated = [];
      run(starting(() => void interpret(groups, simulated)));
      expect(simulated).toEqual(real);
    }),
  );
});

test('refresh restarts a pending or a fired timer, but not a cleared one', () => {
  const set = (note) => {
    const timer = setTimeout(note, 100);
    for (const at of [50, 200]) setTimeout(() => timer.refresh(), at);
    setTimeout(() => timer.close().refresh(), 400);
  };
  expect(firings(set)).toEqual([150, 300]);
});

test('the number of a timer that has fired clears it again after a refresh', () => {
  const set = (note) => {
    const timer = setTimeout(note, 10);
    const id = Number(timer);
    setTimeout(() => (timer.refresh(), clearTimeout(id)), 20);
  };
  expect(firings(set)).toEqual([10]);
});

test('a timer in a helper is named after the helper and its caller, and one in a method after its own line', () => {
  const sleep = (delay) => new Promise((resolve) => setTimeout(resolve, delay));
  class Clock {
    wait(delay) {
      return new Promise((resolve) => setTimeout(resolve, delay));
    }
  }
  const nameOf = (start) => {
    const { trace } = run(starting(start), { record: true });
    return /(\w+) at host-timers\.test\.ts/.exec(JSON.stringify(trace))[1];
  };
  const direct = () => void setTimeout(() => {}, 1);
  expect([() => void sleep(1), () => void new Clock().wait(1), direct].map(nameOf)).toEqual([
    'sleep',
    'setTimeout',
    'setTimeout',
  ]);
});

test('process.hrtime has whole seconds and the rest, and subtracts an earlier time', () => {
  const seen = [];
  const start = () => void setTimeout(() => seen.push(process.hrtime(), process.hrtime([0, 700_000_000])), 2_600);
  run(starting(start, { duration: '3s' }));
  expect(seen).toEqual([
    [2, 600_000_000],
    [1, 900_000_000],
  ]);
});
