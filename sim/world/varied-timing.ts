/**
 * Varies the timing of programs without a fault, as a busy machine does, so that their operations overlap and
 * interleave. Without it, a call takes about a millisecond, and two operations rarely meet in so short a time.
 */
import type { Micros } from '../base/time.ts';
import { RandomStream } from '../random/stream.ts';

export const MAX_READ_DELAY: Micros = 64_000;
/** A late read waits for the next multiple of one of these, so reads on different connections often resume together. */
const GRIDS: readonly Micros[] = [2_000, 4_000, 8_000, 16_000, 32_000, MAX_READ_DELAY];
/** The probability that a load generator sends a request together with the previous one. */
const BURST_CHANCE = 0.4;
/** The most by which such a request is early. A longer pause after the burst could look like an outage. */
const MAX_ADVANCE: Micros = 500_000;

export class VariedTiming {
  private seed: string;
  /** The probability of a late read. Some races need one among punctual reads, and others need many. */
  private readonly lateChance: number;
  private readonly streams = new Map<string, RandomStream>();

  constructor(seed: string) {
    this.seed = seed;
    this.lateChance = new RandomStream(seed, 'timing').pick([0.15, 0.3, 0.6]);
  }

  /** Returns the time for which the data that arrives at this machine now stays unread. */
  readDelay(machine: string, now: Micros): Micros {
    const random = this.streamOf(machine);
    return random.chance(this.lateChance) ? this.delayToGrid(random, now) : 0;
  }

  /** Samples a delay that ends at an instant at which others are likely to end too. */
  delayToGrid(random: RandomStream, now: Micros): Micros {
    const grid = random.pick(GRIDS);
    return grid - (now % grid);
  }

  /** Returns whether this load generator sends its next request now, although it is due after `wait`. */
  joinsBurst(machine: string, wait: Micros): boolean {
    return this.streamOf(machine).chance(BURST_CHANCE) && wait <= MAX_ADVANCE;
  }

  /** Reseeds all later delays and bursts. The probability of a late read stays the same. */
  redraw(seed: string): void {
    this.seed = seed;
    this.streams.clear();
  }

  private streamOf(machine: string): RandomStream {
    return this.streams.getOrInsertComputed(machine, () => new RandomStream(this.seed, `timing/${machine}`));
  }
}
