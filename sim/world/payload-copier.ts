/**
 * Copies payloads and disk records, so that two nodes, or a node and its disk, never hold the same mutable object.
 *
 * Like `structuredClone`, it copies each object once, and so keeps shared references and cycles. The children of a deep
 * object are copied later, so that the stack cannot overflow. Node references keep their identity.
 */
import { current, isDraft } from 'immer';
import { builtInTypeOf, copyBuiltIn } from '../base/built-in.ts';
import { isOpaque } from '../base/json.ts';
import { isObject } from '../base/objects.ts';
import { CallError } from './call-error.ts';
import { isInstance, isNodeRef } from './user-objects.ts';
import { untracked } from './write-tracker.ts';

/** Up to this number of objects, a linear search is faster than a map. */
const FEW = 24;
const MAX_RECURSION = 50;

/** Returns the data that stands for an object with methods. */
type Flatten = (instance: object) => unknown;

export class PayloadCopier {
  /** The number of objects in the last payload. */
  objects = 0;
  private readonly mayHaveProxies: boolean;
  private originals: Set<object> | undefined = undefined;
  private flatten: Flatten | undefined = undefined;
  private readonly sources: object[] = [];
  private readonly copies: unknown[] = [];
  private depth = 0;
  private bySource: Map<object, unknown> | undefined = undefined;
  /** The copies whose children are still those of the source. */
  private readonly unfinished: object[] = [];

  constructor(isRecorded: boolean) {
    this.mayHaveProxies = isRecorded;
  }

  /** Without `flatten`, a class instance is passed as it is, because private fields cannot be copied. */
  copy<T>(payload: T, flatten?: Flatten): T {
    this.objects = 0;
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
    if (!isObject(given)) return given;
    const value = this.mayHaveProxies ? this.withoutProxy(given) : given;
    if (!Array.isArray(value) && isNodeRef(value)) return value;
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
    for (let i = 0; i < copy.length; i++) if (typeof copy[i] === 'object') copy[i] = this.any(copy[i]);
    this.depth--;
    return copy;
  }

  private record(source: object): unknown {
    const copy: Record<string, unknown> = { ...source };
    this.remember(source, copy);
    this.depth++;
    for (const key in copy) {
      const field = copy[key];
      if (isObject(field)) copy[key] = this.any(field);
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
    if (Array.isArray(value)) return this.begin(value.slice());
    const { flatten } = this;
    if (flatten !== undefined && isOpaque(value)) return this.any(value.snapshot());
    if (value.constructor === Object) return this.begin({ ...value });
    const builtIn = copyBuiltIn(value);
    if (builtIn !== undefined) return builtIn;
    if (isInstance(value) && flatten === undefined) {
      if (!(value instanceof CallError && isObject(value.detail))) return value;
      return new CallError(value.kind, value.code, value.message, value.definite, this.any(value.detail));
    }
    const type = builtInTypeOf(value);
    if (type === 'Map') return this.begin(new Map(value as Map<unknown, unknown>));
    if (type === 'Set') return this.begin(new Set(value as Set<unknown>));
    if (isInstance(value)) return this.any(flatten?.(value));
    return this.begin(Object.setPrototypeOf({ ...value }, Object.getPrototypeOf(value)));
  }

  private begin(copy: object): object {
    this.unfinished.push(copy);
    return copy;
  }

  private finish(copy: object): void {
    if (Array.isArray(copy)) {
      for (let i = 0; i < copy.length; i++) if (typeof copy[i] === 'object') copy[i] = this.any(copy[i]);
    } else if (copy instanceof Map) {
      const entries = [...copy];
      copy.clear();
      for (const [key, item] of entries) copy.set(this.any(key), this.any(item));
    } else if (copy instanceof Set) {
      const items = [...copy];
      copy.clear();
      for (const item of items) copy.add(this.any(item));
    } else {
      const record = copy as Record<string, unknown>;
      for (const key in record) {
        const field = record[key];
        if (isObject(field)) record[key] = this.any(field);
      }
    }
  }

  private withoutProxy(value: object): object {
    return isDraft(value) ? current(value) : untracked(value);
  }
}
