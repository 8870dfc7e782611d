/**
 * Copies the values that leave a node's memory, so that two nodes, or a node and its disk, never hold the same mutable object.
 *
 * Like `structuredClone`, it copies each object once, and so keeps shared references and cycles. The children of a deep
 * object are copied later, so that the stack cannot overflow.
 */
import { isObject } from '../objects.ts';
import { copyBuiltIn, copyNative, INNER_ERRORS } from './built-in.ts';
import { UNREADABLE } from './json.ts';
import { builtInTypeOf, classNameOf, extendsContainer, factsOf, hasHiddenState, hasJson, isInstance } from './kinds.ts';
import { allFieldsOf } from './private-fields.ts';

/** Up to this number of objects, a linear search is faster than a map. */
const FEW = 24;
const MAX_RECURSION = 50;

/**
 * What becomes of a class instance:
 *
 * - `kept`: it is not copied. The engine's own envelopes need that.
 * - `cloned`: the copy has the same class.
 * - `flattened`: the copy is plain data, as with `structuredClone`.
 * - `recorded`: the same, for the history. Only checks read it, so it has the private fields too.
 */
export type Instances = 'kept' | 'cloned' | 'flattened' | 'recorded';

/** The objects of an engine that need other treatment. */
export interface CopyRules {
  /** Returns the object to copy instead, such as the target of a proxy. */
  readonly unwrapped: ((value: object) => object) | undefined;
  keepsIdentity(value: object): boolean;
  /** Copies an instance of one of the engine's classes, and returns undefined for any other. */
  copyOwn(instance: object, copy: (part: unknown) => unknown): object | undefined;
}

const isReference = (value: unknown): boolean => typeof value === 'object' || typeof value === 'function';

const isPrivateContainer = (value: object): boolean => extendsContainer(value) && factsOf(value).hasPrivateFields;

const ERRORS = [EvalError, RangeError, ReferenceError, SyntaxError, TypeError, URIError, Error];

/** Adds the named fields of an array to its copy, and returns whether it may have any. Listing the keys is slow. */
function withFields(source: readonly unknown[], copy: unknown[]): boolean {
  // A hole could make up for a field in the count.
  if (Object.values(source).length === source.length && !source.includes(undefined)) return false;
  Object.defineProperties(copy, ownFields(source));
  return true;
}

const ownFields = (source: object): PropertyDescriptorMap =>
  Object.fromEntries(
    Object.entries(source).map(([key, value]) => [
      key,
      { value, writable: true, enumerable: true, configurable: true },
    ]),
  );

/** A small Buffer is a part of a pool that holds unrelated data, so only its own bytes are copied. */
const isBuffer = (view: ArrayBufferView): boolean => 'readUInt8' in view;

/** Returns the view's class, or for a subclass the built-in one, whose constructor has the usual parameters. */
function builtInClassOf(view: ArrayBufferView): new () => object {
  const name = builtInTypeOf(view);
  let type = view.constructor;
  while (type.name !== name && Object.getPrototypeOf(type) !== null) type = Object.getPrototypeOf(type);
  return type as new () => object;
}

/** As in `structuredClone`, the class follows from the name. */
function errorLike(source: object): Error {
  const { name, message, stack } = source as Error;
  const Type = ERRORS.find((type) => type.name === name) ?? Error;
  const copy = new Type(Object.hasOwn(source, 'message') ? message : undefined);
  for (const key of INNER_ERRORS.filter((one) => Object.hasOwn(source, one)))
    Object.defineProperty(copy, key, { value: Reflect.get(source, key), writable: true, configurable: true });
  Reflect.set(copy, 'stack', stack);
  return copy;
}

function containerLike(source: object, type: string): object {
  if (type === 'Error') return errorLike(source);
  return type === 'Map' ? new Map(source as Map<unknown, unknown>) : new Set(source as Set<unknown>);
}

const ofSameClass = (copy: object, source: object): object =>
  Object.setPrototypeOf(copy, Object.getPrototypeOf(source));

/** Returns the instance if it has no `toJSON()` that works. An exception must not become the outcome of an operation. */
function jsonOf(instance: object): unknown {
  try {
    return hasJson(instance) ? instance.toJSON() : instance;
  } catch {
    return instance;
  }
}

export class Copier {
  /** Whether the last value has a function. Its copy has the same one. */
  hasFunction = false;
  /** The instances of the last value whose hidden state could not be copied. */
  readonly uncopied: object[] = [];
  private readonly rules: CopyRules | undefined;
  private instances: Instances = 'kept';
  private objects = 0;
  private readonly sources: object[] = [];
  private readonly copies: unknown[] = [];
  private depth = 0;
  private bySource: Map<object, unknown> | undefined = undefined;
  /** The copies whose children are still those of the source. */
  private readonly unfinished: object[] = [];

  constructor(rules?: CopyRules) {
    this.rules = rules;
  }

  copy<T>(value: T, instances: Instances): T {
    this.objects = 0;
    this.hasFunction = false;
    if (this.uncopied.length > 0) this.uncopied.length = 0;
    this.depth = 0;
    this.bySource = undefined;
    this.instances = instances;
    const copy = this.any(value);
    while (this.unfinished.length > 0) this.finish(this.unfinished.pop() as object);
    return copy as T;
  }

