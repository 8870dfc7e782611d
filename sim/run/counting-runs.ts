/** Counts simulations where they all pass, so that pilot runs and the reruns of checks are included. */
import type { World } from '../world/world.ts';
import type { Scenario } from './scenario.ts';

/** Returns a scenario that calls `count` after each of its runs. A world that is only built does not count. */
export const countingRuns = (scenario: Scenario, count: () => void): Scenario => ({
  ...scenario,
  build(context) {
    const world = context.world as World;
    world.cleanUps.push(() => {
      if (world.running) count();
    });
    return scenario.build(context);
  },
});
