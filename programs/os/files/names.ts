/** File names are bytes. The file system keeps them as latin1 strings, which have one character per byte. */
import type { Path } from './errno.ts';

const NOT_ASCII = /[\u0080-\uffff]/;

export const bytesOf = (path: Path): string =>
  typeof path === 'string' && !NOT_ASCII.test(path) ? path : Buffer.from(path).toString('latin1');

export const textOf = (bytes: string): string =>
  NOT_ASCII.test(bytes) ? Buffer.from(bytes, 'latin1').toString() : bytes;

/** Converts a name to the encoding that a program has asked for. */
export function encode(bytes: string, encoding: unknown): string | Buffer {
  if (encoding === 'buffer') return Buffer.from(bytes, 'latin1');
  const isKnown = typeof encoding === 'string' && Buffer.isEncoding(encoding);
  return isKnown ? Buffer.from(bytes, 'latin1').toString(encoding) : textOf(bytes);
}

export const childPath = (directory: string, name: string): string => `${directory === '/' ? '' : directory}/${name}`;

export const isWithin = (path: string, directory: string): boolean =>
  path === directory || path.startsWith(childPath(directory, ''));

/** Returns the 32-bit FNV-1a hash. */
export function hashOf(text: string): number {
  let hash = 0x811c9dc5;
  for (let i = 0; i < text.length; i++) hash = Math.imul(hash ^ text.charCodeAt(i), 0x01000193);
  return hash >>> 0;
}
