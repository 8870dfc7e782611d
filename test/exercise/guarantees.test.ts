/** The checks of closing, of shared results and of misses find their bugs, and pass correct classes. */
import { expect, test } from '@jest/globals';
import { stepsOf } from '../../explain/trace/steps.ts';
import { inOwnTurn, minimise } from '../../sim/index.ts';
import { CoverageSum, coverageOf } from '../../sim/search/coverage/coverage.ts';
import { callsOf, counterexample, exerciseOf, play, runsOf, withStatus } from './play.ts';
import { sleep } from './systems.ts';

const ignore = () => undefined;

/** Opens one channel on demand. The bug forgets a channel that is still opening. */
const channel =
  (closing, ending, wrap = (one) => one) =>
  (t, bug) => {
    const open = t.fake('open');
    const end = t.fake('end', ending);
    let opening;
    let current;
    return {
      use: () =>
        (opening ??= open().then(
          (one) => (current = one),
          () => (opening = undefined),
        )),
      close: t.closing(async () => {
        if (!bug) await opening;
        if (current !== undefined) await end(wrap(current));
      }, closing),
    };
  };

/** The bug schedules the next poll after one that was running when the class was closed. */
const poller = (closing, period) => (t, bug) => {
  const load = t.fake('load');
  let timer;
  let isClosed = false;
  async function poll() {
    await load().catch(ignore);
    if (bug || !isClosed) timer = setTimeout(poll, period);
  }
  void poll();
  return { get() {}, close: t.closing(() => ((isClosed = true), clearTimeout(timer)), closing) };
};

/** The bug joins a write that has begun before the call. */
const flusher = (finish) => (t, bug) => {
  const write = t.fake('write', { freshFor: 'sync' });
  const running = new Map();
  return {
    async sync({ key }) {
      if (!bug) await running.get(key)?.catch(ignore);
      if (!running.has(key))
        running.set(
          key,
          write(key).finally(() => running.delete(key)),
        );
      return finish(await running.get(key));
    },
  };
};

/** The bug keeps a result for half of its time, or discards all results for one key. */
const memo = (cached) => (t, bug) => {
  const load = t.fake('load', { cached });
  const entries = new Map();
  const ttl = cached.for === undefined ? Infinity : bug ? 500 : 1_000;
  async function get({ key }) {
    const at = Date.now();
    if (at - entries.get(key)?.at < ttl) return entries.get(key).value;
    const value = await Promise.race([load(key), sleep(300).then(() => Promise.reject(new Error('timeout')))]);
    if (!bug || cached !== true) entries.set(key, { at, value });
    return value;
  }
  return { get, ...(cached.until && { drop: ({ key }) => (bug ? entries.clear() : entries.delete(key)) }) };
};

/** The bug discards a load that a write has overlapped, and does not load again. */
const readThrough = (misses) => (t, bug) => {
  const store = t.store('store', { reads: 'get', writes: 'set', misses });
  let writes = 0;
  return {
    async get({ key }) {
      const before = writes;
      const value = await store.get(key);
      return writes === before ? value : bug ? undefined : store.get(key);
    },
    set: ({ key, id }) => (writes++, store.set(key, id)),
  };
};

function lock(t, bug) {
  const acquire = t.fake('acquire');
  const release = t.fake('release', { closes: 'acquire' });
  const work = t.fake('work');
  return {
    async use({ key }) {
      await acquire(key);
      await (bug ? work().then(() => release(key)) : work().finally(() => release(key)));
    },
  };
}

/** Its `close` returns no promise, so it can only clean up later. The bug uses the channel first. */
function impatient(t, bug) {
  const opening = t.fake('open')();
  const greet = t.fake('greet');
  const end = t.fake('end', { closes: 'open' });
  let isClosed = false;
  opening.then((one) => (bug || !isClosed) && greet(one)).catch(ignore);
  const close = () => {
    isClosed = true;
    opening.then(end).catch(ignore);
  };
  return { get() {}, close: t.closing(close, { workAfter: 'none' }) };
}

const NONE = { workAfter: 'none' };
const LEAK = 'end closes each result of open';
const FRESH = 'each sync gets a fresh result of write';
const CACHED = 'load does not run again for a cached result';

const CASES = [
  ['a close that does not wait', channel(NONE), 'no fake runs after close'],
  ['a close without a promise', impatient, 'no fake runs after close'],
  ['a forgotten timer', poller(NONE, 30_000), 'no fake runs after close'],
  ['a forgotten poller', poller(undefined, 300), 'the work ends after close'],
  ['a slow forgotten poller', poller(undefined, 30_000), 'the work ends after close'],
  ['a leaked channel', channel(undefined, { closes: 'open' }), LEAK],
  ['a leaked channel in a wrapper', channel(undefined, { closes: 'open' }, (one) => ({ ids: [one] })), LEAK],
  ['a lock that is kept after a failure', lock, 'release closes each result of acquire'],
  ['a joined write', flusher(ignore), FRESH],
  ['an old result', flusher((result) => ({ result })), FRESH],
  ['a result that is not stored', memo(true), CACHED],
  ['an early expiry', memo({ for: '1s' }), CACHED],
  ['a wide invalidation', memo({ until: 'drop' }), CACHED],
  ['a miss', readThrough(false), 'no get is a miss'],
];

