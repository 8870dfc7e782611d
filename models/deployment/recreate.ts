/**
 * The recreate strategy: stop every server, then start the new version. Two versions never run at once, but there is
 * downtime in between.
 */
import { checkOptions } from '../../sim/index.ts';
import { PROGRESS_OPTIONS, readProgressOptions, replacing, type ProgressOptions } from './progress-options.ts';
import type { RolloutStrategy } from './strategy.ts';

export type RecreateOptions = ProgressOptions;

/**
 * Creates Kubernetes' recreate deployment strategy, which stops all old servers before it starts new ones.
 * @throws ConfigError if an option is invalid.
 */
export function recreate(options: RecreateOptions = {}): RolloutStrategy {
  checkOptions(options, PROGRESS_OPTIONS, 'recreate');
  return {
    name: 'recreate',
    fits: () => undefined,
    ...replacing(
      ({ replicas }) => ({
        waitsForDrains: true,
        next: (old, fresh) => ({ old: 0, fresh: old.instances === 0 ? replicas : fresh.instances }),
        isThere: (old, fresh) => old.instances === 0 && fresh.ready >= replicas,
      }),
      readProgressOptions(options, 'recreate'),
    ),
  };
}
