/**
 * Blue-green deployment: start the new version beside the old one, switch all traffic at once, and keep the old version
 * warm so that a rollback takes one message. This needs twice as many servers for a while. A bad version reaches all
 * users until it is detected.
 */
import { checkOptions, parseDuration, type Duration, type Flow, type OptionFields } from '../../sim/index.ts';
import { canaryAnalysis, type CanaryAnalysisOptions } from './canary-analysis.ts';
import { PROGRESS_OPTIONS, readProgressOptions, type ProgressOptions } from './progress-options.ts';
import { reconcile, type ReplicaPlan } from './reconcile.ts';
import type { Release, ReleaseEnd, RolloutStrategy } from './strategy.ts';
import { stopAll, Traffic, TRAFFIC, type TrafficOptions } from './traffic-shift.ts';
import { withAnalysis } from './background-analysis.ts';

export interface BlueGreenOptions extends ProgressOptions, TrafficOptions {
  /**
   * The analysis of the new version's responses after the switch.
   * @defaultValue No analysis.
   */
  readonly analysis?: CanaryAnalysisOptions;
  /**
   * How long the servers without traffic keep running: the old ones after the switch, or the new ones after a rollback.
   * @defaultValue `'30s'`
   */
  readonly keepWarm?: Duration;
}

const OPTIONS: OptionFields<BlueGreenOptions> = { ...PROGRESS_OPTIONS, ...TRAFFIC, analysis: true, keepWarm: true };

/**
 * Creates a blue-green deployment strategy, as in Argo Rollouts, which switches all traffic to a second set of servers
 * at once. The next release swaps the two sets.
 * @throws ConfigError if an option is invalid.
 */
export function blueGreen(options: BlueGreenOptions): RolloutStrategy {
  checkOptions(options, OPTIONS, 'blueGreen');
  const pace = readProgressOptions(options, 'blueGreen');
  const traffic = new Traffic(options, 'blueGreen');
  const analysis = options.analysis && canaryAnalysis(options.analysis);
  const keepWarm = parseDuration(options.keepWarm ?? '30s', 'blueGreen.keepWarm');
  const warm = function* ({ fleet }: Release): Flow<ReleaseEnd> {
    yield* fleet.sleep(keepWarm);
    return 'done';
  };
  const old = ({ replicas }: Release): ReplicaPlan => ({
    next: () => ({ old: 0, fresh: replicas }),
    isThere: (_others, { ready }) => ready >= replicas,
  });
  return {
    name: 'blueGreen',
    fits: () => undefined,
    *release(release) {
      if (!(yield* traffic.start(release, pace))) return pace.late;
      yield* traffic.divide(release, { weights: { [traffic.next]: 1 } });
      const end = yield* withAnalysis(release.fleet, analysis, traffic.answers(release), warm(release));
      if (end === 'done') yield* stopAll(release, pace);
      return end;
    },
    *takeBack(release) {
      // Restart the old version before sending traffic back to it.
      if (release.isOut === true)
        yield* reconcile({ ...release, from: release.to, to: release.from }, old(release), pace);
      yield* traffic.divide(release, { weights: { [traffic.live]: 1 } });
      yield* release.fleet.sleep(keepWarm);
      yield* traffic.stop(release, pace);
    },
  };
}
