/** Classifies the objects in the states and payloads of custom actors, without running their code. */
import { builtInTypeOf } from '../../base/built-in.ts';
import type { NodeRef } from '../actor.ts';

/** A `NodeRef` keeps its identity, so that `===` works on it. */
export const isNodeRef = (value: Partial<NodeRef>, nodes: readonly { readonly ref: NodeRef }[]): boolean =>
  typeof value.index === 'number' && nodes[value.index]?.ref === value;

/** Returns false for the records, arrays, Maps and Sets of any realm. */
export function isInstance(value: object): boolean {
  const prototype: object | null = Object.getPrototypeOf(value);
  if (prototype === Object.prototype || prototype === null || Array.isArray(value)) return false;
  if (Object.getPrototypeOf(prototype) === null) return false;
  return !(Object.hasOwn(prototype, Symbol.toStringTag) && ['Map', 'Set'].includes(builtInTypeOf(value)));
}

export const isGetter = (owner: object, key: string): boolean =>
  Object.getOwnPropertyDescriptor(owner, key)?.get !== undefined;

/** Matches the use of a private field, and the helpers to which TypeScript, Babel and esbuild compile it. */
const PRIVATE_FIELD = /this\.#|_classPrivateField|__private(?:Get|Set|Add)/;

/** Reflection cannot list private fields, so this reads the source of the object's classes. */
export function hasPrivateFields(instance: object): boolean {
  for (let type: unknown = instance.constructor; typeof type === 'function'; type = Object.getPrototypeOf(type))
    if (PRIVATE_FIELD.test(Function.prototype.toString.call(type))) return true;
  return false;
}
