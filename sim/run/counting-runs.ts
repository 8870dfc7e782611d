/** Counts simulations where they all pass, so that pilot runs and the reruns of checks are included. */
import type { World } from '../world/world.ts';
import type { Scenario } from './scenario.ts';

const UNCOUNTED: unique symbol = Symbol('uncounted');

/** Returns the scenario for a run that each worker makes once. Counting it would make totals depend on the workers. */
export const uncounted = (scenario: Scenario): Scenario => ({
  ...scenario,
  build: (context) => scenario.build(Object.assign({ [UNCOUNTED]: true }, context)),
});

/** Returns a scenario that calls `count` after each of its runs. A world that is only built does not count. */
export const countingRuns = (scenario: Scenario, count: () => void): Scenario => ({
  ...scenario,
  build(context) {
    const world = context.world as World;
    world.cleanUps.push(() => {
      if (world.running && !(UNCOUNTED in context)) count();
    });
    return scenario.build(context);
  },
});
