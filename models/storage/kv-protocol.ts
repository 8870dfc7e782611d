/**
 * The protocol of key-value stores. Clients use it, and so do caches, rate limiters and load balancers in front of a
 * store.
 */

/** Any JSON value. The models compare values by their canonical JSON. */
export type KvValue = unknown;

/** The response to a `get`. */
export interface KvFound {
  readonly found: boolean;
  /** The value. Absent if the key was not found. */
  readonly value?: KvValue;
}

/** The messages of a key-value store. */
export interface KvProtocol {
  get(payload: { readonly key: string }): KvFound;
  put(payload: { readonly key: string; readonly value: KvValue }): Record<never, never>;
  /** Compare-and-set: writes `to` if the current value is `from`. A `from` of null also matches a missing key. */
  cas(payload: { readonly key: string; readonly from: KvValue; readonly to: KvValue }): { readonly swapped: boolean };
  /** Adds to a number. A missing key counts as 0. */
  add(payload: { readonly key: string; readonly by: number }): { readonly value: number };
  remove(payload: { readonly key: string }): Record<never, never>;
  health(payload: Record<never, never>): { readonly ok: true };
}
