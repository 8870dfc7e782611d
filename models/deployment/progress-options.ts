/** The options of every strategy that puts out a version and waits for it. */
import {
  ConfigError,
  parseDuration,
  parsePeriod,
  type Duration,
  type Flow,
  type OptionFields,
} from '../../sim/index.ts';
import { steer, type Course, type Pace } from './reconcile.ts';
import type { Release, ReleaseEnd } from './strategy.ts';

export interface PaceOptions {
  /** How long a new server has to have been ready until it counts. Default 0. */
  readonly minReady?: Duration;
  /** How long nothing may get on before it is given up; above 0. Default 10 min. */
  readonly progressDeadline?: Duration;
  /** Whether all get the old version back then. Default false: the release stays where it is. */
  readonly takesBack?: boolean;
}

export const PACE: OptionFields<PaceOptions> = { minReady: true, progressDeadline: true, takesBack: true };

export interface ReadPace extends Pace {
  /** What a release that gets no further is. */
  readonly late: Exclude<ReleaseEnd, 'done'>;
}

/** `where` names the strategy in errors. Throws ConfigError. */
export function paceOf({ minReady, progressDeadline, takesBack = false }: PaceOptions, where: string): ReadPace {
  if (typeof takesBack !== 'boolean') throw new ConfigError(`${where}.takesBack`, takesBack, 'true or false');
  const least = parseDuration(minReady ?? 0, `${where}.minReady`);
  const deadline = parsePeriod(progressDeadline ?? '10m', `${where}.progressDeadline`);
  // Nothing gets on while a new server only has to stay ready, so no release would ever be over, nor taken back.
  if (deadline <= least) throw new ConfigError(`${where}.progressDeadline`, progressDeadline, 'longer than minReady');
  return {
    minReady: least,
    progressDeadline: deadline,
    late: takesBack ? 'bad' : 'stuck',
  };
}

/** What a strategy does that only replaces versions, there and back again. */
export const replacing = (courseOf: (release: Release) => Course, pace: ReadPace) => ({
  *release(release: Release): Flow<ReleaseEnd> {
    return (yield* steer(release, courseOf(release), pace)) ? 'done' : pace.late;
  },
  *takeBack(release: Release): Flow {
    const back = { ...release, from: release.to, to: release.from };
    while (!(yield* steer(back, courseOf(back), pace)));
  },
});