  private any(given: unknown): unknown {
    if (!isObject(given)) {
      this.hasFunction ||= typeof given === 'function';
      return given;
    }
    const { rules } = this;
    const value = rules?.unwrapped?.(given) ?? given;
    if (!Array.isArray(value) && rules?.keepsIdentity(value) === true) return value;
    const known = this.find(value);
    if (known !== undefined) return known;
    if (this.depth < MAX_RECURSION) {
      if (Array.isArray(value) && !isPrivateContainer(value)) return this.list(value);
      if (value.constructor === Object) return this.record(value);
    }
    const copy = this.shallow(value);
    this.remember(value, copy);
    return copy;
  }

  private list(source: readonly unknown[]): unknown {
    const copy = source.slice();
    this.remember(source, copy);
    this.depth++;
    this.finishList(copy, withFields(source, copy));
    this.depth--;
    return copy;
  }

  private finishList(copy: unknown[], hasFields: boolean): void {
    if (hasFields) this.finishFields(copy);
    else for (let i = 0; i < copy.length; i++) if (isReference(copy[i])) copy[i] = this.any(copy[i]);
  }

  private record(source: object): unknown {
    const copy: Record<string, unknown> = { ...source };
    this.remember(source, copy);
    this.depth++;
    for (const key in copy) {
      const field = copy[key];
      if (isReference(field)) copy[key] = this.any(field);
    }
    this.depth--;
    return copy;
  }

  private find(source: object): unknown {
    if (this.bySource !== undefined) return this.bySource.get(source);
    for (let i = 0; i < this.objects; i++) if (this.sources[i] === source) return this.copies[i];
    return undefined;
  }

  private remember(source: object, copy: unknown): void {
    if (this.objects < FEW) {
      this.sources[this.objects] = source;
      this.copies[this.objects] = copy;
    } else {
      this.bySource ??= new Map(this.sources.map((known, i) => [known, this.copies[i]]));
      this.bySource.set(source, copy);
    }
    this.objects++;
  }

  private shallow(value: object): unknown {
    if (this.instances !== 'kept' && isPrivateContainer(value)) return this.hidden(value);
    if (Array.isArray(value)) {
      const copy = value.slice();
      withFields(value, copy);
      return this.begin(copy);
    }
    if (value.constructor === Object && builtInTypeOf(value) === 'Object') return this.begin({ ...value });
    if (ArrayBuffer.isView(value) && !isBuffer(value)) return this.view(value);
    const { instances } = this;
    const type = builtInTypeOf(value);
    // A result passes between threads, which these cannot.
    if (instances === 'recorded' && type.startsWith('URL')) return String(value);
    const builtIn = copyBuiltIn(value);
    if (builtIn !== undefined) return builtIn;
    if (!isInstance(value) && type === 'Object') return this.begin(ofSameClass({ ...value }, value));
    const own = this.rules?.copyOwn(value, (part) => this.any(part));
    if (own !== undefined || (instances === 'kept' && isInstance(value))) return own ?? value;
    if (type === 'Map' || type === 'Set' || type === 'Error') return this.withFields(containerLike(value, type), value);
    const isHidden = hasHiddenState(value) || (instances === 'cloned' && factsOf(value).hasPrivateMembers);
    return isHidden ? this.hidden(value) : this.withFields({}, value);
  }

  /** Gives a copy the public fields of its source, and its class if instances are cloned. */
  private withFields(copy: object, source: object): object {
    Object.defineProperties(copy, ownFields(source));
    const keepsClass = this.instances === 'cloned' && !factsOf(source).hasPrivateMembers;
    return this.begin(keepsClass ? ofSameClass(copy, source) : copy);
  }

  private hidden(instance: object): unknown {
    const isRecorded = this.instances === 'recorded';
    const native = isRecorded || extendsContainer(instance) ? undefined : copyNative(instance);
    if (native !== undefined) return native;
    const json = jsonOf(instance);
    if (json !== instance) return this.any(json);
    if (isRecorded) return this.begin(allFieldsOf(instance) ?? { [UNREADABLE]: classNameOf(instance) });
    this.uncopied.push(instance);
    return this.instances === 'cloned' ? instance : this.withFields({}, instance);
  }

  /** Views of one buffer get views of one copy. */
  private view(source: ArrayBufferView): object {
    const size = 'length' in source ? source.length : source.byteLength;
    return Reflect.construct(builtInClassOf(source), [this.any(source.buffer), source.byteOffset, size]);
  }

  private begin(copy: object): object {
    this.unfinished.push(copy);
    return copy;
  }

  /** The copy may have the user's class, so the methods of a Map or a Set are taken from the built-in one. */
  private finish(copy: object): void {
    const type = builtInTypeOf(copy);
    if (type === 'Map') {
      const entries = [...Map.prototype.entries.call(copy)];
      Map.prototype.clear.call(copy);
      for (const [key, item] of entries) Map.prototype.set.call(copy, this.any(key), this.any(item));
    } else if (type === 'Set') {
      const items = [...Set.prototype.values.call(copy)];
      Set.prototype.clear.call(copy);
      for (const item of items) Set.prototype.add.call(copy, this.any(item));
    } else if (type === 'Error') {
      for (const key of INNER_ERRORS)
        if (Object.getOwnPropertyDescriptor(copy, key)?.enumerable === false)
          Reflect.set(copy, key, this.any(Reflect.get(copy, key)));
    }
    this.finishFields(copy);
  }

  private finishFields(copy: object): void {
    const record = copy as Record<string, unknown>;
    for (const key of Object.keys(record)) {
      const field = record[key];
      if (isReference(field)) record[key] = this.any(field);
    }
  }
}
