/** Stops every server, and starts the new version when none is left: never two versions at once, and nobody serves meanwhile. */
import { checkOptions } from '../../sim/index.ts';
import { PACE, paceOf, replacing, type PaceOptions } from './progress-options.ts';
import type { RolloutStrategy } from './strategy.ts';

export type RecreateOptions = PaceOptions;

/** Throws ConfigError. */
export function recreate(options: RecreateOptions = {}): RolloutStrategy {
  checkOptions(options, PACE, 'recreate');
  return {
    name: 'recreate',
    fits: () => undefined,
    ...replacing(
      ({ replicas }) => ({
        waitsForDrains: true,
        next: (old, fresh) => ({ old: 0, fresh: old.instances === 0 ? replicas : fresh.instances }),
        isThere: (old, fresh) => old.instances === 0 && fresh.ready >= replicas,
      }),
      paceOf(options, 'recreate'),
    ),
  };
}
