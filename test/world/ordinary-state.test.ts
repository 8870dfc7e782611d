/** The style in which an actor keeps its state changes neither its verdicts nor what a report shows. */
import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { packStates, unpackStates } from '../../reports/packing/recorded-states.ts';
import { StateHistory } from '../../reports/views/state-history.ts';
import { always, crash, run } from '../../sim/index.ts';
import { init, ticking } from './ticking.ts';
import { Copier } from '../../sim/base/values/copier.ts';

const fresh = () => ({ list: [], table: { counts: new Map(), seen: new Set() } });
const INITIAL = fresh();
const WHOLE = fresh();

class Table {
  counts = new Map();
  seen = new Set();
}
class Store {
  list = [];
  table = new Table();
  snapshot = () => this.list.splice(0) && undefined;
}
class Hidden {
  #data = fresh();
  get list() {
    return this.#data.list;
  }
  get table() {
    return this.#data.table;
  }
  toJSON() {
    return this.#data;
  }
}
const TABLE = new Table();

const OWN = [() => new Store(), () => new Hidden(), (ctx) => ({ ...fresh(), ctx, clock: ctx.clock })];
const SHARED = [() => ({ ...INITIAL }), () => WHOLE, () => ({ list: [], table: TABLE })];

function take({ list, table }, { key }) {
  table.counts.set(key, (table.counts.get(key) ?? 0) + 1);
  if (!table.seen.delete(key)) table.seen.add(key);
  if (list.push({ key }) > 4) list.splice(key, 2);
}

const scenarioOf = (style) =>
  ticking((_, ctx, peers) => ctx.send(ctx.random.pick(peers), 'take', { key: ctx.random.int(4) }), {
    b: { init: style, on: { take } },
    checks: ['b1', 'b2'].map((id) => always(id, (view) => !(view.state(id)?.table.counts.get(0) > 8))),
  });

const verdictsOf = ({ verdicts }) => verdicts.map(({ status, at }) => [status, at]);
const lastStates = (trace) => [0, 1].map((node) => new StateHistory(trace).at(node, trace.at.length));
const codesOf = ({ actorWarnings = [] }) => [...new Set(actorWarnings.map(({ code }) => code))];

test('plain objects, classes and shared constants give the same verdicts and states, with and without recording @slow', async () => {
  const crashes = fc.record({ node: fc.constantFrom('b1', 'b2'), at: fc.integer({ min: 1, max: 700_000 }) });
  await fc.assert(
    fc.property(fc.string({ minLength: 1 }), fc.array(crashes, { maxLength: 2 }), (seed, list) => {
      const options = { seed, faults: list.map((one) => crash({ ...one, for: '1ms' })) };
      const states = [];
      const expected = run(
        scenarioOf((ctx) => (states[ctx.self.index] = fresh())),
        options,
      );
      for (const style of [fresh, ...OWN, ...SHARED]) {
        const runs = [true, false, { isLight: true }, { from: 300_000, to: 600_000 }].map((record) =>
          run(scenarioOf(style), { ...options, record }),
        );
        for (const result of runs) {
          expect(verdictsOf(result)).toEqual(verdictsOf(expected));
          expect(result.digest).toBe(runs[0].digest);
          expect(codesOf(result)).toEqual([]);
        }
        const { trace } = runs[0];
        expect(lastStates(trace)).toEqual(states);
        expect(lastStates({ ...trace, ...unpackStates(packStates(trace)) })).toEqual(states);
      }
    }),
    { numRuns: 8 },
  );
});

test('a shared constant that never changes keeps its identity, without a warning', () => {
  const IDLE = { kind: 'idle' };
  const checks = [always('idle', (view) => view.state('b2').mode === IDLE)];
  const result = run(ticking(() => {}, { b: { init: () => ({ mode: IDLE }) }, checks }));
  expect([result.status, codesOf(result)]).toEqual(['held', []]);
});

