/**
 * An empty event loop (the hold model): it pops an event and pushes one an exponential time later. The unit is an
 * event.
 */
import type { Contestant } from '../base/contest.ts';
import { TypedHeap } from '../reference/typed-heap.ts';
import { Draws } from './draws.ts';
import { looped } from './drive.ts';

const MEAN = 1_000;

/** The reference for rows whose work a bare loop cannot do. It compares their events with empty ones. */
export function bareLoop(pending: number, events: number): Contestant {
  const heap = new TypedHeap(pending + 1);
  const draws = new Draws();
  for (let i = 0; i < pending; i++) heap.push(draws.exponential(MEAN), 1, i, 0, undefined);
  return looped(
    heap,
    () => void heap.push(heap.now + draws.exponential(MEAN), 1, heap.node, 0, undefined),
    Math.round(events),
  );
}
