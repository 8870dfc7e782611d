/**
 * Classifies objects without running their code. The files of this folder share one model of values:
 *
 * - Records, arrays, Maps, Sets and binary data are containers.
 * - A built-in object, such as a Date or a URL, has contents that are no properties (built-in.ts).
 * - A class instance is its public fields.
 * - An instance with hidden state is its `toJSON()`. Without one, its private fields can be read, but not copied.
 */

/** Returns `Date`, `RegExp` and so on. Unlike `instanceof`, it also works for the objects of another realm, as in Jest. */
export const builtInTypeOf = (value: object): string => Object.prototype.toString.call(value).slice(8, -1);

export const hasJson = (value: object): value is { toJSON(): unknown } =>
  typeof (value as { readonly toJSON?: unknown }).toJSON === 'function';

export const isPlainRecord = (value: object): value is Record<string, unknown> => {
  const prototype: unknown = Object.getPrototypeOf(value);
  return prototype === Object.prototype || prototype === null;
};

/** Returns false for the records, arrays, Maps and Sets of any realm. */
export function isInstance(value: object): boolean {
  const prototype: object | null = Object.getPrototypeOf(value);
  if (prototype === Object.prototype || prototype === null || Array.isArray(value)) return false;
  if (Object.getPrototypeOf(prototype) === null) return false;
  return !(Object.hasOwn(prototype, Symbol.toStringTag) && ['Map', 'Set'].includes(builtInTypeOf(value)));
}

const CONTAINERS = ['Array', 'Map', 'Set', 'Error'];

/** Returns whether the class of an object extends a built-in one with contents, so that it can have fields beside them. */
export const extendsContainer = (value: object): boolean =>
  value.constructor !== Object &&
  value.constructor !== Array &&
  CONTAINERS.includes(builtInTypeOf(value)) &&
  !CONTAINERS.includes(value.constructor?.name);

export const isGetter = (owner: object, key: string): boolean =>
  Object.getOwnPropertyDescriptor(owner, key)?.get !== undefined;

/** Returns the name of an object's class, for a message. */
export function classNameOf(value: object): string {
  const type = builtInTypeOf(value);
  return type === 'Object' || extendsContainer(value) ? value.constructor?.name || 'object' : type;
}

/** What the source of a class and of its ancestors shows. Reflection cannot list private members. */
interface ClassFacts {
  readonly hasPrivateMembers: boolean;
  readonly hasPrivateFields: boolean;
  /** Set if TypeScript, Babel or esbuild has compiled them to WeakMaps. */
  readonly hasCompiledFields: boolean;
  readonly hasGetters: boolean;
  /** Set if it extends a class whose state is in native code. */
  readonly isNative: boolean;
}

const COMPILED_FIELD = /_classPrivateField|__private(?:Get|Set|Add)/;
const PRIVATE_USE = /\.(#[\p{ID_Continue}$]+)/gu;
/** A declaration that is neither a method nor static. */
const PRIVATE_FIELD = /(?<!\.|\bstatic\s)#[\p{ID_Continue}$]+(?=\s*[=;}]|\s*\n)/gu;

function factsOfClass(given: unknown): ClassFacts {
  const sources: string[] = [];
  let hasGetters = false;
  for (let type = given; typeof type === 'function' && type.prototype; type = Object.getPrototypeOf(type)) {
    sources.push(Function.prototype.toString.call(type));
    const prototype = type.prototype as object;
    hasGetters ||= Object.getOwnPropertyNames(prototype).some((key) => key !== '__proto__' && isGetter(prototype, key));
  }
  const source = sources.join('\n');
  const used = new Set(Array.from(source.matchAll(PRIVATE_USE), ([, name]) => name));
  const hasCompiledFields = COMPILED_FIELD.test(source);
  const hasPrivateFields = hasCompiledFields || (source.match(PRIVATE_FIELD) ?? []).some((name) => used.has(name));
  const isNative = sources.some((one) => /^function (?!Object\()\w*\(\) \{ \[native code\] \}$/.test(one));
  const hasPrivateMembers = hasPrivateFields || used.size > 0;
  return { hasPrivateMembers, hasPrivateFields, hasCompiledFields, hasGetters, isNative };
}

const classes = new WeakMap<object, ClassFacts>();

export const factsOf = (instance: object): ClassFacts =>
  classes.getOrInsertComputed(Object.getPrototypeOf(instance) ?? instance, () => factsOfClass(instance.constructor));

/**
 * Returns whether the public fields of an instance are not all of its state. Without any, the state may be native, in symbols or
 * in a WeakMap behind getters.
 */
export function hasHiddenState(instance: object): boolean {
  const { hasPrivateFields, hasGetters } = factsOf(instance);
  if (hasPrivateFields) return true;
  if (Object.keys(instance).length > 0) return false;
  return hasGetters || builtInTypeOf(instance) !== 'Object' || Object.getOwnPropertySymbols(instance).length > 0;
}

/** A static field with this key marks a class of the engine that a state may hold, such as a timer. It has no data to show. */
export const HANDLE: unique symbol = Symbol.for('orrery.handle');
