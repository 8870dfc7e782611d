/** What the result of an exercise says: its steps, their lines, its choices, and the checks that had nothing to see. */
import { readFileSync } from 'node:fs';
import { describe, expect, test } from '@jest/globals';
import { exerciseOf, play, withStatus } from './play.ts';
import { sleep } from './systems.ts';

const ignore = () => {};
const callsOf = (...calls) => Object.fromEntries(calls.map((call, i) => [`call ${i + 1}`, { action: 'use', ...call }]));
/** The main action is idle, so the test of recovery uses no fake. */
const playing = (setUp, choices, options) =>
  play(
    exerciseOf((t) => ({ idle() {}, ...setUp(t) })),
    choices,
    options,
  );
const violationsOf = ({ verdicts }) => verdicts.filter(({ status }) => status === 'violated');
const kindsOf = (result) => violationsOf(result).map(({ witness }) => witness.facts.kind);

const SOURCE = readFileSync(new URL(import.meta.url), 'utf8').split('\n');
/** Returns the code at a place such as `findings.test.ts:12`. */
const codeAt = (place) => place && SOURCE[place.split(':').at(-1) - 1].trim();

test('a recorded run has the line of each call, fake, error and failed check', async () => {
  const setUp = (t, _, task = t.fake('task')) => ({
    use(call) {
      const { id } = call;
      void task(id, call.key);
      t.check(false, 'own');
      throw new Error('no');
    },
  });
  const linesOf = ({ exercise }) => exercise.events.slice(0, 5).map(({ kind, source }) => [kind, codeAt(source)]);
  const recorded = await playing(setUp, callsOf({}), { record: true });
  expect(linesOf(recorded)).toEqual([
    ['start', 'const { id } = call;'],
    ['start', 'void task(id, call.key);'],
    ['success', undefined],
    ['violation', "t.check(false, 'own');"],
    ['failure', "throw new Error('no');"],
  ]);
  expect(recorded.exercise.events[0].row).toBeGreaterThan(0);
  const fast = await playing(setUp, callsOf({}));
  expect(linesOf(fast).flatMap(([kind, code]) => (code ? kind : []))).toEqual(['violation']);
  expect(violationsOf(fast)[0].message).toContain(fast.exercise.events[3].source);
});

test('a violation is a step of the fake that has caused it, and names at most four others', async () => {
  for (const [atOnce, others] of [
    [4, 'task(4) are'],
    [5, '5 others are'],
  ]) {
    const setUp = (t, _, task = t.fake('task', { atOnce })) => ({ use: () => [1, 2, 3, 4, 5, 6].map((n) => task(n)) });
    const waits = Object.fromEntries([1, 2, 3, 4, 5].map((n) => [`task(${n}) #1`, { wait: 5 }]));
    const { events, spans } = (await playing(setUp, { ...callsOf({}), ...waits })).exercise;
    const [step, ...rest] = events.filter(({ kind }) => kind === 'violation');
    expect([spans[step.span].label, step.text, rest]).toEqual([
      `task(${atOnce + 1})`,
      expect.stringContaining(others),
      [],
    ]);
  }
});

test('the recorded choices are those that the run has used, without their simplest values', async () => {
  const setUp = (t, _, task = t.fake('task')) => ({ use: ({ id }) => task(id) });
  const choices = {
    ...callsOf({ late: false }, { after: 'call 1', gap: 2 }),
    'call 3': {},
    'call 04': { action: 'use' },
    'task(1) #1': { wait: 5, fails: false },
    'task(2) #1': { fails: false },
    'task(9) #1': { wait: 1 },
  };
  expect((await playing(setUp, choices)).exercise.choices).toStrictEqual({
    ...callsOf({}, { after: 'call 1', gap: 2, at: 7 }),
    'task(1) #1': { wait: 5 },
  });
});

