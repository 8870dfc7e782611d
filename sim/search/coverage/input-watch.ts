/**
 * A check is constant only if it is so in every schedule. After a schedule without a constant check, later ones therefore
 * need not watch the inputs of checks. The merged coverage is the same, whichever schedules a worker runs.
 */
import type { Scenario } from '../../run/scenario.ts';
import type { World } from '../../world/world.ts';
import type { Coverage } from './coverage.ts';
import { OWN_RUN_INDEX } from './own-faults.ts';

export class InputWatch {
  private lastIndex = Infinity;

  note(index: number, { vacuity }: Coverage): void {
    if (!vacuity?.constantChecks.length) this.lastIndex = Math.min(this.lastIndex, index);
  }

  /** Returns the scenario to run for a schedule. One schedule decides about a further run, so it always watches. */
  scenarioAt(index: number, scenario: Scenario): Scenario {
    if (index <= this.lastIndex || index === OWN_RUN_INDEX) return scenario;
    return {
      ...scenario,
      build(context): unknown {
        (context.world as World).guards.watchesInputs = false;
        return scenario.build(context);
      },
    };
  }
}
