/** Each guarantee of a fake holds for the last allowed behaviour, and is violated by the first forbidden one. */
import { describe, expect, test } from '@jest/globals';
import { durationText, s } from '../../sim/base/time.ts';
import { exerciseOf, play } from './play.ts';
import { sleep } from './systems.ts';

const ignore = () => {};

/** A call is its time, or its fields. */
const callsAt = (calls) =>
  Object.fromEntries(
    calls.map((call, i) => [`call ${i + 1}`, { action: 'use', ...(typeof call === 'number' ? { at: call } : call) }]),
  );

/** Returns the kind and the sentence of each violation. The main action is idle, so the test of recovery uses no fake. */
async function violationsOf(setUp, calls, choices = {}) {
  const scenario = exerciseOf((t) => ({ idle() {}, ...setUp(t) }));
  const { verdicts } = await play(scenario, { ...callsAt(calls), ...choices });
  const violated = verdicts.filter(({ status }) => status === 'violated');
  return violated.map(({ witness }) => `${witness.facts.kind}: ${witness.sentence}`).join('\n');
}

const NONE = /^$/;
const withTask =
  (options, use = (task, { id }) => task(id).catch(ignore)) =>
  (t, _, task = t.fake('task', options)) => ({ use: (call) => use(task, call) });

describe('limits', () => {
  const window = { limit: 2, window: '100ms' };

  test.each([
    [window, [0, 50, 100, 150], NONE],
    [window, [0, 50, 99], /^rate exceeded: task\(3\) is the last of 3 that start within 99ms$/],
    [window, [5, 5, 5], /3 that start at the same time$/],
    [{ ...window, fixed: true }, [0, 1, 2, 3], NONE],
    [{ ...window, fixed: true }, [0, 0, 1, 1, 100, 100], NONE],
    [{ ...window, fixed: true }, [0, 500, 500, 510, 510, 599], /last of 5 that start within 99ms, which no placement/],
    [{ rate: 10, burst: 2 }, [0, 0, 100, 200], NONE],
    [{ rate: 10, burst: 2 }, [0, 0, 99], /^rate exceeded: task\(3\)/],
  ])('the rate limit %j with starts at %j', async (rateLimit, times, expected) => {
    expect(await violationsOf(withTask({ rateLimit }), times)).toMatch(expected);
  });

  test.each([
    [{ atOnce: 1 }, 'ab', /^too many at once: task\(b\) starts while task\(a\) is running$/],
    [{ atOnce: 2 }, 'abc', /while task\(a\) and task\(b\) are running$/],
    [{ atOnce: 1, perKey: true }, 'abc', NONE],
    [{ atOnce: 1, perKey: true }, 'aba', /while 1st task\(a\) is running$/],
    [{ rateLimit: { limit: 1, window: '1s' }, perKey: true }, 'abc', NONE],
    [{ rateLimit: { limit: 1, window: '1s' }, perKey: true }, 'aba', /^rate exceeded/],
  ])('%j with simultaneous uses for the keys %s', async (options, keys, expected) => {
    const calls = [...keys].map((key) => ({ key }));
    const waits = Object.fromEntries([...keys].map((key) => [`task(${key}) #1`, { wait: 10 }]));
    const setUp = withTask(options, (task, { key }) => task(key));
    expect(await violationsOf(setUp, calls, waits)).toMatch(expected);
  });

  test('a use that its signal has aborted frees its place at once', async () => {
    const use = (task, { signal }) => {
      signal.addEventListener('abort', () => task('next'));
      return task('first', signal);
    };
    expect(await violationsOf(withTask({ atOnce: 1 }, use), [{ cancel: 5 }], { 'task(first) #1': { wait: 9 } })).toBe(
      '',
    );
  });
});

