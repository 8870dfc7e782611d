/**
 * LWW-map: one last-write-wins register per field, so writes to different fields never conflict. Deleting a field
 * writes a tombstone that is kept permanently. This resembles a Cassandra row without garbage collection.
 */
import { byName } from '../../sim/index.ts';
import type { Crdt } from './crdt.ts';
import { later, neverWritten, stamped, type LwwState } from './lww-register.ts';

export type LwwMapState<T> = Readonly<Record<string, LwwState<T>>>;

/** An update to an LWW-map, which sets or deletes one field. */
export type LwwMapChange<T> =
  | { readonly f: 'put'; readonly field: string; readonly value: T }
  | { readonly f: 'delete'; readonly field: string };

/** Creates a last-write-wins map, a CRDT with one LWW-register per field. */
export const lwwMap = <T>(): Crdt<LwwMapState<T>, LwwMapChange<T>, Readonly<Record<string, T>>> => ({
  name: 'LWW-map',
  empty: () => ({}),
  apply(state, change, at) {
    const written = stamped(change.f === 'put' ? change.value : null, at);
    return { ...state, [change.field]: later(state[change.field] ?? neverWritten<T>(), written) };
  },
  merge(a, b) {
    const merged: Record<string, LwwState<T>> = { ...a };
    for (const field of Object.keys(b))
      merged[field] = later(merged[field] ?? neverWritten<T>(), b[field] as LwwState<T>);
    return merged;
  },
  value: (state) =>
    byName(
      Object.fromEntries(
        Object.entries(state).flatMap(([field, { value }]) => (value === null ? [] : [[field, value]])),
      ),
    ),
});
