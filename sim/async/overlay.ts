/** Gives each boot its own view of an object of the host, such as `globalThis` or `process.env`. */
import { SetUpError } from '../base/errors.ts';
import type { SimulatedHost } from '../world/host/simulated-host.ts';

export type Key = string | symbol;

/** Defines properties, and returns the function that restores the earlier ones. */
export function override(object: object, descriptors: PropertyDescriptorMap): () => void {
  const keys = Reflect.ownKeys(descriptors);
  const before = keys.map((key) => Object.getOwnPropertyDescriptor(object, key));
  for (const key of keys) Reflect.defineProperty(object, key, { configurable: true, ...descriptors[key] });
  return () => keys.forEach((key, i) => restore(object, key, before[i]));
}

export function restore(object: object, key: Key, descriptor: PropertyDescriptor | undefined): void {
  if (descriptor === undefined) Reflect.deleteProperty(object, key);
  else Reflect.defineProperty(object, key, descriptor);
}

/** The object of the host behind the views of one run. */
export class SharedObject {
  /** The last view that has changed each property. */
  private readonly writers = new Map<Key, object>();
  /** The properties that a boot has read without seeing another's change. No single value is right for these. */
  private readonly diverged = new Set<Key>();
  protected readonly host: SimulatedHost;
  private readonly name: string;
  readonly base: object;

  constructor(host: SimulatedHost, name: string, base: object) {
    this.host = host;
    this.name = name;
    this.base = base;
  }

  get isChanged(): boolean {
    return this.writers.size > 0;
  }

  isChangedAt(key: Key): boolean {
    return this.writers.has(key);
  }

  /** Returns the value for code that has no view, such as a check. It would otherwise never see what it looks for. */
  readOutside(key: Key): unknown {
    const name = `${this.name}.${String(key)}`;
    const remedy = 'pass the value to node.show, and read it with view.state';
    if (this.diverged.has(key))
      throw new SetUpError(name, 'a read outside the nodes', `none, because each boot has its own value: ${remedy}`);
    return Reflect.get(this.writers.get(key) as object, key);
  }

  /** Returns the property as it is without the changes of the nodes. */
  protected descriptorOf(key: Key): PropertyDescriptor | undefined {
    return Object.getOwnPropertyDescriptor(this.base, key);
  }

  protected has(key: Key): boolean {
    return key in this.base;
  }

  protected get(key: Key): unknown {
    return Reflect.get(this.base, key);
  }

  /** Called before the first change of a property in the run. */
  protected changes(_key: Key): void {}

  /** Converts a value that is assigned. */
  protected stored(value: unknown): unknown {
    return value;
  }

  /** Returns a view that reads through to the host's object, and keeps its changes in `own`. */
  view(own: object, changed: (key: Key) => void = () => {}): object {
    const deleted = new Set<Key>();
    const isInherited = (key: Key): boolean => {
      if (Object.hasOwn(own, key) || deleted.has(key)) return false;
      if (this.writers.has(key)) this.diverged.add(key);
      return true;
    };
    const change = (key: Key, isDone: boolean): boolean => {
      if (!this.writers.has(key)) this.changes(key);
      this.writers.set(key, view);
      changed(key);
      return isDone;
    };
    const inherited = (key: Key): PropertyDescriptor | undefined => {
      const descriptor = deleted.has(key) ? undefined : this.descriptorOf(key);
      if (descriptor?.get === undefined) return descriptor && { ...descriptor, configurable: true };
      // The host's setter would change the host's value.
      const set = (value: unknown): void => void Reflect.defineProperty(view, key, { ...DATA, value });
      return { ...descriptor, configurable: true, get: () => this.get(key), set };
    };
    const view: object = new Proxy(own, {
      has: (_, key) => (isInherited(key) ? this.has(key) : key in own),
      get: (_, key) => (isInherited(key) ? this.get(key) : Reflect.get(own, key, view)),
      set: (_, key, value, self) => {
        if (self !== view) return Reflect.set(own, key, value, self);
        if (!Object.hasOwn(own, key)) Reflect.defineProperty(own, key, DATA);
        return change(key, Reflect.set(own, key, this.stored(value)));
      },
      defineProperty: (_, key, descriptor) => {
        const before = Object.hasOwn(own, key) ? undefined : inherited(key);
        if (before !== undefined) Reflect.defineProperty(own, key, before);
        return change(key, Reflect.defineProperty(own, key, descriptor));
      },
      deleteProperty: (_, key) => change(key, deleted.add(key) && Reflect.deleteProperty(own, key)),
      getOwnPropertyDescriptor: (_, key) => Object.getOwnPropertyDescriptor(own, key) ?? inherited(key),
      ownKeys: () => {
        const keys = Reflect.ownKeys(this.base).filter((key) => !deleted.has(key) && this.has(key));
        return [...new Set([...keys, ...Reflect.ownKeys(own)])];
      },
      getPrototypeOf: () => Object.getPrototypeOf(this.base),
    });
    return view;
  }
}

export const DATA = { value: undefined, writable: true, enumerable: true, configurable: true } as const;
