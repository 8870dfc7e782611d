/** Lets a thread build a world without starting servers only to validate their options. */
import type { Scenario } from '../../../sim/index.ts';

let isSkipped = false;

/** Whether another thread has already built the world that is being built. */
export const isValidated = (): boolean => isSkipped;

/** Marks a scenario whose world another thread has built without an error. */
export const asValidated = (scenario: Scenario): Scenario => ({
  ...scenario,
  build(context) {
    isSkipped = true;
    try {
      return scenario.build(context);
    } finally {
      isSkipped = false;
    }
  },
});
