/**
 * The order in which SWIM probes members (§4.3): round-robin over a list that is shuffled after each pass, with new
 * members inserted at a random position. Each of n members is therefore probed at least once every 2n − 1 periods. The
 * worst case is first in one pass and last in the next. Picking a random target each period detects a crash as fast on
 * average, but has no upper bound.
 */
import type { RandomStream } from '../../sim/index.ts';

export interface ProbeOrder {
  /** The IDs of the other members. */
  order: string[];
  /** The index in `order` of the next target. */
  next: number;
}

export function insertProbed(probes: ProbeOrder, id: string, random: RandomStream): void {
  const place = random.between(0, probes.order.length);
  probes.order.splice(place, 0, id);
  if (place < probes.next) probes.next++;
}

export function removeProbed(probes: ProbeOrder, id: string): void {
  const place = probes.order.indexOf(id);
  if (place < 0) return;
  probes.order.splice(place, 1);
  if (place < probes.next) probes.next--;
}

/** Returns the next member to probe, or undefined if there is none. */
export function nextProbed(probes: ProbeOrder, random: RandomStream): string | undefined {
  if (probes.next >= probes.order.length) {
    probes.order = random.shuffle(probes.order);
    probes.next = 0;
  }
  return probes.order[probes.next++];
}
