/** The result of applying a client request to a table. */
import { canonicalJson, copyOf, reject, type MessageOf, type Payload } from '../../sim/index.ts';
import type { KvFound, KvProtocol, KvValue } from '../storage/kv-protocol.ts';
import type { Change, KvMessage } from './protocol.ts';

export interface Effect {
  readonly reply: unknown;
  /** The change to apply. Absent if the request changes nothing. */
  readonly change?: Pick<Change, 'key' | 'value'>;
}

type Requests = {
  readonly [M in KvMessage & MessageOf<KvProtocol>]: (
    rows: ReadonlyMap<string, KvValue>,
    payload: Payload<KvProtocol, M>,
  ) => Effect;
};

const REQUESTS: Requests = {
  get: (rows, { key }) => {
    const found: KvFound = rows.has(key) ? { found: true, value: copyOf(rows.get(key)) } : { found: false };
    return { reply: found };
  },
  put: (_rows, { key, value }) => ({ reply: {}, change: { key, value } }),
  cas: (rows, { key, from, to }) => {
    const swapped = canonicalJson(rows.get(key) ?? null) === canonicalJson(from ?? null);
    return { reply: { swapped }, ...(swapped ? { change: { key, value: to } } : {}) };
  },
  add: (rows, { key, by }) => {
    const before = rows.get(key) ?? 0;
    if (typeof before !== 'number') throw reject('not-a-number', `${key} holds ${canonicalJson(before)}`);
    return { reply: { value: before + by }, change: { key, value: before + by } };
  },
  remove: (rows, { key }) => ({ reply: {}, ...(rows.has(key) ? { change: { key } } : {}) }),
};

/**
 * Computes the response to a request and the change that it makes.
 * @throws CallError `not-a-number` if `add` finds a value that is not a number.
 */
export const effectOf = (rows: ReadonlyMap<string, KvValue>, message: KvMessage, payload: unknown): Effect =>
  (REQUESTS[message] as (rows: ReadonlyMap<string, KvValue>, payload: unknown) => Effect)(rows, payload);

/** Applies changes to a table. */
export function applyChanges(rows: Map<string, KvValue>, changes: readonly Pick<Change, 'key' | 'value'>[]): void {
  for (const { key, value } of changes) {
    if (value === undefined) rows.delete(key);
    else rows.set(key, copyOf(value));
  }
}