describe('tasks', () => {
  const again = (task, { id }) => task(id).then(...Array(2).fill(() => task(id)));
  const fails = { fails: true };
  const afterAbort = (task, { id, signal }) => (signal.addEventListener('abort', () => task(id)), task(id, signal));

  test.each([
    ['after a success', { retries: 1 }, again, {}, /^ran twice: task\(1\) .* 2nd time, although it has succeeded$/],
    ['in parallel', { retries: 1 }, (task, { id }) => [task(id), task(id)], { wait: 9 }, /still running$/],
    ['after a failure', {}, again, fails, /retries is 0$/],
    ['as its one retry', { retries: 1 }, again, fails, NONE],
    ['with unlimited retries', { retries: Infinity }, again, fails, NONE],
    ['in the listener of its abort', { retries: 1 }, afterAbort, { wait: 9 }, NONE],
  ])('a task starts again %s', async (_, options, use, first, expected) => {
    const setUp = withTask({ onceFor: 'use', ...options }, use);
    expect(await violationsOf(setUp, [{ cancel: 5 }], { 'task(1) #1': first })).toMatch(expected);
  });

  test.each([
    ['succeeded', ignore, /^never ran: #1 use\(\) has succeeded, but task\(1\) has not started \d+s later$/],
    ['failed', () => Promise.reject(new Error('full')), NONE],
    ['been cancelled', (_, { signal }) => signal.aborted, NONE],
    ['started another task', (task, { id }) => (task(id), task('x')), /^unknown task: task\(x\)/],
    ['postponed it', (task, { id }) => void sleep(600_000).then(() => task(id)), NONE],
  ])('the task of a call that has %s', async (_, use, expected) => {
    expect(await violationsOf(withTask({ onceFor: 'use' }, use), [{ at: 7, cancel: 0 }])).toMatch(expected);
  });

  test('the calls of other actions may use the fake as they like', async () => {
    const setUp = (t, _, task = t.fake('task', { onceFor: 'use' })) => ({
      use: ({ id }) => task(id),
      other: ({ id }) => [task(id), task(id)],
    });
    expect(await violationsOf(setUp, [0, { action: 'other' }])).toBe('');
  });

  test.each([
    [true, [1, 2, 3], NONE],
    [true, [1, 3, 2], /^out of order: task\(2\) starts after task\(3\)/],
    [true, [2, 1, 3], /^out of order: task\(1\) starts after task\(2\)/],
    [false, [3, 2, 1], NONE],
  ])('with inOrder: %s, tasks start after %j ms', async (inOrder, delays, expected) => {
    const use = (task, { id }) => sleep(delays[id - 1]).then(() => task(id));
    expect(await violationsOf(withTask({ onceFor: 'use', inOrder }, use), [0, 0, 0])).toMatch(expected);
  });
});

describe('a cache', () => {
  const set = (at, key) => ({ action: 'set', at, key });
  const get = (at, key) => ({ action: 'get', at, key });
  /** A read loads its key at the time 0, and always returns `value`. */
  const returning =
    (value, options = { writes: 'set' }) =>
    (t, _, db = t.store('db', { reads: 'get', ...options })) => ({
      set: ({ key, id }) => db.set(key, id),
      load: ({ key }) => db.get(key),
      get: ({ key }) => key && value,
    });
  const load = { action: 'load' };

  test('that holds says how many reads it has checked', async () => {
    const scenario = exerciseOf((t) => ({ idle() {}, ...returning(1, { writes: 'set', ttl: '1s' })(t) }));
    const { verdicts } = await play(scenario, callsAt([set(0), get(5), get(9)]));
    const messages = verdicts.flatMap(({ check, message }) => (check.startsWith('no get') ? message : []));
    expect(messages).toEqual(['2 reads', '2 reads']);
  });

  const slow = (choice) => ({ 'db.set(a, 1) #1': choice });

  test.each([
    ['the last write', 2, [set(0), set(5), get(9)], {}, NONE],
    ['an overwritten value', 1, [set(0), set(5), get(9)], {}, /^stale read: .* gets 1, although #2 set\(a, 2\)/],
    ['a value that two writes have replaced', 1, [set(0), set(5), set(7), get(9)], {}, /although #3 set\(a, 3\)/],
    ['the initial value after a write', 'initial', [load, set(5), get(9)], {}, /^stale read/],
    ['the initial value after a write of another key', 'initial', [load, set(5, 'b'), get(9)], {}, NONE],
    ['the old value during a write', 'initial', [set(1), load, get(9)], slow({ reply: 20 }), NONE],
    ['the old value after a failed write', 'initial', [set(1), load, get(9)], slow({ fails: true }), NONE],
    ['a concurrent write that was applied last', 1, [set(0), set(5), get(30)], slow({ wait: 20 }), NONE],
    ['a concurrent write that was applied first', 2, [set(0), set(5), get(30)], slow({ wait: 20 }), /^stale read/],
    ['a write whose reply came last', 1, [set(0), set(5), get(30)], slow({ reply: 20 }), /^stale read/],
    ['the value of another key', 1, [set(0, 'b'), get(9)], {}, /^unknown value/],
    ['a value that was loaded for another key', 'initial', [{ ...load, key: 'b' }, set(1), get(9)], {}, /^unknown/],
    ['a write that is not applied yet', 1, [set(0), set(5), get(9)], slow({ wait: 20 }), NONE],
    ['an invented value', 'x', [get(9)], {}, /^unknown value/],
    ['a miss', null, [set(0), get(9)], {}, NONE],
  ])('returns %s', async (_, value, calls, choices, expected) => {
    expect(await violationsOf(returning(value), calls, choices)).toMatch(expected);
  });

  test.each([1, 2])('may return either of two concurrent writes if it has kept write %i to itself', async (kept) => {
    for (const value of [1, 2]) {
      const setUp = (t, _, db = t.store('db', { reads: 'get', writes: 'set' })) => ({
        set: ({ key, id }) => Promise.all([sleep(20), id !== kept && db.set(key, id)]),
        get: ({ key }) => key && value,
      });
      expect(await violationsOf(setUp, [set(0), set(5), get(40)])).toBe('');
    }
  });

  test('may return a value whose load is still running, however long ago that began', async () => {
    const choices = { 'db.get(a) #1': { reply: 500 } };
    expect(await violationsOf(returning('initial', { ttl: '100ms' }), [load, get(300)], choices)).toBe('');
  });

  test.each([
    ['initial', [load, get(110)], NONE],
    ['initial', [load, get(111)], /^expired read: .* 101ms before/],
    ['initial', [load, { ...load, at: 50 }, get(150)], NONE],
    ['x', [get(0)], /^unknown value/],
  ])('with a ttl of 100 ms from the end of the load returns %s: %#', async (value, calls, expected) => {
    const choices = { 'db.get(a) #1': { reply: 10 } };
    expect(await violationsOf(returning(value, { ttl: '100ms' }), calls, choices)).toMatch(expected);
  });
});

describe('a backend', () => {
  const breaker = { failures: 2, for: '100ms' };
  const failing = (...ids) => Object.fromEntries(ids.map((id) => [`task(${id}) #1`, { fails: true }]));
  const down = { 'outage of task': { down: true, at: 10 } };

  test.each([
    [breaker, [0, 10, 20], failing(1, 2), /task\(3\) starts, although task has failed 2 times in a row .* 100ms$/],
    [breaker, [0, 10, 99], failing(1, 2), /^work sent to a failed backend/],
    [breaker, [0, 10, 100], failing(1, 2), NONE],
    [breaker, [0, 10, 10], failing(1, 2), NONE],
    [breaker, [0, 10, 20, 30], failing(1, 3), NONE],
    [{ ...breaker, failures: 1 }, [0, 10], failing(1), /has failed once/],
    [{ within: '100ms' }, [0, 110], down, NONE],
    [{ within: '100ms' }, [0, 111], down, /has been down for 101ms$/],
    [{ within: '100ms' }, [0, 500], {}, NONE],
  ])('that is avoided as %j gets work at %j under %j', async (avoided, times, choices, expected) => {
    expect(await violationsOf(withTask({ avoided }), times, choices)).toMatch(expected);
  });

  test.each([
    ['is healthy', { 'other() #1': { wait: 20 } }, /, and other is healthy$/],
    ['has been slow', { 'other() #1': { wait: 21 } }, NONE],
    ['is still slow', { 'other() #1': { wait: 900 } }, NONE],
    ['has failed', { 'other() #1': { fails: true } }, NONE],
    ['has been down', { 'outage of other': { down: true, at: 5, for: 5 } }, NONE],
  ])('that is down gets work while the other %s', async (_, choices, expected) => {
    const setUp = (t) => {
      const [task, other] = ['task', 'other'].map((name) => t.fake(name, { avoided: { within: '100ms' } }));
      return { use: ({ id }) => (id === 1 ? other : task)().catch(ignore) };
    };
    expect(await violationsOf(setUp, [0, 200], { ...down, ...choices })).toMatch(expected);
  });
});

describe('a marked action', () => {
  const slow = { 'task(1) #1': { wait: 100 }, 'task(2) #1': { wait: 100 }, 'task(x) #1': { wait: 100 } };
  const marked =
    (mark, use) =>
    (t, _, task = t.fake('task')) => ({
      use: t[mark]((call) => call.signal && use(task, call)),
      other: ({ id }) => task(id),
    });

  test.each([
    ['eager', 'waits for a fake', (task) => task('x'), NONE],
    ['eager', 'waits briefly', () => sleep(19), NONE],
    ['eager', 'waits for nothing', () => sleep(21), /^needless wait: .* 20ms, although no fake ran/],
    ['eager', 'waits after its fake', (task) => task('x').then(() => sleep(21)), /^needless wait/],
    ['eager', 'starts its fake soon', (task) => sleep(10).then(() => task('x')), NONE],
    ['cancellable', 'waits for its own fake', (task, { id }) => task(id), NONE],
    ['cancellable', 'waits for a shared fake', (task) => task('x'), NONE],
    [
      'cancellable',
      'starts a fake just after the cancellation',
      (task, { id }) => sleep(24).then(() => task(id)),
      NONE,
    ],
    ['cancellable', 'has settled before the cancellation', (task, { id }) => void sleep(90).then(() => task(id)), NONE],
    [
      'cancellable',
      'passes its aborted signal to a late fake',
      (task, { id, signal }) => (sleep(90).then(() => task(id, signal).catch(ignore)), sleep(6)),
      NONE,
    ],
  ])('%s: a call that %s', async (mark, _, use, expected) => {
    expect(await violationsOf(marked(mark, use), [{ cancel: 5 }], slow)).toMatch(expected);
  });

  test('cancellable: the fake of another call is no reason to wait', async () => {
    const setUp = marked('cancellable', () => sleep(90));
    expect(await violationsOf(setUp, [{ cancel: 5 }, { action: 'other' }], slow)).toMatch(/^needless wait/);
  });
});

test('the wait of a call that never settles counts from its start', async () => {
  const scenario = exerciseOf(() => ({ use: () => new Promise(ignore) }));
  const { verdicts } = await play(scenario, callsAt([100_000]));
  const { at, sentence } = verdicts.find(({ status }) => status === 'violated').witness;
  expect(sentence).toContain(`pending ${durationText(at - s(100))} after`);
});

test.each([
  [1, /^never settles: #1 use\(\) is still pending \S+ after it was called$/],
  [2, /, and so is 1 later call$/],
  [3, /, and so are 2 later calls$/],
])('%i calls that never settle are reported together', async (count, expected) => {
  const setUp = () => ({ use: () => new Promise(ignore) });
  expect(await violationsOf(setUp, Array(count).fill(0))).toMatch(expected);
});

describe('recovery', () => {
  /** `after` replaces the main action once `damage` has been called. It gets the number of its earlier calls. */
  async function recoveryOf(after, options) {
    const setUp = (t, _, task = t.fake('task', options)) => {
      let calls;
      return {
        use: (call) => (calls === undefined ? task() : after(task, call, calls++)),
        damage: () => void (calls = 0),
      };
    };
    const { verdicts } = await play(exerciseOf(setUp), { 'call 1': { action: 'damage' } });
    const { status, message } = verdicts.find(({ check }) => check.includes('full capacity'));
    return `${status}: ${message}`;
  }
  const refuse = () => Promise.reject(new Error('busy'));
  const serial = (task) => (task.last = Promise.resolve(task.last).then(() => task()));

  test.each([
    ['is unharmed', (task) => task(), /^held: of 8 simultaneous use calls, 8 succeed, with 8 calls of task at once$/],
    ['fails 99 times', (task, _, n) => (n < 99 ? refuse() : task()), /^held/],
    ['always fails', refuse, /^violated: .* all 100 attempts in .* fail, the last with Error: busy/],
    ['fails for one key', (task, { key }) => (key === 'c' ? refuse() : task()), /^violated: .* all 100 attempts/],
    ['sheds load for a while', (task, _, n) => (n < 200 && n % 2 === 1 ? refuse() : task()), /^held/],
    ['sheds load forever', (task, _, n) => (n % 2 === 1 ? refuse() : task()), /^violated: .* 4 succeed.* 8 succeed/],
    [
      'runs one task at a time',
      serial,
      /^violated: .* with 1 call of task at once; on a new .* 8 calls of task at once$/,
    ],
    ['hangs in a later burst', (task, _, n) => (n > 8 ? new Promise(ignore) : serial(task)), /a call never settles$/],
  ])('of a class that %s', async (_, after, expected) => {
    expect(await recoveryOf(after)).toMatch(expected);
  });

  test.each([
    [{ atOnce: 10 }, /of 20 simultaneous/],
    [{ atOnce: 10, perKey: true }, /of 8 simultaneous/],
  ])('with the limit %j is tested with a burst that can reach it', async (options, expected) => {
    expect(await recoveryOf((task) => task(), options)).toMatch(expected);
  });
});

test.each([
  [{ atOnce: 2 }, [0], 'at most 1 ran at once'],
  [{ rateLimit: { limit: 2, window: '1s' } }, [0, 1], '2 starts'],
  [{ onceFor: 'use' }, [0, 1], 'task ran for 2 calls'],
  [{ onceFor: 'use', inOrder: true }, [0, 1], 'task ran for 2 calls, 2 tasks started in order'],
  [{ onceFor: 'use', inOrder: true }, [0], 'task ran for 1 call'],
  [{ avoided: { within: '10ms' } }, [0, 5], ''],
  [{ avoided: { within: '10ms' } }, [0, 50, 60], '2 calls while a backend had to be avoided'],
])('the guarantees %j hold only for what the calls at %j have shown: “%s”', async (options, times, expected) => {
  const use = (task, { id }) => (options.avoided ? undefined : task(id));
  const scenario = exerciseOf((t) => ({ idle() {}, ...withTask(options, use)(t) }));
  const { verdicts } = await play(scenario, { ...callsAt(times), 'outage of task': { down: true, at: 1 } });
  const own = verdicts.filter(({ check }) => /task|backend/.test(check));
  expect(own.map(({ message }) => message).join(', ')).toBe(expected);
});

test.each([
  [() => void Promise.reject(new Error('lost')), /^unhandled rejection: a promise rejects with Error: lost/],
  [() => void setTimeout(() => new URL('x'), 1), /^uncaught exception: a callback throws TypeError/],
])('an unhandled error is reported with its origin: %#', async (use, expected) => {
  expect(await violationsOf(() => ({ use }), [0])).toMatch(expected);
});

test.each([
  ['never ran', withTask({ onceFor: 'use' }, (task, { id }) => id === 1 && task(id)), [1]],
  ['ran twice', withTask({ onceFor: 'use' }, (task, { id }) => [task(id), id === 2 && task(id)]), [1]],
  [
    'out of order',
    withTask({ onceFor: 'use', inOrder: true }, (task, { id }) => sleep(3 - id).then(() => task(id))),
    [0, 1],
  ],
  ['never settles', () => ({ use: ({ id }) => id === 2 && new Promise(ignore) }), [1]],
  [
    'unknown value',
    (t) => (t.store('db', { reads: 'use', ttl: '1s' }), { use: ({ id }) => (id === 2 ? 'x' : null) }),
    [1],
  ],
])('the witness of “%s” has the operations of its calls', async (kind, setUp, operations) => {
  const { verdicts } = await play(
    exerciseOf((t) => ({ idle() {}, ...setUp(t) })),
    callsAt([0, 0]),
  );
  expect(verdicts.find(({ status }) => status === 'violated').witness).toMatchObject({ facts: { kind }, operations });
});
