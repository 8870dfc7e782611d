/** The functions that take the place of the host's: patches, wrappers of stubs, and modules without I/O. */
import os from 'node:os';
import { join } from 'node:path';
import { afterEach, expect, jest, test } from '@jest/globals';
import { standIns } from '../../sim/base/stand-ins.ts';
import { always, defineScenario, finalState, holds, run } from '../../sim/index.ts';
import { defineModel } from '../../sim/world/actors/actor.ts';
import { interceptAlso, interceptHost, originalOf, withHostWrappers } from '../../sim/world/host/calls.ts';
import { Patch } from '../../sim/world/host/patch.ts';
import { observedUnixMs, SimulatedHost } from '../../sim/world/host/simulated-host.ts';
import { HostTimer } from '../../sim/world/host/timer.ts';
import { hasIo, withoutIo } from '../../sim/world/host/without-io.ts';
import { drive, newWorld } from '../support/bare-world.ts';
import { temporaryFolders } from '../support/folders.ts';
import { gapsOf } from '../support/gaps.ts';

const START = Date.UTC(2030, 0);
const newFolder = temporaryFolders('stand-ins');
const nothing = () => {};
const subjectsOf = (result) => gapsOf(result).map(({ subject }) => subject);
const play = (start, { build = nothing, last = nothing, record = false, state = {} } = {}) => {
  const scenario = defineScenario({
    name: 'host',
    question: 'What does the node get?',
    duration: '1s',
    build({ world }) {
      build();
      world.node('a', { actor: { role: 'owner', init: () => ({ ...state }), start: () => void start() } });
    },
    checks: () => [always('safe', () => true), finalState('ends', () => (last(), true))],
    expect: holds(),
  });
  return run(scenario, { record });
};

const undos = [];
afterEach(() => undos.splice(0).forEach((undo) => undo()));
function replace(owner, key, value) {
  const before = owner[key];
  undos.unshift(() => (owner[key] = before));
  return (owner[key] = value);
}

test('a patch leaves a read-only property, and a function that the run has put there', () => {
  const [found, wrapper, own] = [1, 2, 3].map(() => () => {});
  const object = { found };
  const patch = new Patch(object, 'found', {}, found, wrapper);
  expect([new Patch(Object.freeze({ found }), 'found', {}, found, wrapper).apply(), patch.apply()]).toEqual([
    false,
    true,
  ]);
  object.found = own;
  patch.undo();
  expect(object.found).toBe(own);
});

test('a replaced function, class or getter is the original outside a run, and keeps its subclasses', () => {
  class Thing {
    static kind = 'thing';
  }
  const getter = Object.getOwnPropertyDescriptor(
    {
      get level() {
        return 'real';
      },
    },
    'level',
  );
  const holder = Object.defineProperty({ Thing, read: () => 'real', text: 'text' }, 'level', getter);
  const { read } = holder;
  globalThis.testOwner = Object.create(holder);
  undos.unshift(() => delete globalThis.testOwner);
  const simulated = { call: () => 'simulated' };
  const marking = { ...simulated, create: (_, instance) => Object.assign(instance(), { isMarked: true }) };
  const replacements = {
    read: simulated,
    text: simulated,
    absent: simulated,
    Thing: marking,
    level: { ...simulated, isGetter: true },
  };
  const look = () => [
    holder.read(),
    holder.level,
    holder.text,
    new holder.Thing().isMarked,
    new Thing().constructor === holder.Thing,
  ];
  const restore = interceptAlso([
    { path: ['testOwner'], replacements },
    { path: ['testAbsent', 'inner'], replacements },
  ]);
  const outside = look();
  const release = interceptHost(new SimulatedHost(newWorld()));
  class Part extends holder.Thing {}
  const inside = [
    ...look(),
    new Part() instanceof Part,
    Part.kind,
    originalOf(Part) === Part,
    originalOf(holder.read) === read,
  ];
  release();
  restore();
  const real = ['real', 'real', 'text', undefined, true];
  expect([outside, look()]).toEqual([real, real]);
  expect(inside).toEqual(['simulated', 'simulated', 'text', true, true, true, 'thing', true, true]);
});

