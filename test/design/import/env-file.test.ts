/** Env files and interpolation. test/real/compose.real.ts compares both with Compose itself. */
import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { parseEnvFile } from '../../../project/compose/env-file.ts';
import { interpolate } from '../../../project/compose/variables.ts';
import { isAccepted } from '../../../sim/base/errors.ts';

const read = (text, options = {}) =>
  Object.fromEntries(parseEnvFile(text, (name) => (name === 'OUTER' ? 'o' : undefined), '.env', options));

test.each([
  ['A=#ff0000', '#ff0000'],
  ['A=x\t#y #z', 'x\t#y'],
  [String.raw`A="1\n2\t\\d\$B\0101\q"`, '1\n2\t\\d$BA\\q'],
  [String.raw`A='Let\'s \n $B'`, String.raw`Let's \n $B`],
  ['OUTER=own\nA: $OUTER', 'o'],
  ['B="1" A=$B', '1'],
])('%j', (text, value) => expect(read(text).A).toBe(value));

test('a bare name inherits its value, if there is one', () => {
  expect(read('OUTER\nUNSET\n')).toEqual({ OUTER: 'o' });
});

test('the raw format keeps quotes, comments and dollar signs', () => {
  expect(read('# no\nA="$B" # c \r\nOUTER', { isRaw: true })).toEqual({ A: '"$B" # c ', OUTER: 'o' });
});

test('invalid lines are reported by number, and their values stay private', () => {
  const notes = [];
  expect(read('A="1\n2"\nB hunter2\nC="hunter2\nD=4', { warn: (note) => notes.push(note) })).toEqual({
    A: '1\n2',
    D: '4',
  });
  expect(notes).toEqual([expect.stringMatching(/^\.env:3: (?!.*hunter2)/)]);
  expect(read('E=a$hunter2', { warn: (note) => notes.push(note) })).toEqual({ E: 'a' });
  expect(notes[1]).toMatch(/^(?!.*hunter2).*\bE\b/);
  expect(() => read('\nA=${hunter2')).toThrow(/^\.env:2(?!.*hunter2)/);
});

test('a file whose lines end with CR is one line, with a note', () => {
  const notes = [];
  expect(read('A=1\rB=2\r', { warn: (note) => notes.push(note) })).toEqual({ A: '1\rB=2' });
  expect(notes).toHaveLength(1);
});

const name = fc.stringMatching(/^[A-Z_][A-Z\d_]{0,3}$/);
const text = fc.string({ unit: fc.constantFrom(...'aA0 \t\n\r#=:-+?"\'\\${}é😀') });
const escaped = (value) => value.replaceAll(/["\\$]/g, '\\$&');

test('any value survives double quotes, with any layout', async () => {
  const layout = fc.record({
    start: fc.constantFrom('', ' ', 'export ', '# "\n'),
    equals: fc.constantFrom('=', ' = ', ': '),
    end: fc.constantFrom('\n', '\r\n', " # it's\n"),
  });
  await fc.assert(
    fc.property(fc.array(fc.tuple(name, text, layout)), (lines) => {
      const file = lines.map(
        ([key, value, { start, equals, end }]) => `${start}${key}${equals}"${escaped(value)}"${end}`,
      );
      expect(read(file.join(''))).toEqual(Object.fromEntries(lines));
    }),
  );
});

test('any text gives variables or a ConfigError', async () => {
  const outcomes = (await fc.sample(text, { numRuns: 500 })).map((value) => isAccepted(() => read(`A=${value}`)));
  expect(new Set(outcomes)).toEqual(new Set([true, false]));
});

test('a template evaluates as its tree does, and values are never expanded again', async () => {
  const key = fc.constantFrom('A', 'B');
  const { tree } = fc.letrec((tie) => ({
    tree: fc.array(
      fc.oneof(
        { maxDepth: 3 },
        fc.stringMatching(/^[a $:+?-]{0,3}$/),
        fc.record({ key, operator: fc.constantFrom('-', ':-', '+', ':+'), operand: tie('tree') }),
      ),
      { maxLength: 3 },
    ),
  }));
  const print = (parts) =>
    parts
      .map((part) => (part.key ? `\${${part.key}${part.operator}${print(part.operand)}}` : part.split('$').join('$$')))
      .join('');
  const evaluate = (parts, values) =>
    parts
      .map((part) => {
        if (!part.key) return part;
        const isSet = part.operator.startsWith(':') ? Boolean(values[part.key]) : part.key in values;
        if (part.operator.endsWith('+')) return isSet ? evaluate(part.operand, values) : '';
        return isSet ? values[part.key] : evaluate(part.operand, values);
      })
      .join('');
  await fc.assert(
    fc.property(tree, fc.dictionary(key, text), (parts, values) => {
      expect(interpolate(print(parts), { get: (one) => values[one], onUnset() {} }, 'x')).toBe(evaluate(parts, values));
    }),
  );
});
