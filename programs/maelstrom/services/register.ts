/** The requests that all key-value services share, applied to the value of one key. */
import { errorBody } from '../protocol/errors.ts';
import { excerptOf, identityOf, type Json } from '../protocol/json.ts';
import type { Body } from '../protocol/message.ts';

export interface Applied {
  readonly reply: Body;
  /** The value to store, if the request writes. */
  readonly written?: Json;
}

export const isKvRequest = ({ type }: Body): boolean => type === 'read' || type === 'write' || type === 'cas';

/** Returns the key of a request for use in a Map. A key may be any JSON value. */
export const keyOf = ({ key = null }: Body): string => identityOf(key);

export const isSame = (a: Json | undefined, b: Json): boolean =>
  a === b || (typeof a === 'object' && identityOf(a) === identityOf(b));

/** Applies a read, write or compare-and-set. `current` is undefined if the key does not exist. */
export function applyRequest(request: Body, current: Json | undefined): Applied {
  const { type, value = null, from = null, to = null, create_if_not_exists: creates } = request;
  if (type === 'write') return { reply: { type: 'write_ok' }, written: value };
  if (current === undefined && (type === 'read' || (creates ?? false) === false))
    return { reply: errorBody('key-does-not-exist', 'key does not exist') };
  if (type === 'read') return { reply: { type: 'read_ok', value: current } };
  if (current === undefined || isSame(current, from)) return { reply: { type: 'cas_ok' }, written: to };
  return { reply: errorBody('precondition-failed', `current value ${excerptOf(current)} is not ${excerptOf(from)}`) };
}
