/** Watches the methods and properties of a package's objects, and leaves their results unchanged. */

type Method = (this: object, ...args: unknown[]) => unknown;

/** Follows a path of properties, any of which may be missing. */
export const at = <T = unknown>(from: unknown, ...path: readonly PropertyKey[]): T | undefined =>
  path.reduce((value, key) => (value as Record<PropertyKey, unknown> | undefined)?.[key], from) as T | undefined;

/** An unknown version of a package may have other internals. That must cost only the observation. */
export function ifPossible<T>(observe: () => T): T | undefined {
  try {
    return observe();
  } catch {
    return undefined;
  }
}

/** Runs before a call. It can return a function that gets the result, and that may return a watched one instead. */
type Enter = (self: object, args: unknown[]) => ((result: unknown) => unknown) | void;

/** Returns a function with the same name, length and properties. */
export function watchedFunction(original: unknown, enter: Enter): Method {
  function watched(this: object, ...args: unknown[]): unknown {
    const leave = ifPossible(() => enter(this, args));
    const result = Reflect.apply(original as Method, this, args);
    return (leave && ifPossible(() => leave(result))) ?? result;
  }
  const { name, length } = original as Method;
  return Object.defineProperties(Object.assign(watched, original), {
    name: { value: name },
    length: { value: length },
  });
}

export function watchMethod(holder: unknown, name: string, enter: Enter): void {
  const method = at(holder, name);
  if (typeof method === 'function') Reflect.set(holder as object, name, watchedFunction(method, enter));
}

const descriptorOf = (holder: object | null, name: string): PropertyDescriptor | undefined =>
  holder === null
    ? undefined
    : (Object.getOwnPropertyDescriptor(holder, name) ?? descriptorOf(Reflect.getPrototypeOf(holder), name));

/** Passes each value that is read from a property through `watch`. `prototype` is the one that `holder` will have. */
export function watchProperty(
  holder: object,
  name: string,
  watch: (value: unknown) => unknown,
  prototype: object | null = Reflect.getPrototypeOf(holder),
): void {
  const own = Object.getOwnPropertyDescriptor(holder, name);
  const original = own ?? descriptorOf(prototype, name) ?? {};
  let value: unknown = original.value;
  const store = (given: unknown): void => {
    value = given;
    Reflect.defineProperty(holder, name, { enumerable: true });
  };
  const set = original.get === undefined ? store : original.set;
  Reflect.defineProperty(holder, name, {
    configurable: true,
    enumerable: own?.enumerable ?? false,
    get: () => watch(original.get === undefined ? value : original.get.call(holder)),
    ...(set && { set }),
  });
}
