/** A run leaves what its caller has changed: fixtures, stubs, spies and fake timers. */
import crypto from 'node:crypto';
import { mock } from 'node:test';
import { afterEach, describe, expect, jest, test } from '@jest/globals';
import { always, defineScenario, finalState, holds, run } from '../../sim/index.ts';
import { gapsOf } from '../support/gaps.ts';
import { acceptingKeys } from '../../harness/load/accepting.ts';

const scenarioOf = ({ init = () => ({}), start = () => {}, build = () => {}, check = () => true }) =>
  defineScenario({
    name: 'caller',
    question: 'What does the node see?',
    duration: '1s',
    build({ world }) {
      build();
      world.node('a', { actor: { role: 'owner', init, start: (state) => void start(state) } });
    },
    checks: () => [always('it holds', (view) => check(view.state('a'))), finalState('it ends', () => true)],
    expect: holds(),
  });

const codesOf = (result) => gapsOf(result).map(({ code }) => code);

describe('a fixture', () => {
  const selling = (fixture) =>
    scenarioOf({ init: () => ({ fixture }), start: () => fixture.stock--, check: () => fixture.stock >= 0 });

  test('keeps what the caller has set between runs', () => {
    const fixture = { stock: 5 };
    const results = [5, 0, 9].map((stock) => {
      fixture.stock = stock;
      const result = run(selling(fixture));
      return [result.status, fixture.stock, codesOf(result)];
    });
    expect(results).toEqual([
      ['held', 4, []],
      ['violated', -1, []],
      ['held', 8, []],
    ]);
  });

  test('is restored if it is as the last run left it', () => {
    const fixture = { stock: 1 };
    run(selling(fixture));
    const second = run(selling(fixture));
    expect([second.status, fixture.stock, codesOf(second)]).toEqual(['held', 0, []]);
  });

  test('keeps a change inside an object that the last run has added', () => {
    const orders = [];
    const scenario = scenarioOf({ init: () => ({ orders }), start: () => orders.push({ lines: [1] }) });
    run(scenario);
    orders[0].lines.push(2);
    run(scenario);
    expect(orders).toEqual([{ lines: [1, 2] }, { lines: [1] }]);
  });
});

const undos = [];
afterEach(() => {
  for (const undo of undos.splice(0).reverse()) undo();
  jest.restoreAllMocks();
  mock.reset();
});

function assign(owner, key, value) {
  const before = Object.getOwnPropertyDescriptor(owner, key);
  undos.push(() => (before ? Object.defineProperty(owner, key, before) : delete owner[key]));
  owner[key] = value;
}

const STUBS = {
  'an assignment': (owner, key, value) => assign(owner, key, () => value),
  'a function of the same name': (owner, key, value) => assign(owner, key, { [key]: () => value }[key]),
  'a bound function': (owner, key, value) => assign(owner, key, (() => value).bind(undefined)),
  'jest.spyOn': (owner, key, value) => jest.spyOn(owner, key).mockReturnValue(value),
  'node:test': (owner, key, value) => mock.method(owner, key, () => value),
};

/** Returns what `read` gives in a handler, and the result of the run. */
function inHandler(read) {
  let value;
  const result = run(scenarioOf({ start: () => (value = read()) }));
  return { value, result, codes: codesOf(result) };
}

describe.each(Object.entries(STUBS))('a stub from %s', (_, stub) => {
  test.each([
    ['Math.random', Math, 'random', 0.25, () => Math.random(), ['host-random']],
    ['Date.now', Date, 'now', 1_000, () => Date.now(), ['host-time']],
    ['performance.now', performance, 'now', 7, () => performance.now(), ['host-time']],
    ['process.uptime', process, 'uptime', 7, () => process.uptime(), ['host-time']],
    ['crypto.randomUUID', crypto, 'randomUUID', 'id', () => crypto.randomUUID(), ['host-random']],
    ['getHours', Date.prototype, 'getHours', 23, () => new Date().getHours(), []],
  ])('replaces %s, and is still there after the run', (_name, owner, key, value, read, codes) => {
    const simulated = inHandler(read).value;
    stub(owner, key, value);
    const installed = owner[key];
    expect(inHandler(read)).toMatchObject({ value, codes });
    expect(owner[key]).toBe(installed);
    for (const undo of undos.splice(0)) undo();
    jest.restoreAllMocks();
    mock.reset();
    expect(inHandler(read)).toMatchObject({ value: simulated, codes: [] });
  });
});

test('a replaced Date class applies', () => {
  assign(
    globalThis,
    'Date',
    class extends Date {
      constructor() {
        super(1_000);
      }
    },
  );
  expect(inHandler(() => new Date().getTime())).toMatchObject({ value: 1_000, codes: ['host-time'] });
});