test('the titles of checks tell their options apart, and each that has seen nothing gives a reason', async () => {
  const setUp = (t) => {
    const window = { limit: 1, window: '1s' };
    for (const [name, options] of Object.entries({
      a: { rateLimit: window },
      b: { rateLimit: { ...window, fixed: true }, perKey: true },
      c: { onceFor: 'use', inOrder: true },
      d: { onceFor: 'use', retries: 1, atOnce: 1, avoided: { within: '1s' } },
    }))
      t.fake(name, options);
    return { use: t.eager(ignore), stop: t.cancellable(ignore) };
  };
  const { notApplicable, status, exercise } = await playing(setUp, {});
  expect([status, exercise.unobserved.filter(({ reason }) => !reason)]).toEqual(['held', []]);
  // Files of known findings contain these titles.
  expect(notApplicable.filter(({ unobserved }) => unobserved).map(({ check }) => check)).toEqual([
    'a has at most 1 call in any 1s',
    'b has at most 1 call in a fixed window of 1s per key',
    'c runs once for each accepted use',
    'c starts in the order of the calls',
    'd has at most 1 call at once',
    'd runs once for each accepted use, apart from retries',
    'work avoids a backend that is down',
    'use waits only for fakes',
    'a cancelled stop stops',
  ]);
});

test('the actions that have never succeeded are listed', async () => {
  const setUp = () => ({ use() {}, broken: () => Promise.reject(new Error('no')), unused() {} });
  const { notApplicable } = await playing(setUp, callsOf({}, { action: 'broken' }));
  expect(notApplicable.filter(({ unmet }) => unmet).map(({ check }) => check)).toEqual([
    'sometimes: broken succeeds',
    'sometimes: unused succeeds',
  ]);
});

test('nested marks have both checks, which count their calls', async () => {
  const setUp = (t) => ({ use: t.eager(t.cancellable(({ signal }) => signal && sleep(9))) });
  const { verdicts } = await playing(setUp, callsOf({}, { cancel: 5 }, { cancel: 50 }));
  expect(
    verdicts.filter(({ check }) => /stops|waits/.test(check)).map(({ check, message }) => [check, message]),
  ).toEqual([
    ['a cancelled use stops', '1 call'],
    ['use waits only for fakes', '3 calls'],
  ]);
});

test.each([
  [19, []],
  [20, ['work after the cancellation']],
])('a fake that starts %i ms after the cancellation of its call gives %j', async (delay, expected) => {
  const setUp = (t, _, task = t.fake('task')) => ({
    use: t.cancellable(({ id, signal }) => {
      signal.onabort = () => sleep(delay).then(() => task(id));
      return sleep(9);
    }),
  });
  expect(kindsOf(await playing(setUp, callsOf({ cancel: 5 })))).toEqual(expected);
});

test('a call that never settles is not reported as a task that never ran', async () => {
  const setUp = (t) => (t.fake('task', { onceFor: 'use' }), { use: () => new Promise(ignore) });
  expect(kindsOf(await playing(setUp, callsOf({})))).toEqual(['never settles']);
});

test.each([
  ['counts a failure while another use is running', 1, {}, ['work sent to a failed backend']],
  ['need not count an aborted use', 2, { cancel: 2 }, []],
])('a breaker %s', async (_, failures, second, expected) => {
  const setUp = (t, __, task = t.fake('task', { avoided: { failures, for: '1s' } })) => ({
    use: ({ id, signal }) => task(id, signal).catch(ignore),
  });
  const choices = {
    ...callsOf({}, { at: 10, ...second }, { at: 20 }),
    'task(1) #1': { fails: true, wait: 11 },
    'task(2) #1': { wait: 900 },
  };
  expect(kindsOf(await playing(setUp, choices))).toEqual(expected);
});

test('a backend whose fast use came late in the run is still healthy', async () => {
  const setUp = (t) => {
    const [task, other] = ['task', 'other'].map((name) => t.fake(name, { avoided: { within: '100ms' } }));
    return { use: ({ id }) => (id === 1 ? other : task)().catch(ignore) };
  };
  const choices = { ...callsOf({ at: 150 }, { at: 200 }), 'outage of task': { down: true } };
  expect(kindsOf(await playing(setUp, choices))).toEqual(['work sent to a failed backend']);
});

