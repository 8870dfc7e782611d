/** A fixed-window rate limiter, as an ordinary class whose counters are in a shared store. */

export interface Counters {
  get(key: string): Promise<number>;
  set(key: string, value: number): Promise<unknown>;
  /** Adds 1 atomically, and returns the sum. */
  increment(key: string): Promise<number>;
}

const WINDOW_MS = 1_000;

export class Limiter {
  /** The requests that this instance has admitted, by window. */
  readonly admitted: Record<string, number> = {};
  readonly #counters: Counters;
  readonly #limit: number;
  readonly #isAtomic: boolean;

  constructor(counters: Counters, limit: number, isAtomic: boolean) {
    this.#counters = counters;
    this.#limit = limit;
    this.#isAtomic = isAtomic;
  }

  async admit(): Promise<boolean> {
    const window = `second ${Math.floor(Date.now() / WINDOW_MS) % 3_600}`;
    const count = await (this.#isAtomic ? this.#counters.increment(window) : this.#readThenWrite(window));
    if (count > this.#limit) return false;
    this.admitted[window] = (this.admitted[window] ?? 0) + 1;
    return true;
  }

  /** Another request can read the same count before this one has written its own. */
  async #readThenWrite(key: string): Promise<number> {
    const count = (await this.#counters.get(key)) + 1;
    await this.#counters.set(key, count);
    return count;
  }
}
