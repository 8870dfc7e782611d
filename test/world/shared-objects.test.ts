/** Objects that `init` returns for several nodes, and how the objects of actors are told apart. */
import { runInNewContext } from 'node:vm';
import { expect, test } from '@jest/globals';
import { always, crash, defineScenario, holds, run } from '../../sim/index.ts';
import { isEngineObject, EngineCopyRules } from '../../sim/world/guards/engine-objects.ts';
import { isInstance, factsOf } from '../../sim/base/values/kinds.ts';
import { drive, newWorld } from '../support/bare-world.ts';
import { acceptingKeys } from '../../harness/load/accepting.ts';
import { Copier } from '../../sim/base/values/copier.ts';

class Box {
  constructor(inner) {
    this.inner = inner;
  }
}
class Secret {
  #count = 0;
  next() {
    return ++this.#count;
  }
}

/** Each step is a node's name and a function of its state. They run 10 ms apart. */
function play(init, steps = [], faults = []) {
  let seen;
  const tick = (state, ctx) => {
    const [id, act] = steps[Math.round((Date.now() - Date.UTC(2030, 0)) / 10) - 1] ?? [];
    if (id === ctx.self.id) (seen ??= []).push(act(state));
    ctx.setTimer('tick', '10ms');
  };
  const actor = { role: 'r', init, start: (_, ctx) => ctx.setTimer('tick', '10ms'), timers: { tick } };
  const scenario = defineScenario({
    name: 'sharing',
    question: 'What do the nodes share?',
    duration: '100ms',
    recovery: false,
    build: ({ world }) => ['a', 'b', 'c'].map((id) => world.node(id, { actor, bootTime: '10ms' })),
    checks: () => [always('safe', () => true)],
    expect: holds(),
  });
  const { actorWarnings = [] } = run(acceptingKeys(scenario, ['shared-state']), { faults });
  return { seen, mistakes: actorWarnings.map(({ subject }) => subject) };
}
const push = (value) => (state) => (state.list.push(value), state.list.join());

test('each node continues from the first contents, and a later run starts from them too', () => {
  const list = [0];
  const steps = [
    ['a', push(1)],
    ['b', push(2)],
    ['c', push(3)],
    ['a', push(4)],
  ];
  const expected = { seen: ['0,1', '0,2', '0,3', '0,1,4'], mistakes: [] };
  expect([1, 2].map(() => play(() => ({ list }), steps))).toEqual([expected, expected]);
});

test('a state that is shared as a whole is separated, with its cycles', () => {
  const state = { list: [] };
  state.self = state;
  const steps = [
    ['a', push(1)],
    ['b', push(2)],
    ['b', (own) => own.self === own],
  ];
  expect(play(() => state, steps)).toEqual({ seen: ['1', '2', true], mistakes: [] });
});

test('the node that has changed an object keeps it, even if it restores the contents', () => {
  const list = [];
  const steps = [
    ['a', push(1)],
    ['a', (state) => state.list.pop()],
    ...Array(4),
    ['b', (state) => state.list === list],
    ['a', (state) => state.list === list],
  ];
  expect(play(() => ({ list }), steps, [crash({ node: 'b', at: '30ms', for: '10ms' })]).seen).toEqual([
    '1',
    1,
    false,
    true,
  ]);
});

test('an object that nobody changes stays one object, beside one that is separated', () => {
  const list = [];
  const constant = { limit: 1 };
  const steps = [
    ['a', push(1)],
    ['b', (state) => state.constant === constant],
  ];
  expect(play(() => ({ list, constant }), steps)).toEqual({ seen: ['1', true], mistakes: [] });
});

test.each([
  ['an instance', () => new Box(1), (box) => ++box.inner, [2, 2], []],
  ['a date', () => new Date(1), (date) => date.setTime(+date + 1), [2, 2], []],
  ['private fields', () => new Secret(), (secret) => secret.next(), [1, 2], []],
  ['a weak map', () => [new WeakMap()], (list) => list.push(1), [2, 3], ['r: state.item']],
])('a shared object with %s', (_, create, change, seen, mistakes) => {
  const item = create();
  const steps = ['a', 'b'].map((id) => [id, (state) => change(state.item)]);
  expect(play(() => ({ item }), steps)).toEqual({ seen, mistakes });
});

test('a frozen instance and the inner instances of a library stay shared, but a record in an instance does not', () => {
  const frozen = Object.freeze(new Secret());
  const global = new Secret();
  const record = { n: 0 };
  const init = () => new Box({ frozen, library: new Box([global]), own: new Box(record) });
  const steps = ['a', 'b'].map((id) => [id, (state) => ++state.inner.own.inner.n]);
  expect(play(init, steps)).toEqual({ seen: [1, 1], mistakes: [] });
});

test.each([[1], [undefined]])('the state %j has nothing to share', (state) => {
  expect(play(() => state).mistakes).toEqual([]);
});

test('the parts of a context belong to the engine', () => {
  const world = newWorld();
  world.node('a', { actor: { role: 'r', init: () => ({}) } });
  drive(world, 0);
  const node = world.named('a');
  const { ctx } = node;
  const parts = [ctx, node, world, ctx.disk, node.load, node.clock, ctx.random, ctx.sleep(1)].filter(Boolean);
  expect([parts.filter((part) => !isEngineObject(part, node)), isEngineObject(new Box(), node)]).toEqual([[], false]);
});

test('the plain data of any realm is no instance, and private fields are inherited', () => {
  const plain = [...runInNewContext('[{}, [], new Map(), new Set()]'), Object.create(null)];
  const instances = [new Box(), new (class extends Map {})(), new WeakMap()];
  expect([plain.some(isInstance), instances.every(isInstance)]).toEqual([false, true]);
  expect([new (class extends Secret {})(), new Box()].map((one) => factsOf(one).hasPrivateMembers)).toEqual([
    true,
    false,
  ]);
});

test('a copier keeps the aliases of each payload, and nothing of an earlier one', () => {
  const copier = new Copier();
  for (const length of [60, 3, 23, 24, 25]) {
    const items = Array.from({ length }, (_, n) => ({ n }));
    const [first, second] = [1, 2].map(() => copier.copy([...items, ...items], 'cloned'));
    expect([first, new Set([...first, ...second, ...items]).size]).toEqual([[...items, ...items], 3 * length]);
  }
  const flagsAfter = (payload) => (copier.copy(payload, 'cloned'), [copier.hasFunction, copier.uncopied.length]);
  expect([[() => {}], new Map([[1, Promise.resolve()]]), {}].map(flagsAfter)).toEqual([
    [true, 0],
    [false, 1],
    [false, 0],
  ]);
});

test('a record with an index, such as a log entry, is not taken for a node reference', () => {
  const ref = { index: 0, id: 'a' };
  const entry = { ...ref };
  const copy = new Copier(new EngineCopyRules([{ ref }], false)).copy([ref, entry], 'cloned');
  expect([copy[0] === ref, copy[1] === entry]).toEqual([true, false]);
});
