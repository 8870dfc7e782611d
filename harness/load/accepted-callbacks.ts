/** The entries of orrery.known.yaml that accept the warning `host-async`. Unlike other accepted warnings, they change verdicts. */
import type { WarningPolicy } from '../../sim/base/warning.ts';
import type { Scenario, World } from '../../sim/internal.ts';

export const acceptsCallback = ({ code, cause }: WarningPolicy['accepted'][number]): boolean =>
  code === 'host-async' && !cause;

/** Returns a scenario whose runs accept the callbacks with these subjects. */
export function acceptingCallbacks(scenario: Scenario, subjects: readonly string[]): Scenario {
  const build: Scenario['build'] = (context) => {
    for (const subject of subjects) (context.world as World).guards.harmless.set(subject, 'accepted');
    return scenario.build(context);
  };
  return { ...scenario, build };
}
