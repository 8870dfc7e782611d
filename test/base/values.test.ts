/** The model of values agrees with structuredClone and isDeepStrictEqual, and never takes unreadable values for equal. */
import { createSecretKey } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';
import { runInThisContext } from 'node:vm';
import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { comparableJson, UnreadableValue } from '../../sim/base/values/comparable.ts';
import { Copier } from '../../sim/base/values/copier.ts';
import { Snapshots } from '../../sim/base/values/snapshots.ts';

const RUNS = { seed: 135, numRuns: 1_000 };

/** Few distinct values, so that many pairs are equal. Checks treat undefined as null and binary data as a list, so these have one form. */
const { value: values } = fc.letrec((tie) => ({
  value: fc.oneof(
    { maxDepth: 3 },
    fc.constantFrom(null, true, 1, 2.5, NaN, 3n, 'a', ''),
    fc.constantFrom(0, 1).map((time) => new Date(time)),
    fc.constantFrom('a', 'b').chain((source) => fc.constantFrom('', 'g').map((flags) => new RegExp(source, flags))),
    fc.constantFrom(7, 8).map((byte) => Uint8Array.of(byte)),
    fc.constantFrom(7, 8).map((byte) => Uint8Array.of(byte).buffer),
    fc.constantFrom(7, 8).map((byte) => new DataView(Uint8Array.of(byte).buffer)),
    fc.constantFrom(1, 2, 'a').map((primitive) => Object(primitive)),
    fc.tuple(fc.constantFrom(Error, RangeError), fc.constantFrom('a', 'b')).map(([Type, text]) => new Type(text)),
    fc.array(tie('value'), { maxLength: 2 }),
    fc.array(tie('value'), { maxLength: 2 }).map((items) => new Set(items)),
    fc.array(fc.tuple(fc.constantFrom('k', 1), tie('value')), { maxLength: 2 }).map((entries) => new Map(entries)),
    fc.dictionary(fc.constantFrom('x', 'y'), tie('value'), { noNullPrototype: true }),
  ),
}));

const copy = (value, instances = 'flattened') => new Copier().copy(value, instances);
const isEqual = (a, b) => comparableJson(a) === comparableJson(b);
const shown = (value) => new Snapshots({ guards: { isObserving: false }, isOmitted: () => false }).take(value);
// Under Jest, a clone has the classes of another realm.
const clone = runInThisContext('structuredClone');

test('a copy is what structuredClone makes', async () => {
  await fc.assert(
    fc.property(
      values,
      (value) => isDeepStrictEqual(copy(value), value) && isDeepStrictEqual(clone(copy(value)), clone(value)),
    ),
    RUNS,
  );
});

test('values are equal for a check just if they are deeply equal', async () => {
  let equal = 0;
  await fc.assert(
    fc.property(values, values, (a, b) => {
      equal += Number(isDeepStrictEqual(a, b));
      return isEqual(a, b) === isDeepStrictEqual(a, b) && isEqual(a, clone(a));
    }),
    { ...RUNS, numRuns: 5_000 },
  );
  expect(equal).toBeGreaterThan(20);
});

test('cycles are copied and compared', () => {
  const ring = (...labels) => {
    const items = labels.map((label) => ({ label }));
    items.forEach((item, i) => (item.next = items[(i + 1) % items.length]));
    return items[0];
  };
  const copied = copy(ring(1, 2));
  expect(copied.next.next).toBe(copied);
  expect([isEqual(copied, ring(1, 2)), isEqual(copied, ring(1, 3))]).toEqual([true, false]);
});

// A compiler of tests may rewrite private fields.
const { Account, WithMethod, Closed } = runInThisContext(`(() => {
  class Base { #owner = 'ann'; get owner() { return this.#owner; } }
  class Account extends Base {
    currency = 'EUR';
    #balance;
    #onChange = () => {};
    constructor(balance) { super(); this.#balance = balance; this.#onChange(); }
    get #broken() { throw new Error('a getter has run'); }
    snapshot() { throw new Error('a method has run'); }
  }
  class WithMethod { n = 1; #twice() { return 2 * this.n; } twice() { return this.#twice(); } }
  const states = new WeakMap();
  class Closed { constructor(n) { states.set(this, n); } get n() { return states.get(this); } }
  return { Account, WithMethod, Closed };
})()`);

describe('private fields', () => {
  test('are compared and shown, with those of ancestors', () => {
    expect([10, 20].map((balance) => isEqual(new Account(10), new Account(balance)))).toEqual([true, false]);
    expect(isEqual(new Account(new Set([1n, -0])), new Account(new Set([0, 1n])))).toBe(true);
    expect(shown(new Account([1]))).toEqual({ currency: 'EUR', owner: 'ann', balance: [1] });
  });

  test('are recorded, and cannot be sent', () => {
    expect(copy(new Account(10), 'recorded')).toEqual({ currency: 'EUR', owner: 'ann', balance: 10 });
    const copier = new Copier();
    const account = new Account(10);
    copier.copy({ account }, 'flattened');
    expect(copier.uncopied).toEqual([account]);
  });

  test('are not assumed because of a private method', () => {
    const copier = new Copier();
    expect([copier.copy(new WithMethod(), 'flattened'), copier.uncopied]).toEqual([{ n: 1 }, []]);
  });
});

test.each([
  ['a Blob', () => new Blob(['a'])],
  ['a WeakMap', () => new WeakMap()],
  ['a promise', () => Promise.resolve(1)],
  ['an iterator', () => [1].values()],
  ['state in a WeakMap', () => new Closed(1)],
])('%s cannot be compared, also after it was recorded', (_, create) => {
  expect(() => comparableJson({ field: create() })).toThrow(UnreadableValue);
  expect(() => comparableJson(copy({ field: create() }, 'recorded'))).toThrow(UnreadableValue);
});

test('a clone keeps its class, and shares nothing', () => {
  class Log extends Map {
    tags = [];
  }
  const log = new Log([['a', [1]]]);
  const cloned = copy(log, 'cloned');
  expect([cloned instanceof Log, cloned.tags === log.tags, cloned.get('a') === log.get('a')]).toEqual([
    true,
    false,
    false,
  ]);
  expect(cloned).toEqual(log);
});

test.each([
  ['errors', (inner) => new AggregateError([inner], 'all')],
  ['suppressed', (inner) => new SuppressedError(new Error('outer'), inner)],
])('the copy of an error keeps its %s, and they count in a comparison', (key, wrap) => {
  const error = wrap(new RangeError('inner'));
  const copied = copy(error);
  expect([copied[key], copied[key] === error[key]]).toEqual([error[key], false]);
  expect(comparableJson(error)).not.toBe(comparableJson(wrap(new RangeError('other'))));
});

test('a key, whose contents are in native code, cannot be compared', () => {
  expect(() => comparableJson({ key: createSecretKey(Buffer.from([1])) })).toThrow('KeyObject in the field key');
});

test.each([Map, Set, Array, Error])(
  'a subclass of %p is compared with its fields, and private ones are not copied',
  (Base) => {
    class Closed extends Base {
      #n;
      with(n) {
        this.#n = n;
        return this;
      }
    }
    class Open extends Base {}
    for (const of of [(n) => new Closed().with(n), (n) => Object.assign(new Open(), { n })])
      expect(new Set([1, 1, 2].map((n) => comparableJson(of(n)))).size).toBe(2);
    const copier = new Copier();
    const closed = new Closed();
    copier.copy({ closed, open: new Open() }, 'flattened');
    expect(copier.uncopied).toEqual([closed]);
  },
);
