/** Adds private data to objects that another module owns. */

/** A function that returns its argument, as a base class, lets a subclass add a private field to any object. */
export const Existing = function (object: object): object {
  return object;
} as unknown as new (object: object) => object;

class Holder extends Existing {
  readonly #values = new Map<object, unknown>();

  static valuesOf(owner: object): Map<object, unknown> | undefined {
    return #values in owner ? owner.#values : undefined;
  }
}

/**
 * Like a `WeakMap`, for values that refer to the world of a run. V8's minor collections keep every value of a `WeakMap`, so each
 * finished world would be copied to the old generation.
 */
export class Attachment<K extends object, V> {
  get(owner: K): V | undefined {
    return Holder.valuesOf(owner)?.get(this) as V | undefined;
  }

  set(owner: K, value: V): void {
    (Holder.valuesOf(owner) ?? Holder.valuesOf(new Holder(owner)))?.set(this, value);
  }

  getOrInsertComputed(owner: K, create: () => V): V {
    let value = this.get(owner);
    if (value === undefined) this.set(owner, (value = create()));
    return value;
  }
}
