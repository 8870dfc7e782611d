/** Lets a load generator save, restore and compare the data of the services within a run, without virtual time. */
import type { Micros } from '../../../sim/index.ts';

/** A row, or the parts of a key's value, a message or a call. Values are JSON data. Times are ISO 8601 strings. */
export type Row = Readonly<Record<string, unknown>>;

/** The net change of one item. A new item has no `before`, and a removed one has no `after`. */
export interface Change {
  /** A table, the pattern of a key such as `cart:*`, a bucket, a queue, a topic, `mail`, or the route of a stub. */
  readonly table: string;
  /** The item's identity within the table, such as `id = 3` or `cart:17`. Messages and rows without a key have none. */
  readonly key?: string;
  readonly before?: Row;
  readonly after?: Row;
  /** The time that is left of an item that expires. */
  readonly expiresIn?: Micros;
}

/** A state that can be restored until an older one is. */
export interface SavedState {
  /** Returns the committed changes since the state was saved or last restored. */
  changes(): readonly Change[];
  /** Connections stay open. Generators of ids keep their values, and an item that expires has the time that it had left. */
  restore(): void;
}

export interface ServiceState {
  /**
   * `tables` and `keys` hold data that programs read and change. `messages` are delivered at least once, and `mail` and
   * `calls` have left the system. For these three, each item that was sent is a change, even if it has been consumed.
   */
  readonly kind: 'tables' | 'keys' | 'objects' | 'messages' | 'mail' | 'calls';
  /** @throws UnrestorableState, as do the methods of the result. */
  save(): SavedState;
  /**
   * Describes each addition to the schema that `save`, `changes` or `restore` has found. Additions are never undone, so
   * the execution that has made one can differ from its repetitions.
   */
  readonly additions?: readonly string[];
  /** Deletes keys as an eviction does. Returns the time that was left of each that existed, which can be infinite. */
  evict?(keys: readonly string[]): readonly Micros[];
}

/** The message says what cannot be saved or restored, and why. */
export class UnrestorableState extends Error {}

const states = new WeakMap<object, (readonly [service: string, state: ServiceState | undefined])[]>();

/** `state` is undefined for a service that cannot save its data. A service can be added several times. */
export function addServiceState(world: object, service: string, state: ServiceState | undefined): void {
  states.set(world, [...serviceStatesIn(world), [service, state]]);
}

export const serviceStatesIn = (world: object): readonly (readonly [string, ServiceState | undefined])[] =>
  states.get(world) ?? [];