const scenarioOf = (setUp, bug) => exerciseOf((t) => setUp(t, bug));

test.each(CASES)('%s is found with few calls @slow', async (_, setUp, check) => {
  const { trial } = await counterexample(scenarioOf(setUp, true), check);
  expect(callsOf(trial.limited.choices).length).toBeLessThanOrEqual(3);
});

test.each(CASES)('the fix of %s passes, and reaches the check @slow', async (_, setUp, check) => {
  const results = await runsOf(scenarioOf(setUp, false), 150);
  expect(results.flatMap((result) => withStatus(result, 'violated'))).toEqual([]);
  expect(results.flatMap((result) => withStatus(result, 'held'))).toContain(check);
});

const USE_AND_CLOSE = { 'call 1': { action: 'use' }, 'call 2': { action: 'close' }, 'open() #1': { wait: 5 } };
const MISS = { 'call 1': { action: 'get' }, 'call 2': { action: 'set' } };

test.each([
  ['work after close', channel(), USE_AND_CLOSE, [2]],
  ["work after close with 'any'", channel({ workAfter: 'any' }), USE_AND_CLOSE, []],
  [
    "endless work with 'any'",
    poller({ workAfter: 'any' }, 300),
    { 'call 1': { action: 'close' }, 'load() #1': { wait: 5 } },
    [],
  ],
  ['a miss', readThrough(), MISS, [2]],
  ['a miss with misses: true', readThrough(true), MISS, []],
])('%s is allowed, and counted unless the scenario mentions it', async (_, setUp, choices, counts) => {
  const result = await play(scenarioOf(setUp, true), choices);
  const { allowed = {} } = new CoverageSum().add(coverageOf(result)).add(coverageOf(result)).total;
  expect([withStatus(result, 'violated'), Object.values(allowed)]).toEqual([[], counts]);
});

test('a queue may run its tasks after it has been closed', async () => {
  const scenario = exerciseOf((t) => {
    const task = t.fake('task');
    let last = Promise.resolve();
    const push = ({ id }) => void (last = last.then(() => sleep(60_000)).then(() => task(id).catch(ignore)));
    return { push, close: t.closing(async () => {}) };
  });
  const result = await play(scenario, { 'call 1': { action: 'push' }, 'call 2': { action: 'close' } });
  expect([result.status, withStatus(result, 'held')]).toEqual([
    'held',
    expect.arrayContaining(['the work ends after close']),
  ]);
});

test('t.check shows its details, and names its own call after an await', async () => {
  const scenario = exerciseOf((t) => ({
    async use({ id }) {
      await sleep(10);
      t.check(id !== 2, 'own', { id });
    },
  }));
  const choices = Object.fromEntries([1, 2, 3].map((id) => [`call ${id}`, { action: 'use' }]));
  const result = await play(scenario, choices, { record: true });
  expect(result.verdicts.find(({ check }) => check === 'own').message).toMatch(/#2 use\(2\).*\{ id: 2 \}/);
  expect(stepsOf(result).at(-1).briefText).toContain('#2 use(2)');
});

test('t.check names no call that has settled', async () => {
  const scenario = exerciseOf((t) => ({ use: () => void sleep(10).then(() => t.check(false, 'own')) }));
  const result = await play(scenario, { 'call 1': { action: 'use' } });
  expect(result.verdicts.find(({ check }) => check === 'own').message).not.toContain('#1');
});

test('a call is removed although the arguments of a later fake depend on it', async () => {
  const scenario = exerciseOf((t) => {
    const render = t.fake('render', { fails: false });
    const store = t.store('store');
    return { page: async ({ key }) => void store.set(key, await render(key)) };
  });
  const calls = [1, 2, 3, 4].map((id) => [`call ${id}`, { action: 'page', key: 'b' }]);
  const choices = { ...Object.fromEntries(calls), 'store.set(b, render-b-4) #1': { fails: true } };
  const start = { seed: '1', params: {}, faults: [], limited: { choices } };
  const { trial } = await inOwnTurn(() => minimise(scenario, start, { property: 'no error is unhandled' }));
  expect(trial.limited.choices).toEqual({ 'call 1': { action: 'page' }, 'store.set(a, render-a) #1': { fails: true } });
});
