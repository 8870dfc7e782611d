/** Maelstrom's error codes. A definite error means that the operation did not happen and never will. */
import type { Json } from './json.ts';
import type { Body } from './message.ts';

const CODES = {
  timeout: 0,
  'node-not-found': 1,
  'not-supported': 10,
  'temporarily-unavailable': 11,
  'malformed-request': 12,
  crash: 13,
  abort: 14,
  'key-does-not-exist': 20,
  'key-already-exists': 21,
  'precondition-failed': 22,
  'txn-conflict': 30,
} as const;

type ErrorName = keyof typeof CODES;

const NAMES = new Map<Json | undefined, string>(Object.entries(CODES).map(([name, code]) => [code, name]));

/** Returns the name of an error code, or undefined for a custom code. */
export const errorNameOf = (code: Json | undefined): string | undefined => NAMES.get(code);

/** Returns whether the code is definite. Custom codes are indefinite. */
export const isDefinite = (code: Json | undefined): boolean =>
  NAMES.has(code) && code !== CODES.timeout && code !== CODES.crash;

export const errorBody = (name: ErrorName, text: string): Body => ({ type: 'error', code: CODES[name], text });
