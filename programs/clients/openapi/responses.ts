/** Reads the body of a response. */
import { parseJson } from '../../../sim/base/values/json-text.ts';

/** Keeps 64-bit ids as strings, because rounding one would denote another resource. */
export function parseResponse(text: string): unknown {
  const quote = (token: string): string => (/^\d{16,}$/.test(token) ? `"${token}"` : token);
  return parseJson(/\d{16}/.test(text) ? text.replace(/"[^"\\]*(?:\\.[^"\\]*)*"|[-\d.]+/g, quote) : text) ?? text;
}