describe('a store', () => {
  const stepsOf = async (use, choices, call = {}) => {
    const setUp = (t, _, db = t.store('db')) => ({ use: (given) => use(db, given) });
    const { events, spans } = (await playing(setUp, { ...callsOf(call), ...choices })).exercise;
    return events
      .filter(({ span }) => spans[span]?.kind === 'fake')
      .map(({ at, kind, text }) => `${at / 1e3} ${kind}: ${text}`);
  };

  test('has a step for its effect only if the reply comes later', async () => {
    const use = (db) => db.set('a', 1).then(() => db.get('a'));
    const late = { 'db.set(a, 1) #1': { wait: 1, reply: 2 }, 'db.get(a) #1': { reply: -1 } };
    expect(await stepsOf(use, late)).toEqual([
      '0 start: starts',
      '1 note: takes effect',
      '3 success: succeeds',
      '3 start: starts',
      '3 note: reads 1',
      '3 success: returns 1 after 1 microtask',
    ]);
    expect((await stepsOf(use, {})).filter((step) => step.includes('note'))).toEqual([]);
  });

  test('ends once if a signal aborts before the reply', async () => {
    const steps = await stepsOf(
      (db, { signal }) => db.get('a', signal),
      { 'db.get(a) #1': { reply: 9 } },
      { cancel: 5 },
    );
    expect(steps.map((step) => step.split(':')[0])).toEqual(['0 start', '0 note', '5 failure']);
  });

  /** The calls are `set` at 0 and 10, and `get` at 50. */
  const reading = (write, read, choices = {}, options = { writes: 'set' }) => {
    const setUp = (t, _, db = t.store('db', { reads: 'get', ...options })) => ({
      set: (call) => write(db, call),
      get: (call) => read(db, call),
    });
    return playing(setUp, {
      ...callsOf({ action: 'set' }, { action: 'set', at: 10 }, { action: 'get', at: 50 }),
      ...choices,
    });
  };
  const through = (db, { key, id }) => db.set(key, id);
  const behind = (db, call) => void through(db, call);
  const always =
    (value) =>
    (_, { key }) =>
      key && value;
  const first = (choice) => ({ 'db.set(a, 1) #1': choice });
  const second = (choice) => ({ 'db.set(a, 2) #1': choice });
  const overlapping = (db, call) => (behind(db, call), sleep(call.id === 1 ? 20 : 1));
  const failingFirst = (db, call) => (behind(db, call), call.id === 1 && Promise.reject(new Error('timeout')));

  test.each([
    ['the later of two writes, which the store has applied first', behind, 2, first({ wait: 30 }), []],
    ['the earlier of two writes, neither of which the store has', (_, { key }) => key, 1, {}, ['stale read']],
    ['a concurrent write, while the store lacks the other', overlapping, 1, second({ wait: 90 }), []],
    ['a concurrent write that the store lacks', overlapping, 1, first({ wait: 90 }), []],
    ['a concurrent write that the store has replaced', overlapping, 1, {}, ['stale read']],
    ['a failed write that has taken effect later', failingFirst, 1, first({ wait: 30 }), []],
  ])('judges a read of %s', async (_, write, value, choices, expected) => {
    expect(kindsOf(await reading(write, always(value), choices))).toEqual(expected);
  });

  test('lets a cache of one value ignore keys, and a cache add a prefix to them', async () => {
    const ofB = { 'call 2': { action: 'set', at: 10, key: 'b' } };
    expect(
      kindsOf(
        await reading(
          (db, { id }) => db.set('one', id),
          () => 1,
          ofB,
        ),
      ),
    ).toEqual(['stale read']);
    const prefixed = await reading(ignore, (db, { key }) => db.get(`user:${key}`), {}, { ttl: '1s' });
    expect(withStatus(prefixed, 'held')).toContain('no get is older than 1s');
  });

  test('counts the age of a value from the end of its write, or from now while it is being loaded', async () => {
    const options = { writes: 'set', ttl: '20ms' };
    const slow =
      (length) =>
      (_, { key }) =>
        key && sleep(length);
    expect(kindsOf(await reading(slow(19), always(2), {}, options))).toEqual(['expired read']);
    for (const length of [20, 90]) expect(kindsOf(await reading(slow(length), always(2), {}, options))).toEqual([]);
    expect(kindsOf(await reading(behind, always(2), second({ reply: 90 }), options))).toEqual([]);
  });

  test('has not checked freshness by a read before any write has completed', async () => {
    const result = await reading(
      (_, { key }) => key && sleep(90),
      (db, { key }) => db.get(key),
    );
    expect(result.exercise.unobserved).toMatchObject([{ check: 'no get is older than a completed set' }]);
  });

  test('gives the advice to unwrap only for an object', async () => {
    const hasAdvice = async (value) =>
      violationsOf(await reading(through, always(value)))[0].message.includes('unwrap');
    expect([await hasAdvice({ value: 2 }), await hasAdvice('x')]).toEqual([true, false]);
  });
});
