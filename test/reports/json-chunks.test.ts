import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { jsonChunks } from '../../reports/formats/json-chunks.ts';

const replacer = (_key: string, value: unknown): unknown => (value instanceof Map ? { Map: [...value] } : value);

test('the JSON chunks add up to the output of JSON.stringify @slow', async () => {
  const { value } = fc.letrec((tie) => ({
    value: fc.oneof(
      { maxDepth: 5 },
      fc.oneof(
        fc.string(),
        fc.double(),
        fc.boolean(),
        fc.constantFrom(null, undefined, () => 1),
        fc.date(),
      ),
      fc.array(tie('value')),
      fc.dictionary(fc.string(), tie('value')),
      fc.array(fc.tuple(fc.string(), tie('value'))).map((pairs) => new Map(pairs)),
    ),
  }));
  await fc.assert(
    fc.property(value, fc.nat(4), fc.constantFrom(0, 2), (given, depth, indent) => {
      const whole = { given };
      expect([...jsonChunks(whole, { replacer, indent }, depth)].join('')).toBe(
        JSON.stringify(whole, replacer, indent),
      );
    }),
    { numRuns: 500 },
  );
});

test('long output is split into several chunks', () => {
  const long = Array.from({ length: 40 }, (_, i) => `${i}${'x'.repeat(2 ** 20)}`);
  const parts = [...jsonChunks(long, { replacer, indent: 0 }, 1)];
  expect(parts.length).toBeGreaterThan(1);
  expect(JSON.parse(parts.join(''))).toEqual(long);
});
