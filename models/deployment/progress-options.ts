/** The options shared by all strategies that deploy a version and wait for it to become ready. */
import {
  ConfigError,
  parseDuration,
  parsePeriod,
  type Duration,
  type Flow,
  type OptionFields,
} from '../../sim/internal.ts';
import { reconcile, type ReplicaPlan, type ProgressLimits } from './reconcile.ts';
import type { Release, ReleaseEnd } from './strategy.ts';

export interface ProgressOptions {
  /**
   * How long a new server must stay ready before it counts as available.
   * @defaultValue `0`
   */
  readonly minReady?: Duration;
  /**
   * The time without progress after which the release is considered stuck. Must be longer than `minReady`.
   * @defaultValue `'10m'`
   */
  readonly progressDeadline?: Duration;
  /**
   * Whether to roll back when the progress deadline is exceeded. If false, the release stays where it is.
   * @defaultValue `false`
   */
  readonly rollBack?: boolean;
}

export const PROGRESS_OPTIONS: OptionFields<ProgressOptions> = {
  minReady: true,
  progressDeadline: true,
  rollBack: true,
};

export interface ProgressSettings extends ProgressLimits {
  /** The result of a release that exceeds its progress deadline. */
  readonly late: Exclude<ReleaseEnd, 'done'>;
}

/**
 * Validates the progress options. `where` names the strategy in errors.
 * @throws ConfigError if an option is invalid.
 */
export function readProgressOptions(
  { minReady, progressDeadline, rollBack = false }: ProgressOptions,
  where: string,
): ProgressSettings {
  if (typeof rollBack !== 'boolean') throw new ConfigError(`${where}.rollBack`, rollBack, 'true or false');
  const least = parseDuration(minReady ?? 0, `${where}.minReady`);
  const deadline = parsePeriod(progressDeadline ?? '10m', `${where}.progressDeadline`);
  // Waiting for `minReady` does not count as progress, so no release or rollback could ever finish.
  if (deadline <= least) throw new ConfigError(`${where}.progressDeadline`, progressDeadline, 'longer than minReady');
  return {
    minReady: least,
    progressDeadline: deadline,
    late: rollBack ? 'bad' : 'stuck',
  };
}

/** Builds the release and rollback flows of a strategy that only replaces one version with the other. */
export const replacing = (courseOf: (release: Release) => ReplicaPlan, pace: ProgressSettings) => ({
  *release(release: Release): Flow<ReleaseEnd> {
    return (yield* reconcile(release, courseOf(release), pace)) ? 'done' : pace.late;
  },
  *takeBack(release: Release): Flow {
    const back = { ...release, from: release.to, to: release.from };
    while (!(yield* reconcile(back, courseOf(back), pace)));
  },
});
