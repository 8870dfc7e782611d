/** The copies of payloads and of shared state. */
import { expect, test } from '@jest/globals';
import { CallError } from '../../sim/index.ts';
import { blankLike, contentsOf, hasContents, setContents } from '../../sim/world/guards/object-contents.ts';
import { drive, newWorld } from '../support/bare-world.ts';
import { Copier } from '../../sim/base/values/copier.ts';
import { EngineCopyRules } from '../../sim/world/guards/engine-objects.ts';

class Job {
  list = [1];
}
class Bytes extends Uint8Array {
  constructor() {
    super([1, 2]);
  }
}
class BusyError extends Error {
  name = 'BusyError';
}

const copied = (value, instances = 'cloned') => new Copier(new EngineCopyRules([], false)).copy(value, instances);
const bury = (value, depth) => (depth === 0 ? value : [bury(value, depth - 1)]);
const dig = (value, depth) => (depth === 0 ? value : dig(value[0], depth - 1));

/** Each holds `inner`, and returns it again. */
const HOLDERS = {
  'a record': [(inner) => ({ inner }), ({ inner }) => inner],
  'a record without a prototype': [(inner) => Object.assign(Object.create(null), { inner }), ({ inner }) => inner],
  'a field of an array': [(inner) => Object.assign([1], { inner }), ({ inner }) => inner],
  'a field of an array with a hole': [(inner) => Object.assign(Array(1), { inner }), ({ inner }) => inner],
  'a key of a Map': [(inner) => new Map([[inner, 1]]), (map) => [...map.keys()][0]],
  'a Set': [(inner) => new Set([inner]), (set) => [...set][0]],
  'the cause of an error': [(cause) => new RangeError('x', { cause }), ({ cause }) => cause],
  'a field of an error': [(inner) => Object.assign(new Error(), { inner }), ({ inner }) => inner],
};

test.each(Object.keys(HOLDERS))('an object in %s is copied once, at any depth', (name) => {
  const [hold, take] = HOLDERS[name];
  for (const depth of [0, 48, 49, 50, 60]) {
    const inner = { n: 1 };
    const holder = hold(inner);
    const [first, deep] = copied([inner, bury(holder, depth)]);
    const copy = dig(deep, depth);
    expect([take(copy) === first, first === inner, copy === holder]).toEqual([true, false, false]);
    expect(Reflect.ownKeys(copy)).toEqual(Reflect.ownKeys(holder));
    expect(Object.getPrototypeOf(copy)).toBe(Object.getPrototypeOf(holder));
  }
});

test('a very deep payload does not overflow the stack', () => {
  let chain = { next: undefined };
  for (let i = 0; i < 20_000; i++) chain = i % 2 === 0 ? [chain] : { next: chain };
  expect(copied(chain).next[0]).not.toBe(chain.next[0]);
});

test('an instance is sent with its class, and stored as structuredClone would', () => {
  for (const instance of [new Job(), new BusyError('busy')]) {
    const stored = copied(instance, 'flattened');
    expect([copied(instance) === instance, copied(instance), { ...stored }]).toStrictEqual([
      false,
      instance,
      { ...instance },
    ]);
    expect(stored.constructor.name).toBe(structuredClone(instance).constructor.name);
  }
  expect(copied(new Bytes())).toStrictEqual(new Uint8Array([1, 2]));
});

test('the copy of a small Buffer is a Buffer with its own bytes', () => {
  const bytes = Buffer.from('ab');
  const copy = copied(bytes);
  bytes.fill(0);
  expect([Buffer.isBuffer(copy), String(copy)]).toEqual([true, 'ab']);
});

test('a rejection is copied for its detail, and the fields of a copied array can be changed', () => {
  const [plain, detailed] = [undefined, { n: 1 }].map((detail) => new CallError('rejected', 'no', 'no', true, detail));
  const copy = copied(detailed);
  expect([copied(plain) === plain, copy, copy.detail === detailed.detail]).toEqual([true, detailed, false]);
  const list = Object.assign([1], { field: 2 });
  expect(Object.getOwnPropertyDescriptors(copied(list))).toEqual(Object.getOwnPropertyDescriptors(list));
});

test.each([
  ['an array', () => [1, 2], (value) => value.push(3)],
  ['a record', () => ({ a: 1 }), (value) => (value.b = 2)],
  ['a Map', () => new Map([['a', 1]]), (value) => value.set('b', 2)],
  ['a Set', () => new Set([1]), (value) => value.add(2)],
  ['an instance', () => new Job(), (value) => delete value.list],
])('the contents of %s can be restored, or given to a new object', (_, create, change) => {
  const value = create();
  const contents = contentsOf(value);
  change(value);
  expect(hasContents(value, contents)).toBe(false);
  for (const target of [blankLike(value), value]) {
    setContents(target, contents);
    expect([target, hasContents(target, contents)]).toStrictEqual([create(), true]);
  }
});

test('a getter is neither called nor lost, and neither is a hidden field', () => {
  let calls = 0;
  const value = Object.defineProperties({ n: 1 }, { lazy: { get: () => ++calls, enumerable: true }, id: { value: 7 } });
  const copy = blankLike(value);
  setContents(copy, contentsOf(value));
  expect([calls, copy.n, copy.id, copy.lazy]).toEqual([0, 1, 7, 1]);
});

test.each([
  ['state', (shared) => shared],
  ['state.a.b', (shared) => ({ n: 1, a: { b: shared } })],
  ['state.list[]', (shared) => ({ list: [1, shared] })],
])('the error about a shared object names its place, %s', (path, stateOf) => {
  const shared = { count: 0, uncopyable: new WeakMap() };
  const world = newWorld();
  const actor = { role: 'holder', init: () => stateOf(shared), start: () => void shared.count++ };
  for (const id of ['a', 'b']) world.node(id, { actor });
  drive(world, 1);
  expect(world.guards.sharedState.mistakes().map(({ subject }) => subject)).toEqual([`holder: ${path}`]);
});

test.each([
  ['a small object', 1, false],
  ['an object that is too large to watch', 500, true],
])('%s that two nodes change is a mistake if they still share it', (_, length, isShared) => {
  const list = Array(length).fill(0);
  const world = newWorld();
  const timers = { change: (state) => void state.list.push(1) };
  const actor = { role: 'holder', init: () => ({ list }), start: (_state, ctx) => ctx.setTimer('change', 1), timers };
  for (const id of ['a', 'b']) world.node(id, { actor });
  drive(world, 10);
  expect(world.guards.sharedState.mistakes()).toHaveLength(Number(isShared));
  expect(world.named('a').state.list === world.named('b').state.list).toBe(isShared);
});
