/** Turns stored bytes into the values of a `Row`. */
import { isUtf8 } from 'node:buffer';
import { parseJson } from '../../sim/base/values/json-text.ts';

/** Decodes UTF-8. Other bytes become one character each, so that different bytes stay different. */
export function decodeBytes(bytes: string | Uint8Array): string {
  const buffer = typeof bytes === 'string' ? Buffer.from(bytes, 'latin1') : Buffer.from(bytes);
  return buffer.toString(isUtf8(buffer) ? 'utf8' : 'latin1');
}

/** Parses JSON, and returns any other text as it is. A number that would lose digits stays text. */
export function parseIfJson(text: string): unknown {
  if (/^-?\d/.test(text)) return String(Number(text)) === text ? Number(text) : text;
  const data = parseJson(text);
  return data === undefined ? text : data;
}

export const parseBytes = (bytes: string | Uint8Array): unknown => parseIfJson(decodeBytes(bytes));