test('a stub of the console gets the line, and so does the run’s output', () => {
  const warn = jest.spyOn(console, 'warn').mockImplementation(() => {});
  const { result, codes } = inHandler(() => console.warn('sampled', 1));
  expect(warn.mock.calls).toEqual([['sampled', 1]]);
  expect([result.output.lines.map(({ text }) => text), codes]).toEqual([['sampled 1'], []]);
});

describe('setTimeout', () => {
  const setting = scenarioOf({
    start: (state) => setTimeout(() => (state.hasFired = true), 150),
    check: (state) => !state.hasFired,
  });

  test('with a spy records the call, and runs on the node’s clock', () => {
    const spy = jest.spyOn(globalThis, 'setTimeout');
    const result = run(setting);
    expect(spy.mock.calls).toEqual([[expect.any(Function), 150]]);
    expect(spy.mock.results[0].value._destroyed).toBe(true);
    expect([result.verdicts[0].witness.at, codesOf(result)]).toEqual([150_000, []]);
  });

  test('with a stub that calls back at once does that', () => {
    assign(globalThis, 'setTimeout', (callback) => callback());
    const result = run(setting);
    expect([result.verdicts[0].witness.at, codesOf(result)]).toEqual([0, []]);
  });

  test('with a stub that never calls back is no pass', () => {
    assign(globalThis, 'setTimeout', () => 0);
    expect(run(setting).status).toBe('undecided');
  });

  test('with a spy on fake timers runs once, on the node’s clock', () => {
    jest.useFakeTimers();
    undos.push(() => jest.useRealTimers());
    const fake = setTimeout;
    const spy = jest.fn(fake);
    assign(globalThis, 'setTimeout', spy);
    const seen = [];
    const result = run(scenarioOf({ start: () => setTimeout(() => seen.push(performance.now()), 150) }));
    jest.advanceTimersByTime(1_000);
    expect([seen, spy.mock.calls.length, result.status]).toEqual([[150], 1, 'held']);
  });

  test('with fake timers runs on the node’s clock, from their date', () => {
    jest.useFakeTimers();
    jest.setSystemTime(1_000);
    undos.push(() => jest.useRealTimers());
    const seen = [];
    const result = run(scenarioOf({ start: () => setTimeout(() => seen.push(Date.now(), new Date().getTime()), 150) }));
    expect([seen, result.status, codesOf(result), Date.now()]).toEqual([[1_150, 1_150], 'held', [], 1_000]);
  });
});

test('build, handlers and checks agree on the date', () => {
  const seen = [];
  const look = () => seen.push(Date.now()) > 0;
  run(scenarioOf({ build: look, start: look, check: look }));
  // The last call, at the end of the run, looks for missing fields.
  expect(new Set(seen.slice(0, -1))).toEqual(new Set([Date.UTC(2030, 0)]));
});

test('the randomness of build follows the seed', () => {
  const seen = [];
  const scenario = scenarioOf({ build: () => seen.push(Math.random() + crypto.randomUUID()) });
  for (const seed of ['a', 'a', 'b']) run(scenario, { seed });
  expect(seen.map((one) => seen.indexOf(one))).toEqual([0, 0, 2]);
});

describe('a loop that waits for the clock', () => {
  const spin = (now) => () => {
    const deadline = now() + 20;
    while (now() < deadline);
    return true;
  };

  test.each([
    ['a check', { check: spin(() => performance.now()) }, []],
    ['a handler', { start: spin(() => Date.now()) }, ['host-time']],
    ['build', { build: spin(() => Date.now()) }, []],
  ])('ends in %s, and is a gap only on a node', (_, parts, codes) => {
    expect(codesOf(run(scenarioOf(parts)))).toEqual(codes);
  });

  test('does not make the node’s clock go back', () => {
    const seen = [];
    const start = () => {
      spin(() => Date.now())();
      for (const delay of [5, 30]) setTimeout(() => seen.push(Date.now() - Date.UTC(2030, 0)), delay);
    };
    run(scenarioOf({ start }));
    expect(seen).toEqual([20, 30]);
  });

  test('is not assumed for many reads over many events', () => {
    const start = () => setInterval(() => Array.from({ length: 5_000 }, Date.now), 100);
    expect(codesOf(run(scenarioOf({ start })))).toEqual([]);
  });
});

test.each([
  ['host-random Math.random', () => assign(Math, 'random', () => 0.5), () => Math.random()],
  ['host-time Date.now', () => assign(Date, 'now', () => 1), () => Date.now()],
  ['host-async queueMicrotask()', () => {}, () => queueMicrotask(() => {})],
])('%s leaves a run undecided, unless the project accepts it', (key, stub, start) => {
  stub();
  const scenario = scenarioOf({ start });
  expect([run(scenario).status, run(acceptingKeys(scenario, [key])).status]).toEqual(['undecided', 'held']);
});
