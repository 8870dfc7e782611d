/** The views that a boot has of the host's objects behave like objects of its own, and leave the host's as they were. */
import { createRequire, isBuiltin } from 'node:module';
import os from 'node:os';
import { join } from 'node:path';
import { expect, jest, test } from '@jest/globals';
import * as fc from 'fast-check';
import { BootModules } from '../../sim/async/boot-modules.ts';
import { separateGlobals, watchGlobals, watchProperties } from '../../sim/async/changed-globals.ts';
import { withModuleCache } from '../../sim/async/host-process.ts';
import { SharedObject } from '../../sim/async/overlay.ts';
import { keepEnvironment } from '../../sim/async/separate-process.ts';
import { always } from '../../sim/index.ts';
import { temporaryFolders } from '../support/folders.ts';
import { notesOf, play, sleep } from './play.ts';

const newFolder = temporaryFolders('host-views');
const KEYS = ['plain', 'hidden', 'inherited', 'absent'];
const PARENT = { inherited: 0 };
const newBase = () => Object.create(PARENT, { plain: data(1, true), hidden: data(2, false) });
const data = (value, enumerable) => ({ value, enumerable, writable: true, configurable: true });
const CHANGES = [
  (object, key, value) => Reflect.set(object, key, value),
  (object, key, value) => Reflect.defineProperty(object, key, { value, configurable: true }),
  (object, key) => key === 'inherited' || Reflect.deleteProperty(object, key),
];
const look = (object) => [
  Reflect.ownKeys(object).sort(),
  Object.getPrototypeOf(object) === PARENT,
  KEYS.map((key) => [key in object, object[key], Object.hasOwn(object, key)]),
];

test('a view behaves like a copy of the object, and neither that nor another view changes', async () => {
  const steps = fc.array(fc.tuple(fc.constantFrom(...CHANGES), fc.constantFrom(...KEYS), fc.nat()));
  await fc.assert(
    fc.property(steps, (all) => {
      const shared = new SharedObject(undefined, 'object', newBase());
      const [view, other] = [1, 2].map(() => shared.view(Object.create(null)));
      const copy = newBase();
      for (const [change, key, value] of all) expect(change(view, key, value)).toBe(change(copy, key, value));
      expect([view, other, shared.base].map(look)).toEqual([copy, newBase(), newBase()].map(look));
    }),
    { numRuns: 40 },
  );
});

test('a redefined property keeps its attributes, and the host’s setter is not called', () => {
  const set = jest.fn();
  const base = Object.defineProperty(newBase(), 'lazy', { get: () => 'host', set });
  const view = new SharedObject(undefined, 'object', base).view({});
  Object.defineProperty(view, 'plain', { value: 5 });
  Object.defineProperty(view, 'plain', { enumerable: false });
  const lazy = Object.getOwnPropertyDescriptor(view, 'lazy');
  lazy.set('own');
  expect([lazy.get(), view.lazy, set.mock.calls]).toEqual(['host', 'own', []]);
  expect(Object.getOwnPropertyDescriptor(view, 'plain')).toEqual(data(5, false));
});

test('added, removed and replaced properties are changes, and a getter that turns into its value is none', () => {
  const getter = (get) => ({ get, configurable: true });
  const lazy = (key) => getter(() => Object.defineProperty(owner, key, data(1, true))[key]);
  const owner = Object.defineProperties(
    { same: NaN, removed: undefined, replaced: 1 },
    {
      loaded: lazy('loaded'),
      overwritten: lazy('overwritten'),
      untouched: lazy('untouched'),
      redefined: getter(() => 1),
    },
  );
  const changes = watchProperties([['o', owner]]);
  delete owner.removed;
  Object.assign(owner, { replaced: owner.loaded + 1, added: undefined });
  Object.defineProperties(owner, { overwritten: data(2, true), redefined: getter(() => 1) });
  expect(changes().map(([name]) => name)).toEqual([
    'o.removed',
    'o.replaced',
    'o.overwritten',
    'o.redefined',
    'o.added',
  ]);
  expect(owner.overwritten).toBe(2);
});

test('a change of a built-in prototype is found, and one of the limit of stack traces is not', () => {
  const changed = new Map();
  const finish = watchGlobals(changed);
  Error.stackTraceLimit++;
  Reflect.set(BigInt.prototype, 'testValue', 1);
  finish();
  Error.stackTraceLimit--;
  delete BigInt.prototype.testValue;
  expect([...changed.keys()]).toEqual(['BigInt.prototype.testValue']);
});

