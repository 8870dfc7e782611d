/** Counts simulations where they all pass, so that pilot runs and the reruns of checks are included. */
import type { World } from '../world/world.ts';
import type { Scenario } from './scenario.ts';

const UNCOUNTED: unique symbol = Symbol('uncounted');

/** Returns the scenario for a run that each worker makes once. Counting it would make totals depend on the workers. */
export const uncounted = (scenario: Scenario): Scenario => ({
  ...scenario,
  build: (context) => scenario.build(Object.assign({ [UNCOUNTED]: true }, context)),
});

/**
 * Returns a scenario that calls `count` after each of its runs. A run is nested if a check of another one has asked for it.
 * A world that is only built does not count.
 */
export function countingRuns(scenario: Scenario, count: (events: number, isNested: boolean) => void): Scenario {
  let outermost: World | undefined;
  return {
    ...scenario,
    build(context) {
      const world = context.world as World;
      const isNested = outermost?.running === true;
      if (!isNested) outermost = world;
      world.cleanUps.push(() => {
        if (outermost === world) outermost = undefined;
        if (world.running && !(UNCOUNTED in context)) count(world.dispatched, isNested);
      });
      return scenario.build(context);
    },
  };
}
