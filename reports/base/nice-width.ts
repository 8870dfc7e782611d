import type { Micros } from '../../sim/base/time.ts';

/** Returns the smallest number in the series 1, 2, 5, 10, 20, … that is at least `least` µs. */
export function niceWidth(least: number): Micros {
  for (let decade = 1; ; decade *= 10) {
    for (const step of [1, 2, 5]) if (step * decade >= least) return step * decade;
  }
}
