import { inspect } from 'node:util';
import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { canonicalJson } from '../../sim/base/values/json.ts';
import { copyOf } from '../../sim/base/values/copy-of.ts';

/** A reference implementation: sorts keys for `JSON.stringify`. */
const sorted = (value: unknown): unknown => {
  if (Array.isArray(value)) return value.map(sorted);
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(
    Object.entries(value)
      .sort(([a], [b]) => (a < b ? -1 : 1))
      .map(([key, item]) => [key, sorted(item)]),
  );
};

/** JSON values without integer keys, which objects always keep in numeric order. */
const jsonValue = fc.letrec<{ value: unknown }>((tie) => ({
  value: fc.oneof(
    { maxDepth: 4 },
    fc.string({ unit: 'binary' }),
    fc.integer(),
    fc.double({ noDefaultInfinity: true, noNaN: true }).map((x) => (Object.is(x, -0) ? 0 : x)),
    fc.constantFrom(true, false, null),
    fc.array(tie('value')),
    fc.dictionary(
      fc.string({ minLength: 1 }).filter((key) => !/^\d+$/.test(key) && key !== '__proto__'),
      tie('value'),
    ),
  ),
})).value;

describe('canonical JSON', () => {
  test('is JSON with its keys sorted', async () => {
    await fc.assert(
      fc.property(jsonValue, (value) => expect(canonicalJson(value)).toBe(JSON.stringify(sorted(value)))),
    );
  });

  test('does not depend on field order, at any depth', () => {
    expect(
      canonicalJson([
        { b: { d: 1, c: 2 }, a: 3 },
        { a: 3, b: { c: 2, d: 1 } },
      ]),
    ).toBe('[{"a":3,"b":{"c":2,"d":1}},{"a":3,"b":{"c":2,"d":1}}]');
  });

  test('handles an array of records with different keys', () => {
    expect(canonicalJson([{ a: 1 }, { b: 1 }, { a: 1, b: undefined }, { b: 2, a: 1 }])).toBe(
      '[{"a":1},{"b":1},{"a":1},{"a":1,"b":2}]',
    );
  });

  test.each([
    ['a map, in the order of insertion', new Map([['b', 1], ['a', 2]]), '{"Map":[["b",1],["a",2]]}'], // prettier-ignore
    ['a set', new Set(['x', 2]), '{"Set":["x",2]}'],
    ['bytes', new Uint8Array([1, 255]), '[1,255]'],
    ['a value with toJSON', { toJSON: () => [1, 2] }, '[1,2]'],
    ['numbers that JSON lacks', [-0, NaN, Infinity, 1n], '[-0,"NaN","Infinity","1n"]'],
    ['nothing', [undefined, null], '[null,null]'],
    ['what must be escaped', ['"', '\\', '\n', '\ud800', 'é'], '["\\"","\\\\","\\n","\\ud800","é"]'],
  ])('writes %s', (_, value, text) => {
    expect(canonicalJson(value)).toBe(text);
  });

  test('rejects functions and cycles', () => {
    const cycle: { self?: unknown } = {};
    cycle.self = cycle;
    expect(() => canonicalJson([() => 1])).toThrow(/plain data: found a function/);
    expect(() => canonicalJson(cycle)).toThrow(/a cycle/);
  });
});

/**
 * Plain data of every kind. It has both small records and dictionaries of up to 60 entries, which are copied
 * differently.
 */
const plainData = fc.letrec<{ value: unknown }>((tie) => ({
  value: fc.oneof(
    { maxDepth: 4, withCrossShrink: true },
    fc.oneof(fc.string(), fc.double(), fc.constantFrom(true, null, undefined, 1n)),
    fc.array(tie('value'), { maxLength: 5 }),
    fc.array(fc.tuple(tie('value'), tie('value')), { maxLength: 5 }).map((entries) => new Map(entries)),
    fc.array(tie('value'), { maxLength: 5 }).map((items) => new Set(items)),
    fc.dictionary(fc.oneof(fc.string(), fc.constantFrom('__proto__', 'constructor', '7')), tie('value'), {
      maxKeys: 5,
      noNullPrototype: true,
    }),
    fc.tuple(fc.integer({ min: 20, max: 60 }), tie('value')).map(([size, value]) => tableOf(size, value)),
  ),
})).value;

/** All fields hold the same object. */
const tableOf = (size: number, value: unknown): Record<string, unknown> =>
  Object.fromEntries(Array.from({ length: size }, (_, i) => [i % 9 === 0 ? `${100 - i}` : `key ${i}`, value]));

/** Mutates every mutable part of `value`. */
function spoil(value: unknown, done = new Set<unknown>()): void {
  if (typeof value !== 'object' || value === null || done.has(value)) return;
  done.add(value);
  if (value instanceof Map || value instanceof Set) {
    for (const [key, item] of [...value.entries()]) [key, item].forEach((part) => spoil(part, done));
    value.clear();
  } else {
    const fields = value as Record<string, unknown>;
    for (const key of Object.keys(fields)) {
      spoil(fields[key], done);
      if (key.length % 2 === 0) delete fields[key];
      else fields[key] = 'spoilt';
    }
  }
}

describe('a deep copy', () => {
  test('equals the original, with its fields in the same order @slow', async () => {
    const text = (value: unknown): string =>
      inspect(value, { depth: null, maxArrayLength: null, maxStringLength: null });
    await fc.assert(fc.property(plainData, (value) => expect(text(copyOf(value))).toBe(text(value))));
  });

  test('shares no mutable data with the original', async () => {
    await fc.assert(
      fc.property(plainData, fc.boolean(), (value, isCopySpoilt) => {
        const copy = copyOf(value);
        const before = canonicalJson(value);
        spoil(isCopySpoilt ? copy : value);
        expect(canonicalJson(isCopySpoilt ? value : copy)).toBe(before);
      }),
    );
  });
});
