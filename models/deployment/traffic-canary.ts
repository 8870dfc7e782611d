/**
 * A canary release that shifts a growing percentage of traffic to the new version and checks its responses before each
 * step, as Flagger does with a service mesh. A failed check holds the weight, and `threshold` failed checks trigger a
 * rollback. After `maxWeight`, the version is promoted to the rollout's own servers and the canaries stop.
 *
 * With `mirror`, the first check uses shadow traffic, whose responses are discarded. With `iterations`, only testers
 * get the new version, for that many checks (A/B testing).
 */
import {
  checkOptions,
  ConfigError,
  parsePeriod,
  wholeNumber,
  type Duration,
  type Flow,
  type Micros,
  type OptionFields,
} from '../../sim/index.ts';
import { canaryAnalysis, type CanaryAnalysis, type CanaryAnalysisOptions } from './canary-analysis.ts';
import {
  PROGRESS_OPTIONS,
  readProgressOptions,
  type ProgressOptions,
  type ProgressSettings,
} from './progress-options.ts';
import { rolling } from './rolling.ts';
import type { Release, ReleaseEnd, RolloutStrategy } from './strategy.ts';
import type { TrafficRoute } from './traffic-split.ts';
import { Traffic, TRAFFIC, type TrafficOptions } from './traffic-shift.ts';

export interface TrafficCanaryOptions extends ProgressOptions, TrafficOptions {
  /**
   * The interval between checks. Must be positive.
   * @defaultValue `'1m'`
   */
  readonly interval?: Duration;
  /**
   * The percentage of traffic that each step adds. Must be positive.
   * @defaultValue `10`
   */
  readonly stepWeight?: number;
  /**
   * The percentage of traffic at which the version must pass to be promoted. The last step may exceed it.
   * @defaultValue `50`
   */
  readonly maxWeight?: number;
  /**
   * The number of failed checks that triggers a rollback.
   * @defaultValue `1`
   */
  readonly threshold?: number;
  /**
   * The number of checks with tester traffic only, which replace the weighted steps.
   * @defaultValue Traffic is shifted by weight.
   */
  readonly iterations?: number;
  /**
   * Whether to mirror requests to the new version before it receives live traffic.
   * @defaultValue `false`
   */
  readonly mirror?: boolean;
  /** The minimum success rate and request count of each check. A check with too few requests fails. */
  readonly check?: Pick<CanaryAnalysisOptions, 'successRate' | 'requests'>;
}

const OPTIONS: OptionFields<TrafficCanaryOptions> = {
  ...PROGRESS_OPTIONS,
  ...TRAFFIC,
  interval: true,
  stepWeight: true,
  maxWeight: true,
  threshold: true,
  iterations: true,
  mirror: true,
  check: true,
};

/**
 * Returns the traffic percentage of each canary step. For example, `stepWeight` 20 and `maxWeight` 50 give 20, 40, 60.
 * @throws ConfigError if a weight is out of range.
 */
export function stepWeights(stepWeight: number, maxWeight: number): readonly number[] {
  for (const [field, weight] of Object.entries({ stepWeight, maxWeight }))
    if (!(weight > 0 && weight <= 100))
      throw new ConfigError(`trafficCanary.${field}`, weight, 'a percentage above 0 and at most 100');
  return Array.from({ length: Math.ceil(maxWeight / stepWeight) }, (_, i) => Math.min(100, (i + 1) * stepWeight));
}

/**
 * Creates a canary deployment strategy, as in Flagger, that shifts traffic to a second set of servers in steps. It
 * rolls a bad version back after `interval` · `threshold`.
 * @throws ConfigError if an option is invalid.
 */
export function trafficCanary(options: TrafficCanaryOptions): RolloutStrategy {
  checkOptions(options, OPTIONS, 'trafficCanary');
  return new TrafficCanary(options);
}

/** Holds configuration only, no simulation state. */
class TrafficCanary implements RolloutStrategy {
  readonly name = 'trafficCanary';
  private readonly pace: ProgressSettings;
  private readonly traffic: Traffic;
  private readonly check: CanaryAnalysis;
  private readonly interval: Micros;
  private readonly threshold: number;
  private readonly weights: readonly number[];
  private readonly iterations: number;
  private readonly mirrors: boolean;
  private readonly promotion: RolloutStrategy;

  constructor(options: TrafficCanaryOptions) {
    const { interval = '1m', stepWeight = 10, maxWeight = 50, threshold = 1, iterations, mirror = false } = options;
    this.pace = readProgressOptions(options, 'trafficCanary');
    this.traffic = new Traffic(options, 'trafficCanary');
    this.check = canaryAnalysis(options.check);
    this.interval = parsePeriod(interval, 'trafficCanary.interval');
    this.threshold = wholeNumber(threshold, 'trafficCanary.threshold');
    this.weights = stepWeights(stepWeight, maxWeight);
    this.iterations = iterations === undefined ? 0 : wholeNumber(iterations, 'trafficCanary.iterations');
    if (typeof mirror !== 'boolean') throw new ConfigError('trafficCanary.mirror', mirror, 'true or false');
    this.mirrors = mirror;
    const { minReady, progressDeadline } = this.pace;
    this.promotion = rolling({ minReady, progressDeadline });
  }

  fits(servers: number, replicas: number): void {
    this.promotion.fits(servers, replicas);
  }

  *release(release: Release): Flow<ReleaseEnd> {
    const { traffic, pace } = this;
    const { live, next } = traffic;
    if (!(yield* traffic.start(release, pace))) return pace.late;
    const routes = [
      ...(this.mirrors ? [{ weights: { [live]: 1 }, mirror: next }] : []),
      ...(this.iterations > 0
        ? Array.from({ length: this.iterations }, () => ({ weights: { [live]: 1 }, testers: next }))
        : this.weights.map((weight) => ({ weights: { [live]: 100 - weight, [next]: weight } }))),
    ];
    if (!(yield* this.passes(routes, release))) return 'bad';
    const end = yield* this.promotion.release(release);
    if (end !== 'done') return pace.late;
    yield* traffic.divide(release, { weights: { [live]: 1 } });
    yield* traffic.stop(release, pace);
    return 'done';
  }

  /** Applies each route in turn, advancing after a successful check. Returns false at the failure threshold. */
  private *passes(routes: readonly TrafficRoute[], release: Release): Flow<boolean> {
    const count = this.traffic.answers(release);
    let failures = 0;
    for (const route of routes) {
      yield* this.traffic.divide(release, route);
      for (;;) {
        const before = yield* count();
        yield* release.fleet.sleep(this.interval);
        const { served, failed } = yield* count();
        const answers = { served: served - before.served, failed: failed - before.failed };
        if (this.check.measure(answers) === 'successful') break;
        failures++;
        release.fleet.ctx.note(`check fails: ${answers.failed} of ${answers.served} requests failed`);
        if (failures >= this.threshold) return false;
      }
    }
    return true;
  }

  *takeBack(release: Release): Flow {
    yield* this.traffic.divide(release, { weights: { [this.traffic.live]: 1 } });
    // Do both concurrently, so that an unreachable canary cannot delay the rollback of the other servers.
    yield* release.fleet.ctx.all([this.traffic.stop(release, this.pace), this.promotion.takeBack(release)]);
  }
}
