/**
 * Describes any value of a custom actor as a tree of plain data, for reports. It calls no user code except `toJSON`, and
 * omits functions and getters.
 *
 * A snapshot is immutable, and reuses every unchanged part of the previous one. Two snapshots can therefore be compared by
 * identity, like the states that immer produces.
 */
import { isObject } from '../objects.ts';
import { bytesOf, contentsOfBuiltIn } from './built-in.ts';
import { canonicalJson } from './json.ts';
import { builtInTypeOf, classNameOf, hasHiddenState, hasJson, isGetter, isInstance, isPlainRecord } from './kinds.ts';
import { allFieldsOf } from './private-fields.ts';

const MAX_DEPTH = 40;
/** Below this depth, an object with more than this number of values is shown only once. A graph would explode as a tree. */
const SHOWN_ONCE = { depth: 4, values: 32 } as const;

/** Reading the private fields of an instance takes as long as reading this many values. */
const COST_OF_PRIVATE_FIELDS = 1_000;

/** The node whose values are shown. */
export interface Owner {
  /** Its `isObserving` is true while a snapshot is taken. */
  readonly guards: { isObserving: boolean };
  /** Set if a class instance, such as a connection, is shown as the name of its class. */
  readonly namesInstances?: true;
  isOmitted(value: object): boolean;
}

type Fields = Readonly<Record<string, unknown>>;

export class Snapshots {
  /** The number of values that all snapshots have read. */
  work = 0;
  /** Whether an object had hidden state that could not be read. */
  hasMissedFields = false;
  private readonly owner: Owner;
  private readonly ancestors: object[] = [];
  private readonly shown = new Set<object>();
  /** The original items of each list of objects, by which a moved item finds its previous snapshot. */
  private readonly sources = new WeakMap<object, readonly unknown[]>();
  private readonly itemsOfSets = new WeakMap<object, readonly unknown[]>();

  constructor(owner: Owner) {
    this.owner = owner;
  }

  take(value: unknown, previous?: unknown): unknown {
    const { guards } = this.owner;
    if (this.shown.size > 0) this.shown.clear();
    guards.isObserving = true;
    const snapshot = this.any(value, previous);
    guards.isObserving = false;
    return snapshot;
  }

  private any(value: unknown, previous: unknown): unknown {
    if (typeof value === 'function') return undefined;
    if (!isObject(value)) return typeof value === 'symbol' ? value.toString() : value;
    const { ancestors, work } = this;
    if (ancestors.includes(value)) return '[circular]';
    if (ancestors.length >= MAX_DEPTH) return '[too deep]';
    if (ancestors.length >= SHOWN_ONCE.depth && this.shown.has(value)) return '[repeated]';
    ancestors.push(value);
    try {
      return this.object(value, previous);
    } catch (error) {
      return `[cannot be shown: ${String(error)}]`;
    } finally {
      ancestors.pop();
      if (this.work - work > SHOWN_ONCE.values) this.shown.add(value);
    }
  }

  private object(value: object, previous: unknown): unknown {
    if (Array.isArray(value)) return this.list(value, previous);
    if (ArrayBuffer.isView(value)) return this.list(numbersOf(value), previous);
    const shown = hasJson(value) ? value.toJSON() : value;
    if (shown !== value) {
      // As in JSON.stringify, the result's own toJSON is not called.
      return isObject(shown) && isPlainRecord(shown) ? this.record(shown, previous) : this.any(shown, previous);
    }
    if (isPlainRecord(value)) return this.record(value, previous);
    if (this.owner.isOmitted(value)) return undefined;
    const type = builtInTypeOf(value);
    if (type === 'Map') return this.map(value as Map<unknown, unknown>, previous);
    if (type === 'Set') return this.set(value as Set<unknown>, previous);
    const contents = contentsOfBuiltIn(value);
    if (contents !== undefined) return this.any(contents, previous);
    if (this.owner.namesInstances && isInstance(value)) return `[${classNameOf(value)}]`;
    return hasHiddenState(value) ? this.hidden(value, previous) : this.record(value as Fields, previous);
  }