test('a run does not see what an earlier run has written to a constant', () => {
  const constant = init();
  const scenario = ticking((state) => state.list.push(1), { a: { init: () => ({ ...constant }) } });
  expect(run(scenario).digest).toBe(run(scenario).digest);
});

test('a trace has the private fields of an instance without toJSON', () => {
  const style = () => Object.assign(new Hidden(), { toJSON: undefined });
  const { trace } = run(scenarioOf(style), { record: true });
  expect(trace.partlyHidden).toBeUndefined();
  expect(Object.keys(new StateHistory(trace).at(0, trace.at.length))).toEqual(['data']);
});

test('a flow can change the state that its handler received', () => {
  const tick = (state, ctx) =>
    ctx.spawn(function* () {
      yield* ctx.sleep(1);
      state.cell.value++;
    });
  const { trace } = run(ticking(tick), { record: true });
  expect(new StateHistory(trace).at(2, trace.at.length).cell.value).toBe(90);
});

test('a deep graph with cycles can be kept, stored, sent and recorded', () => {
  const tick = (state, ctx, [to]) => {
    state.list = [1, 2, 3].map(() => ({ parents: state.list, state }));
    ctx.disk.write('tips', state.list);
    ctx.send(to, 'take', ctx.disk.read('tips'));
  };
  expect(run(ticking(tick), { record: true }).digest).toBe(run(ticking(tick)).digest);
});

test('the disk keeps dates and bytes as they were written', () => {
  const record = () => ({ page: Buffer.from('a'), date: new Date(5), bytes: new Uint8Array([1]).buffer });
  let read;
  const tick = (_, ctx) => {
    const written = record();
    ctx.disk.write('file', written);
    for (const { page, date } of [written, ctx.disk.read('file')]) date.setTime(page[0]++);
    read = ctx.disk.read('file');
  };
  run(ticking(tick));
  expect(read).toEqual(record());
});

test('a copy has the same graph as that of structuredClone, and no object of the original', async () => {
  const kinds = [() => [], () => ({}), () => new Map(), () => new Set()];
  const childrenOf = (one) => (one.values ? [...one.values()] : Object.values(one));
  const objectsOf = (root) => {
    const all = new Set([root]);
    for (const one of all) for (const child of childrenOf(one)) all.add(child);
    return [...all];
  };
  const shapeOf = (root) =>
    objectsOf(root).map((one, _, all) => [one.constructor, childrenOf(one).map((child) => all.indexOf(child))]);
  const copier = new Copier();
  const graphs = fc.array(fc.tuple(fc.nat(3), fc.array(fc.nat())), { minLength: 1, maxLength: 60, size: 'max' });
  await fc.assert(
    fc.property(graphs, (graph) => {
      const objects = graph.map(([kind]) => kinds[kind]());
      for (const [i, one] of objects.entries())
        for (const [key, to] of graph[i][1].entries()) {
          const child = objects[to % objects.length];
          if (one instanceof Map) one.set(key, child);
          else if (one instanceof Set) one.add(child);
          else one[key] = child;
        }
      const copy = copier.copy(objects[0], 'cloned');
      expect(shapeOf(copy)).toEqual(shapeOf(structuredClone(objects[0])));
      expect(objectsOf(copy).some((one) => objects.includes(one))).toBe(false);
    }),
  );
});

test('a handler’s flows keep its sender while other messages arrive, and a timer has none', () => {
  const seen = new Set();
  const remember = (_, { id }, ctx) =>
    ctx.spawn(function* () {
      yield* ctx.sleep('25ms');
      seen.add(`${id} ${ctx.sender.id}`);
    });
  const reply = (_, __, ctx) => ctx.send(ctx.sender, 'take', { id: ctx.self.id });
  const broadcast = (_, ctx, peers) => peers.forEach((to) => ctx.send(to, 'take', {}));
  run(ticking(broadcast, { a: { on: { take: remember } }, b: { on: { take: reply } } }));
  expect(seen).toEqual(new Set(['b1 b1', 'b2 b2']));
  expect(() => run(ticking((_, ctx) => ctx.sender))).toThrow('ctx.sender');
});
