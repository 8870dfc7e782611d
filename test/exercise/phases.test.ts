/** The calm phase, the longest wait and the test of recovery are as docs/reference/exercise.md describes them. */
import { describe, expect, test } from '@jest/globals';
import { untilViolated } from '../../sim/search/shrinking/until-violated.ts';
import { now } from '../async/play.ts';
import { callsOf, exerciseOf, play, runsOf, withStatus } from './play.ts';
import { sleep } from './systems.ts';

const SETTLES = 'every call settles';
const RECOVERS = 'use works at full capacity again';
const ONE_CALL = { 'call 1': { action: 'use' } };
const DAMAGE = { 'call 1': { action: 'damage' } };

const ignore = () => {};
const never = () => new Promise(ignore);
const refuse = () => Promise.reject(new Error('busy'));
const verdictOf = ({ verdicts }, title) => verdicts.find(({ check }) => check === title);
const serial = (task) => (task.last = Promise.resolve(task.last).then(() => task()));

/** `use` gets the fakes, the number of its earlier calls, and whether `damage` has been called. */
const damageable = (use, options) =>
  exerciseOf((t) => {
    const state = { task: t.fake('task', options), log: t.fake('log'), isDamaged: false };
    let n = 0;
    return { use: (call) => use({ ...state, call, n: n++ }), damage: () => void (state.isDamaged = true) };
  });

