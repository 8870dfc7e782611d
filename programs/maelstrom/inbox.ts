/**
 * The input of a node or service. Each message takes a short, random time to be read, as it does through a real pipe.
 * This varies the interleavings of runs, but keeps the order of arrival.
 */
import type { Micros, RandomStream } from '../../sim/index.ts';

const MIN_DELAY: Micros = 50;
const MAX_DELAY: Micros = 350;
/** Now and then, the operating system schedules the process late. */
const LATE_CHANCE = 0.005;
const MAX_LATE: Micros = 2_000;
/** The least time between two messages. */
const SPACING: Micros = 20;

export class Inbox {
  private lastRead: Micros = 0;

  /** Holds back all messages until `at`. */
  openAt(at: Micros): void {
    this.lastRead = at;
  }

  /** Returns the time until a message that arrives now is read. */
  admit(now: Micros, random: RandomStream, slowdown: Micros): Micros {
    const longest = random.chance(LATE_CHANCE) ? MAX_LATE : MAX_DELAY;
    const delay = MIN_DELAY + Math.floor(random.next() * (longest - MIN_DELAY)) + slowdown;
    this.lastRead = Math.max(this.lastRead + SPACING, now + delay);
    return this.lastRead - now;
  }
}
