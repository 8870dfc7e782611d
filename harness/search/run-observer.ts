/** Collects what the runs of one task use and warn about, including pilot runs and runs that end with an error. */
import type { Warning } from '../../sim/base/diagnostics/warning.ts';
import { setUpWarnings } from '../../sim/check/core/set-up-problems.ts';
import type { World } from '../../sim/internal.ts';
import { judge } from '../../sim/run/judge.ts';
import type { Uses } from '../load/uses.ts';

/** What the runs of a task have shown besides their verdicts. Empty fields are absent. */
export interface Observed {
  readonly uses?: Uses;
  /** The advice about the scenario's set-up, and its accepted gaps. The other gaps have verdicts. */
  readonly warnings?: readonly Warning[];
}

export const MAX_WARNINGS = 10;

export class RunObserver {
  private readonly uses = new Map<string, string>();
  private readonly warnings = new Map<string, Warning>();

  follow(world: World): void {
    world.cleanUps.push(() => {
      for (const [name, version] of world.uses) this.uses.set(name, version);
      for (const warning of judge([], setUpWarnings(world), world).warnings) this.warn(warning);
    });
  }

  warn(warning: Warning): void {
    if (this.warnings.size < MAX_WARNINGS) this.warnings.set(warning.message, warning);
  }

  get observed(): Observed {
    const { uses, warnings } = this;
    return {
      ...(uses.size > 0 && { uses: Object.fromEntries(uses) }),
      ...(warnings.size > 0 && { warnings: [...warnings.values()] }),
    };
  }
}
