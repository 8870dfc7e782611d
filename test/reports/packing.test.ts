import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { septetBytes, septetText } from '../../reports/packing/septets.ts';
import { decodeWords, encodeWords } from '../../reports/packing/word-codes.ts';

/** Generates arbitrary bytes, and arrays with many bytes that need escaping. */
const anyBytes = fc.oneof(
  fc.uint8Array({ maxLength: 300 }),
  fc.array(fc.constantFrom(0, 13, 60, 120, 26, 255), { maxLength: 60 }).map((bytes) => Uint8Array.from(bytes)),
);

describe('the septet encoding', () => {
  test('round-trips all bytes', async () => {
    await fc.assert(
      fc.property(anyBytes, (bytes) => {
        expect([...septetBytes(septetText(bytes))]).toEqual([...bytes]);
      }),
      { numRuns: 1_000 },
    );
  });

  test('contains nothing that an HTML parser alters, and adds at most one seventh to the size', async () => {
    await fc.assert(
      fc.property(anyBytes, (bytes) => {
        const text = septetText(bytes);
        expect(text).not.toMatch(/[\0\r<]|[\u0080-\u009f\u00ad\u200b-\u200f\u2028-\u202e\ud800-\udfff\ufeff]/);
        expect(Buffer.byteLength(text)).toBeLessThanOrEqual(Math.ceil((bytes.length * 8) / 7) + 1);
        expect(new TextDecoder().decode(new TextEncoder().encode(text))).toBe(text);
      }),
      { numRuns: 1_000 },
    );
  });
});

test('word codes round-trip any text that their dictionary can hold', async () => {
  const distinct = (length) => Array.from({ length }, (_, i) => String.fromCodePoint(0x4e00 + i)).join(' ');
  const texts = (await fc.sample(fc.string({ unit: 'binary' }), { numRuns: 100 })).map((text) =>
    `${text}someName\n`.repeat(7),
  );
  for (const text of [...texts, '', '\ufeff', distinct(2_160)]) expect(decodeWords(encodeWords(text))).toBe(text);
  expect(encodeWords('variable '.repeat(100)).length).toBe(209);
  expect(encodeWords(distinct(2_161))).toBeUndefined();
});