  private hidden(instance: object, previous: unknown): unknown {
    const fields = allFieldsOf(instance);
    this.work += fields === undefined ? 1 : COST_OF_PRIVATE_FIELDS;
    this.hasMissedFields ||= fields === undefined && builtInTypeOf(instance) === 'Object';
    if (fields === undefined && Object.keys(instance).length === 0) return `[${classNameOf(instance)}]`;
    return this.record(fields ?? (instance as Fields), previous);
  }

  private record(record: Fields, previous: unknown): Fields {
    const old = isObject(previous) && isPlainRecord(previous) ? previous : {};
    const keys = Object.keys(record);
    const oldKeys = Object.keys(old);
    this.work += keys.length;
    let kept = 0;
    let changed: [string, unknown][] | undefined;
    for (const key of keys) {
      const isInPlace = oldKeys[kept] === key;
      const before = isInPlace || Object.hasOwn(old, key) ? old[key] : undefined;
      if (before === undefined && isGetter(record, key)) continue;
      const field = record[key];
      const after = field === before ? before : this.any(field, before);
      if (after === undefined) continue;
      if (changed === undefined && isInPlace && Object.is(after, before)) kept++;
      else (changed ??= []).push([key, after]);
    }
    if (changed === undefined && kept === oldKeys.length) return old;
    return Object.fromEntries([...Object.entries(old).slice(0, kept), ...(changed ?? [])]);
  }

  private list(items: ArrayLike<unknown>, previous: unknown): readonly unknown[] {
    const old: readonly unknown[] = Array.isArray(previous) ? previous : [];
    const sources = old.length > 0 ? this.sources.get(old) : undefined;
    this.work += items.length;
    let moved: Map<unknown, unknown> | undefined;
    let changed: unknown[] | undefined;
    let hasNewObjects = false;
    for (let i = 0; i < items.length; i++) {
      const item = items[i];
      let before = old[i];
      if (isObject(item) && item !== sources?.[i]) {
        hasNewObjects = true;
        if (i < old.length) moved ??= new Map(sources?.map((source, at) => [source, old[at]]));
        before = moved?.get(item) ?? before;
      }
      const after = this.any(item, before);
      if (changed !== undefined || i >= old.length || !Object.is(after, old[i]))
        (changed ??= old.slice(0, i)).push(after);
    }
    const list = changed ?? (items.length === old.length ? old : old.slice(0, items.length));
    if (hasNewObjects || (sources !== undefined && list !== old)) this.sources.set(list, Array.from(items));
    return list;
  }

  private set(items: ReadonlySet<unknown>, previous: unknown): unknown {
    const old = previous instanceof Set ? this.itemsOfSets.get(previous) : undefined;
    const list = this.list([...items], old);
    if (list === old) return previous;
    const set = new Set(list);
    this.itemsOfSets.set(set, list);
    return set;
  }

  private map(map: ReadonlyMap<unknown, unknown>, previous: unknown): unknown {
    const old: ReadonlyMap<unknown, unknown> = previous instanceof Map ? previous : new Map();
    this.work += map.size;
    const entries: [unknown, unknown][] = [];
    let isSame = map.size === old.size;
    for (const [given, item] of map) {
      const isName = typeof given === 'string' || typeof given === 'number';
      const key = isName ? given : canonicalJson(this.any(given, undefined));
      const before = old.get(key);
      const after = this.any(item, before);
      isSame &&= Object.is(after, before) && (before !== undefined || old.has(key));
      entries.push([key, after]);
    }
    return isSame ? old : new Map(entries);
  }
}

const numbersOf = (view: ArrayBufferView): ArrayLike<unknown> =>
  'length' in view ? (view as Uint8Array) : bytesOf(view);
