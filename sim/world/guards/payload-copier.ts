/**
 * Copies payloads and disk records, so that two nodes, or a node and its disk, never hold the same mutable object.
 *
 * Like `structuredClone`, it copies each object once, and so keeps shared references and cycles. The children of a deep
 * object are copied later, so that the stack cannot overflow. Node references keep their identity.
 */
import { current, isDraft } from 'immer';
import { builtInTypeOf, copyBuiltIn } from '../../base/built-in.ts';
import { isOpaque } from '../../base/json.ts';
import { isObject } from '../../base/objects.ts';
import type { NodeRef } from '../actor.ts';
import { CallError } from '../call-error.ts';
import { isInstance, isNodeRef } from './user-objects.ts';
import { untracked } from '../write-tracker.ts';

/** Up to this number of objects, a linear search is faster than a map. */
const FEW = 24;
const MAX_RECURSION = 50;

/** Returns the data that stands for an object with methods. */
type Flatten = (instance: object) => unknown;

const isReference = (value: unknown): boolean => typeof value === 'object' || typeof value === 'function';

const BOXES = ['Boolean', 'Number', 'String', 'BigInt'];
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

const isBuiltInError = (error: object): boolean => ERRORS.some(({ name }) => name === error.constructor.name);

/** As in `structuredClone`, the class follows from the name. The copy also has the public fields, such as `code`. */
function errorLike(source: object): Error {
  const { name, message, stack, cause } = source as Error;
  const Type = ERRORS.find((type) => type.name === name) ?? Error;
  const copy = new Type(Object.hasOwn(source, 'message') ? message : undefined, 'cause' in source ? { cause } : {});
  Reflect.set(copy, 'stack', stack);
  return Object.defineProperties(copy, ownFields(source));
}

export class PayloadCopier {
  /** The number of objects in the last payload. */
  objects = 0;
  /** Whether the last payload has a function. */
  hasFunction = false;
  hasPromise = false;
  private readonly nodes: readonly { readonly ref: NodeRef }[];
  private readonly mayHaveProxies: boolean;
  private originals: Set<object> | undefined = undefined;
  private flatten: Flatten | undefined = undefined;
  private readonly sources: object[] = [];
  private readonly copies: unknown[] = [];
  private depth = 0;
  private bySource: Map<object, unknown> | undefined = undefined;
  /** The copies whose children are still those of the source. */
  private readonly unfinished: object[] = [];

  constructor(nodes: readonly { readonly ref: NodeRef }[], isRecorded: boolean) {
    this.nodes = nodes;
    this.mayHaveProxies = isRecorded;
  }

  /** Without `flatten`, a class instance is passed as it is, because private fields cannot be copied. */
  copy<T>(payload: T, flatten?: Flatten): T {
    this.objects = 0;
    this.hasFunction = false;
    this.hasPromise = false;
    this.depth = 0;
    this.bySource = undefined;
    this.flatten = flatten;
    const copy = this.any(payload);
    while (this.unfinished.length > 0) this.finish(this.unfinished.pop() as object);
    return copy as T;
  }

  /** Adds the payload's mutable objects to `originals`. */
  collect(payload: unknown, originals: Set<object>): void {
    this.originals = originals;
    this.copy(payload);
    this.originals = undefined;
  }

  private any(given: unknown): unknown {
    if (!isObject(given)) {
      this.hasFunction ||= typeof given === 'function';
      return given;
    }
    const value = this.mayHaveProxies ? this.withoutProxy(given) : given;
    if (!Array.isArray(value) && isNodeRef(value, this.nodes)) return value;
    const known = this.find(value);
    if (known !== undefined) return known;
    if (this.depth < MAX_RECURSION) {
      if (Array.isArray(value)) return this.list(value);
      if (value.constructor === Object && !(this.flatten !== undefined && isOpaque(value))) return this.record(value);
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
    if (this.originals !== undefined && !Object.isFrozen(source)) this.originals.add(source);
  }

  private shallow(value: object): unknown {
    if (Array.isArray(value)) {
      const copy = value.slice();
      withFields(value, copy);
      return this.begin(copy);
    }
    const { flatten } = this;
    if (flatten !== undefined && isOpaque(value)) return this.any(value.snapshot());
    if (value.constructor === Object) return this.begin({ ...value });
    if (ArrayBuffer.isView(value) && !isBuffer(value)) return this.view(value);
    const builtIn = copyBuiltIn(value);
    if (builtIn !== undefined) return builtIn;
    const type = builtInTypeOf(value);
    this.hasPromise ||= type === 'Promise';
    if (BOXES.includes(type)) return Object(value.valueOf());
    if (type === 'Error' && (flatten !== undefined || isBuiltInError(value))) return this.begin(errorLike(value));
    if (isInstance(value) && flatten === undefined) {
      if (!(value instanceof CallError && isObject(value.detail))) return value;
      return new CallError(value.kind, value.code, value.message, value.definite, this.any(value.detail));
    }
    if (type === 'Map') return this.begin(new Map(value as Map<unknown, unknown>));
    if (type === 'Set') return this.begin(new Set(value as Set<unknown>));
    if (isInstance(value)) return this.any(flatten?.(value));
    return this.begin(Object.setPrototypeOf({ ...value }, Object.getPrototypeOf(value)));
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

  private finish(copy: object): void {
    if (copy instanceof Map) {
      const entries = [...copy];
      copy.clear();
      for (const [key, item] of entries) copy.set(this.any(key), this.any(item));
    } else if (copy instanceof Set) {
      const items = [...copy];
      copy.clear();
      for (const item of items) copy.add(this.any(item));
    } else {
      this.finishFields(copy);
      if (builtInTypeOf(copy) === 'Error' && Object.hasOwn(copy, 'cause') && !Object.keys(copy).includes('cause'))
        Reflect.set(copy, 'cause', this.any((copy as Error).cause));
    }
  }

  private finishFields(copy: object): void {
    const record = copy as Record<string, unknown>;
    for (const key in record) {
      const field = record[key];
      if (isReference(field)) record[key] = this.any(field);
    }
  }

  private withoutProxy(value: object): object {
    return isDraft(value) ? current(value) : untracked(value);
  }
}
