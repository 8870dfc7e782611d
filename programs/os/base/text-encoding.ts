/** Detects the encoding of a text file. */
export type Encoding = 'utf-8' | 'utf-16le' | 'utf-16be';

/** Detects the encoding from a byte order mark, or from the alternating zero bytes of ASCII text in UTF-16. */
export function encodingOf([a, b, c, d]: Uint8Array): Encoding {
  if (a === 0xff && b === 0xfe) return 'utf-16le';
  if (a === 0xfe && b === 0xff) return 'utf-16be';
  if (a !== 0 && b === 0 && c !== 0 && d === 0) return 'utf-16le';
  return a === 0 && b !== 0 && c === 0 && d !== 0 ? 'utf-16be' : 'utf-8';
}

/**
 * Decodes a file of another tool, such as `.env` or `nginx.conf`. Those tools accept any bytes, so text that is not
 * Unicode is read as Windows-1252, which keeps ASCII and gives each other byte its own character. Returns undefined for
 * binary data.
 */
export function decodedLeniently(bytes: Uint8Array): string | undefined {
  try {
    return new TextDecoder(encodingOf(bytes), { fatal: true }).decode(bytes);
  } catch {
    return bytes.includes(0) ? undefined : new TextDecoder('windows-1252').decode(bytes).replace(/^ï»¿/, '');
  }
}