test('a stub of Date is a gap only if it reads the clock, and keeps its subclasses and its fields', () => {
  const Real = originalOf(Date);
  const Stub = replace(
    globalThis,
    'Date',
    class extends Real {
      constructor(time = 5) {
        super(time);
        this.type = new.target;
      }
    },
  );
  const seen = [];
  const given = play(() => {
    class Day extends Date {}
    seen.push(
      new Date(7).getTime(),
      new Date(7).type === Stub,
      new Day(7).type === Day,
      originalOf(Date) === Stub,
      originalOf(Day) === Day,
    );
  });
  const reading = play(() => seen.push(new Date().getTime()));
  expect([seen, subjectsOf(given), subjectsOf(reading)]).toEqual([[7, true, true, true, true, 5], [], ['Date']]);
  expect(withHostWrappers(() => new Date().getTime())).toBe(5);
});

test('a stub that passes its call on to a simulated function needs no warning, and prints once', () => {
  replace(performance, 'now', () => Date.now() - START);
  replace(process, 'uptime', () => new Date() - START);
  replace(console, 'info', (text) => console.log(text));
  const result = play(() => console.info(`${performance.now()} ${process.uptime()}`));
  expect([subjectsOf(result), result.output.lines.map(({ text }) => text)]).toEqual([[], ['0 0']]);
});

test('build prints to the host’s console only, and a snapshot neither prints nor warns', () => {
  const log = replace(console, 'log', jest.fn());
  const toJSON = () => [console.error('from a snapshot'), process.cpuUsage(), 'item'].at(-1);
  const state = {
    item: new (class Item {
      toJSON = toJSON;
    })(),
  };
  const result = play(nothing, { build: () => console.log('from build'), record: true, state });
  expect([log.mock.calls, result.output?.lines ?? [], subjectsOf(result)]).toEqual([[['from build']], [], []]);
});

test('the console prints objects as JSON, and errors as text', () => {
  const { output } = play(() => {
    console.log('%j %d %o', 1n, { a: 1 }, [1], new Error('bad'));
    console.dir({ a: 1 }, { depth: 0 });
    console.warn('late');
  });
  expect(output.lines.map(({ stream, text }) => [stream, text])).toEqual([
    ['stdout', '1n {"a":1} [1] Error: bad'],
    ['stdout', '{"a":1}'],
    ['stderr', 'late'],
  ]);
});

test.each([
  [Math, 'random', 'host-random', /the seed/],
  [Date, 'now', 'host-time', /clock/],
])('the gap of a stub says what it does not follow: %#', (owner, key, code, source) => {
  replace(owner, key, () => 0.5);
  expect(gapsOf(play(() => owner[key]()))).toMatchObject([{ code, message: expect.stringMatching(source) }]);
});

test('the error of an exit has its code only if that is a number', () => {
  for (const [code, call] of [
    [3, 'process.exit(3)'],
    [undefined, 'process.exit()'],
  ])
    expect(() => play(() => process.exit(code))).toThrow(call);
});

test('a stub of clearTimeout gets the call, and the node’s timer is cleared too', () => {
  const stub = replace(globalThis, 'clearTimeout', jest.fn());
  const fired = jest.fn();
  play(() => clearTimeout(setTimeout(fired, 1)));
  expect([stub.mock.calls.length, fired.mock.calls.length]).toEqual([1, 0]);
});

test('a stub of setTimeout gets its arguments unchanged in build, and if they are invalid', () => {
  const stub = replace(globalThis, 'setTimeout', jest.fn());
  play(() => setTimeout('code'), { build: () => setTimeout(nothing, 1) });
  expect(stub.mock.calls).toEqual([[nothing, 1], ['code']]);
});

test('a stub that passes a timer on to a simulated function sets one timer', () => {
  replace(globalThis, 'setImmediate', (callback) => setTimeout(callback, 5));
  const times = [];
  const { status } = play(() => setImmediate(() => times.push(Date.now() - START)));
  expect([status, times]).toEqual(['held', [5]]);
});

test.each([
  ['waits for it', nothing, ['setTimeout()']],
  ['releases it', (timer) => timer.unref(), []],
])('where the host has no timers, the last check sets one and %s', (_, act, subjects) => {
  const refusing = replace(globalThis, 'setTimeout', () => JSON.parse('refused'));
  standIns.add(refusing);
  expect(subjectsOf(play(nothing, { last: () => act(setTimeout(nothing, 1)) }))).toEqual(subjects);
});

