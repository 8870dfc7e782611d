/** Advances a benchmark world by a fixed amount of virtual time per round. */
import { runUntil } from '../../sim/kernel/engine.ts';
import { limitsFrom } from '../../sim/kernel/limits.ts';
import type { World } from '../../sim/world/world.ts';
import type { Contestant } from '../base/contest.ts';
import type { TypedHeap } from '../reference/typed-heap.ts';

const LIMITS = limitsFrom({ maxEvents: 1_000_000_000 });

/** Runs the world for `duration` more microseconds, and returns the number of events. */
export function advance(world: World, duration: number): number {
  if (!world.running) world.start();
  return runUntil(world.queue, world.now + duration, LIMITS, () => world.dispatch()).events;
}

/** Returns a contestant that advances a world and counts its events. */
export const driven = (world: World, duration: number): Contestant => ({
  run: () => advance(world, Math.round(duration)),
});

/** Returns a contestant that runs `events` events of the bare loop per round. */
export const looped = (heap: TypedHeap, handle: (heap: TypedHeap) => void, events: number): Contestant => ({
  run: () => heap.run(handle, Math.round(events)),
});
