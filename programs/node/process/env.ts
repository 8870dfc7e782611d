/** `process.env`, which converts every value to a string. */

const invalidDescriptor = (problem: string): Error =>
  Object.assign(new TypeError(`'process.env' ${problem}`), { code: 'ERR_INVALID_OBJECT_DEFINE_PROPERTY' });

/** The C library ends a string at its first null character. */
const truncated = (text: string): string => text.split('\0', 1)[0] as string;

export function makeEnv(initial: Readonly<Record<string, string>>): Record<string, string | undefined> {
  const set = (target: object, key: string | symbol, given: unknown): boolean => {
    // A template literal throws a TypeError for a symbol, as Node does.
    const name = truncated(`${key as string}`);
    const value = truncated(`${given as string}`);
    // setenv rejects these names, and Node ignores its error.
    if (name === '' || name.includes('=')) return true;
    return Reflect.defineProperty(target, name, { value, writable: true, enumerable: true, configurable: true });
  };
  const env: Record<string, string | undefined> = new Proxy(
    { ...initial },
    {
      // An object that inherits from `process.env` gets a property of its own.
      set: (target, key, value, receiver) =>
        receiver === env ? set(target, key, value) : Reflect.set(target, key, value, receiver),
      defineProperty(target, key, descriptor) {
        if ('get' in descriptor || 'set' in descriptor)
          throw invalidDescriptor('does not accept an accessor(getter/setter) descriptor');
        if (!('value' in descriptor && descriptor.configurable && descriptor.writable && descriptor.enumerable))
          throw invalidDescriptor('only accepts a configurable, writable, and enumerable data descriptor');
        return set(target, key, descriptor.value);
      },
      preventExtensions: () => false,
    },
  );
  return env;
}