test('a separated property has a value for each boot, and an heir can still have its own', () => {
  const owner = { set: 'first', unset: 'first' };
  const globals = new Map(Object.keys(owner).map((key) => [key, { owner, key, before: data('first', true) }]));
  let boot = 'a';
  const undo = separateGlobals(globals, () => boot);
  owner.set = 'of a';
  const heir = Object.assign(Object.create(owner), { set: 'own' });
  const seen = ['a', 'b', undefined].map((one) => ((boot = one), owner.set));
  undo();
  expect([seen, { ...heir }, owner.set, [...globals.keys()]]).toEqual([
    ['of a', 'first', 'of a'],
    { set: 'own' },
    'first',
    ['set'],
  ]);
});

test('changes through an old reference to the environment are undone', () => {
  const env = Object.assign(process.env, { ORRERY_TEST_A: 'a', ORRERY_TEST_B: 'b' });
  const before = { ...env };
  const undo = keepEnvironment();
  Object.assign(env, { ORRERY_TEST_A: 'changed', ORRERY_TEST_C: 'added' });
  delete env.ORRERY_TEST_B;
  undo();
  expect({ ...env }).toEqual(before);
  for (const name of ['ORRERY_TEST_A', 'ORRERY_TEST_B']) delete env[name];
});

test('beside nodes that change theirs, a check has the host’s environment and name', async () => {
  const seen = new Set();
  const check = () => {
    process.env.ORRERY_TEST_CHECK = 'set';
    seen.add([process.env.ORRERY_TEST_CHECK, process.env.PATH, os.hostname()].join());
    return delete process.env.ORRERY_TEST_CHECK;
  };
  const main = () => ((process.env.ORRERY_TEST_NODE = 'set'), sleep(1));
  const { actorWarnings } = await play(main, { checks: () => [always('host', check)] });
  const { ORRERY_TEST_NODE, PATH } = process.env;
  expect([...seen, ORRERY_TEST_NODE, actorWarnings]).toEqual([`set,${PATH},${os.hostname()}`, undefined, undefined]);
});

test('a run leaves the properties of the process as they were', async () => {
  const state = () => [
    process.env,
    process.pid,
    process.on,
    process.emit,
    process.send,
    process.stdout.write,
    process.noDeprecation,
    Object.keys(process),
  ];
  const before = state();
  expect(await notesOf((_, note) => note(process.send))).toEqual([undefined]);
  expect(state()).toEqual(before);
});

test('a warning of a node reaches its own listener, or else the host’s, and other events never do', async () => {
  const heard = [];
  const hear = (who) => (event) => heard.push(`${who} ${event}`);
  const listeners = process.rawListeners('warning');
  const host = hear('host');
  process.removeAllListeners('warning').on('warning', host).on('orrery-test', host);
  await play(() => {
    for (const event of ['warning', 'orrery-test']) process.emit(event, event);
    process.on('warning', hear('node')).emit('warning', 'second');
  });
  process.off('warning', host).off('orrery-test', host);
  for (const listener of listeners) process.on('warning', listener);
  expect(heard).toEqual(['host warning', 'node second']);
});

test('the tracing channels of a boot are its own, by name and by object', () => {
  const [own, other] = [1, 2].map(() => new BootModules().builtIn('diagnostics_channel'));
  const heard = [];
  const hear = (_, name) => heard.push(name);
  own.subscribe('tracing:job:start', hear);
  const { start, end, asyncStart, asyncEnd, error } = own.tracingChannel('job');
  for (const [module, given] of [
    [own, 'job'],
    [other, 'job'],
    [own, { start, end, asyncStart, asyncEnd, error }],
  ])
    module.tracingChannel(given).start.publish({});
  own.unsubscribe('tracing:job:start', hear);
  expect([heard, own.hasSubscribers('tracing:job:start')]).toEqual([Array(2).fill('tracing:job:start'), false]);
});

test('the module node:module of a boot is Node’s, apart from the cache of its require', () => {
  const file = join(newFolder({ 'state.cjs': 'module.exports = {}' }), 'state.cjs');
  const [own, other] = [1, 2].map(() => new BootModules().builtIn('module'));
  const loaded = [own, own, other, { createRequire }].map((module) => module.createRequire(file)(file));
  expect([loaded.map((one) => loaded.indexOf(one)), own.isBuiltin]).toEqual([[0, 0, 2, 3], isBuiltin]);
});

test('native addons, and no other modules, pass between the caches of boots', () => {
  const { cache } = createRequire(import.meta.url);
  const first = {};
  const second = {};
  withModuleCache(first, () => Object.assign(first, { '/addon.node': {}, '/plain.js': {} }));
  withModuleCache(second, () => {});
  delete cache['/addon.node'];
  expect([second['/addon.node'], second['/plain.js']]).toEqual([{}, undefined]);
});
