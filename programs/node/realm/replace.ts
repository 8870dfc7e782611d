/** Replaces the methods and classes of the realm while keeping their names and attributes. */
import { standIns } from '../../../sim/base/stand-ins.ts';

export type Method = (this: unknown, ...args: unknown[]) => unknown;

const { defineProperty } = Reflect;

/** Replaces a method with the function that `wrap` returns for the original. An absent method stays absent. */
export function replaceMethod(
  owner: object,
  name: string,
  wrap: (original: Method) => (this: never, ...args: never[]) => unknown,
): void {
  const original = (owner as Record<string, Method | undefined>)[name];
  if (typeof original !== 'function') return;
  const value = wrap(original);
  defineProperty(value, 'name', { value: original.name });
  defineProperty(value, 'length', { value: original.length });
  standIns.add(value);
  defineProperty(owner, name, { value });
}

/** Replaces a class with one that has the same prototype and passes its arguments through `adjust`. */
export function adjustArguments(owner: object, name: string, adjust: (args: unknown[]) => unknown[]): void {
  const original = (owner as Record<string, Method | undefined>)[name];
  if (original === undefined) return;
  const value: Method = new Proxy(original, {
    apply: (target, self, args) => Reflect.apply(target, self, adjust(args)),
    construct: (target, args, derived) => Reflect.construct(target, adjust(args), derived === value ? target : derived),
  });
  defineProperty(original.prototype as object, 'constructor', { value });
  standIns.add(value);
  defineProperty(owner, name, { value });
}