test('a disposed timer does not fire, and a number clears a timer of the node only', async () => {
  const fired = [];
  const real = new Promise((resolve) => fired.push(Number(setTimeout(resolve, 1, 'real'))));
  const id = fired.pop();
  play(() => {
    setTimeout(() => fired.push('disposed'), 1)[Symbol.dispose]();
    const timer = setTimeout(() => fired.push('refreshed') === 1 && (timer.refresh(), clearTimeout(own)), 1);
    const own = Number(timer);
    clearTimeout(id);
  });
  expect([fired, await real]).toEqual([['refreshed'], 'real']);
});

test('after the run, the host ignores the handle of an immediate', () => {
  let handle;
  play(() => (handle = setImmediate(nothing)));
  clearImmediate(handle);
  expect([Object.keys(handle), JSON.stringify(handle)]).toEqual([[], '"[setImmediate]"']);
});

test('an exit fails the run even if the actor catches it, and an exit code is undone', () => {
  const { exitCode } = process;
  const start = () => {
    process.exitCode = 7;
    expect(() => process.exit(1)).toThrow();
  };
  expect(() => play(start)).toThrow('process.exit(1)');
  expect(process.exitCode).toBe(exitCode);
});

test('a check sees the date of a node that has waited in a loop, or that runs a program', () => {
  const world = newWorld();
  let date;
  const start = () => {
    do date = Date.now();
    while (date < START + 505);
  };
  world.node('a', { actor: { role: 'r', init: () => ({}), start }, clock: { offset: 500_000 } });
  const node = world.named('a');
  world.guards.simulateHost();
  try {
    drive(world, 0);
  } finally {
    world.guards.releaseHost();
  }
  expect([observedUnixMs(node), date]).toEqual([START + 505, START + 505]);
  node.programEpoch = 2_000_000;
  expect(observedUnixMs(node)).toBe(2_500);
});

test('outside the nodes, the origin of the clock is the start of the run', () => {
  const seen = [];
  const read = () => seen.push([performance.timeOrigin, Math.round(Date.now() - performance.now())]);
  play(nothing, { build: read, last: read });
  expect(seen.flat()).toEqual(Array(4).fill(START));
});

test('a module without I/O works outside a run, and in an actor only computes', () => {
  const file = join(newFolder({ log: 'data' }), 'log');
  const [fs, net] = ['fs', 'net'].map(withoutIo);
  expect([fs.readFileSync(file, 'utf8'), ['fs/promises', 'path'].map(hasIo)]).toEqual(['data', [true, false]]);
  const errors = [];
  const { status } = play(() => {
    errors.push(net.isIP('::1'), fs.constants.O_RDONLY);
    for (const act of [() => fs.readFileSync(file), () => fs.promises.stat(file), () => new net.Socket()])
      try {
        act();
      } catch ({ message }) {
        errors.push(/\S+\(\)/.exec(message)[0]);
      }
  });
  expect([status, errors]).toEqual(['undecided', [6, 0, 'fs.readFileSync()', 'fs/promises.stat()', 'net.Socket()']]);
});

test('beside a program, an actor gets simulated timers, and the machine does not', () => {
  const world = newWorld();
  const seen = [];
  const look = (who) => {
    const timer = setTimeout(() => seen.push(`${who} fires at ${world.now}`), 5);
    if (!(timer instanceof HostTimer)) clearTimeout(timer);
  };
  world.node('a', { actor: { role: 'r', init: () => ({}), start: () => look('actor') } });
  world.node('m', { actor: defineModel({ role: 'm', init: () => ({}), process: {}, start: () => look('machine') }) });
  world.guards.simulateHost();
  try {
    drive(world, 10_000);
  } finally {
    world.guards.releaseHost();
  }
  expect(seen).toEqual(['actor fires at 5000']);
});

test('beside a program, an actor gets its own uptime, and cannot end the host', () => {
  const world = newWorld();
  const seen = [];
  const start = () => void setTimeout(() => (seen.push(os.uptime()), process.exit(1)), 2_000);
  world.node('a', { actor: { role: 'r', init: () => ({}), start } });
  world.node('m', { actor: defineModel({ role: 'm', init: () => ({}), process: {} }) });
  world.guards.simulateHost();
  try {
    expect(() => drive(world, 3_000_000)).toThrow('process.exit(1)');
  } finally {
    world.guards.releaseHost();
  }
  expect(seen).toEqual([2]);
});

test('a node’s dates are in UTC', () => {
  const { output } = play(() => console.log(String(new Date(0)), new Date(0).toLocaleDateString()));
  expect(output.lines[0].text).toBe('Thu Jan 01 1970 00:00:00 GMT+0000 (Coordinated Universal Time) 1/1/1970');
});
