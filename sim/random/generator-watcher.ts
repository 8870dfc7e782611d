/**
 * Lets a directed run see every generator that is created in it. Any code can derive a generator from the seed, so the
 * constructors announce themselves. The watcher is set only while one synchronous run is on the stack.
 */
import type { RandomSource } from './random-source.ts';

/** Called with each new generator, whose methods it may replace. Draws in other runs therefore cost nothing more. */
export type GeneratorWatcher = (generator: RandomSource, seed: string, name: string) => void;

let current: GeneratorWatcher | undefined = undefined;

export const announceGenerator: GeneratorWatcher = (generator, seed, name) => current?.(generator, seed, name);

/** Calls `body`, and passes the generators that it creates to `watcher`, if there is one. */
export function watchGenerators<T>(watcher: GeneratorWatcher | undefined, body: () => T): T {
  const outer = current;
  current = watcher;
  try {
    return body();
  } finally {
    current = outer;
  }
}
