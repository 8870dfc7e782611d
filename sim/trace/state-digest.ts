/**
 * Hashes plain state directly, without serialising it first, because every run of a search does this at its end.
 *
 * States with equal `canonicalJson` get equal digests: fields are sorted by name, undefined equals absent, Maps and
 * Sets keep insertion order, and typed arrays count as arrays. −0 equals 0.
 */
import { checkDepth, rejectNonPlainData } from '../base/values/json.ts';
import { RecordShapes } from '../base/values/record-shapes.ts';
import { Digest } from './digest.ts';
import { hasJson } from '../base/values/kinds.ts';
import { contentsOfBuiltIn } from '../base/values/built-in.ts';

const ARRAY = 0x510e527f;
const RECORD = 0x1f83d9ab;
const MAP = 0x5be0cd19;
const SET = 0x428a2f98;
const BIGINT = 0x71374491;
const NULL = 0x3956c25b;
const TRUE = 0x59f111f1;
const FALSE = 0x12835b01;

/** Hashes a key to one word. */
function wordOf(key: string): number {
  const digest = new Digest();
  digest.foldText(key);
  return digest.word();
}

/** A value with more objects than this below this depth is taken for a graph, whose paths are too many to follow. */
const GRAPH = { depth: 8, objects: 200_000 } as const;

/**
 * Returns the data that stands for an object of a custom actor. `toJSON()` comes first, because a library's fields can differ
 * between equal runs, as an address in WebAssembly's memory does.
 */
export function digestedFormOf(value: object): unknown {
  if (hasJson(value) && !ArrayBuffer.isView(value)) return value.toJSON();
  return value.constructor === Object ? value : (contentsOfBuiltIn(value) ?? value);
}

/** Adds values to a digest. */
export class StateDigest {
  private readonly digest: Digest;
  private readonly shapes = new RecordShapes(wordOf);
  private deepObjectsLeft = Infinity;
  private usesJson = false;

  constructor(digest: Digest) {
    this.digest = digest;
  }

  /** Adds any value, without the fields that are not plain data. An object's `toJSON()` stands for it. */
  foldPlainFields(value: unknown): void {
    this.usesJson = true;
    if (!this.foldIfPlain(value))
      for (const field of Object.values(Object.getOwnPropertyDescriptors(value))) this.foldIfPlain(field.value);
    this.usesJson = false;
  }

  private foldIfPlain(value: unknown): boolean {
    this.deepObjectsLeft = GRAPH.objects;
    const isFolded = this.digest.attempt(() => this.fold(value));
    this.deepObjectsLeft = Infinity;
    return isFolded;
  }

  /**
   * Adds a value.
   * @throws SimulationError if it contains a function, a symbol or a cycle.
   */
  fold(value: unknown, depth = 1): void {
    const { digest } = this;
    // A `switch` would make V8 compute the name of the type.
    if (typeof value === 'string') digest.foldText(value);
    else if (typeof value === 'number') digest.fold(value);
    else if (value === undefined || value === null) digest.fold(NULL);
    else if (typeof value === 'object') this.foldObject(value, depth);
    else if (typeof value === 'boolean') digest.fold(value ? TRUE : FALSE);
    else if (typeof value === 'bigint') {
      digest.fold(BIGINT);
      digest.foldText(String(value));
    } else rejectNonPlainData(value);
  }

  private foldObject(value: object, depth: number): void {
    checkDepth(depth);
    if (depth > GRAPH.depth && --this.deepObjectsLeft < 0) rejectNonPlainData(value);
    if (Array.isArray(value) || (ArrayBuffer.isView(value) && 'length' in value))
      this.foldItems(ARRAY, value as ArrayLike<unknown>, depth);
    else if (value instanceof Map) this.foldEntries(value, depth);
    else if (value instanceof Set) this.foldItems(SET, [...value], depth);
    else {
      const form = this.usesJson ? digestedFormOf(value) : value;
      if (form === value) this.foldRecord(value as Record<string, unknown>, depth);
      else this.fold(form, depth + 1);
    }
  }

  private foldItems(tag: number, items: ArrayLike<unknown>, depth: number): void {
    this.digest.fold(tag);
    this.digest.fold(items.length);
    for (let i = 0; i < items.length; i++) this.fold(items[i], depth + 1);
  }

  private foldEntries(map: ReadonlyMap<unknown, unknown>, depth: number): void {
    this.digest.fold(MAP);
    this.digest.fold(map.size);
    for (const [key, item] of map) {
      this.fold(key, depth + 1);
      this.fold(item, depth + 1);
    }
  }

  private foldRecord(record: Record<string, unknown>, depth: number): void {
    const { digest } = this;
    const { sorted, parts } = this.shapes.of(record, depth);
    for (let i = 0; i < sorted.length; i++) {
      const field = record[sorted[i] as string];
      if (field === undefined) continue;
      digest.fold(parts[i] as number);
      this.fold(field, depth + 1);
    }
    digest.fold(RECORD);
  }
}
