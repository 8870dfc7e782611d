/** Cheap, repeatable random numbers for the reference loops. */

export class Draws {
  private state: number;

  constructor(seed = 12_345) {
    this.state = seed;
  }

  /** Uniform in (0, 1). A linear congruential generator (Numerical Recipes). */
  next(): number {
    this.state = (Math.imul(this.state, 1_664_525) + 1_013_904_223) >>> 0;
    return (this.state + 0.5) / 2 ** 32;
  }

  below(n: number): number {
    return Math.floor(this.next() * n);
  }

  /** Returns an exponentially distributed integer number of microseconds. */
  exponential(mean: number): number {
    return Math.round(-Math.log(this.next()) * mean);
  }
}
