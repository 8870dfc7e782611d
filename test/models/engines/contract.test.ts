/** The contract of every engine, tested against a sorted map. */
import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import type { ScanRange } from '../../../models/index.ts';
import { crashLaw } from './crash-property.ts';
import { driven, rest } from './driven-engine.ts';
import { ALL_ENGINES } from './engines.ts';

const KEY = fc.constantFrom(...'abcdefghijklmnop', '', 'constructor', '__proto__', 'é', '\u{1f600}');
const VALUE = fc.oneof(fc.nat(9), fc.constant(null), fc.constant({ of: ['a', 1] }));
const BOUND = fc.option(KEY, { nil: undefined });
const RANGE: fc.Arbitrary<ScanRange> = fc
  .record({ from: BOUND, before: BOUND, backwards: fc.boolean(), most: fc.option(fc.nat(5), { nil: undefined }) })
  .map(({ from, before, backwards, most }) => ({
    ...(from === undefined ? {} : { from }),
    ...(before === undefined ? {} : { before }),
    ...(most === undefined ? {} : { most }),
    backwards,
  }));
const ACTION = fc.oneof(
  { weight: 6, arbitrary: fc.record({ put: KEY, value: VALUE }) },
  { weight: 3, arbitrary: fc.record({ remove: KEY }) },
  { weight: 2, arbitrary: fc.record({ get: KEY }) },
  { weight: 1, arbitrary: fc.record({ scan: RANGE }) },
  { weight: 1, arbitrary: fc.record({ removeRange: fc.record({ from: BOUND, before: BOUND }) }) },
  { weight: 1, arbitrary: fc.constant({ rest: true }) },
);

/** The naive reference implementation. */
const rowsWithin = (
  map: ReadonlyMap<string, unknown>,
  { from, before, backwards, most }: ScanRange,
): [string, unknown][] => {
  const rows = [...map.keys()]
    .sort()
    .filter((key) => (from === undefined || key >= from) && (before === undefined || key < before))
    .map((key): [string, unknown] => [key, map.get(key)]);
  return (backwards === true ? rows.reverse() : rows).slice(0, most);
};

describe.each(ALL_ENGINES)('%s @slow', (_name, engine) => {
  test('reads match a sorted map, and a snapshot keeps its original contents', async () => {
    await fc.assert(
      fc.property(fc.array(ACTION, { maxLength: 80, size: 'max' }), fc.nat(80), (actions, at) => {
        const host = driven(engine);
        const map = new Map<string, unknown>();
        let then = { snapshot: engine.snapshot(host), map: new Map(map) };
        for (const [i, action] of actions.entries()) {
          if (i === at) then = { snapshot: engine.snapshot(host), map: new Map(map) };
          if ('put' in action) {
            engine.write(host, [[action.put, action.value]]);
            map.set(action.put, action.value);
          } else if ('remove' in action) {
            engine.write(host, [[action.remove, undefined]]);
            map.delete(action.remove);
          } else if ('removeRange' in action) {
            engine.removeRange(host, action.removeRange);
            for (const [key] of rowsWithin(map, action.removeRange)) map.delete(key);
          } else if ('get' in action) expect(engine.get(host, action.get)).toEqual(map.get(action.get));
          else if ('scan' in action) expect(engine.scan(host, action.scan)).toEqual(rowsWithin(map, action.scan));
          else rest(host);
        }
        expect(engine.scan(host)).toEqual(rowsWithin(map, {}));
        expect(then.snapshot.scan()).toEqual(rowsWithin(then.map, {}));
        for (const key of then.map.keys()) expect(then.snapshot.get(key)).toEqual(then.map.get(key));
      }),
      { numRuns: 200 },
    );
  });

  test('after a crash at any write, contains a prefix of the writes that includes all durable ones', async () => {
    await crashLaw(engine, 60);
  });
});
