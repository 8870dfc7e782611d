/** Applies the entries of orrery.known.yaml that accept a diagnostic to the runs of a scenario. */
import type { Scenario } from '../../sim/internal.ts';
import { withWorld } from '../../sim/run/with-world.ts';

/** `keys` are those of `warningKey`. */
export const acceptingKeys = (scenario: Scenario, keys: readonly string[]): Scenario =>
  withWorld(scenario, ({ exceptions }) => keys.forEach((key) => exceptions.set(key, 'accepted')));
