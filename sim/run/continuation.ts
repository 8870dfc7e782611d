/**
 * Continues a run whose result is complete, to confirm that its pending operations end. That nearly always takes a few events,
 * whereas a longer run would repeat all of them. Nothing that happens here may reach the result.
 */
import { defaultChecksIn } from '../check/core/default-checks.ts';
import type { Limits } from '../kernel/limits.ts';
import type { World } from '../world/world.ts';
import type { HangGuard } from './hangs/hang-guard.ts';
import { overtime } from './play.ts';

/** Returns false if the result has relied on work that does not end. A run that may not continue must then replace it. */
export function confirmResult(world: World, limits: Limits, guard: HangGuard): boolean {
  const work = defaultChecksIn(world).find(({ pendingWork }) => pendingWork !== undefined)?.pendingWork;
  if (work === undefined) return true;
  const { guards, observers } = world;
  world.history.detach();
  world.isScreening = true;
  world.checkTimers = undefined;
  guards.asyncObserver = undefined;
  observers.splice(0, Infinity, ...observers.filter(({ isPartOfSystem }) => isPartOfSystem));
  if (guards.host !== undefined) guards.host.hasEnded = false;
  work.follow();
  try {
    guard.run(overtime(world, { limits, guard }, () => world.dispatch()));
    return work.hasEnded();
  } catch {
    // The longer run meets the same exception, and decides what it means.
    return false;
  } finally {
    guards.host?.end();
  }
}
