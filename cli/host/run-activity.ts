/** Follows the progress of a run for its wall-clock timeout. */
import { activityListeners, type ActivityListener } from '../../programs/os/base/activity.ts';
import { World } from '../../sim/index.ts';

/** A program that stays in one callback for this many milliseconds never yields. Loading modules can take many seconds. */
export const NEVER_YIELDS_MS = 30_000;

const { start, dispatch } = World.prototype;

type FollowedWorld = World & { readonly listener: ActivityListener };

/** All worlds share these functions, so that V8 can inline them in the engine's loop. */
const FOLLOWED = {
  start(this: FollowedWorld): void {
    this.listener.begins('handler');
    start.call(this);
    this.listener.begins('simulator');
  },
  dispatch(this: FollowedWorld): void {
    this.listener.begins('handler');
    dispatch.call(this);
    this.listener.begins('simulator');
  },
};

/** Notifies `listener` before and after the boot and each event of a world, and whenever one of its machines runs. */
export function followActivity(world: World, listener: ActivityListener): void {
  activityListeners.set(world, listener);
  Object.assign(world, FOLLOWED, { listener });
}
