import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { TextDecoding } from '../../harness/host/decode.ts';
import { ConfigError } from '../../sim/base/errors.ts';
import { readEdn } from '../../sim/history/read/edn.ts';
import { autoDetectingReader, HISTORY_FORMATS } from '../../sim/history/read/history-format.ts';
import { instantOf, numberEvents, PLACES } from '../../sim/history/read/instants.ts';
import { JsonObjects } from '../../sim/history/read/json-objects.ts';

describe('timestamps', () => {
  test('keep all digits, as strings and in other units', async () => {
    await fc.assert(
      fc.property(fc.bigInt({ min: -(10n ** 30n), max: 10n ** 30n }), (nanos) => {
        const whole = nanos / 1_000n;
        const fraction = String((nanos < 0n ? -nanos : nanos) % 1_000n).padStart(3, '0');
        const sign = nanos < 0n && whole === 0n ? '-' : '';
        expect(instantOf(String(nanos), PLACES.nanos)).toBe(nanos * 10n ** 9n);
        expect(instantOf(`${sign}${whole}.${fraction}`, PLACES.micros)).toBe(nanos * 10n ** 9n);
      }),
    );
  });

  test('may be dates, with or without a time zone', async () => {
    const from = new Date('0001-01-01T00:00:00Z');
    await fc.assert(
      fc.property(fc.date({ min: from, max: new Date('9999-12-31T00:00:00Z'), noInvalidDate: true }), (date) => {
        const instant = BigInt(date.getTime()) * 10n ** 15n;
        const text = date.toISOString();
        const east = new Date(date.getTime() + 5.5 * 3_600_000).toISOString().replace('Z', '+05:30');
        const log = text.replace('T', ' ').replace('.', ',').replace('Z', '');
        expect([text, east, log].map((one) => instantOf(one, PLACES.nanos))).toEqual([instant, instant, instant]);
      }),
    );
  });

  test('may be any JSON number, and invalid strings are rejected', async () => {
    await fc.assert(
      fc.property(fc.double({ noNaN: true, noDefaultInfinity: true }), (number) => {
        expect(instantOf(number, PLACES.seconds)).toBeDefined();
      }),
    );
    for (const text of ['', 'x', '1/0', '0x10', '--1', '1 2', null, {}, NaN, Infinity])
      expect(instantOf(text, PLACES.nanos)).toBeUndefined();
  });

  test('intervals that touch are concurrent, all others keep their order', async () => {
    const interval = fc.tuple(fc.nat(20), fc.option(fc.nat(9), { nil: undefined }));
    await fc.assert(
      fc.property(fc.array(interval, { maxLength: 12 }), (drawn) => {
        const intervals = drawn
          .toSorted(([a], [b]) => a - b)
          .map(([from, length]) => ({
            from: BigInt(from),
            to: length === undefined ? undefined : BigInt(from + length),
          }));
        const numbers = numberEvents(intervals);
        for (const [i, { to }] of intervals.entries())
          for (const [j, { from }] of intervals.entries()) {
            const isBefore = (numbers[i]?.completed ?? Infinity) < (numbers[j]?.invoked as number);
            expect(isBefore).toBe(to !== undefined && to < from);
          }
      }),
    );
  });
});

test('JSON objects parse the same as JSON Lines, as one array and across several lines @slow', async () => {
  const objects = fc.array(fc.dictionary(fc.string(), fc.jsonValue()), { minLength: 1, maxLength: 5 });
  await fc.assert(
    fc.property(objects, (drawn) => {
      const rows = drawn.map((fields) => ({ ...fields, type: 'ok' }));
      const whole = JSON.parse(JSON.stringify(rows)) as unknown;
      const forms = [
        rows.map((row) => JSON.stringify(row)).join('\n'),
        JSON.stringify(rows),
        `[\n${rows.map((row) => JSON.stringify(row)).join(',\n')}\n]`,
        JSON.stringify(rows, null, 2),
      ];
      for (const form of forms) {
        const found: unknown[] = [];
        const reader = new JsonObjects('x', (fields) => found.push(fields));
        for (const line of form.split('\n')) reader.line(line);
        reader.end();
        expect(found).toEqual(whole);
      }
    }),
  );
});

test('any string round-trips through EDN as Clojure prints it @slow', async () => {
  await fc.assert(
    fc.property(fc.array(fc.string({ unit: 'binary' })), (texts) => {
      const printed = texts.map((text) => `"${text.replaceAll(/["\\]/g, String.raw`\$&`)}"`).join(' ');
      expect(readEdn(`[[${printed}]]`)).toEqual([texts]);
    }),
  );
});

test('text decodes the same in every encoding and with any chunk boundaries @slow', async () => {
  const encodings: readonly ((text: string) => Buffer)[] = [
    (text) => Buffer.from(text),
    (text) => Buffer.from(`\ufeff${text}`),
    (text) => Buffer.from(`\ufeff${text}`, 'utf16le'),
    (text) => Buffer.from(`\ufeff${text}`, 'utf16le').swap16(),
  ];
  await fc.assert(
    fc.property(fc.string({ unit: 'binary' }), fc.integer({ min: 4, max: 9 }), (drawn, size) => {
      const text = `[{${drawn}`;
      for (const encoded of encodings) {
        const bytes = encoded(text);
        const decoding = new TextDecoding('x', 'file');
        let read = '';
        for (let at = 0; at < bytes.length; at += size) read += decoding.text(bytes.subarray(at, at + size), false);
        expect(read + decoding.text(new Uint8Array(), true)).toBe(text);
      }
    }),
  );
});

test('any input is either parsed or rejected with its location @slow', async () => {
  const word = fc.constantFrom(
    ...['{', '}', '[', ']', '(', ')', '"', '\\', ':', '#', '#"', '\t', '\n', ',', ' ', '1/2', '1/0', '9'.repeat(30)],
    ...['"type":', '"invoke"', '"ok"', '"process":', '"f":', '"read"', '"value":', '"time":', '"index":', 'null', '1'],
    ...[
      ':type',
      ':invoke',
      ':ok',
      ':process',
      ':f',
      ':read',
      ':value',
      ':time',
      ':index',
      'nil',
      '[7 nil]',
      '[7,null]',
    ],
    ...['0\t:invoke\t:read\tnil\n', '0\t:ok\t:read\t[1 2]\n', '{:process 0 :type :invoke :f :read :value [1 nil]}\n'],
    ...[
      '{"type":"invoke","process":1,"f":"read","value":[1,null],"time":5}\n',
      '{"type":"ok","process":1,"f":"read"}\n',
    ],
  );
  await fc.assert(
    fc.property(fc.array(word, { maxLength: 30 }), fc.constantFrom(undefined, ...HISTORY_FORMATS), (words, format) => {
      const reader = autoDetectingReader('x', format);
      try {
        for (const line of words.join('').split('\n')) reader.line(line);
        expect(reader.end().operations.length).toBeGreaterThan(0);
      } catch (error) {
        if (!(error instanceof ConfigError)) throw error;
        expect(error.field).toMatch(/^x(:|$)/);
      }
    }),
    { numRuns: 3_000 },
  );
});
