/**
 * Computes uptime from failure and repair events. A component is up while it has enough active instances and no
 * failover is in progress.
 */
import { ms, type Micros } from '../../sim/index.ts';
import type { MeasuredAvailability } from './measured-availability.ts';
import type { Part } from './parts.ts';

interface Copies {
  readonly needed: number;
  readonly failover: Micros;
  readonly isUp: boolean[];
  readonly inUse: Set<number>;
  /** The time at which the most recent failover completes. */
  readyAt: Micros;
  away: Micros;
}

export class Uptime {
  private readonly parts: readonly Copies[];
  private readonly causes: { isUp: boolean; away: Micros }[];
  private readonly years: Micros[];
  private readonly year: Micros;
  private last: Micros = 0;

  constructor(parts: readonly Part[], causes: number, year: Micros, years: number) {
    this.year = year;
    this.years = Array.from({ length: years }, () => 0);
    this.causes = Array.from({ length: causes }, () => ({ isUp: true, away: 0 }));
    this.parts = parts.map(({ count, needed, failover }) => ({
      needed,
      failover: ms(failover * 1_000),
      isUp: Array.from({ length: count }, () => true),
      inUse: new Set(Array.from({ length: needed }, (_, copy) => copy)),
      readyAt: 0,
      away: 0,
    }));
  }

  /** Records that an instance went down or came up. If `part` is −1, `copy` is the index of a cause. */
  turned(now: Micros, part: number, copy: number, isUp: boolean): void {
    this.pass(now);
    const copies = this.parts[part];
    if (copies === undefined) (this.causes[copy] as { isUp: boolean }).isUp = isUp;
    else if (copies.isUp[copy] !== isUp) turn(copies, copy, isUp, now);
  }

  end(now: Micros): void {
    this.pass(now);
  }

  result(): MeasuredAvailability {
    const { last, parts, causes, years } = this;
    const up = ({ away }: { readonly away: Micros }): number => 1 - away / last;
    return {
      parts: parts.map(up),
      causes: causes.map(up),
      whole: up({ away: years.reduce((sum, away) => sum + away, 0) }),
      years: years.map((away) => away / 1_000_000).sort((a, b) => a - b),
    };
  }

  /**
   * Accumulates downtime since the last event. In between, the only changes are completed failovers and year
   * boundaries.
   */
  private pass(now: Micros): void {
    while (this.last < now) {
      const from = this.last;
      const year = Math.floor(from / this.year);
      let until = Math.min(now, (year + 1) * this.year);
      for (const { readyAt } of this.parts) if (readyAt > from && readyAt < until) until = readyAt;
      const length = until - from;
      let isDown = false;
      for (const copies of this.parts) {
        if (copies.inUse.size === copies.needed && copies.readyAt <= from) continue;
        copies.away += length;
        isDown = true;
      }
      for (const cause of this.causes) if (!cause.isUp) cause.away += length;
      if (isDown) this.years[year] = (this.years[year] as number) + length;
      this.last = until;
    }
  }
}

/**
 * Applies a failure or repair. A spare that is up replaces a failed active instance, and a repaired instance fills a
 * vacant active slot.
 */
function turn(copies: Copies, copy: number, comesBack: boolean, now: Micros): void {
  const { isUp, inUse, needed, failover } = copies;
  isUp[copy] = comesBack;
  if (comesBack) {
    if (inUse.size < needed) inUse.add(copy);
    return;
  }
  if (!inUse.delete(copy)) return;
  const spare = isUp.findIndex((up, other) => up && !inUse.has(other));
  if (spare < 0) return;
  inUse.add(spare);
  copies.readyAt = now + failover;
}
