/** A map of bounded size that keeps the first value of each key. */

/** At least this many of the latest keys are remembered, and at most twice as many. */
const GENERATION = 50_000;

export class FirstValues<T> {
  private recent = new Map<string, T>();
  private older = new Map<string, T>();

  /** Returns the first value that was given for `key`. */
  first(key: string, value: T): T {
    const known = this.recent.get(key) ?? this.older.get(key);
    if (known !== undefined) return known;
    if (this.recent.size === GENERATION) {
      this.older = this.recent;
      this.recent = new Map();
    }
    this.recent.set(key, value);
    return value;
  }
}
