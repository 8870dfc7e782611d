import type { World } from '../world/world.ts';
import type { Scenario } from './scenario.ts';

/** Returns a scenario that passes each of its worlds to `prepare` before it is built. */
export const withWorld = (scenario: Scenario, prepare: (world: World) => unknown): Scenario => ({
  ...scenario,
  build(context) {
    prepare(context.world as World);
    return scenario.build(context);
  },
});
