/** Changes one property of the host, and restores it. */
import type { HostFunction, Replacement } from './functions.ts';

export type Properties = Record<string, unknown>;

/** Returns the object or the prototype that has the property. */
export function holderOf(given: Properties, key: string): Properties | undefined {
  let object: Properties | null = given;
  while (object !== null && !Object.hasOwn(object, key)) object = Object.getPrototypeOf(object);
  return object ?? undefined;
}

/** Puts a wrapper in the place of a function, and takes it back. Every run does both, so each slot keeps its last patch. */
export class Patch {
  readonly object: Properties;
  readonly found: HostFunction;
  readonly wrapper: HostFunction;
  private readonly key: string;
  private readonly isGetter: boolean;
  /** Libraries compare the constructor of an object with the global class, so that is replaced too. */
  private readonly instances: Properties | undefined;

  constructor(object: Properties, key: string, replacement: Replacement, found: HostFunction, wrapper: HostFunction) {
    this.object = object;
    this.key = key;
    this.found = found;
    this.wrapper = wrapper;
    this.isGetter = replacement.isGetter === true;
    const { prototype } = found as { prototype?: Properties };
    this.instances =
      (replacement.construct ?? replacement.create) && prototype?.constructor === found ? prototype : undefined;
  }

  /** Returns false if the property is read-only. */
  apply(): boolean {
    try {
      this.set(this.wrapper);
      if (this.instances !== undefined) this.instances['constructor'] = this.wrapper;
      return true;
    } catch {
      return false;
    }
  }

  /** A function that the run itself has put there stays. */
  undo(): void {
    if (this.instances !== undefined) this.instances['constructor'] = this.found;
    if (this.isGetter || this.object[this.key] === this.wrapper) this.set(this.found);
  }

  private set(value: HostFunction): void {
    if (this.isGetter) Object.defineProperty(this.object, this.key, { get: value });
    else this.object[this.key] = value;
  }
}
