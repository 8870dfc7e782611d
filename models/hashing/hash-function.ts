/**
 * The interface of hash functions, which map a string to 32 bits identically on every machine and engine. Strings are
 * hashed as UTF-8, like clients in other languages do, so published test vectors and other products' placements can be
 * reproduced.
 */

/**
 * Returns an unsigned 32-bit hash of the UTF-8 bytes of `text`. Each seed selects a different function of the same
 * family. The seed is 0 if omitted.
 */
export type HashFunction = (text: string, seed?: number) => number;

/**
 * Encodes `text` as UTF-8 and returns a string with one character (code 0…255) per byte. ASCII text is returned without
 * copying. A lone surrogate becomes U+FFFD, as in the Encoding Standard.
 */
export function byteString(text: string): string {
  for (let i = 0; i < text.length; i++) if (text.charCodeAt(i) > 0x7f) return encoded(text);
  return text;
}

function encoded(text: string): string {
  let bytes = '';
  for (const character of text) {
    const point = character.codePointAt(0) as number;
    const code = point >= 0xd800 && point <= 0xdfff ? 0xfffd : point;
    if (code < 0x80) bytes += String.fromCharCode(code);
    else if (code < 0x800) bytes += String.fromCharCode(0xc0 | (code >> 6), 0x80 | (code & 63));
    else if (code < 0x10000)
      bytes += String.fromCharCode(0xe0 | (code >> 12), 0x80 | ((code >> 6) & 63), 0x80 | (code & 63));
    else
      bytes += String.fromCharCode(
        0xf0 | (code >> 18),
        0x80 | ((code >> 12) & 63),
        0x80 | ((code >> 6) & 63),
        0x80 | (code & 63),
      );
  }
  return bytes;
}

/** Reads four bytes at index `i` as a little-endian signed 32-bit integer. */
export const wordAt = (bytes: string, i: number): number =>
  bytes.charCodeAt(i) |
  (bytes.charCodeAt(i + 1) << 8) |
  (bytes.charCodeAt(i + 2) << 16) |
  (bytes.charCodeAt(i + 3) << 24);
