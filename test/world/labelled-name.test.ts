import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { labelledName } from '../../sim/world/metrics/labelled-name.ts';

test('labels are parsed correctly for any values', async () => {
  const label = fc.tuple(fc.constantFrom('a', '_b', 'c1'), fc.string());
  await fc.assert(
    fc.property(fc.array(label, { minLength: 1, maxLength: 3 }), (labels) => {
      const written = labels.map(([name, value]) => `${name}=${JSON.stringify(value)}`).join(', ');
      expect(labelledName(`orders{${written}}`)).toEqual({ name: 'orders', labels });
    }),
  );
});

test.each(['orders', 'a{}', '{a="b"}', 'a{b}', 'a{b="c"', 'a{b="c" d="e"}', 'a{b="\\q"}', 'a{"b"}'])(
  '%s is a name without labels',
  (text) => {
    expect(labelledName(text)).toBeUndefined();
  },
);
