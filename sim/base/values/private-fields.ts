/**
 * Reads the private fields of an instance through V8's inspector, which responds synchronously on the same thread. It runs no
 * getter, and costs about 0.1 ms.
 */
import { builtInTypeOf, factsOf, HANDLE } from './kinds.ts';

/** The inspector's form of a value. */
interface Remote {
  readonly type?: string;
  readonly objectId?: string;
  readonly value?: unknown;
  readonly unserializableValue?: string;
}

type Entry = readonly [name: string, value: unknown];

const KEY = 'orrery.privateFields';
const GROUP = { objectGroup: KEY };

class Reader {
  private readonly session;
  /** Values pass to and from the inspector through it. */
  private readonly slot = { values: [] as unknown[] };
  private readonly objectId: string | undefined;

  constructor({ getBuiltinModule }: NodeJS.Process) {
    this.session = new (getBuiltinModule('node:inspector').Session)();
    this.session.connect();
    // The inspector evaluates in the main context, which is not that of a test in Jest.
    const holder = getBuiltinModule('node:vm').runInThisContext('Symbol') as object;
    Reflect.set(holder, KEY, this.slot);
    this.objectId = this.post<{ result: Remote }>('Runtime.evaluate', {
      expression: `Symbol['${KEY}']`,
    }).result.objectId;
    Reflect.deleteProperty(holder, KEY);
  }

  private post<T>(method: string, params: object): T {
    let response: unknown;
    this.session.post(method, params, (_, result) => (response = result));
    return response as T;
  }

  private call(functionDeclaration: string, values: readonly Remote[] = []): Remote {
    const params = { objectId: this.objectId, functionDeclaration, arguments: values, ...GROUP };
    return this.post<{ result: Remote }>('Runtime.callFunctionOn', params).result;
  }

  entriesOf(owner: object): readonly Entry[] {
    this.slot.values = [owner];
    const { objectId } = this.call('function () { return this.values[0]; }');
    const { privateProperties = [] } = this.post<{ privateProperties?: { name: string; value?: Remote }[] }>(
      'Runtime.getProperties',
      { objectId, ownProperties: true, nonIndexedPropertiesOnly: true },
    );
    const fields = privateProperties.flatMap(({ name, value }) => (value === undefined ? [] : { name, value }));
    const remotes = fields.map(({ value }) => value);
    this.call('function (...values) { this.values = values; }', remotes);
    this.post('Runtime.releaseObjectGroup', GROUP);
    const values = this.slot.values.splice(0);
    return fields.map(({ name }, i) => [name, values[i]]);
  }
}

/** It is null in a browser, and where Node forbids the inspector. */
let reader: Reader | null | undefined;

/** Returns the private fields of an instance or a class, with their `#`. */
export function privateEntriesOf(owner: object): readonly Entry[] {
  try {
    reader ??= reader === null ? null : new Reader(globalThis.process);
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
