/** Event counts over a sliding time window, kept in a ring of slots that expire one at a time. */
import type { Micros } from '../../sim/index.ts';

export interface WindowCounts {
  /** The number of the newest slot. */
  slot: number;
  /** The counts of each slot, by kind. */
  ring: number[][];
  /** The totals over all slots, by kind. */
  sums: number[];
}

export const emptyCounts = (slots: number, kinds: number): WindowCounts => ({
  slot: 0,
  ring: Array.from({ length: slots }, () => new Array<number>(kinds).fill(0)),
  sums: new Array<number>(kinds).fill(0),
});

/** Clears the slots that have left the window, and returns the current slot. */
export function turnTo(counts: WindowCounts, now: Micros, slotLength: Micros): number[] {
  const { ring, sums } = counts;
  const slot = Math.floor(now / slotLength);
  const steps = Math.min(ring.length, slot - counts.slot);
  for (let i = 1; i <= steps; i++) {
    const old = ring[(slot - steps + i) % ring.length] as number[];
    for (let kind = 0; kind < old.length; kind++) {
      sums[kind] = (sums[kind] as number) - (old[kind] as number);
      old[kind] = 0;
    }
  }
  if (slot > counts.slot) counts.slot = slot;
  return ring[counts.slot % ring.length] as number[];
}

/** Counts one event of `kind` at the current time. */
export function countIn(counts: WindowCounts, kind: number, now: Micros, slotLength: Micros): void {
  const slot = turnTo(counts, now, slotLength);
  slot[kind] = (slot[kind] as number) + 1;
  counts.sums[kind] = (counts.sums[kind] as number) + 1;
}
