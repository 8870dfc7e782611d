/** Copies the data that leaves a node's memory, and finds the parts that no network or disk could carry. */
import { builtInTypeOf, hasJson } from '../base/built-in.ts';
import { isObject } from '../base/objects.ts';
import { hasPrivateFields, isInstance } from '../world/guards/user-objects.ts';
import type { NodeLoop } from './node-loop.ts';

export const isPromise = (value: unknown): boolean => isObject(value) && builtInTypeOf(value) === 'Promise';

const publicFieldsOf = (instance: object): object => ({ ...instance });

/** Returns the copy of a value for the engine. As with `structuredClone`, a class instance becomes plain data. */
export const copyMessage = <T>({ node }: NodeLoop, value: T): T =>
  typeof value === 'object' ? node.world.guards.copier.copy(value, publicFieldsOf) : value;

/** Returns the instance if it has no `toJSON()` that works. An exception must not become the outcome of an operation. */
function jsonOf(instance: object): unknown {
  try {
    return hasJson(instance) ? instance.toJSON() : instance;
  } catch {
    return instance;
  }
}

/**
 * Returns the copy of an operation's input or output. Checks compare these, so an instance with only private fields becomes
 * its `toJSON()`. Without one, it is a mistake in an input. An output may be anything that a call happens to return.
 */
export function copyObserved<T>(loop: NodeLoop, value: T, part: 'input' | 'output'): T {
  if (typeof value !== 'object') return value;
  return loop.node.world.guards.copier.copy(value, (instance) => {
    if (Object.keys(instance).length > 0 || !hasPrivateFields(instance)) return publicFieldsOf(instance);
    const json = jsonOf(instance);
    if (json !== instance) return json;
    if (part === 'input') {
      const text = `checks cannot compare the private fields of a ${instance.constructor.name} in an operation: give it a toJSON(), or use plain data`;
      loop.noteMisuse('private fields in an operation', text, loop.site());
    }
    return publicFieldsOf(instance);
  });
}

interface Field {
  /** The way from the whole value, such as `.jobs[0]`. */
  readonly path: string;
  readonly value: unknown;
  readonly isInInstance: boolean;
  replace(value: unknown): void;
}

/** Yields a value and everything in it, without recursion. */
function* fieldsOf(whole: Field): Generator<Field> {
  const fields = [whole];
  const seen = new Set<unknown>();
  for (const field of fields) {
    yield field;
    const { path, value: owner } = field;
    if (!isObject(owner) || ArrayBuffer.isView(owner) || seen.has(owner)) continue;
    seen.add(owner);
    const isInInstance = field.isInInstance || isInstance(owner);
    const add = (step: string, value: unknown, replace: Field['replace']): unknown =>
      fields.push({ path: path + step, value, isInInstance, replace });
    const type = builtInTypeOf(owner);
    const map = owner as Map<unknown, unknown>;
    const set = owner as Set<unknown>;
    if (type === 'Map') map.forEach((item, key) => add(`.get(${String(key)})`, item, (next) => map.set(key, next)));
    if (type === 'Set') set.forEach((item) => add('[…]', item, (next) => set.delete(item) && set.add(next)));
    for (const [key, item] of Object.entries(owner))
      add(Array.isArray(owner) ? `[${key}]` : `.${key}`, item, (next) => Reflect.set(owner, key, next));
  }
}

interface Origin {
  /** The user's code, if it is not on the stack. */
  readonly site?: Error | undefined;
  readonly flatten?: ((instance: object) => object) | undefined;
}

/**
 * Returns the copy of a message or a stored value. `kind` and `name` describe it, as in `the message` and `vote`.
 *
 * A promise lacks its `await`, and a function its call. In a class instance, either is a part of the object's behaviour, which no
 * network carries. Only a call of the function's copy is then an error.
 */
export function copyData<T>(loop: NodeLoop, value: T, kind: string, name: string, origin: Origin = {}): T {
  if (typeof value !== 'object' && typeof value !== 'function') return value;
  const { copier } = loop.node.world.guards;
  let copy: unknown = copier.copy(value, origin.flatten ?? publicFieldsOf);
  const { hasPromise, hasFunction } = copier;
  if (!hasPromise && !hasFunction) return copy as T;
  const placeOf = (path: string): string =>
    `${path === '' ? '' : `the field ${path.replace(/^\./, '')} of `}${kind} ${name}`;
  const functionAt = (path: string): string =>
    `${placeOf(path)} is a function, which cannot leave the node's memory: call it, or use plain data`;
  for (const { path, value: part, isInInstance } of fieldsOf({ path: '', value, isInInstance: false, replace() {} })) {
    if (isInInstance) continue;
    if (isPromise(part)) loop.reject(`${placeOf(path)} is a promise, whose value would be lost: await it first`);
    if (typeof part === 'function' && !path.endsWith('.toJSON'))
      loop.noteMisuse(`a function in ${kind}`, functionAt(path), origin.site ?? loop.site());
  }
  for (const field of fieldsOf({ path: '', value: copy, isInInstance: false, replace: (next) => void (copy = next) })) {
    if (typeof field.value !== 'function') continue;
    // A snapshot of the receiver's state may call it, as with `toJSON`.
    field.replace(function (this: unknown): unknown {
      const caller = loop.host.node?.eventLoop as NodeLoop | undefined;
      return caller === undefined ? { ...Object(this) } : caller.reject(functionAt(field.path));
    });
  }
  return copy as T;
}
