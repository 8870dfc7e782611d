/**
 * Lets a directed run see and change random draws. Any code can create a generator from the seed, so a generator looks up
 * its control when it is created. The control is set only while one synchronous run is on the stack.
 */

/** A draw from a known number of values, which are numbered from 0. */
export interface Draw {
  readonly size: number;
  /** The value that the seed gives. */
  readonly sampled: number;
  /** Describes the draw with one value in place of the sampled one, such as `int(8) returns 3 instead of 5`. */
  text(value: number): string;
}

/** Controls the draws of one generator. */
export interface DrawControl {
  /** Returns the value of a draw. */
  choose(draw: Draw): number;
  /** Called for each draw whose values cannot be listed. */
  sampled(): void;
}

/** Returns the control of a generator, or undefined if its values do not matter. */
export type DrawControls = (seed: string, name: string) => DrawControl | undefined;

let current: DrawControls | undefined = undefined;

/** Returns the control for a generator that is being created. */
export const drawControlOf: DrawControls = (seed, name) => current?.(seed, name);

/** Calls `body`. The generators that it creates get their controls from `controls`, or have none. */
export function withDrawControls<T>(controls: DrawControls | undefined, body: () => T): T {
  const outer = current;
  current = controls;
  try {
    return body();
  } finally {
    current = outer;
  }
}
