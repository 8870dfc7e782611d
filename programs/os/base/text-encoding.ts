/** Chooses the encoding of a file. */
export type Encoding = 'utf-8' | 'utf-16le' | 'utf-16be';

/** Returns the encoding that the byte order mark declares, and UTF-8 without one. */
export function encodingOf([a, b]: Uint8Array): Encoding {
  if (a === 0xff && b === 0xfe) return 'utf-16le';
  return a === 0xfe && b === 0xff ? 'utf-16be' : 'utf-8';
}

/**
 * Decodes a file of another tool, such as `.env` or `nginx.conf`. Those tools accept any bytes, so an invalid one becomes
 * U+FFFD, as it does when Node reads the file. Returns undefined for binary data.
 */
export function decodedLeniently(bytes: Uint8Array): string | undefined {
  const text = new TextDecoder(encodingOf(bytes)).decode(bytes);
  // A stray zero byte does not make a file binary, because its secrets must still be masked.
  const isBinary = text.includes('\0') && (text.includes('\ufffd') || text.slice(0, 2).includes('\0'));
  return isBinary ? undefined : text;
}
