/**
 * Makes a program that keeps calling the host take virtual time. Code otherwise takes none, so a loop that reads the
 * clock, yields or polls would never see time advance. Only its length distinguishes such a loop from finite work. Calls
 * therefore take about as long as on a real machine, until the program has been busy in the same places for PATIENCE.
 * Then the pauses grow, which keeps a long busy-wait cheap and lets it overshoot by about 3%. Times are in microseconds.
 */

/** The number of calls at one instant that take no time. */
const FREE_CALLS = 4_096;
/** A program can pause after each step. */
const CALLS_PER_STEP = 128;
/** The limits of a pause. */
const SHORTEST = 20;
const LONGEST = 5_000;
const GROWTH = 1 / 32;
/** The work after which a loop is considered to poll. The host has to execute all of it for each loop that does. */
const PATIENCE = 500_000;
/** Work is paid for in pauses of up to about this length, because each pause is an event. */
const LONGEST_FOR_WORK = 500;

/** The durations on a real machine. `slice` is a time slice of atomic or channel operations, which make no calls. */
const TIME = { clock: 0.02, call: 0.15, slice: 12, switches: 40 } as const;
/** A time slice that was spent on calls has at least this many. So do the goroutine switches between two polls. */
const MANY_CALLS = 32;
/** For this many steps after a preemption, the goroutine counts as still at work while others have their turns. */
const TURN = 16;
/** A place is forgotten if nothing is preempted there for this many steps. */
const RETENTION = 256;

export type CallKind = 'clock' | 'poll' | 'other';

export function callKindOf(name: string): CallKind {
  if (name === 'clock_time_get') return 'clock';
  return name === 'poll_oneoff' || name === 'sched_yield' ? 'poll' : 'other';
}

export class Pacer {
  /** The sum of the pauses of a busy-wait since the program last waited by itself. */
  spun = 0;
  private left = FREE_CALLS;
  private hasTransferred = false;
  private step = 0;
  /** The cost of the current step. */
  private cost = 0;
  /** The cost of the steps that transferred no data. */
  private work = 0;
  /** The cost for which the program has not paused yet. */
  private owed = 0;
  private callsInSlice = 0;
  private clockReadsInRow = 0;
  /** Where goroutines are preempted: the work before the first time, and the step of the last. */
  private readonly places = new Map<number, { readonly since: number; step: number }>();
  /** The step until which some goroutine does new work. */
  private worksUntil = 0;

  /** Counts a call, and returns the time for which the program must pause before it, or 0. */
  charge(kind: CallKind): number {
    this.callsInSlice++;
    this.cost += kind === 'clock' ? TIME.clock : TIME.call;
    // Go's scheduler reads the clock at some goroutine switches, and polls after a few hundred.
    if (kind === 'poll' && this.clockReadsInRow >= MANY_CALLS) this.cost += TIME.switches;
    this.clockReadsInRow = kind === 'clock' ? this.clockReadsInRow + 1 : 0;
    return --this.left > 0 ? 0 : this.endStep();
  }

  /** Reports the end of a goroutine's time slice. Its stack pointer distinguishes goroutines and most of their loops. */
  preempted(stackPointer: number): void {
    if (this.callsInSlice < MANY_CALLS) {
      this.cost += TIME.slice;
      // The host needs as long for such a slice as for many calls.
      if (this.spun > 0) this.left -= MANY_CALLS;
    }
    this.callsInSlice = 0;
    let place = this.places.get(stackPointer);
    if (place === undefined) this.places.set(stackPointer, (place = { since: this.work, step: 0 }));
    place.step = this.step;
    if (this.work - place.since < PATIENCE) this.worksUntil = this.step + TURN;
  }

  /** Reports that the program has read or written data. */
  transferred(): void {
    this.hasTransferred = true;
  }

  /** Reports that time has passed while the program waited by itself. */
  rested(): void {
    this.left = FREE_CALLS;
    this.spun = this.step = this.cost = this.work = this.owed = this.worksUntil = 0;
    if (this.places.size > 0) this.places.clear();
  }

  private endStep(): number {
    const { hasTransferred } = this;
    const cost = this.step++ === 0 ? SHORTEST : this.cost;
    this.left = CALLS_PER_STEP;
    this.hasTransferred = false;
    this.cost = 0;
    if (this.step % RETENTION === 0)
      for (const [key, { step }] of this.places) if (this.step - step > RETENTION) this.places.delete(key);
    if (hasTransferred) return this.pay(cost);
    this.work += cost;
    return this.work < PATIENCE || this.step <= this.worksUntil ? this.pay(cost) : this.spin();
  }

  private pay(cost: number): number {
    this.owed += cost;
    if (this.owed < Math.min(LONGEST_FOR_WORK, Math.max(SHORTEST, this.work * GROWTH))) return 0;
    const pause = Math.floor(this.owed);
    this.owed -= pause;
    return pause;
  }

  private spin(): number {
    const pause = Math.min(LONGEST, Math.max(SHORTEST, Math.floor(this.spun * GROWTH)));
    this.spun += pause;
    return pause;
  }
}
