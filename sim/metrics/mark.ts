import { ms } from '../base/time.ts';
import type { Micros } from '../base/time.ts';
import type { Clock } from './counter.ts';

export interface MarkJson {
  /** The current state. */
  readonly value: string;
  /** The state changes in time order. There is no state before the first. */
  readonly changes: readonly (readonly [at: Micros, value: string])[];
  /** Present if there were too many changes: states that lasted less than this many µs are omitted. */
  readonly grain?: Micros;
}

/** The maximum number of changes kept. */
const MOST = 1_024;

/**
 * A metric that records a named state over time, such as a circuit breaker being closed, open or half-open. Memory is
 * bounded: if the state changes too often, the shortest periods are dropped, so that the rest still covers the whole
 * run.
 */
export class Mark {
  readonly #clock: Clock;
  #value = '';
  #changes: [at: Micros, value: string][] = [];
  #grain = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  get value(): string {
    return this.#value;
  }

  /** Sets the current state. Does nothing if it is unchanged. */
  set(value: string): void {
    if (value === this.#value) return;
    this.#value = value;
    const { now } = this.#clock;
    const last = this.#changes.at(-1);
    if (last?.[0] === now) last[1] = value;
    else this.#changes.push([now, value]);
    if (this.#changes.length > MOST) this.#coarsen();
  }

  toJSON(): MarkJson {
    const json = { value: this.#value, changes: withoutRepeats(this.#changes) };
    return this.#grain === 0 ? json : { ...json, grain: this.#grain };
  }

  #coarsen(): void {
    for (let grain = this.#grain; this.#changes.length > MOST / 2; grain = Math.max(ms(1), grain * 2)) {
      const changes = this.#changes;
      const kept = changes.filter(([at], i) => (changes[i + 1]?.[0] ?? Infinity) - at >= grain);
      this.#changes = withoutRepeats(kept);
      this.#grain = grain;
    }
  }
}

const withoutRepeats = (changes: readonly (readonly [Micros, string])[]): [Micros, string][] =>
  changes.filter(([, value], i) => value !== changes[i - 1]?.[1]).map(([at, value]) => [at, value]);
