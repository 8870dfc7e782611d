/**
 * Starts the new version beside the old one, sends all requests there at once, and keeps the old one warm for a while: going back takes one message. Twice as many servers as
 * usual run meanwhile. Everybody gets a bad version until it is noticed.
 */
import { checkOptions, parseDuration, type Duration, type Flow, type OptionFields } from '../../sim/index.ts';
import { canaryAnalysis, type CanaryAnalysisOptions } from './canary-analysis.ts';
import { PACE, paceOf, type PaceOptions } from './progress-options.ts';
import { steer, type Course } from './reconcile.ts';
import type { Release, ReleaseEnd, RolloutStrategy } from './strategy.ts';
import { stopAll, Traffic, TRAFFIC, type TrafficOptions } from './traffic-shift.ts';
import { watching } from './background-analysis.ts';

export interface BlueGreenOptions extends PaceOptions, TrafficOptions {
  /** How answers are judged once all requests go to the new version. Default: nobody looks. */
  readonly analysis?: CanaryAnalysisOptions;
  /** How long those that get no requests any more go on running, the old ones after the switch and the new ones after going back. Default 30 s. */
  readonly keepWarm?: Duration;
}

const OPTIONS: OptionFields<BlueGreenOptions> = { ...PACE, ...TRAFFIC, analysis: true, keepWarm: true };

/** The next release goes the other way round. Throws ConfigError. */
export function blueGreen(options: BlueGreenOptions): RolloutStrategy {
  checkOptions(options, OPTIONS, 'blueGreen');
  const pace = paceOf(options, 'blueGreen');
  const traffic = new Traffic(options, 'blueGreen');
  const analysis = options.analysis && canaryAnalysis(options.analysis);
  const keepWarm = parseDuration(options.keepWarm ?? '30s', 'blueGreen.keepWarm');
  const warm = function* ({ fleet }: Release): Flow<ReleaseEnd> {
    yield* fleet.sleep(keepWarm);
    return 'done';
  };
  const old = ({ replicas }: Release): Course => ({
    next: () => ({ old: 0, fresh: replicas }),
    isThere: (_others, { ready }) => ready >= replicas,
  });
  return {
    name: 'blueGreen',
    fits: () => undefined,
    *release(release) {
      if (!(yield* traffic.start(release, pace))) return pace.late;
      yield* traffic.divide(release, { weights: { [traffic.next]: 1 } });
      const end = yield* watching(release.fleet, analysis, traffic.answers(release), warm(release));
      if (end === 'done') yield* stopAll(release, pace);
      return end;
    },
    *takeBack(release) {
      // Nobody is sent to servers on which nothing runs.
      if (release.isOut === true) yield* steer({ ...release, from: release.to, to: release.from }, old(release), pace);
      yield* traffic.divide(release, { weights: { [traffic.live]: 1 } });
      yield* release.fleet.sleep(keepWarm);
      yield* traffic.stop(release, pace);
    },
  };
}
