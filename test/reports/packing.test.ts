import { describe, expect, test } from '@jest/globals';
import fc from 'fast-check';
import { septetBytes, septetText } from '../../reports/packing/septets.ts';

/** Bytes as they come, and many of those that do not stand for themselves. */
const anyBytes = fc.oneof(
  fc.uint8Array({ maxLength: 300 }),
  fc.array(fc.constantFrom(0, 13, 60, 120, 26, 255), { maxLength: 60 }).map((bytes) => Uint8Array.from(bytes)),
);

describe('bytes as text of seven bits a character', () => {
  test('come back as they were, to the last one', () => {
    fc.assert(
      fc.property(anyBytes, (bytes) => {
        expect([...septetBytes(septetText(bytes))]).toEqual([...bytes]);
      }),
      { numRuns: 1_000 },
    );
  });

  test('hold nothing that a parser of HTML changes, and take a seventh more room at most', () => {
    fc.assert(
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
