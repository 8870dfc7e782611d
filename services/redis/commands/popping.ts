/** Pops from the first of several keys that has elements, and blocks if none has. */
import type { Call } from '../core/call.ts';
import type { Collection } from '../data/value.ts';
import { NIL_ARRAY, type Reply } from '../protocol/reply.ts';

/** `timeout` is undefined for a command that never blocks. */
export function popFirst<T extends Collection>(
  call: Call,
  type: new () => T,
  keys: readonly string[],
  timeout: number | undefined,
  pop: (call: Call, key: string, collection: T) => Reply,
): Reply {
  for (const key of keys) {
    const collection = call.get(key, type);
    if (collection !== undefined) return pop(call, key, collection);
  }
  if (timeout === undefined || !call.mayBlock) return NIL_ARRAY;
  const serve = (later: Call, key: string): Reply | undefined => {
    const value = later.value(key);
    return value instanceof type ? pop(later, key, value) : undefined;
  };
  return call.block({ reason: 'an element', timeout, keys, serve });
}
