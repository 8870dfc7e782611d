/** The two recorders of state changes agree with each other, and a tracked step does what a plain one does. */
import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { copyOf } from '../../sim/base/values/copy-of.ts';
import { bundledScenarios } from '../../scenarios/index.ts';
import { run } from '../../sim/index.ts';
import { addChanges } from '../../sim/trace/state-changes.ts';
import { WriteTracker } from '../../sim/world/recording/write-tracker.ts';

const initial = () => ({
  count: 0,
  table: { a: { n: 1 }, b: { n: 2 } },
  list: [{ n: 1 }, { n: 2 }, { n: 3 }],
  map: new Map([['a', { n: 1 }]]),
  set: new Set([1]),
});

/** Each changes one part of the state, with a number that no earlier step has used. */
const EDITS = [
  (state, n) => (state.count = n),
  (state, n) => (state.table[`k${n % 3}`] = { n }),
  (state, n) => delete state.table[Object.keys(state.table)[n % 2]],
  (state, n) => Object.values(state.table).forEach((row) => (row.n += n)),
  (state, n) => state.list.push({ n }),
  (state) => state.list.shift(),
  (state, n) => state.list.splice(1, 0, { n }),
  (state, n) => state.list.length > 0 && (state.list.at(-1).n = n),
  (state, n) => (state.list = state.list.filter((_, i) => i !== n % 3)),
  (state, n) => state.map.set(`k${n % 2}`, { n }),
  (state, n) => [...state.map.values()].forEach((row) => (row.n = n)),
  (state, n) => (state.map.getOrInsert(`k${n % 2}`, { n: 0 }).n = n),
  (state, n) => state.map.getOrInsertComputed(`k${n % 3}`, (key) => ({ n: key })),
  (state) => state.map.clear(),
  (state, n) => state.set.add(n),
  (state) => state.set.delete([...state.set][0]),
  (state, n) => {
    const row = (state.table.fresh = {});
    row.n = n;
    state.table.fresh.isSame = state.table.fresh === row;
  },
];

const sorted = (changes) => changes.map((change) => JSON.stringify(change)).sort();

test('a tracked step has the effect of a plain step, and its changes are the difference of the states', async () => {
  await fc.assert(
    fc.property(fc.array(fc.constantFrom(...EDITS), { maxLength: 30 }), (edits) => {
      const tracker = new WriteTracker();
      const tracked = initial();
      const plain = initial();
      for (const [i, edit] of edits.entries()) {
        const before = copyOf(plain);
        edit(plain, 100 + i);
        edit(tracker.view(tracked, undefined, undefined), 100 + i);
        const expected = [];
        addChanges(expected, [], before, plain);
        expect(sorted(tracker.finish())).toEqual(sorted(expected));
        // A proxy that remained in the state could not be cloned.
        expect(structuredClone(tracked)).toEqual(structuredClone(plain));
      }
    }),
  );
});

test('a list that is replaced by a copy loses and gains only the items that differ', () => {
  const changes = [];
  addChanges(changes, ['log'], [{ n: 1 }, { n: 2 }, { n: 3 }], [{ n: 1 }, { n: 4 }]);
  expect(changes.map(({ before, after }) => [before?.n, after?.n])).toEqual([
    [2, undefined],
    [3, undefined],
    [undefined, 4],
  ]);
});

test.each(['split-brain', 'visibility-timeout', 'lsm-early-table-deletion', 'lost-update'])(
  'a light recording of %s has the rows of a full one @slow',
  (name) => {
    const scenario = bundledScenarios.find((one) => one.name === name);
    const [light, full] = [{ isLight: true }, {}].map((record) => run(scenario, { seed: scenario.seed, record }).trace);
    for (const column of ['at', 'kind', 'node', 'cause', 'sending', 'previous'])
      expect(light[column]).toEqual(full[column]);
    expect(light.patches).toEqual({});
  },
);