describe('the test of recovery', () => {
  const recoveryOf = async (use, options) => verdictOf(await play(damageable(use, options), DAMAGE), RECOVERS);
  /** The first call tests the main action, and each burst has eight. */
  const burstOf = (n) => Math.ceil(n / 8);

  test('uses the first action that is neither a long poll nor closing', async () => {
    const scenario = exerciseOf((t) => ({ take: t.longPoll(never), close: t.closing(ignore), use() {}, other() {} }));
    expect(withStatus(await play(scenario), 'held')).toContain(RECOVERS);
  });

  test('begins after ten timescales of calm, and has new ids, each usual key and then new ones', async () => {
    const seen = [];
    const scenario = exerciseOf(() => ({ use: ({ id, key }) => void seen.push({ id, key, at: now() }) }));
    const { exercise } = await play(scenario, { 'call 5': { action: 'use', at: 7 } });
    const probes = seen.slice(1, 12);
    expect(probes.map(({ id }) => id)).toEqual([6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16]);
    expect(probes.slice(0, 3).map(({ key, at }) => key + at)).toEqual(['a4007', 'b4007', 'c4007']);
    expect(new Set(probes.map(({ key }) => key)).size).toBe(11);
    // The shrinker repeats these calls from their choices.
    expect(callsOf(exercise.calmChoices)).toEqual(probes.map(({ key, at }) => ({ action: 'use', key, at })));
  });

  test('calls an action that reads no key once before its burst', async () => {
    expect((await play(exerciseOf(() => ({ use() {} })))).operations).toHaveLength(9);
  });

  test.each([
    ['a generated call', ONE_CALL],
    ['its first call', {}],
  ])('makes no further call and has no verdict if %s never settles', async (_, choices) => {
    const result = await play(damageable(never), choices);
    expect([result.operations.length, withStatus(result, 'violated')]).toEqual([1, [SETTLES]]);
    expect(verdictOf(result, RECOVERS)).toBeUndefined();
    expect(verdictOf(result, SETTLES).message).toContain('t.longPoll');
  });

  test('waits for a main action that works again after 50 minutes', async () => {
    const use = ({ isDamaged }) => (isDamaged && now() < 3_000_000 ? refuse() : 1);
    expect((await recoveryOf(use)).status).toBe('held');
  });

  test('makes no burst after its attempts have failed, and reports their duration as one step', async () => {
    const result = await play(
      damageable(({ isDamaged }) => isDamaged && refuse()),
      DAMAGE,
    );
    const attempts = result.operations.slice(1);
    const seconds = Number(/ in ([\d.]+)s fail/.exec(verdictOf(result, RECOVERS).message)[1]);
    expect(attempts).toHaveLength(100);
    expect(seconds).toBeCloseTo((attempts.at(-1).invokedAt - attempts[0].invokedAt) / 1e6, 0);
    const { events } = result.exercise;
    const summarised = events.slice(...events.at(-1).summarises);
    expect(summarised.map(({ kind }) => kind)).toEqual(Array(99).fill(['start', 'failure']).flat());
  });

  test('names the error of a main action that fails on a new instance too', async () => {
    expect(await recoveryOf(refuse)).toMatchObject({ status: 'undecided', message: expect.stringContaining('busy') });
  });

  test('counts the work that starts after its call has returned', async () => {
    expect((await recoveryOf(({ task, n }) => n > 0 && void sleep(50).then(task))).message).toMatch(
      /8 calls of task or log at/,
    );
  });

  test('of a class without fakes counts only the calls that succeed', async () => {
    expect(verdictOf(await play(exerciseOf(() => ({ use() {} }))), RECOVERS).message).toMatch(/ 8 succeed$/);
  });

  test('counts only the fakes with a limit, if there are any', async () => {
    const use = ({ task, log, isDamaged }) => Promise.all([serial(task), isDamaged ? serial(log) : log()]);
    expect(await recoveryOf(use, { atOnce: 2 })).toMatchObject({
      status: 'held',
      message: expect.stringMatching(/^of 4 .* 4 succeed, with 1 call of task at once$/),
    });
  });

  test.each([
    [12, 'held'],
    [13, 'violated'],
  ])(
    'compares with the worst of twelve bursts: if burst %i of a new instance is as bad, it is %s',
    async (bad, status) => {
      const use = ({ task, n, isDamaged }) => (isDamaged || burstOf(n) === bad ? serial(task) : task());
      expect((await recoveryOf(use)).status).toBe(status);
    },
  );

  test('lets a new instance rest between its bursts', async () => {
    const use = ({ task, n, isDamaged }) => {
      if (n % 8 === 1) [task.isTired, task.lastBurst] = [now() - task.lastBurst < 2_000, now()];
      return (isDamaged || task.isTired) && n % 8 !== 0 ? refuse() : 1;
    };
    expect(await recoveryOf(use)).toMatchObject({ status: 'violated', message: expect.stringContaining('1 succeeds') });
  });

  test('continues beyond 1,000 calls while the class improves', async () => {
    const use = ({ n, isDamaged }) => (isDamaged && n % 8 > 5 + Math.floor(n / 600) ? refuse() : 1);
    expect((await recoveryOf(use)).status).toBe('held');
  });

  test('needs no further run if a burst reaches the limit', async () => {
    const instancesWith = async (atOnce) => {
      const worlds = new Set();
      const use = ({ task }) => (worlds.add(task), serial(task));
      await play(damageable(use, { atOnce }), DAMAGE);
      return worlds.size;
    };
    expect((await instancesWith(2)) - (await instancesWith(1))).toBe(1);
  });
});

describe('the longest wait', () => {
  /** The first call polls the clock, so that 25 s take 5,000 events. */
  const polling = (length, declare = ignore) =>
    exerciseOf((t) => {
      declare(t);
      const use = async ({ id }) => {
        if (id === 1) while (now() < length) await sleep(5);
      };
      return { use };
    });

  test.each([
    ['100 timescales', 24_000, undefined, 'held'],
    ['more', 35_000, undefined, 'violated'],
    [
      'less than four windows of a limit',
      35_000,
      (t) => t.fake('a', { rateLimit: { limit: 1, window: '9s' } }),
      'held',
    ],
    ['less than four periods of a breaker', 35_000, (t) => t.fake('a', { avoided: { within: '9s' } }), 'held'],
    ['less than four times a ttl', 35_000, (t) => t.store('a', { reads: 'use', ttl: '9s' }), 'held'],
  ])('for a call that polls for %s', async (_, length, declare, status) => {
    expect(verdictOf(await play(polling(length, declare), ONE_CALL), SETTLES).status).toBe(status);
  });

  test('counts only its own events', async () => {
    const use = async ({ n }) => {
      if (n === 0) while (now() < 100_000) await sleep(now() < 3_000 ? 1 : 1_000);
    };
    expect(verdictOf(await play(damageable(use), ONE_CALL), SETTLES).status).toBe('held');
  });

  test('is an hour for an idle class, and starts again when a call settles', async () => {
    const use = async ({ id }) => {
      await sleep([0, 3_500_000, 7_000_000][id] ?? 0);
    };
    const result = await play(
      exerciseOf(() => ({ use })),
      { ...ONE_CALL, 'call 2': { action: 'use' } },
    );
    expect(result.status).toBe('held');
  });
});

