import * as fc from 'fast-check';
import { formatJson, identityOf, integerOf, parseJson, toPlain } from '../../../../programs/maelstrom/protocol/json.ts';
import { formatMessage, parseMessage } from '../../../../programs/maelstrom/protocol/message.ts';
import { canonicalJson } from '../../../../sim/index.ts';

const text = fc.oneof(
  fc.string({ unit: 'binary' }),
  fc.string({ unit: fc.constantFrom('"', '\\', ',', ':', '[', '}', ' ', '\n', '12345678901234567890') }),
  fc.constant('__proto__'),
);
const { json } = fc.letrec((tie) => ({
  json: fc.oneof(
    { maxDepth: 4 },
    fc.constantFrom(null, true, false),
    fc.double({ noNaN: true, noDefaultInfinity: true }).map((x) => x + 0),
    fc.bigInt({ min: -(2n ** 70n), max: 2n ** 70n }).map(integerOf),
    fc.bigInt({ min: 2n ** 53n - 3n, max: 2n ** 53n + 3n }).map(integerOf),
    text,
    fc.array(tie('json'), { maxLength: 4 }),
    fc.array(fc.tuple(text, tie('json')), { maxLength: 4 }).map(Object.fromEntries),
  ),
}));

test('every value survives formatting and parsing @slow', async () => {
  await fc.assert(
    fc.property(json, (value) => {
      expect(parseJson(formatJson(value))).toEqual(value);
      expect(() => JSON.stringify(toPlain(value))).not.toThrow();
    }),
    { numRuns: 1000 },
  );
});

test('the exact parser agrees with JSON.parse, with any spacing and on damaged text', async () => {
  const rounded = (value) => JSON.stringify(value, (_, x) => (typeof x === 'bigint' ? Number(x) : x));
  const attempt = (parse, source) => {
    try {
      return rounded(parse(source));
    } catch (error) {
      return error.name;
    }
  };
  await fc.assert(
    fc.property(json, fc.constantFrom('', ' ', '\t\r'), fc.nat(), fc.nat(1), (value, gap, at, cut) => {
      const whole = JSON.stringify([JSON.parse(formatJson(value)), 2 ** 60], undefined, gap);
      const source = whole.slice(0, at % whole.length) + whole.slice((at % whole.length) + cut);
      // An exponent that overflows has its own test.
      fc.pre(!/e\+?\d{3}|\d{17}e/.test(source));
      expect(attempt(parseJson, source)).toBe(attempt(JSON.parse, source));
    }),
    { numRuns: 1000 },
  );
});

test('a number that overflows stays a number', () => {
  expect(parseJson('[1e999,-1E+999]')).toEqual([Number.MAX_VALUE, -Number.MAX_VALUE]);
});

test('identity ignores the order of fields, and nothing else', () => {
  expect(identityOf({ a: 1, b: [{ c: 1, d: 2 }] })).toBe(identityOf({ b: [{ d: 2, c: 1 }], a: 1 }));
  const values = [1, '1', [1], 2n ** 53n, 2n ** 53n + 1n, '9007199254740992', null, 'null', {}, [], { a: null }];
  expect(new Set(values.map(identityOf)).size).toBe(values.length);
});

test('a message keeps its 64-bit integers', () => {
  const line = '{"id":4,"src":"n0","dest":"c1","body":{"type":"x","id":18446744073709551615}}';
  expect(formatMessage(parseMessage(line), 4)).toBe(line);
});

const nested = (depth) => `{"src":"a","dest":"b","body":{"x":${'['.repeat(depth)}${2n ** 60n}${']'.repeat(depth)}}}`;

test('a deeply nested body becomes plain data', () => {
  expect(canonicalJson(toPlain(parseMessage(nested(900)).body))).toContain(String(2n ** 60n));
});

test.each([
  ['starting up', 'not JSON'],
  ['[]', 'object'],
  ['{"dest":"b","body":{}}', 'src:'],
  ['{"src":"a","dest":1,"body":{}}', 'dest:'],
  ['{"src":"a","dest":"b","body":"x"}', 'body:'],
  ['{"src":"a","dest":"b","body":{},"type":"x"}', '"type"'],
  [nested(100_000), 'nested'],
])('a line that is no message gets a reason (%#)', (line, reason) => {
  expect(parseMessage(line)).toContain(reason);
});
