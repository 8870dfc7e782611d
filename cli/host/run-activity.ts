/** Follows the progress of a run for its wall-clock timeout. */
import { activityListeners, type ActivityListener } from '../../programs/realm/activity.ts';
import type { World } from '../../sim/index.ts';

/** A program that stays in one callback for this many milliseconds never yields. Loading modules can take many seconds. */
export const NEVER_YIELDS_MS = 30_000;

/** Calls `begins` before and after the boot and each event of a world, and whenever one of its machines runs. */
export function followActivity(world: World, begins: ActivityListener): void {
  activityListeners.set(world, begins);
  const { start, dispatch } = world;
  world.start = () => {
    begins('handler');
    start.call(world);
    begins('simulator');
  };
  world.dispatch = () => {
    begins('handler');
    dispatch.call(world);
    begins('simulator');
  };
}
