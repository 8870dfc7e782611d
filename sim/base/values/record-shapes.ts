/** The keys of a record in their original and in sorted order, and a cached value for each sorted key. */
interface Shape<T> {
  readonly keys: readonly string[];
  readonly sorted: readonly string[];
  readonly parts: readonly T[];
}

/** The number of shapes cached per depth. A log typically alternates between a few kinds of record. */
const KEPT = 6;

/**
 * Caches the sorted keys of records. Log entries and table rows all have the same keys, so keeping the most recent
 * shapes at each depth avoids repeated sorting, which is a third of the cost of traversing a state.
 */
export class RecordShapes<T> {
  private readonly make: (key: string) => T;
  private readonly shapes: Shape<T>[][] = [];

  constructor(make: (key: string) => T) {
    this.make = make;
  }

  of(record: object, depth: number): Shape<T> {
    const keys = Object.keys(record);
    const known = (this.shapes[depth] ??= []);
    for (const shape of known) if (sameKeys(shape.keys, keys)) return shape;
    const sorted = keys.toSorted();
    const shape = { keys, sorted, parts: sorted.map((key) => this.make(key)) };
    if (known.unshift(shape) > KEPT) known.pop();
    return shape;
  }
}

function sameKeys(a: readonly string[], b: readonly string[]): boolean {
  if (a.length !== b.length) return false;
  for (let i = 0; i < a.length; i++) if (a[i] !== b[i]) return false;
  return true;
}
