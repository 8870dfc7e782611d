/**
 * Writes values as JSON with sorted keys, so that equal states have equal text regardless of the order in which their fields
 * were created. Maps and Sets keep their insertion order, because a simulation fills them deterministically and code may depend
 * on that order.
 */
import { SimulationError } from '../errors.ts';
import { contentsOfBuiltIn } from './built-in.ts';
import { builtInTypeOf, hasHiddenState, hasJson, isInstance } from './kinds.ts';
import { RecordShapes } from './record-shapes.ts';

/**
 * Serialises plain data as JSON with sorted keys.
 * @throws SimulationError if the value contains a function, a symbol or a cycle.
 */
export function canonicalJson(value: unknown): string {
  return typeof value === 'object' && value !== null ? new CanonicalWriter().write(value) : scalar(value);
}

/** Matches strings that need no escaping in JSON. */
const PLAIN = /^[ !#-[\]-~]*$/;

function scalar(value: unknown): string {
  if (typeof value === 'string') return PLAIN.test(value) ? `"${value}"` : JSON.stringify(value);
  if (typeof value === 'number') {
    if (Number.isInteger(value) && value !== 0) return String(value);
    return Number.isFinite(value) ? (Object.is(value, -0) ? '-0' : String(value)) : `"${value}"`;
  }
  if (typeof value === 'boolean') return value ? 'true' : 'false';
  if (value === undefined || value === null) return 'null';
  return typeof value === 'bigint' ? `"${value}n"` : rejectNonPlainData(value);
}

/** Throws SimulationError if a value is nested so deeply that it is probably cyclic. */
export function checkDepth(depth: number): void {
  if (depth > 100)
    throw new SimulationError(
      'plain-data',
      'state and payloads must be plain data: found a cycle, or more than 100 levels of nesting',
    );
}

/** Throws the SimulationError for a value that is not plain data. */
export function rejectNonPlainData(value: unknown): never {
  throw new SimulationError('plain-data', `state and payloads must be plain data: found a ${typeof value}`);
}

/**
 * Detects a list of strings and integers, such as a transaction's read. `JSON.stringify` writes it in one call, with
 * the same result as `scalar`.
 */
function isLongAndFlat(items: readonly unknown[]): boolean {
  if (items.length < 4) return false;
  for (const item of items) if (typeof item !== 'string' && !(Number.isInteger(item) && item !== 0)) return false;
  return true;
}

/**
 * Does the work of `canonicalJson`. Keep one for many similar values, so that their keys are sorted once. It joins
 * strings with `+`, which V8 does without copying.
 */
export class CanonicalWriter {
  /** Caches each sorted key with its quotes and colon. */
  private readonly shapes = new RecordShapes((key) => `${scalar(key)}:`);

  write(value: unknown): string {
    return this.any(value, 0);
  }

  protected any(value: unknown, depth: number): string {
    if (typeof value !== 'object' || value === null) return scalar(value);
    checkDepth(depth + 1);
    return this.object(value, depth + 1);
  }

  protected object(value: object, depth: number): string {
    if (Array.isArray(value)) return isLongAndFlat(value) ? JSON.stringify(value) : `[${this.items(value, depth)}]`;
    if (value.constructor !== Object) {
      const type = builtInTypeOf(value);
      if (type === 'Map' || type === 'Set') return `{"${type}":[${this.members([...(value as Set<unknown>)], depth)}]}`;
      if (isInstance(value)) return this.instance(value, depth);
    }
    return hasJson(value) ? this.json(value, depth) : this.record(value, depth);
  }

  protected instance(value: object, depth: number): string {
    if (ArrayBuffer.isView(value) && 'length' in value) return `[${Array.from(value as Uint8Array).join(',')}]`;
    const contents = contentsOfBuiltIn(value);
    if (contents !== undefined) return `{"${builtInTypeOf(value)}":${this.any(contents, depth)}}`;
    const isHidden = hasHiddenState(value);
    if (hasJson(value) && (isHidden || Object.hasOwn(value, 'toJSON'))) return this.json(value, depth);
    return this.record(isHidden ? this.fieldsOf(value) : value, depth);
  }

  /** Returns the fields of an instance with hidden state. A digest must be the same in a browser, which cannot read more. */
  protected fieldsOf(instance: object): object {
    return instance;
  }

  /** Writes the items of a Set, or the entries of a Map. */
  protected members(items: readonly unknown[], depth: number): string {
    return this.items(items, depth);
  }

  private json(value: { toJSON(): unknown }, depth: number): string {
    const json = value.toJSON();
    return json === value ? this.record(value, depth) : this.any(json, depth);
  }

  private items(items: readonly unknown[], depth: number): string {
    let text = '';
    for (let i = 0; i < items.length; i++)
      text += i === 0 ? this.any(items[i], depth) : `,${this.any(items[i], depth)}`;
    return text;
  }

  private record(record: object, depth: number): string {
    const { sorted, parts } = this.shapes.of(record, depth);
    let text = '';
    for (let i = 0; i < sorted.length; i++) {
      const field = (record as Readonly<Record<string, unknown>>)[sorted[i] as string];
      if (field !== undefined) text += `${text === '' ? '' : ','}${parts[i]}${this.any(field, depth)}`;
    }
    return `{${text}}`;
  }
}

/** Cycles are looked for below this depth, which ordinary data does not reach. */
const SHALLOW = 8;
/** A value that is deeper, or that has more objects below `SHALLOW`, is taken for a graph with too many paths to follow. */
const GRAPH = { depth: 500, objects: 200_000 } as const;

/** The only key of a record that stands for an object which cannot be read. Its value is the name of the class. */
export const UNREADABLE = '[unreadable]';

/** Writes any value of the user's, including functions, symbols and cycles. */
export class TolerantWriter extends CanonicalWriter {
  private readonly ancestors: object[] = [];
  private deepObjects = 0;

  override write(value: unknown): string {
    this.deepObjects = 0;
    return this.any(value, 0);
  }

  protected override any(value: unknown, depth: number): string {
    if (typeof value === 'function') return '"[function]"';
    if (typeof value === 'symbol') return scalar(value.toString());
    if (typeof value !== 'object' || value === null) return scalar(value);
    if (depth < SHALLOW) return this.object(value, depth + 1);
    const { ancestors } = this;
    if (ancestors.includes(value)) return `"[cycle of ${ancestors.length - ancestors.indexOf(value)}]"`;
    if (depth > GRAPH.depth || ++this.deepObjects > GRAPH.objects) return `{"${UNREADABLE}":"graph of this size"}`;
    ancestors.push(value);
    const text = this.object(value, depth + 1);
    ancestors.pop();
    return text;
  }
}
