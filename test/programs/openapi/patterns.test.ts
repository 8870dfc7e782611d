import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { matches } from '../../../programs/clients/openapi/patterns.ts';
import { generateScalar } from '../../../programs/clients/openapi/values.ts';
import { RandomStream } from '../../../sim/index.ts';

const generate = (schema) =>
  generateScalar('field', schema, { random: new RandomStream('1', 'load'), serial: 0, date: 0, alternative: 0 });

test("the matcher agrees with the host's engine @slow", async () => {
  const { pattern } = fc.letrec((tie) => ({
    atom: fc.oneof(
      { maxDepth: 3 },
      fc.constantFrom('a', 'b', '.', '[^a]', '\\w', '\\s'),
      fc.tuple(fc.constantFrom('(', '(?:'), tie('pattern')).map(([open, inner]) => `${open}${inner})`),
    ),
    element: fc.oneof(
      { maxDepth: 3 },
      fc.tuple(tie('atom'), fc.constantFrom('', '', '*', '+?', '?', '{2}', '{1,2}')).map((parts) => parts.join('')),
      fc.constantFrom('^', '$', '\\b', '\\B'),
      fc.tuple(fc.constantFrom('=', '!', '<=', '<!'), tie('atom')).map(([kind, inner]) => `(?${kind}${inner})`),
    ),
    pattern: fc
      .array(fc.array(tie('element'), { minLength: 1, maxLength: 3 }), { minLength: 1, maxLength: 2 })
      .map((alternatives) => alternatives.map((elements) => elements.join('')).join('|')),
  }));
  const text = fc.string({ unit: fc.constantFrom('a', 'b', ' '), maxLength: 5 });
  await fc.assert(
    fc.property(pattern, text, (inner, one) => {
      for (const source of [inner, `^(?:${inner})$`]) expect(matches(source, one)).toBe(new RegExp(source).test(one));
    }),
    { seed: 1, numRuns: 1500 },
  );
});

test('a backreference is matched', () => {
  expect(['aabb', 'abbb'].map((text) => matches('^(?!.*(.)\\1{2})', text))).toEqual([true, false]);
});

test.each([
  [{ pattern: '^([a-z]+ ?)+!$', minLength: 60 }],
  [{ pattern: '^(?=.*[a-z])(?=.*[A-Z])(?=.*\\d)(?=.*[#$%]).{10,}$' }],
  [{ pattern: '^\\d+$', minLength: 40, maxLength: 40 }],
  [{ pattern: '^\\p{Lu}\\p{Ll}+$' }],
  [{ pattern: '^(\\d{3})-\\1$' }],
  [{ pattern: '^(?!0)\\d{2,}(?<!5)$' }],
])('a text satisfies %j', (schema) => {
  const text = generate(schema);
  expect(text).toMatch(new RegExp(schema.pattern, 'u'));
  expect([text.length >= (schema.minLength ?? 0), text.length <= (schema.maxLength ?? 99)]).toEqual([true, true]);
});

test('a pattern that needs endless work gives up, with the same text each time @slow', () => {
  const patterns = [
    '^(a|a|[a-z])*(?!)$',
    '^((a{999}){999}){999}$',
    '^(a?){999999999}b$',
    `^${'('.repeat(40)}A${')+'.repeat(40)}$`,
    `${'('.repeat(9000)}a${')'.repeat(9000)}`,
    '^(.*)(.*)(.*)(.*)(.*)\\1\\2\\3\\4\\5(?!)',
    '(?=[)a{999999999}])A',
  ];
  for (const pattern of patterns)
    expect(generate({ pattern, minLength: 200 })).toBe(generate({ pattern, minLength: 200 }));
});
