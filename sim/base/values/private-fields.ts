/** Lists the fields of instances, including their private ones. */
import { builtInTypeOf, factsOf, HANDLE } from './kinds.ts';
import { PrivateFieldReader, type Entry } from './private-field-reader.ts';

/** It is null in a browser, and where Node forbids the inspector. */
let reader: PrivateFieldReader | null | undefined;

/** Returns the private fields of an instance or a class, with their `#`. */
export function privateEntriesOf(owner: object): readonly Entry[] {
  try {
    reader ??= reader === null ? null : new PrivateFieldReader(globalThis.process);
  } catch {
    reader = null;
  }
  return reader?.entriesOf(owner) ?? [];
}

/** Returns the public and private fields of an instance with hidden state, or undefined if that cannot be read. */
export function allFieldsOf(instance: object): Record<string, unknown> | undefined {
  if (HANDLE in (instance.constructor ?? {})) return {};
  const { hasPrivateFields, isNative } = factsOf(instance);
  const type = builtInTypeOf(instance);
  // The private fields of the platform's classes are not their contents.
  return !hasPrivateFields || isNative || (type !== 'Object' && type in globalThis)
    ? undefined
    : namedFieldsOf(instance);
}

/** Returns the fields that are not the items of an array, or undefined if the private ones cannot be read. */
export function namedFieldsOf(instance: object): Record<string, unknown> | undefined {
  const { hasPrivateFields, hasCompiledFields } = factsOf(instance);
  const entries = hasPrivateFields && !hasCompiledFields ? privateEntriesOf(instance) : [];
  if (hasPrivateFields && entries.length === 0) return undefined;
  const isItem = (key: string): boolean => Array.isArray(instance) && /^\d+$/.test(key);
  const fields = Object.entries(Object.getOwnPropertyDescriptors(instance)).filter(([key]) => !isItem(key));
  const all = new Map(fields.flatMap(([key, { value, enumerable }]) => (enumerable ? [[key, value] as const] : [])));
  // A field has the name by which a check reads it, which is usually that of its getter.
  for (const [name, value] of entries) {
    let key = name.slice(1);
    while (all.has(key)) key = `#${key}`;
    all.set(key, value);
  }
  return Object.fromEntries([...all].filter(([, value]) => typeof value !== 'function'));
}
