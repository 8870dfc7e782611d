/**
 * The interface of refresh policies, which decide whether a reader serves a cached value and who reloads it. Their
 * purpose is to prevent a cache stampede, in which a popular value expires and all its readers load it at once.
 */
import type { Micros, RandomStream } from '../../sim/index.ts';

/**
 * The action for a cached value: `serve` it, serve it and start a background load unless one is running
 * (`serve-and-load`), or `load` before responding.
 */
export type RefreshStep = 'serve' | 'serve-and-load' | 'load';

/** The timing data of a cached value. */
export interface Freshness {
  readonly filled: Micros;
  readonly expires: Micros;
  /** The time that it took to load the value. */
  readonly took: Micros;
}

export interface RefreshPolicy {
  readonly name: string;
  /** Whether a reader joins a load of the same key that is in progress, instead of starting another. */
  readonly shares: boolean;
  /** How long values are kept after they expire. */
  readonly grace: Micros;
  /** Decides the action for a value that is fresh or within `grace`. Missing keys are always loaded. */
  step(value: Freshness, now: Micros, random: RandomStream): RefreshStep;
}
