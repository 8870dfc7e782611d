/** What an exercise generates, and how its fakes behave. */
import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { fixedWindows } from '../../sim/exercise/fixed-windows.ts';
import { callsOf, exerciseOf, play, runsOf, systemOf } from './play.ts';
import { SYSTEMS } from './systems.ts';

const eventsOf = ({ exercise: { events, spans } }) =>
  events.map(({ at, span, text }) => [at, spans[span]?.label, text]);

test.each(Object.keys(SYSTEMS))('the recorded choices of a run of the %s repeat it', async (name) => {
  const scenario = systemOf(name);
  for (const result of await runsOf(scenario, 3)) {
    const again = await play(scenario, result.exercise.choices, { seed: result.seed });
    expect(eventsOf(again)).toEqual(eventsOf(result));
  }
});

test('removing a call changes no other', async () => {
  const scenario = exerciseOf((t, _, task = t.fake('task')) => ({ use: ({ id, signal }) => task(id, signal) }));
  const others = (result) =>
    result.operations
      .filter(({ input, afterLoad }) => input !== 3 && !afterLoad)
      .map((one) => [one.input, one.invokedAt, one.completedAt, one.outcome])
      .sort((a, b) => a[0] - b[0]);
  for (const result of await runsOf(scenario, 20)) {
    const { 'call 3': _, ...rest } = result.exercise.choices;
    const timesOf = (one) => others(one).map(([id, at]) => [id, at]);
    expect(timesOf(await play(scenario, rest))).toEqual(timesOf(result));
  }
});

test('runs have every kind of wait, cancellation and outcome', async () => {
  const choices = (await runsOf(systemOf('semaphore'), 100)).flatMap(({ exercise }) => Object.values(exercise.choices));
  const kindOf = (wait) =>
    typeof wait !== 'number' || wait === 0
      ? wait
      : wait < 0
        ? 'microtasks'
        : wait % 100 === 0
          ? 'round'
          : wait < 100
            ? 'short'
            : 'long';
  const kinds = (field) => new Set(choices.map((choice) => kindOf(choice[field])));
  expect(kinds('cancel')).toEqual(new Set([undefined, 'before', 0, 'microtasks', 'short', 'round', 'long']));
  expect(kinds('wait')).toEqual(new Set([undefined, 'microtasks', 'short', 'round', 'long']));
  expect(['fails', 'after', 'microtasks', 'late', 'ends'].filter((field) => kinds(field).size < 2)).toEqual([]);
});

test('a run has several times as many calls as its largest limit', async () => {
  const scenario = exerciseOf((t) => ({ use: t.fake('task', { atOnce: 30 }) }));
  const results = await runsOf(scenario, 10);
  expect(Math.min(...results.map(({ exercise }) => callsOf(exercise.choices).length))).toBeGreaterThanOrEqual(60);
});

test('no call follows a closing one', async () => {
  const names = (await runsOf(systemOf('pool'), 30)).map(({ operations }) => operations.map(({ f }) => f));
  const closed = names.filter((list) => list.includes('drain'));
  expect([closed.length > 0, closed.length < names.length]).toEqual([true, true]);
  expect(closed.filter((list) => list.indexOf('drain') < list.length - 1)).toEqual([]);
});

test('the history has the fields that an action reads, even after an await', async () => {
  const scenario = exerciseOf(() => ({
    early: ({ id }) => id,
    late: async (call) => (await Promise.resolve(), call.key),
    none: () => new Map(),
  }));
  const choices = {
    'call 1': { action: 'early' },
    'call 2': { action: 'late', key: 'b' },
    'call 3': { action: 'none' },
  };
  expect((await play(scenario, choices)).operations.slice(0, 3)).toMatchObject([
    { f: 'early', key: '', input: 1, output: 1 },
    { f: 'late', key: 'b', input: undefined, output: 'b' },
    { f: 'none', key: '', input: undefined, outcome: 'ok' },
  ]);
});

/** Returns what the first call of a fake does before and after it returns. */
async function behaviourOf(options, choice, argumentsOf = () => []) {
  const seen = [];
  const setUp = (t, _, task = t.fake('task', options)) => ({
    use() {},
    once({ signal }) {
      const done = (error) => seen.push(error ? 'error' : 'value');
      try {
        task(...argumentsOf(signal), ...(options.callback ? [done] : []))?.then(
          () => seen.push('resolved'),
          ({ name }) => seen.push(name),
        );
        seen.push('returned');
      } catch {
        seen.push('threw');
      }
    },
  });
  await play(exerciseOf(setUp), { 'call 1': { action: 'once', cancel: 5 }, 'task() #1': choice }, { reruns: false });
  return seen;
}

test.each([
  [{}, { fails: true }, ['returned', 'Error']],
  [{ fails: false }, { fails: true }, ['returned', 'resolved']],
  [{ synchronous: true }, { fails: true }, ['threw']],
  [{ synchronous: true }, { fails: true, wait: -1 }, ['returned', 'Error']],
  [{ callback: true }, {}, ['returned', 'value']],
  [{ callback: true }, { fails: true }, ['returned', 'error']],
  [{ callback: true, synchronous: true }, {}, ['value', 'returned']],
])('a fake with %j and the choice %j', async (options, choice, expected) => {
  expect(await behaviourOf(options, choice)).toEqual(expected);
});

test('a fake stops when its signal aborts', async () => {
  expect(await behaviourOf({}, { wait: 50 }, (signal) => [signal])).toEqual(['returned', 'AbortError']);
});

test('no fake fails during an async set-up', async () => {
  const scenario = exerciseOf(async (t) => (await t.fake('connect')(), { use() {} }));
  expect((await play(scenario, { 'connect() #1': { fails: true } })).status).toBe('held');
});

/** Tries every placement of boundaries at whole times. Starts at a boundary may fall on either side. */
function fits(starts, limit, window, boundary = -Infinity) {
  if (starts.length <= limit) return true;
  for (let taken = 1; taken <= limit; taken++)
    for (let next = Math.max(starts[taken - 1], boundary + window); next <= starts[taken]; next++)
      if (fits(starts.slice(taken), limit, window, next)) return true;
  return false;
}

test('the check of fixed windows agrees with a search over all placements, and cites the fewest starts', async () => {
  const gaps = fc.array(fc.nat(4), { maxLength: 12 });
  await fc.assert(
    fc.property(gaps, fc.integer({ min: 1, max: 3 }), fc.integer({ min: 2, max: 6 }), (steps, limit, window) => {
      const meter = fixedWindows(limit, window);
      const starts = [];
      for (const step of steps) {
        starts.push((starts.at(-1) ?? 0) + step);
        const excess = meter.admit(starts.at(-1));
        expect(excess === undefined).toBe(fits(starts, limit, window));
        if (excess === undefined) continue;
        const cited = starts.slice(-excess.count);
        return expect([cited[0], fits(cited, limit, window), fits(cited.slice(1), limit, window)]).toEqual([
          excess.since,
          false,
          true,
        ]);
      }
    }),
    { numRuns: 500 },
  );
});