describe('a run for the shrinker', () => {
  const seeking = (check, scenario, choices) => play(untilViolated(scenario, check), choices);

  test('ends with the violation that it seeks, and with no other', async () => {
    const scenario = exerciseOf((t) => ({ use: ({ id }) => t.check(false, `check ${id}`) }));
    const calls = Object.fromEntries([1, 2, 3].map((id) => [`call ${id}`, { action: 'use', at: id }]));
    const result = await seeking('check 2', scenario, calls);
    expect(withStatus(result, 'violated')).toEqual(['check 1', 'check 2']);
    expect(withStatus(result, 'undecided')).toContain(SETTLES);
  });

  test('gives up after 100 timescales only if it seeks a call that never settles', async () => {
    const waitFor = async (check) => verdictOf(await seeking(check, damageable(never), ONE_CALL), SETTLES).witness.at;
    expect([await waitFor(SETTLES), await waitFor('another')]).toEqual([24e6, 3_604e6]);
  });

  test.each([
    ['keeps failing', refuse],
    ['lost capacity', serial],
  ])('finds “%s” with few calls, and tests recovery only if it seeks that', async (kind, damaged) => {
    let calls = 0;
    const scenario = damageable(({ task, isDamaged }) => (calls++, isDamaged ? damaged(task) : task()));
    expect(verdictOf(await seeking(RECOVERS, scenario, DAMAGE), RECOVERS).witness.facts.kind).toBe(kind);
    expect(calls).toBeLessThan(60);
    expect((await seeking('another', scenario, DAMAGE)).operations).toHaveLength(1);
  });
});

test('after 2,000 calls of fakes, they behave as in the calm phase', async () => {
  const use = async ({ task, n }) => {
    if (n === 0) for (let i = 0; i < 2_001; i++) await task();
    return now();
  };
  expect((await play(damageable(use), ONE_CALL)).operations[0].output).toBe(20);
});

test.each([
  ['from the start', {}, 'failed'],
  ['that would begin in the calm phase', { at: 2_500 }, 'ok'],
])('an outage %s', async (_, outage, expected) => {
  const use = ({ task, n }) =>
    n > 0 ||
    sleep(outage.at ?? 0).then(() =>
      sleep(9)
        .then(task)
        .then(
          () => 'ok',
          () => 'failed',
        ),
    );
  const choices = { ...ONE_CALL, 'outage of task': { down: true, ...outage } };
  const { operations } = await play(damageable(use, { avoided: { within: '1s' } }), choices);
  expect(operations[0].output).toBe(expected);
});

test.each([[{ rateLimit: { limit: 20, window: '1s' } }], [{ avoided: { failures: 20, for: '1s' } }]])(
  'a run makes up to four calls for each unit of %j',
  async (options) => {
    const results = await runsOf(
      exerciseOf((t) => (t.fake('task', options), { use() {} })),
      4,
    );
    expect(Math.max(...results.map(({ exercise }) => callsOf(exercise.choices).length))).toBe(80);
  },
);

test('an error in the work of the calm phase ends the run', async () => {
  const scenario = exerciseOf((t) => (t.calm(refuse), { use() {} }));
  await expect(play(scenario)).rejects.toThrow(/busy/);
});
