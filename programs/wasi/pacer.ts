/**
 * Makes a program that keeps calling the host take virtual time. Code otherwise takes none, so a loop that reads the
 * clock, yields or polls would never see time advance. The pauses grow while the loop transfers no data, which keeps a
 * long busy-wait cheap and lets it overshoot by about 3%.
 */

/** The number of calls at one instant that take no time. */
const FREE_CALLS = 4_096;
/** The number of calls between two pauses. */
const CALLS_PER_STEP = 128;
/** The limits of a pause, in microseconds. */
const [SHORTEST, LONGEST] = [20, 5_000];
const GROWTH = 1 / 32;

export class Pacer {
  /** The sum of the pauses, in microseconds, that followed calls in vain since the program last waited by itself. */
  spun = 0;
  private left = FREE_CALLS;
  private hasTransferred = false;

  /** Counts a call, and returns the microseconds for which the program must pause before it, or 0. */
  charge(): number {
    if (--this.left > 0) return 0;
    this.left = CALLS_PER_STEP;
    if (this.hasTransferred) {
      this.hasTransferred = false;
      return SHORTEST;
    }
    const pause = Math.min(LONGEST, Math.max(SHORTEST, Math.floor(this.spun * GROWTH)));
    this.spun += pause;
    return pause;
  }

  /** Reports that the program has read or written data. */
  transferred(): void {
    this.hasTransferred = true;
  }

  /** Reports that time has passed while the program waited by itself. */
  rested(): void {
    this.left = FREE_CALLS;
    this.spun = 0;
  }
}
